//! The objects that run with a workload.
//!
//! The runs have neither assumed nor declared calls, so workloads affect each other only through
//! Kubernetes: selectors, volumes, quotas and the room on the nodes. Leaving the others out makes
//! the cost of a test linear in the number of workloads.

use super::input::{Input, Item};
use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, PodSpec};
use orrery_api::{Codec, Quantity, Resource, Value, resources};
use orrery_cluster::Machine;

/// Returns the number of pods that an object with pods has when it is idle.
pub(crate) fn pod_count(input: &Input, workload: &Item, workers: &[Machine]) -> i64 {
    match workload.resource {
        Resource::DAEMONSETS => workers.len() as i64,
        Resource::JOBS => workload.spec().at("parallelism").as_int().unwrap_or(1),
        _ => input.replicas(workload).max(workload.spec().at("replicas").as_int().unwrap_or(1)),
    }
}

/// Returns whether the workloads request so much that a disruption may leave no room for a pod.
pub(crate) fn is_crowded(input: &Input, workers: &[Machine]) -> bool {
    ["cpu", "memory"].into_iter().any(|name| {
        let size = |it: &Machine| Quantity::parse(if name == "cpu" { &it.cpu } else { &it.memory });
        let amount = |it: Option<Quantity>| i128::from(it.map_or(0, Quantity::milli_value));
        let requested = input.items.iter().filter(|it| it.is_workload()).map(|workload| {
            let pod = PodSpec::load(workload.pod_spec());
            let each =
                resources::pod_requests(&pod).get(name).or(resources::pod_limits(&pod).get(name));
            amount(each) * i128::from(pod_count(input, workload, workers))
        });
        let capacity: i128 = workers.iter().map(|it| amount(size(it))).sum();
        requested.fold(0, i128::saturating_add) > capacity / 2
    })
}

/// Returns the indexes of a workload, of those that affect it, and of the objects that they use.
pub(crate) fn of(input: &Input, workload: usize) -> Vec<usize> {
    let items = &input.items;
    let (mut members, mut next) = (vec![workload], 0);
    while let Some(member) = members.get(next).map(|at| &items[*at]) {
        let shared: Vec<&Item> =
            items.iter().filter(|it| it.targets(member) || is_quota_of(it, member)).collect();
        for (at, other) in items.iter().enumerate().filter(|(_, it)| it.is_workload()) {
            let is_coupled = || {
                shared.iter().any(|it| it.targets(other) || is_quota_of(it, other))
                    || places_by(member, other)
                    || places_by(other, member)
                    || member.claims().any(|claim| other.claims().any(|it| it == claim))
            };
            if !members.contains(&at) && is_coupled() {
                members.push(at);
            }
        }
        next += 1;
    }
    let specs: Vec<(&Item, String)> =
        members.iter().map(|at| (&items[*at], items[*at].spec().to_json())).collect();
    let is_used = |item: &Item| specs.iter().any(|(member, spec)| is_used_by(item, member, spec));
    (0..items.len()).filter(|at| members.contains(at) || is_used(&items[*at])).collect()
}

fn is_quota_of(item: &Item, workload: &Item) -> bool {
    item.resource == Resource::RESOURCEQUOTAS && item.namespace() == workload.namespace()
}

/// Returns whether a workload's affinities or spread constraints count the pods of another.
fn places_by(workload: &Item, other: &Item) -> bool {
    let pod = workload.pod_spec();
    let affinities =
        ["podAffinity", "podAntiAffinity"].map(|it| pod.at("affinity").at(it).as_map());
    let terms =
        affinities.into_iter().flatten().flat_map(|it| it.iter()).flat_map(|(_, it)| it.items());
    let terms = terms.flat_map(|term| [term, term.at("podAffinityTerm")]);
    let selectors =
        terms.chain(pod.at("topologySpreadConstraints").items()).map(|it| it.at("labelSelector"));
    let matches =
        |it: &Value| Selector::from(&LabelSelector::load(it)).matches(&other.pod_labels());
    selectors.filter(|it| !it.is_null()).any(matches)
}

/// Returns whether an object without pods matters to a workload, whose spec is given as JSON.
fn is_used_by(item: &Item, workload: &Item, spec: &str) -> bool {
    let is_beside = item.namespace() == workload.namespace();
    match item.kind() {
        _ if item.has_pods() => false,
        _ if item.has_target() => item.targets(workload),
        "Namespace" => item.name() == workload.namespace(),
        "ClusterRole" | "ClusterRoleBinding" | "Role" | "RoleBinding" => false,
        "LimitRange" | "ResourceQuota" | "NetworkPolicy" => is_beside,
        _ if item.namespace().is_empty() => true,
        _ => is_beside && spec.contains(&Value::from(item.name()).to_json()),
    }
}
