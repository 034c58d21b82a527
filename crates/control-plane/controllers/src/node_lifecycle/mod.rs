//! The node lifecycle controller: detects unresponsive nodes, taints them and marks their pods not
//! ready.
//!
//! Upstream checks every node every five seconds. Here the monitor sleeps until the first of those
//! ticks on which a node has changed or a grace period has expired. The ticks and their effects are
//! the same.
//!
//! Models pkg/controller/nodelifecycle.

mod health;
mod labels;
mod mark_pods;
mod taints;
#[cfg(test)]
mod tests;
mod zones;

use self::health::{Health, Ready, with_unknown_conditions};
use self::labels::{missing_labels, reconcile_labels};
use self::mark_pods::{mark_pods_not_ready, on_marked};
use self::taints::{Eviction, desired, has_eviction_taint, has_opposite_eviction_taint};
use self::zones::{Disruption, ReadyCounts, ZoneState, Zones, zone_of};
use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::manager::next_tick;
use super::ownership::recheck;
use super::record::Subject;
use super::{Caches, Config};
use crate::record::ZONE_STATE_LINE;
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::{Lease, Node, ObjectReference, Pod, Taint};
use orrery_api::{Key, Kind, List, Object, Resource, Str, Timestamp, Typed, Uid};
use orrery_client::Delta;
use orrery_sim::{Duration, Map, Rng, Set, Time, VecMap};

/// The namespace of node leases.
const LEASE_NAMESPACE: &str = "kube-node-lease";
/// The label that excludes a node from zone disruption checks.
const EXCLUDE_DISRUPTION_LABEL: &str = "node.kubernetes.io/exclude-disruption";
/// Maximum number of attempts for a conflicting write. Models NodeHealthUpdateRetry.
const MAX_ATTEMPTS: u8 = 5;

/// The node lifecycle controller.
#[derive(Clone, Debug)]
pub(crate) struct NodeLifecycle {
    /// The time of the first monitor tick; later ticks follow every `period`.
    start: Time,
    period: Duration,
    nodes: Map<Str, Health>,
    /// The nodes that changed since the last monitor pass.
    changed: Set<Str>,
    zones: Zones,
}

/// A work queue item.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Item {
    /// A monitor pass over all nodes.
    Monitor,
    /// A node whose health to check.
    Health(Str),
    /// A node whose taints to reconcile.
    Taints(Str),
    /// A node whose labels to reconcile.
    Labels(Str),
    /// A zone with nodes queued for the NoExecute taint.
    Zone(Str),
    /// A pod that was bound to a node that is not ready.
    Pod(Key),
}

/// The API response that a worker is waiting for. Each `u8` is the attempt number.
#[derive(Clone, Debug)]
pub(crate) enum Progress {
    /// The status update that sets the node's conditions to Unknown.
    MarkingUnknown(Object, u8),
    /// The uncached read of the node before retrying that status update.
    RefetchingForStatus(u8),
    /// The uncached read of the node before updating its taints.
    FetchingForTaints(u8),
    /// The update of the node's taints.
    Tainting(u8),
    /// The patches that mark these pods not ready.
    MarkingPods(Vec<Object>),
    /// The patch of the node's labels.
    Labeling,
}

impl Controller for NodeLifecycle {
    type Key = Item;
    type Progress = Progress;

    const PROFILE: Profile = Profile {
        source: "node-controller",
        workers: 8,
        ..Profile::named("node-lifecycle-controller")
    };

