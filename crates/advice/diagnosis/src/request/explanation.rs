//! Words the findings on a failure: its cause, the assumption behind it, and the fix.

use orrery_api::types::{Container, Pod};
use orrery_api::{Codec, Object, Resource, Str, Value};
use orrery_cluster::CallError;
use orrery_cluster::steady::{Cause, Symptom};
use orrery_finding_texts::diagnosis::request as texts;
use orrery_images::Protocol;
use orrery_images::behavior::{Behavior, Origin};
use orrery_lang::{Bilingual, Lang, Message, Texts, in_each};

use super::repair::{needs_second_replica, obstacle};
use super::root_cause::{Outage, RootCause};
use super::{Change, Findings, is_stand_in, result_of};
use crate::advice;

/// The folder from which the image `nginx` serves.
const NGINX_ROOT: &str = "/usr/share/nginx/html";

/// The texts on a failure, each in English and Korean.
#[derive(Clone, Debug)]
pub struct Explanation {
    pub symptom: Bilingual,
    /// The sentence that leads from the caller to the root cause; `None` if `cause` is enough.
    pub headline: Option<Bilingual>,
    pub root: RootCause,
    /// What the failed hop met; `None` if the failure's own error says it all.
    pub cause: Option<Bilingual>,
    pub assumption: Bilingual,
    /// The workload or the pod whose annotations change the assumption.
    pub assumed_of: Option<Object>,
    pub fix: Bilingual,
    /// The change to a manifest that makes the fix, and the label of its button.
    pub change: Option<(Change, Texts)>,
}

/// Explains a failure.
pub fn explain(findings: &Findings) -> Explanation {
    let failure = &findings.failure;
    let of_client = |lang: Lang| texts::assumes_client(&timeout(findings, lang)).brief(lang);
    let symptom = match failure.spans[0].symptom {
        None => texts::DEGRADED.map(str::to_owned),
        seen => result_of(seen),
    };
    let root = RootCause::of(findings);
    let assumption = assumption(findings).filter(|_| !root.is_injected);
    // No change to its pods helps a workload that has none.
    let workload = root.workload.as_ref().filter(|_| root.outage != Some(Outage::ScaledToZero));
    let (fix, change) = fix(findings, workload.filter(|it| it.resource() != Resource::PODS));
    let lost = workload.filter(|_| matches!(root.outage, Some(Outage::OnlyPodOn(_))));
    let fix = lost.and_then(|it| obstacle(findings, it)).map_or(fix, advice::Obstacle::advice);
    let fix = match &root.diagnosis {
        _ if needs_second_replica(findings, &root) => texts::FIX_SECOND_REPLICA.map(str::to_owned),
        Some([english, korean])
            if change.is_none()
                && failure.cause != Cause::NodeLost
                && english.is_fault()
                && !english.fix.is_empty() =>
        {
            [english.fix.clone(), korean.fix.clone()]
        }
        _ => fix.map(str::to_owned),
    };
    Explanation {
        symptom,
        headline: headline(findings, &root).map(|it| it.brief_in_both().map(String::from)),
        cause: cause(findings, Lang::En).zip(cause(findings, Lang::Ko)).map(Into::into),
        assumed_of: root.workload.clone().filter(|_| assumption.is_some()),
        assumption: assumption.unwrap_or_else(|| in_each(of_client)),
        root,
        fix,
        change,
    }
}

