//! Node health: tracks heartbeats and sets the conditions of an unresponsive node to Unknown.
//!
//! Models pkg/controller/nodelifecycle/node_lifecycle_controller.go tryUpdateNodeHealth.

use std::sync::Arc;

use crate::Config;
use orrery_api::types::{Node, NodeCondition, Uid};
use orrery_api::{MicroTime, Str, Timestamp, Typed};
use orrery_sim::{Duration, Time};

use super::taints::Eviction;

/// The conditions that a kubelet posts, in the order in which they are set to Unknown.
const KUBELET_CONDITIONS: [&str; 4] = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];

/// The observed health of a node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Health {
    pub(super) uid: Uid,
    /// The time the last heartbeat was observed. Always a monitor tick, because upstream checks
    /// leases and conditions only on its ticks.
    pub(super) probe_time: Time,
    pub(super) renewed: Option<MicroTime>,
    pub(super) ready: Ready,
    heartbeat: Option<Timestamp>,
    /// Whether the expiry of the grace period has been handled.
    pub(super) is_expired: bool,
    pub(super) eviction: Eviction,
    /// Whether marking some of the node's pods not ready failed. Models nodesToRetry.
    pub(super) has_unmarked_pods: bool,
}

/// The status of a node's Ready condition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Ready {
    True,
    False,
    Unknown,
    /// The kubelet has never posted a Ready condition.
    Missing,
}

impl Health {
    /// Starts tracking a node. If it has never posted a status, its grace period starts at its
    /// creation.
    pub(super) fn new(node: &Typed<Node>, now: Time) -> Self {
        let ready = Ready::of(node);
        let created = node.meta().creation_timestamp.map_or(now, Timestamp::time);
        let probe_time = if ready == Ready::Missing { created } else { now };
        let heartbeat = heartbeat(node);
        Self {
            uid: node.uid(),
            probe_time,
            renewed: None,
            ready,
            heartbeat,
            is_expired: false,
            eviction: Eviction::Undecided,
            has_unmarked_pods: false,
        }
    }

    /// Records a lease renewal observed at `tick`.
    pub(super) fn on_lease(&mut self, renewed: Option<MicroTime>, tick: Time) {
        if self.renewed < renewed {
            self.renewed = renewed;
            self.record_heartbeat(tick);
        }
    }

    /// Records a status update observed at `tick`.
    pub(super) fn on_status(&mut self, node: &Node, tick: Time) {
        let ready = Ready::of(node);
        let heartbeat = heartbeat(node);
        if heartbeat != self.heartbeat
            || (ready == Ready::Missing) != (self.ready == Ready::Missing)
        {
            self.record_heartbeat(tick);
        }
        (self.ready, self.heartbeat) = (ready, heartbeat);
    }

    /// Records this controller's own status update, which does not count as a heartbeat.
    pub(super) fn on_own_write(&mut self, node: &Node) {
        (self.ready, self.heartbeat) = (Ready::of(node), heartbeat(node));
    }

    /// Restarts the grace period at `tick`.
    pub(super) fn record_heartbeat(&mut self, tick: Time) {
        self.probe_time = tick;
        self.is_expired = false;
    }

    /// Returns the time at which the grace period expires.
    pub(super) fn deadline(&self, config: &Config) -> Time {
        let grace: Duration = match self.ready {
            Ready::Missing => config.node_startup_grace_period,
            _ => config.node_monitor_grace_period,
        };
        self.probe_time + grace
    }
}

impl Ready {
    pub(super) fn of(node: &Node) -> Self {
        match node.condition("Ready").map(|ready| ready.status.as_str()) {
            Some("True") => Self::True,
            Some("False") => Self::False,
            Some(_) => Self::Unknown,
            None => Self::Missing,
        }
    }
}

/// Returns the node with the kubelet's conditions set to Unknown; `None` if Ready is already
/// Unknown.
pub(super) fn with_unknown_conditions(node: &Typed<Node>, now: Timestamp) -> Option<Typed<Node>> {
    if Ready::of(node) == Ready::Unknown {
        return None;
    }
    let mut conditions = node.status.conditions.to_vec();
    for kind in KUBELET_CONDITIONS {
        match conditions.iter_mut().find(|condition| condition.kind == kind) {
            Some(condition) if condition.status == "Unknown" => {}
            Some(condition) => {
                condition.status = Str::new_static("Unknown");
                condition.reason = Str::new_static("NodeStatusUnknown");
                condition.message = Str::new_static("Kubelet stopped posting node status.");
                condition.last_transition_time = Some(now);
            }
            None => conditions.push(NodeCondition {
                kind: Str::new_static(kind),
                status: Str::new_static("Unknown"),
                reason: Str::new_static("NodeStatusNeverUpdated"),
                message: Str::new_static("Kubelet never posted node status."),
                last_heartbeat_time: node.meta().creation_timestamp,
                last_transition_time: Some(now),
                ..NodeCondition::default()
            }),
        }
    }
    Some(node.with(|node| {
        let mut status = (*node.status).clone();
        status.conditions = conditions.into();
        node.status = Arc::new(status);
    }))
}

fn heartbeat(node: &Node) -> Option<Timestamp> {
    node.condition("Ready").and_then(|ready| ready.last_heartbeat_time)
}
