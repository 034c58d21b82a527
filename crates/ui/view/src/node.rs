//! View models of hosts: masters with their components, workers with their capacity.
//!
//! A machine's real state (`power`) is separate from its Node status (`condition`): a dead node
//! still reads Ready for fifty seconds, and the page shows that.

pub use orrery_lang::amount::{bytes, cores};
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::pod::{OwnerSlot, PodDisplayState};
use super::subject::Part;

/// The power state of a machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Power {
    On,
    Off,
    /// Powered on, and about to start its services.
    Starting,
}

/// The status of a Node's Ready condition.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum NodeCondition {
    /// `True`.
    Ready,
    /// `False`: the kubelet reports that it is not ready.
    NotReady,
    /// `Unknown`: the kubelet stopped posting its status.
    Unreachable,
}

impl NodeCondition {
    /// Returns the icon, which nodes share with pods.
    pub const fn display_state(self) -> PodDisplayState {
        match self {
            Self::Ready => PodDisplayState::Ready,
            Self::NotReady => PodDisplayState::NotReady,
            Self::Unreachable => PodDisplayState::Unknown,
        }
    }

    /// Returns the status that `kubectl get nodes` prints.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Ready => "Ready",
            Self::NotReady | Self::Unreachable => "NotReady",
        }
    }
}

/// One owner's part of a [`Bar`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Share {
    /// The owner's color.
    pub slot: OwnerSlot,
    /// The amount, in the bar's unit.
    pub amount: u64,
}

/// A node's resource requests against its allocatable amount.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Bar {
    /// The allocatable amount, in millicores or bytes.
    pub capacity: u64,
    /// The requests, by owner.
    pub shares: Vec<Share>,
}

/// A colored segment of a drawn bar, in percent of the bar's width.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Segment {
    /// The owner's color.
    pub slot: OwnerSlot,
    pub from_percent: f64,
    pub width_percent: f64,
}

impl Bar {
    /// Returns the sum of all requests.
    pub fn used(&self) -> u64 {
        self.shares.iter().map(|share| share.amount).sum()
    }

    /// Returns the requests as a percentage of the capacity; over 100 if overcommitted.
    pub fn percent(&self) -> u64 {
        (self.used() * 100).checked_div(self.capacity).unwrap_or(0)
    }

    /// Returns the segments from left to right, scaled so that they never overflow the bar.
    pub fn segments(&self) -> Vec<Segment> {
        let total = self.capacity.max(self.used()).max(1) as f64;
        let mut from = 0;
        let mut segments = Vec::with_capacity(self.shares.len());
        for share in self.shares.iter().filter(|share| share.amount > 0) {
            segments.push(Segment {
                slot: share.slot,
                from_percent: from as f64 * 100.0 / total,
                width_percent: share.amount as f64 * 100.0 / total,
            });
            from += share.amount;
        }
        segments
    }
}

/// The state of a worker's kubelet, container runtime or kube-proxy.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ComponentState {
    Running,
    /// The machine is booting, or kube-proxy has not synced its rules yet.
    Starting,
    Stopped,
    /// The service exits at startup, and systemd keeps restarting it.
    Failed,
    /// The kubelet runs but cannot renew its Lease.
    NoApi,
    /// The container runtime runs without serving the CRI.
    NoCri,
    /// No kube-proxy container runs on the node.
    NoPod,
    /// A drill hides the state, which would give its fault away.
    Hidden,
}

/// The components that every worker runs.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct NodeComponents {
    /// The systemd service of the container runtime: `containerd`, `crio` or `docker`.
    pub runtime: SmolStr,
    /// The states, in the order of [`Part::WORKER`].
    pub states: [ComponentState; 3],
}

impl NodeComponents {
    /// Returns the state of one of [`Part::WORKER`].
    pub const fn state(&self, part: Part) -> ComponentState {
        match part {
            Part::Runtime => self.states[1],
            Part::Proxy => self.states[2],
            _ => self.states[0],
        }
    }

    /// Returns the name of one of [`Part::WORKER`].
    pub fn name(&self, part: Part) -> SmolStr {
        match part {
            Part::Runtime => self.runtime.clone(),
            _ => SmolStr::new_static(part.program()),
        }
    }
}

/// A worker node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct WorkerView {
    pub name: SmolStr,
    pub power: Power,
    pub condition: NodeCondition,
    /// Whether the machine has a Node object. It has none before it joins.
    pub has_node: bool,
    /// Whether `spec.unschedulable` is set.
    pub cordoned: bool,
    /// The zone that its label names; empty if it has none.
    pub zone: SmolStr,
    /// The taints as `kubectl describe` prints them: `key=value:Effect`.
    pub taints: Vec<SmolStr>,
    /// CPU requests in millicores.
    pub cpu: Bar,
    /// Memory requests in bytes.
    pub memory: Bar,
    /// The node's pod capacity.
    pub pods_max: u32,
    /// `None` in a bare cluster, where one stand-in plays all nodes.
    pub components: Option<NodeComponents>,
}

