//! Diagnosis of a pod that has no node.

use orrery_api::types::{Container, ContainerStatus, Node, Pod, PodSpec, Taint};
use orrery_api::{Object, Resource, TypedCause, Verbatim, volumes};
use orrery_cluster::Component;
use orrery_rules::MODEST_REQUESTS;
use orrery_scheduler::explain::{Decided, Decision, OnNode};
use orrery_scheduler::{Obstacle, Unfit};
use smol_str::{SmolStr, format_smolstr};

use super::container::PodContainer;
use super::{Context, Diagnosis, Remedy, Topic, node, shell, texts};

pub(crate) fn diagnose(ctx: Context<'_>, object: &Object, pod: &Pod) -> Option<Diagnosis> {
    if let Some(gate) = pod.spec.scheduling_gates.first() {
        let patch = r#"--type=merge -p '{"spec":{"schedulingGates":null}}'"#;
        let remove = ctx.run(texts::REMOVE_GATES, shell::kubectl("patch", object, patch));
        return Some(ctx.diagnosis(texts::gated(gate.at("name").text())).remedy(remove));
    }
    if !matches!(pod.spec.scheduler_name.as_str(), "" | "default-scheduler") {
        return Some(ctx.diagnosis(texts::unknown_scheduler(&pod.spec.scheduler_name)));
    }
    if let Some(found) = node::control_plane(ctx, Component::Scheduler) {
        return Some(found);
    }
    if !pod.spec.resource_claims.is_empty() {
        return Some(ctx.diagnosis(texts::no_devices()).limit());
    }
    if let Some(found) = claim_fault(ctx, object, pod) {
        return Some(found);
    }
    let condition = pod.condition("PodScheduled").filter(|it| it.status == "False")?;
    if !pod.status.nominated_node_name.is_empty() {
        return Some(ctx.diagnosis(texts::preempting(&pod.status.nominated_node_name)));
    }
    let unfit = ctx.unfit(object);
    let message = &unfit.map_or(Verbatim::from(&condition.message), |it| it.message.clone());
    if let Some(found) = super::zones::required(ctx, object) {
        return Some(found.evidence(message).about(Topic::NodeChoice));
    }
    let topic = match unfit.and_then(|it| it.obstacles.first()) {
        Some(Obstacle::Room) => Topic::Room,
        Some(Obstacle::PodAntiAffinity) => Topic::PodAntiAffinity,
        Some(Obstacle::Node) => Topic::NodeChoice,
        _ => Topic::Other,
    };
    let mut found = classify(ctx, object, pod, unfit).about(topic);
    for need in super::node_labels::needs(ctx, &[object.to_value()]) {
        found.remedies.extend(ctx.run(texts::LABEL_NODES, need.line));
    }
    let found = with_autoscaler(ctx, object, found).evidence(message);
    Some(if found.origin.is_none() { with_unavailable_node(ctx, pod, found) } else { found })
}

/// Diagnoses a pod by what has ruled out the node that came closest.
fn classify(ctx: Context<'_>, object: &Object, pod: &Pod, unfit: Option<&Unfit>) -> Diagnosis {
    match unfit.and_then(|it| it.obstacles.first()) {
        Some(Obstacle::PodAffinity) => ctx.diagnosis(texts::pod_affinity()),
        Some(Obstacle::PodAntiAffinity) => ctx.diagnosis(texts::pod_anti_affinity()),
        Some(Obstacle::SpreadLabel) => {
            let keys =
                pod.spec.topology_spread_constraints.iter().map(|it| it.topology_key.as_str());
            let labeled = |key: &&str| {
                ctx.list(Resource::NODES, "")
                    .filter(|it| it.meta().labels.contains_key(key))
                    .count()
            };
            ctx.diagnosis(texts::spread_label(keys.min_by_key(labeled).unwrap_or_default()))
        }
        Some(Obstacle::Spread) => ctx.diagnosis(texts::spread()),
        Some(Obstacle::VolumeTopology) if has_bound_claims_only(ctx, object) => {
            ctx.diagnosis(texts::volume_zone()).fix(texts::ADVICE_OTHER_ZONE[ctx.lang])
        }
        Some(Obstacle::VolumeTopology) => ctx.diagnosis(texts::volume_elsewhere()),
        Some(Obstacle::VolumeCount) => ctx.diagnosis(texts::volume_count()),
        Some(Obstacle::VolumeInUse) => ctx.diagnosis(texts::volume_exclusive()),
        Some(Obstacle::Room) => without_room(ctx, object, unfit.map_or(&[], |it| &it.short_of)),
        Some(Obstacle::HostPort) => ctx.diagnosis(texts::host_port()),
        Some(Obstacle::Claim) => {
            ctx.diagnosis(texts::claim_binding()).fix(texts::ADVICE_UNBOUND[ctx.lang])
        }
        Some(Obstacle::Node) | None => {
            no_candidate(ctx, pod).unwrap_or_else(|| ctx.diagnosis(texts::unschedulable()))
        }
    }
}

