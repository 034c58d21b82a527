//! Diagnosis of failing startup, liveness and readiness probes, each with its last response.

use orrery_api::Value;
use orrery_api::types::{ContainerStateTerminated, EventBody};

use super::container::PodContainer;
use super::{Context, Diagnosis, texts};

/// A probe's name in a container's spec, and in the kubelet's Events.
type Probe = (&'static str, &'static str);

const STARTUP: Probe = ("startupProbe", "Startup probe");
const LIVENESS: Probe = ("livenessProbe", "Liveness probe");
const READINESS: Probe = ("readinessProbe", "Readiness probe");

/// Returns whether an Event of a pod concerns this container.
pub fn is_about(event: &EventBody, it: PodContainer<'_>) -> bool {
    event.involved_object.field_path.ends_with(&format!("{{{}}}", it.spec.name))
}

/// Diagnoses a running container by its probes.
pub fn failing(ctx: Context<'_>, it: PodContainer<'_>) -> Option<Diagnosis> {
    let started = it.status.state.running.as_ref()?.started_at;
    let spec = |probe: Probe| it.spec.other(probe.0);
    let period = spec(LIVENESS).and_then(|probe| probe.at("periodSeconds").as_int()).unwrap_or(0);
    let is_current = |event: &&EventBody| {
        event.last_timestamp >= started && ctx.seconds_since(event.last_timestamp) <= period
    };
    if let Some(event) = spec(LIVENESS).and_then(|_| failure(ctx, it, LIVENESS)).filter(is_current)
    {
        return Some(of_failure(ctx, it, LIVENESS, event));
    }
    if it.status.ready {
        return None;
    }
    let is_starting = it.status.started == Some(false) && spec(STARTUP).is_some();
    let probe = if is_starting { STARTUP } else { READINESS };
    let delay = spec(probe)?.at("initialDelaySeconds").as_int().unwrap_or(0);
    Some(match failure(ctx, it, probe) {
        Some(event) => of_failure(ctx, it, probe, event),
        None => ctx.diagnosis(&texts::PROBE_PENDING, &[probe.0, &it.spec.name, &delay.to_string()]),
    })
}

/// Diagnoses a container that the kubelet killed because a probe failed.
pub fn killed(
    ctx: Context<'_>,
    it: PodContainer<'_>,
    ended: &ContainerStateTerminated,
) -> Option<Diagnosis> {
    let is_kill = |event: &&EventBody| event.reason == "Killing" && is_about(event, it);
    let kill = ctx.events(it.object).into_iter().find(is_kill)?;
    let probe = match kill.message.as_str() {
        message if message.contains("failed liveness probe") => LIVENESS,
        message if message.contains("failed startup probe") => STARTUP,
        _ => return None,
    };
    // Repeated Events are rate-limited, so an older one also counts if a signal ended the run.
    let is_this_run =
        kill.last_timestamp >= ended.started_at || matches!(ended.exit_code, 0 | 137 | 143);
    let event = failure(ctx, it, probe).filter(|_| is_this_run)?;
    Some(of_failure(ctx, it, probe, event))
}

/// Returns the newest Event that reports a failure of this probe.
fn failure<'a>(ctx: Context<'a>, it: PodContainer<'_>, probe: Probe) -> Option<&'a EventBody> {
    ctx.events(it.object).into_iter().find(|event| {
        event.reason == "Unhealthy" && event.message.contains(probe.1) && is_about(event, it)
    })
}

fn of_failure(
    ctx: Context<'_>,
    it: PodContainer<'_>,
    probe: Probe,
    event: &EventBody,
) -> Diagnosis {
    let response = event.message.split_once(": ").map_or("", |(_, response)| response).trim();
    let spec = it.spec.other(probe.0).unwrap_or(Value::null());
    let (text, short) = match response.split_once("statuscode: ") {
        Some((_, code)) => (&texts::PROBE_STATUS, format!("HTTP {code}")),
        None if response.contains("connection refused") => {
            (&texts::PROBE_REFUSED, "connection refused".to_owned())
        }
        None if response.is_empty() => (&texts::PROBE_OTHER, ctx.format(texts::NO_OUTPUT, &[])),
        None => {
            // The runtime wraps its reason in several layers of context.
            let line = response.lines().last().and_then(|line| line.rsplit("exec: ").next());
            (&texts::PROBE_OTHER, format!("{:.80}", line.unwrap_or_default()))
        }
    };
    let effect = match probe {
        READINESS => texts::READINESS_EFFECT,
        _ => texts::LIVENESS_EFFECT,
    };
    ctx.diagnosis(text, &[probe.0, &it.spec.name, &short, &action(spec)])
        .effect(ctx.format(effect, &[]))
        .evidence(&event.message)
}

/// Describes what a probe does: `GET :80/healthz`, `:5432` or its command.
fn action(probe: &Value) -> String {
    let port = |handler: &str| match probe.at(handler).at("port") {
        Value::Null => None,
        port => Some(port.as_int().map_or_else(|| port.text().to_owned(), |it| it.to_string())),
    };
    if let Some(port) = port("httpGet") {
        return format!("GET :{port}{}", probe.at("httpGet").at("path").text());
    }
    let command = || {
        let args = probe.at("exec").at("command").items().iter().map(Value::text);
        args.collect::<Vec<_>>().join(" ")
    };
    let tcp = port("tcpSocket").map(|port| format!("TCP :{port}"));
    tcp.or_else(|| port("grpc").map(|port| format!("gRPC :{port}"))).unwrap_or_else(command)
}
