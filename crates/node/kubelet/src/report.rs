//! What a kubelet knows about a pod beyond its status: back-offs, probes, usage and signals.
//!
//! Models no part of the kubelet. Invariant: a report changes nothing.

use std::sync::Arc;

use super::container::all_containers;
use super::container_env;
pub use super::container_env::{SourceReport, VariableReport};
use super::cri::{self, Ending, PodRuntime};
use super::resync::Retry;
use super::static_pods::KILLED;
use super::worker::{PodWorker, WorkerStage, WorkerStep, container_at};
use super::{Kubelet, ProbeKind, Waits, cgroups, node_context::NodeContext, pod_actions};
use orrery_api::Str;
use orrery_api::types::{PodStatus, Uid};
use orrery_images::usage::Stress;
use orrery_images::usage_history::RecentUsage;
use orrery_sim::{Duration, Time};

/// More syncs than fit into the longest back-off.
const SYNCS_MAX: usize = 64;

/// A pod as its kubelet sees it.
#[derive(Clone, Debug)]
pub struct PodReport {
    /// The init, app and ephemeral containers, in this order.
    pub containers: Vec<ContainerReport>,
    /// The latest status, which the API may not have.
    pub status: Arc<PodStatus>,
    /// Set once the pod stops, also because its containers have finished.
    pub grace: Option<GracePeriod>,
}

/// The time that a stopping pod has.
#[derive(Clone, Copy, Debug)]
pub struct GracePeriod {
    pub began: Time,
    pub ends: Time,
}

/// The latest instance of a container.
#[derive(Clone, Default, Debug)]
pub struct ContainerReport {
    /// The limits in force, in millicores and bytes.
    pub limits: Option<[Option<u64>; 2]>,
    /// `None` unless the container runs.
    pub usage: Option<RecentUsage>,
    pub back_off: Option<BackOffReport>,
    pub probes: Vec<ProbeReport>,
    pub stop: Option<StopReport>,
}

/// A wait before a restart or an image pull.
#[derive(Clone, Copy, Debug)]
pub struct BackOffReport {
    pub is_pull: bool,
    pub waits: Waits,
    pub since: Time,
    pub wait: Duration,
    /// The first sync after the wait, unless something else makes the pod sync before.
    pub retry_at: Time,
}

/// The answer to one attempt of a probe.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProbeAnswer {
    Success,
    Status(u16),
    Refused,
    TimedOut,
    Failed,
}

/// The state of one probe.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ProbeReport {
    pub kind: ProbeKind,
    /// The result that the kubelet acts on.
    pub verdict: Option<bool>,
    /// The last results, oldest first.
    pub results: Vec<bool>,
    /// The present run of failures.
    pub failures: u32,
    pub failures_to_threshold: u32,
    pub successes_to_threshold: u32,
    pub answer: Option<ProbeAnswer>,
    /// The message of the last attempt, unless it succeeded.
    pub message: Str,
}

/// The stopping of a container. The times of the signals may lie ahead.
#[derive(Clone, Copy, Debug)]
pub struct StopReport {
    pub began: Time,
    pub term_at: Time,
    pub kill_at: Time,
    pub exit: Option<Ending>,
}

impl StopReport {
    /// Returns whether SIGKILL ended the container.
    pub fn was_killed(&self) -> bool {
        self.exit.is_some_and(|exit| exit.at >= self.kill_at && exit.code == KILLED)
    }
}

impl Kubelet {
    /// Reports on a present or recently removed pod. A mirror pod stands for its static pod.
    #[doc(hidden)]
    pub fn report(&self, pod: Uid, now: Time) -> Option<PodReport> {
        match self.reported_worker(pod) {
            Some(worker) => Some(worker.report(&self.host, now)),
            None => self.host.terminated_pods.report(pod),
        }
    }

    /// Reports on the variables of a pod's container at index `at`, if that has started.
    #[doc(hidden)]
    pub fn report_variables(&self, pod: Uid, at: usize) -> Option<Vec<VariableReport>> {
        container_env::report(self.reported_worker(pod)?, at, &self.host)
    }

    fn reported_worker(&self, pod: Uid) -> Option<&Arc<PodWorker>> {
        let mut statics = self.static_pods.iter().filter_map(|(uid, _)| self.workers.get(uid));
        let mirrored = statics.find(|it| it.mirror.as_ref().is_some_and(|it| it.uid() == pod));
        self.workers.get(&pod).or(mirrored)
    }
}