fn has_bound_claims_only(ctx: Context<'_>, pod: &Object) -> bool {
    volumes::claims_of(pod).all(|key| {
        let claim = ctx.get(Resource::PERSISTENTVOLUMECLAIMS, key.namespace(), key.name());
        claim.is_some_and(|it| !it.part("spec").at("volumeName").is_empty())
    })
}

/// Adds the first worker that the pod selects but that is cordoned or down, with its remedies.
fn with_unavailable_node(ctx: Context<'_>, pod: &Pod, mut found: Diagnosis) -> Diagnosis {
    let is_unavailable = |object: &&Object| {
        object.get::<Node>().is_some_and(|node| node.spec.unschedulable || !node.is_ready())
            && !node::is_master(object)
            && pod.spec.selects_node(object.name(), &object.meta().labels)
    };
    let node = ctx.list(Resource::NODES, "").find(is_unavailable);
    if let Some(fault) = node.and_then(|node| node::diagnose(ctx, node)) {
        found.fix = format!("{}{} {}", fault.cause, ctx.format(texts::NOT_ELIGIBLE), found.fix);
        found.remedies.extend(fault.remedies);
    }
    found
}

/// Returns the fault of the first claim of a pod that has one.
pub(crate) fn claim_fault(ctx: Context<'_>, object: &Object, pod: &Pod) -> Option<Diagnosis> {
    pod.spec.volumes.iter().find_map(|volume| {
        let name = volumes::claim_of(object.name(), volume)?;
        match ctx.get(Resource::PERSISTENTVOLUMECLAIMS, object.namespace(), &name) {
            Some(claim) => super::diagnose(ctx, claim).filter(Diagnosis::is_fault),
            None => Some(ctx.diagnosis(texts::claim_missing(&name, object.namespace()))),
        }
    })
}

fn without_room(ctx: Context<'_>, object: &Object, short_of: &[SmolStr]) -> Diagnosis {
    if short_of.is_empty() {
        return ctx.diagnosis(texts::too_many_pods());
    }
    let prose = |resource: &str| if resource == "cpu" { "CPU" } else { resource }.to_owned();
    if let Some(Shortage { resource, needs, node, free }) =
        ctx.decision(object).and_then(Shortage::of)
    {
        let found = ctx.diagnosis(texts::lacking(&needs, &prose(&resource), &node, &free));
        return found.remedy(lower_request(ctx, object, &resource));
    }
    let names: Vec<String> = short_of.iter().map(|name| prose(name)).collect();
    ctx.diagnosis(texts::insufficient(&names.join(", ")))
}

/// Offers a modest request to a container that asks for more than any node has when it is empty.
fn lower_request(ctx: Context<'_>, object: &Object, resource: &str) -> Option<(String, Remedy)> {
    let (resource, modest) = MODEST_REQUESTS.into_iter().find(|it| it.0 == resource)?;
    let nodes = ctx.list(Resource::NODES, "").filter_map(|it| it.get::<Node>());
    let largest =
        nodes.filter_map(|it| it.status.allocatable.get(resource)).map(|it| it.value()).max()?;
    let is_too_large = |it: &&Container| {
        it.resources.requests.get(resource).is_some_and(|it| it.value() > largest)
    };
    let pod = object.get::<Pod>()?;
    let spec = pod.spec.containers.iter().find(is_too_large)?;
    let status = &ContainerStatus::default();
    let container = PodContainer { object, pod, spec, status, is_init: false };
    let label = texts::request_instead(modest);
    super::exit::set(ctx, container, label, ["resources", "requests", resource], modest.into())
}

