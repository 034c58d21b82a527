//! Terminated pods: the state that the kubelet keeps after dropping a pod's worker.
//!
//! Models pkg/kubelet/pod_workers.go podSyncStatuses, which keeps a terminated pod from starting
//! again, and the container back-offs, which are keyed by pod UID: a static pod manifest that is
//! restored unchanged gets its old UID. Invariant: none of this survives a kubelet restart.

use std::collections::VecDeque;
use std::sync::Arc;

use super::backoff::Backoff;
use super::host::{Host, Out};
use super::status;
use super::worker::{PodWorker, Stage};
use orrery_api::types::{PodStatus, Uid};

/// The maximum number of pods remembered.
const FORMERS_MAX: usize = 32;

/// Recently terminated pods, oldest first. Shared copy-on-write with checkpoints.
#[derive(Clone, Default, Debug)]
pub struct Formers(Arc<VecDeque<(Uid, Former)>>);

#[derive(Clone, Debug)]
pub struct Former {
    status: Arc<PodStatus>,
    crashes: Vec<Backoff>,
}

impl Formers {
    /// Remembers the last status and back-offs of a worker that is being dropped.
    pub fn keep(&mut self, worker: &PodWorker) {
        let status = Arc::new(worker.report.status().clone());
        let crashes = worker.memory.iter().map(|memory| memory.crash).collect();
        let all = Arc::make_mut(&mut self.0);
        all.retain(|(uid, _)| *uid != worker.uid());
        all.push_back((worker.uid(), Former { status, crashes }));
        if all.len() > FORMERS_MAX {
            all.pop_front();
        }
    }

    fn get(&self, uid: Uid) -> Option<&Former> {
        self.0.iter().find(|(known, _)| *known == uid).map(|(_, former)| former)
    }
}

impl PodWorker {
    /// Restores the back-offs of a static pod that ran here before, and emits `SandboxChanged`.
    pub fn recall_crashes(&mut self, host: &mut Host, out: &mut Out) {
        let Some(former) = host.formers.get(self.uid()).cloned() else { return };
        let message = "Pod sandbox changed, it will be killed and re-created.";
        host.normal(out, &self.reference(), "SandboxChanged", message);
        for (memory, crash) in self.memory.iter_mut().zip(&former.crashes) {
            memory.crash = *crash;
        }
    }

    /// Returns whether the pod already terminated on this node, as after an etcd restore. If so,
    /// keeps it stopped and reports a terminal status.
    pub fn recall_end(&mut self, host: &mut Host, out: &mut Out) -> bool {
        let Some(former) = host.formers.get(self.uid()) else { return false };
        let mut status = (*former.status).clone();
        if !status::is_terminal(&status.phase) {
            status.phase = "Failed".into();
        }
        self.refers.clear();
        self.stage = Stage::Stopped;
        self.set_status(status, host, out);
        true
    }
}
