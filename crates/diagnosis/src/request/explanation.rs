//! Words the findings on a failure: its cause, the assumption behind it, and the fix.

use orrery_api::types::{Container, Pod};
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_cluster::steady::{Cause, Symptom};
use orrery_cluster::{CallError, Cluster};
use orrery_i18n::diagnosis::request as texts;
use orrery_i18n::{Lang, Texts};
use orrery_images::assumed::Expectations;
use orrery_images::{ResolvedImage, overrides};

use super::{Change, Findings};

/// The seconds by which a `preStop` sleep outlasts the lag that was seen.
const SLEEP_MARGIN: i64 = 4;

/// The texts on a failure, each in English and Korean.
#[derive(Clone, Debug)]
pub struct Explanation {
    pub symptom: [String; 2],
    /// `None` if the failure's own error says it all.
    pub cause: Option<[String; 2]>,
    pub assumption: [String; 2],
    /// The workload or the pod whose annotations change the assumption.
    pub assumed_of: Option<Object>,
    pub fix: [String; 2],
    /// The change to a manifest that makes the fix, and the label of its button.
    pub change: Option<(Change, Texts)>,
}

/// Explains a failure.
pub fn explain(findings: &Findings) -> Explanation {
    let Findings { failure, pod, .. } = findings;
    let fill = |texts: Texts| texts.map(str::to_owned);
    let of_client = |lang: Lang| texts::assumes_client(&timeout(findings, lang)).brief(lang);
    let symptom = match failure.symptom {
        Symptom::Refused => fill(texts::REFUSED),
        Symptom::NoRoute => fill(texts::NO_ROUTE),
        Symptom::ConnectTimeout => fill(texts::CONNECT_TIMEOUT),
        Symptom::ReadTimeout => fill(texts::READ_TIMEOUT),
        Symptom::Closed | Symptom::UnknownHost => fill(texts::CLOSED),
        Symptom::Status(code) => [(); 2].map(|()| format!("HTTP {code}")),
    };
    let (assumption, workload) = (assumption(findings), workload_of(findings));
    let (fix, change) = fix(findings, workload.as_ref());
    Explanation {
        symptom,
        cause: cause(findings, Lang::En).zip(cause(findings, Lang::Ko)).map(Into::into),
        assumed_of: workload.or(pod.clone()).filter(|_| assumption.is_some()),
        assumption: assumption.unwrap_or_else(|| [Lang::En, Lang::Ko].map(of_client)),
        fix: fill(fix),
        change,
    }
}

/// Words the time for which the client waits.
fn timeout(findings: &Findings, lang: Lang) -> String {
    format!("{}{}", findings.failure.plan.timeout.as_secs_f64(), lang.pick(&[" s", "초"]))
}

fn cause(findings: &Findings, lang: Lang) -> Option<String> {
    let Findings { failure, cluster, pod, .. } = findings;
    let backend = failure.backend.as_ref();
    let client = cluster.topology().name(failure.client).as_str();
    let unnamed = backend.filter(|it| it.name.is_none()).map(|it| it.ip.to_string());
    let pod = pod.as_ref().map(Object::name).or(unnamed.as_deref()).unwrap_or(failure.server());
    let sender = if failure.plan.is_ingress { "ingress-nginx" } else { client };
    let port = backend.map(|it| it.port.to_string()).unwrap_or_default();
    let timeout = timeout(findings, lang);
    let message = match (failure.cause, &failure.error) {
        (Cause::StaleRule, Some(CallError::NoPodAt(_))) => texts::pod_gone(pod, sender),
        (Cause::StaleRule, _) => texts::port_closed_at_termination(pod, sender),
        (Cause::InFlightAtExit, _) => texts::cut(pod),
        (Cause::NotListeningYet, _) => texts::not_listening(pod, sender, &port),
        (Cause::ContainerDown, _) => texts::container_down(pod, sender),
        (Cause::ServerHung, _) => texts::hung(pod),
        (Cause::CpuStarved, _) => texts::cpu_starved(pod, &timeout),
        (Cause::SlowResponse, _) => texts::slow(pod, &timeout),
        (Cause::NodeLost, Some(CallError::Silent(node))) => texts::node_lost(sender, node),
        (Cause::ErrorStatus, _) => {
            let Symptom::Status(code) = failure.symptom else { return None };
            texts::error_status(pod, &code.to_string())
        }
        (Cause::Tls, _) => texts::tls(pod),
        (Cause::NoFreeConnection, _) => texts::no_free_connection(&timeout),
        (Cause::ClientDown, _) => texts::client_down(client),
        _ => return None,
    };
    Some(message.brief(lang))
}

