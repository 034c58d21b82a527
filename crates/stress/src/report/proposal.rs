//! A proposal: the lines that it changes, and its results beside those of the original.

use super::row;
use crate::input::Input;
use crate::search::{Search, weight};
use crate::trial::Trial;
use crate::words::say;
use orrery_i18n::{Lang, shorten, stress as texts};
use orrery_view::stress::{DiffLine, Proposal, Row, RunId};

/// The most characters that a line of a change shows. JSON can have a whole file on one line.
const LINE_MAX: usize = 200;

/// Returns the best change of a search. `name` is that of the workload of the `worst` run.
pub(super) fn build(
    original: &Trial,
    search: &Search,
    (worst, name): (RunId, &str),
    lang: Lang,
) -> Option<Proposal> {
    let (change, trial) = search.best.as_ref()?;
    let (input, source) = (&trial.subject.input, change.place.as_ref()?.source);
    let rows = |trial: &Trial| -> Vec<Row> {
        let disruptions = trial.subject.options.disruptions.iter();
        disruptions.map(|it| row::build(trial, worst.workload, *it, lang).0).collect()
    };
    let (before, after) = (rows(original), rows(trial));
    let (line, diff) = diff(&original.subject.input, input, source);
    let still = trial.causes().into_iter().map(|cause| {
        let runs = texts::count(lang, trial.runs_with(cause), texts::runs);
        say(lang, texts::still(cause.title()[lang as usize], &runs))
    });
    let remains = Some(still.collect::<Vec<_>>().join(" ")).filter(|it| !it.is_empty());
    Some(filled!(Proposal {
        summary: change.text.summary.text(lang),
        file: input.sources[source].name.clone(),
        line: line,
        diff: diff,
        edited: input.sources[source].text.clone(),
        runs: trial.runs_with(search.cause) as u32,
        effect: say(
            lang,
            texts::fewer_runs(original.runs_with(search.cause), trial.runs_with(search.cause))
        ),
        also: also(&before, &after, (worst, name), lang),
        rows: after,
        cost: change.text.cost.text(lang),
        remains: remains.unwrap_or_else(|| say(lang, texts::nothing_remains(name))),
    }))
}

/// Words how the rows change, except for an improvement of the row that is shown in full.
fn also(before: &[Row], after: &[Row], (shown, name): (RunId, &str), lang: Lang) -> String {
    let severity = |row: &Row| row.runs.iter().map(|it| weight(it.mark)).sum::<u32>();
    let failing = |row: &Row| row.runs.iter().filter(|it| it.mark.is_failing()).count();
    let (mut better, mut worse) = (Vec::new(), Vec::new());
    for (old, new) in before.iter().zip(after) {
        let title = *lang.pick(&texts::disruption(old.disruption)[0]);
        if severity(new) > severity(old) {
            worse.push(say(lang, texts::row_worsens(title, &new.verdict)));
        } else if old.disruption == shown.disruption || severity(new) == severity(old) {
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

/// Returns the first line of a source that differs between two inputs, and the changed lines, each
/// group after one line of context. A line that also holds a Secret is left out.
fn diff(old: &Input, new: &Input, source: usize) -> (u32, Vec<DiffLine>) {
    let [old_lines, new_lines] =
        [old, new].map(|it| it.sources[source].text.lines().collect::<Vec<_>>());
    let blocks = orrery_diff::blocks(&old_lines, &new_lines);
    let mut lines = Vec::new();
    for block in blocks.iter().filter(|it| !it.same) {
        let context = block.old.start.saturating_sub(1)..block.old.start;
        let parts = [(' ', context), ('-', block.old.clone()), ('+', block.new.clone())];
        for (sign, range) in parts {
            let (input, texts) = if sign == '+' { (new, &new_lines) } else { (old, &old_lines) };
            let shown = range.filter(|at| !input.is_secret_line(source, *at as u32 + 1));
            lines
                .extend(shown.map(|at| {
                    filled!(DiffLine { sign: sign, text: shorten(texts[at], LINE_MAX) })
                }));
        }
    }
    (blocks.iter().find(|it| !it.same).map_or(1, |it| it.old.start as u32 + 1), lines)
}
