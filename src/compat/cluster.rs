//! Clusters, the commands that act on them, and sessions that can be rewound and replayed.

pub use orrery_cluster::*;

/// The components of a cluster.
#[deprecated(note = "use `orrery::etcd`, `orrery::kubelet` and so on")]
pub mod rooms {
    pub use crate::{
        addons, apiserver, cloud, cni, controllers, dns, etcd, kubelet, machines, manifest,
        network, proxy, scheduler, terminal,
    };
}

// Aliases for the names of earlier releases. A module below shadows the re-exported one.

#[deprecated(note = "renamed to `DrillAction`")]
pub use orrery_cluster::DrillAction as DrillDeed;

#[deprecated(note = "renamed to `IssuedCommand`")]
pub type Given = IssuedCommand;

#[deprecated(note = "renamed to `StepSize`")]
pub use orrery_cluster::StepSize as Grain;

#[deprecated(note = "renamed to `ExternalEvent`")]
pub type Heard = ExternalEvent;

#[deprecated(note = "renamed to `MemberAction`")]
pub use orrery_cluster::MemberAction as MemberDeed;

#[deprecated(note = "renamed to `MessageAction`")]
pub use orrery_cluster::MessageAction as MessageDeed;

#[deprecated(note = "renamed to `Topology`")]
pub type Places = Topology;

#[deprecated(note = "renamed to `PayloadSummary`")]
pub use orrery_cluster::PayloadSummary as Said;

#[deprecated(note = "renamed to `CallError`")]
pub use orrery_cluster::CallError as Trouble;

#[deprecated(note = "renamed to `ExternalPayload`")]
pub use orrery_cluster::ExternalPayload as Word;
