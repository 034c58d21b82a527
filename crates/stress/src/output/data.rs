//! A report for programs: JSON, and SARIF 2.1.0 for code scanning.

use std::time::Duration;

use super::{Watch, diff, link_notice, notes, title, word};
use crate::words::push_new;
use orrery_api::Value;
use orrery_i18n::Lang;
use orrery_view::stress::{
    Finding, Options, Proposal, Range, Report, Row, RowState, Run, Severity,
};

fn number(it: impl TryInto<i64>) -> Value {
    it.try_into().map_or(Value::Null, Value::from)
}

fn millis(length: Duration) -> Value {
    number(length.as_millis())
}

fn strings(list: &[String]) -> Value {
    list.iter().map(|it| it.as_str().into()).collect()
}

fn document(value: &Value) -> String {
    value.to_json_pretty().trim_end().to_owned() + "\n"
}

/// Formats a report as JSON. `watch` returns links.
pub fn json(report: &Report, watch: Watch<'_>) -> String {
    let findings = |is_accepted: bool| -> Value {
        let own =
            report.findings.iter().enumerate().filter(|(_, it)| it.is_accepted == is_accepted);
        own.map(|(at, it)| finding(report, it, at, watch(at).filter(|_| it.runs > 0))).collect()
    };
    document(&Value::map([
        ("accepted", findings(true)),
        ("added", strings(&report.added)),
        ("assumptions", assumptions(&report.options)),
        ("findings", findings(false)),
        ("linkNotice", link_notice(report, Lang::En, watch).map_or(Value::Null, Value::from)),
        ("notCovered", strings(&report.not_covered)),
        ("notTested", strings(&report.not_tested)),
        ("rows", report.rows.iter().map(|it| row(report, it)).collect()),
        ("setup", report.setup.as_str().into()),
        ("summary", report.summary.as_str().into()),
        ("version", orrery_scenario::VERSION.into()),
    ]))
}

fn assumptions(options: &Options) -> Value {
    let range = |it: Range| Value::from(vec![millis(it.min), millis(it.max)]);
    Value::map([
        ("delayMs", range(options.delay)),
        ("keepAlive", options.keep_alive.into()),
        ("requestCpuMicroseconds", number(options.request_cpu.as_micros())),
        ("requestMs", range(options.request)),
        ("requestsPerSecond", number(options.rate)),
        ("sigterm", options.sigterm.iter().map(|it| it.name().into()).collect()),
        ("startupMs", range(options.startup)),
    ])
}

fn row(report: &Report, row: &Row) -> Value {
    let run = |it: &Run| {
        Value::map([
            ("failed", number(it.failed)),
            ("mark", it.mark.name().into()),
            ("outageMs", millis(it.outage)),
        ])
    };
    Value::map([
        ("disruption", row.disruption.name().into()),
        ("remark", row.remark.as_str().into()),
        ("runs", row.runs.iter().map(run).collect()),
        ("tested", (row.state == RowState::Tested).into()),
        ("verdict", row.verdict.as_str().into()),
        ("workload", report.workloads[row.workload].as_str().into()),
    ])
}

fn finding(report: &Report, finding: &Finding, index: usize, link: Option<String>) -> Value {
    let proposal = |it: &Proposal| {
        Value::map([
            ("also", it.also.as_str().into()),
            ("cost", it.cost.as_str().into()),
            ("diff", diff(it).into()),
            ("effect", it.effect.as_str().into()),
            ("file", it.file.as_str().into()),
            ("line", number(it.line)),
            ("remains", it.remains.as_str().into()),
            ("rows", it.rows.iter().map(|it| row(report, it)).collect()),
            ("runs", number(it.runs)),
            ("summary", it.summary.as_str().into()),
        ])
    };
    let worst = Value::map([
        ("assumed", finding.drawn.as_str().into()),
        ("disruption", finding.worst.disruption.name().into()),
        ("link", link.map_or(Value::Null, Value::from)),
        ("seed", number(finding.worst.seed)),
    ]);
    Value::map([
        ("advice", finding.advice.as_str().into()),
        ("cause", finding.cause.as_str().into()),
        ("disruptions", finding.disruptions.iter().map(|it| it.name().into()).collect()),
        ("evidence", finding.evidence.as_str().into()),
        ("explanation", finding.explanation.as_str().into()),
        ("file", finding.file.as_str().into()),
        ("line", number(finding.line)),
        ("number", number(index + 1)),
        ("proposal", finding.proposal.as_ref().map_or(Value::Null, proposal)),
        ("rendered", finding.is_rendered.into()),
        ("runs", number(finding.runs)),
        ("severity", finding.severity.name().into()),
        ("title", finding.title.as_str().into()),
        ("workload", report.workloads[finding.worst.workload].as_str().into()),
        ("worst", worst),
    ])
}

