//! Diagnosis of a Service: its selector, its pods, its target ports and its load balancer.

use orrery_api::labels::Selector;
use orrery_api::types::{Pod, Service, ServicePort};
use orrery_api::{IntOrString, Object, Resource, Str, StrMap, Value};
use orrery_app::Template;
use orrery_images::behavior::Behavior;
use orrery_rules::near_miss::is_near;
use orrery_sim::SharedSort;

use super::{Context, Diagnosis, FileEdit, Remedy};
use super::{container, needs, pairs, pod, rules, shell, texts, workload};

/// Maximum number of nearly matching pods shown.
const NEAR_MATCHES_MAX: usize = 3;
/// Maximum number of pods compared with a selector that matches none.
const COMPARED_MAX: usize = 2000;
/// Maximum number of a Service's pods among which other workloads are looked for.
const SELECTED_MAX: usize = 100;
/// Seconds that a program gets to open its ports.
const STARTUP_SECONDS: i64 = 10;
/// The ports that are tried, besides the declared ones, to find where a pod does listen.
const USUAL_PORTS: [u16; 11] = [80, 8080, 3000, 5000, 8000, 5678, 9376, 3306, 5432, 6379, 27017];

pub(super) fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    object.get::<Service>().filter(|it| it.spec.kind != "ExternalName")?;
    let found = [backends(ctx, object), balancer(ctx, object)];
    // A load balancer's reported failure comes first, and its mere absence last.
    let has_failed = found[1].as_ref().is_some_and(|it| !it.evidence.is_empty());
    found.into_iter().skip(usize::from(has_failed)).flatten().next()
}

/// A Service's selector beside the labels of one pod.
#[derive(Clone, Debug)]
pub struct LabelComparison {
    pub pod: Str,
    pub rows: Vec<LabelRow>,
}

/// One label of a selector, as `KEY=VALUE`.
#[derive(Clone, Debug)]
pub struct LabelRow {
    pub wanted: String,
    /// The pod's closest label, if any is close.
    pub actual: Option<String>,
}

/// Compares a Service's selector with the pods that nearly match it.
pub fn near_matches(ctx: Context<'_>, namespace: &str, name: &str) -> Vec<LabelComparison> {
    let object = ctx.get(Resource::SERVICES, namespace, name);
    object.and_then(|object| backends(ctx, object)).map_or_default(|found| found.near_matches)
}

/// Diagnoses the pods behind a Service.
pub(super) fn backends(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let labels = &object.get::<Service>()?.spec.selector;
    let namespace = object.namespace();
    if labels.is_empty() {
        let is_its_slice =
            |it: &Object| it.meta().label("kubernetes.io/service-name") == Some(object.name());
        let has_slices = ctx.list(Resource::ENDPOINTSLICES, namespace).any(is_its_slice);
        return (!has_slices).then(|| ctx.diagnosis(texts::no_selector(object.name())));
    }
    let matching = || selected_pods(ctx, object);
    if matching().any(pod::is_ready) {
        return ready_backends(ctx, object, matching().take(SELECTED_MAX).collect());
    }
    let pods: Vec<&Object> = matching().take(COMPARED_MAX).collect();
    let found = match (pods.is_empty(), selected_workload(ctx, labels, namespace)) {
        (false, _) => workload::worst_pod(ctx, &pods),
        (true, Some(owner)) => {
            workload::scaled_to_zero(ctx, owner).or_else(|| super::diagnose(ctx, owner))
        }
        (true, None) => {
            let kinds = [&workload::KINDS[..], &[Resource::PODS, Resource::SERVICES]].concat();
            return Some(rules::explain(ctx, object, &kinds, no_match(ctx, labels, namespace)));
        }
    };
    let found = found.unwrap_or_else(|| ctx.diagnosis(texts::pods_starting()));
    Some(found.effect(ctx.format(texts::NO_ENDPOINTS)))
}

/// Diagnoses a Service's ports, on one ready pod of each workload that it selects.
fn ready_backends<'a>(
    ctx: Context<'a>,
    object: &Object,
    selected: Vec<&'a Object>,
) -> Option<Diagnosis> {
    let ports = &object.get::<Service>()?.spec.ports;
    let mut owners: Vec<(&Object, Option<Diagnosis>)> = Vec::new();
    let mut is_starting = false;
    for pod in selected.iter().filter(|it| pod::is_ready(it)) {
        let owner = ctx.top_owner(pod);
        if owners.len() < NEAR_MATCHES_MAX && owners.iter().all(|it| it.0.uid() != owner.uid()) {
            is_starting |= may_yet_listen(ctx, pod);
            owners.push((owner, target_ports(ctx, ports, pod)));
        }
    }
    let Some((serving, _)) = owners.iter().find(|it| it.1.is_none()) else {
        // The port may be meant for a workload that is not ready yet.
        let is_seen =
            |pod: &&Object| owners.iter().any(|it| it.0.uid() == ctx.top_owner(pod).uid());
        let has_seen_all = owners.len() == NEAR_MATCHES_MAX || selected.iter().all(is_seen);
        return owners.into_iter().next()?.1.filter(|_| has_seen_all);
    };
    // A pod that lacks a named port is no endpoint, and so gets no request.
    if is_starting || ports.iter().any(|it| matches!(it.target_port, IntOrString::Str(_))) {
        return None;
    }
    let (other, _) = owners.iter().find(|it| it.1.is_some())?;
    let found = ctx.diagnosis(texts::selects_too_much(serving.name(), other.name()));
    Some(found.remedy(narrow_selector(ctx, object, serving)))
}

