//! Informer event handlers: keep the leader's scheduler cache and queue up to date.
//!
//! Models pkg/scheduler/eventhandlers.go.

use super::framework::Event;
use super::informers::Watched;
use super::pod::{PodInfo, has_same_needs};
use super::work::{SchedulerEnv, Work};
use super::{NAME, Out};
use orrery_api::types::{Node, Pod};
use orrery_api::{Object, Typed};
use orrery_client::Delta;

impl Work {
    /// Dispatches one informer delta.
    pub(super) fn on_delta(&mut self, watched: Watched, delta: &Delta, env: &mut SchedulerEnv<'_>) {
        match watched {
            Watched::Pods => {
                self.on_pod(non_terminal(&delta.before), non_terminal(&delta.after), env)
            }
            Watched::Nodes => {
                let node = |object: &Option<Object>| object.as_ref()?.typed::<Node>();
                self.on_node(node(&delta.before), node(&delta.after), env);
            }
            Watched::Services => {
                if let Some(services) = &mut self.cache.services {
                    services.apply(delta);
                }
            }
            // Plugins read these during a cycle, but changes to them requeue no pods.
            Watched::Namespaces
            | Watched::ReplicationControllers
            | Watched::ReplicaSets
            | Watched::StatefulSets
            | Watched::Budgets => {}
            Watched::Claims | Watched::Volumes | Watched::Classes | Watched::Drivers => {
                if let Some(object) = &delta.after {
                    self.on_event(&Event::StorageChanged(object), env);
                    self.resume_bindings(env);
                }
            }
        }
    }

    /// Adds a newly observed pod to the cache or the queue. Returns whether it was added to the
    /// cache.
    pub(super) fn add_pod(&mut self, pod: &Typed<Pod>, out: &Out) -> bool {
        if pod.is_terminal() {
            return false;
        }
        if pod.is_assigned() {
            self.cache.add_pod(pod);
        } else if is_responsible_for(pod) {
            let info = PodInfo::new(pod.clone());
            let node = &pod.status.nominated_node_name;
            if !node.is_empty() {
                self.nominations.add(&info, node.clone());
            }
            self.queue.add(info, out.now(), out.current());
        }
        pod.is_assigned()
    }

    fn on_node(
        &mut self,
        before: Option<Typed<Node>>,
        after: Option<Typed<Node>>,
        env: &mut SchedulerEnv<'_>,
    ) {
        match (&before, &after) {
            (None, Some(node)) => {
                self.cache.set_node(node.clone());
                self.on_event(&Event::NodeAdded(node), env);
            }
            (Some(before), Some(after)) => {
                self.cache.set_node(after.clone());
                if node_changed(before, after) {
                    self.on_event(&Event::NodeUpdated { before, after }, env);
                }
            }
            (Some(node), None) => {
                self.on_event(&Event::NodeDeleted(node), env);
                self.cache.remove_node(node.name());
            }
            (None, None) => {}
        }
    }

    fn on_pod(
        &mut self,
        before: Option<Typed<Pod>>,
        after: Option<Typed<Pod>>,
        env: &mut SchedulerEnv<'_>,
    ) {
        match (&before, &after) {
            (Some(before), Some(after)) if before.uid() == after.uid() => {
                self.on_pod_updated(before, after, env);
            }
            _ => {
                if let Some(pod) = &before {
                    self.on_pod_deleted(pod, env);
                }
                if let Some(pod) = &after
                    && self.add_pod(pod, env.out)
                {
                    self.on_event(&Event::AssignedPodAdded(pod), env);
                }
            }
        }
    }

    fn on_pod_updated(
        &mut self,
        before: &Typed<Pod>,
        after: &Typed<Pod>,
        env: &mut SchedulerEnv<'_>,
    ) {
        if before.is_assigned() {
            self.cache.update_pod(before, after);
            if !has_same_needs(before, after) {
                self.on_event(&Event::AssignedPodUpdated { before, after }, env);
            }
        } else if after.is_assigned() {
            let key = after.key();
            self.cache.add_pod(after);
            self.queue.remove(&key);
            self.nominations.remove(&key);
            self.on_event(&Event::AssignedPodAdded(after), env);
        } else if is_responsible_for(before) {
            self.on_pending_pod_updated(before, after, env);
        }
    }

    fn on_pending_pod_updated(
        &mut self,
        before: &Typed<Pod>,
        after: &Typed<Pod>,
        env: &mut SchedulerEnv<'_>,
    ) {
        if self.cache.assumed(after.uid()).is_some() {
            if after.meta().is_deleting() && !before.meta().is_deleting() {
                self.on_assumed_pod_deleted(after, env);
            }
            return;
        }
        let now = env.out.now();
        let current = env.out.current();
        if let Some(sub_queue) = self.queue.update(before, after, now, current) {
            env.record_move(after.key(), sub_queue, "UnscheduledPodUpdate");
        }
        let [old_node, new_node] = [before, after].map(|pod| &pod.status.nominated_node_name);
        if !new_node.is_empty() {
            self.nominations.add(&PodInfo::new(after.clone()), new_node.clone());
        } else if !old_node.is_empty() {
            self.nominations.remove(&after.key());
        }
        if !old_node.is_empty() && old_node != new_node {
            // To lower-priority pods, the nominated pod occupied that node.
            self.on_event(&Event::AssignedPodDeleted(before), env);
        }
    }

    fn on_pod_deleted(&mut self, pod: &Typed<Pod>, env: &mut SchedulerEnv<'_>) {
        if pod.is_assigned() {
            self.cache.remove_pod(pod);
            self.on_event(&Event::AssignedPodDeleted(pod), env);
        } else if is_responsible_for(pod) {
            let key = pod.key();
            self.queue.remove(&key);
            let nominated = self.nominations.remove(&key).is_some();
            if self.cache.assumed(pod.uid()).is_some() {
                self.on_assumed_pod_deleted(pod, env);
            } else if nominated {
                self.on_event(&Event::AssignedPodDeleted(pod), env);
            }
        }
    }

    /// Handles the deletion of an assumed pod. Models handleAssumedPodDeletion.
    fn on_assumed_pod_deleted(&mut self, pod: &Typed<Pod>, env: &mut SchedulerEnv<'_>) {
        self.cache.forget(pod.uid());
        self.on_event(&Event::AssignedPodDeleted(pod), env);
        // If the pod was waiting in PreBind, it can stop waiting.
        self.resume_bindings(env);
    }
}

/// Returns the pod unless it is terminal: terminal pods use no resources and count as deleted.
fn non_terminal(object: &Option<Object>) -> Option<Typed<Pod>> {
    object.as_ref()?.typed::<Pod>().filter(|pod| !pod.is_terminal())
}

fn is_responsible_for(pod: &Pod) -> bool {
    pod.spec.scheduler_name == NAME
}

/// Returns whether a node changed in a way that affects scheduling; heartbeats do not. Models
/// pkg/scheduler/framework/events.go NodeSchedulingPropertiesChange.
fn node_changed(before: &Typed<Node>, after: &Typed<Node>) -> bool {
    let labels = before.meta().labels != after.meta().labels;
    labels
        || before.spec.unschedulable != after.spec.unschedulable
        || before.spec.taints != after.spec.taints
        || before.status.allocatable != after.status.allocatable
}
