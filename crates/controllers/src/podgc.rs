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
const PERIOD: Duration = Duration::from_secs(20);
/// Time a node must be missing before its pods are collected. Models quarantineTime.
const QUARANTINE: Duration = Duration::from_secs(40);

/// The pod garbage collector.
#[derive(Clone, Debug)]
pub struct PodGc {
    start: Time,
    is_synced: bool,
    /// Pods in a terminal phase.
    finished: Set<Key>,
    finished_max: usize,
    /// Terminating pods that were never scheduled.
    unscheduled: Set<Key>,
    /// Missing nodes that still have pods bound to them, with the time each was first found
    /// missing.
    missing: Map<Str, Time>,
}

/// A work queue key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Item {
    /// A full GC pass.
    Look,
    /// A node that may have been deleted.
    Node(Str),
    /// A pod to delete. The flag is true if its node no longer exists.
    Pod(Key, bool),
}

/// The request in flight.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress {
    /// Getting the live node.
    Looking,
    /// Patching the pod's status.
    Marking,
    /// Deleting the pod.
    Deleting,
}

impl Controller for PodGc {
    type Key = Item;
    type Progress = Progress;

    const PROFILE: Profile = Profile::named("pod-garbage-collector-controller");

    fn new(config: &Config, _rng: Rng) -> Self {
        Self {
            start: Time::default(),
            is_synced: false,
            finished: Set::new(),
            finished_max: config.finished_pods_max,
            unscheduled: Set::new(),
            missing: Map::new(),
        }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::PODS, Resource::NODES]
    }

    fn on_synced(&mut self, caches: &Caches, queue: &mut Keys<'_, Item>) {
        (self.start, self.is_synced) = (queue.now, true);
        for pod in caches.of(Resource::PODS).objects().iter() {
            self.on_pod(None, Some(pod), caches, queue);
        }
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Item>) {
        if !self.is_synced {
            return;
        }
        if delta.object().resource() == Resource::PODS {
            return self.on_pod(delta.before.as_ref(), delta.after.as_ref(), caches, queue);
        }
        let name = &delta.object().meta().name;
        let is_lost = delta.after.as_ref().is_none_or(is_out_of_service);
        if is_lost && caches.of(Resource::PODS).on_node(name).next().is_some() {
            self.look_at(queue, queue.now);
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        item: &Item,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        match (item, resume) {
            (Item::Look, _) => self.look(ctx),
            (Item::Node(name), None) => {
                let key = Key::new("", name);
                let call = Call::Get { resource: Resource::NODES, key, part: Part::Main };
                Next::Call(vec![call], Progress::Looking)
            }
            (Item::Node(name), Some((_, replies))) => {
                self.missing.remove(name);
                if replies.object().is_err_and(Status::is_not_found) {
                    for pod in ctx.caches.of(Resource::PODS).on_node(name) {
                        ctx.add(Item::Pod(pod.key(), true));
                    }
                }
                Next::Done
            }
            (Item::Pod(key, orphaned), None) => collect(ctx, key, *orphaned),
            (Item::Pod(key, _), Some((Progress::Marking, replies))) => match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => delete(key),
            },
            (_, Some((_, replies))) => match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            },
        }
    }

    fn subject(&self, item: &Item) -> Subject {
        match item {
            Item::Look => Subject(Resource::PODS, Key::default()),
            Item::Node(name) => Subject(Resource::NODES, Key::new("", name)),
            Item::Pod(key, _) => Subject(Resource::PODS, key.clone()),
        }
    }
}

impl PodGc {
    fn on_pod(
        &mut self,
        before: Option<&Object>,
        after: Option<&Object>,
        caches: &Caches,
        queue: &mut Keys<'_, Item>,
    ) {
        let is_finished = |object| pod(object).is_some_and(Pod::is_terminal);
        let is_lost = |object: Option<&Object>| {
            let unassigned = pod(object).is_some_and(|pod| !pod.is_assigned());
            unassigned && object.is_some_and(|object| object.meta().is_deleting())
        };
        let Some(object) = after.or(before) else { return };
        if is_finished(before) != is_finished(after) {
            change(&mut self.finished, object, is_finished(after));
            if self.finished.len() > self.finished_max {
                self.look_at(queue, queue.now);
            }
        }
        if is_lost(before) != is_lost(after) {
            change(&mut self.unscheduled, object, is_lost(after));
            self.look_at(queue, queue.now);
        }
        let of = |object: Option<&Object>| {
            let is_going = object.is_some_and(|object| object.meta().is_deleting());
            pod(object).map(|pod| (pod.spec.node_name.clone(), is_going))
        };
        let Some((node, is_going)) = of(after).filter(|(node, _)| !node.is_empty()) else { return };
        let node = caches.of(Resource::NODES).get(&Key::new("", &node));
        if of(before) != of(after) && node.is_none_or(|node| is_going && is_out_of_service(node)) {
            self.look_at(queue, queue.now);
        }
    }

