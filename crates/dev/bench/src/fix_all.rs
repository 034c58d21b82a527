//! The growth of *Fix all* with the number of errors in one document.

use orrery_repair::{Checker, Offline};

use super::Meter;

pub const NAME: &str = "fix-all-growth";
const ERRORS: usize = 100;
const REPETITIONS: usize = 9;

/// Returns how many times as long ten times the errors take.
pub(super) fn growth(meter: Meter) -> f64 {
    let seconds = |errors: usize| {
        let text = pod(errors);
        let fix = || Checker::default().fix_all(&text, &mut Offline);
        assert_eq!(fix().labels.len(), errors);
        (0..REPETITIONS).map(|_| meter.time(fix).1).fold(f64::INFINITY, f64::min)
    };
    seconds(10 * ERRORS) / seconds(ERRORS)
}

/// Returns a pod whose variables have numbers for values, which need quotes.
fn pod(errors: usize) -> String {
    let head = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  containers:\n  \
        - name: web\n    image: nginx\n    env:\n";
    let variables = (0..errors).map(|at| format!("    - name: PORT_{at}\n      value: {at}\n"));
    head.to_owned() + &variables.collect::<String>()
}
