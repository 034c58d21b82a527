//! Manifest parsing, decoding and printing, tested against libyaml and random input.

mod decoding;
mod libyaml;
mod random;

use proptest::prelude::ProptestConfig;
use proptest::test_runner::RngSeed;

/// Returns a proptest configuration with a fixed seed. `PROPTEST_CASES` raises the number of cases
/// and `PROPTEST_SEED` changes the seed.
fn random() -> ProptestConfig {
    let default = ProptestConfig::default();
    let seed = std::env::var("PROPTEST_SEED").map_or(1, |seed| seed.parse().unwrap());
    ProptestConfig {
        cases: default.cases.max(1000),
        rng_seed: RngSeed::Fixed(seed),
        failure_persistence: None,
        max_global_rejects: u32::MAX,
        ..default
    }
}