    /// Schedules a GC pass for the first tick at or after `at`.
    fn look_at(&self, queue: &mut Keys<'_, Item>, at: Time) {
        queue.add_at(Item::Look, next_tick(self.start, PERIOD, at));
    }

    /// Runs one GC pass. Models gc.
    fn look(&mut self, ctx: &mut Ctx<'_, Item>) -> Next<Progress> {
        self.collect_finished(ctx);
        for key in self.unscheduled.keys() {
            ctx.add(Item::Pod(key.clone(), false));
        }
        let nodes = ctx.caches.of(Resource::NODES);
        for node in nodes.objects().iter().filter(|node| is_out_of_service(node)) {
            let pods = ctx.caches.of(Resource::PODS).on_node(node.name());
            for pod in pods.filter(|pod| pod.meta().is_deleting()) {
                ctx.add(Item::Pod(pod.key(), false));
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
            if ctx.now.since(*since) >= QUARANTINE {
                ctx.add(Item::Node(name.clone()));
            } else {
                let due = next_tick(self.start, PERIOD, *since + QUARANTINE);
                next = Some(next.map_or(due, |next: Time| next.min(due)));
            }
        }
        next.map_or(Next::Done, |next| Next::Requeue(next.since(ctx.now)))
    }

    /// Enqueues the oldest terminated pods above the threshold for deletion. Models gcTerminated.
    fn collect_finished(&self, ctx: &mut Ctx<'_, Item>) {
        let surplus = self.finished.len().saturating_sub(self.finished_max);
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
        let mut oldest: Vec<_> = self.finished.keys().map(|key| (order(key), key)).collect();
        oldest.shared_sort();
        for (_, key) in oldest.into_iter().take(surplus) {
            ctx.add(Item::Pod(key.clone(), false));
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
fn collect(ctx: &mut Ctx<'_, Item>, key: &Key, orphaned: bool) -> Next<Progress> {
    let Some(object) = ctx.caches.of(Resource::PODS).get(key) else { return Next::Done };
    ctx.log(object, "PodGC is force deleting Pod", &[]);
    let Some(pod) = object.typed::<Pod>().filter(|pod| !pod.is_terminal()) else {
        return delete(key);
    };
    let why = ("True", "DeletionByPodGC", "PodGC: node no longer exists");
    let marked = disruption_target(object, why, ctx.now).filter(|_| orphaned);
    let pod = marked.unwrap_or(pod).with(|pod| {
        let mut status = (*pod.status).clone();
        status.phase = Str::new_static("Failed");
        status.observed_generation = object.meta().generation;
        pod.status = status.into();
    });
    Next::Call(vec![status_patch(&pod)], Progress::Marking)
}

fn delete(key: &Key) -> Next<Progress> {
    let options = DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
    let call = Call::Delete { resource: Resource::PODS, key: key.clone(), options };
    Next::Call(vec![call], Progress::Deleting)
}

fn change(set: &mut Set<Key>, object: &Object, is_in: bool) {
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
        let (name, namespace) = (name.into(), "default".into());
        let meta = ObjectMeta { name, namespace, ..ObjectMeta::default() };
        Object::new(meta, Pod { spec: spec.into(), status: status.into() })
    }

    #[test]
    fn pods_of_a_node_that_is_gone_go_after_a_while() {
        let mut world = World::new();
        world.pods_run = false;
        world.run(3000);
        world.add_node("node-1");
        world.silent.insert("node-1".into());
        world.create(pod("a", "node-1", "Running"));
        world.run(1000);
        world.delete::<Node>("node-1", &DeleteOptions::default());
        world.run(39_000);
        assert!(world.get::<Pod>("a").is_some());
        world.run(42_000);
        assert!(world.get::<Pod>("a").is_none());
    }

    #[test]
    fn pods_that_are_to_go_from_a_node_out_of_service_go_at_once() {
        let mut world = World::new();
        world.pods_run = false;
        world.run(3000);
        world.add_node("node-1");
        world.silent.insert("node-1".into());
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
    fn the_oldest_finished_pods_go_when_there_are_too_many() {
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
