//! A proposal: the lines that it changes, and its results beside those of the original.

use super::lines::ChangedLines;
use super::row;
use crate::StressTest;
use crate::proposal::apply_together;
use crate::search::{Attempt, Search, weight};
use crate::table::RunTable;
use orrery_finding_texts::stress as texts;
use orrery_lang::Lang;
use orrery_load::words::say;
use orrery_report::{Combined, Mark, Proposal, Row, RunId};

/// Returns the files with all proposals of a finished test. Of two that conflict, the one for the
/// more severe finding wins.
pub(super) fn combined(test: &StressTest) -> Option<Combined> {
    let searches = test.searches.as_ref().filter(|_| test.progress().is_finished)?;
    let open =
        searches.iter().filter(|it| it.best.is_some() && !test.is_accepted(it.workload, it.cause));
    let original = &test.tables[open.clone().next()?.workload].tested.input.sources;
    let candidates: Vec<_> = open.flat_map(|it| &it.best).map(|it| &it.candidate).collect();
    let mut sources = original.clone();
    let applied = apply_together(&mut sources, &candidates).len();
    let changed = sources.into_iter().zip(original).filter(|(new, old)| new.text != old.text);
    (applied > 0).then(|| {
        filled!(Combined {
            files: changed.map(|(new, _)| new).collect(),
            applied: applied as u32,
            left: (candidates.len() - applied) as u32,
        })
    })
}

/// Returns the best change of a search. `name` is that of the workload of the `worst` run.
pub(super) fn build(
    original: &RunTable,
    search: &Search,
    (worst, name): (RunId, &str),
    lang: Lang,
) -> Option<Proposal> {
    let Attempt { candidate, rewrite, table } = search.best.as_ref()?;
    let before = row::all(original, worst.workload, lang);
    let after = row::all(table, worst.workload, lang);
    let shown = before.iter().position(|it| it.disruption == worst.disruption)?;
    let [old_result, new_result] = results([&before[shown], &after[shown]], lang);
    let input = &original.tested.input;
    let lines = ChangedLines::new(rewrite, input, &table.tested.input);
    let is_plain = candidate.source().is_some_and(|it| !input.sources[it].is_rendered);
    let summary = [&candidate.text.summary].into_iter().chain(&rewrite.directions);
    let still = table.causes().into_iter().map(|cause| {
        if table.tested.fault_at_rest(cause).is_some() {
            return say(lang, texts::advice::still_at_rest(cause.title()[lang]));
        }
        let runs = texts::count(lang, table.runs_with(cause), texts::runs);
        say(lang, texts::still(cause.title()[lang], &runs))
    });
    let remains = Some(still.collect::<Vec<_>>().join(" ")).filter(|it| !it.is_empty());
    let effect = match table.runs_with(search.cause) {
        0 if original.tested.fault_at_rest(search.cause).is_some() => {
            texts::advice::GONE_AT_REST.into()
        }
        left => texts::fewer_runs(original.runs_with(search.cause), left),
    };
    Some(filled!(Proposal {
        summary: summary.map(|it| it.text(lang)).collect::<Vec<_>>().join(" "),
        file: rewrite.file.name.clone(),
        line: lines.first(),
        diff: lines.diff(),
        patch: lines.patch(),
        replacements: lines.replacements(),
        is_automatic: candidate.is_automatic && is_plain,
        before: old_result,
        after: new_result,
        edited: rewrite.edited.clone(),
        runs: table.runs_with(search.cause) as u32,
        effect: say(lang, effect),
        also: also(&before, &after, (worst, name), lang),
        rows: after,
        cost: candidate.text.cost.text(lang),
        remains: remains.unwrap_or_else(|| say(lang, texts::nothing_remains(name))),
    }))
}

/// Words the failed requests of a row before and after, if some are unavoidable. A count of the
/// runs with a finding would hide those.
fn failed_requests(rows: [&Row; 2], lang: Lang) -> Option<[String; 2]> {
    let split = |row: &Row| {
        let failed: u64 = row.runs.iter().map(|it| it.failed).sum();
        let unavoidable: u64 = row.runs.iter().map(|it| it.unavoidable).sum();
        say(lang, texts::fix::split(failed.saturating_sub(unavoidable), unavoidable))
    };
    let runs = || rows.iter().flat_map(|it| &it.runs);
    // A workload that never comes up has no requests to count.
    let has_counts = runs().all(|it| it.failed > 0 || !it.mark.is_failing());
    (has_counts && runs().any(|it| it.unavoidable > 0)).then(|| rows.map(split))
}

/// Words a row before and after in one unit.
fn results(rows: [&Row; 2], lang: Lang) -> [String; 2] {
    let runs = texts::count(lang, rows[0].runs.len(), texts::runs);
    match failed_requests(rows, lang) {
        Some(both) => both.map(|it| say(lang, texts::fix::failed_requests(&runs, &it))),
        None => rows.map(|it| it.verdict.clone()),
    }
}

/// Words how the rows change, except for an improvement of the row that is shown in full.
fn also(before: &[Row], after: &[Row], (shown, name): (RunId, &str), lang: Lang) -> String {
    let severity = |row: &Row| row.runs.iter().map(|it| weight(it.mark)).sum::<u32>();
    let failing = |row: &Row| row.runs.iter().filter(|it| it.mark != Mark::NoFailure).count();
    let mut better = Vec::new();
    let mut worse = Vec::new();
    for (old, new) in before.iter().zip(after) {
        let title = *lang.pick(&texts::disruption(old.disruption)[0]);
        if severity(new) > severity(old) {
            worse.push(say(lang, texts::row_worsens(title, &new.verdict)));
        } else if old.disruption == shown.disruption || severity(new) == severity(old) {
        } else if let Some([from, to]) = failed_requests([old, new], lang) {
            better.push(say(lang, texts::fix::requests_change(title, &from, &to)));
        } else if failing(new) < failing(old) {
            let runs = texts::count(lang, failing(old), texts::failing_runs);
            better.push(say(lang, texts::row_changes(title, &runs, failing(new))));
        } else {
            better.push(say(lang, texts::row_improves(title)));
        }
    }
    if worse.is_empty() {
        worse.push(say(lang, texts::no_row_worse(name)));
    }
    [better, worse].concat().join(" ")
}
