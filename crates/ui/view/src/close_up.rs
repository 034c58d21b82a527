//! The close-up of a component: what it is doing at the moment shown.

use std::time::Duration;

use orrery_bundle::picture::COMPONENT_PREFIX as PREFIX;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::inspector::Decision;
use crate::subject::{Location, ObjectId, Part};

/// A component that has a close-up. One close-up stands for all of its replicas.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Component {
    Apiserver,
    Scheduler,
    ReplicaSetController,
    NodeController,
    Etcd,
    /// The kubelet of this node. Without a name, it is the one that got a pod last.
    Kubelet(SmolStr),
}

impl Component {
    /// Returns the close-up that a place on the map opens.
    pub fn at(location: &Location) -> Option<Self> {
        let Location::Part(host, part) = location else { return None };
        match part {
            Part::Apiserver => Some(Self::Apiserver),
            Part::Scheduler => Some(Self::Scheduler),
            Part::Controllers => Some(Self::ReplicaSetController),
            Part::Etcd => Some(Self::Etcd),
            Part::Kubelet | Part::Runtime => Some(Self::Kubelet(host.clone())),
            Part::Proxy | Part::Host => None,
        }
    }

    /// Returns the component that a value of `zoom` names.
    pub fn named(zoom: &str) -> Option<Self> {
        let name = zoom.strip_prefix(PREFIX)?;
        let all = [
            Self::Apiserver,
            Self::Scheduler,
            Self::ReplicaSetController,
            Self::NodeController,
            Self::Etcd,
            Self::Kubelet(name.strip_prefix("kubelet/").unwrap_or_default().into()),
        ];
        all.into_iter().find(|it| it.name() == zoom)
    }

    /// Returns the value of `zoom` that opens it.
    pub fn name(&self) -> String {
        let name = match self {
            Self::Apiserver => "api-server",
            Self::Scheduler => "scheduler",
            Self::ReplicaSetController => "replicaset-controller",
            Self::NodeController => "node-controller",
            Self::Etcd => "etcd",
            Self::Kubelet(node) if node.is_empty() => "kubelet",
            Self::Kubelet(node) => return format!("{PREFIX}kubelet/{node}"),
        };
        format!("{PREFIX}{name}")
    }

    /// Returns the program that it is, or that it runs in.
    pub const fn part(&self) -> Part {
        match self {
            Self::Apiserver => Part::Apiserver,
            Self::Scheduler => Part::Scheduler,
            Self::ReplicaSetController | Self::NodeController => Part::Controllers,
            Self::Etcd => Part::Etcd,
            Self::Kubelet(_) => Part::Kubelet,
        }
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ComponentView {
    pub component: Component,
    /// Whether a replica runs, and leads if it needs a lease.
    pub is_working: bool,
    pub inside: Inside,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Inside {
    Apiserver(Option<Request>, Vec<Watcher>),
    Scheduler(Queue, Option<Placement>),
    ReplicaSet(Option<Replicas>),
    Nodes(Heartbeats),
    Etcd(Option<Database>),
    /// The node, and the pod that it got last.
    Kubelet(SmolStr, Option<PodStart>),
}

/// How far something has come in one stage.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Progress {
    NotReached,
    Running,
    Passed,
    Failed,
    /// The stage does not apply.
    Skipped,
    /// The records do not tell.
    Unknown,
}

/// The request that a user's latest command was about.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Request {
    pub user: SmolStr,
    /// The verb and its object, such as `create pod web`.
    pub action: SmolStr,
    /// Authentication, authorization, mutating admission, validation and validating admission.
    pub gates: [Progress; 5],
    /// The admission plugins that changed the object.
    pub changed_by: Vec<SmolStr>,
    pub effect: Effect,
    /// The status of the response, once that has arrived.
    pub code: Option<u16>,
    /// The server's message, if it refused.
    pub message: SmolStr,
}

/// What became of a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Effect {
    /// The write has neither been stored nor answered.
    UnderWay,
    Read,
    /// etcd stored it at this revision.
    Stored(u64),
    /// The write was accepted, and etcd stored nothing.
    Unchanged,
    Failed,
    /// The write failed after it was sent to etcd, which may have stored it or may yet do so.
    Uncertain,
}

/// The open watches of one kind of client.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Watcher {
    /// `Host` stands for all clients that are no component.
    pub part: Part,
    pub watches: u32,
    /// Whether it watches the kind that the request stored.
    pub is_concerned: bool,
}

/// The pods that wait in the scheduler.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Queue {
    /// The number of pods that are active, backing off and unschedulable.
    pub counts: [u32; 3],
}

/// The scheduler's latest decision about a user's pod.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Placement {
    pub pod: SmolStr,
    pub evaluated: u32,
    pub feasible: u32,
    pub decision: Decision,
}

/// The ReplicaSet on which the controller worked last.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Replicas {
    pub owner: ObjectId,
    pub wanted: u32,
    /// The number of its pods that have neither ended nor been deleted.
    pub present: u32,
    /// The first of them, and whether each is ready.
    pub pods: Vec<(SmolStr, bool)>,
    /// When it last chose to create pods, or to delete them if the number is negative.
    pub last_action: Option<(Duration, i64)>,
}

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Heartbeats {
    /// The seconds of silence after which a node is no longer Ready; 0 without a controller.
    pub grace: u64,
    /// The first nodes. Those in trouble are never left out for others.
    pub nodes: Vec<Heartbeat>,
    pub total: u32,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Heartbeat {
    pub node: SmolStr,
    /// The seconds since its Lease was renewed.
    pub silence: Option<u64>,
    pub is_ready: bool,
    /// The seconds until the first of its pods stops tolerating its taint.
    pub eviction: Option<u64>,
    /// The number of pods that terminate on it while it is tainted.
    pub evicted: u32,
}

/// The data of the etcd member that is furthest ahead.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Database {
    pub revision: u64,
    pub keys: u32,
    pub bytes: u64,
    pub quota: u64,
    pub alarms: Vec<SmolStr>,
    /// The latest writes of other keys than Leases and Events, newest first.
    pub writes: Vec<KeyWrite>,
    /// Each running member, and whether it leads.
    pub members: Vec<(SmolStr, bool)>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct KeyWrite {
    pub revision: u64,
    pub key: SmolStr,
    pub change: KeyChange,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum KeyChange {
    Created,
    Updated,
    Deleted,
}

/// A pod's way through a kubelet.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PodStart {
    pub pod: SmolStr,
    /// Accepting the pod, its volumes, its sandbox and network, its images, its containers, and
    /// the status that the API server has. Each has a value or a message of Kubernetes.
    pub stages: [(Progress, SmolStr); 6],
}

#[cfg(test)]
mod tests {
    use orrery_bundle::picture::COMPONENTS;

    use super::*;

    #[test]
    fn each_name_opens_its_component() {
        for name in COMPONENTS.iter().chain(&["kubelet/node-2"]) {
            let zoom = format!("{PREFIX}{name}");
            assert_eq!(Component::named(&zoom).map(|it| it.name()), Some(zoom));
        }
        for other in ["etcd", "component:", "component:proxy", "component:kubelet/"] {
            assert_eq!(Component::named(other), None, "{other}");
        }
    }
}
