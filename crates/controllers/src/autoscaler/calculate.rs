//! The HPA replica calculator: computes a replica count from pod resource metrics.
//!
//! Models pkg/controller/podautoscaler/replica_calculator.go. Missing metrics are filled in
//! conservatively, so that partial data dampens scaling.

use orrery_api::types::Pod;
use orrery_api::{Codec, Object, Quantity, Str, Timestamp, Value};
use orrery_sim::{Duration, Time, VecMap};

/// Default tolerance: no scaling happens while the usage ratio is within this distance of 1.
pub const TOLERANCE: f64 = 0.1;
/// Time after pod start during which CPU samples may reflect startup.
const YOUNG: Duration = Duration::from_secs(300);
/// A pod that became unready within this time after its start is treated as never ready.
const FIRST: Duration = Duration::from_secs(30);

/// The target value of a resource metric.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Target {
    /// A percentage of the pods' requests.
    Utilization(i64),
    /// An average value per pod, in milli-units.
    Average(i64),
}

/// A resource metric with its target and tolerances.
#[derive(Clone, Copy, Debug)]
pub struct Aim<'a> {
    /// The resource name, such as `cpu`.
    pub resource: &'a str,
    /// The container to measure; empty for the whole pod.
    pub container: &'a str,
    pub target: Target,
    /// The scale-down and scale-up tolerances.
    pub tolerance: (f64, f64),
}

/// A pod's usage of a resource in milli-units, with the sample's timestamp and window.
#[derive(Clone, Copy, Debug)]
pub struct Measured {
    value: i64,
    at: Time,
    window: Duration,
}

/// The result of a replica calculation.
#[derive(Clone, PartialEq, Debug)]
pub struct Wanted {
    pub replicas: i64,
    /// Usage as a percentage of requests; `None` unless the target is a utilization.
    pub utilization: Option<i64>,
    /// Average usage per pod, in milli-units.
    pub average: i64,
}

/// Extracts each pod's usage from a metrics.k8s.io list, by pod name. Models resourceMetricsClient.
pub fn measured(list: &Value, aim: &Aim<'_>) -> VecMap<Str, Measured> {
    let Aim { resource, container, .. } = *aim;
    let mut all = VecMap::new();
    for item in list.at("items").items() {
        let containers = item.at("containers").items().iter();
        let meant =
            containers.filter(|it| container.is_empty() || it.at("name").text() == container);
        let amounts = meant.map(|it| {
            let amount = Quantity::parse(it.at_path(&["usage", resource]).text());
            amount.unwrap_or_default().milli_value()
        });
        let window = item.at("window").text().trim_end_matches('s').parse::<f64>().unwrap_or(0.0);
        let at = Timestamp::load(item.at("timestamp")).time();
        let measured =
            Measured { value: amounts.sum(), at, window: Duration::from_secs_f64(window.max(0.0)) };
        all.insert(item.at_path(&["metadata", "name"]).text().into(), measured);
    }
    all
}

/// Returns whether a pod has been ready long enough for its CPU sample to count. Models groupPods.
fn counts(pod: &Pod, measured: &Measured, now: Time) -> bool {
    let (Some(ready), Some(started)) = (pod.condition("Ready"), pod.status.start_time) else {
        return false;
    };
    let since = ready.last_transition_time.map(|at| at.time()).unwrap_or_default();
    let started = started.time();
    match started + YOUNG > now {
        true => ready.status == "True" && measured.at >= since + measured.window,
        false => ready.status == "True" || started + FIRST <= since,
    }
}

/// A workload's pods, grouped by readiness and metric availability.
#[derive(Default)]
struct Groups {
    /// Number of ready pods with metrics.
    ready: i64,
    /// Usage of each ready pod, in milli-units.
    used: VecMap<Str, i64>,
    /// Pods that are pending, or not yet ready for CPU sampling.
    unready: Vec<Str>,
    /// Pods without metrics.
    missing: Vec<Str>,
    /// Request of each pod, in milli-units.
    asked: VecMap<Str, i64>,
}

impl Groups {
    /// Groups the pods, ignoring failed and terminating ones. Models groupPods.
    fn of(
        pods: &[Object],
        aim: &Aim<'_>,
        used: &VecMap<Str, Measured>,
        now: Time,
    ) -> Result<Self, String> {
        let mut groups = Self::default();
        for object in pods {
            let Some(pod) = object.get::<Pod>() else { continue };
            if object.meta().is_deleting() || pod.status.phase == "Failed" {
                continue;
            }
            let name = Str::from(object.name());
            if let Target::Utilization(_) = aim.target {
                let asked = request(pod, object.name(), (aim.resource, aim.container))?;
                groups.asked.insert(name.clone(), asked);
            }
            match used.get(&name) {
                _ if pod.status.phase == "Pending" => groups.unready.push(name),
                None => groups.missing.push(name),
                Some(measured) if aim.resource == "cpu" && !counts(pod, measured, now) => {
                    groups.unready.push(name);
                }
                Some(measured) => {
                    groups.ready += 1;
                    groups.used.insert(name, measured.value);
                }
            }
        }
        Ok(groups)
    }

    /// Returns the ratio of usage to target and, for a utilization target, usage as a percentage of
    /// requests.
    fn ratio(&self, target: Target, used: &VecMap<Str, i64>) -> (f64, Option<i64>) {
        let total = used.values().sum::<i64>();
        match target {
            Target::Utilization(percent) => {
                let asked = used.keys().filter_map(|name| self.asked.get(name)).sum::<i64>();
                let found = (total * 100).checked_div(asked).unwrap_or(0);
                (found as f64 / percent.max(1) as f64, Some(found))
            }
            Target::Average(wanted) => {
                (total as f64 / used.len().max(1) as f64 / wanted.max(1) as f64, None)
            }
        }
    }