fn headline(findings: &Findings, root: &RootCause) -> Option<Message> {
    let failure = &findings.failure;
    let hop = failure.root_span();
    let callee = match failure.error {
        Some(CallError::NoDns) => "CoreDNS".to_owned(),
        _ => findings.callee_name(hop),
    };
    let caller = findings.caller_name(hop);
    let outage = root.outage.as_ref().filter(|_| !root.is_upstream);
    let text = match (outage, failure.cause) {
        (Some(Outage::OnlyPodOn(node)), _) => return Some(texts::only_pod_on(&callee, node)),
        (Some(Outage::ScaledToZero), _) if caller.is_none() => {
            return Some(texts::scaled_to_zero(root.workload.as_ref()?.name()));
        }
        (Some(Outage::ScaledToZero), _) => texts::callee_scaled_to_zero,
        (Some(Outage::OutOfMemory(_)), _) => texts::callee_out_of_memory,
        (Some(Outage::Exited(_)), _) => texts::callee_exited,
        (Some(Outage::NoImage(_)), _) => texts::callee_lacks_image,
        (_, Cause::NoEndpoints) => texts::callee_without_endpoints,
        (_, Cause::NetworkPolicy) => texts::callee_blocked,
        _ if hop.call.is_some() => texts::call_failed,
        _ => return None,
    };
    Some(text(caller?, &callee))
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
    let hop = failure.root_span();
    let sender = match findings.caller_name(hop) {
        Some(caller) => caller,
        None if is_stand_in(cluster, &failure.plan, hop.node) => "kube-proxy",
        None => client,
    };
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
        (Cause::NodeLost, Some(CallError::Silent(node))) if hop.depth == 0 && node == client => {
            texts::entry_node_lost(node)
        }
        // A pod on the lost node sends nothing.
        (Cause::NodeLost, Some(CallError::Silent(node))) if node == client => return None,
        (Cause::NodeLost, Some(CallError::Silent(node))) => texts::node_lost(sender, node),
        (Cause::ErrorStatus, _) => {
            let Symptom::Status(code) = hop.symptom? else { return None };
            texts::error_status(pod, &code.to_string())
        }
        (Cause::Tls, _) => texts::tls(pod),
        (Cause::NoFreeConnection, _) => texts::no_free_connection(&timeout),
        (Cause::ClientDown, _) => texts::client_down(client),
        _ => return None,
    };
    Some(message.brief(lang))
}

/// Returns the container that serves the port of a failure, and its behavior.
fn server(findings: &Findings) -> Option<(&Container, Behavior)> {
    let pod = findings.pod.as_ref()?.get::<Pod>()?;
    let port = findings.failure.backend.as_ref()?.port;
    let meta = findings.pod.as_ref()?.meta();
    let behavior = |it: &Container| Behavior::of(it, &pod.spec, meta, findings.cluster.profiles());
    let serves = |it: &&Container| behavior(it).ports().iter().any(|(open, _)| *open == port);
    let container = pod.spec.containers.iter().find(serves).or(pod.spec.containers.first())?;
    Some((container, behavior(container)))
}

/// Returns what is assumed of the application, if the failure depends on that.
fn assumption(findings: &Findings) -> Option<Bilingual> {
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
        Cause::ErrorStatus => (&["status", "responses"], None),
        Cause::PortClosed => (&["ports"], None),
        _ => return None,
    };
    let (container, behavior) = server(findings)?;
    let mut annotations = Vec::new();
    let mut profile = None;
    for fact in keys.iter().filter_map(|key| behavior.stated(key)) {
        match &fact.origin {
            Origin::Annotation => annotations.push(format!("{}={}", fact.key, fact.value)),
            Origin::Profile { file, line } => profile = Some(format!("{file}:{line}")),
            Origin::Catalog | Origin::Assumption => {}
        }
    }
    let message = match profile {
        _ if !annotations.is_empty() => texts::assumes_annotations(&annotations.join(", ")),
        Some(place) => texts::assumes_profile(&place),
        None if behavior.is_assumed() => default?.into(),
        None => default.map(|_| texts::assumes_image(&container.image))?,
    };
    Some(in_each(|lang| message.brief(lang)))
}

