//! Taint nodes by condition: computes the NoSchedule and NoExecute taints for a node's conditions.
//!
//! Models pkg/controller/nodelifecycle/node_lifecycle_controller.go doNoScheduleTaintingPass and
//! SwapNodeControllerTaint.

use orrery_api::types::{Node, Taint};
use orrery_api::{List, Str, Timestamp};

const NOT_READY: &str = "node.kubernetes.io/not-ready";
const UNREACHABLE: &str = "node.kubernetes.io/unreachable";
const UNSCHEDULABLE: &str = "node.kubernetes.io/unschedulable";

/// Condition type, status, and the key of the resulting NoSchedule taint.
const CONDITION_TAINTS: [(&str, &str, &str); 6] = [
    ("Ready", "False", NOT_READY),
    ("Ready", "Unknown", UNREACHABLE),
    ("MemoryPressure", "True", "node.kubernetes.io/memory-pressure"),
    ("DiskPressure", "True", "node.kubernetes.io/disk-pressure"),
    ("NetworkUnavailable", "True", "node.kubernetes.io/network-unavailable"),
    ("PIDPressure", "True", "node.kubernetes.io/pid-pressure"),
];

/// Whether a node should have a NoExecute taint, which evicts its pods.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) enum Eviction {
    /// Leave the NoExecute taints unchanged.
    #[default]
    Undecided,
    /// Remove the not-ready and unreachable NoExecute taints.
    No,
    /// Set the NoExecute taint that matches the Ready condition.
    Yes,
}

/// Returns a node's desired taints, or `None` if they need no change. Unmanaged taints are
/// preserved, and a retained taint keeps its `timeAdded`.
pub(super) fn desired(node: &Node, eviction: Eviction, now: Timestamp) -> Option<List<Taint>> {
    let keep = |taint: &&Taint| match (taint.effect.as_str(), eviction) {
        ("NoSchedule", _) if is_managed(&taint.key) => needs_no_schedule(node, &taint.key),
        ("NoExecute", Eviction::No) => ![NOT_READY, UNREACHABLE].contains(&&*taint.key),
        ("NoExecute", Eviction::Yes) if [NOT_READY, UNREACHABLE].contains(&&*taint.key) => {
            eviction_key(node) == Some(&taint.key)
        }
        _ => true,
    };
    let mut taints: Vec<Taint> = node.spec.taints.iter().filter(keep).cloned().collect();
    let kept = taints.len();
    let mut add = |key: &'static str, effect: &'static str| {
        if !taints.iter().any(|taint| taint.key == key && taint.effect == effect) {
            taints.push(Taint {
                key: Str::new_static(key),
                effect: Str::new_static(effect),
                time_added: Some(now),
                ..Taint::default()
            });
        }
    };
    let keys = CONDITION_TAINTS.iter().map(|(_, _, key)| *key).chain([UNSCHEDULABLE]);
    keys.filter(|key| needs_no_schedule(node, key)).for_each(|key| add(key, "NoSchedule"));
    if eviction == Eviction::Yes
        && let Some(key) = eviction_key(node)
    {
        add(key, "NoExecute");
    }
    let changed = kept != node.spec.taints.len() || taints.len() != kept;
    changed.then(|| taints.into())
}

/// Returns whether the node has the NoExecute taint that matches its Ready condition.
pub(super) fn has_eviction_taint(node: &Node) -> bool {
    let key = eviction_key(node);
    node.spec.taints.iter().any(|taint| taint.effect == "NoExecute" && key == Some(&taint.key))
}

/// Returns whether the node has the opposite NoExecute taint to the one its Ready condition
/// requires. Swapping the two is not rate limited.
pub(super) fn has_opposite_eviction_taint(node: &Node) -> bool {
    let other = match eviction_key(node) {
        Some(NOT_READY) => UNREACHABLE,
        Some(UNREACHABLE) => NOT_READY,
        _ => return false,
    };
    node.spec.taints.iter().any(|taint| taint.effect == "NoExecute" && taint.key == other)
}

