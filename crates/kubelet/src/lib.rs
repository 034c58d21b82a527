//! The node agent, and the pretend container runtime it runs pods with.
//!
//! Models cmd/kubelet and pkg/kubelet of Kubernetes v1.36.
//!
//! ```text
//!   apiserver ──▶ Kubelet (agent) ──┬─▶ NodeAgent (node): registering, heartbeats, status
//!                                   └─▶ PodWorker (worker), one a pod
//!                                         sync    passes: look, decide (actions), act
//!                                         start   back-off, image, create, start
//!                                         stop    grace, sidecars, sandbox
//!                                         report  status to the API
//!                                         probe   startup, liveness, readiness
//!                                  Server (server): logs, exec, ports, when apiservers ask
//!                     Host (host): what they share ──▶ cri::Runtime ──▶ workload ──▶ programs
//! ```
//!
//! Bare clusters have no kubelets but [`StandIns`], which play all nodes at once.
//!
//! Invariant: what runs on a machine is kept by its [`cri::Runtime`] alone; a kubelet can be
//! dropped at any moment and another one made from the same runtime goes on where it was.

mod actions;
mod admission;
mod agent;
mod backoff;
mod calling;
mod claims;
mod config;
mod container;
pub mod cri;
mod drivers;
mod emptying;
mod entering;
mod eviction;
mod former;
mod given;
mod growth;
mod hooks;
mod host;
mod input;
mod inventory;
mod lookups;
mod message;
mod mirrors;
mod node;
mod node_status;
mod oom;
mod pass;
mod phase;
mod pressure;
mod probe;
mod probing;
mod record;
mod report;
mod resize;
mod resolv_conf;
mod server;
pub mod standin;
mod start;
mod static_pods;
mod status;
mod stop;
mod surroundings;
mod sync;
mod text;
mod turns;
mod worker;

pub use agent::Kubelet;
pub use backoff::Waits;
pub use calling::{Call, Calls};
pub use config::{Config, Costs};
pub use input::Input;
pub use inventory::Seen;
pub use message::Timer;
pub use orrery_api::rpc::Message;
pub use orrery_workload as workload;
pub use probe::ProbeKind;
pub use record::{About, ContainerRecord, NodeRecord, PodRecord, Record};
pub use server::stats::Used;
pub use standin::StandIns;
pub use turns::Turn;
pub use workload::{Disk, Untouched};

#[cfg(test)]
mod tests;
