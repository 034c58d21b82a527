//! The time bar: a per-branch summary of the records, updated incrementally.
//!
//! Invariant: a branch's summary reflects its records up to the last one read; a branch displayed
//! for the first time is read from its start.

use std::sync::Arc;

use orrery_api::types::Pod;
use orrery_api::{Resource, Uid};
use orrery_cluster::{BranchId, Command, Component, Record, Session, steady};
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_etcd::raft::Role;
use orrery_etcd::raft::log_line::{Sentence, Store};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::Decided;
use orrery_sim::{Duration, RecordId, VecMap};
use orrery_view::story::ActivityEvent;
use orrery_view::subject::is_system;
use orrery_view::timebar::{LanesView, Marker, MarkerKind, ReadyPoint, TermBand};

use super::command_events::{command_event, is_tutorials_own, run_event};
use super::events;
use super::map::picture::{PictureTracker, is_large};
use super::names::instant;
use super::records::Entry;

/// The summaries of all branches displayed so far.
#[derive(Default)]
pub(crate) struct History {
    branches: VecMap<BranchId, BranchSummary>,
    /// The event position at which a replay last counted the pods.
    counted_at: u64,
}

/// The view and record indexes of one branch.
#[derive(Clone, Default)]
struct BranchSummary {
    /// The first unread record.
    next: RecordId,
    view: LanesView,
    /// The scheduling decisions for each pod, oldest first.
    decisions: VecMap<Uid, Vec<RecordId>>,
    /// The controllers' log lines, oldest first.
    controller_actions: Vec<RecordId>,
    /// The user's commands, oldest first.
    commands: Vec<RecordId>,
    /// The lines whose result is still open, each with the index of its marker.
    open_lines: Vec<(RecordId, usize)>,
    /// Each component's starts, stops, role changes and leadership changes.
    transitions: VecMap<Component, Vec<RecordId>>,
    /// The results of steady traffic, at the furthest event position that was displayed.
    requests: (u64, Arc<steady::History>),
}

/// Minimum time between two entries in the summary of a large cluster.
const GAP_MIN: Duration = Duration::from_millis(20);
/// Maximum number of recent records returned for a component.
const RECENT_MAX: usize = 8;

impl History {
    /// Reads the new records of the active branch.
    pub(crate) fn update(&mut self, session: &Session) {
        let records = session.timeline();
        let summary = self.summary(session);
        for (id, record) in records.retained_from(summary.next) {
            let at = instant(session.cluster(), record.time);
            add_record(&mut summary.view, record, at, session);
            add_time(&mut summary.view, &record.payload, at, session);
            if let Record::Scheduler(_, scheduler::Record::Decided(decision)) = &record.payload {
                summary.decisions.entry(decision.uid).or_default().push(id);
            }
            if let Record::Controllers(_, controllers::Record::Line(_)) = &record.payload {
                summary.controller_actions.push(id);
            }
            if let Record::Command(command) = &record.payload
                && !is_tutorials_own(command)
            {
                summary.commands.push(id);
                if let Command::Type { .. } = **command {
                    summary.open_lines.push((id, summary.view.markers.len() - 1));
                }
            }
            if let Some(component) = transitioned_component(&record.payload) {
                summary.transitions.entry(component).or_default().push(id);
            }
        }
        summary.open_lines.retain(|(id, marker)| {
            let Some(run) = session.runs().entered_by(*id) else { return false };
            summary.view.markers[*marker].deed = run_event(run);
            run.ended_by.is_none()
        });
        // An evicted branch produces its records again when the user returns to it.
        summary.next = summary.next.max(records.next_id());
        summary.view.end = instant(session.cluster(), session.head().time);
        let position = session.cluster().moment().position;
        if position >= summary.requests.0 || session.is_at_head() {
            summary.requests = (position, session.cluster().steady_traffic().history.clone());
        }
    }

    /// Samples the number of ready pods at the head of the active branch. Pods in `kube-system` are
    /// excluded: the preview counts user workloads.
    pub(crate) fn sample_ready_pods(&mut self, session: &Session, pictures: &PictureTracker) {
        let at = instant(session.cluster(), session.cluster().now());
        let (ready, wanted) = pictures.ready_and_wanted();
        self.add_ready_point(session, ReadyPoint { at, ready, wanted });
    }

