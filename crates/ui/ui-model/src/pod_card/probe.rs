//! A probe's results and verdict, and the kubelet's strip below a node's pods.

use std::sync::Arc;

use orrery_i18n::{Texts, cluster, pod_card as texts};
use orrery_view::focus::Part;
use orrery_view::pod::PodView;
use orrery_view::pod_card::{
    Action, PROBE_RESULTS, PodCardView, ProbeAnswer, ProbeDetail, ProbeKind, ProbeState,
};

use super::element::{Element, group, icon, text};
use super::{Context, card};

/// The most empty slots in a strip. The verdict has the exact count.
const SLOTS_MAX: usize = 5;

pub(super) const fn title(kind: ProbeKind) -> Texts {
    match kind {
        ProbeKind::Startup => texts::STARTUP,
        ProbeKind::Readiness => texts::READINESS,
        ProbeKind::Liveness => texts::LIVENESS,
    }
}

/// Describes what a probe or a hook does.
pub(super) fn action(action: &Action) -> String {
    match action {
        Action::Http { path, port } => format!("GET :{port}/{}", path.trim_start_matches('/')),
        Action::Tcp { port } => format!("TCP :{port}"),
        Action::Grpc { port } => format!("gRPC :{port}"),
        Action::Exec { command } => orrery_i18n::shorten(command, 60),
        Action::Sleep(length) => format!("sleep {}", length.as_secs()),
    }
}

pub(super) fn has_just_failed(probe: &ProbeDetail) -> bool {
    probe.state != ProbeState::Off && probe.results.last() == Some(&false)
}

/// Returns the last answer in a word, or nothing if the probe is not run.
pub(super) fn answer(cx: Context, probe: &ProbeDetail) -> String {
    match probe.answer.filter(|_| probe.state != ProbeState::Off) {
        None => String::new(),
        Some(ProbeAnswer::Success) => "OK".to_owned(),
        Some(ProbeAnswer::Status(200)) => "200 OK".to_owned(),
        Some(ProbeAnswer::Status(code)) => format!("HTTP {code}"),
        Some(ProbeAnswer::Refused) => cx.say(texts::REFUSED),
        Some(ProbeAnswer::TimedOut) => cx.say(texts::TIMED_OUT),
        Some(ProbeAnswer::Failed) => cx.say(texts::FAILED),
    }
}

pub(super) fn verdict(cx: Context, probe: &ProbeDetail) -> Element {
    let message = match probe.state {
        ProbeState::Off => texts::NO_RESULT.into(),
        ProbeState::Waiting => texts::WAITING.into(),
        ProbeState::Passing => texts::PASSING.into(),
        ProbeState::Done => texts::PASSED.into(),
        ProbeState::Failing => texts::failures(probe.failures, probe.failure_threshold),
        ProbeState::Failed if probe.kind == ProbeKind::Readiness => texts::NOT_READY.into(),
        ProbeState::Failed => texts::FAILED.into(),
    };
    cx.label("pod-probe__verdict", message)
        .class_if("is-good", matches!(probe.state, ProbeState::Passing | ProbeState::Done))
        .class_if("is-bad", matches!(probe.state, ProbeState::Failing | ProbeState::Failed))
}

/// Returns the number of failures before the first success in the strip. They are to be expected of
/// a program that is starting, except from a liveness probe.
fn early_failures(probe: &ProbeDetail) -> usize {
    let first_success = probe.results.iter().position(|has_passed| *has_passed);
    first_success.filter(|_| probe.kind != ProbeKind::Liveness).unwrap_or(0)
}

/// Draws the last results and a slot for each failure still needed. They are listed from the
/// right, so that a narrow strip loses the oldest.
pub(super) fn results(cx: Context, probe: &ProbeDetail) -> Element {
    let needed = if probe.state == ProbeState::Failing { probe.failures_needed } else { 0 };
    let slots = (needed as usize).min(SLOTS_MAX);
    let mut strip = group("pod-probe__results");
    for _ in 0..slots {
        strip.push(group("pod-result pod-result--needed"));
    }
    let early = early_failures(probe);
    for (at, &has_passed) in probe.results.iter().enumerate().rev().take(PROBE_RESULTS - slots) {
        strip.push(match has_passed {
            true => group("pod-result").with(icon("check")),
            false if at < early => group("pod-result pod-result--early").with(icon("minus")),
            false => group("pod-result pod-result--failed").with(icon("close")),
        });
    }
    // A full strip may have lost an earlier success.
    if early > 0 && probe.results.len() < PROBE_RESULTS {
        strip.push(text("pod-note", cluster::POWER_STARTING[cx.lang]));
    }
    let all = probe.results.len();
    let passed = probe.results.iter().filter(|&&it| it).count();
    strip.with((all > 0).then(|| cx.label("unseen", texts::results(passed, all))))
}

/// Returns a number that is least for the probe nearest to failing.
fn distance_from_failure(probe: &ProbeDetail) -> u32 {
    match probe.state {
        ProbeState::Failed => 0,
        ProbeState::Failing => probe.failures_needed,
        ProbeState::Passing => u32::MAX - 3,
        ProbeState::Waiting => u32::MAX - 2,
        ProbeState::Done => u32::MAX - 1,
        ProbeState::Off => u32::MAX,
    }
}

/// Draws a node's kubelet with the probe nearest to failing. Among several pods it names the pod.
pub fn kubelet_strip(cx: Context, pods: &[(PodView, Arc<PodCardView>)]) -> Option<Element> {
    // Of equals, the last pod wins: the arrow touches it.
    let probed = pods.iter().rev().filter(|(pod, _)| !pod.is_last_reported);
    let probes = probed.flat_map(|(pod, detail)| {
        detail.containers.iter().flat_map(|it| &it.probes).map(move |probe| (pod, probe))
    });
    let shown = probes.filter(|(_, probe)| cx.focus.shows(Part::of_probe(probe.kind)));
    let (pod, probe) = shown.min_by_key(|(_, probe)| distance_from_failure(probe))?;
    let call = group("pod-probe__call")
        .class_if("is-bad", has_just_failed(probe))
        .with(text("", &answer(cx, probe)))
        .with((pods.len() > 1).then(|| card::name(pod)));
    let head = group("pod-probe__head")
        .with(text("pod-probe__kubelet", "kubelet"))
        .with(cx.label("pod-note", title(probe.kind)))
        .with(cx.label("pod-note", texts::every(&cx.length(probe.period))));
    let strip = group("pod-row").with(results(cx, probe)).with(verdict(cx, probe));
    let body =
        cx.part(Part::of_probe(probe.kind), group("pod-probe__body").with(head).with(strip))?;
    Some(group("pod-probe").with(call).with(body))
}