fn narrow_selector(ctx: Context<'_>, service: &Object, owner: &Object) -> Option<(String, Remedy)> {
    if owner.resource() != Resource::DEPLOYMENTS {
        return None;
    }
    let name = Value::from(owner.name());
    let changes = [(owner, "spec.template.metadata.labels"), (service, "spec.selector")]
        .map(|(object, labels)| (object, format!("{labels}.workload")));
    let lines = changes
        .clone()
        .map(|(object, path)| shell::patch_fields(object, "add", vec![(path, name.clone())]));
    let edits = changes.map(|(object, path)| FileEdit::set(object, path, &name));
    let line = lines.join(" && ");
    let remedy = Remedy::Install { examples: Vec::new(), line, edits: edits.into() };
    ctx.offer(texts::NARROW_SELECTOR, remedy)
}

/// Returns what a client of a Service waits for: an unready pod, or the Service if it has no pod.
pub(super) fn awaited<'a>(ctx: Context<'a>, object: &'a Object) -> Option<&'a Object> {
    object.get::<Service>().filter(|it| !it.spec.selector.is_empty())?;
    let pods = || selected_pods(ctx, object);
    (!pods().any(pod::is_ready)).then(|| pods().next().unwrap_or(object))
}

/// Returns the pods that a Service selects and that have not ended.
pub(super) fn selected_pods<'a>(
    ctx: Context<'a>,
    service: &Object,
) -> impl Iterator<Item = &'a Object> + use<'a> {
    let selector = service.get::<Service>().map(|it| Selector::from_map(&it.spec.selector));
    let is_selected = move |pod: &&Object| selector.iter().any(|it| it.matches(&pod.meta().labels));
    live_pods(ctx, service.namespace()).filter(is_selected)
}

fn live_pods<'a>(ctx: Context<'a>, namespace: &str) -> impl Iterator<Item = &'a Object> + use<'a> {
    let is_live = |object: &&Object| object.get::<Pod>().is_some_and(|pod| !pod.is_terminal());
    ctx.list(Resource::PODS, namespace).filter(is_live)
}

/// Returns a workload whose pods would match the selector.
fn selected_workload<'a>(ctx: Context<'a>, labels: &StrMap, namespace: &str) -> Option<&'a Object> {
    let mut all = workload::KINDS.iter().flat_map(|kind| ctx.list(*kind, namespace));
    all.find(|owner| {
        owner.meta().controller().is_none()
            && Template::of(owner).is_some_and(|it| it.is_selected_by(labels))
    })
}

fn no_match(ctx: Context<'_>, selector: &StrMap, namespace: &str) -> Diagnosis {
    let full = Selector::from_map(selector);
    let here = live_pods(ctx, namespace).take(COMPARED_MAX);
    let elsewhere = live_pods(ctx, "").take(COMPARED_MAX);
    let elsewhere = elsewhere.filter(|pod| full.matches(&pod.meta().labels));
    let mut near: Vec<(usize, &Object)> = Vec::new();
    for pod in here.chain(elsewhere) {
        let labels = &pod.meta().labels;
        let score = selector.iter().map(|(key, value)| closest(labels, key, value).0).sum();
        // The pods of one workload have the same labels, so one stands for all.
        let is_sibling = |(_, other): &(usize, &Object)| ctx.top_owner(other) == ctx.top_owner(pod);
        let is_better = near.len() < NEAR_MATCHES_MAX || near.iter().any(|it| it.0 < score);
        if score > 0 && is_better && !near.iter().any(is_sibling) {
            near.push((score, pod));
            near.shared_sort_by_key(|(score, _)| std::cmp::Reverse(*score));
            near.truncate(NEAR_MATCHES_MAX);
        }
    }
    let other = near.first().map(|(_, pod)| pod.namespace()).filter(|it| *it != namespace);
    let wanted = pairs(selector);
    let found = ctx.diagnosis(match other {
        Some(other) => texts::other_namespace(&wanted, namespace, other),
        None if near.is_empty() => texts::no_match(&wanted, namespace),
        None => texts::near_match(&wanted),
    });
    // The rule knows only this namespace.
    let is_here = other.is_none() && !near.is_empty();
    let found = if is_here { found.lacking(orrery_app::Breakage::SelectsNothing) } else { found };
    let best = near.first().map_or(0, |(score, _)| *score);
    near.retain(|(score, _)| *score == best);
    Diagnosis {
        near_matches: near.iter().map(|(_, pod)| comparison(selector, pod)).collect(),
        ..found.effect(ctx.format(texts::NO_ENDPOINTS))
    }
}

