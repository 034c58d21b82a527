//! Timeline lanes: a per-branch summary of the records, updated incrementally.
//!
//! Invariant: a branch's summary reflects its records up to the last one read; a branch displayed
//! for the first time is read from its start.

use std::sync::Arc;

use smol_str::SmolStr;

use orrery_api::Uid;
use orrery_cluster::{BranchId, Command, Component, Record, Session};
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_etcd::raft::Role;
use orrery_etcd::raft::log_line::{Sentence, Store};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::Decided;
use orrery_sim::{Duration, RecordId, VecMap};
use orrery_timeline as timeline;
use orrery_view::clock::{self, BranchView};
use orrery_view::lanes::{LanesView, Marker, MarkerKind, ReadyPoint, TermBand};
use orrery_view::picture::Picture;
use orrery_view::pod::PodLook;
use orrery_view::story::Deed;

use super::deeds;
use super::names::instant;

/// The summaries of all branches displayed so far.
#[derive(Default)]
pub struct History {
    branches: VecMap<BranchId, Lanes>,
}

/// The lanes and record indexes of one branch.
#[derive(Clone, Default)]
struct Lanes {
    /// The first unread record.
    next: RecordId,
    view: LanesView,
    /// The scheduling decisions for each pod, oldest first.
    decisions: VecMap<Uid, Vec<RecordId>>,
    /// All scheduling decisions (and, in `controller_actions`, controller log lines), oldest first.
    decided: Vec<RecordId>,
    acted: Vec<RecordId>,
    /// Each component's starts, stops, role changes and leadership changes.
    turns: VecMap<Component, Vec<RecordId>>,
}

/// Maximum number of recent records returned for a component.
const TURNS_MAX: usize = 8;

impl History {
    /// Reads the new records of the active branch.
    pub fn follow(&mut self, session: &Session) {
        let records = session.timeline();
        let lanes = self.lanes(session);
        for (id, record) in records.lasting(lanes.next) {
            let at = instant(session.cluster(), record.time);
            read(&mut lanes.view, record, at, session);
            if let Record::Scheduler(_, scheduler::Record::Decided(decision)) = &record.payload {
                lanes.decisions.entry(decision.uid).or_default().push(id);
                lanes.decided.push(id);
            }
            if let Record::Controllers(_, controllers::Record::Line(_)) = &record.payload {
                lanes.acted.push(id);
            }
            if let Some(component) = turn_of(&record.payload) {
                lanes.turns.entry(component).or_default().push(id);
            }
        }
        // An evicted branch produces its records again when the user returns to it.
        lanes.next = lanes.next.max(records.next_id());
        lanes.view.end = instant(session.cluster(), session.head().time);
    }

    /// Samples the number of ready pods at the head of the active branch. Pods in `kube-system` are
    /// excluded: the lane shows user workloads.
    pub fn count(&mut self, session: &Session, picture: &Picture) {
        let at = instant(session.cluster(), session.cluster().now());
        let asked_for = || picture.pods.values().filter(|pod| pod.namespace != "kube-system");
        let ready = asked_for().filter(|pod| pod.look == PodLook::Ready).count() as u32;
        let wanted = asked_for().filter(|pod| pod.look != PodLook::Succeeded).count();
        let point = ReadyPoint { at, ready, wanted: wanted as u32 };
        let points = &mut self.lanes(session).view.ready;
        let same = |last: &ReadyPoint| (last.ready, last.wanted) == (point.ready, point.wanted);
        if !points.last().is_some_and(same) {
            points.push(point);
        }
    }

    /// Returns the last scheduling decision for a pod as of the displayed time.
    pub fn decision(&self, session: &Session, pod: Uid) -> Option<RecordId> {
        let decisions = self.branches.get(&session.active())?.decisions.get(&pod)?;
        let known = decisions.partition_point(|id| *id < session.cluster().next_record());
        decisions[..known].last().copied()
    }

    /// Returns the latest scheduling decisions or controller actions as of the displayed time,
    /// newest first.
    pub fn doings(&self, session: &Session, of_scheduler: bool) -> Vec<RecordId> {
        let Some(lanes) = self.branches.get(&session.active()) else { return Vec::new() };
        let all = if of_scheduler { &lanes.decided } else { &lanes.acted };
        let known = all.partition_point(|id| *id < session.cluster().next_record());
        all[known.saturating_sub(TURNS_MAX)..known].iter().rev().copied().collect()
    }

    /// Returns a component's latest transitions as of the displayed time, oldest first.
    pub fn turns(&self, session: &Session, component: Component) -> Vec<RecordId> {
        let lanes = self.branches.get(&session.active());
        let turns = lanes.and_then(|lanes| lanes.turns.get(&component));
        let turns = turns.map_or(&[][..], Vec::as_slice);
        let known = turns.partition_point(|id| *id < session.cluster().next_record());
        turns[known.saturating_sub(TURNS_MAX)..known].to_vec()
    }

