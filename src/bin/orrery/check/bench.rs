//! The benchmarks of the stress test. They are here because only the command has threads.

use std::fs;

use crate::args::{self, Command};
use orrery::bench::Figure;
use orrery_repository::scratch::Scratch;
use orrery_stress::{Lang, Options, Source, StressTest};

pub(crate) const NAMES: [&str; 7] = [
    "stress-test",
    "stress-change",
    "stress-change-100",
    "stress-gate-100",
    "stress-growth",
    "stress-growth-quota",
    "stress-growth-full",
];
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

/// Returns the seconds that `orrery check --from` takes if one of the charts has a new image.
fn change_seconds(charts: usize, fail_on: &str) -> Result<f64, Box<dyn std::error::Error>> {
    let scratch = Scratch::new()?;
    let [old, new] = ["old", "new"].map(|it| scratch.0.join(it));
    for version in [&old, &new] {
        for at in 0..charts {
            let chart = version.join(format!("shop{at}"));
            let tag = if at == 0 && *version == new { "v2" } else { "v1" };
            fs::create_dir_all(chart.join("templates"))?;
            fs::write(chart.join("Chart.yaml"), "apiVersion: v2\nname: shop\nversion: 1.0.0\n")?;
            fs::write(chart.join("values.yaml"), format!("tag: {tag}\n"))?;
            let template = MANIFEST.replace(":v1", ":{{ .Values.tag }}");
            fs::write(chart.join("templates/shop.yaml"), template)?;
        }
    }
    let line = vec![
        "check".into(),
        new.into(),
        "--from".into(),
        old.into(),
        "--fail-on".into(),
        fail_on.into(),
    ];
    let Ok((Command::Check(flags), matches)) = args::parse(line) else {
        return Err("invalid flags".into());
    };
    let start = crate::clock();
    let options = flags.options(&matches);
    let helm = flags.helm.recipe(&matches, &flags.namespace)?;
    let suite = super::suite(&flags, options, &helm)?;
    let report = suite.run(Lang::En, &mut |test| super::play(test, super::cores()))?;
    assert!(report.workloads.len() == 1 && report.not_tested.is_empty());
    Ok((crate::clock() - start).as_secs_f64())
}

/// Runs the benchmark `name`, or returns `None` if it is not one of these.
pub(crate) fn measure(name: &str) -> Option<Figure> {
    let [time, change, change_of_100, gate, growths @ ..] = NAMES;
    if name == time {
        return Some(Figure { name: time, value: seconds(1, Shared::Nothing), unit: "s" });
    }
    for (own, charts, fail_on) in
        [(change, 1, "info"), (change_of_100, 100, "info"), (gate, 100, "broken")]
    {
        if name == own {
            let value =
                change_seconds(charts, fail_on).expect("the charts can be written and tested");
            return Some(Figure { name: own, value, unit: "s" });
        }
    }
    let mut all = growths.into_iter().zip([Shared::Nothing, Shared::Quota, Shared::Workers]);
    let (name, shared) = all.find(|(own, _)| *own == name)?;
    Some(Figure { name, value: growth(shared), unit: "x" })
}