fn message(text: &str) -> Value {
    Value::map([("text", text.into())])
}

/// Formats the findings that are not accepted as SARIF.
pub fn sarif(report: &Report, lang: Lang) -> String {
    let open = || report.findings.iter().filter(|it| !it.is_accepted);
    let mut rules = Vec::new();
    for it in open() {
        push_new(
            &mut rules,
            Value::map([
                ("id", it.cause.as_str().into()),
                ("shortDescription", message(&it.title)),
            ]),
        );
    }
    let driver = Value::map([
        ("name", "orrery".into()),
        ("rules", rules.into()),
        ("version", orrery_scenario::VERSION.into()),
    ]);
    let notifications = notes(report).flat_map(|(name, list)| {
        let note = move |it: &String| message(&format!("{}: {it}", word(lang, name)));
        list.iter().map(move |it| Value::map([("level", "note".into()), ("message", note(it))]))
    });
    let failures = report.not_tested.iter().map(|it| {
        let text = format!("{}: {it}", word(lang, orrery_i18n::stress::NOT_TESTED));
        Value::map([("level", "error".into()), ("message", message(&text))])
    });
    let invocation = Value::map([
        ("executionSuccessful", report.not_tested.is_empty().into()),
        ("toolExecutionNotifications", failures.chain(notifications).collect()),
    ]);
    let run = Value::map([
        ("invocations", vec![invocation].into()),
        ("results", open().map(|it| result(report, it, lang)).collect()),
        ("tool", Value::map([("driver", driver)])),
    ]);
    let schema = "https://json.schemastore.org/sarif-2.1.0.json";
    document(&Value::map([
        ("$schema", schema.into()),
        ("runs", vec![run].into()),
        ("version", "2.1.0".into()),
    ]))
}

fn result(report: &Report, finding: &Finding, lang: Lang) -> Value {
    let verdict = report.row_of(finding.worst).map_or("", |it| &it.verdict);
    let next = finding.proposal.as_ref().map_or(&finding.advice, |it| &it.summary);
    let disruption = title(lang, finding.worst.disruption);
    let seen = match finding.runs {
        0 => finding.evidence.clone(),
        _ => format!("{disruption}: {verdict}."),
    };
    let text = format!("{}. {seen} {} {next}", finding.title, finding.explanation);
    let encode = |byte: u8| match byte {
        b'\\' => "/".to_owned(),
        _ if byte.is_ascii_alphanumeric() || b"-._~/".contains(&byte) => {
            char::from(byte).to_string()
        }
        _ => format!("%{byte:02X}"),
    };
    let uri: String = finding.file.trim_start_matches("./").bytes().map(encode).collect();
    // A line of rendered output is not one of the file.
    let line = if finding.is_rendered { 1 } else { finding.line };
    let location = Value::map([
        ("artifactLocation", Value::map([("uri", uri.into())])),
        ("region", Value::map([("startLine", number(line))])),
    ]);
    let id = format!("{}:{}", finding.cause, report.workloads[finding.worst.workload]);
    let level = if finding.severity == Severity::Info { "note" } else { finding.severity.name() };
    Value::map([
        ("level", level.into()),
        ("locations", vec![Value::map([("physicalLocation", location)])].into()),
        ("message", message(text.trim_end())),
        ("partialFingerprints", Value::map([("finding/v1", id.into())])),
        ("ruleId", finding.cause.as_str().into()),
    ])
}
