//! The HPA replica calculator: computes a replica count from pod resource metrics.
//!
//! Models pkg/controller/podautoscaler/replica_calculator.go. Missing metrics are filled in
//! conservatively, so that partial data dampens scaling.

use orrery_api::types::Pod;
use orrery_api::{Codec, Object, Quantity, Str, Timestamp, Value};
use orrery_sim::{Duration, Time, VecMap};

/// Default tolerance: no scaling happens while the usage ratio is within this distance of 1.
pub(super) const TOLERANCE: f64 = 0.1;
/// Time after pod start during which CPU samples may reflect startup.
const CPU_INITIALIZATION_PERIOD: Duration = Duration::from_secs(300);
/// A pod that became unready within this time after its start is treated as never ready.
const INITIAL_READINESS_DELAY: Duration = Duration::from_secs(30);

/// The target value of a resource metric.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum MetricTarget {
    /// A percentage of the pods' requests.
    Utilization(i64),
    /// An average value per pod, in milli-units.
    Average(i64),
}

/// A resource metric with its target and tolerances.
#[derive(Clone, Copy, Debug)]
pub(super) struct ResourceMetric<'a> {
    /// The resource name, such as `cpu`.
    pub resource: &'a str,
    /// The container to measure; empty for the whole pod.
    pub container: &'a str,
    pub target: MetricTarget,
    /// The scale-down and scale-up tolerances.
    pub tolerance: (f64, f64),
}

/// A pod's usage of a resource in milli-units, with the sample's timestamp and window.
#[derive(Clone, Copy, Debug)]
pub(super) struct PodMetric {
    value: i64,
    at: Time,
    window: Duration,
}

/// The result of a replica calculation.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct ReplicaCalculation {
    pub replicas: i64,
    /// Usage as a percentage of requests; `None` unless the target is a utilization.
    pub utilization: Option<i64>,
    /// Average usage per pod, in milli-units.
    pub average: i64,
}

/// Extracts each pod's usage from a metrics.k8s.io list, by pod name. Models resourceMetricsClient.
pub(super) fn parse_pod_metrics(
    list: &Value,
    metric: &ResourceMetric<'_>,
) -> VecMap<Str, PodMetric> {
    let ResourceMetric { resource, container, .. } = *metric;
    let mut all = VecMap::new();
    for item in list.at("items").items() {
        let containers = item.at("containers").items().iter();
        let selected =
            containers.filter(|it| container.is_empty() || it.at("name").text() == container);
        let amount = |it: &Value| {
            Some(Quantity::parse(it.at_path(&["usage", resource]).text())?.milli_value())
        };
        let amounts = selected.map(amount).collect::<Option<Vec<i64>>>();
        let Some(amounts) = amounts.filter(|amounts| !amounts.is_empty()) else { continue };
        let window = item.at("window").text().trim_end_matches('s').parse::<f64>().unwrap_or(0.0);
        let at = Timestamp::load(item.at("timestamp")).time();
        let pod_usage = PodMetric {
            value: amounts.iter().sum(),
            at,
            window: Duration::from_secs_f64(window.max(0.0)),
        };
        all.insert(item.at_path(&["metadata", "name"]).text().into(), pod_usage);
    }
    all
}

/// Returns whether a pod has been ready long enough for its CPU sample to count. Models groupPods.
fn is_cpu_sample_usable(pod: &Pod, sample: &PodMetric, now: Time) -> bool {
    let (Some(ready), Some(started)) = (pod.condition("Ready"), pod.status.start_time) else {
        return false;
    };
    let since = ready.last_transition_time.map(|at| at.time()).unwrap_or_default();
    let started = started.time();
    // A readiness of `Unknown` does not discard the sample.
    let is_unready = ready.status == "False";
    match started + CPU_INITIALIZATION_PERIOD > now {
        true => !is_unready && sample.at >= since + sample.window,
        false => !is_unready || started + INITIAL_READINESS_DELAY <= since,
    }
}

/// A workload's pods, grouped by readiness and metric availability.
#[derive(Default)]
struct PodGroups {
    /// Number of ready pods with metrics.
    ready: i64,
    /// Usage of each ready pod, in milli-units.
    usage: VecMap<Str, i64>,
    /// Pods that are pending, or not yet ready for CPU sampling.
    unready: Vec<Str>,
    /// Pods without metrics.
    missing: Vec<Str>,
    /// Request of each pod, in milli-units; empty unless the target is a utilization.
    requests: VecMap<Str, i64>,
}

