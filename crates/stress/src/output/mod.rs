//! The formats of a report: text for a terminal, Markdown for a pull request, JSON and SARIF.

mod data;
mod markdown;
mod text;

use crate::report::assumptions;
use crate::words::say;
use orrery_i18n::{Lang, Texts, stress as texts};
use orrery_view::stress::{Disruption, Finding, Proposal, Report, Row};

pub use data::{json, sarif};
pub use markdown::markdown;
pub use text::text;

/// Returns how to watch the worst run of the finding with an index: a command or a link.
pub type Watch<'a> = &'a dyn Fn(usize) -> Option<String>;

fn word(lang: Lang, label: Texts) -> &'static str {
    label[lang as usize]
}

fn title(lang: Lang, disruption: Disruption) -> &'static str {
    word(lang, texts::disruption(disruption)[0])
}

fn heading(report: &Report, lang: Lang) -> String {
    match report.progress.has_rows {
        true if !report.not_tested.is_empty() => {
            say(lang, texts::partly_tested(&lang.stress_result(report.open_findings())))
        }
        true => lang.stress_result(report.open_findings()),
        false => lang.stress_incomplete(report.open_findings()),
    }
}

/// Returns the title of a finding after its severity.
fn headline(finding: &Finding, lang: Lang) -> String {
    format!("{}: {}", word(lang, texts::severity(finding.severity)), finding.title)
}

/// Returns the place of a proposal, if it changes another file than the finding's.
fn other_file(finding: &Finding, proposal: &Proposal) -> Option<String> {
    (proposal.file != finding.file).then(|| format!("{}:{}", proposal.file, proposal.line))
}

/// Returns the times of a finding's worst run. A fault at rest may have no failing run.
fn assumed(finding: &Finding) -> &str {
    if finding.runs > 0 { &finding.drawn } else { "" }
}

fn marks(row: &Row) -> String {
    row.runs.iter().map(|it| it.mark.symbol()).collect()
}

/// Returns the numbers of a row's findings, such as `[1][3] `.
fn references(row: &Row) -> String {
    let numbers: String = row.findings.iter().map(|at| format!("[{}]", at + 1)).collect();
    if numbers.is_empty() { numbers } else { numbers + " " }
}

fn place(finding: &Finding, lang: Lang) -> String {
    match finding.is_rendered {
        true => say(lang, texts::rendered(&finding.file, finding.line)),
        false => format!("{}:{}", finding.file, finding.line),
    }
}

/// Returns the row of a finding's worst run, before and after its proposal.
fn comparison<'a>(
    report: &'a Report,
    finding: &Finding,
    proposal: &'a Proposal,
) -> Option<[(Texts, &'a Row); 2]> {
    let after = proposal.rows.iter().find(|it| it.disruption == finding.worst.disruption)?;
    let before = report.row_of(finding.worst).filter(|_| finding.runs > 0)?;
    Some([(texts::BEFORE, before), (texts::AFTER, after)])
}

fn consequences(proposal: &Proposal) -> [(Texts, &str); 4] {
    [
        (texts::EFFECT, &proposal.effect),
        (texts::ALSO, &proposal.also),
        (texts::COST, &proposal.cost),
        (texts::REMAINS, &proposal.remains),
    ]
}

fn notes(report: &Report) -> impl Iterator<Item = (Texts, &Vec<String>)> {
    let lists = [(texts::ADDED, &report.added), (texts::NOT_COVERED, &report.not_covered)];
    lists.into_iter().filter(|(_, list)| !list.is_empty())
}

/// Returns the sentence on what a link holds, if the report offers any.
fn link_notice(report: &Report, lang: Lang, watch: Watch<'_>) -> Option<&'static str> {
    let mut findings = report.findings.iter().enumerate();
    findings
        .any(|(at, it)| it.runs > 0 && watch(at).is_some())
        .then(|| word(lang, texts::LINK_CONTENTS))
}

fn diff(proposal: &Proposal) -> String {
    proposal.diff.iter().map(|line| format!("{}{}\n", line.sign, line.text)).collect()
}
