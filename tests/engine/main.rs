//! Native integration tests of the whole engine, through its public API.

mod applications;
mod bootstrap;
mod cloud_simulation;
mod cluster_simulation;
mod conformance;
mod constant;
mod course;
mod documents;
mod drills;
mod etcd_simulation;
mod faults;
mod fuzz;
mod fuzz_parsers;
mod helpers;
mod installed_simulation;
mod known_failures;
mod links;
mod manifest;
mod manifest_conformance;
mod manual;
mod manual_limits;
mod network_conformance;
mod network_simulation;
mod raft_conform;
mod raft_differential;
mod raft_simulation;
mod replay;
mod scenarios;
mod scheduler_conform;
mod seeds;
#[cfg(feature = "serve")]
mod serve;
mod sessions;
mod tidy;
mod traffic;
mod wasm_cases;
