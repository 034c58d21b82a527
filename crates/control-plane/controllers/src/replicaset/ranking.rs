//! ReplicaSet scale-down order: ranks pods for deletion.
//!
//! Models pkg/controller/controller_utils.go ActivePodsWithRanks and
//! pkg/controller/replicaset/replica_set.go getPodsToDelete.

use std::cmp::Reverse;

use orrery_api::types::{ContainerStatus, Pod, Uid};
use orrery_api::{Object, Timestamp};
use orrery_sim::{SharedSort, Time, VecMap};

/// The annotation by which a user sets the cost of deleting a pod.
const DELETION_COST: &str = "controller.kubernetes.io/pod-deletion-cost";

/// A pod's sort key; the smallest is deleted first. The fields are in rule order.
///
/// Ages are compared by their base-2 logarithm, so pods of similar age are deleted in an order
/// independent of age. Upstream breaks a tie between equal logarithms by UID immediately. Here the
/// later rules are applied first, which is what makes the ordering transitive.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Rank {
    is_assigned: bool,
    phase: u8,
    is_ready: bool,
    deletion_cost: i32,
    siblings_on_node: Reverse<usize>,
    ready_age: Age,
    restarts: Reverse<(i32, i32)>,
    age: Age,
    uid: Uid,
}

/// The base-2 logarithm of an age in nanoseconds; -1 for zero, -2 for unknown.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Age(i32);

/// Returns the first `count` of `pods` in deletion order. `related` holds the pods of all sets with
/// the same controller, and is used to prefer crowded nodes.
pub(super) fn pods_to_delete<'a>(
    mut pods: Vec<Object>,
    related: impl Iterator<Item = &'a Object>,
    count: usize,
    now: Time,
) -> Vec<Object> {
    // Sorting is unnecessary when all pods are deleted.
    if count < pods.len() {
        let mut on_node: VecMap<&str, usize> = VecMap::new();
        for pod in related.filter_map(|object| object.get::<Pod>().filter(|_| is_active(object))) {
            *on_node.entry(&pod.spec.node_name).or_default() += 1;
        }
        pods.shared_sort_by_cached_key(|object| rank(object, &on_node, now));
    }
    pods.truncate(count);
    pods
}

/// Returns the first `count` of a Job's `pods` in deletion order. A Job ignores the deletion cost
/// and compares exact times. Models ActivePods.
pub(crate) fn job_pods_to_delete(mut pods: Vec<Object>, count: usize, now: Time) -> Vec<Object> {
    if count > 0 && count < pods.len() {
        let on_node = VecMap::new();
        pods.shared_sort_by_cached_key(|object| {
            let rank = rank(object, &on_node, now)?;
            let ready = object.get::<Pod>()?.condition("Ready").filter(|_| rank.is_ready);
            let ready_since = ready.and_then(|ready| ready.last_transition_time).map(Reverse);
            let created = object.meta().creation_timestamp.map(Reverse);
            let state = (rank.is_assigned, rank.phase, rank.is_ready);
            Some((state, ready_since, rank.restarts, created, rank.uid))
        });
    }
    pods.truncate(count);
    pods
}

/// Returns whether a pod is neither terminal nor terminating. Models
/// pkg/controller/controller_utils.go IsPodActive.
pub(super) fn is_active(object: &Object) -> bool {
    !object.meta().is_deleting() && object.get::<Pod>().is_some_and(|pod| !pod.is_terminal())
}

/// Returns whether a pod is being deleted and not terminal yet. Models IsPodTerminating.
pub(super) fn is_terminating(object: &Object) -> bool {
    object.meta().is_deleting() && object.get::<Pod>().is_some_and(|pod| !pod.is_terminal())
}

fn rank(object: &Object, on_node: &VecMap<&str, usize>, now: Time) -> Option<Rank> {
    let pod = object.get::<Pod>()?;
    let is_ready = pod.is_ready();
    let ready_since =
        pod.condition("Ready").and_then(|ready| ready.last_transition_time).filter(|_| is_ready);
    let cost = object.meta().annotation(DELETION_COST).and_then(|cost| cost.parse().ok());
    Some(Rank {
        is_assigned: pod.is_assigned(),
        phase: match pod.status.phase.as_str() {
            "Unknown" => 1,
            "Running" => 2,
            _ => 0,
        },
        is_ready,
        deletion_cost: cost.unwrap_or_default(),
        siblings_on_node: Reverse(on_node.get(&*pod.spec.node_name).copied().unwrap_or_default()),
        ready_age: Age::of(ready_since, now),
        restarts: Reverse(restarts(pod)),
        age: Age::of(object.meta().creation_timestamp, now),
        uid: object.uid(),
    })
}

/// Returns the highest restart count among regular containers, and among sidecars.
fn restarts(pod: &Pod) -> (i32, i32) {
    let max_restarts = |statuses: &mut dyn Iterator<Item = &ContainerStatus>| {
        statuses.map(|status| status.restart_count).max().unwrap_or_default()
    };
    let is_sidecar = |status: &&ContainerStatus| {
        let mut inits = pod.spec.init_containers.iter();
        let container = inits.find(|container| container.name == status.name);
        container.is_some_and(|c| c.restart_policy.as_deref() == Some("Always"))
    };
    let containers = max_restarts(&mut pod.status.container_statuses.iter());
    let sidecars = max_restarts(&mut pod.status.init_container_statuses.iter().filter(is_sidecar));
    (containers, sidecars)
}

