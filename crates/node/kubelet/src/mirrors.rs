//! Static pods and mirror pods: follows the manifest directory, and creates, recreates and deletes
//! the mirrors.
//!
//! Models pkg/kubelet/kubelet.go HandleMirrorPod and tryReconcileMirrorPods, and
//! pkg/kubelet/pod/mirror_client.go.
//!
//! Departure: upstream's main loop blocks on every attempt to delete a mirror pod, for 34 seconds
//! if etcd is down. Here only new static pods wait, and only for the first attempt at the mirror of
//! a manifest that has gone.

use std::sync::Arc;

use super::node_context::{Out, Token};
use super::record::PodRecord;
use super::static_pods;
use super::sync_loop::Kubelet;
use super::worker::PodWorker;
use orrery_api::rpc::{Call, DeleteOptions, Payload, Response};
use orrery_api::types::{Pod, Uid};
use orrery_api::{Key, Object, Resource, Str, Typed};
use orrery_sim::Time;

/// A mirror pod whose manifest has gone, until it is deleted.
#[derive(Clone, Debug)]
pub(crate) struct OrphanedMirror {
    pod: Typed<Pod>,
    is_deleting: bool,
    has_failed: bool,
}

/// The maximum number of failed deletions that are kept for the journal.
const FAILURES_MAX: usize = 64;

/// A failed attempt to delete a mirror pod.
#[derive(Clone, Debug)]
pub struct MirrorFailure {
    pub at: Time,
    pub pod: Key,
    /// The server's error; `None` if the connection was lost.
    pub error: Option<Str>,
}

impl Kubelet {
    /// Returns the latest failures to delete a mirror pod.
    #[doc(hidden)]
    pub fn mirror_failures(&self) -> &[MirrorFailure] {
        &self.mirror_failures
    }

    /// Adds the pods in the manifest directory.
    pub(super) fn add_static_pods(&mut self, out: &mut Out) {
        let config = self.host.config.clone();
        for manifest in config.static_pods.iter() {
            let pod = static_pods::from_manifest(manifest, &config.name, out.now());
            self.add_static_pod(pod, out);
        }
    }

    fn add_static_pod(&mut self, pod: Typed<Pod>, out: &mut Out) {
        let uid = pod.uid();
        // The mirror is this pod's again, or `on_mirror` deletes it.
        self.orphaned_mirrors.retain(|orphan| orphan.pod.key() != pod.key());
        let mut worker = PodWorker::new(&self.host.config.name, pod, true);
        worker.restore_backoffs(&mut self.host, out);
        worker.is_process = self.host.config.processes.contains(&worker.process_name().as_str());
        self.workers.insert(uid, Arc::new(worker));
        self.static_pods.push((uid, false));
        self.update_worker(uid, out, |worker, host, out| {
            worker.trace(out, PodRecord::Added);
            // The process may have exited while no kubelet was running.
            let name = worker.process_name();
            let processes = &host.runtime.processes;
            if worker.is_process && !processes.runs(&name) && !processes.waits(&name) {
                worker.on_process(false, host, out);
            }
            worker.begin(host, out);
        });
        // A mirror pod may be left over from an earlier static pod of this name.
        let key = self.workers.get(&uid).map(|worker| worker.about.pod.clone());
        let known = key.and_then(|key| self.pods.get(&key)).and_then(Object::typed::<Pod>);
        if let Some(mirror) = known.filter(|mirror| static_pods::is_mirror(mirror.meta())) {
            self.on_mirror(&mirror.key(), Some(mirror.clone()), out);
        }
    }

    /// Handles a change of the manifest directory. Changed and removed pods are stopped; a
    /// replacement starts once its predecessor is gone.
    pub(super) fn on_manifests(&mut self, manifests: &[Typed<Pod>], out: &mut Out) {
        let name = self.host.config.name.clone();
        let now = out.now();
        let pods = manifests.iter().map(|it| static_pods::from_manifest(it, &name, now));
        let pods: Vec<Typed<Pod>> = pods.collect();
        let is_removed = |uid: &Uid| !pods.iter().any(|pod| pod.uid() == *uid);
        let known = self.static_pods.iter().map(|(uid, _)| *uid);
        for uid in known.filter(is_removed).collect::<Vec<_>>() {
            self.static_pods.retain(|(other, _)| *other != uid);
            let mirror = self.workers.get(&uid).and_then(|worker| worker.mirror.clone());
            // A successor replaces the mirror when it starts.
            if let Some(pod) = mirror.filter(|it| pods.iter().all(|pod| pod.key() != it.key())) {
                let orphan = OrphanedMirror { pod, is_deleting: false, has_failed: false };
                self.orphaned_mirrors.push(orphan);
            }
            self.update_worker(uid, out, PodWorker::on_removed);
        }
        let known = &self.static_pods;
        let is_new = |pod: &Typed<Pod>| !known.iter().any(|(uid, _)| *uid == pod.uid());
        self.waiting_static_pods = pods.into_iter().filter(is_new).collect();
        self.add_waiting_static_pods(out);
    }