impl PodWorker {
    fn report(&self, host: &NodeContext, now: Time) -> PodReport {
        let runtime = host.runtime.pod(self.uid());
        let back_offs: Vec<_> =
            (0..self.caches.len()).map(|at| self.back_off(at, host, now)).collect();
        let mut containers = Vec::new();
        for (at, spec) in all_containers(&self.pod.spec).enumerate().take(self.caches.len()) {
            let latest = runtime.and_then(|runtime| runtime.latest(&spec.name));
            let prober = self.caches[at].prober.as_ref();
            let prober = prober.filter(|it| latest.is_some_and(|run| run.id == it.container()));
            let ran_until = latest.and_then(cri::Container::exited).map_or(now, |exit| exit.at);
            containers.push(ContainerReport {
                limits: Some(cgroups::limits(&self.pod.spec, spec)),
                usage: self.recent_usage(at, host, now),
                back_off: back_offs[at].map(|it| BackOffReport {
                    retry_at: self.first_sync_from(it.retry_at, &back_offs, host, now),
                    ..it
                }),
                probes: prober.map(|prober| prober.report(ran_until)).unwrap_or_default(),
                stop: self.stop_report(at, runtime),
            });
        }
        let status = Arc::new(self.status_tracker.status().clone());
        PodReport { containers, status, grace: self.grace_period() }
    }

    pub(super) fn grace_period(&self) -> Option<GracePeriod> {
        self.stop_began.map(|began| GracePeriod { began, ends: self.stop_by })
    }

    pub(super) fn stop_report(&self, at: usize, pod: Option<&PodRuntime>) -> Option<StopReport> {
        let cache = &self.caches[at];
        let latest = pod?.latest(&self.about.containers[at])?;
        // The cache keeps the signals of an instance until the next one has started.
        latest.times().filter(|(started, _)| *started <= cache.stop_began)?;
        Some(StopReport {
            began: cache.stop_began,
            term_at: cache.term_at?,
            kill_at: cache.kill_at?,
            exit: latest.exited(),
        })
    }

    fn recent_usage(&self, at: usize, host: &NodeContext, now: Time) -> Option<RecentUsage> {
        let spec = container_at(&self.pod.spec, at);
        let runtime = host.runtime.pod(self.uid())?;
        let (started, _) = runtime.latest(&spec.name).filter(|it| it.is_running())?.times()?;
        let measured =
            runtime.inside().and_then(|it| it.recent_usage(&spec.name, &host.runtime.disks, now));
        let mut usage = measured.unwrap_or_else(|| RecentUsage::idle(&spec.image, started, now));
        usage.shift_memory_to(usage.memory + Stress::of(spec).map_or(0, |stress| stress.bytes));
        Some(usage)
    }

    /// Returns a container's back-off, with the end of the wait as its `retry_at`.
    fn back_off(&self, at: usize, host: &NodeContext, now: Time) -> Option<BackOffReport> {
        let spec = container_at(&self.pod.spec, at);
        let latest = host.runtime.pod(self.uid())?.latest(&spec.name);
        let is_init = at < self.pod.spec.init_containers.len();
        let will_start = self.stage == WorkerStage::Running
            && pod_actions::should_start(&self.pod.spec, spec, is_init, latest)
            && host.runtime.stopped_at.is_none()
            && (!self.is_process || host.runtime.processes.waits(&self.process_name()));
        if !will_start || self.is_starting(at) {
            return None;
        }
        let cache = &self.caches[at];
        let restart = latest.and_then(cri::Container::exited).and_then(|exit| {
            let (retry_at, wait) = cache.restart_backoff.in_backoff_since(exit.at, exit.at)?;
            let waits = host.config.restarts;
            Some(BackOffReport { is_pull: false, waits, since: exit.at, wait, retry_at })
        });
        let pull = self.failed_pulls(&spec.image).find_map(|pull| {
            let (since, wait) = pull.backoff.last_failure(now)?;
            let retry_at = since + wait;
            Some(BackOffReport { is_pull: true, waits: Waits::USUAL, since, wait, retry_at })
        });
        restart.into_iter().chain(pull).max_by_key(|it| it.retry_at)
    }

    fn is_starting(&self, container: usize) -> bool {
        use WorkerStep::{AwaitObjects, Create, Pull, PullQueued, Start};
        match &self.step {
            Some(PullQueued(request) | Pull(request, _)) => request.container == container,
            Some(AwaitObjects(at, _) | Create(at, _) | Start(at)) => *at == container,
            _ => false,
        }
    }

    /// Returns the first sync at or after `time`, by following those that only find a back-off.
    fn first_sync_from(
        &self,
        time: Time,
        back_offs: &[Option<BackOffReport>],
        host: &NodeContext,
        now: Time,
    ) -> Time {
        let mut state = self.sync_state;
        let mut sync = self.sync_due.filter(|_| self.is_idle()).or(self.step_due).unwrap_or(now);
        for _ in 0..SYNCS_MAX {
            if sync >= time {
                break;
            }
            let restarts = back_offs.iter().flatten().filter(|it| !it.is_pull);
            let first_end = restarts.map(|it| it.retry_at).filter(|end| *end > sync).min();
            let retry = first_end.map_or(Retry::Later, Retry::At);
            state = state.next(sync);
            state.retry = Some(retry);
            let requested = state.end(sync, host.relist_after(sync));
            sync = requested.unwrap_or_else(|| self.retry_time(retry, host, sync));
        }
        sync.max(time)
    }
}