/// Returns whether this controller manages the NoSchedule taint `key`.
fn is_managed(key: &str) -> bool {
    key == UNSCHEDULABLE || CONDITION_TAINTS.iter().any(|(_, _, managed)| *managed == key)
}

/// Returns whether the node's state requires the NoSchedule taint `key`.
fn needs_no_schedule(node: &Node, key: &str) -> bool {
    if key == UNSCHEDULABLE {
        return node.spec.unschedulable;
    }
    CONDITION_TAINTS.iter().any(|(kind, status, managed)| {
        *managed == key && node.condition(kind).is_some_and(|condition| condition.status == *status)
    })
}

/// Returns the NoExecute taint key for a node that is not ready.
fn eviction_key(node: &Node) -> Option<&'static str> {
    match node.condition("Ready")?.status.as_str() {
        "False" => Some(NOT_READY),
        "Unknown" => Some(UNREACHABLE),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::types::{NodeCondition, NodeSpec, NodeStatus};

    fn node(taints: &[(&str, &str)], conditions: &[(&str, &str)], unschedulable: bool) -> Node {
        let taint = |(key, effect): &(&str, &str)| Taint {
            key: Str::from(*key),
            effect: Str::from(*effect),
            ..Taint::default()
        };
        let condition = |(kind, status): &(&str, &str)| NodeCondition {
            kind: Str::from(*kind),
            status: Str::from(*status),
            ..NodeCondition::default()
        };
        let taints = taints.iter().map(taint).collect();
        let spec = NodeSpec { taints, unschedulable, ..NodeSpec::default() };
        let conditions = conditions.iter().map(condition).collect();
        let status = NodeStatus { conditions, ..NodeStatus::default() };
        Node { spec: spec.into(), status: status.into() }
    }

    #[test]
    fn taints_follow_conditions() {
        type Pairs<'a> = &'a [(&'a str, &'a str)];
        let check = |(taints, conditions): (Pairs, Pairs),
                     unschedulable,
                     eviction,
                     expected: Option<Pairs>| {
            let node = node(taints, conditions, unschedulable);
            let actual = desired(&node, eviction, Timestamp(5));
            let pairs = |taints: &List<Taint>| {
                taints.iter().map(|t| (t.key.clone(), t.effect.clone())).collect::<Vec<_>>()
            };
            let expected = expected.map(|pairs| {
                pairs.iter().map(|(k, e)| (Str::from(*k), Str::from(*e))).collect::<Vec<_>>()
            });
            assert_eq!(actual.as_ref().map(pairs), expected);
        };
        let ready = [("Ready", "True")];
        let unknown = [("Ready", "Unknown")];
        let no_schedule = (UNREACHABLE, "NoSchedule");
        let no_execute = (UNREACHABLE, "NoExecute");
        let custom = ("maint", "NoExecute");
        check((&[], &ready), false, Eviction::Undecided, None);
        check((&[], &ready), true, Eviction::Undecided, Some(&[(UNSCHEDULABLE, "NoSchedule")]));
        check((&[custom], &unknown), false, Eviction::Undecided, Some(&[custom, no_schedule]));
        check(
            (&[custom], &unknown),
            false,
            Eviction::Yes,
            Some(&[custom, no_schedule, no_execute]),
        );
        check((&[no_schedule, no_execute], &unknown), false, Eviction::Yes, None);
        check((&[no_schedule, no_execute, custom], &ready), false, Eviction::No, Some(&[custom]));
        let other = (NOT_READY, "NoExecute");
        check(
            (&[other, no_schedule], &unknown),
            false,
            Eviction::Yes,
            Some(&[no_schedule, no_execute]),
        );
        check((&[other], &ready), false, Eviction::Undecided, None);
        assert!(has_opposite_eviction_taint(&node(&[other], &unknown, false)));
        assert!(!has_opposite_eviction_taint(&node(&[no_execute], &unknown, false)));
    }
}
