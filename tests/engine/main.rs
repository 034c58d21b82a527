//! Native integration tests of the whole engine, through its public API.

mod architecture;
mod at_rest;
mod bootstrap;
#[cfg(feature = "cli")]
mod cli;
mod cloud_simulation;
mod cluster_simulation;
mod constant;
mod course;
mod documents;
mod drafts;
mod drills;
mod event_order;
mod faults;
mod frozen;
mod fuzz;
mod fuzz_parsers;
mod grading;
mod helpers;
mod installed_simulation;
mod kubeadm;
mod links;
mod manifest;
mod manual;
mod manual_limits;
mod manual_renamed;
mod mistakes;
mod network_conformance;
mod network_simulation;
mod notice;
mod options;
mod raft_answers;
mod readme;
mod replay;
mod scheduler_conform;
#[cfg(feature = "serve")]
mod serve;
mod sessions;
mod stored;
mod stress;
mod tidy;
mod traffic;
mod wasm_cases;

/// The command's allocator, with which a simulation runs faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
