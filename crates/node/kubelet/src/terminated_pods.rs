//! Terminated pods: the state that the kubelet keeps after dropping a pod's worker.
//!
//! Models pkg/kubelet/pod_workers.go podSyncStatuses, which keeps a terminated pod from starting
//! again, and the container back-offs, which are keyed by pod UID: a static pod manifest that is
//! restored unchanged gets its old UID. Invariant: none of this survives a kubelet restart.

use std::collections::VecDeque;
use std::sync::Arc;

use super::backoff::Backoff;
use super::cri::PodRuntime;
use super::node_context::{NodeContext, Out};
use super::report::{ContainerReport, GracePeriod, PodReport, StopReport};
use super::status;
use super::worker::{PodWorker, WorkerStage};
use orrery_api::types::{PodStatus, Uid};

/// The maximum number of pods remembered.
const TERMINATED_MAX: usize = 32;

/// Recently terminated pods, oldest first. Shared copy-on-write with checkpoints.
#[derive(Clone, Default, Debug)]
pub(crate) struct TerminatedPods(Arc<VecDeque<(Uid, TerminatedPod)>>);

#[derive(Clone, Debug)]
pub(crate) struct TerminatedPod {
    status: Arc<PodStatus>,
    grace: Option<GracePeriod>,
    containers: Vec<TerminatedContainer>,
}

#[derive(Clone, Debug)]
struct TerminatedContainer {
    backoff: Backoff,
    stop: Option<StopReport>,
}

impl TerminatedPods {
    /// Remembers the last status, back-offs and signals of a worker that is being dropped.
    pub(crate) fn insert(&mut self, worker: &PodWorker, runtime: Option<&PodRuntime>) {
        let status = Arc::new(worker.status_tracker.status().clone());
        let container = |at: usize| TerminatedContainer {
            backoff: worker.caches[at].restart_backoff,
            stop: worker.stop_report(at, runtime),
        };
        let containers = (0..worker.caches.len()).map(container).collect();
        let grace = worker.grace_period();
        let all = Arc::make_mut(&mut self.0);
        all.retain(|(uid, _)| *uid != worker.uid());
        all.push_back((worker.uid(), TerminatedPod { status, grace, containers }));
        if all.len() > TERMINATED_MAX {
            all.pop_front();
        }
    }

    /// Returns how a pod stopped.
    pub(crate) fn report(&self, uid: Uid) -> Option<PodReport> {
        let pod = self.get(uid)?;
        let stops = pod.containers.iter().map(|container| container.stop);
        let containers = stops.map(|stop| ContainerReport { stop, ..Default::default() }).collect();
        Some(PodReport { containers, status: pod.status.clone(), grace: pod.grace })
    }

    fn get(&self, uid: Uid) -> Option<&TerminatedPod> {
        self.0.iter().find(|(known, _)| *known == uid).map(|(_, terminated)| terminated)
    }
}

impl PodWorker {
    /// Restores the back-offs of a static pod that ran here before, and emits `SandboxChanged`.
    pub(crate) fn restore_backoffs(&mut self, host: &mut NodeContext, out: &mut Out) {
        let Some(terminated) = host.terminated_pods.get(self.uid()).cloned() else { return };
        let message = "Pod sandbox changed, it will be killed and re-created.";
        host.normal(out, &self.reference(), "SandboxChanged", message);
        for (cache, container) in self.caches.iter_mut().zip(&terminated.containers) {
            cache.restart_backoff = container.backoff;
        }
    }

    /// Returns whether the pod already terminated on this node, as after an etcd restore. If so,
    /// keeps it stopped and reports a terminal status.
    pub(crate) fn restore_terminal_status(
        &mut self,
        host: &mut NodeContext,
        out: &mut Out,
    ) -> bool {
        let Some(terminated) = host.terminated_pods.get(self.uid()) else { return false };
        let mut status = (*terminated.status).clone();
        if !status::is_terminal(&status.phase) {
            status.phase = "Failed".into();
        }
        self.object_refs.clear();
        self.stage = WorkerStage::Stopped;
        self.set_status(status, host, out);
        true
    }
}
