//! Static pods and mirror pods: creates and recreates the mirrors, and tracks the pods' external
//! processes.
//!
//! Models pkg/kubelet/kubelet.go HandleMirrorPod and tryReconcileMirrorPods, and
//! pkg/kubelet/pod/mirror_client.go.

use std::sync::Arc;

use super::cri::{Ending, Failure, NOT_STARTED, Note};
use super::node_context::{NodeContext, Out, Token};
use super::record::PodRecord;
use super::static_pods;
use super::sync_loop::Kubelet;
use super::worker::PodWorker;
use orrery_api::rpc::{Call, DeleteOptions, Payload};
use orrery_api::types::{Pod, Uid};
use orrery_api::{Key, Object, Resource, Str, Typed};

impl Kubelet {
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
            if let Some(mirror) = self.workers.get(&uid).and_then(|worker| worker.mirror.clone()) {
                self.delete_mirror(&mirror, out);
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

    /// Handles the start or stop of a static pod's external process.
    pub(super) fn on_process(&mut self, name: &Str, running: bool, out: &mut Out) {
        let is_expected = self.host.runtime.processes.set(name, running);
        let uid = self.worker_of(name).map(|worker| worker.uid());
        if let Some(uid) = uid.filter(|_| running || !is_expected) {
            self.update_worker(uid, out, |worker, host, out| worker.on_process(running, host, out));
        }
    }

    /// Stops the external processes of a pod that no longer has a manifest.
    pub(super) fn stop_processes(&mut self, pod: Uid) {
        let runs = self.host.runtime.pod(pod).map_or(&[][..], |pod| pod.containers());
        let known = self.host.config.processes;
        let ours = runs.iter().filter(|run| run.is_running() && known.contains(&run.name.as_str()));
        let names: Vec<Str> = ours.map(|run| run.name.clone()).collect();
        for name in names {
            if self.worker_of(&name).is_none() {
                self.host.runtime.processes.end(&name);
            }
        }
    }

    /// Handles a static pod's external process that fails after it starts.
    pub(super) fn on_process_failure(&mut self, name: &Str, failure: &Arc<Failure>, out: &mut Out) {
        let Some(uid) = self.worker_of(name).map(|worker| worker.uid()) else { return };
        self.host.runtime.processes.wait(name);
        self.update_worker(uid, out, |worker, host, out| worker.fail_process(failure, host, out));
    }

    fn worker_of(&self, name: &Str) -> Option<&Arc<PodWorker>> {
        self.workers.values().find(|worker| worker.is_process && worker.process_name() == *name)
    }

    fn delete_mirror(&mut self, mirror: &Typed<Pod>, out: &mut Out) {
        let options = DeleteOptions {
            grace_period_seconds: Some(0),
            uid: Some(mirror.uid()),
            ..DeleteOptions::default()
        };
        let resource = Resource::PODS;
        let key = mirror.key();
        self.host.client.call(out, Call::Delete { resource, key, options }, Token::Event);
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
            self.delete_mirror(stale, out);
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
        stale_mirrors.iter().for_each(|existing| self.delete_mirror(existing, out));
    }
}

impl PodWorker {
    /// Handles the start or stop of the pod's external process.
    pub(crate) fn on_process(&mut self, runs: bool, host: &mut NodeContext, out: &mut Out) {
        if !runs {
            self.exit_app_containers(static_pods::KILLED, host, out);
            return;
        }
        self.request_sync(out.now());
        self.on_wake(host, out);
    }

    /// Schedules the container's exit because its process fails shortly after starting.
    pub(crate) fn fail_process(
        &mut self,
        failure: &Arc<Failure>,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        let Some(name) = self.about.containers.last().cloned() else { return };
        let uid = self.uid();
        let run = host.runtime.pod(uid).and_then(|pod| pod.latest(&name));
        let begun = run.and_then(|run| Some((run.attempt, run.times()?.0)));
        let Some((attempt, started)) = begun else { return };
        if failure.code == NOT_STARTED {
            // A process that never started has no log.
            let message = failure.lines.first().map(|(_, text)| text.into()).unwrap_or_default();
            host.runtime.set_note(uid, &name, Note { reason: "StartError", message });
        } else {
            host.runtime.processes.fail(&self.process_name(), attempt, failure.clone());
        }
        host.runtime.doom(uid, &name, Ending { at: started + failure.after, code: failure.code });
        self.on_wake(host, out);
    }
}
