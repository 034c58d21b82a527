//! The pod garbage collector: deletes excess terminated pods, pods on deleted nodes, and
//! terminating pods that are unscheduled or on out-of-service nodes.
//!
//! Upstream runs a pass every 20 seconds; here a pass is skipped when it would find nothing.
//!
//! Models pkg/controller/podgc/gc_controller.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::manager::next_tick;
use super::record::Subject;
use super::taint_eviction::{disruption_target, status_patch};
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part};
use orrery_api::types::{Node, Pod};
use orrery_api::{Key, Object, Resource, Status, Str};
use orrery_client::Delta;
use orrery_sim::{Duration, Map, Rng, Set, SharedSort, Time};

/// Interval between GC passes. Models gcCheckPeriod.
const GC_CHECK_PERIOD: Duration = Duration::from_secs(20);
/// Time a node must be missing before its pods are collected. Models quarantineTime.
const QUARANTINE_TIME: Duration = Duration::from_secs(40);

/// The pod garbage collector.
#[derive(Clone, Debug)]
pub(crate) struct PodGc {
    start: Time,
    is_synced: bool,
    /// Pods in a terminal phase.
    terminated: Set<Key>,
    terminated_threshold: usize,
    /// Terminating pods that were never scheduled.
    unscheduled: Set<Key>,
    /// Missing nodes that still have pods bound to them, with the time each was first found
    /// missing.
    missing: Map<Str, Time>,
}

/// A work queue key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum PodGcKey {
    /// A full GC pass.
    Gc,
    /// A node that may have been deleted.
    Node(Str),
    /// A pod to delete. The flag is true if its node no longer exists.
    Pod(Key, bool),
}

/// The request in flight.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Progress {
    /// Getting the live node.
    GettingNode,
    /// Patching the pod's status.
    MarkingFailed,
    /// Deleting the pod.
    Deleting,
}

impl Controller for PodGc {
    type Key = PodGcKey;
    type Progress = Progress;

    const PROFILE: Profile = Profile::named("pod-garbage-collector-controller");

    fn new(config: &Config, _rng: Rng) -> Self {
        Self {
            start: Time::default(),
            is_synced: false,
            terminated: Set::new(),
            terminated_threshold: config.finished_pods_max,
            unscheduled: Set::new(),
            missing: Map::new(),
        }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::PODS, Resource::NODES]
    }

    fn on_synced(&mut self, caches: &Caches, queue: &mut Keys<'_, PodGcKey>) {
        (self.start, self.is_synced) = (queue.now, true);
        for pod in caches.of(Resource::PODS).objects().iter() {
            self.on_pod(None, Some(pod), caches, queue);
        }
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, PodGcKey>) {
        if !self.is_synced {
            return;
        }
        if delta.object().resource() == Resource::PODS {
            return self.on_pod(delta.before.as_ref(), delta.after.as_ref(), caches, queue);
        }
        let name = &delta.object().meta().name;
        let is_gone_or_out_of_service = delta.after.as_ref().is_none_or(is_out_of_service);
        if is_gone_or_out_of_service && caches.of(Resource::PODS).on_node(name).next().is_some() {
            self.schedule_gc(queue, queue.now);
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, PodGcKey>,
        item: &PodGcKey,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        match (item, resume) {
            (PodGcKey::Gc, _) => self.gc(ctx),
            (PodGcKey::Node(name), None) => {
                let key = Key::new("", name);
                let call = Call::Get { resource: Resource::NODES, key, part: Part::Main };
                Next::Call(vec![call], Progress::GettingNode)
            }
            (PodGcKey::Node(name), Some((_, replies))) => {
                self.missing.remove(name);
                if replies.object().is_err_and(Status::is_not_found) {
                    for pod in ctx.caches.of(Resource::PODS).on_node(name) {
                        ctx.add(PodGcKey::Pod(pod.key(), true));
                    }
                }
                Next::Done
            }
            (PodGcKey::Pod(key, orphaned), None) => mark_failed_and_delete(ctx, key, *orphaned),
            (PodGcKey::Pod(key, _), Some((Progress::MarkingFailed, replies))) => {
                match replies.object() {
                    Err(status) if !status.is_not_found() => Next::refused(status),
                    _ => delete(key),
                }
            }
            (_, Some((_, replies))) => match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            },
        }
    }

    fn subject(&self, item: &PodGcKey) -> Subject {
        match item {
            PodGcKey::Gc => Subject(Resource::PODS, Key::default()),
            PodGcKey::Node(name) => Subject(Resource::NODES, Key::new("", name)),
            PodGcKey::Pod(key, _) => Subject(Resource::PODS, key.clone()),
        }
    }
}

