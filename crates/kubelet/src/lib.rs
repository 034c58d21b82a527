//! The kubelet and the simulated container runtime that runs its pods.
//!
//! Models cmd/kubelet and pkg/kubelet of Kubernetes v1.36.
//!
//! ```text
//!   apiserver ──▶ Kubelet (sync_loop) ─┬─▶ NodeAgent (node): registration, heartbeats, status
//!                                      └─▶ PodWorker (worker), one per pod
//!                                            sync            observe, compute actions, act
//!                                            start           back-off, image, create, start
//!                                            stop            grace period, sidecars, sandbox
//!                                            status_manager  status to the API
//!                                            probe           startup, liveness, readiness
//!                                     Server (server): logs, exec and ports for apiservers
//!                    Host (host): shared state ──▶ cri::Runtime ──▶ workload ──▶ programs
//! ```
//!
//! Bare clusters have no kubelets; [`StandIns`] fakes all their nodes at once.
//!
//! Invariant: only [`cri::Runtime`] holds what runs on a machine. A kubelet can be dropped at any
//! time, and a new one created from the same runtime resumes its work.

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