    fn new(config: &Config, _rng: Rng) -> Self {
        Self {
            start: Time::default(),
            period: config.node_monitor_period,
            nodes: Map::new(),
            changed: Set::new(),
            zones: Zones::default(),
        }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::NODES, Resource::PODS, Resource::LEASES]
    }

    fn on_synced(&mut self, caches: &Caches, queue: &mut Keys<'_, Item>) {
        self.start = queue.now;
        for node in caches.objects::<Node>().iter() {
            self.changed.add(node.meta().name.clone());
        }
        queue.add(Item::Monitor);
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Item>) {
        match delta.object().resource() {
            Resource::LEASES => self.on_lease(delta, queue.now),
            Resource::NODES => self.on_node(delta, queue),
            _ => self.on_pod(delta, queue),
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        item: &Item,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        if let Some((progress, replies)) = resume {
            return self.resume(ctx, item, progress, &replies);
        }
        match item {
            Item::Monitor => self.monitor(ctx),
            Item::Health(name) => match cached(ctx, name) {
                Some(node) => self.check_health(ctx, node, 1),
                None => Next::Done,
            },
            Item::Taints(name) => match cached(ctx, name) {
                Some(node) if self.desired_taints(&node, ctx.now).is_some() => {
                    Next::Call(vec![recheck(node.object())], Progress::FetchingForTaints(1))
                }
                _ => Next::Done,
            },
            Item::Labels(name) => {
                cached(ctx, name).map_or(Next::Done, |node| reconcile_labels(&node))
            }
            Item::Zone(zone) => self.no_execute_tainting_pass(ctx, zone),
            Item::Pod(key) => match ctx.caches.of(Resource::PODS).get(key) {
                Some(pod) if self.is_on_unready_node(pod) => {
                    mark_pods_not_ready(ctx, [pod.clone()].iter())
                }
                _ => Next::Done,
            },
        }
    }

    fn subject(&self, item: &Item) -> Subject {
        match item {
            Item::Pod(key) => Subject(Resource::PODS, key.clone()),
            Item::Health(name) | Item::Taints(name) | Item::Labels(name) => node_subject(name),
            Item::Zone(_) | Item::Monitor => node_subject(""),
        }
    }
}

impl NodeLifecycle {
    fn on_lease(&mut self, delta: &Delta, now: Time) {
        let lease = delta.after.as_ref().filter(|lease| lease.namespace() == LEASE_NAMESPACE);
        let Some(lease) = lease else { return };
        let tick = next_tick(self.start, self.period, now);
        if let Some(health) = self.nodes.get_mut(&lease.meta().name) {
            let renewed = lease.get::<Lease>().and_then(|lease| lease.spec.renew_time);
            health.on_lease(renewed, tick);
        }
    }

    fn on_node(&mut self, delta: &Delta, queue: &mut Keys<'_, Item>) {
        let name = delta.object().meta().name.clone();
        let tick = next_tick(self.start, self.period, queue.now);
        if let Some(node) = delta.after.as_ref().and_then(Object::typed::<Node>) {
            let same = self.nodes.get_mut(&name).filter(|health| health.uid == node.uid());
            if let Some(health) = same {
                health.on_status(&node, tick);
            }
            if self.desired_taints(&node, queue.now).is_some() {
                queue.add(Item::Taints(name.clone()));
            }
            if missing_labels(&node).next().is_some() {
                queue.add(Item::Labels(name.clone()));
            }
        }
        if needs_monitor_pass(delta) {
            self.changed.add(name);
            queue.add_at(Item::Monitor, tick);
        }
    }

    fn on_pod(&mut self, delta: &Delta, queue: &mut Keys<'_, Item>) {
        let Some(pod) = &delta.after else { return };
        let node = |object: &Object| object.get::<Pod>().map(|pod| pod.spec.node_name.clone());
        if delta.before.as_ref().and_then(node) != node(pod) && self.is_on_unready_node(pod) {
            queue.add(Item::Pod(pod.key()));
        }
    }

    fn is_on_unready_node(&self, pod: &Object) -> bool {
        let health = pod.get::<Pod>().and_then(|pod| self.nodes.get(&pod.spec.node_name));
        health.is_some_and(|health| matches!(health.ready, Ready::False | Ready::Unknown))
    }