/// Returns the fix, and the change that makes it if one does.
fn fix(findings: &Findings, workload: Option<&Object>) -> (Texts, Option<(Change, Texts)>) {
    let failure = &findings.failure;
    let server = server(findings).map(|(container, _)| container);
    let change = |container: Option<Str>, (key, value): (&'static str, Value), label: Texts| {
        Some((Change { workload: workload?.clone(), container, key, value }, label))
    };
    let container = server.map(|it| it.name.clone());
    let own = |path: &[&str]| Some(server?.dump().at_path(path).clone()).filter(|it| !it.is_null());
    let is_deleted = findings.deleted_at().is_some();
    let sleep = sleep(findings).filter(|_| own(&["lifecycle", "preStop"]).is_none());
    let is_unannounced = matches!(failure.error, Some(CallError::Unannounced(..)));
    let service = failure.root_span().service.as_ref();
    let has_no_endpoint = service.is_some_and(|it| findings.cluster.ready_endpoints(it).is_empty());
    let text = match (failure.cause, sleep) {
        (Cause::StaleRule | Cause::InFlightAtExit, Some(sleep))
            if failure.cause == Cause::StaleRule
                || failure.root > 0
                || failure.plan.connections == 0 =>
        {
            return (texts::FIX_SLEEP, change(container, ("lifecycle", sleep), texts::ADD_SLEEP));
        }
        (Cause::NotListeningYet, _) if own(&["readinessProbe"]).is_none() => {
            // With a probe, the Service would have no endpoint instead, and for longer.
            if workload.is_some_and(|it| is_first_pod(findings, it)) {
                return (texts::FIX_FIRST_START, None);
            }
            let probe = probe(findings, &own(&[]).unwrap_or_default());
            let change = change(container, ("readinessProbe", probe), texts::ADD_PROBE);
            return (texts::FIX_PROBE, change);
        }
        (Cause::ErrorStatus, _) if has_empty_root(findings) => {
            let hook = own(&["lifecycle"]).is_none().then(page_hook);
            let change =
                hook.and_then(|it| change(container, ("lifecycle", it), texts::WRITE_PAGE));
            return (texts::FIX_EMPTY_ROOT, change);
        }
        _ if failure.error == Some(CallError::NoDns) => texts::FIX_DNS,
        // MetalLB announces no Service that has no ready pod.
        _ if is_unannounced && has_no_endpoint && findings.is_starting() => texts::FIX_STARTING,
        _ if is_unannounced => texts::FIX_SPEAKER,
        (Cause::NoEndpoints, _) if findings.is_starting() => texts::FIX_STARTING,
        (Cause::NoEndpoints, _) if workload.is_some_and(|it| is_recreated(it, findings)) => {
            if let Some(obstacle) = workload.and_then(|it| obstacle(findings, it)) {
                return (obstacle.advice(), None);
            }
            let strategy = ("strategy", Value::map([("type", "RollingUpdate".into())]));
            return (texts::FIX_ROLLING, change(None, strategy, texts::USE_ROLLING));
        }
        (Cause::StaleRule, _) => texts::FIX_LONGER_SLEEP,
        (Cause::InFlightAtExit, _) if is_deleted => texts::FIX_DRAIN,
        (Cause::InFlightAtExit | Cause::ContainerDown, _) => texts::FIX_CRASH,
        (Cause::NotListeningYet, _) => texts::FIX_PROBE_PORT,
        (Cause::ServerHung, _) => texts::FIX_HUNG,
        (Cause::CpuStarved, _) => orrery_finding_texts::stress::advice::MORE_CPU,
        (Cause::SlowResponse, _) => texts::FIX_SLOW,
        (Cause::NodeLost, _) => texts::FIX_NODE,
        (Cause::NoEndpoints, _) => texts::FIX_ENDPOINTS,
        (Cause::NetworkPolicy, _) => texts::FIX_POLICY,
        (Cause::PortClosed, _) => texts::FIX_TARGET_PORT,
        (Cause::NoService, _) if failure.root > 0 => texts::FIX_CALL,
        (Cause::NoService, _) => texts::FIX_SERVICE,
        (Cause::ErrorStatus, _) => texts::FIX_STATUS,
        (Cause::Tls, _) => texts::FIX_TLS,
        (Cause::NoFreeConnection, _) => texts::FIX_CONNECTIONS,
        (Cause::ClientDown, _) => texts::FIX_CLIENT,
    };
    (text, None)
}

