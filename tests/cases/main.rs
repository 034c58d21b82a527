//! Tests that are listed at run time: one for each scenario and recording, and those that need
//! third-party data or another program.
//!
//! Invariant: a test that cannot run is reported as ignored, with what would enable it.

mod applications;
mod calls;
mod conformance;
#[path = "../engine/helpers.rs"]
mod helpers;
mod manifest_conformance;
mod manifests;
mod openapi;
mod raft_conform;
mod real_clients;
mod scenarios;
mod stress;
#[expect(dead_code, reason = "the tests over plain sockets use the rest")]
#[path = "../engine/serve/test_server.rs"]
mod test_server;
mod trials;
mod tutorials;

use std::process::ExitCode;

use libtest_mimic::{Arguments, Trial};
use orrery::sim::SharedSort;

/// The command's allocator, with which a simulation runs faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let suites = [
        applications::trials(),
        calls::trials(),
        conformance::trials(),
        manifest_conformance::trials(),
        manifests::trials(),
        openapi::trials(),
        raft_conform::trials(),
        real_clients::trials(),
        scenarios::trials(),
        stress::trials(),
        tutorials::trials(),
    ];
    let mut trials: Vec<Trial> = suites.into_iter().flatten().collect();
    // `cargo xtask test` times the tests by this order, which is also the standard harness's.
    trials.shared_sort_by(|a, b| a.name().cmp(b.name()));
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}
