//! Diagnosis of failing startup, liveness and readiness probes, each with its last response.

use orrery_api::Value;
use orrery_api::types::{ContainerStateTerminated, EventBody};
use orrery_lang::shorten;

use super::container::{PodContainer, with_override};
use super::{Context, Diagnosis, texts, upstream};

/// A probe's name in a container's spec, and in the kubelet's Events.
type Probe = (&'static str, &'static str);

const STARTUP: Probe = ("startupProbe", "Startup probe");
const LIVENESS: Probe = ("livenessProbe", "Liveness probe");
const READINESS: Probe = ("readinessProbe", "Readiness probe");

/// Seconds after its probe's initial delay in which a new container may fail to respond.
const STARTUP_SECONDS: i64 = 15;
/// The most characters that a headline shows of a probe's response.
const DETAIL_MAX: usize = 80;

/// The way in which a probe fails.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Failure {
    Status,
    /// The status of a proxy whose backend fails.
    Gateway,
    Refused,
    PortName,
    Protocol,
    Host,
    Other,
}

/// Returns whether an Event of a pod concerns this container.
pub(crate) fn is_about(event: &EventBody, it: PodContainer<'_>) -> bool {
    event.involved_object.field_path.ends_with(&format!("{{{}}}", it.spec.name))
}

/// Diagnoses a running container by its probes.
pub(crate) fn failing(ctx: Context<'_>, it: PodContainer<'_>) -> Option<Diagnosis> {
    let started = it.status.state.running.as_ref()?.started_at;
    let spec = |probe: Probe| it.spec.other(probe.0);
    let period = spec(LIVENESS).and_then(|probe| probe.at("periodSeconds").as_int()).unwrap_or(0);
    let judge = |probe: Probe, event: &EventBody| match is_warming_up(ctx, it, probe, event) {
        true => ctx.diagnosis(texts::starting(probe.0, &it.spec.name)),
        false => of_failure(ctx, it, probe, event),
    };
    let is_current = |event: &&EventBody| {
        // An error in a probe's address repeats forever, but its Events are rate-limited.
        event.last_timestamp >= started
            && (is_error(event) && !event.message.contains("exec")
                || ctx.seconds_since(event.last_timestamp) <= period)
    };
    if let Some(event) = spec(LIVENESS).and_then(|_| failure(ctx, it, LIVENESS)).filter(is_current)
    {
        return Some(judge(LIVENESS, event));
    }
    if it.status.ready {
        return None;
    }
    let is_starting = it.status.started == Some(false) && spec(STARTUP).is_some();
    let probe = if is_starting { STARTUP } else { READINESS };
    let delay = spec(probe)?.at("initialDelaySeconds").as_int().unwrap_or(0);
    Some(match failure(ctx, it, probe) {
        Some(event) => judge(probe, event),
        None => ctx.diagnosis(texts::probe_pending(probe.0, &it.spec.name, delay)),
    })
}

/// Returns whether a probe's failure is one that a healthy program causes while it starts.
fn is_warming_up(ctx: Context<'_>, it: PodContainer<'_>, probe: Probe, event: &EventBody) -> bool {
    let field =
        |name: &str| it.spec.other(probe.0).and_then(|it| it.at(name).as_int()).unwrap_or(0);
    let uptime = ctx.seconds_since(it.status.state.running.as_ref().and_then(|it| it.started_at));
    // The result of the last attempt stands for a whole period.
    let allowed = field("initialDelaySeconds") + STARTUP_SECONDS + field("periodSeconds");
    let is_final = is_error(event) || event.message.contains("statuscode: 4");
    it.status.restart_count == 0 && !is_final && uptime < allowed
}

/// Diagnoses a container that the kubelet killed because a probe failed.
pub(crate) fn killed(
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
    let (kind, detail) = classify(ctx, it, spec, response);
    let is_server_error = kind == Failure::Gateway || detail == "HTTP 503";
    let is_late = response.contains("deadline exceeded");
    if (is_server_error || is_late)
        && let Some(found) = upstream::diagnose(ctx, it.object)
    {
        return found;
    }
    let container = it.spec.name.as_str();
    let action = action(it, spec);
    let found = ctx.diagnosis(match kind {
        Failure::Status => texts::probe_status(probe.0, container, &detail, &action),
        Failure::Gateway => texts::probe_gateway(probe.0, container, &detail, &action),
        Failure::Refused => texts::probe_refused(probe.0, container, &detail, &action),
        Failure::PortName => texts::probe_port_name(probe.0, container, &detail),
        Failure::Protocol => texts::probe_protocol(probe.0, container, &detail),
        Failure::Host => texts::probe_host(probe.0, container, &detail),
        Failure::Other => match unexpanded(it, spec) {
            Some(variable) => texts::probe_variable(probe.0, container, &detail, variable),
            None => texts::probe_other(probe.0, container, &detail, &action),
        },
    });
    let behavior = it.behavior(ctx);
    let overrides = behavior.overrides();
    let blame = |key, found| with_override(ctx, it.object, Some(&it.spec.name), key, found);
    let uptime = ctx.seconds_since(it.status.state.running.as_ref().and_then(|it| it.started_at));
    let is_slow = overrides.startup.as_secs() > uptime.max(0).unsigned_abs();
    let found = match kind == Failure::Refused {
        true if overrides.ports.is_some() => blame("ports", found),
        _ if is_slow => blame("startup", found),
        true => loopback(ctx, it, spec).unwrap_or(found),
        false if overrides.status.is_some_and(|code| detail == format!("HTTP {code}")) => {
            blame("status", found.fix(""))
        }
        false => found,
    };
    let effect = match probe {
        READINESS => ctx.format(texts::READINESS_EFFECT),
        _ if is_error(event) => String::new(),
        _ => ctx.format(texts::LIVENESS_EFFECT),
    };
    found.effect(effect).evidence(&event.message)
}

