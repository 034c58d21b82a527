//! The close-up of a component: what it did last, and how it stands at the moment shown.
//!
//! Each module has the contents of one close-up.

mod apiserver;
mod controller;
mod diagram;
mod etcd;
mod kubelet;
pub mod machines;
mod nodes;
pub mod objects;
mod rollout;
mod scheduler;
pub mod sequence;
mod telemetry;
pub mod timeline;

use orrery_bundle::picture::COMPONENT_PREFIX as PREFIX;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::subject::{Location, ObjectId, Part};

pub use apiserver::{Effect, Request};
pub use controller::{ControlLoop, Count, Round};
pub use diagram::{Diagram, DiagramKind, Presence, is_named};
pub use etcd::{Database, KeyChange, KeyRow, KeyValue, Transfer, TransferKind};
pub use kubelet::{ContainerMark, Phase, PhaseKind, PodStart};
pub use nodes::{Heartbeats, Link, PodRecord, WatchedNode};
pub use orrery_bundle::picture::CONTROLLERS;
pub use rollout::{Census, ReplicaSet, RollingPod, Rollout};
pub use scheduler::{Candidate, Obstacle, Placement, Reservation};
pub use telemetry::{Reading, Signal, Telemetry};

/// A component that has a close-up. One close-up stands for all of its replicas.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Component {
    Apiserver,
    Scheduler,
    /// The controller of this object. Without a name, the object is the one of its kind on which
    /// the controller worked last.
    Controller(ObjectId),
    NodeController,
    Etcd,
    /// The kubelet of this node. Without a name, it is the one that got a pod last.
    Kubelet(SmolStr),
    /// The programs through which logs and metrics reach kubectl.
    Telemetry,
    /// No component, but a diagram of what several of them do.
    Diagram(Diagram),
}

impl Component {
    /// Returns the controller of a kind of object.
    pub fn controller(kind: &str) -> Self {
        Self::Controller(ObjectId::new(kind, "", ""))
    }

    /// Returns the controller that keeps an object, if that has a close-up.
    pub fn of_object(id: &ObjectId) -> Option<Self> {
        CONTROLLERS.iter().any(|(_, kind)| id.kind == *kind).then(|| Self::Controller(id.clone()))
    }

    /// Returns the close-up that a place on the map opens.
    pub fn at(location: &Location) -> Option<Self> {
        let Location::Part(host, part) = location else { return None };
        match part {
            Part::Apiserver => Some(Self::Apiserver),
            Part::Scheduler => Some(Self::Scheduler),
            Part::Controllers => Some(Self::controller("ReplicaSet")),
            Part::Etcd => Some(Self::Etcd),
            Part::Kubelet | Part::Runtime => Some(Self::Kubelet(host.clone())),
            Part::Proxy | Part::Host => None,
        }
    }

    /// Returns the component that a value of `zoom` names.
    pub fn named(zoom: &str) -> Option<Self> {
        let Some(name) = zoom.strip_prefix(PREFIX) else {
            return Diagram::named(zoom).map(Self::Diagram);
        };
        let (name, subject) = name.split_once('/').unwrap_or((name, ""));
        let (namespace, object) = subject.split_once('/').unwrap_or_default();
        let kind = CONTROLLERS.iter().find(|(own, _)| *own == name).map_or("", |(_, kind)| kind);
        let all = [
            Self::Apiserver,
            Self::Scheduler,
            Self::Controller(ObjectId::new(kind, namespace, object)),
            Self::NodeController,
            Self::Etcd,
            Self::Kubelet(subject.into()),
            Self::Telemetry,
        ];
        all.into_iter().find(|it| !name.is_empty() && it.name() == zoom)
    }

    /// Returns the value of `zoom` that opens it.
    pub fn name(&self) -> String {
        let name = match self {
            Self::Apiserver => "api-server",
            Self::Scheduler => "scheduler",
            Self::Controller(id) => {
                let mut all = CONTROLLERS.iter();
                all.find(|(_, kind)| id.kind == *kind).map_or("", |(name, _)| name)
            }
            Self::NodeController => "node-controller",
            Self::Etcd => "etcd",
            Self::Kubelet(_) => "kubelet",
            Self::Telemetry => "telemetry",
            Self::Diagram(diagram) => return diagram.name(),
        };
        match self {
            Self::Kubelet(node) if !node.is_empty() => format!("{PREFIX}{name}/{node}"),
            Self::Controller(id) if !id.name.is_empty() => {
                format!("{PREFIX}{name}/{}/{}", id.namespace, id.name)
            }
            _ => format!("{PREFIX}{name}"),
        }
    }

    /// Returns the program that it is, or that it runs in.
    pub const fn part(&self) -> Part {
        match self {
            Self::Apiserver => Part::Apiserver,
            Self::Scheduler => Part::Scheduler,
            Self::Controller(_) | Self::NodeController => Part::Controllers,
            Self::Etcd => Part::Etcd,
            Self::Kubelet(_) | Self::Telemetry => Part::Kubelet,
            Self::Diagram(_) => Part::Host,
        }
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ComponentView {
    pub component: Component,
    /// Whether a replica runs, and leads if it needs a lease.
    pub is_working: bool,
    /// The latest record that it shows. The picture moves whenever this changes.
    pub record: u64,
    pub inside: Inside,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Inside {
    /// The component has had nothing to do for the user yet.
    Idle,
    Apiserver(Request),
    Scheduler(Placement),
    Controller(ControlLoop),
    Deployment(Rollout),
    Nodes(Heartbeats),
    Etcd(Database),
    Kubelet(PodStart),
    Telemetry(Telemetry),
    Timeline(timeline::Timeline),
    Sequence(sequence::Sequence),
    Objects(objects::ObjectGraph),
    Machines(machines::Machines),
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

#[cfg(test)]
mod tests {
    use orrery_bundle::picture::{COMPONENTS, is_unknown_component};

    use super::*;

    #[test]
    fn each_name_opens_its_component() {
        let controllers = CONTROLLERS.map(|(name, _)| name);
        let named = ["kubelet/node-2", "job-controller/default/pi"];
        for name in COMPONENTS.iter().chain(&controllers).chain(&named) {
            let zoom = format!("{PREFIX}{name}");
            assert!(!is_unknown_component(&zoom), "{zoom}");
            assert_eq!(Component::named(&zoom).map(|it| it.name()), Some(zoom));
        }
        for name in ["", "proxy", "kubelet/", "etcd/a", "job-controller/pi"] {
            let zoom = format!("{PREFIX}{name}");
            assert!(is_unknown_component(&zoom), "{zoom}");
            assert_eq!(Component::named(&zoom), None, "{zoom}");
        }
    }
}