    /// Samples the ready pods of a session that is being replayed, and so has no picture.
    pub(crate) fn count_ready_pods(&mut self, session: &Session) {
        let cluster = session.cluster();
        let Some(pods) = cluster.collection(Resource::PODS) else { return };
        // Reading at most one pod for each event keeps the replay of a large cluster fast.
        if cluster.moment().position.abs_diff(self.counted_at) < pods.len() as u64 {
            return;
        }
        self.counted_at = cluster.moment().position;
        let mut point = ReadyPoint { at: instant(cluster, cluster.now()), ready: 0, wanted: 0 };
        for object in pods.iter().filter(|it| !is_system(it.namespace(), it.name())) {
            let Some(pod) = object.get::<Pod>() else { continue };
            point.ready += u32::from(pod.is_ready() && object.meta().deletion_timestamp.is_none());
            point.wanted += u32::from(pod.status.phase != "Succeeded");
        }
        self.add_ready_point(session, point);
    }

    fn add_ready_point(&mut self, session: &Session, point: ReadyPoint) {
        let points = &mut self.summary(session).view.ready;
        if points.last().is_some_and(|last| last.at > point.at) {
            return;
        }
        if points.iter().nth_back(1).is_some_and(|it| is_crowded(session, it.at, point.at)) {
            points.pop();
        }
        let same = |last: &ReadyPoint| (last.ready, last.wanted) == (point.ready, point.wanted);
        if !points.last().is_some_and(same) {
            points.push(point);
        }
    }

    /// Returns the last scheduling decision for a pod as of the displayed time.
    pub(crate) fn decision(&self, session: &Session, pod: Uid) -> Option<RecordId> {
        let decisions = self.branches.get(&session.active())?.decisions.get(&pod)?;
        recent(decisions, session).last().copied()
    }

    /// Returns the latest actions of the controllers.
    pub(crate) fn recent_actions(&self, session: &Session) -> &[RecordId] {
        let summary = self.branches.get(&session.active());
        summary.map_or(&[], |it| recent(&it.controller_actions, session))
    }

    /// Returns a component's latest transitions.
    pub(crate) fn transitions(&self, session: &Session, component: Component) -> &[RecordId] {
        let summary = self.branches.get(&session.active());
        summary.and_then(|it| it.transitions.get(&component)).map_or(&[], |it| recent(it, session))
    }

    /// Returns the records of the active branch's commands, oldest first.
    pub(crate) fn commands(&self, session: &Session) -> &[RecordId] {
        self.branches.get(&session.active()).map_or(&[], |summary| &summary.commands)
    }

    pub(crate) fn markers(&self, session: &Session) -> &[Marker] {
        self.branches.get(&session.active()).map_or(&[], |summary| &summary.view.markers)
    }

    /// Returns the view of the active branch. A replay covers its parent's time, so has no ghost.
    pub(crate) fn view(&mut self, session: &Session, is_replay: bool) -> Arc<LanesView> {
        let parent = session.branches()[session.active()].parent().filter(|_| !is_replay);
        let ghost = parent.map(|(parent, from)| {
            let end = session.branches()[parent].head().time;
            (instant(session.cluster(), from.time), instant(session.cluster(), end))
        });
        let summary = self.summary(session);
        let requests = super::traffic::lane(session.cluster(), &summary.requests.1);
        Arc::new(LanesView { ghost, requests, ..summary.view.clone() })
    }

    /// Returns the summary of the active branch. A new one inherits its parent's ready-pod samples.
    fn summary(&mut self, session: &Session) -> &mut BranchSummary {
        let active = session.active();
        if !self.branches.contains_key(&active) {
            let mut summary = BranchSummary::default();
            if let Some((parent, from)) = session.branches()[active].parent()
                && let Some(parent) = self.branches.get(&parent)
            {
                let at = instant(session.cluster(), from.time);
                summary.view.ready.extend(parent.view.ready.iter().filter(|it| it.at <= at));
            }
            self.branches.insert(active, summary);
        }
        self.branches.entry(active).or_default()
    }
}

/// Returns the latest of some records as of the displayed time, oldest first.
fn recent<'a>(all: &'a [RecordId], session: &Session) -> &'a [RecordId] {
    let end = all.partition_point(|id| *id < session.cluster().next_record());
    &all[end.saturating_sub(RECENT_MAX)..end]
}

