//! The formats of a report: `text` for a terminal, `markdown` for a pull request, `json` and
//! `sarif`. They share the `summary` of a report and the `parts` of a finding. The first two fold
//! the `fragile` findings into a table.

mod fragile;
mod json;
mod markdown;
mod parts;
mod sarif;
mod summary;
mod text;

use orrery_finding_texts::stress as texts;
use orrery_lang::{Lang, Texts};
use orrery_load::words::say;
use orrery_report::{DiffLine, Disruption, Finding, Report, Row};
use serde::Serialize;

pub use fragile::is_folded;
pub use json::json;
pub use markdown::markdown;
pub use sarif::sarif;
pub use text::{TextStyle, styled_text, text};

/// Returns how to watch the worst run of the finding with an index: a command or a link.
pub type Watch<'a> = &'a dyn Fn(usize) -> Option<String>;

/// Returns a finding's worst run as `--link` names it.
pub fn run_name(report: &Report, finding: &Finding) -> String {
    let run = finding.worst;
    format!("{}:{}:{}", workload(report, finding), run.disruption.name(), run.seed)
}

fn word(lang: Lang, label: Texts) -> &'static str {
    label[lang]
}

fn title(lang: Lang, disruption: Disruption) -> &'static str {
    word(lang, texts::disruption(disruption)[0])
}

fn workload<'a>(report: &'a Report, finding: &Finding) -> &'a str {
    &report.workloads[finding.worst.workload]
}

/// Returns the name that accepts a finding. A stored report may lack the stable one.
fn name(report: &Report, finding: &Finding) -> String {
    match finding.name.as_str() {
        "" => format!("{}:{}", finding.cause, workload(report, finding)),
        name => name.to_owned(),
    }
}

/// Returns the findings that count, each with its index.
fn open_findings(report: &Report) -> impl Iterator<Item = (usize, &Finding)> {
    report.findings.iter().enumerate().filter(|(_, it)| !it.is_accepted)
}

fn marks(row: &Row) -> String {
    row.runs.iter().map(|it| it.mark.symbol()).collect()
}

fn place(finding: &Finding, lang: Lang) -> String {
    match finding.is_rendered {
        true => say(lang, texts::rendered(&finding.file, finding.line)),
        false => format!("{}:{}", finding.file, finding.line),
    }
}

/// Returns the sentence on what a link holds, if the report offers any.
fn link_notice(report: &Report, lang: Lang, watch: Watch<'_>) -> Option<&'static str> {
    let mut findings = report.findings.iter().enumerate();
    findings
        .any(|(at, it)| it.runs > 0 && watch(at).is_some())
        .then(|| word(lang, texts::LINK_CONTENTS))
}

fn diff(lines: &[DiffLine]) -> String {
    lines.iter().map(|line| format!("{}{}\n", line.sign, line.text)).collect()
}

/// Replaces the characters that end a line, command a terminal or reverse the text.
fn printable(text: &str) -> String {
    let is_layout = |c: char| matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.replace(|c: char| c.is_control() || is_layout(c), " ")
}

fn document(value: &impl Serialize) -> String {
    serde_json::to_string_pretty(value).expect("structs of strings and numbers serialize") + "\n"
}