    /// Runs one monitor pass. Models monitorNodeHealth.
    fn monitor(&mut self, ctx: &mut Ctx<'_, Item>) -> Next<Progress> {
        for name in std::mem::take(&mut self.changed).keys() {
            self.register(ctx, name);
            ctx.add(Item::Health(name.clone()));
        }
        let expired = self.nodes.iter().filter(|(_, health)| {
            !health.is_expired
                && health.ready != Ready::Unknown
                && health.deadline(ctx.config) <= ctx.now
        });
        let expired: Vec<Str> = expired.map(|(name, _)| name.clone()).collect();
        expired.into_iter().for_each(|name| ctx.add(Item::Health(name)));
        self.assess_zones(ctx);
        let waiting = self.nodes.values().filter(|health| !health.is_expired);
        let deadlines =
            waiting.map(|health| health.deadline(ctx.config)).filter(|at| *at > ctx.now);
        let Some(next) = deadlines.min() else { return Next::Done };
        Next::Requeue(next_tick(self.start, self.period, next).since(ctx.now))
    }

    /// Registers an added node or unregisters a deleted one. Models classifyNodes.
    fn register(&mut self, ctx: &mut Ctx<'_, Item>, name: &Str) {
        let node = cached(ctx, name);
        let registered = self.nodes.get(name).map(|health| health.uid);
        if let Some(uid) =
            registered.filter(|uid| node.as_ref().is_none_or(|node| node.uid() != *uid))
        {
            self.nodes.remove(name);
            self.remove_from_zone_queues(name);
            record_node_event(
                ctx,
                name,
                uid,
                "RemovingNode",
                &format!("Removing Node {name} from Controller"),
            );
        }
        let Some(node) = node else { return };
        if !self.nodes.contains_key(name) {
            let mut health = Health::new(&node, ctx.now);
            let lease = ctx.caches.get::<Lease>(&Key::new(LEASE_NAMESPACE, name));
            health.on_lease(lease.and_then(|lease| lease.spec.renew_time), ctx.now);
            self.nodes.insert(name.clone(), health);
            let message = format!("Registered Node {name} in Controller");
            record_node_event(ctx, name, node.uid(), "RegisteredNode", &message);
        }
    }

    /// Updates the zone states from the nodes' health at this tick.
    fn assess_zones(&mut self, ctx: &mut Ctx<'_, Item>) {
        let mut counts: VecMap<Str, ReadyCounts> = VecMap::new();
        for node in ctx.caches.objects::<Node>().iter() {
            let Some(health) = self.nodes.get(&node.meta().name) else { continue };
            if node.meta().labels.contains_key(EXCLUDE_DISRUPTION_LABEL) {
                continue;
            }
            let is_ready = health.ready == Ready::True && health.deadline(ctx.config) > ctx.now;
            let count = counts.entry(zone_of(node)).or_default();
            count.ready += usize::from(is_ready);
            count.unready += usize::from(!is_ready);
        }
        let before = self.zones.states();
        let disruption = self.zones.assess(&counts, ctx.config, ctx.now);
        if disruption == Disruption::None {
            for (zone, state) in self.zones.states() {
                let was_other = |(name, old): &(Str, ZoneState)| {
                    *name == zone && ![state, ZoneState::Initial].contains(old)
                };
                if before.iter().any(was_other) {
                    let unready = counts.get(&zone).map_or(0, |count| count.unready as i64);
                    ctx.log(node_subject(&zone), ZONE_STATE_LINE, &[(state.name(), unready)]);
                }
            }
            // The end of a partial disruption resumes the eviction of the nodes that are queued.
            self.zones.resumable().into_iter().for_each(|zone| ctx.add(Item::Zone(zone)));
            return;
        }
        let names: Vec<Str> = self.nodes.keys().cloned().collect();
        let line = match disruption {
            Disruption::Entered => {
                "Controller detected that all Nodes are not-Ready. Entering master disruption mode"
            }
            _ => "Controller detected that some Nodes are Ready. Exiting master disruption mode",
        };
        ctx.log(node_subject(""), line, &[("nodes", names.len() as i64)]);
        for name in names {
            let Some(health) = self.nodes.get_mut(&name) else { continue };
            if disruption == Disruption::Entered {
                health.eviction = Eviction::No;
                ctx.add(Item::Taints(name));
            } else {
                // Grace periods restart, since heartbeats may have been lost during the disruption.
                health.record_heartbeat(ctx.now);
                ctx.add(Item::Health(name));
            }
        }
        self.zones.names().into_iter().for_each(|zone| ctx.add(Item::Zone(zone)));
    }

