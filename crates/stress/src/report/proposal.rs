//! A proposal: the lines that it changes, and its results beside those of the original.

use super::row;
use crate::change::Rewrite;
use crate::input::Input;
use crate::search::{Attempt, Search, weight};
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
    let Attempt { change, rewrite, trial } = search.best.as_ref()?;
    let rows = |trial: &Trial| -> Vec<Row> {
        let disruptions = trial.subject.options.disruptions.iter();
        disruptions.map(|it| row::build(trial, worst.workload, *it, lang).0).collect()
    };
    let (before, after) = (rows(original), rows(trial));
    let (line, diff) = diff(rewrite, &original.subject.input, &trial.subject.input);
    let summary = [&change.text.summary].into_iter().chain(&rewrite.directions);
    let still = trial.causes().into_iter().map(|cause| {
        if trial.subject.fault_at_rest(cause).is_some() {
            return say(lang, texts::advice::still_at_rest(cause.title()[lang as usize]));
        }
        let runs = texts::count(lang, trial.runs_with(cause), texts::runs);
        say(lang, texts::still(cause.title()[lang as usize], &runs))
    });
    let remains = Some(still.collect::<Vec<_>>().join(" ")).filter(|it| !it.is_empty());
    let effect = match trial.runs_with(search.cause) {
        0 if original.subject.fault_at_rest(search.cause).is_some() => {
            texts::advice::GONE_AT_REST.into()
        }
        left => texts::fewer_runs(original.runs_with(search.cause), left),
    };
    Some(filled!(Proposal {
        summary: summary.map(|it| it.text(lang)).collect::<Vec<_>>().join(" "),
        file: rewrite.file.name.clone(),
        line: line,
        diff: diff,
        edited: rewrite.edited.clone(),
        runs: trial.runs_with(search.cause) as u32,
        effect: say(lang, effect),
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

/// Returns whether a line may give a password to a key, a variable or an address.
fn may_have_password(line: &str) -> bool {
    let line = line.to_ascii_lowercase();
    let words = ["passw", "token", "apikey", "api_key", "secretkey", "secret_key", "credential"];
    words.iter().any(|it| line.contains(it)) || line.contains("://") && line.contains('@')
}

/// Returns the first line of a file that a rewrite changes, and the changed lines, each group
/// after one line of context. A line that may hold a secret is left out.
fn diff(rewrite: &Rewrite, old: &Input, new: &Input) -> (u32, Vec<DiffLine>) {
    let old_lines: Vec<&str> = rewrite.file.text.lines().collect();
    let new_lines: Vec<&str> = rewrite.edited.lines().collect();
    let source = old.sources.iter().position(|it| it.text == rewrite.file.text);
    let blocks = orrery_diff::blocks(&old_lines, &new_lines);
    let mut lines = Vec::new();
    for block in blocks.iter().filter(|it| !it.same) {
        let context = block.old.start.saturating_sub(1)..block.old.start;
        let parts = [(' ', context), ('-', block.old.clone()), ('+', block.new.clone())];
        for (sign, range) in parts {
            let (input, texts) = if sign == '+' { (new, &new_lines) } else { (old, &old_lines) };
            for at in range {
                let text = texts[at];
                let is_secret = match source {
                    Some(source) => input.is_secret_line(source, at as u32 + 1),
                    None => may_have_password(text),
                };
                // Any value of a variable, a chart or a generator can be one.
                let has_value = text.contains("value:") || source.is_none() && !text.ends_with(':');
                if !(is_secret || sign == ' ' && (has_value || may_have_password(text))) {
                    lines.push(filled!(DiffLine { sign: sign, text: shorten(text, LINE_MAX) }));
                }
            }
        }
    }
    (blocks.iter().find(|it| !it.same).map_or(1, |it| it.old.start as u32 + 1), lines)
}