impl Age {
    /// Computes the age; a missing timestamp sorts first. Models afterOrZero and
    /// logarithmicRankDiff.
    fn of(since: Option<Timestamp>, now: Time) -> Self {
        let Some(since) = since else { return Self(-2) };
        let nanos = now.since(since.time()).as_nanos();
        Self(nanos.checked_ilog2().map_or(-1, |log| log as i32))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::codec::StrMap;
    use orrery_api::types::{ObjectMeta, PodCondition, PodSpec, PodStatus};

    const NOW: Time = Time::from_secs(1_000_000);

    /// Builds a pod on node `n` that has been running and ready for 100 seconds without restarts.
    fn pod(
        name: &str,
        change: impl FnOnce(&mut ObjectMeta, &mut PodSpec, &mut PodStatus),
    ) -> Object {
        let since = Some(Timestamp(1_000_000 - 100));
        let ready = PodCondition {
            kind: "Ready".into(),
            status: "True".into(),
            last_transition_time: since,
            ..PodCondition::default()
        };
        let mut meta = ObjectMeta {
            name: name.into(),
            uid: Uid(name.bytes().map(u128::from).sum()),
            creation_timestamp: since,
            ..ObjectMeta::default()
        };
        let mut spec = PodSpec { node_name: "n".into(), ..PodSpec::default() };
        let mut status = PodStatus {
            phase: "Running".into(),
            conditions: [ready].into(),
            ..PodStatus::default()
        };
        change(&mut meta, &mut spec, &mut status);
        Object::new(meta, Pod { spec: spec.into(), status: status.into() })
    }

    fn ready_since(status: &mut PodStatus, ready: bool, secs: i64) {
        let condition = PodCondition {
            status: if ready { "True" } else { "False" }.into(),
            last_transition_time: Some(Timestamp(secs)),
            ..status.conditions[0].clone()
        };
        status.conditions = [condition].into();
    }

    /// Each pod ranks before all later ones by one rule.
    #[test]
    fn applies_the_rules_in_order() {
        let restarted = ContainerStatus { restart_count: 3, ..ContainerStatus::default() };
        let cost = StrMap::from([(DELETION_COST, "-5")]);
        let order = [
            pod("z-unassigned", |_, spec, _| spec.node_name = "".into()),
            pod("y-pending", |_, _, status| status.phase = "Pending".into()),
            pod("x-unknown", |_, _, status| status.phase = "Unknown".into()),
            pod("w-unready", |_, _, status| ready_since(status, false, 999_000)),
            pod("v-cheap", |meta, _, _| meta.annotations = cost),
            pod("u-crowded", |_, spec, _| spec.node_name = "crowded".into()),
            pod("t-ready-lately", |_, _, status| ready_since(status, true, 999_999)),
            pod("s-restarted", |_, _, status| status.container_statuses = [restarted].into()),
            pod("r-young", |meta, _, _| meta.creation_timestamp = Some(Timestamp(999_990))),
            pod("a", |_, _, _| {}),
            pod("b", |_, _, _| {}),
        ];
        let crowd: Vec<Object> =
            (0..20).map(|_| pod("other", |_, spec, _| spec.node_name = "crowded".into())).collect();
        for count in 1..order.len() {
            let mut pods = order.to_vec();
            pods.reverse();
            let related = order.iter().chain(&crowd);
            let chosen = pods_to_delete(pods, related, count, NOW);
            let names = |pods: &[Object]| -> Vec<String> {
                pods.iter().map(|pod| pod.name().into()).collect()
            };
            assert_eq!(names(&chosen), names(&order[..count]));
        }
    }

    #[test]
    fn a_job_deletes_its_newest_pod_whatever_the_cost() {
        let cost = StrMap::from([(DELETION_COST, "-5")]);
        let cheap = pod("a", |meta, _, _| meta.annotations = cost);
        let newer = pod("b", |_, _, status| ready_since(status, true, 999_901));
        assert_eq!(job_pods_to_delete(vec![cheap, newer], 1, NOW)[0].name(), "b");
    }

    #[test]
    fn ages_count_by_powers_of_two() {
        let age = |secs: i64| Age::of(Some(Timestamp(1_000_000 - secs)), NOW);
        assert!(age(0) < age(1) && age(1) < age(3));
        assert_eq!(age(600), age(700));
        assert!(Age::of(None, NOW) < age(0));
    }

    #[test]
    fn terminal_and_terminating_pods_are_not_active() {
        assert!(is_active(&pod("a", |_, _, _| {})));
        assert!(!is_active(&pod("a", |_, _, status| status.phase = "Succeeded".into())));
        assert!(!is_active(&pod("a", |meta, _, _| meta.deletion_timestamp = Some(Timestamp(1)))));
    }
}