    /// Sets a node's conditions to Unknown if its grace period has expired. Models
    /// tryUpdateNodeHealth.
    fn check_health(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        node: Typed<Node>,
        attempt: u8,
    ) -> Next<Progress> {
        let Some(health) = self.nodes.get_mut(node.name()) else { return Next::Done };
        if health.deadline(ctx.config) > ctx.now {
            return self.process_ready_condition(ctx, &node, Ready::of(&node));
        }
        health.is_expired = true;
        let Some(updated) = with_unknown_conditions(&node, Timestamp::at(ctx.now)) else {
            return self.process_ready_condition(ctx, &node, Ready::of(&node));
        };
        health.on_own_write(&updated);
        let call = Call::Update {
            resource: Resource::NODES,
            key: node.key(),
            part: Part::Status,
            body: Payload::Object(updated.into()),
        };
        Next::Call(vec![call], Progress::MarkingUnknown(node.into(), attempt))
    }

    /// Updates taints and pod readiness for a node's Ready condition, which was `observed` before
    /// this controller changed it. Models processTaintBaseEviction and the code after it.
    fn process_ready_condition(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        node: &Typed<Node>,
        observed: Ready,
    ) -> Next<Progress> {
        let name = Str::from(node.name());
        let zone = zone_of(node.object());
        let ready = Ready::of(node);
        let Some(health) = self.nodes.get_mut(&name) else { return Next::Done };
        let is_retry = std::mem::take(&mut health.has_unmarked_pods);
        match ready {
            Ready::Missing => return Next::Done,
            Ready::True => {
                health.eviction = Eviction::No;
                self.remove_from_zone_queues(&name);
                if self.desired_taints(node, ctx.now).is_some() {
                    ctx.add(Item::Taints(name.clone()));
                }
            }
            Ready::False | Ready::Unknown if has_opposite_eviction_taint(node) => {
                health.eviction = Eviction::Yes;
                ctx.add(Item::Taints(name.clone()));
            }
            Ready::False | Ready::Unknown if has_eviction_taint(node) => {}
            Ready::False | Ready::Unknown => {
                ctx.log(node.object(), "Node is not ready. Adding it to the Taint queue", &[]);
                self.zones.zone(&zone, ctx.config).push(&name);
                ctx.add(Item::Zone(zone));
            }
        }
        if ready == Ready::True || observed != Ready::True && !is_retry {
            return Next::Done;
        }
        if observed == Ready::True {
            let message = format!("Node {name} status is now: NodeNotReady");
            ctx.emit_event(reference(&name, node.uid()), (false, "NodeNotReady"), message.into());
        }
        mark_pods_not_ready(ctx, ctx.caches.of(Resource::PODS).on_node(&name))
    }

    /// Enqueues a zone's nodes for the NoExecute taint as its rate limit allows. Models
    /// doNoExecuteTaintingPass.
    fn no_execute_tainting_pass(&mut self, ctx: &mut Ctx<'_, Item>, name: &Str) -> Next<Progress> {
        let Some(zone) = self.zones.get_mut(name) else { return Next::Done };
        while let Some(node) = zone.take(ctx.now) {
            if let Some(health) = self.nodes.get_mut(&node) {
                health.eviction = Eviction::Yes;
                ctx.add(Item::Taints(node));
            }
        }
        match zone.ready_at() {
            Some(at) if !zone.waiting.is_empty() => Next::Requeue(at.since(ctx.now)),
            _ => Next::Done,
        }
    }