    /// Adds the waiting static pods whose predecessor of the same name is gone.
    pub(super) fn add_waiting_static_pods(&mut self, out: &mut Out) {
        if self.orphaned_mirrors.iter().any(|orphan| orphan.is_deleting && !orphan.has_failed) {
            return;
        }
        for pod in std::mem::take(&mut self.waiting_static_pods) {
            let key = pod.key();
            let is_predecessor =
                |worker: &Arc<PodWorker>| worker.is_static && worker.about.pod == key;
            let has_predecessor = self.workers.values().any(is_predecessor);
            match has_predecessor {
                true => self.waiting_static_pods.push(pod),
                false => {
                    self.add_static_pod(pod, out);
                    self.create_mirror_pods(out);
                }
            }
        }
    }

    /// Tries to delete the mirrors of the static pods that have gone and terminated; with `retries`
    /// also those that failed before. Models HandlePodCleanups.
    pub(super) fn delete_orphaned_mirrors(&mut self, retries: bool, out: &mut Out) {
        for at in 0..self.orphaned_mirrors.len() {
            let orphan = &mut self.orphaned_mirrors[at];
            let key = orphan.pod.key();
            let is_terminating =
                self.workers.values().any(|it| it.is_static && it.about.pod == key);
            if !orphan.is_deleting && !is_terminating && (retries || !orphan.has_failed) {
                orphan.is_deleting = true;
                let mirror = orphan.pod.clone();
                self.delete_mirror(&mirror, Token::OrphanedMirror(mirror.uid()), out);
            }
        }
    }

    /// Handles the response to the deletion of an orphaned mirror, `None` if the connection was
    /// lost. The next heartbeat retries a deletion that the server could not decide.
    pub(super) fn on_mirror_deleted(&mut self, uid: Uid, response: Option<&Response>, now: Time) {
        let error = response.map(|response| response.result.as_ref().err());
        let is_undecided = error.is_none_or(|it| it.is_some_and(|status| status.code >= 429));
        self.orphaned_mirrors.retain(|orphan| orphan.pod.uid() != uid || is_undecided);
        for orphan in self.orphaned_mirrors.iter_mut().filter(|it| it.pod.uid() == uid) {
            orphan.is_deleting = false;
            orphan.has_failed = true;
            if self.mirror_failures.len() == FAILURES_MAX {
                self.mirror_failures.remove(0);
            }
            let error = error.flatten().map(|status| Str::from(status.message.as_str()));
            self.mirror_failures.push(MirrorFailure { at: now, pod: orphan.pod.key(), error });
        }
    }

    fn delete_mirror(&mut self, mirror: &Typed<Pod>, token: Token, out: &mut Out) {
        let options = DeleteOptions {
            grace_period_seconds: Some(0),
            uid: Some(mirror.uid()),
            ..DeleteOptions::default()
        };
        let resource = Resource::PODS;
        let key = mirror.key();
        self.host.client.call(out, Call::Delete { resource, key, options }, token);
    }

    /// Handles a change of a mirror pod, deleting it if it is stale. Models HandleMirrorPod.
    pub(super) fn on_mirror(&mut self, key: &Key, mirror: Option<Typed<Pod>>, out: &mut Out) {
        let known = self.static_pods.iter().map(|(uid, _)| *uid);
        let has_key = |uid: &Uid| self.workers.get(uid).is_some_and(|w| w.about.pod == *key);
        let owner = known.into_iter().find(has_key);
        let is_current = owner
            .and_then(|uid| self.workers.get(&uid))
            .zip(mirror.as_ref())
            .is_some_and(|(worker, mirror)| {
                let fits = static_pods::is_mirror_of(mirror.meta(), worker.pod.meta());
                fits && !mirror.meta().is_deleting()
            });
        if let Some(stale) = mirror.as_ref().filter(|_| !is_current) {
            self.delete_mirror(stale, Token::Event, out);
        }
        if let Some(uid) = owner {
            self.update_worker(uid, out, |worker, host, out| worker.on_mirror(mirror, host, out));
            self.create_mirror_pods(out);
        }
    }

    /// Creates the missing mirror pods.
    pub(super) fn create_mirror_pods(&mut self, out: &mut Out) {
        let Some(node_uid) = self.agent.registered_uid().filter(|_| self.pods.is_synced()) else {
            return;
        };
        let mut stale_mirrors = Vec::new();
        for (uid, is_creating) in &mut self.static_pods {
            let Some(worker) = self.workers.get(uid) else { continue };
            if *is_creating || worker.mirror.is_some() {
                continue;
            }
            let existing = self.pods.get(&worker.about.pod);
            let is_stale = |it: &&Object| !static_pods::is_mirror_of(it.meta(), worker.pod.meta());
            if let Some(existing) = existing.filter(is_stale).and_then(Object::typed::<Pod>) {
                // The deletion may have been lost when the old manifest was removed.
                stale_mirrors.push(existing);
                continue;
            }
            *is_creating = true;
            let object = static_pods::mirror(&worker.pod, &self.host.config.name, node_uid);
            let resource = Resource::PODS;
            let namespace = Str::from(object.namespace());
            let body = Payload::Object(object);
            let call = Call::Create { resource, namespace, body };
            self.host.client.call(out, call, Token::Mirror(*uid));
        }
        stale_mirrors.iter().for_each(|existing| self.delete_mirror(existing, Token::Event, out));
    }
}