/// Diagnoses a pod that selects no node, or only nodes that refuse it.
fn no_candidate(ctx: Context<'_>, pod: &Pod) -> Option<Diagnosis> {
    if ctx.list(Resource::NODES, "").next().is_none() {
        return Some(ctx.diagnosis(texts::no_nodes()));
    }
    let is_selected = |node: &&Object| pod.spec.selects_node(node.name(), &node.meta().labels);
    let Some(closest) =
        ctx.list(Resource::NODES, "").filter(is_selected).min_by_key(|it| node::is_master(it))
    else {
        let selector = &pod.spec.node_selector;
        let has_labels = |node: &Object| {
            selector.iter().all(|(key, value)| node.meta().labels.get(key) == Some(value))
        };
        return Some(match ctx.list(Resource::NODES, "").any(has_labels) {
            true => ctx.diagnosis(texts::node_affinity()),
            false => ctx.diagnosis(texts::node_selector(&super::pairs(selector))),
        });
    };
    let taint = repelling_taint(closest, &pod.spec)?;
    let is_condition = taint.key.starts_with("node.kubernetes.io/");
    let of_node = is_condition.then(|| super::diagnose(ctx, closest)).flatten();
    let of_node = of_node.map(|found| found.effect(ctx.format(texts::NO_OTHER_NODE)));
    let taint = self::taint(taint);
    of_node.or_else(|| Some(ctx.diagnosis(texts::taint(&taint, closest.name()))))
}

/// Returns the first taint that keeps the pods of a spec off a node.
pub(crate) fn repelling_taint<'a>(node: &'a Object, spec: &PodSpec) -> Option<&'a Taint> {
    node.get::<Node>()?.spec.taints.iter().find(|taint| {
        taint.effect != "PreferNoSchedule" && !spec.tolerations.iter().any(|it| it.tolerates(taint))
    })
}

/// Replaces the fix by what the cluster autoscaler reports, if it has considered the pod.
fn with_autoscaler(ctx: Context<'_>, object: &Object, found: Diagnosis) -> Diagnosis {
    let reasons = ["FailedToScaleUpGroup", "NotTriggerScaleUp", "TriggeredScaleUp"];
    let Some(event) = ctx.last_event(object, &reasons) else { return found };
    match event.reason {
        "FailedToScaleUpGroup" => found.fix(texts::ADVICE_SOLD_OUT[ctx.lang]),
        "TriggeredScaleUp" => found.fix(&ctx.format(texts::SCALING_UP)),
        _ if event.cause == Some(&TypedCause::NodeGroupFull) => {
            found.fix(texts::ADVICE_NO_MACHINES[ctx.lang])
        }
        _ => found,
    }
}

/// Formats a taint as `kubectl describe` does.
pub fn taint(taint: &Taint) -> SmolStr {
    match taint.value.as_str() {
        "" => format_smolstr!("{}:{}", taint.key, taint.effect),
        value => format_smolstr!("{}={value}:{}", taint.key, taint.effect),
    }
}

/// The one resource that keeps an unschedulable pod from the node that comes closest.
pub struct Shortage {
    pub resource: SmolStr,
    /// The amount that the pod requests, as in a manifest.
    pub needs: SmolStr,
    pub node: SmolStr,
    /// The amount that the node has left.
    pub free: SmolStr,
}

impl Shortage {
    /// Finds the closest node among those short of exactly one resource, if the pod fit nowhere.
    pub fn of(decision: &Decision) -> Option<Self> {
        let Decided::Unschedulable(..) = decision.result else { return None };
        let short = decision.verdicts.iter().filter_map(|verdict| match &verdict.verdict {
            OnNode::Refused(rejection) => match &*rejection.short_of {
                [short] => Some((&verdict.node, short)),
                _ => None,
            },
            _ => None,
        });
        let closeness =
            |(_, (_, requested, free)): &(_, &(_, i64, i64))| free.saturating_mul(1000) / requested;
        let (node, (resource, requested, free)) = short.max_by_key(closeness)?;
        let [needs, free] = [*requested, *free].map(|it| texts::amount(resource, it));
        Some(Self { resource: resource.clone(), needs, node: node.clone(), free })
    }
}
