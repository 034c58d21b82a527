//! Causes of what periodic syncs and retries do.
//!
//! A timer's trigger is whatever last armed it, which is often about another object. A chain that
//! reaches such a write follows the written object instead: a pod to its node or owner, and a node
//! to the fault on its host.

use orrery_cluster::{Command, Component, DrillAction, MemberAction, Record, led_to};
use orrery_etcd::{self as etcd, KeyChange};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::{Decided, Decision};
use orrery_sim::RecordId;
use orrery_view::story::{Actor, StateChange};
use orrery_view::subject::{ObjectId, WORKLOAD_KINDS};

use super::{InspectContext, updates};
use crate::events;
use crate::names::{id_from_store_key, key, object_id, store_key};
use crate::records::{Entry, before, written_key};

/// The controllers that act on a pod because of its node.
const NODE_WATCHERS: [&str; 3] = ["node-lifecycle", "taint-eviction", "pod-garbage-collector"];
/// Maximum number of triggers followed from a scheduling decision.
const TRIGGERS_MAX: usize = 40;

/// The records before the one whose cause is sought.
#[derive(Clone, Copy)]
pub(super) struct Earlier<'a> {
    pub ctx: InspectContext<'a>,
    pub before: RecordId,
}

impl Earlier<'_> {
    /// Returns the cause of a write of `object`, whose triggers lead back to `after`.
    pub(super) fn write_cause(self, write: &Entry, object: &ObjectId, after: RecordId) -> RecordId {
        let cause = self.ctx.session.timeline().get(after);
        let about = cause.and_then(|cause| cause.payload.subject());
        let about = about.map(|(resource, key)| object_id(resource, &key));
        let is_same = about.as_ref() == Some(object);
        let found = match (object.kind.as_str(), self.writer(write)) {
            ("Node", Actor::Controller(name)) if name == "node-lifecycle" => {
                let report = self.write_by(object, &|writer| matches!(writer, Actor::Kubelet(_)));
                let own = self.host_fault(&object.name).filter(|it| Some(*it) > report);
                let fault = own.or_else(|| self.last(&stalls_heartbeats));
                // The taints of a lost node follow from its condition, and not from each other.
                let is_taint = matches!(self.change(write), Some(StateChange::Tainted(_)));
                let verdict = is_taint
                    .then(|| self.change_of(object, &|it| *it == StateChange::NotReady))
                    .flatten()
                    .filter(|it| Some(*it) >= report);
                verdict.or_else(|| report.max(fault).max(is_same.then_some(after)))
            }
            ("Node", Actor::Kubelet(_)) => {
                let since = self.write_by(object, &|_| true);
                // Without a change on its host, a kubelet only corrects the controller's verdict.
                let verdict = self.write_by(object, &|it| matches!(it, Actor::Controller(_)));
                self.host_change(&object.name).max(verdict).filter(|it| Some(*it) >= since)
            }
            ("Pod", Actor::Controller(name)) if NODE_WATCHERS.contains(&name.as_str()) => {
                let is_decisive = |writer: &Actor| !matches!(writer, Actor::Kubelet(_));
                let leads_here = |change: &StateChange| match change {
                    StateChange::Tainted(it) => {
                        name == "taint-eviction" && it.ends_with("NoExecute")
                    }
                    change => name == "node-lifecycle" && *change == StateChange::NotReady,
                };
                self.node_of(object).and_then(|node| {
                    self.change_of(&node, &leads_here)
                        .or_else(|| self.write_by(&node, &is_decisive))
                })
            }
            ("Pod", Actor::Kubelet(_)) if !is_same => self.write_by(object, &|_| true),
            // Each run of a CronJob is due to its schedule, not to the run before it.
            ("Job", Actor::Controller(name)) if name == "cronjob" && is_creation(write) => {
                self.owner_write(object, &|writer| !matches!(writer, Actor::Controller(_)))
            }
            (kind, Actor::Controller(name))
                if (kind == "Pod" || WORKLOAD_KINDS.contains(&kind))
                    && !about.is_some_and(|about| is_related(&about, object, &name)) =>
            {
                match is_creation(write) {
                    true => self.owner_write(object, &|_| true),
                    false => self.write_by(object, &|_| true),
                }
            }
            _ => Some(after),
        };
        found.unwrap_or(RecordId::NONE)
    }

    /// Returns the change that let a retried pod be scheduled; `None` if the pod is its own cause.
    pub(super) fn decision_cause(self, record: &Entry, decision: &Decision) -> Option<RecordId> {
        if decision.attempt == 1 || !matches!(decision.result, Decided::Chosen(_)) {
            return None;
        }
        let records = self.ctx.session.timeline();
        let next = |id: &RecordId| Some(led_to(records.get(*id)?, records));
        let mut triggers = std::iter::successors(Some(led_to(record, records)), next);
        let is_notable =
            |id: &RecordId| records.get(*id).is_some_and(|it| it.payload.is_of_story());
        let cause = triggers.by_ref().take(TRIGGERS_MAX).find(is_notable)?;
        let Record::Etcd(_, etcd::Record::Written { key, change, .. }) =
            &records.get(cause)?.payload
        else {
            return None;
        };
        let object = id_from_store_key(key)?;
        let chosen = &decision.result;
        let makes_room = match object.kind.as_str() {
            "Pod" => *change == KeyChange::Deleted,
            "Node" => *chosen == Decided::Chosen(object.name),
            _ => true,
        };
        makes_room.then_some(cause)
    }

    /// Returns the last permanent record that satisfies `predicate`, however old it is.
    fn last(self, predicate: &dyn Fn(&Entry) -> bool) -> Option<RecordId> {
        const RECENT_MAX: usize = 20_000;
        let records = self.ctx.session.timeline();
        let mut recent = before(self.ctx.session, self.before).take(RECENT_MAX);
        let all = || records.retained_from(RecordId::NONE).take_while(|(id, _)| *id < self.before);
        let is_match = |(_, record): &(RecordId, &Entry)| predicate(record);
        recent.find(is_match).or_else(|| all().filter(is_match).last()).map(|(id, _)| id)
    }

    fn writer(self, write: &Entry) -> Actor {
        events::writer(write, self.ctx.session)
    }

    /// Returns the last write of an object by a writer that `is_wanted` accepts.
    fn write_by(self, object: &ObjectId, is_wanted: &dyn Fn(&Actor) -> bool) -> Option<RecordId> {
        let key = store_key(self.ctx.pictures.keys(), object)?;
        self.last(&|record| written_key(record) == Some(&key) && is_wanted(&self.writer(record)))
    }

    /// Returns the last write of an object that made a change which `is_wanted` accepts.
    fn change_of(
        self,
        object: &ObjectId,
        is_wanted: &dyn Fn(&StateChange) -> bool,
    ) -> Option<RecordId> {
        let key = store_key(self.ctx.pictures.keys(), object)?;
        self.last(&|record| {
            written_key(record) == Some(&key)
                && self.change(record).is_some_and(|it| is_wanted(&it))
        })
    }

    fn change(self, write: &Entry) -> Option<StateChange> {
        updates::state_change(&write.payload, self.ctx.session.cluster())
    }

    /// Returns the last write of the workload that an object is named after.
    fn owner_write(
        self,
        object: &ObjectId,
        is_wanted: &dyn Fn(&Actor) -> bool,
    ) -> Option<RecordId> {
        let owner = |kind| ObjectId::new(kind, &object.namespace, stem(object));
        let owners = WORKLOAD_KINDS.map(|kind| store_key(self.ctx.pictures.keys(), &owner(kind)));
        self.last(&|record| {
            written_key(record).is_some_and(|key| owners.iter().flatten().any(|it| it == key))
                && is_wanted(&self.writer(record))
        })
    }

    /// Returns the node that a pod was on, even if the pod no longer exists.
    fn node_of(self, pod: &ObjectId) -> Option<ObjectId> {
        let wanted = key(pod);
        let node = |record: &Entry| match &record.payload {
            Record::Scheduler(_, scheduler::Record::Decided(it)) => match &it.result {
                Decided::Chosen(node) if it.pod == wanted => Some(node.clone()),
                _ => None,
            },
            Record::Kubelet(_, it) => {
                it.subject().filter(|(_, key)| *key == wanted).map(|_| it.node().clone())
            }
            _ => None,
        };
        let found = self.last(&|record| node(record).is_some());
        let found = found.and_then(|id| node(self.ctx.session.timeline().get(id)?));
        let name = found.or_else(|| self.ctx.pictures.stored(pod)?.1.field("spec.nodeName"))?;
        Some(ObjectId::node(&name))
    }

    /// Returns the last fault that could silence a node.
    fn host_fault(self, node: &str) -> Option<RecordId> {
        self.last(&|record| self.silences(record, node))
    }

    /// Returns the last fault, repair or login that could change what a node's kubelet reports.
    fn host_change(self, node: &str) -> Option<RecordId> {
        let cluster = self.ctx.session.cluster();
        let host = cluster.topology().host(node)?;
        let is_drilled = cluster.exercise().is_some_and(|drill| drill.host == host);
        self.last(&|record| match &record.payload {
            Record::Started(component) => *component == Component::Kubelet(host),
            Record::Command(command) => match &**command {
                Command::MendAll => true,
                Command::Mend { a, b } => a == node || b == node,
                Command::Drill { deed } => is_drilled && *deed != DrillAction::Reveal,
                Command::Type { line } => line.split(' ').take(2).eq(["ssh", node]),
                _ => self.silences(record, node),
            },
            _ => false,
        })
    }

    /// Returns whether a record is a fault that can stop the heartbeats of `node`.
    fn silences(self, record: &Entry, node: &str) -> bool {
        let topology = self.ctx.session.cluster().topology();
        let host = topology.host(node);
        let balancer = topology.balancer();
        // Heartbeats travel from a worker to the load balancer, and from there to a master.
        let is_hop = |name: &str| {
            topology.host(name).is_some_and(|it| it == balancer || topology.is_master(it))
        };
        match &record.payload {
            Record::Stopped(Component::Kubelet(stopped)) => Some(*stopped) == host,
            Record::Stopped(Component::LoadBalancer) => true,
            Record::Command(command) => match &**command {
                Command::PowerOff { host: name } | Command::Isolate { host: name } => {
                    let hosts = self.ctx.session.cluster().hosts_named(name);
                    hosts.into_iter().any(|it| Some(it) == host || it == balancer)
                }
                Command::Cut { a, b }
                | Command::CutOneWay { from: a, to: b }
                | Command::Worsen { a, b, .. } => a == node && is_hop(b) || b == node && is_hop(a),
                Command::Partition { groups } => groups.iter().flatten().any(|it| it == node),
                _ => false,
            },
            _ => false,
        }
    }
}

