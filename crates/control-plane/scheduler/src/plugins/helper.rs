//! Plugin helpers: taint matching and default score normalization.
//!
//! Models pkg/scheduler/framework/plugins/helper and component-helpers/scheduling/corev1.

use crate::framework::{SCORE_MAX, Score};
use crate::node_info::NodeInfo;
use crate::resources::CpuMemory;
use orrery_api::Typed;
use orrery_api::types::{Node, Taint, Toleration};

/// Returns whether `tolerations` leave a NoSchedule or NoExecute taint untolerated. Models
/// component-helpers/scheduling/corev1/helpers.go FindMatchingUntoleratedTaint.
pub(super) fn has_untolerated_taint(taints: &[Taint], tolerations: &[Toleration]) -> bool {
    let mut hard_taints =
        taints.iter().filter(|t| t.effect == "NoSchedule" || t.effect == "NoExecute");
    hard_taints.any(|taint| !tolerations.iter().any(|toleration| toleration.tolerates(taint)))
}

/// Returns whether a node update changed the label `key`.
pub(super) fn label_changed(before: &Typed<Node>, after: &Typed<Node>, key: &str) -> bool {
    before.meta().labels.get(key) != after.meta().labels.get(key)
}

/// Scales scores to 0..=100. The highest becomes 100, or 0 with `reverse`. Models
/// pkg/scheduler/framework/plugins/helper/normalize_score.go DefaultNormalizeScore.
pub(super) fn normalize(scores: &mut [i64], reverse: bool) {
    // Usually no node scores at all, and this finds that out faster than comparing would.
    let is_all_zero = scores.iter().fold(0, |bits, score| bits | score) == 0;
    let max = if is_all_zero { 0 } else { scores.iter().copied().max().unwrap_or(0) };
    if max == 0 {
        return scores.fill(if reverse { SCORE_MAX } else { 0 });
    }
    for score in scores {
        let scaled = SCORE_MAX * *score / max;
        *score = if reverse { SCORE_MAX - scaled } else { scaled };
    }
}

/// Appends the scores of `nodes`, which depend only on their allocatable CPU and memory and on
/// `taken`. Most nodes of a large cluster have one of two loads, so the last two scores are reused.
pub(super) fn score_by_resources(
    scorer: &impl Score,
    nodes: &[&NodeInfo],
    taken: impl Fn(&NodeInfo) -> CpuMemory,
    scores: &mut Vec<i64>,
) {
    let is_alike = |a: &NodeInfo, b: &NodeInfo| {
        taken(a) == taken(b) && a.allocatable.cpu_memory() == b.allocatable.cpu_memory()
    };
    let Some(&first) = nodes.first() else { return };
    let mut newer = (first, scorer.score(first));
    let mut older = newer;
    scores.extend(nodes.iter().map(move |&node| {
        if is_alike(node, newer.0) {
            return newer.1;
        }
        if is_alike(node, older.0) {
            return older.1;
        }
        older = std::mem::replace(&mut newer, (node, scorer.score(node)));
        newer.1
    }));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn normalizes_to_the_greatest() {
        let check = |scores: &[i64], reverse, expected: &[i64]| {
            let mut normalized = scores.to_vec();
            normalize(&mut normalized, reverse);
            assert_eq!(normalized, expected, "{scores:?}");
        };
        check(&[0, 1, 3], false, &[0, 33, 100]);
        check(&[0, 1, 3], true, &[100, 67, 0]);
        check(&[0, 0], false, &[0, 0]);
        check(&[0, 0], true, &[100, 100]);
        check(&[], true, &[]);
    }
}
