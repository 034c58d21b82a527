//! A report as JSON. Scripts read these fields, so none may be renamed or removed.

use super::{Watch, diff, document, link_notice, name, summary, workload};
use orrery_lang::Lang;
use orrery_report as report;
use serde::Serialize;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Report<'a> {
    accepted: Vec<Finding<'a>>,
    added: &'a [String],
    assumptions: Assumptions,
    change: Option<Change<'a>>,
    findings: Vec<Finding<'a>>,
    guesses: &'a [String],
    link_notice: Option<&'a str>,
    not_covered: &'a [String],
    not_tested: &'a [String],
    rows: Vec<Row<'a>>,
    setup: &'a str,
    summary: &'a str,
    unused_acceptances: &'a [String],
    verdict: String,
    version: &'a str,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Assumptions {
    delay_ms: [u128; 2],
    keep_alive: bool,
    request_cpu_microseconds: u128,
    request_ms: [u128; 2],
    requests_per_second: u32,
    sigterm: Vec<&'static str>,
    startup_ms: [u128; 2],
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Change<'a> {
    fixed: &'a [String],
    old: &'a [String],
    summary: &'a str,
    unchanged_units: u32,
    untouched_workloads: u32,
}

#[derive(Serialize)]
struct Row<'a> {
    disruption: &'a str,
    remark: &'a str,
    runs: Vec<Run>,
    tested: bool,
    verdict: &'a str,
    workload: &'a str,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Run {
    failed: u64,
    mark: &'static str,
    outage_ms: u128,
    unavoidable: u64,
}

#[derive(Serialize)]
struct Finding<'a> {
    advice: &'a str,
    broken: bool,
    cause: &'a str,
    changed: &'a str,
    disruptions: Vec<&'a str>,
    environments: &'a [String],
    evidence: &'a str,
    explanation: &'a str,
    file: &'a str,
    line: u32,
    missing: &'a str,
    name: String,
    number: usize,
    proposal: Option<Proposal<'a>>,
    reason: &'a str,
    rendered: bool,
    runs: u32,
    severity: &'a str,
    title: &'a str,
    workload: &'a str,
    worse: bool,
    worst: WorstRun<'a>,
}

#[derive(Serialize)]
struct WorstRun<'a> {
    assumed: &'a str,
    disruption: &'a str,
    link: Option<String>,
    seed: u32,
}

#[derive(Serialize)]
struct Proposal<'a> {
    also: &'a str,
    automatic: bool,
    cost: &'a str,
    diff: String,
    effect: &'a str,
    file: &'a str,
    line: u32,
    patch: Option<&'a str>,
    remains: &'a str,
    rows: Vec<Row<'a>>,
    runs: u32,
    steps: Vec<Step<'a>>,
    summary: &'a str,
}

#[derive(Serialize)]
struct Step<'a> {
    command: &'a str,
    files: Vec<StepFile<'a>>,
    summary: &'a str,
}

#[derive(Serialize)]
struct StepFile<'a> {
    diff: String,
    file: &'a str,
    rendered: bool,
}

/// Formats a report as JSON. `watch` returns links.
pub fn json(report: &report::Report, watch: Watch<'_>) -> String {
    let findings = |is_accepted: bool| {
        let all = report.findings.iter().enumerate();
        let own = all.filter(|(_, it)| it.is_accepted == is_accepted);
        own.map(|(at, _)| finding(report, at, watch)).collect()
    };
    document(&Report {
        accepted: findings(true),
        added: &report.added,
        assumptions: assumptions(&report.options),
        change: report.change.as_ref().map(|it| Change {
            fixed: &it.fixed,
            old: &it.old,
            summary: &it.summary,
            unchanged_units: it.unchanged_units,
            untouched_workloads: it.untouched_workloads,
        }),
        findings: findings(false),
        link_notice: link_notice(report, Lang::En, watch),
        guesses: &report.guesses,
        not_covered: &report.not_covered,
        not_tested: &report.not_tested,
        rows: report.rows.iter().map(|it| row(report, it)).collect(),
        setup: &report.setup,
        summary: &report.summary,
        unused_acceptances: &report.unused_acceptances,
        verdict: summary::verdict(report, Lang::En),
        version: orrery_scenario::VERSION,
    })
}

fn assumptions(options: &report::Options) -> Assumptions {
    let range = |it: report::Range| [it.min.as_millis(), it.max.as_millis()];
    Assumptions {
        delay_ms: range(options.delay),
        keep_alive: options.keep_alive,
        request_cpu_microseconds: options.request_cpu.as_micros(),
        request_ms: range(options.request),
        requests_per_second: options.rate,
        sigterm: options.sigterm.iter().map(|it| it.name()).collect(),
        startup_ms: range(options.startup),
    }
}

fn row<'a>(report: &'a report::Report, row: &'a report::Row) -> Row<'a> {
    let run = |it: &report::Run| Run {
        failed: it.failed,
        mark: it.mark.name(),
        outage_ms: it.outage.as_millis(),
        unavoidable: it.unavoidable,
    };
    Row {
        disruption: row.disruption.name(),
        remark: &row.remark,
        runs: row.runs.iter().map(run).collect(),
        tested: row.state == report::RowState::Tested,
        verdict: &row.verdict,
        workload: &report.workloads[row.workload],
    }
}

fn finding<'a>(report: &'a report::Report, index: usize, watch: Watch<'_>) -> Finding<'a> {
    let finding = &report.findings[index];
    Finding {
        advice: &finding.advice,
        broken: finding.is_broken,
        cause: &finding.cause,
        changed: &finding.changed,
        disruptions: finding.disruptions.iter().map(|it| it.name()).collect(),
        environments: &finding.environments,
        evidence: &finding.evidence,
        explanation: &finding.explanation,
        file: &finding.file,
        line: finding.line,
        missing: &finding.missing,
        name: name(report, finding),
        number: index + 1,
        proposal: finding.proposal.as_ref().map(|it| proposal(report, it)),
        reason: &finding.reason,
        rendered: finding.is_rendered,
        runs: finding.runs,
        severity: finding.severity.name(),
        title: &finding.title,
        workload: workload(report, finding),
        worse: finding.is_worse,
        worst: WorstRun {
            assumed: &finding.drawn,
            disruption: finding.worst.disruption.name(),
            link: watch(index).filter(|_| finding.runs > 0),
            seed: finding.worst.seed,
        },
    }
}

fn proposal<'a>(report: &'a report::Report, proposal: &'a report::Proposal) -> Proposal<'a> {
    Proposal {
        also: &proposal.also,
        automatic: proposal.is_automatic,
        cost: &proposal.cost,
        diff: diff(&proposal.diff),
        effect: &proposal.effect,
        file: &proposal.file,
        line: proposal.line,
        patch: Some(proposal.patch.as_str()).filter(|it| !it.is_empty()),
        remains: &proposal.remains,
        rows: proposal.rows.iter().map(|it| row(report, it)).collect(),
        runs: proposal.runs,
        steps: proposal.steps.iter().map(step).collect(),
        summary: &proposal.summary,
    }
}

fn step(step: &report::ProposalStep) -> Step<'_> {
    let files = step.files.iter().map(|it| StepFile {
        diff: diff(&it.diff),
        file: &it.name,
        rendered: it.is_rendered,
    });
    Step { command: &step.command, files: files.collect(), summary: &step.summary }
}
