//! A proposal for a change: its releases, and their results.

use super::lines::ChangedLines;
use super::row;
use crate::cause::Cause;
use crate::change::advice::{Rehearsal, Release};
use crate::proposal::Rewrite;
use crate::table::RunTable;
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_finding_texts::stress::{self as report, steps as texts};
use orrery_lang::{Lang, Message};
use orrery_load::input::Input;
use orrery_load::words::say;
use orrery_report::{DiffLine, Proposal, ProposalStep, StepFile};

pub(super) fn build(
    original: &RunTable,
    Rehearsal { plan, table }: &Rehearsal,
    cause: Cause,
    workload: usize,
    lang: Lang,
) -> Option<Proposal> {
    let new = &*original.change.as_ref()?.versions.new;
    let join = |all: &[Message]| all.iter().map(|it| it.text(lang)).collect::<Vec<_>>().join(" ");
    let mut steps = Vec::new();
    let mut before = new;
    for release in &plan.releases {
        steps.push(filled!(ProposalStep {
            summary: join(&release.sentences),
            command: command(release).unwrap_or_default(),
            files: files(release, [before, new]),
        }));
        before = &release.version;
    }
    let (summary, cost) = match steps.len() {
        1 => (texts::ONE_STEP.into(), texts::DIFFERS),
        count => (texts::in_steps(count), texts::MORE_RELEASES),
    };
    let mut summary = vec![summary];
    let is_rendered = steps.iter().flat_map(|it| &it.files).any(|it| it.is_rendered);
    summary.extend(is_rendered.then(|| texts::RENDERED.into()));
    let costs: Vec<Message> = [cost].iter().chain(&plan.costs).map(|it| (*it).into()).collect();
    let mut remains = Vec::new();
    for cause in table.causes() {
        let runs = report::count(lang, table.runs_with(cause), report::runs);
        remains.push(report::still(cause.title()[lang], &runs));
    }
    if remains.is_empty() {
        remains.push(texts::NOTHING_REMAINS.into());
    }
    let first = &plan.releases[0];
    let rewrite = rewrites(first).find(|it| it.file.text != it.edited)?;
    Some(filled!(Proposal {
        summary: join(&summary),
        file: rewrite.file.name.clone(),
        line: ChangedLines::new(&rewrite, &first.base, &first.version).first(),
        rows: row::all(table, workload, lang),
        effect: say(lang, report::fewer_runs(original.runs_with(cause), table.runs_with(cause))),
        also: say(lang, texts::ONLY_THIS_WORKLOAD),
        cost: join(&costs),
        remains: join(&remains),
        steps: steps,
    }))
}

fn rewrites(release: &Release) -> impl Iterator<Item = Rewrite> {
    release.base.sources.iter().zip(&release.version.sources).map(|(file, edited)| Rewrite {
        file: file.clone(),
        edited: edited.text.clone(),
        directions: Vec::new(),
    })
}

/// Returns the files that a release edits, and those that it has otherwise than `others`.
fn files(release: &Release, others: [&Input; 2]) -> Vec<StepFile> {
    let file = |rewrite: Rewrite| {
        let name = &rewrite.file.name;
        let parts = |input: &Input| -> Vec<bool> {
            let own = input.sources.iter().filter(|it| it.name == *name && !it.is_rendered);
            own.map(|it| it.text == rewrite.edited).collect()
        };
        // A large file is split, and no part may replace it.
        let is_whole = !rewrite.file.is_rendered && parts(&release.version).len() == 1;
        let is_needed = rewrite.edited != rewrite.file.text
            || is_whole && others.into_iter().any(|it| parts(it) == [false]);
        is_needed.then(|| {
            filled!(StepFile {
                name: name.clone(),
                text: rewrite.edited.clone(),
                is_rendered: !is_whole,
                diff: abridged(ChangedLines::new(&rewrite, &release.base, &release.version).diff()),
            })
        })
    };
    rewrites(release).filter_map(file).collect()
}

/// Cuts each object that is kept or removed as a whole down to its kind and name. The user has it
/// already, and any of its values can be a password.
fn abridged(diff: Vec<DiffLine>) -> Vec<DiffLine> {
    let mut lines = Vec::new();
    for block in diff.chunk_by(|one, next| one.sign == next.sign && next.text != "---") {
        if block[0].text != "---" || block[0].sign == ' ' {
            lines.extend_from_slice(block);
            continue;
        }
        let mut field = "";
        for line in block {
            if !line.text.starts_with(' ') {
                field = &line.text;
            }
            let is_name = field == "metadata:" && line.text.starts_with("  name");
            if is_name || ["---", "kind:", "metadata:"].iter().any(|it| line.text.starts_with(it)) {
                lines.push(line.clone());
            }
        }
        lines.push(filled!(DiffLine { sign: block[0].sign, text: "…".to_owned() }));
    }
    lines
}

fn command(release: &Release) -> Option<String> {
    let file =
        rewrites(release).find(|it| release.sets_last_applied && it.file.text != it.edited)?.file;
    let command =
        format!("kubectl apply set-last-applied{} -f", namespace_flag(&release.version.namespace));
    Some(match &file.recipe {
        Some(recipe) => format!("kubectl kustomize {} | {command} -", word(&recipe.directory)),
        None => format!("{command} {}", word(&file.name)),
    })
}