impl WorkerView {
    /// Returns the STATUS column of `kubectl get nodes`.
    pub const fn status(&self) -> &'static str {
        match (self.condition, self.cordoned) {
            (NodeCondition::Ready, true) => "Ready,SchedulingDisabled",
            (_, true) => "NotReady,SchedulingDisabled",
            (condition, false) => condition.label(),
        }
    }
}

/// The Raft role of an etcd member.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum RaftRole {
    #[default]
    Follower,
    /// Running a pre-vote, without raising its term.
    PreCandidate,
    Candidate,
    Leader,
}

/// The etcd member of a master.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct EtcdView {
    pub role: RaftRole,
    pub term: u64,
    /// The commit index.
    pub commit: u64,
}

/// The leader election state of a component's replica.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Duty {
    /// Holds the lease.
    Active,
    /// Waits for the lease.
    Standby,
}

/// A control plane node. A component that is down is `None`.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct MasterView {
    pub name: SmolStr,
    pub power: Power,
    pub condition: NodeCondition,
    /// Whether it has a Node. Without one, `condition` means nothing.
    pub has_node: bool,
    pub etcd: Option<EtcdView>,
    /// The latest revision that the apiserver has seen.
    pub apiserver: Option<u64>,
    pub scheduler: Option<Duty>,
    pub controllers: Option<Duty>,
    /// Its kubelet and its capacity, if it is a worker too.
    pub as_worker: Option<Box<WorkerView>>,
}

impl MasterView {
    /// Returns whether this master's etcd member is the Raft leader.
    pub fn leads(&self) -> bool {
        (self.etcd.as_ref()).is_some_and(|etcd| etcd.role == RaftRole::Leader)
    }
}

/// The load balancer in front of the apiservers.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct BalancerView {
    /// Each master, and whether its apiserver passed the last health check.
    pub backends: Vec<(SmolStr, bool)>,
}

/// Formats requested and allocatable millicores as cores: `0.75/2`.
pub fn cores_of(used_milli: u64, capacity_milli: u64) -> String {
    let core = |milli: u64| {
        let text = format!("{}.{:02}", milli / 1000, milli % 1000 / 10);
        text.trim_end_matches('0').trim_end_matches('.').to_string()
    };
    format!("{}/{}", core(used_milli), core(capacity_milli))
}

/// Formats requested and allocatable bytes in one unit: `0.7/4Gi`.
pub fn bytes_of(used: u64, capacity: u64) -> String {
    const GI: u64 = 1 << 30;
    if capacity < GI {
        return format!("{}/{}", used >> 20, bytes(capacity));
    }
    let tenths = (used * 10 + GI / 2) / GI;
    let used = match tenths % 10 {
        0 if tenths == 0 && used > 0 => "<0.1".to_owned(),
        0 => (tenths / 10).to_string(),
        rest => format!("{}.{rest}", tenths / 10),
    };
    format!("{used}/{}", bytes(capacity))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bar(capacity: u64, amounts: &[u64]) -> Bar {
        let shares = amounts.iter().zip(0..);
        Bar { capacity, shares: shares.map(|(&amount, slot)| Share { slot, amount }).collect() }
    }

    #[test]
    fn segments_stay_inside_the_bar() {
        let half = bar(2000, &[500, 0, 500]).segments();
        assert_eq!(half.len(), 2);
        assert_eq!((half[1].from_percent, half[1].width_percent), (25.0, 25.0));
        let over = bar(1000, &[1500, 500]).segments();
        let end = over[1].from_percent + over[1].width_percent;
        assert!((end - 100.0).abs() < 1e-9);
        assert!(bar(0, &[]).segments().is_empty());
    }

    #[test]
    fn amounts_are_formatted_compactly() {
        let check = |milli, text| assert_eq!(cores(milli), text);
        check(0, "0");
        check(500, "500m");
        check(1300, "1.3");
        check(2000, "2");
        assert_eq!(bytes(256 << 20), "256Mi");
        assert_eq!(bytes(3 << 29), "1.5Gi");
        assert_eq!(bytes(4 << 30), "4Gi");
    }

    #[test]
    fn pairs_share_a_unit() {
        assert_eq!(cores_of(750, 2000), "0.75/2");
        assert_eq!(cores_of(0, 16_000), "0/16");
        assert_eq!(bytes_of(682 << 20, 4 << 30), "0.7/4Gi");
        assert_eq!(bytes_of(3 << 30, 4 << 30), "3/4Gi");
        assert_eq!(bytes_of(32 << 20, 4 << 30), "<0.1/4Gi");
        assert_eq!(bytes_of(100 << 20, 512 << 20), "100/512Mi");
    }
}
