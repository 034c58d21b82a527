//! The taint eviction controller: evicts pods from nodes with NoExecute taints, at once if they do
//! not tolerate them, or else after `tolerationSeconds`.
//!
//! Models pkg/controller/tainteviction/taint_eviction.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch};
use orrery_api::types::{Node, ObjectReference, Pod, PodCondition, Taint, Toleration};
use orrery_api::{Key, Object, Resource, Str, Timestamp, Typed};
use orrery_client::Delta;
use orrery_sim::{Duration, Map, Rng, Set, Time};

/// Maximum number of attempts to delete a pod.
const MAX_ATTEMPTS: u8 = 5;

/// The taint eviction controller.
#[derive(Clone, Debug)]
pub(crate) struct TaintEviction {
    /// Scheduled and in-progress evictions, by pod.
    evictions: Map<Key, Eviction>,
    /// Scheduled evictions, ordered by due time.
    due: Set<(Time, Key)>,
}

/// The state of a pod's eviction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Eviction {
    /// Scheduled for this time.
    Scheduled(Time),
    /// In progress.
    Fired,
}

/// A work queue key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum TaintEvictionKey {
    /// A node whose taints changed. Nodes are processed before pods, as upstream.
    Node(Str),
    /// A pod that was deleted, or was bound or changed its tolerations on a tainted node.
    Pod(Key),
    /// The evictions that are due.
    Due,
    /// A pod to delete.
    Evict(Key),
}

/// The request in flight, with the attempt number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Progress {
    /// Getting the live pod.
    Getting(u8),
    /// Adding the `DisruptionTarget` condition.
    Marking(u8),
    /// Deleting the pod.
    Deleting(u8),
}

impl Controller for TaintEviction {
    type Key = TaintEvictionKey;
    type Progress = Progress;