impl PodGc {
    fn on_pod(
        &mut self,
        before: Option<&Object>,
        after: Option<&Object>,
        caches: &Caches,
        queue: &mut Keys<'_, PodGcKey>,
    ) {
        let is_terminated = |object| pod(object).is_some_and(Pod::is_terminal);
        let is_unscheduled_terminating = |object: Option<&Object>| {
            let unassigned = pod(object).is_some_and(|pod| !pod.is_assigned());
            unassigned && object.is_some_and(|object| object.meta().is_deleting())
        };
        let Some(object) = after.or(before) else { return };
        if is_terminated(before) != is_terminated(after) {
            set_membership(&mut self.terminated, object, is_terminated(after));
            if self.terminated.len() > self.terminated_threshold {
                self.schedule_gc(queue, queue.now);
            }
        }
        if is_unscheduled_terminating(before) != is_unscheduled_terminating(after) {
            set_membership(&mut self.unscheduled, object, is_unscheduled_terminating(after));
            self.schedule_gc(queue, queue.now);
        }
        let placement = |object: Option<&Object>| {
            let is_terminating = object.is_some_and(|object| object.meta().is_deleting());
            pod(object).map(|pod| (pod.spec.node_name.clone(), is_terminating))
        };
        let Some((node, is_terminating)) = placement(after).filter(|(node, _)| !node.is_empty())
        else {
            return;
        };
        if placement(before) == placement(after) {
            return;
        }
        let node = caches.of(Resource::NODES).get(&Key::new("", &node));
        if node.is_none_or(|node| is_terminating && is_out_of_service(node)) {
            self.schedule_gc(queue, queue.now);
        }
    }

    /// Schedules a GC pass for the first tick at or after `at`.
    fn schedule_gc(&self, queue: &mut Keys<'_, PodGcKey>, at: Time) {
        queue.add_at(PodGcKey::Gc, next_tick(self.start, GC_CHECK_PERIOD, at));
    }

    /// Runs one GC pass. Models gc.
    fn gc(&mut self, ctx: &mut Ctx<'_, PodGcKey>) -> Next<Progress> {
        self.gc_terminated(ctx);
        for key in self.unscheduled.keys() {
            ctx.add(PodGcKey::Pod(key.clone(), false));
        }
        let nodes = ctx.caches.of(Resource::NODES);
        for node in nodes.objects().iter().filter(|node| is_out_of_service(node)) {
            let pods = ctx.caches.of(Resource::PODS).on_node(node.name());
            for pod in pods.filter(|pod| pod.meta().is_deleting()) {
                ctx.add(PodGcKey::Pod(pod.key(), false));
            }
        }
        let bound = ctx.caches.of(Resource::PODS).objects().iter();
        let names = bound.filter_map(|pod| pod.get::<Pod>().map(|pod| &pod.spec.node_name));
        let is_missing = |name: &&Str| !name.is_empty() && nodes.get(&Key::new("", name)).is_none();
        let mut missing = Map::new();
        for name in names.filter(is_missing) {
            let since = self.missing.get(name).copied().unwrap_or(ctx.now);
            missing.insert(name.clone(), since);
        }
        self.missing = missing;
        let mut next = None;
        for (name, since) in &self.missing {
            if ctx.now.since(*since) >= QUARANTINE_TIME {
                ctx.add(PodGcKey::Node(name.clone()));
            } else {
                let due = next_tick(self.start, GC_CHECK_PERIOD, *since + QUARANTINE_TIME);
                next = Some(next.map_or(due, |next: Time| next.min(due)));
            }
        }
        next.map_or(Next::Done, |next| Next::Requeue(next.since(ctx.now)))
    }

    /// Enqueues the oldest terminated pods above the threshold for deletion. Models gcTerminated.
    fn gc_terminated(&self, ctx: &mut Ctx<'_, PodGcKey>) {
        let surplus = self.terminated.len().saturating_sub(self.terminated_threshold);
        if surplus == 0 {
            return;
        }
        let pods = ctx.caches.of(Resource::PODS);
        // Pods evicted by a kubelet are deleted first.
        let order = |key: &Key| {
            let object = pods.get(key)?;
            let status = &object.get::<Pod>()?.status;
            let is_evicted = status.phase == "Failed" && status.reason == "Evicted";
            Some((!is_evicted, object.meta().creation_timestamp, object.name().to_owned()))
        };
        let mut oldest: Vec<_> = self.terminated.keys().map(|key| (order(key), key)).collect();
        oldest.shared_sort();
        for (_, key) in oldest.into_iter().take(surplus) {
            ctx.add(PodGcKey::Pod(key.clone(), false));
        }
    }
}

fn pod(object: Option<&Object>) -> Option<&Pod> {
    object.and_then(Object::get::<Pod>)
}