    /// Returns the lanes of the active branch.
    pub fn view(&mut self, session: &Session) -> Arc<LanesView> {
        let ghost = session.branches()[session.active()].parent().map(|(parent, from)| {
            let end = session.branches()[parent].head().time;
            (instant(session.cluster(), from.time), instant(session.cluster(), end))
        });
        Arc::new(LanesView { ghost, ..self.lanes(session).view.clone() })
    }

    /// Returns the summary of the active branch. A new one inherits its parent's ready-pod samples.
    fn lanes(&mut self, session: &Session) -> &mut Lanes {
        let active = session.active();
        if !self.branches.contains_key(&active) {
            let parent = session.branches()[active].parent();
            let lanes = parent.map_or_else(Lanes::default, |(parent, from)| {
                let at = instant(session.cluster(), from.time);
                let ready = self.branches.get(&parent).map(|lanes| lanes.view.ready.clone());
                let mut ready = ready.unwrap_or_default();
                ready.retain(|point| point.at <= at);
                Lanes { view: LanesView { ready, ..LanesView::default() }, ..Lanes::default() }
            });
            self.branches.insert(active, lanes);
        }
        self.branches.entry(active).or_default()
    }
}

/// Adds one record to the lanes.
fn read(lanes: &mut LanesView, record: &timeline::Record<Record>, at: Duration, session: &Session) {
    let places = session.cluster().places();
    let mut mark = |kind, deed| {
        lanes.markers.push(Marker { at, position: record.position, kind, deed });
    };
    match &record.payload {
        Record::Command(command) => {
            if let Some(kind) = command_kind(command) {
                mark(kind, deeds::command_deed(command, places));
            }
        }
        Record::Etcd(_, etcd::Record::Role { role: Role::PreCandidate, .. }) => {
            lanes.elections.push(at);
        }
        Record::Stopped(Component::Etcd(_)) => lanes.upheavals.push(at),
        Record::Etcd(_, etcd::Record::Said(line))
            if matches!(line.sentence, Sentence::Store(Store::Restored { .. })) =>
        {
            lanes.upheavals.push(at);
        }
        Record::Etcd(at_master, etcd::Record::Role { role: Role::Leader, term, .. }) => {
            let host = places.name(places.master(*at_master)).clone();
            mark(MarkerKind::Leader, Deed::BecameLeader(host.clone(), *term));
            lanes.terms.push(TermBand { from: at, term: *term, leader: Some(host) });
        }
        Record::Etcd(_, etcd::Record::Role { role: Role::Candidate, term, .. }) => {
            lanes.elections.push(at);
            if lanes.terms.last().is_some_and(|band| band.term >= *term) {
                return;
            }
            lanes.terms.push(TermBand { from: at, term: *term, leader: None });
        }
        Record::Etcd(_, etcd::Record::Written { .. }) if lanes.writes.last() != Some(&at) => {
            lanes.writes.push(at);
        }
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => {
            if let Decided::Unschedulable(..) = &decision.result
                && decision.attempt == 1
            {
                mark(MarkerKind::Trouble, deeds::decided(decision));
            }
            lanes.decisions.push(at);
        }
        _ => {}
    }
}

/// Returns the component whose state or role `record` changes.
fn turn_of(record: &Record) -> Option<Component> {
    match record {
        Record::Started(component) | Record::Stopped(component) => Some(*component),
        Record::Etcd(at, etcd::Record::Role { .. }) => Some(Component::Etcd(*at)),
        Record::Scheduler(at, scheduler::Record::Leading(_) | scheduler::Record::Lost(_)) => {
            Some(Component::Scheduler(*at))
        }
        Record::Controllers(
            at,
            controllers::Record::Leading | controllers::Record::LeadershipLost,
        ) => Some(Component::ControllerManager(*at)),
        Record::LoadBalancer(_) => Some(Component::LoadBalancer),
        _ => None,
    }
}

/// Returns the marker for a command; file writes and interrupts have none.
fn command_kind(command: &Command) -> Option<MarkerKind> {
    match command {
        Command::Write { .. } | Command::Interrupt => None,
        Command::Type { .. } => Some(MarkerKind::Command),
        _ => Some(MarkerKind::Fault),
    }
}

pub fn branches(session: &Session) -> Vec<BranchView> {
    let numbered = session.branches().iter().zip(0..);
    let view = |(branch, number): (&orrery_cluster::Branch, u32)| BranchView {
        id: clock::BranchId(number),
        name: branch_name(branch),
        from: branch
            .parent()
            .map_or(Duration::ZERO, |(_, from)| instant(session.cluster(), from.time)),
    };
    numbered.map(view).collect()
}

/// Names a branch after its first own command, ignoring file writes.
fn branch_name(branch: &orrery_cluster::Branch) -> SmolStr {
    let own = branch.own_commands().iter();
    let mut named = own.filter(|given| !matches!(*given.command, Command::Write { .. }));
    named.next().map_or_else(SmolStr::default, |given| given.command.to_string().into())
}
