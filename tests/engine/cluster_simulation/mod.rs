//! Randomized test of whole clusters under commands and faults, with invariants checked throughout.
//!
//! Each run is one cluster driven by a seed: Deployments are created, scaled, rolled and deleted,
//! pods are deleted or exit, hosts lose power, processes stop and links are cut. Finally all faults
//! are healed and the cluster must converge to its desired state. At rest, healthy or not, its rate
//! of events must be bounded. A failing run prints its seed; `ORRERY_CLUSTER_SEED=7 cargo test
//! cluster_simulation` replays only that run. In `liveness`, the faults stay.

mod generator;
mod invariants;
mod liveness;
mod simulation;

use orrery::cluster::Style;
use simulation::{CheckResult, Simulation};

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

fn simulate_lasting_faults(runs: u64, run: fn(&mut Simulation) -> CheckResult) {
    for seed in seeds("LIVENESS", runs) {
        let mut sim = Simulation::serving(seed).unwrap();
        if let Err(problem) = run(&mut sim) {
            panic!("ORRERY_LIVENESS_SEED={seed}: {problem}\n{sim}");
        }
    }
}

#[test]
fn lasting_faults_of_a_minority_cost_no_worker_and_no_pod() {
    simulate_lasting_faults(12, Simulation::survive_minority);
}

#[test]
fn pods_serve_without_a_majority_and_all_recovers_with_it() {
    simulate_lasting_faults(4, Simulation::survive_majority);
}

#[test]
fn kubeadm_clusters_converge() {
    simulate(Style::Kubeadm);
}

#[test]
fn bare_clusters_converge() {
    simulate(Style::Bare);
}