    fn resume(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        item: &Item,
        progress: Progress,
        replies: &Replies,
    ) -> Next<Progress> {
        match (progress, replies.object()) {
            (Progress::MarkingPods(pods), _) => {
                let next = on_marked(ctx, &pods, replies);
                if let (Item::Health(name), Next::Failed(_)) = (item, &next)
                    && let Some(health) = self.nodes.get_mut(name)
                {
                    health.has_unmarked_pods = true;
                }
                next
            }
            (Progress::MarkingUnknown(before, _), Ok(Some(after))) => {
                match (before.get::<Node>(), after.typed::<Node>()) {
                    (Some(before), Some(after)) => {
                        self.process_ready_condition(ctx, &after, Ready::of(before))
                    }
                    _ => Next::Done,
                }
            }
            (Progress::MarkingUnknown(before, attempt), Err(status))
                if attempt < MAX_ATTEMPTS && !status.is_not_found() =>
            {
                Next::Call(vec![recheck(&before)], Progress::RefetchingForStatus(attempt + 1))
            }
            (Progress::RefetchingForStatus(attempt), Ok(Some(live))) => {
                match live.typed::<Node>() {
                    Some(node) => self.check_health(ctx, node, attempt),
                    None => Next::Done,
                }
            }
            (Progress::FetchingForTaints(attempt), Ok(Some(live))) => {
                self.taint(ctx, live, attempt)
            }
            (Progress::Tainting(attempt), Err(status))
                if attempt < MAX_ATTEMPTS && status.is_conflict() =>
            {
                let Item::Taints(name) = item else { return Next::Done };
                let call = Call::Get {
                    resource: Resource::NODES,
                    key: Key::new("", name),
                    part: Part::Main,
                };
                Next::Call(vec![call], Progress::FetchingForTaints(attempt + 1))
            }
            (_, Err(status)) if !status.is_not_found() => Next::refused(status),
            _ => Next::Done,
        }
    }

    /// Updates the taints of a freshly read node.
    fn taint(&mut self, ctx: &mut Ctx<'_, Item>, live: &Object, attempt: u8) -> Next<Progress> {
        let Some(node) = live.typed::<Node>() else { return Next::Done };
        let Some(taints) = self.desired_taints(&node, ctx.now) else { return Next::Done };
        let node = node.with(|node| {
            let mut spec = (*node.spec).clone();
            spec.taints = taints;
            node.spec = spec.into();
        });
        let call = Call::Update {
            resource: Resource::NODES,
            key: node.key(),
            part: Part::Main,
            body: Payload::Object(node.into()),
        };
        Next::Call(vec![call], Progress::Tainting(attempt))
    }

    fn desired_taints(&self, node: &Typed<Node>, now: Time) -> Option<List<Taint>> {
        let eviction = self.nodes.get(node.name()).map_or(Eviction::Undecided, |h| h.eviction);
        desired(node, eviction, Timestamp::at(now))
    }

    fn remove_from_zone_queues(&mut self, name: &Str) {
        for zone in self.zones.names() {
            if let Some(zone) = self.zones.get_mut(&zone) {
                zone.remove(name);
            }
        }
    }
}

/// Returns whether a node change requires a monitor pass; a healthy node's heartbeats do not.
fn needs_monitor_pass(delta: &Delta) -> bool {
    let (Some(before), Some(after)) = (&delta.before, &delta.after) else { return true };
    let (Some(old), Some(new)) = (before.get::<Node>(), after.get::<Node>()) else { return true };
    before.uid() != after.uid()
        || Ready::of(new) != Ready::True
        || Ready::of(old) != Ready::True
        || old.spec.taints != new.spec.taints
        || before.meta().labels != after.meta().labels
}

fn cached(ctx: &Ctx<'_, Item>, name: &str) -> Option<Typed<Node>> {
    ctx.caches.get::<Node>(&Key::new("", name))
}

fn node_subject(name: &str) -> Subject {
    Subject(Node::RESOURCE, Key::new("", name))
}

/// Builds the object reference used in a node's events.
fn reference(name: &Str, uid: Uid) -> ObjectReference {
    ObjectReference {
        api_version: Str::new_static("v1"),
        kind: Str::new_static("Node"),
        name: name.clone(),
        uid,
        ..ObjectReference::default()
    }
}

/// Emits a normal event for a node. Models RecordNodeEvent.
fn record_node_event(
    ctx: &mut Ctx<'_, Item>,
    name: &Str,
    uid: Uid,
    reason: &'static str,
    event: &str,
) {
    let message = format!("Node {name} event: {event}");
    ctx.emit_event(reference(name, uid), (false, reason), message.into());
}
