//! The view model of a pod: its owner, node and status.
//!
//! Models the STATUS column of `kubectl get pods` (pkg/printers/internalversion/printers.go
//! printPod): `status` is that column's text, and `look` the icon and color that the page gives it.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::subject::{ObjectId, Subject, is_system};

/// A pod's UID, which distinguishes successive pods of the same name.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct PodId(pub SmolStr);

/// The seven display states of a pod. Each has its own icon, so color is never the only cue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum PodDisplayState {
    /// Running and ready: a full disc.
    Ready,
    /// Running but not ready: a half disc.
    NotReady,
    /// Not running yet: a dashed ring.
    Waiting,
    /// Failed or crash looping: a cross in a square.
    Failed,
    /// Completed successfully: a check mark.
    Succeeded,
    /// Being deleted: a hollow ring.
    Terminating,
    /// On an unreachable node: a question mark in a diamond.
    Unknown,
}

impl PodDisplayState {
    /// Returns whether a kubelet reports this state. The control plane marks a pod as terminating.
    pub fn is_from_kubelet(self) -> bool {
        self != Self::Terminating
    }

    /// All states, best first: the order in which counts are listed.
    pub const ALL: [Self; 7] = [
        Self::Ready,
        Self::NotReady,
        Self::Waiting,
        Self::Failed,
        Self::Succeeded,
        Self::Terminating,
        Self::Unknown,
    ];

    /// Maps the status that `kubectl get pods` prints to a display state.
    ///
    /// `ready` is whether all of the pod's containers are ready.
    pub fn from_status(status: &str, ready: bool) -> Self {
        match status {
            "Running" if ready => Self::Ready,
            "Running" => Self::NotReady,
            "Succeeded" | "Completed" => Self::Succeeded,
            "Terminating" => Self::Terminating,
            "Unknown" | "NodeLost" => Self::Unknown,
            "Pending" | "ContainerCreating" | "PodInitializing" | "SchedulingGated" => {
                Self::Waiting
            }
            // `Init:1/2` counts finished init containers; any other suffix is a failure.
            init if init.starts_with("Init:") && init.contains('/') => Self::Waiting,
            _ => Self::Failed,
        }
    }

    /// Returns the name of the icon and color: `ready`, `not-ready`, …
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::NotReady => "not-ready",
            Self::Waiting => "waiting",
            Self::Failed => "failed",
            Self::Succeeded => "succeeded",
            Self::Terminating => "terminating",
            Self::Unknown => "unknown",
        }
    }
}

/// The index of an owner color; see [`super::owners`].
pub type OwnerSlot = u8;

/// A pod's top-level owner: the Deployment, not its ReplicaSet.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Owner {
    /// The root of the owner chain, or the pod itself if it has no owner.
    pub id: ObjectId,
    /// The owner's color.
    pub slot: OwnerSlot,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PodView {
    pub id: PodId,
    pub namespace: SmolStr,
    pub name: SmolStr,
    pub owner: Owner,
    /// The controller owner: the ReplicaSet, for a Deployment's pod.
    pub controller: Option<ObjectId>,
    /// The node that the pod is bound to; `None` if unscheduled.
    pub node: Option<SmolStr>,
    /// The display state.
    pub look: PodDisplayState,
    /// The text of the STATUS column.
    pub status: SmolStr,
    /// The pod's IP address; empty until it has one.
    pub ip: SmolStr,
    /// The ready and total container counts.
    pub ready: (u16, u16),
    /// The restart count, summed over the containers.
    pub restarts: u32,
    /// The message of the `PodScheduled` condition, or empty.
    pub message: SmolStr,
    /// CPU requests in millicores.
    pub cpu_milli: u64,
    /// Memory requests in bytes.
    pub memory_bytes: u64,
    /// Whether it has the annotation that *Crash a workload* sets.
    pub is_made_to_crash: bool,
    /// Whether its node is silent, so that the status may be out of date.
    pub is_last_reported: bool,
    /// Whether the name is its `generateName` and five random characters.
    #[doc(hidden)]
    pub has_generated_name: bool,
}

impl PodView {
    /// Returns the pod's object ID.
    pub fn object(&self) -> ObjectId {
        ObjectId::pod(&self.namespace, &self.name)
    }

    /// Returns whether the pod is part of the cluster itself. The map shows these on request.
    pub fn is_system(&self) -> bool {
        is_system(&self.namespace, &self.name)
    }

    /// Returns the random end of a generated name, and any other name whole.
    pub fn short_name(&self) -> &str {
        let end = self.name.get(self.name.len().saturating_sub(5)..);
        end.filter(|_| self.has_generated_name).unwrap_or(&self.name)
    }

    /// Returns the subject that a click selects.
    pub fn subject(&self) -> Subject {
        self.object().into()
    }

    /// Returns the status for a tile: the STATUS column, and the READY column of a running pod
    /// whose containers are not all ready.
    pub fn short_status(&self) -> SmolStr {
        match self.ready {
            (ready, all) if self.look == PodDisplayState::NotReady && ready < all => {
                smol_str::format_smolstr!("{} {ready}/{all}", self.status)
            }
            _ => self.status.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_status_has_a_display_state() {
        let check =
            |status, ready, state| assert_eq!(PodDisplayState::from_status(status, ready), state);
        check("Running", true, PodDisplayState::Ready);
        check("Running", false, PodDisplayState::NotReady);
        check("ContainerCreating", false, PodDisplayState::Waiting);
        check("Init:0/2", false, PodDisplayState::Waiting);
        check("Init:Error", false, PodDisplayState::Failed);
        check("Init:CrashLoopBackOff", false, PodDisplayState::Failed);
        check("Init:ImagePullBackOff", false, PodDisplayState::Failed);
        check("CrashLoopBackOff", false, PodDisplayState::Failed);
        check("Completed", false, PodDisplayState::Succeeded);
        check("Terminating", true, PodDisplayState::Terminating);
        check("Unknown", true, PodDisplayState::Unknown);
    }
}