/// Returns whether an entry at `at` is too close to the `last` one to get a place in the summary. A
/// large cluster has thousands of entries for each pixel, so it keeps only some.
fn is_crowded(session: &Session, last: Duration, at: Duration) -> bool {
    at.saturating_sub(last) < (at / 1500).max(GAP_MIN) && is_large(session.cluster())
}

/// Ends the last band of the terms, if it names `host` as the leader.
fn end_leadership(summary: &mut LanesView, host: &str, at: Duration) {
    if let Some(band) = summary.terms.last().filter(|band| band.leader.as_deref() == Some(host)) {
        summary.terms.push(TermBand { from: at, term: band.term, leader: None });
    }
}

/// Adds a record to the lists of times, which only released programs read.
fn add_time(summary: &mut LanesView, record: &Record, at: Duration, session: &Session) {
    let is_apart = |times: &[Duration]| times.last().is_none_or(|it| !is_crowded(session, *it, at));
    let times = match record {
        Record::Etcd(_, etcd::Record::Written { .. })
            if summary.writes.last() != Some(&at) && is_apart(&summary.writes) =>
        {
            &mut summary.writes
        }
        Record::Scheduler(_, scheduler::Record::Decided(_)) if is_apart(&summary.decisions) => {
            &mut summary.decisions
        }
        Record::Etcd(_, etcd::Record::Role { role: Role::PreCandidate | Role::Candidate, .. }) => {
            &mut summary.elections
        }
        Record::Stopped(Component::Etcd(_)) => &mut summary.upheavals,
        Record::Etcd(_, etcd::Record::Said(line))
            if matches!(line.sentence, Sentence::Store(Store::Restored { .. })) =>
        {
            &mut summary.upheavals
        }
        _ => return,
    };
    times.push(at);
}

/// Adds one record to the summary.
fn add_record(summary: &mut LanesView, record: &Entry, at: Duration, session: &Session) {
    let topology = session.cluster().topology();
    let last_marker = summary.markers.last().map(|marker| marker.at);
    let mut mark = |kind, event| {
        summary.markers.push(Marker { at, position: record.position, kind, deed: event });
    };
    match &record.payload {
        Record::Command(command) => {
            if let Some(kind) = command_kind(command) {
                mark(kind, command_event(command, topology));
            }
        }
        Record::Stopped(Component::Etcd(member))
        | Record::Etcd(member, etcd::Record::Role { role: Role::Follower, .. }) => {
            end_leadership(summary, topology.name(topology.master(*member)), at);
        }
        Record::Etcd(at_master, etcd::Record::Role { role: Role::Leader, term, .. }) => {
            let host = topology.name(topology.master(*at_master)).clone();
            mark(MarkerKind::Leader, ActivityEvent::BecameLeader(host.clone(), *term));
            summary.terms.push(TermBand { from: at, term: *term, leader: Some(host) });
        }
        Record::Etcd(_, etcd::Record::Role { role: Role::Candidate, term, .. })
            if summary.terms.last().is_none_or(|band| band.term < *term) =>
        {
            summary.terms.push(TermBand { from: at, term: *term, leader: None });
        }
        Record::Scheduler(_, scheduler::Record::Decided(decision))
            if matches!(decision.result, Decided::Unschedulable(..))
                && decision.attempt == 1
                && last_marker.is_none_or(|it| !is_crowded(session, it, at)) =>
        {
            mark(MarkerKind::Trouble, events::decision_event(decision));
        }
        _ => {}
    }
}

/// Returns the component whose state or role `record` changes.
fn transitioned_component(record: &Record) -> Option<Component> {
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

/// Returns the marker for a command; file writes, downloads and interrupts have none.
fn command_kind(command: &Command) -> Option<MarkerKind> {
    match command {
        Command::Write { .. } | Command::Download { .. } | Command::Interrupt => None,
        Command::Shell(_) => None,
        _ if is_tutorials_own(command) => None,
        // A repair is no fault.
        Command::Type { .. }
        | Command::Profile { .. }
        | Command::PowerOn { .. }
        | Command::Start { .. }
        | Command::Mend { .. }
        | Command::MendAll => Some(MarkerKind::Command),
        _ => Some(MarkerKind::Fault),
    }
}