/// Returns the pod of a failure, and its container that serves the port.
fn server(findings: &Findings) -> Option<(&Pod, &Container)> {
    let (pod, port) =
        (findings.pod.as_ref()?.get::<Pod>()?, findings.failure.backend.as_ref()?.port);
    let serves = |it: &&Container| {
        let known = ResolvedImage::new(&it.image).known();
        Expectations::ports(it, &pod.spec).contains(&port)
            || known.is_some_and(|image| image.ports().contains(&port))
    };
    Some((pod, pod.spec.containers.iter().find(serves).or(pod.spec.containers.first())?))
}

/// Returns what is assumed of the application, if the failure depends on that.
fn assumption(findings: &Findings) -> Option<[String; 2]> {
    let (keys, default): (&[&str], _) = match findings.failure.cause {
        Cause::StaleRule => (&["on-sigterm"], Some(texts::ASSUMES_EXIT)),
        Cause::InFlightAtExit => {
            (&["on-sigterm", "request-time", "exit-after"], Some(texts::ASSUMES_REQUEST))
        }
        Cause::NotListeningYet => (&["startup"], Some(texts::ASSUMES_STARTUP)),
        Cause::CpuStarved | Cause::SlowResponse => {
            (&["request-time", "request-cpu"], Some(texts::ASSUMES_REQUEST))
        }
        Cause::ContainerDown => (&["exit-code", "exit-after", "memory", "memory-leak"], None),
        Cause::ServerHung => (&["hang-after"], None),
        Cause::ErrorStatus => (&["status"], None),
        Cause::PortClosed => (&["ports"], None),
        _ => return None,
    };
    let (meta, image) = (findings.pod.as_ref()?.meta(), &server(findings)?.1.image);
    let set = keys.iter().filter_map(|key| {
        Some(format!("{key}={}", meta.annotation(&[overrides::PREFIX, key].concat())?))
    });
    let message = match set.collect::<Vec<_>>().join(", ") {
        set if !set.is_empty() => texts::assumes_annotations(&set),
        _ if ResolvedImage::new(image).is_assumed() => default?.into(),
        _ => default.map(|_| texts::assumes_image(image))?,
    };
    Some([Lang::En, Lang::Ko].map(|lang| message.brief(lang)))
}

fn owner_of(cluster: &Cluster, object: &Object) -> Option<Object> {
    let owner = object.meta().controller()?;
    let resource = match owner.kind.as_str() {
        "ReplicaSet" => Resource::REPLICASETS,
        "Deployment" => Resource::DEPLOYMENTS,
        "StatefulSet" => Resource::STATEFULSETS,
        "DaemonSet" => Resource::DAEMONSETS,
        _ => return None,
    };
    let found = cluster.collection(resource)?.get(&Key::new(object.namespace(), &owner.name))?;
    owner_of(cluster, found).or_else(|| Some(found.clone()))
}

/// Returns the workload of the failure's pod, or else the Deployment that its Service selects.
fn workload_of(Findings { failure, cluster, pod, .. }: &Findings) -> Option<Object> {
    if let Some(pod) = pod {
        return owner_of(cluster, pod);
    }
    let service = cluster.collection(Resource::SERVICES)?.get(&failure.plan.service)?;
    let selector = service.to_value().at_path(&["spec", "selector"]).clone();
    let is_selected = |deployment: &&Object| {
        let value = deployment.to_value();
        let labels = value.at_path(&["spec", "template", "metadata", "labels"]);
        let wanted = selector.as_map();
        wanted.is_some_and(|it| it.iter().all(|(key, value)| labels.at(key) == value))
    };
    let deployments = cluster.collection(Resource::DEPLOYMENTS)?;
    deployments.in_namespace(service.namespace()).find(is_selected).cloned()
}

