//! How many pods a workload needs by what they use.
//!
//! Models pkg/controller/podautoscaler/replica_calculator.go. What is missing is taken to speak
//! against a change, so that nothing is scaled by half of the truth.

use orrery_api::types::Pod;
use orrery_api::{Codec, Object, Quantity, Str, Timestamp, Value};
use orrery_sim::{Duration, Time, VecMap};

/// Up to this far from its target a workload is left alone, unless its autoscaler says so.
pub const TOLERANCE: f64 = 0.1;
/// How long the processor time of a young pod says little.
const YOUNG: Duration = Duration::from_secs(300);
/// How soon after its start a pod that is not ready has never been so.
const FIRST: Duration = Duration::from_secs(30);

/// What is wanted of a resource.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Target {
    /// So many percent of what pods ask for.
    Utilization(i64),
    /// So much for each pod, in thousandths.
    Average(i64),
}

/// What is to be reached.
#[derive(Clone, Copy, Debug)]
pub struct Aim<'a> {
    /// The resource.
    pub resource: &'a str,
    /// The container that is meant; empty for all of a pod.
    pub container: &'a str,
    /// How much of it pods are to use.
    pub target: Target,
    /// How far below and above that a workload is left alone.
    pub tolerance: (f64, f64),
}

/// What a pod uses of a resource, in thousandths; when that was measured, and over how long.
#[derive(Clone, Copy, Debug)]
pub struct Measured {
    value: i64,
    at: Time,
    window: Duration,
}

/// What comes of it.
#[derive(Clone, PartialEq, Debug)]
pub struct Wanted {
    /// How many pods.
    pub replicas: i64,
    /// How many percent of what they ask for the pods use, if that counts.
    pub utilization: Option<i64>,
    /// How much each uses, in thousandths.
    pub average: i64,
}

/// What the pods of an answer of metrics.k8s.io use of a resource, by name. Models
/// resourceMetricsClient.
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

/// Whether what a pod uses of the processor counts yet. Models groupPods.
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

/// The pods of a workload, by what is known of them.
#[derive(Default)]
struct Groups {
    /// How many count.
    ready: i64,
    /// What those use.
    used: VecMap<Str, i64>,
    /// Those that are too young to count.
    unready: Vec<Str>,
    /// Those that tell nothing.
    missing: Vec<Str>,
    /// What each asks for.
    asked: VecMap<Str, i64>,
}

impl Groups {
    /// Models groupPods.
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

    /// How far pods that use so much are from the target, and how many percent that is of what they
    /// ask for.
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

    /// What the pods use if those of which nothing is known speak against a change.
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

/// How many pods there have to be. An error says what is missing.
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

/// How much a pod asks for, in thousandths. Models calculatePodRequests.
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

    /// Pods that ask for 100m each, of which these use so much; `-` is one that tells nothing, and
    /// `y` one that is not ready.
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
        // A pod that tells nothing speaks against a change.
        check(&["100", "-"], half, 2);
        check(&["10", "-"], half, 2);
        check(&["150", "y"], half, 3);
        check(&["300", "300"], Target::Average(200), 3);
    }
}