/// Returns whether a record is a fault of etcd that can stall the heartbeats of any node.
fn stalls_heartbeats(record: &Entry) -> bool {
    match &record.payload {
        Record::Stopped(Component::Etcd(_)) => true,
        Record::Command(command) => matches!(
            **command,
            Command::Member {
                deed: MemberAction::Pause
                    | MemberAction::SlowDisk { micros: 1.. }
                    | MemberAction::FullDisk { is_full: true },
                ..
            }
        ),
        _ => false,
    }
}

fn is_creation(record: &Entry) -> bool {
    matches!(
        &record.payload,
        Record::Etcd(_, etcd::Record::Written { change: KeyChange::Created, .. })
    )
}

/// Returns an object's name without its generated suffix, which is its owner's name.
fn stem(object: &ObjectId) -> &str {
    object.name.rsplit_once('-').map_or(&object.name, |(stem, _)| stem)
}

/// Returns whether a change to `other` can be why `controller` wrote the pod or workload `object`.
fn is_related(other: &ObjectId, object: &ObjectId, controller: &str) -> bool {
    match other.kind.as_str() {
        "Node" => controller == "daemon-set",
        "Namespace" => other.name == object.namespace,
        _ if other.namespace != object.namespace => false,
        "Pod" if object.kind == "Pod" => stem(other) == stem(object),
        kind if kind == "Pod" || WORKLOAD_KINDS.contains(&kind) => {
            let other_stem = stem(other);
            let stem = stem(object);
            other.name.starts_with(object.name.as_str())
                || object.name.starts_with(other.name.as_str())
                || other_stem == stem
        }
        _ => true,
    }
}

#[cfg(test)]
mod tests;