impl PodGroups {
    /// Groups the pods, ignoring failed and terminating ones. Models groupPods.
    fn of(
        pods: &[Object],
        metric: &ResourceMetric<'_>,
        usage: &VecMap<Str, PodMetric>,
        now: Time,
    ) -> Self {
        let mut groups = Self::default();
        for object in pods {
            let Some(pod) = object.get::<Pod>() else { continue };
            if object.meta().is_deleting() || pod.status.phase == "Failed" {
                continue;
            }
            let name = Str::from(object.name());
            match usage.get(&name) {
                _ if pod.status.phase == "Pending" => groups.unready.push(name),
                None => groups.missing.push(name),
                Some(sample)
                    if metric.resource == "cpu" && !is_cpu_sample_usable(pod, sample, now) =>
                {
                    groups.unready.push(name);
                }
                Some(sample) => {
                    groups.ready += 1;
                    groups.usage.insert(name, sample.value);
                }
            }
        }
        groups
    }

    /// Returns the ratio of usage to target and, for a utilization target, usage as a percentage of
    /// requests.
    fn ratio(&self, target: MetricTarget, usage: &VecMap<Str, i64>) -> (f64, Option<i64>) {
        let total = usage.values().sum::<i64>();
        match target {
            MetricTarget::Utilization(percent) => {
                let requested =
                    usage.keys().filter_map(|name| self.requests.get(name)).sum::<i64>();
                let utilization = (total * 100).checked_div(requested).unwrap_or(0);
                (utilization as f64 / percent.max(1) as f64, Some(utilization))
            }
            MetricTarget::Average(average) => {
                (total as f64 / usage.len().max(1) as f64 / average.max(1) as f64, None)
            }
        }
    }

    /// Returns the usage with conservative values for missing pods and, on a scale-up, unready
    /// pods.
    fn with_fallbacks(&self, target: MetricTarget, is_scale_up: bool) -> VecMap<Str, i64> {
        let value = |name: &Str| match target {
            _ if is_scale_up => 0,
            MetricTarget::Average(value) => value,
            MetricTarget::Utilization(percent) => {
                self.requests.get(name).copied().unwrap_or(0) * percent.max(100) / 100
            }
        };
        let missing = self.missing.iter().map(|name| (name.clone(), value(name)));
        let unready = self.unready.iter().filter(|_| is_scale_up).map(|name| (name.clone(), 0));
        self.usage.clone().into_iter().chain(missing).chain(unready).collect()
    }
}

/// Computes the desired replica count. Fails if metrics, pods or requests are missing.
pub(super) fn replicas(
    pods: &[Object],
    metric: &ResourceMetric<'_>,
    usage: &VecMap<Str, PodMetric>,
    (current, now): (i64, Time),
) -> Result<ReplicaCalculation, String> {
    if pods.is_empty() {
        return Err("no pods returned by selector while calculating replica count".to_owned());
    }
    let mut groups = PodGroups::of(pods, metric, usage, now);
    if groups.usage.is_empty() {
        let error = "did not receive metrics for targeted pods (pods might be unready)";
        return Err(error.to_owned());
    }
    if let MetricTarget::Utilization(_) = metric.target {
        for (name, pod) in pods.iter().filter_map(|it| Some((it.name(), it.get::<Pod>()?))) {
            groups
                .requests
                .insert(name.into(), request(pod, name, (metric.resource, metric.container))?);
        }
        if groups.usage.keys().all(|name| groups.requests.get(name) == Some(&0)) {
            return Err("no metrics returned matched known pods".to_owned());
        }
    }
    let average = groups.usage.values().sum::<i64>() / groups.usage.len() as i64;
    let (usage_ratio, utilization) = groups.ratio(metric.target, &groups.usage);
    let result = |replicas| Ok(ReplicaCalculation { replicas, utilization, average });
    let (below, above) = metric.tolerance;
    let is_within_tolerance = |ratio: f64| 1.0 - below <= ratio && ratio <= 1.0 + above;
    if groups.missing.is_empty() && (groups.unready.is_empty() || usage_ratio <= 1.0) {
        let exact = (usage_ratio * groups.ready as f64).ceil() as i64;
        return result(if is_within_tolerance(usage_ratio) { current } else { exact });
    }
    if usage_ratio == 1.0 {
        return result(current);
    }
    let all = groups.with_fallbacks(metric.target, usage_ratio > 1.0);
    let (adjusted_ratio, _) = groups.ratio(metric.target, &all);
    if is_within_tolerance(adjusted_ratio) || (usage_ratio < 1.0) != (adjusted_ratio < 1.0) {
        return result(current);
    }
    let replicas = (adjusted_ratio * all.len() as f64).ceil() as i64;
    result(if adjusted_ratio < 1.0 { replicas.min(current) } else { replicas.max(current) })
}

