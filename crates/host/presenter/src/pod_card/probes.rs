//! A container's probes: their settings from the manifest, and their results from the kubelet.

use smol_str::{SmolStr, ToSmolStr};

use orrery_api::Value;
use orrery_api::types::Container;
use orrery_i18n::shorten;
use orrery_kubelet as kubelet;
use orrery_kubelet::report::{self, ContainerReport, ProbeReport};
use orrery_view::pod_card::{
    Action, PROBE_RESULTS, ProbeAnswer, ProbeDetail, ProbeKind, ProbeState,
};

use super::source::seconds;

/// The most characters of a command or a message.
const TEXT_MAX: usize = 240;
const KINDS: [(&str, ProbeKind, kubelet::ProbeKind); 3] = [
    ("startupProbe", ProbeKind::Startup, kubelet::ProbeKind::Startup),
    ("readinessProbe", ProbeKind::Readiness, kubelet::ProbeKind::Readiness),
    ("livenessProbe", ProbeKind::Liveness, kubelet::ProbeKind::Liveness),
];

pub(super) fn all(container: &Container, report: Option<&ContainerReport>) -> Vec<ProbeDetail> {
    let probe = |(field, kind, reported_kind)| {
        let mut probe = declared(kind, container.other(field)?, container)?;
        if let Some(report) = report
            && let Some(results) = report.probes.iter().find(|it| it.kind == reported_kind)
        {
            add_results(&mut probe, results, report.usage.is_some());
        }
        Some(probe)
    };
    KINDS.into_iter().filter_map(probe).collect()
}

fn declared(kind: ProbeKind, spec: &Value, container: &Container) -> Option<ProbeDetail> {
    let number = |field| spec.at(field).as_int().unwrap_or(0);
    Some(ProbeDetail {
        kind,
        action: action(spec, container)?,
        period: seconds(number("periodSeconds")),
        timeout: seconds(number("timeoutSeconds")),
        failure_threshold: number("failureThreshold").try_into().unwrap_or(0),
        state: ProbeState::Off,
        results: Vec::new(),
        failures: 0,
        failures_needed: 0,
        successes_needed: 0,
        answer: None,
        message: SmolStr::default(),
    })
}

fn add_results(probe: &mut ProbeDetail, report: &ProbeReport, is_running: bool) {
    probe.state = match report.verdict {
        _ if !is_running => ProbeState::Off,
        Some(true) if probe.kind == ProbeKind::Startup => ProbeState::Done,
        _ if report.results.is_empty() => ProbeState::Waiting,
        Some(false) => ProbeState::Failed,
        _ if report.failures > 0 => ProbeState::Failing,
        _ => ProbeState::Passing,
    };
    match (probe.state, report.verdict) {
        (ProbeState::Off | ProbeState::Done, _) => {}
        (_, Some(false)) if probe.kind != ProbeKind::Readiness => {}
        (_, Some(false)) => probe.successes_needed = report.successes_to_threshold,
        _ => probe.failures_needed = report.failures_to_threshold,
    }
    probe.results = report.results[report.results.len().saturating_sub(PROBE_RESULTS)..].to_vec();
    probe.failures = report.failures;
    probe.message = shorten(&report.message, TEXT_MAX).into();
    probe.answer = report.answer.map(|answer| match answer {
        report::ProbeAnswer::Success => ProbeAnswer::Success,
        report::ProbeAnswer::Status(code) => ProbeAnswer::Status(code),
        report::ProbeAnswer::Refused => ProbeAnswer::Refused,
        report::ProbeAnswer::TimedOut => ProbeAnswer::TimedOut,
        report::ProbeAnswer::Failed => ProbeAnswer::Failed,
    });
}

/// Returns what a probe or a hook does.
pub(super) fn action(spec: &Value, container: &Container) -> Option<Action> {
    let fields = ["httpGet", "tcpSocket", "grpc", "exec", "sleep"];
    let field = fields.into_iter().find(|field| !spec.at(field).is_null())?;
    let handler = spec.at(field);
    let port = handler.at("port");
    let named = container.ports.iter().find(|it| it.name == port.text());
    let number = port.as_int().or(named.map(|it| it.container_port.into()));
    let port = number.map_or_else(|| port.text().into(), |number| number.to_smolstr());
    Some(match field {
        "httpGet" => Action::Http { path: handler.at("path").text().into(), port },
        "tcpSocket" => Action::Tcp { port },
        "grpc" => Action::Grpc { port },
        "exec" => {
            let words: Vec<_> = handler.at("command").items().iter().map(Value::text).collect();
            Action::Exec { command: shorten(&words.join(" "), TEXT_MAX).into() }
        }
        _ => Action::Sleep(seconds(handler.at("seconds").as_int().unwrap_or(0))),
    })
}
