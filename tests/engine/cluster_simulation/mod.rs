//! Randomized test of whole clusters under commands and faults, with invariants checked throughout.
//!
//! Each run is one cluster driven by a seed: Deployments are created, scaled, rolled and deleted,
//! pods are deleted or exit, hosts lose power, processes stop and links are cut. Finally all faults
//! are healed and the cluster must converge to its desired state. At rest, healthy or not, its rate
//! of events must be bounded. A failing run prints its seed; `ORRERY_CLUSTER_SEED=7 cargo test
//! cluster_simulation` replays only that run.

mod generator;
mod invariants;
mod simulation;

use orrery::cluster::Style;
use simulation::Simulation;

use orrery_testkit::seeds;

/// Number of runs per cluster style; `ORRERY_CLUSTER_RUNS` overrides it.
const RUNS: u64 = 4;

fn simulate(style: Style) {
    for seed in seeds("CLUSTER", RUNS) {
        let mut sim = Simulation::new(style, seed);
        if let Err(problem) = sim.run() {
            panic!("{style:?}, ORRERY_CLUSTER_SEED={seed}: {problem}\n{sim}");
        }
    }
}

#[test]
fn kubeadm_clusters_converge() {
    simulate(Style::Kubeadm);
}

#[test]
fn bare_clusters_converge() {
    simulate(Style::Bare);
}
