//! Seed selection for the randomized tests.

use std::ops::Range;

/// Returns the seeds for the simulation `name`: only `ORRERY_<name>_SEED` if set, otherwise the
/// first `ORRERY_<name>_RUNS` seeds (default `runs`).
pub(crate) fn seeds(name: &str, runs: u64) -> Range<u64> {
    let number = |suffix| {
        let value = std::env::var(format!("ORRERY_{name}_{suffix}")).ok()?;
        Some(value.parse::<u64>().expect("seeds and runs are numbers"))
    };
    match number("SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..number("RUNS").unwrap_or(runs),
    }
}
