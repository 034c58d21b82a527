//! Randomized test of etcd members with clients and watchers under faults.
//!
//! Each run is one cluster driven by a seed. Messages are dropped, duplicated and delayed. Members
//! crash between persisting, sending and applying; they are paused, partitioned, removed, replaced
//! and promoted, and their disks fill up. Meanwhile clients put, get and compare-and-swap, watchers
//! stream events, history is compacted and leases expire.
//!
//! Raft's invariants are checked after every event. Finally all faults are healed: members must
//! hold the same data, no leased key may remain, the client history must be linearizable, and
//! watchers must have received every event once and in order. A failing run prints its seed;
//! `ORRERY_ETCD_SEED=7 cargo test etcd_simulation` replays only that run.

mod clients;
mod faults;
mod linearizability;
mod operator;
mod watchers;
mod world;

use world::World;

use orrery_testkit::seeds;

/// Number of runs; `ORRERY_ETCD_RUNS` overrides it.
const RUNS: u64 = 400;

#[test]
fn client_histories_are_linearizable() {
    let mut total = 0;
    for seed in seeds("ETCD", RUNS) {
        let mut world = World::new(seed);
        match world.run_fault_phase().and_then(|()| world.settle()) {
            Ok(completed) => total += completed,
            Err(problem) => panic!("ORRERY_ETCD_SEED={seed}: {problem}\n{world}"),
        }
    }
    assert!(total > 0, "at least one request completed");
}
