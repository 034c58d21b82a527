//! Node-pressure eviction: when memory or disk runs low, sets the node condition and evicts pods
//! until usage is below the threshold.
//!
//! Models pkg/kubelet/eviction/eviction_manager.go synchronize and helpers.go rankMemoryPressure.
//! Departure: the check runs with each heartbeat, and measures memory only if a program could fill
//! it.

use std::cmp::Reverse;

use super::admission::Refusal;
use super::agent::Kubelet;
use super::container::all;
use super::host::Out;
use super::node::reference;
use super::worker::{PodWorker, Stage};
use orrery_api::types::{Pod, PodCondition, Uid};
use orrery_api::{Format, Key, Quantity, Str, Timestamp};
use orrery_sim::Duration;
use orrery_workload::{MACHINE, usage};

/// The free memory below which pods are evicted. Models memory.available of evictionHard.
const THRESHOLD: Quantity = Quantity::new(100 << 20, Format::BinarySi);
/// The time for which a pressure condition persists. Models evictionPressureTransitionPeriod.
const TRANSITION: Duration = Duration::from_secs(300);
/// The grace period of an evicted pod. Models immediateEvictionGracePeriodSeconds.
const GRACE: Duration = Duration::from_secs(1);
/// The priority from which pods are exempt from eviction. Models SystemCriticalPriority.
const CRITICAL: i32 = 2_000_000_000;

/// The monitored resources, in the order of `Runtime::short_until`.
const RESOURCES: [&str; 2] = ["memory", "ephemeral-storage"];

/// A pod, a container name and the bytes that the container uses.
type Use = (Key, Str, i64);

impl Kubelet {
    /// Measures free memory and disk, and evicts one pod for each that is below its threshold.
    pub(super) fn look_at_pressure(&mut self, out: &mut Out) {
        let now = out.now();
        let runtime = &mut self.host.runtime;
        runtime.short_until = runtime.short_until.map(|until| until.filter(|until| *until > now));
        let own = runtime.disks.get(MACHINE).map(|disk| bounded(disk.bytes()));
        let running: Vec<Uid> = runtime.entered().collect();
        if running.is_empty() && own.is_none() {
            return;
        }
        let [memory, disk] =
            RESOURCES.map(|name| self.host.config.capacity.get(name).map_or(0, Quantity::value));
        let workers = || {
            running
                .iter()
                .filter_map(|uid| self.workers.get(uid))
                .filter(|it| it.stage == Stage::Running)
        };
        let written = workers().flat_map(|worker| {
            let all = worker.on_disk(&self.host.runtime).into_iter();
            all.map(|(name, bytes)| (worker.about.pod.clone(), name, bounded(bytes)))
        });
        let written: Vec<Use> = written.collect();
        let is_stressed =
            workers().any(|worker| all(&worker.pod.spec).any(|it| usage::Stress::of(it).is_some()));
        if memory > 0 && (is_stressed || self.host.runtime.disks.can_fill_memory()) {
            let used = self.used(now);
            let used: Vec<Use> = self
                .kill_by_score(used, memory.unsigned_abs(), out)
                .into_iter()
                .map(|it| (it.pod, it.container.into(), bounded(it.memory)))
                .collect();
            self.relieve(0, (memory, THRESHOLD), &used, out);
        }
        if disk > 0 {
            // Models nodefs.available of evictionHard.
            let threshold = Quantity::new(disk / 10, Format::DecimalSi);
            self.relieve(1, (disk - own.unwrap_or(0), threshold), &written, out);
        }
    }

    /// Evicts one pod if less than `threshold` of `capacity` is free. `resource_index` indexes
    /// `RESOURCES`.
    fn relieve(
        &mut self,
        which: usize,
        (room, threshold): (i64, Quantity),
        used: &[Use],
        out: &mut Out,
    ) {
        let available = room - used.iter().map(|it| it.2).sum::<i64>();
        if available >= threshold.value() {
            return;
        }
        self.host.runtime.short_until[which] = Some(out.now() + TRANSITION);
        let (node, resource) = (reference(&self.host), RESOURCES[which]);
        self.host.warning(
            out,
            &node,
            "EvictionThresholdMet",
            format!("Attempting to reclaim {resource}"),
        );
        let free = Quantity::new(available.max(0) >> 10 << 10, Format::BinarySi);
        if let Some((uid, why)) = self.victim(resource, used) {
            let why = format!(
                "The node was low on resource: {resource}. Threshold quantity: {threshold}, \
                 available: {free}. {why}"
            );
            self.work(uid, out, |worker, host, out| {
                worker.disruption = Some(PodCondition {
                    kind: Str::new_static("DisruptionTarget"),
                    status: Str::new_static("True"),
                    reason: Str::new_static("TerminationByKubelet"),
                    message: why.as_str().into(),
                    last_transition_time: Some(Timestamp::at(out.now())),
                    ..PodCondition::default()
                });
                worker.evict(why, GRACE, host, out);
            });
        }
        self.agent.update_status(&mut self.host, out);
    }

