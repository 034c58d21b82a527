//! NodeResourcesFit: rejects nodes with insufficient resources, and prefers the least allocated
//! ones.
//!
//! Models pkg/scheduler/framework/plugins/noderesources/fit.go and least_allocated.go.

use crate::framework::{
    Code, Ctx, Event, EventKind, Filter, Hint, Plugin, PreFilter, PreFiltered, PreScore, SCORE_MAX,
    Score, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::{Needs, PodInfo};
use crate::resources::{CpuMemory, Resources};
use orrery_api::types::Node;
use orrery_api::{Str, Typed};

/// The NodeResourcesFit plugin.
pub struct NodeResourcesFit;

/// A resource that is insufficient on a node.
pub struct Shortage<'a> {
    /// The resource name.
    pub resource: &'a str,
    /// The pod's request, in millicores, bytes or units.
    pub wanted: i64,
    /// The node's allocatable amount.
    pub has: i64,
    /// The allocatable amount minus existing requests.
    pub free: i64,
}

struct Fit<'a>(&'a Resources);

struct LeastAllocated(CpuMemory);

impl Plugin for NodeResourcesFit {
    fn name(&self) -> &'static str {
        "NodeResourcesFit"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[
            EventKind::NodeAdded,
            EventKind::NodeUpdated,
            EventKind::AssignedPodUpdated,
            EventKind::AssignedPodDeleted,
            EventKind::PodUpdated,
        ]
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        let wanted = &pod.needs.requests;
        Hint::queue_if(match event {
            Event::AssignedPodDeleted(_) => true,
            Event::AssignedPodUpdated { before, after } => {
                let before = Needs::of(before.meta(), before);
                let after = Needs::of(after.meta(), after);
                any_requested_increased(wanted, &before.requests, &after.requests)
            }
            Event::PodUpdated { before, after } => !crate::pod::has_same_needs(before, after),
            Event::NodeAdded(node) => fits_empty_node(wanted, node),
            Event::NodeUpdated { before, after } => {
                let has = |node: &Node| Resources::of(&node.status.allocatable);
                let pods = |node: &Node| node.status.allocatable.get("pods");
                fits_empty_node(wanted, after)
                    && (any_requested_increased(wanted, &has(after), &has(before))
                        || pods(after) > pods(before))
            }
            _ => false,
        })
    }
}

impl PreFilter for NodeResourcesFit {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        PreFiltered::Filter(Box::new(Fit(&ctx.pod.needs.requests)))
    }
}

impl Filter for Fit<'_> {
    /// Models fit.go fitsRequest. Reports every insufficient resource, not only the first.
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        if self.wants_only_cpu_and_memory() && self.has_room(node) {
            return Ok(());
        }
        self.check_each(node)
    }

    fn count_passing(&self, nodes: &[&NodeInfo]) -> usize {
        let easy = if self.wants_only_cpu_and_memory() { nodes } else { &[] };
        let easy = easy.iter().take_while(|node| self.has_room(node)).count();
        easy + nodes[easy..].iter().take_while(|node| self.filter(node).is_ok()).count()
    }
}

impl Fit<'_> {
    fn wants_only_cpu_and_memory(&self) -> bool {
        self.0.ephemeral_storage <= 0 && self.0.scalars().is_empty()
    }

    /// Returns whether the node has a free pod slot, and enough CPU and memory. Most nodes do, and
    /// need no search for what they lack.
    #[inline]
    fn has_room(&self, node: &NodeInfo) -> bool {
        let wanted = self.0;
        let has = &node.allocatable;
        let taken = &node.requested;
        !is_full(node)
            && wanted.milli_cpu <= has.milli_cpu - taken.milli_cpu
            && wanted.memory <= has.memory - taken.memory
    }

    /// Checks each resource. Kept apart, so that the usual case is inlined into the search.
    #[inline(never)]
    fn check_each(&self, node: &NodeInfo) -> Result<(), Status> {
        let mut rejection = None;
        if is_full(node) {
            add_reason(&mut rejection, Str::new_static("Too many pods"), false);
        }
        for Shortage { resource, wanted, has, .. } in shortages(self.0, node) {
            let reason = match resource {
                "cpu" => Str::new_static("Insufficient cpu"),
                "memory" => Str::new_static("Insufficient memory"),
                other => format!("Insufficient {other}").into(),
            };
            add_reason(&mut rejection, reason, wanted > has);
        }
        rejection.map_or(Ok(()), Err)
    }
}

fn is_full(node: &NodeInfo) -> bool {
    i64::from(node.pod_count()) >= node.pods_max
}

/// Returns the resources that `node` has too little of for the requests `wanted`.
pub fn shortages<'a>(
    wanted: &'a Resources,
    node: &'a NodeInfo,
) -> impl Iterator<Item = Shortage<'a>> {
    let has = &node.allocatable;
    let taken = &node.requested;
    let common = [
        ("cpu", wanted.milli_cpu, has.milli_cpu, taken.milli_cpu),
        ("memory", wanted.memory, has.memory, taken.memory),
        (
            "ephemeral-storage",
            wanted.ephemeral_storage,
            has.ephemeral_storage,
            taken.ephemeral_storage,
        ),
    ];
    let scalars = wanted.scalars().iter();
    let others = scalars
        .map(|(name, wanted)| (name.as_str(), *wanted, has.scalar(name), taken.scalar(name)));
    common.into_iter().chain(others).filter_map(|(resource, wanted, has, taken)| {
        let free = has - taken;
        (wanted > 0 && wanted > free).then_some(Shortage { resource, wanted, has, free })
    })
}

impl PreScore for NodeResourcesFit {
    fn pre_score<'a>(&self, ctx: &Ctx<'a>, _: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
        Some(Box::new(LeastAllocated(ctx.pod.needs.used)))
    }
}

