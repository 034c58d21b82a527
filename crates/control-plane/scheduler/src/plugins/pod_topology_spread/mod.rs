//! PodTopologySpread: spreads pods over zones, nodes or other topology domains.
//!
//! Models pkg/scheduler/framework/plugins/podtopologyspread. DoNotSchedule constraints filter nodes
//! ([`filter`]); ScheduleAnyway constraints score them ([`score`]). Pods without constraints that
//! belong to a Service or controller get the system defaults.

mod constraint;
mod default_selector;
mod filter;
mod score;
mod weight;

use crate::framework::{
    Ctx, Event, EventKind, Hint, Plugin, PreFilter, PreFiltered, PreScore, Score,
};
use crate::node_info::NodeInfo;
use crate::plugins::helper::label_changed;
use crate::pod::PodInfo;
use constraint::{Constraint, Constraints, WhenUnsatisfiable};
use orrery_api::Typed;
use orrery_api::types::{Node, Pod, TopologySpreadConstraint};

pub(super) struct PodTopologySpread;

impl Plugin for PodTopologySpread {
    fn name(&self) -> &'static str {
        "PodTopologySpread"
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
            EventKind::NodeDeleted,
            EventKind::AssignedPodAdded,
            EventKind::AssignedPodUpdated,
            EventKind::AssignedPodDeleted,
            EventKind::PodUpdated,
        ]
    }

    fn judges_taints(&self) -> bool {
        true
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        let is_counted = |other: &Typed<Pod>| {
            other.namespace() == pod.meta().namespace && constraint::is_counted(pod, other)
        };
        let has_keys = |node: &Typed<Node>| {
            let hard = constraint::hard_constraints(pod);
            hard.into_iter().all(|c| node.meta().labels.contains_key(&c.topology_key))
        };
        Hint::queue_if(match event {
            Event::AssignedPodAdded(other) | Event::AssignedPodDeleted(other) => is_counted(other),
            Event::AssignedPodUpdated { before, after } => is_counted(before) != is_counted(after),
            Event::PodUpdated { before, after } => before.meta().labels != after.meta().labels,
            Event::NodeAdded(node) | Event::NodeDeleted(node) => has_keys(node),
            Event::StorageChanged(_) => false,
            Event::NodeUpdated { before, after } => {
                let key_changed =
                    |c: &TopologySpreadConstraint| label_changed(before, after, &c.topology_key);
                let changed =
                    event.changes_taints() || constraint::hard_constraints(pod).any(key_changed);
                has_keys(before) != has_keys(after) || (has_keys(after) && changed)
            }
        })
    }
}

impl PreFilter for PodTopologySpread {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        let constraints = Constraints::of(ctx, WhenUnsatisfiable::DoNotSchedule);
        if constraints.is_empty() {
            return PreFiltered::Skip;
        }
        PreFiltered::Filter(Box::new(filter::SpreadFilter::new(ctx, constraints)))
    }
}

impl PreScore for PodTopologySpread {
    fn pre_score<'a>(&self, ctx: &Ctx<'a>, nodes: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
        let constraints = Constraints::of(ctx, WhenUnsatisfiable::ScheduleAnyway);
        if constraints.is_empty() {
            return None;
        }
        Some(Box::new(score::SpreadScorer::new(ctx, constraints, nodes)))
    }
}
