//! A report as SARIF 2.1.0, with each property that GitHub's code scanning requires.

mod schema;

use super::parts::{Part, Parts};
use super::{document, name, open_findings, printable, summary, word, workload};
use orrery_finding_texts::stress::{self as texts, output};
use orrery_lang::Lang;
use orrery_load::words::say;
use orrery_report::{Finding, Proposal, Report, Severity};
use orrery_sim::Fingerprint;
use orrery_stress::Cause;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use schema::{
    Alert, ArtifactChange, ArtifactLocation, Driver, Fingerprints, Fix, Invocation, Location, Log,
    Notification, PhysicalLocation, Region, Replacement, Rule, Run, Text, Tool,
};

/// The characters that the path of a URI encodes.
const RESERVED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'/');

/// Formats the findings that are not accepted as SARIF.
pub fn sarif(report: &Report, lang: Lang) -> String {
    let is_found = |cause: &&Cause| open_findings(report).any(|(_, it)| it.cause == cause.name());
    let rules = Cause::ALL.iter().filter(is_found).map(|it| rule(*it, lang)).collect();
    let run = Run {
        column_kind: "utf16CodeUnits",
        invocations: [Invocation {
            // Code scanning may drop the alerts of a run that has failed.
            execution_successful: report.not_tested.is_empty() || !report.workloads.is_empty(),
            tool_execution_notifications: notifications(report, lang),
        }],
        results: open_findings(report).map(|(_, it)| alert(report, it, lang)).collect(),
        tool: Tool { driver: Driver { name: "orrery", rules, version: orrery_scenario::VERSION } },
    };
    let schema = "https://json.schemastore.org/sarif-2.1.0.json";
    document(&Log { schema, runs: [run], version: "2.1.0" })
}

/// Returns a message in which nothing is a link, `[text](target)`, or a placeholder, `{0}`.
fn message(text: &str) -> Text {
    let lines: Vec<String> = text.lines().map(printable).collect();
    Text { text: lines.join("\n").replace("](", "] (").replace('{', "{{").replace('}', "}}") }
}

fn rule(cause: Cause, lang: Lang) -> Rule {
    let explanation = say(lang, cause.explanation("WORKLOAD", word(lang, output::SOME_SECONDS)));
    Rule {
        full_description: message(&explanation),
        help: message(&format!("{explanation} {}", say(lang, output::rule_help(cause.name())))),
        id: cause.name(),
        short_description: message(word(lang, cause.title())),
    }
}

fn notifications(report: &Report, lang: Lang) -> Vec<Notification> {
    let mut all = Vec::new();
    let mut add = |level, text: &str| all.push(Notification { level, message: message(text) });
    for reason in &report.not_tested {
        add("error", &format!("{}: {reason}", word(lang, texts::NOT_TESTED)));
    }
    report.unused_acceptances.iter().for_each(|it| add("warning", it));
    summary::change(report, lang).iter().for_each(|it| add("note", it));
    for list in summary::notes(report, lang).into_iter().chain([summary::accepted(report)]) {
        let heading = word(lang, list.heading);
        list.items.iter().for_each(|it| add("note", &format!("{heading}: {it}")));
    }
    all
}

fn alert(report: &Report, finding: &Finding, lang: Lang) -> Alert {
    let workload = workload(report, finding);
    let mut lines = vec![format!("{} (`{workload}`).", finding.title)];
    // Each alert is read alone, so it repeats what another has said.
    for part in Parts::new(report, lang, false).of(finding) {
        match part {
            Part::Sentence(text) | Part::Command(text) => lines.push(text),
            Part::Field { label, text } => lines.push(format!("{label}: {text}")),
            Part::Diff { .. } => {}
        }
    }
    let name = name(report, finding);
    // The workloads of one template share a line, so the line's own hash would merge them.
    let mut hash = Fingerprint::new();
    hash.str(&name);
    let physical_location =
        PhysicalLocation { artifact_location: artifact(&finding.file), region: region(finding) };
    Alert {
        fixes: finding.proposal.iter().filter(|it| !it.replacements.is_empty()).map(fix).collect(),
        level: if finding.severity == Severity::Info { "note" } else { finding.severity.name() },
        locations: [Location { physical_location }],
        message: message(&lines.join("\n")),
        partial_fingerprints: Fingerprints {
            short_name: format!("{}:{workload}", finding.cause),
            name,
            primary_location_line_hash: format!("{:016x}:1", hash.finish()),
        },
        rule_id: finding.cause.clone(),
    }
}

fn artifact(file: &str) -> ArtifactLocation {
    let path = file.replace('\\', "/");
    let scheme = if path.starts_with('/') { "file://" } else { "" };
    let encoded = utf8_percent_encode(path.trim_start_matches("./"), RESERVED);
    ArtifactLocation { uri: format!("{scheme}{encoded}") }
}

fn region(finding: &Finding) -> Region {
    // A line of rendered output is not one of the file.
    let line = if finding.is_rendered { 1 } else { finding.line.max(1) };
    let excerpt = finding.excerpt.as_ref().filter(|_| !finding.is_rendered);
    let columns = excerpt.map_or(1..2, |it| it.columns.clone());
    Region {
        start_line: line,
        start_column: columns.start,
        end_line: line,
        end_column: columns.end,
    }
}

fn fix(proposal: &Proposal) -> Fix {
    let replacements = proposal.replacements.iter().map(|it| Replacement {
        deleted_region: Region {
            start_line: it.line,
            start_column: 1,
            end_line: it.line + it.removed,
            end_column: 1,
        },
        inserted_content: Text { text: it.text.clone() },
    });
    let change = ArtifactChange {
        artifact_location: artifact(&proposal.file),
        replacements: replacements.collect(),
    };
    Fix { artifact_changes: [change], description: message(&proposal.summary) }
}