    /// Returns the usage with conservative values for missing pods and, on a scale-up, unready
    /// pods.
    fn completed(&self, target: Target, is_above: bool) -> VecMap<Str, i64> {
        let value = |name: &Str| match target {
            _ if is_above => 0,
            Target::Average(value) => value,
            Target::Utilization(percent) => {
                self.asked.get(name).copied().unwrap_or(0) * percent.max(100) / 100
            }
        };
        let missing = self.missing.iter().map(|name| (name.clone(), value(name)));
        let young = self.unready.iter().filter(|_| is_above).map(|name| (name.clone(), 0));
        self.used.clone().into_iter().chain(missing).chain(young).collect()
    }
}

/// Computes the desired replica count. Fails if metrics, pods or requests are missing.
pub fn replicas(
    pods: &[Object],
    aim: &Aim<'_>,
    used: &VecMap<Str, Measured>,
    (current, now): (i64, Time),
) -> Result<Wanted, String> {
    if used.is_empty() {
        let resource = aim.resource;
        return Err(format!(
            "unable to get metrics for resource {resource}: no metrics returned from resource \
             metrics API"
        ));
    }
    if pods.is_empty() {
        return Err("no pods returned by selector while calculating replica count".to_owned());
    }
    let groups = Groups::of(pods, aim, used, now)?;
    if groups.used.is_empty() {
        let why = "did not receive metrics for targeted pods (pods might be unready)";
        return Err(why.to_owned());
    }
    let average = groups.used.values().sum::<i64>() / groups.used.len() as i64;
    let (first, utilization) = groups.ratio(aim.target, &groups.used);
    let wanted = |replicas| Ok(Wanted { replicas, utilization, average });
    let (below, above) = aim.tolerance;
    let is_near = |ratio: f64| 1.0 - below <= ratio && ratio <= 1.0 + above;
    if groups.missing.is_empty() && (groups.unready.is_empty() || first <= 1.0) {
        let exact = (first * groups.ready as f64).ceil() as i64;
        return wanted(if is_near(first) { current } else { exact });
    }
    let all = groups.completed(aim.target, first > 1.0);
    let (second, _) = groups.ratio(aim.target, &all);
    if is_near(second) || (first < 1.0) != (second < 1.0) {
        return wanted(current);
    }
    let replicas = (second * all.len() as f64).ceil() as i64;
    wanted(if second < 1.0 { replicas.min(current) } else { replicas.max(current) })
}

/// Returns a pod's request for a resource, in milli-units. Models calculatePodRequests.
fn request(pod: &Pod, name: &str, (resource, only): (&str, &str)) -> Result<i64, String> {
    let containers = pod.spec.containers.iter();
    let mut sum = 0;
    for container in containers.filter(|it| only.is_empty() || it.name == only) {
        let Some(amount) = container.resources.requests.get(resource) else {
            let container = &container.name;
            return Err(format!(
                "missing request for {resource} in container {container} of Pod {name}"
            ));
        };
        sum += amount.milli_value();
    }
    Ok(sum)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Resource;
    use orrery_manifest as manifest;

    /// Checks the replica count for pods that request 100m each and have the given usage. `-` is a
    /// pod without metrics and `y` an unready pod.
    #[track_caller]
    fn check(used: &[&str], target: Target, expected: i64) {
        let now = Time::from_secs(10_000);
        let pod = |(at, used): (usize, &&str)| {
            let ready = if *used == "y" { "False" } else { "True" };
            let text = format!(
                "{{metadata: {{name: p{at}}}, spec: {{containers: [{{name: c, resources: {{requests:
                {{cpu: 100m}}}}}}]}}, status: {{phase: Running, startTime: '1970-01-01T01:00:00Z',
                conditions: [{{type: Ready, status: '{ready}', lastTransitionTime:
                '1970-01-01T01:00:01Z'}}]}}}}"
            );
            let value = manifest::read(&text).0.remove(0).value;
            Object::load(Resource::PODS, &value)
        };
        let pods: Vec<Object> = used.iter().enumerate().map(pod).collect();
        let told = used.iter().enumerate().filter_map(|(at, used)| {
            let value = if *used == "y" { 0 } else { used.parse().ok()? };
            let measured = Measured { value, at: now, window: Duration::from_secs(15) };
            Some((Str::from(format!("p{at}")), measured))
        });
        let current = used.len() as i64;
        let tolerance = (TOLERANCE, TOLERANCE);
        let aim = Aim { resource: "cpu", container: "", target, tolerance };
        let found = replicas(&pods, &aim, &told.collect(), (current, now));
        assert_eq!(found.map(|wanted| wanted.replicas), Ok(expected), "{used:?}");
    }

    #[test]
    fn as_many_pods_as_their_use_asks_for() {
        let half = Target::Utilization(50);
        check(&["50", "50"], half, 2);
        check(&["54", "54"], half, 2);
        check(&["100", "100"], half, 4);
        check(&["10", "10", "10", "10"], half, 1);
        // A pod without metrics dampens scaling.
        check(&["100", "-"], half, 2);
        check(&["10", "-"], half, 2);
        check(&["150", "y"], half, 3);
        check(&["300", "300"], Target::Average(200), 3);
    }
}
