//! A pod, as its kubelet builds it up.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::Progress;
use crate::pod::OwnerSlot;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PodStart {
    pub node: SmolStr,
    pub pod: SmolStr,
    pub slot: OwnerSlot,
    pub address: SmolStr,
    /// The volumes that its manifest declares.
    pub volumes: Vec<SmolStr>,
    /// Its first containers, in the order of their start.
    pub containers: Vec<ContainerMark>,
    pub more_containers: usize,
    pub phases: Vec<Phase>,
    /// Its STATUS, as the API server has it.
    pub status: SmolStr,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ContainerMark {
    pub name: SmolStr,
    /// Whether it must complete before the next one starts.
    pub is_init: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Phase {
    pub kind: PhaseKind,
    pub progress: Progress,
    /// Its image, or why it waits or has failed, in the words of Kubernetes.
    pub detail: SmolStr,
    /// Its beginning and end, from the pod's arrival. One that is not over ends at present.
    pub from: Duration,
    pub to: Duration,
}

/// The kind of a phase. A number is the index of a container.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum PhaseKind {
    Admit,
    Mount,
    Sandbox,
    Pull(usize),
    /// An init container runs to its end, and another starts.
    Run(usize),
    /// Its startup probe and its readiness probe.
    Probe(usize),
    Report,
}
