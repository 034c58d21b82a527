//! NodeResourcesBalancedAllocation: prefers nodes where the pod evens out CPU and memory
//! utilization.
//!
//! Models pkg/scheduler/framework/plugins/noderesources/balanced_allocation.go as of 1.36, which
//! compares the node's balance with and without the pod.

use crate::framework::{Ctx, Plugin, PreScore, SCORE_MAX, Score};
use crate::node_info::NodeInfo;
use crate::resources::{CpuMemory, Resources};

pub(super) struct BalancedAllocation;

struct BalanceScorer(CpuMemory);

impl Plugin for BalancedAllocation {
    fn name(&self) -> &'static str {
        "NodeResourcesBalancedAllocation"
    }

    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        Some(self)
    }
}

impl PreScore for BalancedAllocation {
    fn pre_score<'a>(&self, ctx: &Ctx<'a>, _: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
        // Pods without requests skip this score, or many of them would land on one node.
        let pod = ctx.pod.needs.requests.cpu_memory();
        (pod != CpuMemory::default()).then(|| Box::new(BalanceScorer(pod)) as Box<dyn Score + 'a>)
    }
}

impl Score for BalanceScorer {
    fn score(&self, node: &NodeInfo) -> i64 {
        let without = node.requested.cpu_memory();
        let mut with = without;
        with.add(self.0);
        let gain = balance(with, &node.allocatable) - balance(without, &node.allocatable);
        SCORE_MAX / 2 + (SCORE_MAX / 2 + gain) / 2
    }

    fn score_all(&self, nodes: &[&NodeInfo], scores: &mut Vec<i64>) {
        super::helper::score_by_resources(self, nodes, |node| node.requested.cpu_memory(), scores);
    }
}

/// Returns 100 when the requested fractions of CPU and memory are equal, and less as they diverge.
///
/// Uses floating point like upstream, because the last digit depends on its rounding. Addition,
/// division and comparison are deterministic across machines.
fn balance(requested: CpuMemory, allocatable: &Resources) -> i64 {
    let fraction =
        |requested: i64, allocatable: i64| (requested as f64 / allocatable as f64).min(1.0);
    let deviation = if allocatable.milli_cpu == 0 || allocatable.memory == 0 {
        0.0
    } else {
        let cpu = fraction(requested.milli_cpu, allocatable.milli_cpu);
        let memory = fraction(requested.memory, allocatable.memory);
        ((cpu - memory) / 2.0).abs()
    };
    ((1.0 - deviation) * SCORE_MAX as f64) as i64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plugins::testing::{bound, score_among};

    #[test]
    fn prefers_nodes_whose_balance_improves() {
        let requesting =
            |requests: &str| format!("containers: [{{resources: {{requests: {{{requests}}}}}}}]");
        let old = [bound("old", "a", &requesting("memory: 4Gi"))];
        let check = |pod: &str, expected: Option<&[i64]>| {
            let scores = expected.map(|scores| (scores, scores));
            score_among(&BalancedAllocation, pod, &["a", "b"], &old, scores);
        };
        // On the empty node b the balance falls from 100 to 93; on a it rises from 75 to 81.
        check(&requesting("cpu: '1', memory: 1Gi"), Some(&[78, 71]));
        check(&requesting("cpu: '2'"), Some(&[87, 62]));
        check("", None);
    }
}