/// Returns how well the closest of `labels` resembles a selector's label, and that label.
fn closest(labels: &StrMap, key: &str, value: &str) -> (usize, Option<String>) {
    let scored = labels.iter().map(|(other_key, other)| {
        let score = match (other_key == key, other == value) {
            (true, true) => 4,
            (false, true) => 2,
            (true, false) if is_near(value, other) => 3,
            (true, false) => 1,
            (false, false) => 0,
        };
        (score, (score > 0).then(|| format!("{other_key}={other}")))
    });
    scored.max_by_key(|(score, _)| *score).unwrap_or_default()
}

/// Compares a selector with a pod's labels.
fn comparison(selector: &StrMap, pod: &Object) -> LabelComparison {
    let row = |(key, value): (&Str, &Str)| LabelRow {
        wanted: format!("{key}={value}"),
        actual: closest(&pod.meta().labels, key, value).1,
    };
    LabelComparison { pod: pod.name().into(), rows: selector.iter().map(row).collect() }
}

fn may_yet_listen(ctx: Context<'_>, pod: &Object) -> bool {
    let ready = pod.get::<Pod>().and_then(|it| it.condition("Ready"));
    ready.is_none_or(|it| ctx.seconds_since(it.last_transition_time) < STARTUP_SECONDS)
}

/// Diagnoses a port name that a ready pod lacks, or target ports of which it listens at none.
fn target_ports(ctx: Context<'_>, ports: &[ServicePort], object: &Object) -> Option<Diagnosis> {
    let pod = object.get::<Pod>()?;
    let containers = || pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    let declared = || containers().flat_map(|container| container.ports.iter());
    let mut targets = Vec::new();
    for port in ports {
        let number = match &port.target_port {
            IntOrString::Int(number) => *number,
            IntOrString::Str(name) => match declared().find(|it| it.name == *name) {
                Some(named) => named.container_port,
                None => return Some(ctx.diagnosis(texts::port_name(name))),
            },
        };
        targets.extend(u16::try_from(number).ok().filter(|_| port.protocol == "TCP"));
    }
    let first = targets.first()?;
    // An add-on serves its ports outside the pod's processes.
    let is_addon = containers().any(|container| orrery_addons::is_known(&container.image));
    if is_addon || may_yet_listen(ctx, object) {
        return None;
    }
    // Looking for a listener starts the pod's interpreter, so it is done on a copy.
    let mut kubelet = ctx.kubelet_of(pod)?.clone();
    let key = object.key();
    let now = ctx.cluster.now();
    let is_local = kubelet.is_loopback_only(&key, *first, now);
    if targets.iter().any(|port| kubelet.is_open(&key, *port, now)) {
        return None;
    }
    if is_local {
        return Some(ctx.diagnosis(texts::loopback(&first.to_string())));
    }
    let open = open_port(ctx, object)?;
    let found = ctx.diagnosis(texts::target_port(&first.to_string(), &open.to_string()));
    Some(container::with_override(ctx, object, None, "ports", found))
}

/// Returns a port at which a pod listens now. It is looked for on a copy of the kubelet.
pub(super) fn open_port(ctx: Context<'_>, object: &Object) -> Option<u16> {
    let pod = object.get::<Pod>()?;
    let containers = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    let mut candidates: Vec<u16> = Vec::new();
    for container in containers.clone() {
        let behavior = Behavior::of(container, &pod.spec, object.meta(), ctx.cluster.profiles());
        candidates.extend(behavior.ports().into_iter().map(|(port, _)| port));
    }
    let declared = containers.flat_map(|container| container.ports.iter());
    candidates.extend(declared.filter_map(|it| u16::try_from(it.container_port).ok()));
    let mut kubelet = ctx.kubelet_of(pod)?.clone();
    let is_open = |port: &u16| kubelet.is_open(&object.key(), *port, ctx.cluster.now());
    candidates.into_iter().chain(USUAL_PORTS).find(is_open)
}

fn balancer(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    if !needs::lacks_address(&object.to_value()) {
        return None;
    }
    let failures = ["SyncLoadBalancerFailed", "AllocationFailed", "LoadBalancerFailed"];
    Some(match ctx.last_event(object, &failures) {
        Some(event) if event.reason == failures[0] => {
            let found = ctx.diagnosis(texts::balancer_failed()).evidence(&event.message);
            found.fix(texts::ADVICE_NO_BALANCER[ctx.lang])
        }
        Some(event) => ctx.diagnosis(texts::no_address()).evidence(&event.message),
        None if ctx.last_event(object, &["EnsuringLoadBalancer"]).is_some() => {
            ctx.diagnosis(texts::balancer_pending())
        }
        None if needs::is_metallb_starting(ctx) => ctx.diagnosis(texts::metallb_starting()),
        None => {
            ctx.diagnosis(texts::no_balancer(object.name())).remedy(needs::install_metallb(ctx))
        }
    })
}
