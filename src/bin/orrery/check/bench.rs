//! The benchmarks of the stress test. They are here because only the command has threads.

use orrery::bench::Figure;
use orrery::stress::{Options, Source, StressTest};

pub(crate) const NAMES: [&str; 4] =
    ["stress-test", "stress-growth", "stress-growth-quota", "stress-growth-full"];
const MANIFEST: &str = include_str!("../../../../examples/fragile.yaml");
/// A quota that every workload counts against.
const QUOTA: &str = "
apiVersion: v1
kind: ResourceQuota
metadata: {name: team}
spec: {hard: {pods: 100, services: 100}}
";
/// The CPU that all pods of a nearly full cluster request, in thousandths, of the workers' 24 CPUs.
const NEARLY_FULL: usize = 19_500;
const REPLICAS: usize = 3;

/// What the workloads compete for.
#[derive(Clone, Copy, PartialEq)]
enum Shared {
    Nothing,
    Quota,
    /// The workers, which ten workloads nearly fill.
    Workers,
}

/// Returns the seconds that all rows of `workloads` copies of the example take, on all cores.
fn seconds(workloads: usize, shared: Shared) -> f64 {
    let mut options = Options::default();
    options.proposes = false;
    let mut manifest = MANIFEST.to_owned();
    if shared == Shared::Workers {
        options.has_fixed_size = true;
        let cpu = NEARLY_FULL / 10 / REPLICAS;
        let fields = format!("resources: {{requests: {{cpu: {cpu}m}}}}\n        image:");
        manifest = manifest.replace("image:", &fields);
    }
    let copy = |at: usize| {
        Source::new(format!("{at}.yaml"), manifest.replace(": shop", &format!(": shop{at}")))
    };
    let quota = (shared == Shared::Quota).then(|| Source::new("quota.yaml", QUOTA));
    let sources = (0..workloads).map(copy).chain(quota).collect();
    let start = crate::clock();
    let mut test = StressTest::new(sources, options).expect("the example is valid");
    super::play(&mut test, super::cores());
    (crate::clock() - start).as_secs_f64()
}

/// Returns how many times as long ten workloads take as one. The short test runs both before and
/// after the long one, because the speed of a machine drifts.
fn growth(shared: Shared) -> f64 {
    let [before, ten, after] = [1, 10, 1].map(|workloads| seconds(workloads, shared));
    ten / before.midpoint(after)
}

/// Runs the benchmark `name`, or returns `None` if it is not one of these.
pub(crate) fn measure(name: &str) -> Option<Figure> {
    let [time, growths @ ..] = NAMES;
    if name == time {
        return Some(Figure { name: time, value: seconds(1, Shared::Nothing), unit: "s" });
    }
    let mut all = growths.into_iter().zip([Shared::Nothing, Shared::Quota, Shared::Workers]);
    let (name, shared) = all.find(|(own, _)| *own == name)?;
    Some(Figure { name, value: growth(shared), unit: "x" })
}