    const PROFILE: Profile = Profile { workers: 8, ..Profile::named("taint-eviction-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self { evictions: Map::new(), due: Set::new() }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::NODES, Resource::PODS]
    }

    fn on_change(
        &mut self,
        delta: &Delta,
        caches: &Caches,
        queue: &mut Keys<'_, TaintEvictionKey>,
    ) {
        let before = delta.before.as_ref();
        let after = delta.after.as_ref();
        if delta.object().resource() == Resource::NODES {
            let taints = |node: Option<&Object>| node.map(no_execute).unwrap_or_default();
            if after.is_some() && taints(before) != taints(after) {
                queue.add(TaintEvictionKey::Node(delta.object().meta().name.clone()));
            }
            return;
        }
        let key = delta.object().key();
        let Some(pod) = after.and_then(Object::get::<Pod>) else {
            if self.evictions.contains_key(&key) {
                queue.add(TaintEvictionKey::Pod(key));
            }
            return;
        };
        let same = before.and_then(Object::get::<Pod>).is_some_and(|old| {
            old.spec.node_name == pod.spec.node_name && old.spec.tolerations == pod.spec.tolerations
        });
        if !same && !taints_of(caches, &pod.spec.node_name).is_empty() {
            queue.add(TaintEvictionKey::Pod(key));
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, TaintEvictionKey>,
        item: &TaintEvictionKey,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        match (item, resume) {
            (TaintEvictionKey::Evict(key), Some((progress, replies))) => {
                let next = continue_eviction(ctx, key, progress, &replies);
                if !matches!(next, Next::Call(..)) {
                    // If the pod still exists, the next taint change evaluates it again.
                    self.evictions.remove(key);
                }
                next
            }
            (TaintEvictionKey::Evict(key), None) => evict(ctx, key),
            (TaintEvictionKey::Node(name), _) => {
                let taints = taints_of(ctx.caches, name);
                for pod in ctx.caches.of(Resource::PODS).on_node(name) {
                    self.process_pod_on_node(ctx, pod, &taints);
                }
                self.enqueue_next_due(ctx)
            }
            (TaintEvictionKey::Pod(key), _) => {
                match ctx.caches.of(Resource::PODS).get(key) {
                    None => self.cancel(ctx, key),
                    Some(pod) => {
                        let node = pod.get::<Pod>().map(|pod| pod.spec.node_name.clone());
                        let taints = taints_of(ctx.caches, &node.unwrap_or_default());
                        if !taints.is_empty() {
                            self.process_pod_on_node(ctx, pod, &taints);
                        }
                    }
                }
                self.enqueue_next_due(ctx)
            }
            (TaintEvictionKey::Due, _) => self.fire(ctx),
        }
    }

    fn subject(&self, item: &TaintEvictionKey) -> Subject {
        match item {
            TaintEvictionKey::Node(name) => Subject(Resource::NODES, Key::new("", name)),
            TaintEvictionKey::Pod(key) | TaintEvictionKey::Evict(key) => {
                Subject(Resource::PODS, key.clone())
            }
            TaintEvictionKey::Due => Subject(Resource::NODES, Key::default()),
        }
    }
}

impl TaintEviction {
    /// Schedules or cancels the eviction of a pod on a node with `taints`. Models processPodOnNode.
    fn process_pod_on_node(
        &mut self,
        ctx: &mut Ctx<'_, TaintEvictionKey>,
        object: &Object,
        taints: &[Taint],
    ) {
        let (key, Some(pod)) = (object.key(), object.get::<Pod>()) else { return };
        if taints.is_empty() {
            return self.cancel(ctx, &key);
        }
        let wait = match min_toleration_time(&pod.spec.tolerations, taints) {
            TolerationTime::None => {
                self.cancel(ctx, &key);
                return self.schedule(key, ctx.now);
            }
            TolerationTime::Forever => return self.cancel(ctx, &key),
            TolerationTime::For(wait) => wait,
        };
        match self.evictions.get(&key) {
            // An existing eviction keeps its time, even if the taints have changed since.
            Some(_) => {}
            None => self.schedule(key, ctx.now + wait),
        }
    }

    fn schedule(&mut self, key: Key, at: Time) {
        self.evictions.insert(key.clone(), Eviction::Scheduled(at));
        self.due.add((at, key));
    }

    /// Cancels a scheduled eviction and emits an event. Models cancelWorkWithEvent.
    fn cancel(&mut self, ctx: &mut Ctx<'_, TaintEvictionKey>, key: &Key) {
        if let Some(Eviction::Scheduled(at)) = self.evictions.remove(key) {
            self.due.remove(&(at, key.clone()));
            let message = format!("Cancelling deletion of Pod {key}");
            ctx.emit_event(reference(key), (false, "TaintManagerEviction"), message.into());
        }
    }

    fn enqueue_next_due(&self, ctx: &mut Ctx<'_, TaintEvictionKey>) -> Next<Progress> {
        if let Some(((at, _), ())) = self.due.first() {
            ctx.add_at(TaintEvictionKey::Due, *at);
        }
        Next::Done
    }

    fn fire(&mut self, ctx: &mut Ctx<'_, TaintEvictionKey>) -> Next<Progress> {
        while let Some(((at, key), ())) = self.due.first()
            && *at <= ctx.now
        {
            let at = *at;
            let key = key.clone();
            self.due.remove(&(at, key.clone()));
            self.evictions.insert(key.clone(), Eviction::Fired);
            ctx.add(TaintEvictionKey::Evict(key));
        }
        self.enqueue_next_due(ctx)
    }
}

/// Starts a pod's eviction. Models deletePodHandler.
fn evict(ctx: &mut Ctx<'_, TaintEvictionKey>, key: &Key) -> Next<Progress> {
    let message = format!("Marking for deletion Pod {key}");
    ctx.emit_event(reference(key), (false, "TaintManagerEviction"), message.into());
    Next::Call(vec![get_pod(key)], Progress::Getting(1))
}

/// Continues an eviction after a response. Models addConditionAndDeletePod.
fn continue_eviction(
    ctx: &Ctx<'_, TaintEvictionKey>,
    key: &Key,
    progress: Progress,
    replies: &Replies,
) -> Next<Progress> {
    let (Progress::Getting(n) | Progress::Marking(n) | Progress::Deleting(n)) = progress;
    match (progress, replies.object()) {
        (_, Err(status)) if status.is_not_found() => Next::Done,
        (_, Err(_)) if n < MAX_ATTEMPTS => Next::Call(vec![get_pod(key)], Progress::Getting(n + 1)),
        (Progress::Getting(n), Ok(Some(live))) => match disruption_patch(live, ctx.now) {
            Some(call) => Next::Call(vec![call], Progress::Marking(n)),
            None => Next::Call(vec![delete(key)], Progress::Deleting(n)),
        },
        (Progress::Marking(n), Ok(_)) => Next::Call(vec![delete(key)], Progress::Deleting(n)),
        // The deletion succeeded, or the attempts are used up.
        _ => Next::Done,
    }
}

/// Returns the status patch that adds `DisruptionTarget`; `None` if it is already set.
fn disruption_patch(live: &Object, now: Time) -> Option<Call> {
    let condition =
        ("True", "DeletionByTaintManager", "Taint manager: deleting due to NoExecute taint");
    disruption_target(live, condition, now).map(|pod| status_patch(&pod))
}

/// Returns the pod with the given `DisruptionTarget` condition; `None` if that changes nothing.
pub(super) fn disruption_target(
    live: &Object,
    (status, reason, message): (&'static str, &'static str, &'static str),
    now: Time,
) -> Option<Typed<Pod>> {
    let pod = live.typed::<Pod>()?;
    let condition = PodCondition {
        kind: Str::new_static("DisruptionTarget"),
        status: Str::new_static(status),
        reason: Str::new_static(reason),
        message: Str::new_static(message),
        observed_generation: live.meta().generation,
        ..PodCondition::default()
    };
    let mut status = (*pod.status).clone();
    status.set_condition(condition, Timestamp::at(now));
    (status != *pod.status).then(|| pod.with(|pod| pod.status = status.into()))
}

/// Returns the request that patches a pod's status.
pub(super) fn status_patch(pod: &Typed<Pod>) -> Call {
    Call::Patch {
        resource: Resource::PODS,
        key: pod.key(),
        part: Part::Status,
        patch: Patch::Status(pod.object().clone()),
    }
}

fn get_pod(key: &Key) -> Call {
    Call::Get { resource: Resource::PODS, key: key.clone(), part: Part::Main }
}

fn delete(key: &Key) -> Call {
    let options = DeleteOptions::default();
    Call::Delete { resource: Resource::PODS, key: key.clone(), options }
}

/// The time for which a pod tolerates a set of taints.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum TolerationTime {
    None,
    For(Duration),
    Forever,
}

/// Returns the shortest toleration time, using the first matching toleration of each taint. Models
/// GetMatchingTolerations and getMinTolerationTime.
fn min_toleration_time(tolerations: &[Toleration], taints: &[Taint]) -> TolerationTime {
    let mut shortest: Option<i64> = None;
    for taint in taints {
        let Some(used) = tolerations.iter().find(|toleration| toleration.tolerates(taint)) else {
            return TolerationTime::None;
        };
        shortest = shortest.into_iter().chain(used.toleration_seconds).min();
    }
    shortest.map_or(TolerationTime::Forever, |seconds| {
        TolerationTime::For(Duration::from_secs(seconds.max(0) as u64))
    })
}

fn taints_of(caches: &Caches, node: &str) -> Vec<Taint> {
    let node = caches.of(Resource::NODES).get(&Key::new("", node));
    node.map(no_execute).unwrap_or_default()
}

fn no_execute(node: &Object) -> Vec<Taint> {
    let Some(node) = node.get::<Node>() else { return Vec::new() };
    node.spec.taints.iter().filter(|taint| taint.effect == "NoExecute").cloned().collect()
}

/// Returns a pod reference without a UID, as this controller's events use.
fn reference(key: &Key) -> ObjectReference {
    ObjectReference {
        api_version: Str::new_static("v1"),
        kind: Str::new_static("Pod"),
        namespace: key.namespace().into(),
        name: key.name().into(),
        ..ObjectReference::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortest_matching_toleration_wins() {
        let taint = |key: &str, value: &str| Taint {
            key: key.into(),
            value: value.into(),
            effect: "NoExecute".into(),
            ..Taint::default()
        };
        let toleration = |key: &str, operator: &str, value: &str, seconds| Toleration {
            key: key.into(),
            operator: operator.into(),
            value: value.into(),
            toleration_seconds: seconds,
            ..Toleration::default()
        };
        let for_secs = |secs| TolerationTime::For(Duration::from_secs(secs));
        let check = |tolerations: &[Toleration], expected| {
            let taints = [taint("a", "x"), taint("b", "")];
            assert_eq!(min_toleration_time(tolerations, &taints), expected);
        };
        let exists = |key, seconds| toleration(key, "Exists", "", seconds);
        check(&[], TolerationTime::None);
        check(&[exists("a", None)], TolerationTime::None);
        check(&[exists("a", None), exists("b", None)], TolerationTime::Forever);
        check(&[exists("a", Some(9)), exists("b", Some(3))], for_secs(3));
        check(&[exists("a", Some(9)), exists("b", None)], for_secs(9));
        check(&[exists("", Some(-1))], for_secs(0));
        check(&[exists("", Some(9)), exists("a", Some(3))], for_secs(9));
        check(&[exists("a", None), exists("", Some(3)), exists("a", Some(1))], for_secs(3));
        check(&[exists("b", None), toleration("a", "Equal", "y", None)], TolerationTime::None);
        check(&[exists("b", None), toleration("a", "", "x", Some(4))], for_secs(4));
    }
}
