//! Seed selection for the randomized tests.

use std::ops::Range;

/// `cargo xtask test all` runs this many times as many seeds.
const ALL_FACTOR: u64 = 5;

/// Returns the seeds for the simulation `name`: `runs` of them, or more with `ORRERY_ALL`.
///
/// `ORRERY_<name>_SEED` chooses one seed, `ORRERY_<name>_RUNS` their number, and
/// `ORRERY_FIRST_SEED` the first (default 0).
pub fn seeds(name: &str, runs: u64) -> Range<u64> {
    let runs = if std::env::var_os("ORRERY_ALL").is_some() { runs * ALL_FACTOR } else { runs };
    if let Some(seed) = number(&format!("ORRERY_{name}_SEED")) {
        return seed..seed + 1;
    }
    let first = number("ORRERY_FIRST_SEED").unwrap_or(0);
    let runs = number(&format!("ORRERY_{name}_RUNS")).unwrap_or(runs);
    first..first + runs
}

fn number(variable: &str) -> Option<u64> {
    let value = std::env::var(variable).ok()?;
    Some(value.parse().expect("seeds and runs are numbers"))
}