/// Returns whether nginx has refused a request while a volume covers its pages.
fn has_empty_root(findings: &Findings) -> bool {
    let Some((container, _)) = server(findings) else { return false };
    let covers = |path: &str| path.trim_end_matches('/') == NGINX_ROOT;
    findings.failure.root_span().symptom == Some(Symptom::Status(403))
        && orrery_images::Image::find(&container.image).is_some_and(|it| it.like() == "nginx")
        && container.volume_mounts.iter().any(|it| covers(it.at("mountPath").text()))
}

/// Returns a `lifecycle` that gives nginx a page, unless it has one.
fn page_hook() -> Value {
    let script = format!("cd {NGINX_ROOT} && (test -e index.html || hostname > index.html)");
    let command = ["sh", "-c", &script].map(Value::from).to_vec();
    Value::map([("postStart", Value::map([("exec", Value::map([("command", command.into())]))]))])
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
    let hop = findings.failure.root_span();
    let is_cut = findings.failure.cause == Cause::InFlightAtExit;
    let request = is_cut.then(|| hop.ended.since(hop.sent));
    let seconds = advice::sleep_seconds(left_out.at.since(deleted) + request.unwrap_or_default());
    let pod = findings.pod.as_ref()?.to_value();
    let grace = pod.at_path(&["spec", "terminationGracePeriodSeconds"]).as_int().unwrap_or(30);
    (seconds < grace).then(|| Value::map([("preStop", advice::sleep_hook(seconds))]))
}

/// Returns whether the failed pod came with its workload, and is starting for the first time.
fn is_first_pod(findings: &Findings, workload: &Object) -> bool {
    /// The seconds in which a new workload's pods are created.
    const CREATION_SECONDS: i64 = 2;
    let created = |it: &Object| it.meta().creation_timestamp.map_or(0, |time| time.0);
    let came_with_it = |pod: &Object| created(pod) - created(workload) <= CREATION_SECONDS;
    findings.is_starting() && findings.pod.as_ref().is_some_and(came_with_it)
}

/// Returns a readiness probe for the port of a container at which the request failed.
fn probe(findings: &Findings, container: &Value) -> Value {
    let failure = &findings.failure;
    let hop = failure.root_span();
    let port = failure.backend.as_ref().map_or(0, |it| it.port);
    let ctx = findings.context(Lang::En);
    let service = hop.service.as_ref();
    let service = service.and_then(|it| ctx.get(Resource::SERVICES, it.namespace(), it.name()));
    let service = service.map(Object::to_value).unwrap_or_default();
    let find = |owner: &Value, key: &str, number: u16| {
        let mut ports = owner.at("ports").items().iter();
        ports.find(|it| it.at(key).as_int() == Some(number.into())).cloned().unwrap_or_default()
    };
    let outer = find(service.at("spec"), "port", hop.port);
    let inner = find(container, "containerPort", port);
    let names = [&inner, &outer].map(|it| it.at("name").text());
    let known = server(findings).and_then(|(_, behavior)| {
        let is_known = !behavior.is_assumed() || behavior.stated("ports").is_some();
        behavior.ports().into_iter().find(|it| is_known && it.0 == port && it.1 != Protocol::Any)
    });
    let declared = Protocol::of_port(outer.at("appProtocol").text(), &names, &[port, hop.port]);
    let is_http = known.map(|it| it.1).or(declared) == Some(Protocol::Http);
    let asks_for_root = matches!(failure.plan.path.as_str(), "" | "/");
    let path = (is_http && asks_for_root).then_some("/");
    advice::readiness_probe(container, &i64::from(port).into(), path)
}
