//! Seed selection for the randomized tests.

use std::ops::Range;

/// Returns the seeds for the simulation `name`: only `ORRERY_<name>_SEED` if set, otherwise
/// `ORRERY_<name>_RUNS` seeds (default `runs`) from `ORRERY_FIRST_SEED` (default 0).
pub fn seeds(name: &str, runs: u64) -> Range<u64> {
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