/// Returns a pod's request for a resource, in milli-units. Models calculateRequests.
fn request(pod: &Pod, name: &str, (resource, container_name): (&str, &str)) -> Result<i64, String> {
    let has_pod_level = pod.spec.resources.as_ref().is_some_and(|it| !it.requests.is_empty());
    if has_pod_level && container_name.is_empty() {
        let amount = orrery_api::resources::pod_requests(&pod.spec).get(resource);
        let missing = || format!("missing pod-level request for {resource} in Pod {name}");
        return amount.map(Quantity::milli_value).ok_or_else(missing);
    }
    let sidecars =
        pod.spec.init_containers.iter().filter(|it| it.restart_policy.as_deref() == Some("Always"));
    let containers = pod.spec.containers.iter().chain(sidecars);
    let mut sum = None;
    for container in containers.filter(|it| container_name.is_empty() || it.name == container_name)
    {
        let Some(amount) = container.resources.requests.get(resource) else {
            let container = &container.name;
            return Err(format!(
                "missing request for {resource} in container {container} of Pod {name}"
            ));
        };
        *sum.get_or_insert(0) += amount.milli_value();
    }
    sum.ok_or_else(|| format!("container {container_name} not found in Pod {name}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Resource;
    use orrery_manifest as manifest;

    /// Checks the replica count for pods that request 100m each and have the given usage. `-` is a
    /// pod without metrics, `y` an unready pod, and `?` an idle pod of unknown readiness.
    #[track_caller]
    fn check(usage: &[&str], target: MetricTarget, expected: i64) {
        let now = Time::from_secs(10_000);
        let pod = |(at, usage): (usize, &&str)| {
            let ready = match *usage {
                "y" => "False",
                "?" => "Unknown",
                _ => "True",
            };
            let text = format!(
                "{{metadata: {{name: p{at}}}, spec: {{containers: [{{name: c, resources: {{requests:
                {{cpu: 100m}}}}}}]}}, status: {{phase: Running, startTime: '1970-01-01T01:00:00Z',
                conditions: [{{type: Ready, status: '{ready}', lastTransitionTime:
                '1970-01-01T01:00:01Z'}}]}}}}"
            );
            let value = manifest::read(&text).0.remove(0).value;
            Object::load(Resource::PODS, &value)
        };
        let pods: Vec<Object> = usage.iter().enumerate().map(pod).collect();
        let samples = usage.iter().enumerate().filter_map(|(at, usage)| {
            let value = if matches!(*usage, "y" | "?") { 0 } else { usage.parse().ok()? };
            let sample = PodMetric { value, at: now, window: Duration::from_secs(15) };
            Some((Str::from(format!("p{at}")), sample))
        });
        let current = usage.len() as i64;
        let tolerance = (TOLERANCE, TOLERANCE);
        let metric = ResourceMetric { resource: "cpu", container: "", target, tolerance };
        let found = replicas(&pods, &metric, &samples.collect(), (current, now));
        assert_eq!(found.map(|result| result.replicas), Ok(expected), "{usage:?}");
    }

    #[test]
    fn replicas_follow_usage() {
        let half = MetricTarget::Utilization(50);
        check(&["50", "50"], half, 2);
        check(&["54", "54"], half, 2);
        check(&["100", "100"], half, 4);
        check(&["10", "10", "10", "10"], half, 1);
        // A pod without metrics dampens scaling.
        check(&["100", "-"], half, 2);
        check(&["10", "-"], half, 2);
        check(&["150", "y"], half, 3);
        check(&["50", "y"], half, 2);
        check(&["50", "?"], half, 1);
        check(&["300", "300"], MetricTarget::Average(200), 3);
    }
}
