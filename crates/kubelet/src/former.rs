//! What a kubelet remembers of pods that it has nothing left of.
//!
//! Models pkg/kubelet/pod_workers.go podSyncStatuses, by which a pod that has ended here does not
//! begin again, and the back-offs of containers, which belong to the identity of their pod: a
//! manifest that is put back as it was has the identity it had. Invariant: a kubelet that starts
//! anew remembers nothing.

use std::collections::VecDeque;
use std::sync::Arc;

use super::backoff::Backoff;
use super::host::{Host, Out};
use super::status;
use super::worker::{PodWorker, Stage};
use orrery_api::types::{PodStatus, Uid};

/// How many pods are remembered.
const FORMERS_MAX: usize = 32;

/// The pods that are remembered, the latest last. Shared with checkpoints until it changes.
#[derive(Clone, Default, Debug)]
pub struct Formers(Arc<VecDeque<(Uid, Former)>>);

/// What is remembered of a pod.
#[derive(Clone, Debug)]
pub struct Former {
    status: Arc<PodStatus>,
    crashes: Vec<Backoff>,
}

impl Formers {
    /// Nothing is left of a pod but this.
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
    /// A static pod that was here before goes on with its back-offs, and finds what is left of its
    /// sandbox.
    pub fn recall_crashes(&mut self, host: &mut Host, out: &mut Out) {
        let Some(former) = host.formers.get(self.uid()).cloned() else { return };
        let message = "Pod sandbox changed, it will be killed and re-created.";
        host.normal(out, &self.reference(), "SandboxChanged", message);
        for (memory, crash) in self.memory.iter_mut().zip(&former.crashes) {
            memory.crash = *crash;
        }
    }

    /// Whether the pod has ended here before, as one has that a restored database brings back: then
    /// it stays ended, and says so.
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