    /// Returns the pod to evict first, and a message about its containers' usage.
    fn victim(&self, resource: &str, used: &[Use]) -> Option<(Uid, String)> {
        let may_go = |worker: &PodWorker| {
            let priority = worker.pod.spec.priority.unwrap_or(0);
            worker.stage == Stage::Running && !worker.is_static && priority < CRITICAL
        };
        let judge = |worker: &PodWorker| {
            let pod = &worker.pod;
            let own = || used.iter().filter(|it| it.0 == worker.about.pod);
            let requests = all(&pod.spec)
                .filter_map(|it| request(pod, &it.name, resource))
                .fold(0, i64::saturating_add);
            let rank = rank(own().map(|it| it.2).sum(), requests, pod.spec.priority.unwrap_or(0));
            let told: String = own().filter_map(|it| greedy(pod, resource, it)).collect();
            ((rank, worker.about.pod.clone()), worker.uid(), told)
        };
        let workers = self.workers.values().filter(|worker| may_go(worker));
        let first = workers.map(|worker| judge(worker)).min_by(|(a, ..), (b, ..)| a.cmp(b));
        first.map(|(_, uid, told)| (uid, told))
    }

    /// Returns the rejection if node pressure prevents admitting the pod. Models the eviction
    /// manager's Admit.
    pub(super) fn refusal_under_pressure(&self, pod: &Pod) -> Option<Refusal> {
        let minds_memory = || {
            let tolerations = &pod.spec.tolerations;
            pod.status.qos_class == "BestEffort"
                && !tolerations
                    .iter()
                    .any(|it| it.key.is_empty() || it.key.ends_with("/memory-pressure"))
        };
        let condition = match self.host.runtime.short_until {
            _ if pod.spec.priority.unwrap_or(0) >= CRITICAL => return None,
            [_, Some(_)] => "DiskPressure",
            [Some(_), _] if minds_memory() => "MemoryPressure",
            _ => return None,
        };
        Some(("Evicted", format!("The node had condition: [{condition}]. ")))
    }
}

/// Caps a byte count so that sums cannot overflow, whatever the user requested.
fn bounded(bytes: u64) -> i64 {
    bytes.min(1 << 50) as i64
}

/// Returns the eviction order, lowest first: usage above requests, then lower priority, then the
/// largest excess.
fn rank(used: i64, requested: i64, priority: i32) -> impl Ord {
    (used <= requested, priority, Reverse(used - requested))
}

/// Returns the message for a container that uses more than it requests.
fn greedy(pod: &Pod, resource: &str, (_, name, used): &Use) -> Option<String> {
    let request = request(pod, name, resource)?;
    let (asked, kib) = (Quantity::new(request, Format::BinarySi), used >> 10);
    (*used > request).then(|| {
        format!(
            "Container {name} was using {kib}Ki, request is {asked}, has larger consumption of \
             {resource}. "
        )
    })
}

/// Returns the named container's request for `resource`, or `None` if there is no such container.
fn request(pod: &Pod, name: &str, resource: &str) -> Option<i64> {
    let container = all(&pod.spec).find(|container| container.name == name)?;
    Some(container.resources.requests.get(resource).map_or(0, Quantity::value))
}

#[cfg(test)]
mod tests {
    #[test]
    fn pods_are_evicted_in_the_documented_order() {
        // Each tuple is usage, request and priority.
        let order = [
            (900, 100, 0),
            (150, 0, 0),
            (900, 100, 1000),
            (99, 100, 0),
            (10, 100, 0),
            (99, 100, 1000),
        ];
        assert!(
            order
                .map(|(used, requested, priority)| super::rank(used, requested, priority))
                .is_sorted_by(|a, b| a < b)
        );
    }
}
