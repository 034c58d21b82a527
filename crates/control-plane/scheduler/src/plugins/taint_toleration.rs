//! TaintToleration: rejects nodes with untolerated NoSchedule or NoExecute taints, and prefers
//! those with fewer untolerated PreferNoSchedule taints.
//!
//! Models pkg/scheduler/framework/plugins/tainttoleration/taint_toleration.go.

use super::helper::{has_untolerated_taint, normalize};
use crate::framework::{
    Ctx, Event, EventKind, Filter, Hint, Plugin, PreFilter, PreFiltered, PreScore, Score, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::Str;
use orrery_api::types::{Node, Toleration};

pub(super) struct TaintToleration;

struct TaintFilter<'a>(&'a [Toleration]);

/// The pod's tolerations that can match PreferNoSchedule taints.
struct TaintScorer<'a>(Vec<&'a Toleration>);

impl Plugin for TaintToleration {
    fn name(&self) -> &'static str {
        "TaintToleration"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[EventKind::NodeAdded, EventKind::NodeUpdated, EventKind::PodUpdated]
    }

    fn judges_taints(&self) -> bool {
        true
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        let rejects =
            |node: &Node| has_untolerated_taint(&node.spec.taints, &pod.spec().tolerations);
        Hint::queue_if(match event {
            Event::NodeAdded(node) => !rejects(node),
            Event::NodeUpdated { before, after } => rejects(before) && !rejects(after),
            Event::PodUpdated { before, after } => {
                before.spec.tolerations != after.spec.tolerations
            }
            _ => false,
        })
    }
}

impl PreFilter for TaintToleration {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        PreFiltered::Filter(Box::new(TaintFilter(&ctx.pod.spec().tolerations)))
    }
}

impl Filter for TaintFilter<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        if !node.taints().is_empty() && has_untolerated_taint(node.taints(), self.0) {
            return Err(Status::unresolvable(Str::new_static(crate::reasons::UNTOLERATED_TAINT)));
        }
        Ok(())
    }
}

impl PreScore for TaintToleration {
    fn pre_score<'a>(&self, ctx: &Ctx<'a>, _: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
        let tolerations = ctx.pod.spec().tolerations.iter();
        let covers_soft_taints =
            |t: &&Toleration| t.effect.is_empty() || t.effect == "PreferNoSchedule";
        Some(Box::new(TaintScorer(tolerations.filter(covers_soft_taints).collect())))
    }
}

impl Score for TaintScorer<'_> {
    // Few nodes have taints, and inlining this would slow the loop over the others.
    #[inline(never)]
    fn score(&self, node: &NodeInfo) -> i64 {
        let soft_taints = node.taints().iter().filter(|taint| taint.effect == "PreferNoSchedule");
        soft_taints.filter(|taint| !self.0.iter().any(|t| t.tolerates(taint))).count() as i64
    }

    fn score_all(&self, nodes: &[&NodeInfo], scores: &mut Vec<i64>) {
        let score = |node: &&NodeInfo| if node.taints().is_empty() { 0 } else { self.score(node) };
        scores.extend(nodes.iter().map(score));
    }

    fn normalize(&self, _nodes: &[&NodeInfo], scores: &mut [i64]) {
        normalize(scores, true);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plugins::testing::{filter, score};

    const TAINTS: &str = "taints: [{key: a, value: x, effect: NoSchedule},
                                   {key: b, effect: PreferNoSchedule}]";

    #[test]
    fn rejects_untolerated_taints() {
        let rejected = Some("node(s) had untolerated taint(s)");
        let check = |pod: &str, expected| filter(&TaintToleration, pod, TAINTS, expected);
        check("", rejected);
        check("tolerations: [{key: a, value: x, effect: NoSchedule}]", None);
        check("tolerations: [{key: a, value: y}]", rejected);
        check("tolerations: [{operator: Exists}]", None);
        filter(&TaintToleration, "", "taints: [{key: a, effect: NoExecute}]", rejected);
        filter(&TaintToleration, "", "taints: [{key: a, effect: PreferNoSchedule}]", None);
    }

    #[test]
    fn prefers_fewer_untolerated_soft_taints() {
        let nodes = [
            "",
            "taints: [{key: a, effect: PreferNoSchedule}]",
            "taints: [{key: a, effect: PreferNoSchedule}, {key: b, effect: PreferNoSchedule}]",
        ];
        let check = |pod, raw: &[i64], normalized: &[i64]| {
            score(&TaintToleration, pod, &nodes, Some((raw, normalized)));
        };
        check("", &[0, 1, 2], &[100, 50, 0]);
        check("tolerations: [{key: a, operator: Exists}]", &[0, 0, 1], &[100, 100, 0]);
        check(
            "tolerations: [{key: a, operator: Exists, effect: NoSchedule}]",
            &[0, 1, 2],
            &[100, 50, 0],
        );
        check("tolerations: [{operator: Exists}]", &[0, 0, 0], &[100, 100, 100]);
    }
}
