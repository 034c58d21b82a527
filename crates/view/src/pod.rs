//! The view model of a pod: its owner, node and status.
//!
//! Models the STATUS column of `kubectl get pods` (pkg/printers/internalversion/printers.go
//! printPod): `status` is that column's text, and `look` the icon and color that the page gives it.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::order;
use super::subject::{ObjectId, Subject};

/// A pod's UID, which distinguishes successive pods of the same name.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct PodId(pub SmolStr);

/// The seven display states of a pod. Each has its own icon, so color is never the only cue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum PodLook {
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

impl PodLook {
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
            init if init.starts_with("Init:") && !init.contains("Error") => Self::Waiting,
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
    pub look: PodLook,
    /// The text of the STATUS column.
    pub status: SmolStr,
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
}

impl PodView {
    /// Returns the pod's object ID.
    pub fn object(&self) -> ObjectId {
        ObjectId::pod(&self.namespace, &self.name)
    }

    /// Returns whether the pod is in `kube-system`, which the map omits as `kubectl get pods` does.
    pub fn is_of_system(&self) -> bool {
        self.namespace == "kube-system"
    }

    /// Returns the subject that a click selects.
    pub fn subject(&self) -> Subject {
        self.object().into()
    }

    /// Returns the status shortened to about a dozen characters, for a tile. The accessible name
    /// and the tooltip keep the full status.
    pub fn word(&self) -> SmolStr {
        if self.look == PodLook::NotReady {
            return "Not ready".into();
        }
        match self.status.as_str() {
            "ContainerCreating" => "Creating".into(),
            "PodInitializing" => "Initializing".into(),
            "CrashLoopBackOff" => "CrashLoop".into(),
            "ImagePullBackOff" => "ImagePull".into(),
            "InvalidImageName" => "BadImage".into(),
            "ErrImagePull" => "ErrImage".into(),
            "CreateContainerConfigError" => "ConfigError".into(),
            "SchedulingGated" => "Gated".into(),
            _ => self.status.clone(),
        }
    }
}

/// Counts pods by display state, in the order of [`PodDisplayState::ALL`], omitting zeros.
pub fn count_looks<'a>(pods: impl Iterator<Item = &'a PodView>) -> Vec<(PodLook, usize)> {
    let mut counts = [0usize; PodLook::ALL.len()];
    for pod in pods {
        counts[pod.look as usize] += 1;
    }
    PodLook::ALL.into_iter().zip(counts).filter(|&(_, count)| count > 0).collect()
}

/// Returns at most `max` of the counts: ready pods first, then the worst states.
pub fn telling_looks(counts: &[(PodLook, usize)], max: usize) -> Vec<(PodLook, usize)> {
    const WORST_FIRST: [PodLook; 7] = [
        PodLook::Ready,
        PodLook::Failed,
        PodLook::Unknown,
        PodLook::NotReady,
        PodLook::Waiting,
        PodLook::Terminating,
        PodLook::Succeeded,
    ];
    let of = |look: PodLook| counts.iter().find(|(other, _)| *other == look).copied();
    WORST_FIRST.into_iter().filter_map(of).take(max).collect()
}

/// Returns the three most frequent scheduling messages, each with its count if it repeats.
pub fn reasons(messages: impl Iterator<Item = SmolStr>) -> Vec<String> {
    let mut counts: Vec<(SmolStr, usize)> = Vec::new();
    for message in messages.filter(|message| !message.is_empty()) {
        match counts.iter_mut().find(|(other, _)| *other == message) {
            Some((_, count)) => *count += 1,
            None => counts.push((message, 1)),
        }
    }
    order::sort_by_key(&mut counts, |(_, count)| usize::MAX - count);
    let line = |(message, count): &(SmolStr, usize)| match count {
        1 => message.to_string(),
        count => format!("{message} (×{count})"),
    };
    counts.iter().take(3).map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_status_has_a_look() {
        let check = |status, ready, look| assert_eq!(PodLook::from_status(status, ready), look);
        check("Running", true, PodLook::Ready);
        check("Running", false, PodLook::NotReady);
        check("ContainerCreating", false, PodLook::Waiting);
        check("Init:0/2", false, PodLook::Waiting);
        check("Init:Error", false, PodLook::Failed);
        check("CrashLoopBackOff", false, PodLook::Failed);
        check("Completed", false, PodLook::Succeeded);
        check("Terminating", true, PodLook::Terminating);
        check("Unknown", true, PodLook::Unknown);
    }

    #[test]
    fn looks_are_numbered_in_the_order_of_the_list() {
        for (index, look) in PodLook::ALL.into_iter().enumerate() {
            assert_eq!(look as usize, index);
        }
    }

    #[test]
    fn the_ready_and_the_worst_are_told() {
        let counts = [(PodLook::Ready, 4), (PodLook::Waiting, 1), (PodLook::Failed, 2)];
        let told = telling_looks(&counts, 2);
        assert_eq!(told, [(PodLook::Ready, 4), (PodLook::Failed, 2)]);
    }

    #[test]
    fn the_most_frequent_reason_comes_first() {
        let messages = ["a", "b", "b", "", "c", "d"].into_iter().map(SmolStr::from);
        assert_eq!(reasons(messages), ["b (×2)", "a", "c"]);
    }
}
