//! Diagnosis of failing startup, liveness and readiness probes, each with its last response.

use orrery_api::types::ContainerStateTerminated;
use orrery_api::{Timestamp, Value, Verbatim};
use orrery_kubelet::ProbeKind;
use orrery_kubelet::failure::{Cause, ProbeFailure};
use orrery_lang::shorten;

use super::container::{PodContainer, with_override};
use super::probe_remedies::Probe;
use super::{Context, Diagnosis, texts, upstream};

/// Seconds after its probe's initial delay in which a new container may fail to respond.
const STARTUP_SECONDS: i64 = 15;
/// The most characters that a headline shows of a probe's response.
const DETAIL_MAX: usize = 80;

/// The last failure of one of a container's probes.
#[derive(Clone, Copy)]
struct Failed<'a> {
    probe: ProbeKind,
    cause: &'a ProbeFailure,
    at: Timestamp,
    message: &'a Verbatim,
}

/// Diagnoses a running container by its probes.
pub(crate) fn failing(ctx: Context<'_>, it: PodContainer<'_>) -> Option<Diagnosis> {
    let started = it.status.state.running.as_ref()?.started_at;
    let spec = |probe: ProbeKind| it.spec.other(probe.field());
    let liveness = spec(ProbeKind::Liveness);
    let period = liveness.and_then(|probe| probe.at("periodSeconds").as_int()).unwrap_or(0);
    let judge = |failed: Failed<'_>| match is_warming_up(ctx, it, failed) {
        true => ctx.diagnosis(texts::starting(failed.probe.field(), &it.spec.name)),
        false => of_failure(ctx, it, failed),
    };
    // A wrong address stays wrong, so its failure counts however long ago it was tried.
    let is_current = |failed: &Failed<'_>| {
        let is_lasting =
            matches!(failed.cause, ProbeFailure::UnknownPort | ProbeFailure::OtherHost);
        Some(failed.at) >= started && (is_lasting || ctx.seconds_since(Some(failed.at)) <= period)
    };
    if let Some(failed) = liveness.and(failure(ctx, it, ProbeKind::Liveness)).filter(is_current) {
        return Some(judge(failed));
    }
    if it.status.ready {
        return None;
    }
    let is_starting = it.status.started == Some(false) && spec(ProbeKind::Startup).is_some();
    let probe = if is_starting { ProbeKind::Startup } else { ProbeKind::Readiness };
    let delay = spec(probe)?.at("initialDelaySeconds").as_int().unwrap_or(0);
    Some(match failure(ctx, it, probe) {
        Some(failed) => judge(failed),
        None => ctx.diagnosis(texts::probe_pending(probe.field(), &it.spec.name, delay)),
    })
}

/// Returns whether a probe's failure is one that a healthy program causes while it starts.
fn is_warming_up(ctx: Context<'_>, it: PodContainer<'_>, failed: Failed<'_>) -> bool {
    let spec = it.spec.other(failed.probe.field());
    let seconds = |name: &str| spec.and_then(|it| it.at(name).as_int()).unwrap_or(0);
    let uptime = ctx.seconds_since(it.status.state.running.as_ref().and_then(|it| it.started_at));
    // The result of the last attempt stands for a whole period.
    let allowed = seconds("initialDelaySeconds") + STARTUP_SECONDS + seconds("periodSeconds");
    let is_final =
        failed.cause.is_error() || matches!(failed.cause, ProbeFailure::Status(400..=499));
    it.status.restart_count == 0 && !is_final && uptime < allowed
}

/// Diagnoses a container that the kubelet killed because a probe failed.
pub(crate) fn killed(
    ctx: Context<'_>,
    it: PodContainer<'_>,
    ended: &ContainerStateTerminated,
) -> Option<Diagnosis> {
    let probe = it.failures(ctx).find_map(|failure| match failure.cause {
        Cause::KilledByProbe(probe) if Some(Timestamp::at(failure.at)) >= ended.started_at => {
            Some(probe)
        }
        _ => None,
    });
    Some(of_failure(ctx, it, failure(ctx, it, probe?)?))
}

fn failure<'a>(ctx: Context<'a>, it: PodContainer<'_>, probe: ProbeKind) -> Option<Failed<'a>> {
    it.failures(ctx).find_map(|failure| match &failure.cause {
        Cause::Probe(kind, cause) if *kind == probe => {
            Some(Failed { probe, cause, at: Timestamp::at(failure.at), message: &failure.message })
        }
        _ => None,
    })
}