/// Returns whether a node is not ready and has the out-of-service taint.
fn is_out_of_service(node: &Object) -> bool {
    const TAINT: &str = "node.kubernetes.io/out-of-service";
    let node = node.get::<Node>();
    node.is_some_and(|node| !node.is_ready() && node.spec.taints.iter().any(|t| t.key == TAINT))
}

/// Force-deletes a pod. A non-terminal pod is first marked Failed, since no kubelet will report its
/// termination, and gets `DisruptionTarget` if its node is gone. Models
/// markFailedAndDeletePodWithCondition.
fn mark_failed_and_delete(
    ctx: &mut Ctx<'_, PodGcKey>,
    key: &Key,
    orphaned: bool,
) -> Next<Progress> {
    let Some(object) = ctx.caches.of(Resource::PODS).get(key) else { return Next::Done };
    ctx.log(object, "PodGC is force deleting Pod", &[]);
    let Some(pod) = object.typed::<Pod>().filter(|pod| !pod.is_terminal()) else {
        return delete(key);
    };
    let condition = ("True", "DeletionByPodGC", "PodGC: node no longer exists");
    let marked = disruption_target(object, condition, ctx.now).filter(|_| orphaned);
    let pod = marked.unwrap_or(pod).with(|pod| {
        let mut status = (*pod.status).clone();
        status.phase = Str::new_static("Failed");
        status.observed_generation = object.meta().generation;
        pod.status = status.into();
    });
    Next::Call(vec![status_patch(&pod)], Progress::MarkingFailed)
}

fn delete(key: &Key) -> Next<Progress> {
    let options = DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
    let call = Call::Delete { resource: Resource::PODS, key: key.clone(), options };
    Next::Call(vec![call], Progress::Deleting)
}

fn set_membership(set: &mut Set<Key>, object: &Object, is_in: bool) {
    if is_in {
        set.add(object.key());
    } else {
        set.remove(&object.key());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_api::types::{ObjectMeta, PodSpec, PodStatus, Taint};

    fn pod(name: &str, node: &str, phase: &str) -> Object {
        let spec = PodSpec { node_name: node.into(), ..PodSpec::default() };
        let status = PodStatus { phase: phase.into(), ..PodStatus::default() };
        let name = name.into();
        let namespace = "default".into();
        let meta = ObjectMeta { name, namespace, ..ObjectMeta::default() };
        Object::new(meta, Pod { spec: spec.into(), status: status.into() })
    }

    #[test]
    fn orphaned_pods_are_deleted_after_quarantine() {
        let mut world = World::new();
        world.pods_run = false;
        world.run(3000);
        world.add_node("node-1");
        world.unresponsive_nodes.insert("node-1".into());
        world.create(pod("a", "node-1", "Running"));
        world.run(1000);
        world.delete::<Node>("node-1", &DeleteOptions::default());
        world.run(39_000);
        assert!(world.get::<Pod>("a").is_some());
        world.run(42_000);
        assert!(world.get::<Pod>("a").is_none());
    }

    #[test]
    fn terminating_pods_on_out_of_service_nodes_are_force_deleted() {
        let mut world = World::new();
        world.pods_run = false;
        world.run(3000);
        world.add_node("node-1");
        world.unresponsive_nodes.insert("node-1".into());
        world.create(pod("a", "node-1", "Running"));
        world.create(pod("b", "node-1", "Running"));
        world.run(60_000);
        world.delete::<Pod>("a", &DeleteOptions::default());
        world.run(30_000);
        assert!(world.get::<Pod>("a").is_some());
        world.change::<Node>("node-1", |node| {
            let mut spec = (*node.spec).clone();
            let taint = Taint {
                key: "node.kubernetes.io/out-of-service".into(),
                effect: "NoSchedule".into(),
                ..Taint::default()
            };
            spec.taints = spec.taints.iter().cloned().chain([taint]).collect();
            node.spec = spec.into();
        });
        world.run(21_000);
        assert!(world.get::<Pod>("a").is_none());
        world.delete::<Pod>("b", &DeleteOptions::default());
        world.run(21_000);
        assert!(world.get::<Pod>("b").is_none());
    }

    #[test]
    fn oldest_terminated_pods_are_deleted_above_the_threshold() {
        let config = Config { finished_pods_max: 2, ..Config::default() };
        let mut world = World::with_config(config);
        world.pods_run = false;
        world.run(3000);
        world.add_node("node-1");
        for name in ["c", "b", "a"] {
            world.create(pod(name, "node-1", "Succeeded"));
            world.run(1000);
        }
        world.run(21_000);
        let names: Vec<String> = world.all::<Pod>().iter().map(|pod| pod.name().into()).collect();
        assert_eq!(names, ["a", "b"]);
    }
}