/// Returns whether a probe could not be run. Such an attempt never restarts the container.
fn is_error(event: &EventBody) -> bool {
    event.message.contains("probe errored")
}

/// Returns the fault that a probe's response shows, and the detail for its headline.
fn classify(
    ctx: Context<'_>,
    it: PodContainer<'_>,
    spec: &Value,
    response: &str,
) -> (Failure, String) {
    let host = connection(spec, "host").text();
    let has = |part: &str| response.contains(part);
    let is_node = matches!(host, "localhost" | "127.0.0.1" | "::1") && !it.pod.spec.host_network;
    let (kind, detail) = match response.split_once("statuscode: ") {
        Some((_, code @ ("502" | "504"))) => return (Failure::Gateway, format!("HTTP {code}")),
        Some((_, code)) => return (Failure::Status, format!("HTTP {code}")),
        None if has("strconv.Atoi") => (Failure::PortName, connection(spec, "port").text()),
        None if is_node || !host.is_empty() && (has("no such host") || has("not simulated")) => {
            (Failure::Host, host)
        }
        None if has("connection refused") => (Failure::Refused, "connection refused"),
        None if has("failed to connect service") => (Failure::Refused, "gRPC timeout"),
        None if has("response to HTTPS client") => (Failure::Protocol, "HTTPS"),
        None if has("malformed HTTP response") => (Failure::Protocol, "HTTP"),
        None if response.is_empty() => (Failure::Other, texts::NO_OUTPUT[ctx.lang]),
        None => {
            // The runtime wraps its reason in several layers of context.
            let line = response.lines().last().and_then(|line| line.rsplit("exec: ").next());
            (Failure::Other, line.unwrap_or_default())
        }
    };
    (kind, shorten(detail, DETAIL_MAX))
}

/// Returns a variable of the container that an exec probe without a shell writes as `$NAME`.
fn unexpanded<'a>(it: PodContainer<'a>, probe: &Value) -> Option<&'a str> {
    let words: Vec<&str> = probe.at("exec").at("command").items().iter().map(Value::text).collect();
    let is_shell = |word: &&str| word.ends_with("sh") && !word.contains(['.', '$', ' ']);
    let takes_script = |word: &&str| word.starts_with('-') && word.ends_with('c');
    if words.iter().skip_while(|it| !is_shell(it)).any(takes_script) {
        return None;
    }
    let uses = words.iter().flat_map(|word| word.split('$').skip(1));
    let names: Vec<&str> = uses
        .filter_map(|rest| {
            rest.trim_start_matches('{').split(|c: char| !c.is_alphanumeric() && c != '_').next()
        })
        .collect();
    let mut defined = it.spec.other("env")?.items().iter().map(|it| it.at("name").text());
    defined.find(|name| names.contains(name))
}

/// Returns a field of a probe that connects to a port; null for an exec probe.
fn connection<'a>(probe: &'a Value, field: &str) -> &'a Value {
    let handlers = ["httpGet", "tcpSocket", "grpc"].map(|handler| probe.at(handler).at(field));
    handlers.into_iter().find(|it| !it.is_null()).unwrap_or(Value::null())
}

/// Diagnoses a probe of a port that the program has bound to the loopback address.
fn loopback(ctx: Context<'_>, it: PodContainer<'_>, probe: &Value) -> Option<Diagnosis> {
    let port = port_number(it, connection(probe, "port"))?;
    let host = ctx.cluster.topology().host(&it.pod.spec.node_name)?;
    // Looking for a listener starts the pod's interpreter, so it is done on a copy.
    let mut kubelet = ctx.cluster.kubelet(host)?.clone();
    kubelet
        .is_loopback_only(&it.object.key(), port.try_into().ok()?, ctx.cluster.now())
        .then(|| ctx.diagnosis(texts::loopback(&port.to_string())))
}

/// Describes what a probe does: `GET :80/healthz`, `:5432` or its command.
fn action(it: PodContainer<'_>, probe: &Value) -> String {
    let port = |handler: &str| match probe.at(handler).at("port") {
        Value::Null => None,
        port => {
            Some(port_number(it, port).map_or_else(|| port.text().to_owned(), |it| it.to_string()))
        }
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

/// Resolves a probe's port, which may be the name of one of the container's.
fn port_number(it: PodContainer<'_>, port: &Value) -> Option<i64> {
    let named = || it.spec.ports.iter().find(|named| named.name == port.text());
    port.as_int().or_else(|| Some(named()?.container_port.into()))
}