fn of_failure(ctx: Context<'_>, it: PodContainer<'_>, failed: Failed<'_>) -> Diagnosis {
    let may_be_upstream =
        matches!(failed.cause, ProbeFailure::Status(502..=504) | ProbeFailure::TimedOut);
    if may_be_upstream && let Some(found) = upstream::diagnose(ctx, it.object) {
        return found;
    }
    let spec = it.spec.other(failed.probe.field()).unwrap_or(Value::null());
    let found = ctx.diagnosis(fault(ctx, it, spec, failed));
    let behavior = it.behavior(ctx);
    let overrides = behavior.overrides();
    let blame = |key, found| with_override(ctx, it.object, Some(&it.spec.name), key, found);
    let uptime = ctx.seconds_since(it.status.state.running.as_ref().and_then(|it| it.started_at));
    let is_slow = overrides.startup.as_secs() > uptime.max(0).unsigned_abs();
    let with_remedies = |mut found: Diagnosis| {
        let probe = Probe { container: it, field: failed.probe.field(), spec };
        found.remedies.extend(probe.remedies(ctx, failed.cause));
        found
    };
    let found = match failed.cause {
        ProbeFailure::Refused if overrides.ports.is_some() => blame("ports", found),
        _ if is_slow => blame("startup", found),
        ProbeFailure::Refused if connection(spec, "host").is_null() => {
            loopback(ctx, it, spec).unwrap_or_else(|| with_remedies(found))
        }
        ProbeFailure::Status(code) if overrides.status == Some(*code) => {
            blame("status", found.fix(""))
        }
        ProbeFailure::Status(_) | ProbeFailure::UnknownPort => with_remedies(found),
        _ => found,
    };
    let effect = match failed.probe {
        ProbeKind::Readiness => ctx.format(texts::READINESS_EFFECT),
        _ if failed.cause.is_error() => String::new(),
        _ => ctx.format(texts::LIVENESS_EFFECT),
    };
    found.effect(effect).evidence(failed.message)
}

/// Returns the volume that is mounted over the index page of a container's image.
fn volume_over_pages(it: PodContainer<'_>) -> Option<String> {
    let image = orrery_images::ResolvedImage::new(&it.spec.image);
    let pages = || image.files().iter().filter_map(|(path, _)| path.strip_suffix("/index.html"));
    let mut mounts = it.spec.volume_mounts.iter();
    let covers = |mount: &str| pages().any(|it| it == mount.trim_end_matches('/'));
    Some(mounts.find(|it| covers(it.at("mountPath").text()))?.at("name").text().to_owned())
}

/// Returns the sentences for the way in which a probe fails.
fn fault(ctx: Context<'_>, it: PodContainer<'_>, spec: &Value, failed: Failed<'_>) -> texts::Fault {
    let probe = failed.probe.field();
    let container = it.spec.name.as_str();
    let action = action(it, spec);
    let host = connection(spec, "host").text();
    let is_node = matches!(host, "localhost" | "127.0.0.1" | "::1") && !it.pod.spec.host_network;
    let other = |output: &Verbatim| {
        let output = output.to_string();
        let detail =
            shorten(output.lines().last().unwrap_or(texts::NO_OUTPUT[ctx.lang]), DETAIL_MAX);
        match unexpanded(it, spec) {
            Some(variable) => texts::probe_variable(probe, container, &detail, variable),
            None => texts::probe_other(probe, container, &detail, &action),
        }
    };
    match failed.cause {
        ProbeFailure::Status(code @ (502 | 504)) => {
            texts::probe_gateway(probe, container, &format!("HTTP {code}"), &action)
        }
        ProbeFailure::Status(403) if let Some(volume) = volume_over_pages(it) => {
            texts::probe_hidden_pages(probe, container, &volume)
        }
        ProbeFailure::Status(code) => {
            texts::probe_status(probe, container, &format!("HTTP {code}"), &action)
        }
        ProbeFailure::UnknownPort => {
            texts::probe_port_name(probe, container, connection(spec, "port").text())
        }
        ProbeFailure::UnknownHost | ProbeFailure::OtherHost => {
            texts::probe_host(probe, container, host)
        }
        _ if is_node => texts::probe_host(probe, container, host),
        ProbeFailure::Output(output, _) | ProbeFailure::CannotExec(output) => other(output),
        ProbeFailure::AssumedUnready => other(&"the application is not ready".into()),
        // The gRPC prober tries until its timeout, whatever is wrong.
        _ if !spec.at("grpc").is_null() => {
            texts::probe_refused(probe, container, "gRPC timeout", &action)
        }
        ProbeFailure::Refused => {
            texts::probe_refused(probe, container, "connection refused", &action)
        }
        ProbeFailure::WrongProtocol => {
            let scheme = connection(spec, "scheme").as_str().unwrap_or("HTTP");
            texts::probe_protocol(probe, container, scheme)
        }
        ProbeFailure::TimedOut => other(&texts::TIMED_OUT[ctx.lang].into()),
    }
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
    // Looking for a listener starts the pod's interpreter, so it is done on a copy.
    let mut kubelet = ctx.kubelet_of(it.pod)?.clone();
    kubelet
        .is_loopback_only(&it.object.key(), port.try_into().ok()?, ctx.cluster.now())
        .then(|| ctx.diagnosis(texts::loopback(&port.to_string())))
}

/// Describes what a probe does: `GET :80/healthz`, `:5432` or its command.
fn action(it: PodContainer<'_>, probe: &Value) -> String {
    let port = |handler: &str| {
        let port = Some(probe.at(handler).at("port")).filter(|it| !it.is_null())?;
        Some(port_number(it, port).map_or_else(|| port.text().to_owned(), |it| it.to_string()))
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
pub(crate) fn port_number(it: PodContainer<'_>, port: &Value) -> Option<i64> {
    let named = || it.spec.ports.iter().find(|named| named.name == port.text());
    port.as_int().or_else(|| Some(named()?.container_port.into()))
}
