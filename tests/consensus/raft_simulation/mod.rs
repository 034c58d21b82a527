//! Randomized test of Raft clusters under faults, with every invariant checked after every step.
//!
//! Each run is one cluster whose configuration, network and faults derive from a seed. Messages are
//! dropped, duplicated and reordered; nodes crash between persisting, sending and applying, and
//! lose unsynced writes; partitions form and heal; members are added, demoted and removed. Finally
//! all faults are healed and the cluster must commit a new entry. A failing run prints its seed;
//! `ORRERY_RAFT_SEED=7 cargo test raft_simulation` replays only that run.

mod cluster;
mod member;
mod setup;

use cluster::Cluster;
use orrery_sim::Rng;

use orrery_testkit::seeds;

/// Number of runs in each of the four tests; `ORRERY_RAFT_RUNS` overrides it.
const RUNS: u64 = 500;

/// Random steps per run. One run in `LONG_EVERY` takes `LONG_STEPS` instead, because bugs usually
/// appear either early or only after a long time.
const STEPS: u64 = 300;
const LONG_STEPS: u64 = 3000;
const LONG_EVERY: u64 = 25;

/// The variant of cluster under test. Its `Debug` text is mixed into the random seed.
#[derive(Clone, Copy, Debug)]
struct Kind {
    is_async: bool,
    members_change: bool,
}

fn simulate(kind: Kind) {
    for seed in seeds("RAFT", RUNS) {
        let mut cluster = Cluster::new(kind, Rng::new(seed).split(&format!("{kind:?}")));
        let steps = if seed.is_multiple_of(LONG_EVERY) { LONG_STEPS } else { STEPS };
        let run = (0..steps).try_for_each(|_| cluster.random_step());
        let run = run.and_then(|()| cluster.settle());
        if let Err(problem) = run {
            panic!("{kind:?}, ORRERY_RAFT_SEED={seed}: {problem}\n{cluster}");
        }
    }
}

#[test]
fn with_ready_and_advance() {
    simulate(Kind { is_async: false, members_change: false });
}

#[test]
fn with_asynchronous_storage() {
    simulate(Kind { is_async: true, members_change: false });
}

#[test]
fn with_changing_members() {
    simulate(Kind { is_async: false, members_change: true });
}

#[test]
fn with_changing_members_and_asynchronous_storage() {
    simulate(Kind { is_async: true, members_change: true });
}