/// Returns the fix, and the change that makes it if one does.
fn fix(findings: &Findings, workload: Option<&Object>) -> (Texts, Option<(Change, Texts)>) {
    let (failure, server) = (&findings.failure, server(findings));
    let change = |container: Option<Str>, (key, value): (&'static str, Value), label: Texts| {
        Some((Change { workload: workload?.clone(), container, key, value }, label))
    };
    let container = server.map(|(_, container)| container.name.clone());
    let own = |path: &[&str]| {
        let value = findings.pod.as_ref()?.to_value();
        let containers = value.at_path(&["spec", "containers"]).items().iter();
        let mut own = containers.filter(|it| it.at("name").as_str() == container.as_deref());
        Some(own.next()?.at_path(path).clone()).filter(|it| !it.is_null())
    };
    let is_deleted = findings.deleted_at().is_some();
    let sleep = sleep(findings).filter(|_| own(&["lifecycle", "preStop"]).is_none());
    let text = match (failure.cause, sleep) {
        (Cause::StaleRule | Cause::InFlightAtExit, Some(sleep))
            if failure.cause == Cause::StaleRule || failure.plan.connections == 0 =>
        {
            return (texts::FIX_SLEEP, change(container, ("lifecycle", sleep), texts::ADD_SLEEP));
        }
        (Cause::NotListeningYet, _) if own(&["readinessProbe"]).is_none() => {
            let port = i64::from(failure.backend.as_ref().map_or(0, |it| it.port));
            let socket = Value::map([("port", port.into())]);
            let probe = Value::map([("periodSeconds", 1i64.into()), ("tcpSocket", socket)]);
            return (
                texts::FIX_PROBE,
                change(container, ("readinessProbe", probe), texts::ADD_PROBE),
            );
        }
        (Cause::NoEndpoints, _) if workload.is_some_and(|it| is_recreated(it, findings)) => {
            let strategy = ("strategy", Value::map([("type", "RollingUpdate".into())]));
            return (texts::FIX_ROLLING, change(None, strategy, texts::USE_ROLLING));
        }
        (Cause::StaleRule, _) => texts::FIX_LONGER_SLEEP,
        (Cause::InFlightAtExit, _) if is_deleted => texts::FIX_DRAIN,
        (Cause::InFlightAtExit | Cause::ContainerDown, _) => texts::FIX_CRASH,
        (Cause::NotListeningYet, _) => texts::FIX_PROBE_PORT,
        (Cause::ServerHung, _) => texts::FIX_HUNG,
        (Cause::CpuStarved, _) => texts::FIX_CPU,
        (Cause::SlowResponse, _) => texts::FIX_SLOW,
        (Cause::NodeLost, _) => texts::FIX_NODE,
        (Cause::NoEndpoints, _) => texts::FIX_ENDPOINTS,
        (Cause::NetworkPolicy, _) => texts::FIX_POLICY,
        (Cause::PortClosed, _) => texts::FIX_TARGET_PORT,
        (Cause::NoService, _) => texts::FIX_SERVICE,
        (Cause::ErrorStatus, _) => texts::FIX_STATUS,
        (Cause::Tls, _) => texts::FIX_TLS,
        (Cause::NoFreeConnection, _) => texts::FIX_CONNECTIONS,
        (Cause::ClientDown, _) => texts::FIX_CLIENT,
    };
    (text, None)
}

/// Returns whether a Deployment with the strategy `Recreate` got a new template before the failure.
fn is_recreated(deployment: &Object, findings: &Findings) -> bool {
    let before =
        findings.deployments_before.iter().flatten().find_map(|all| all.get(&deployment.key()));
    let template = |it: &Object| it.to_value().at_path(&["spec", "template"]).clone();
    deployment.to_value().at_path(&["spec", "strategy", "type"]).text() == "Recreate"
        && before.is_some_and(|before| template(before) != template(deployment))
}

/// Returns a `lifecycle` whose sleep outlasts the time from the pod's deletion until the rules left
/// it out; `None` if the grace period is too short for that.
fn sleep(findings: &Findings) -> Option<Value> {
    let deleted = findings.deleted_at()?;
    let left_out =
        findings.samples.iter().find(|it| it.at >= deleted && it.is_in_rules != Some(true))?;
    let lag = (left_out.at.since(deleted).as_millis() as i64 + 500) / 1000;
    let (seconds, pod) = (lag.max(1) + SLEEP_MARGIN, findings.pod.as_ref()?.to_value());
    let grace = pod.at_path(&["spec", "terminationGracePeriodSeconds"]).as_int().unwrap_or(30);
    let sleep = Value::map([("sleep", Value::map([("seconds", seconds.into())]))]);
    (seconds < grace).then(|| Value::map([("preStop", sleep)]))
}
