//! The benchmarks of the stress test. They are here because only the command has threads.

use orrery::bench::Figure;
use orrery::stress::{Options, Source, StressTest};

pub(crate) const NAMES: [&str; 3] = ["stress-test", "stress-growth", "stress-growth-quota"];
const MANIFEST: &str = include_str!("../../../../examples/fragile.yaml");
/// A quota that every workload counts against.
const QUOTA: &str = "
apiVersion: v1
kind: ResourceQuota
metadata: {name: team}
spec: {hard: {pods: 100, services: 100}}
";

/// Returns the seconds that all rows of `workloads` copies of the example take, on all cores.
fn seconds(workloads: usize, shared: &str) -> f64 {
    let copy = |at: usize| {
        Source::new(format!("{at}.yaml"), MANIFEST.replace(": shop", &format!(": shop{at}")))
    };
    let mut options = Options::default();
    options.proposes = false;
    let sources = (0..workloads).map(copy).chain([Source::new("shared.yaml", shared)]).collect();
    let start = crate::clock();
    let mut test = StressTest::new(sources, options).expect("the example is valid");
    super::play(&mut test, super::cores());
    (crate::clock() - start).as_secs_f64()
}

/// Runs the benchmark `name`, or returns `None` if it is not one of these.
pub(crate) fn measure(name: &str) -> Option<Figure> {
    let [time, plain, with_quota] = NAMES;
    let growth =
        |name, shared| Figure { name, value: seconds(10, shared) / seconds(1, shared), unit: "x" };
    match name {
        _ if name == time => Some(Figure { name: time, value: seconds(1, ""), unit: "s" }),
        _ if name == plain => Some(growth(plain, "")),
        _ if name == with_quota => Some(growth(with_quota, QUOTA)),
        _ => None,
    }
}