impl Score for LeastAllocated {
    fn score(&self, node: &NodeInfo) -> i64 {
        let pod = self.0;
        let used = node.used;
        let has = &node.allocatable;
        let parts = [
            free_percentage(used.milli_cpu + pod.milli_cpu, has.milli_cpu),
            free_percentage(used.memory + pod.memory, has.memory),
        ];
        let counted = parts.iter().flatten().count() as i64;
        if counted == 0 { 0 } else { parts.iter().flatten().sum::<i64>() / counted }
    }

    fn score_all(&self, nodes: &[&NodeInfo], scores: &mut Vec<i64>) {
        super::helper::score_by_resources(self, nodes, |node| node.used, scores);
    }
}

/// Returns the free percentage; `None` if the node has none of the resource. Models
/// least_allocated.go leastRequestedScore.
fn free_percentage(used: i64, allocatable: i64) -> Option<i64> {
    match allocatable {
        0 => None,
        allocatable if used > allocatable => Some(0),
        // Go's int64 wraps too, for a node with exabytes of memory.
        allocatable => Some((allocatable - used).wrapping_mul(SCORE_MAX) / allocatable),
    }
}

/// Adds a reason to a rejection. It is `unresolvable` by preemption if the pod would not fit even
/// on the empty node.
fn add_reason(rejection: &mut Option<Status>, reason: Str, unresolvable: bool) {
    let mut status = match rejection.take() {
        Some(status) => status.and(reason),
        None => Status::unschedulable(reason),
    };
    if unresolvable {
        status.code = Code::UnschedulableAndUnresolvable;
    }
    *rejection = Some(status);
}

/// Returns whether the pod would fit on the node if it were empty. Models fit.go isFit.
fn fits_empty_node(requests: &Resources, node: &Typed<Node>) -> bool {
    let mut empty = NodeInfo::new(node.meta().name.clone());
    empty.set_node(Some(node.clone()));
    Fit(requests).filter(&empty).is_ok()
}

/// Returns whether `more` exceeds `less` in any resource in `requests`. Models fit.go
/// haveAnyRequestedResourcesIncreased.
fn any_requested_increased(requests: &Resources, more: &Resources, less: &Resources) -> bool {
    (requests.milli_cpu > 0 && more.milli_cpu > less.milli_cpu)
        || (requests.memory > 0 && more.memory > less.memory)
        || (requests.ephemeral_storage > 0 && more.ephemeral_storage > less.ephemeral_storage)
        || requests.scalars().iter().any(|(name, _)| more.scalar(name) > less.scalar(name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plugins::testing::{bound, filter_among, score_among};

    fn requesting(requests: &str) -> String {
        format!("containers: [{{resources: {{requests: {{{requests}}}}}}}]")
    }

    /// Filters a node with 4 CPUs, 8 GiB and a limit of 110 pods, where 3 CPUs are requested.
    fn check(requests: &str, expected: Result<(), (&str, Code)>) {
        let old = bound("old", "n", &requesting("cpu: '3'"));
        let message = expected.err().map(|(message, _)| message);
        let statuses =
            filter_among(&NodeResourcesFit, &requesting(requests), &["n"], &[old], &[message]);
        let code = statuses[0].as_ref().map(|status| status.code);
        assert_eq!(code, expected.err().map(|(_, code)| code), "{requests}");
    }

    #[test]
    fn reports_every_insufficient_resource() {
        let resolvable = Code::Unschedulable;
        let unresolvable = Code::UnschedulableAndUnresolvable;
        check("", Ok(()));
        check("cpu: '1', memory: 8Gi", Ok(()));
        check("cpu: 1001m", Err(("Insufficient cpu", resolvable)));
        check("cpu: 4001m", Err(("Insufficient cpu", unresolvable)));
        check(
            "cpu: '2', memory: 9Gi",
            Err(("Insufficient cpu, Insufficient memory", unresolvable)),
        );
        check("ephemeral-storage: '1'", Err(("Insufficient ephemeral-storage", unresolvable)));
        check("example.com/gpu: '1'", Err(("Insufficient example.com/gpu", unresolvable)));
        check("example.com/gpu: '0'", Ok(()));
    }

    #[test]
    fn counts_pods() {
        let pods: Vec<_> = (0..110).map(|i| bound(&format!("p{i}"), "n", "")).collect();
        let expected = [Some("Too many pods, Insufficient cpu")];
        filter_among(&NodeResourcesFit, &requesting("cpu: '5'"), &["n"], &pods, &expected);
        filter_among(&NodeResourcesFit, "", &["n"], &pods[1..], &[None]);
    }

    #[test]
    fn prefers_the_least_allocated_node() {
        // (4 − 1)/4 of the CPU and (8192 − 200)/8192 of the memory stay free.
        let check = |pod: &str, taken: &str, expected: &[i64]| {
            let old = bound("old", "a", taken);
            let scores = Some((expected, expected));
            score_among(&NodeResourcesFit, pod, &["a", "b"], &[old], scores);
        };
        check(
            &requesting("cpu: '1'"),
            &requesting("cpu: '1', memory: 4Gi"),
            &[(50 + 47) / 2, (75 + 97) / 2],
        );
        check(&requesting("cpu: '2'"), &requesting("cpu: '3', memory: 8Gi"), &[0, (50 + 97) / 2]);
    }

    #[test]
    fn resources_a_node_does_not_have_are_not_scored() {
        assert_eq!(free_percentage(5, 0), None);
        let node = NodeInfo::new("n".into());
        assert_eq!(LeastAllocated(CpuMemory::default()).score(&node), 0);
    }
}
