//! The benchmarks of the stress test. They are here because only the command has threads.

use orrery::bench::Figure;
use orrery::stress::{Options, Source, StressTest};

pub(crate) const NAMES: [&str; 2] = ["stress-test", "stress-growth"];
const MANIFEST: &str = include_str!("../../../../examples/fragile.yaml");

/// Returns the seconds that all rows of `workloads` copies of the example take, on all cores.
fn seconds(workloads: usize) -> f64 {
    let copy = |at: usize| {
        Source::new(format!("{at}.yaml"), MANIFEST.replace(": shop", &format!(": shop{at}")))
    };
    let mut options = Options::default();
    options.proposes = false;
    let start = crate::clock();
    let mut test =
        StressTest::new((0..workloads).map(copy).collect(), options).expect("the example is valid");
    super::play(&mut test, super::cores());
    (crate::clock() - start).as_secs_f64()
}

/// Runs the benchmark `name`, or returns `None` if it is not one of these.
pub(crate) fn measure(name: &str) -> Option<Figure> {
    let [time, growth] = NAMES;
    match name {
        _ if name == time => Some(Figure { name: time, value: seconds(1), unit: "s" }),
        _ if name == growth => {
            Some(Figure { name: growth, value: seconds(10) / seconds(1), unit: "x" })
        }
        _ => None,
    }
}
