//! Words the findings on a failure: its cause, the assumption behind it, and the fix.

use orrery_api::types::{Container, Pod};
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_cluster::steady::{Cause, Symptom};
use orrery_cluster::{CallError, Cluster};
use orrery_i18n::Texts;
use orrery_i18n::diagnosis::{format, request as texts};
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
    let Findings { failure, cluster, pod, .. } = findings;
    let (plan, backend) = (&failure.plan, failure.backend.as_ref());
    let client = cluster.topology().name(failure.client).as_str();
    let detail = match (&failure.error, failure.symptom) {
        (Some(CallError::Silent(node)), _) => node.to_string(),
        (_, Symptom::Status(code)) => code.to_string(),
        _ => client.to_owned(),
    };
    let unnamed = backend.filter(|it| it.name.is_none()).map(|it| it.ip.to_string());
    let name = pod.as_ref().map(Object::name).or(unnamed.as_deref()).unwrap_or(failure.server());
    let sender = if plan.is_ingress { "ingress-nginx" } else { client };
    let port = backend.map(|it| it.port.to_string()).unwrap_or_default();
    let timeout = [" s", "초"].map(|unit| format!("{}{unit}", plan.timeout.as_secs_f64()));
    let fill = |texts: Texts| {
        [0, 1].map(|at| format(texts[at], &[name, sender, &port, &timeout[at], &detail]))
    };
    let symptom = match failure.symptom {
        Symptom::Refused => fill(texts::REFUSED),
        Symptom::NoRoute => fill(texts::NO_ROUTE),
        Symptom::ConnectTimeout => fill(texts::CONNECT_TIMEOUT),
        Symptom::ReadTimeout => fill(texts::READ_TIMEOUT),
        Symptom::Closed => fill(texts::CLOSED),
        Symptom::Status(code) => [(); 2].map(|()| format!("HTTP {code}")),
    };
    let (assumption, workload) = (assumption(findings), workload_of(findings));
    let (fix, change) = fix(findings, workload.as_ref());
    Explanation {
        symptom,
        cause: cause(failure.cause, failure.error.as_ref()).map(fill),
        assumed_of: workload.or(pod.clone()).filter(|_| assumption.is_some()),
        assumption: assumption.unwrap_or_else(|| fill(texts::ASSUMES_CLIENT)),
        fix: fill(fix),
        change,
    }
}

fn cause(cause: Cause, error: Option<&CallError>) -> Option<Texts> {
    Some(match (cause, error) {
        (Cause::StaleRule, Some(CallError::NoPodAt(_))) => texts::POD_GONE,
        (Cause::StaleRule, _) => texts::PORT_CLOSED_AT_TERMINATION,
        (Cause::InFlightAtExit, _) => texts::CUT,
        (Cause::NotListeningYet, _) => texts::NOT_LISTENING,
        (Cause::ContainerDown, _) => texts::CONTAINER_DOWN,
        (Cause::ServerHung, _) => texts::HUNG,
        (Cause::CpuStarved, _) => texts::CPU_STARVED,
        (Cause::SlowResponse, _) => texts::SLOW,
        (Cause::NodeLost, Some(CallError::Silent(_))) => texts::NODE_LOST,
        (Cause::ErrorStatus, _) => texts::ERROR_STATUS,
        (Cause::Tls, _) => texts::TLS,
        (Cause::NoFreeConnection, _) => texts::NO_FREE_CONNECTION,
        (Cause::ClientDown, _) => texts::CLIENT_DOWN,
        _ => return None,
    })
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
    let (texts, argument) = match set.collect::<Vec<_>>().join(", ") {
        set if !set.is_empty() => (texts::ASSUMES_ANNOTATIONS, set),
        _ if ResolvedImage::new(image).is_assumed() => (default?, String::new()),
        _ => (default.and(Some(texts::ASSUMES_IMAGE))?, image.to_string()),
    };
    Some(texts.map(|it| format(it, &[&argument])))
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
