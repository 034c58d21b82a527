//! The node or the zone that a run loses, and the earlier rollouts that move pods into it.

use std::time::Duration;

use super::MARGIN;
use crate::assumptions::Assumptions;
use crate::census::{self, Census, RELEASE};
use crate::release::{self, Version};
use crate::tested::{Start, TestedWorkload};
use orrery_api::{Key, Object, Quantity, Resource, Value};
use orrery_cluster::Machine;
use orrery_load::driver::{Driver, PATIENCE};
use orrery_load::input::Item;
use orrery_report::Disruption;

/// The pods that the earlier rollouts of a run replace. Few pods end up together most easily, and
/// they get the most rollouts.
const REPLACEMENTS: i64 = 6;
/// The share of a node that other pods take meanwhile. It decides the scheduler's ties, as uneven
/// load does in a real cluster, and weighs less than even the default spreading.
const LOAD_PERCENT: i64 = 15;
const LOAD_FILE: &str = "stress-other-pods.yaml";
const POLL: Duration = Duration::from_secs(2);

/// Returns the worker or the zone of a pod, as the command that cuts the power names it.
pub(super) fn unit_of(
    tested: &TestedWorkload,
    disruption: Disruption,
    pod: &Object,
) -> Option<String> {
    let worker = tested.testbed.workers.iter().find(|it| it.name == census::node_of(pod))?;
    match disruption {
        Disruption::ZoneLoss => Some(format!("zone/{}", worker.zone()?)),
        _ => Some(worker.name.to_string()),
    }
}

/// Returns a pod that stands for the other applications on a worker.
fn load_on(worker: &Machine) -> Value {
    let share =
        |size: &str| Quantity::parse(size).map_or(0, Quantity::milli_value) / 100 * LOAD_PERCENT;
    let requests = Value::map([
        ("cpu", format!("{}m", share(&worker.cpu)).into()),
        ("memory", (share(&worker.memory) / 1000).to_string().into()),
    ]);
    let container = Value::map([
        ("name", "pause".into()),
        ("image", "registry.k8s.io/pause:3.10".into()),
        ("resources", Value::map([("requests", requests)])),
    ]);
    let spec = Value::map([
        ("nodeName", worker.name.to_string().into()),
        ("containers", vec![container].into()),
    ]);
    let key = Key::new("kube-public", &format!("load-{}", worker.name));
    Item::new(Resource::PODS, &key, Value::map([("spec", spec)])).value
}

/// Rolls the workload out a few times. If that leaves all its pods in one node or zone, returns
/// the cluster at that point, under traffic again, and the name of the place.
pub(super) fn drift(
    tested: &TestedWorkload,
    start: &Start,
    disruption: Disruption,
    assumptions: &Assumptions,
) -> Option<(Driver, String)> {
    let times = start.times;
    let workload = tested.workload();
    let take = |driver: &Driver| Census::take(driver, &tested.input, workload, None);
    let only_unit = |census: Census, disruption: Disruption| {
        let mut units = census.ready.iter().map(|it| unit_of(tested, disruption, it));
        let first = units.next()?;
        if units.all(|it| it == first) { first } else { None }
    };
    // Only a Deployment places new pods while the old ones still count.
    if workload.resource != Resource::DEPLOYMENTS
        || tested.exemption(Disruption::RollingUpdate).is_some()
        || start.stays_spread.get() == Some(&true)
        || only_unit(take(&start.driver), disruption).is_some()
    {
        return None;
    }
    let mut driver = start.driver.clone();
    let traffic = tested.traffic(tested.options.rate, start);
    if traffic.is_some() {
        driver.run("traffic stop".to_owned()).ok()?;
        driver.wait(times.timeout());
    }
    let favored = take(&start.driver).ready.pop()?;
    let busy = tested.testbed.workers.iter().filter(|it| it.name != census::node_of(&favored));
    driver.apply(LOAD_FILE, &busy.map(load_on).collect::<Vec<_>>(), "").ok()?;
    let rollouts = (REPLACEMENTS / tested.input.replicas(workload).max(1)).max(1);
    let mut stays_spread = true;
    for number in (2..).take(rollouts as usize) {
        release::begin(tested, &mut driver, assumptions, Version::Working(number));
        let label = number.to_string();
        let is_new = |pod: &Object| pod.meta().annotation(RELEASE) == Some(&label);
        let is_done = |census: Census| census.is_complete() && census.pods.iter().all(is_new);
        let end = driver.cluster.now() + PATIENCE;
        while !is_done(take(&driver)) {
            if driver.cluster.now() >= end || tested.is_flooded(&driver) {
                return None;
            }
            driver.wait(POLL);
        }
        let losses = [Disruption::NodeLoss, Disruption::ZoneLoss];
        stays_spread &= losses.iter().all(|it| only_unit(take(&driver), *it).is_none());
        if let Some(unit) = only_unit(take(&driver), disruption) {
            driver.run(format!("kubectl delete -f {LOAD_FILE}")).ok()?;
            driver.wait(times.startup + times.lag + MARGIN);
            if let Some(line) = traffic {
                driver.run(line).ok()?;
            }
            return take(&driver).is_complete().then_some((driver, unit));
        }
    }
    // The other loss of this seed would simulate the same rollouts.
    _ = start.stays_spread.set(stays_spread);
    None
}
