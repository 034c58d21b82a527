//! Command traces: the consequences of a command, read incrementally from the timeline.
//!
//! Permanent records keep their cause, so a record belongs to the trace if its cause does, and
//! everything that happens to a pod belongs if the pod's creation did.
//!
//! Invariant: records are read only while a command is being traced, and each only once.

mod steps;
#[cfg(test)]
mod tests;
mod traffic;
mod writes;

use std::sync::Arc;

use smol_str::{SmolStr, ToSmolStr};

use crate::deeds::{self, Records};
use crate::names::{instant, place_at, place_of, stored_at};
use orrery_api::Key;
use orrery_apiserver::{self as apiserver, Answered, What};
use orrery_cluster::{BranchId, Command, Component, Record, Said, Session};
use orrery_etcd::{self as etcd, raft};
use orrery_kubelet::{self as kubelet, ContainerRecord, PodRecord};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::{Decided, Decision};
use orrery_sim::{RecordId, VecSet};
use orrery_terminal as terminal;
use orrery_timeline as timeline;
use orrery_view::inspector::StoryView;
use orrery_view::subject::{Part, Place};
use orrery_view::telling::{Beat, Step};

use steps::{Heard, Steps};
pub use traffic::beat;

type Entry = timeline::Record<Record>;

/// Maximum number of records scanned for one event's output, or for the messages that replicate a
/// write.
const NEAR_MAX: usize = 24;

/// The trace of one command.
#[derive(Debug)]
pub struct Following {
    branch: BranchId,
    number: usize,
    /// The first unread record.
    next: RecordId,
    line: Line,
    /// The program that the line started most recently.
    program: SmolStr,
    /// Records caused by the command, which may cause others.
    came: VecSet<RecordId>,
    /// Pods that the command creates, deletes or directly updates.
    pods: VecSet<Key>,
    /// Pods whose containers have started.
    started: VecSet<Key>,
    /// Pods whose start the kubelet has reported to the apiserver.
    reported: VecSet<Key>,
    /// Pods with a container that exited on its own.
    ended: VecSet<Key>,
    /// Pods whose containers are being killed.
    stopped: VecSet<Key>,
    /// The command, kept to check whether it disconnects a node.
    command: Arc<Command>,
    /// The apiserver host and message of the last rejection.
    refused: Option<(SmolStr, SmolStr)>,
    steps: Steps,
}

/// The progress of a typed line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Line {
    /// The command is not a typed line.
    None,
    Waits,
    Runs,
    Ended,
}

impl Following {
    /// Starts tracing command `number`.
    pub fn new(session: &Session, number: usize) -> Option<Self> {
        let given = session.commands().get(number)?;
        let records = session.timeline();
        let is_it = |(_, record): &(RecordId, &Entry)| match &record.payload {
            Record::Command(command) => Arc::ptr_eq(command, &given.command),
            _ => false,
        };
        let mut near = records.from(records.first_at(given.at.position)).take(NEAR_MAX);
        let found = near.find(is_it).or_else(|| records.lasting(RecordId::NONE).find(is_it));
        let (start, record) = found?;
        let mut steps = Steps::default();
        let is_line = matches!(&*given.command, Command::Type { .. });
        if !is_line {
            let deed = deeds::command_deed(&given.command, session.cluster().places());
            let at = instant(session.cluster(), record.time);
            steps.all.push(Step::of(at, record.position + 1, deed));
        }
        Some(Self {
            branch: session.active(),
            number,
            next: RecordId(start.0 + 1),
            line: if is_line { Line::Waits } else { Line::None },
            program: match &*given.command {
                Command::Type { line } => program_of(line),
                _ => SmolStr::default(),
            },
            came: VecSet::from([start]),
            pods: VecSet::new(),
            started: VecSet::new(),
            ended: VecSet::new(),
            reported: VecSet::new(),
            stopped: VecSet::new(),
            command: given.command.clone(),
            refused: None,
            steps,
        })
    }

    /// Returns whether this trace is valid for command `number` on the displayed branch.
    pub fn is_of(&self, session: &Session, number: usize) -> bool {
        (self.branch, self.number) == (session.active(), number)
            && self.next <= session.timeline().next_id()
    }

    /// Reads the new records.
    pub fn follow(&mut self, session: &Session) {
        let records = session.timeline();
        for (id, record) in records.from(self.next) {
            self.read(id, record, session);
        }
        self.next = records.next_id();
    }

    /// Returns the trace so far.
    pub fn view(&self) -> StoryView {
        self.steps.view()
    }

    /// Returns a counter that changes whenever the trace grows.
    pub const fn version(&self) -> u64 {
        self.steps.additions
    }

    fn read(&mut self, id: RecordId, record: &Entry, session: &Session) {
        let places = session.cluster().places();
        match &record.payload {
            Record::Terminal(said) => self.read_line(record, said, session),
            Record::Message(message) if self.line == Line::Runs => {
                self.read_message(Heard { id, record, message }, session);
            }
            Record::Etcd(_, etcd::Record::Written { key, change, revision })
                if record.payload.is_of_story() =>
            {
                let mut writes = session.timeline().writes(*revision);
                if let Some(write) = writes.find(|write| write.record == id)
                    && let Some(object) = stored_at(key)
                {
                    self.read_write((id, record), write.origin, (object, *change), session);
                }
            }
            Record::Scheduler(at, scheduler::Record::Decided(decision))
                if self.pods.contains(&decision.pod) =>
            {
                self.came.insert(id);
                let place = place_of(Component::Scheduler(*at), places);
                self.read_decision(record, decision, place, session);
            }
            Record::Hop(host, hop) => self.read_hop((id, record), (*host, hop), session),
            Record::Addon(host, said) => self.read_verdict((id, record), (*host, said), session),
            Record::Kubelet(host, said) => {
                let place = place_of(Component::Kubelet(*host), places);
                self.read_kubelet((id, record), said, place, session);
            }
            // An etcd leader election right after a fault is attributed to the fault.
            Record::Etcd(_, etcd::Record::Role { role: raft::Role::Leader, .. })
                if self.line == Line::None && self.steps.all.len() == 1 =>
            {
                let told = deeds::tell(record, session.timeline(), session.cluster());
                let at = instant(session.cluster(), record.time);
                let step = Step::of(at, record.position + 1, told.deed);
                self.steps.all.push(Step { places: told.place.into_iter().collect(), ..step });
            }
            _ => {}
        }
    }

    /// Handles the start or end of the typed line.
    fn read_line(&mut self, record: &Entry, said: &terminal::Record, session: &Session) {
        match (self.line, said) {
            (Line::Waits, terminal::Record::Started { words })
                if self.came.contains(&record.causes.trigger) =>
            {
                self.line = Line::Runs;
                self.program = program_of(words);
            }
            (Line::Runs, terminal::Record::Started { words }) => self.program = program_of(words),
            // Shell builtins have no `Started` record.
            (Line::Runs | Line::Waits, terminal::Record::Ended { code })
                if self.line == Line::Runs || self.came.contains(&record.causes.trigger) =>
            {
                self.line = Line::Ended;
                let refused = self.refused.take().filter(|_| *code != 0);
                let (place, beat) = match refused {
                    Some((host, why)) => {
                        (Place::Part(host.clone(), Part::Apiserver), Beat::Refuses(host, why))
                    }
                    None if self.steps.all.is_empty() => {
                        (Place::Terminal, Beat::NeedsNobody(self.program.clone()))
                    }
                    None => return,
                };
                self.steps.tell(record, record.position + 1, Some(place), beat, session);
            }
            _ => {}
        }
    }

    /// Handles a request or response of the running line.
    fn read_message(&mut self, heard: Heard<'_>, session: &Session) {
        let Heard { record, message, .. } = heard;
        let (records, places) = (session.timeline(), session.cluster().places());
        let is_ours = |address| places.component(address) == Some(Component::Terminal);
        match &message.said {
            Said::Request(what) if is_ours(message.from) => {
                let (position, ours) = (record.position, Some(Place::Terminal));
                let beat = Beat::Asks(self.program.clone());
                let step = self.steps.tell(record, position, ours, beat, session);
                self.steps.add(step, heard, session);
                if is_change(what) {
                    let place = place_at(message.to, places);
                    let beat = Beat::Checks(host_of(&place), Vec::new());
                    self.steps.tell(record, position + 1, Some(place), beat, session);
                }
            }
            Said::Store(..) if is_ours(message.from) => {
                let place = place_at(message.to, places);
                let beat = Beat::AsksStore(self.program.clone(), host_of(&place));
                let step = self.steps.tell(record, record.position, Some(place), beat, session);
                self.steps.add(step, heard, session);
            }
            Said::Response(_) if is_ours(message.to) => {
                let answered = records.get(record.causes.trigger).map(|record| &record.payload);
                if let Some(Record::Apiserver(at, apiserver::Record::Answered(answered))) = answered
                {
                    let place = place_of(Component::Apiserver(*at), places);
                    self.read_answer(record, answered, place, session);
                }
            }
            _ => {}
        }
    }

    fn read_answer(
        &mut self,
        record: &Entry,
        answered: &Answered,
        place: Place,
        session: &Session,
    ) {
        let host = host_of(&place);
        self.refused = answered.refusal.clone().map(|why| (host.clone(), why));
        let beat = if is_change(&answered.what) {
            let changed = answered.stages.iter().flat_map(|stages| stages.changed_by.iter());
            Beat::Checks(host, changed.map(|plugin| SmolStr::new_static(plugin)).collect())
        } else if answered.refusal.is_none() {
            Beat::Answers(host)
        } else {
            return;
        };
        self.steps.tell(record, record.position, Some(place), beat, session);
    }

    fn read_decision(
        &mut self,
        record: &Entry,
        decision: &Decision,
        place: Place,
        session: &Session,
    ) {
        let beat = match &decision.result {
            Decided::Chosen(node) => Beat::Places(1, vec![node.clone()]),
            Decided::Unschedulable(why, _) if decision.attempt == 1 => {
                Beat::FindsNone(1, why.clone())
            }
            Decided::Unschedulable(..) => return,
        };
        self.steps.tell(record, record.position + 1, Some(place), beat, session);
    }

    fn read_kubelet(
        &mut self,
        (id, record): (RecordId, &Entry),
        said: &kubelet::Record,
        place: Place,
        session: &Session,
    ) {
        let (kubelet::Record::Pod(about, _) | kubelet::Record::Container(about, ..)) = said else {
            return;
        };
        if !self.pods.contains(&about.pod) {
            return;
        }
        self.came.insert(id);
        let mut position = record.position + 1;
        let beat = match said {
            // The kubelet has seen a pod bound to its node.
            kubelet::Record::Pod(_, PodRecord::Added) => {
                position = record.position;
                Beat::Start(0)
            }
            kubelet::Record::Container(_, _, ContainerRecord::Started) => {
                self.ended.remove(&about.pod);
                Beat::Start(self.started.insert(about.pod.clone()).into())
            }
            kubelet::Record::Container(_, _, ContainerRecord::PullFailed(why)) => {
                Beat::HasNoImage(about.node.clone(), why.to_smolstr())
            }
            kubelet::Record::Container(_, _, ContainerRecord::Killing(_))
                if self.stopped.insert(about.pod.clone()) =>
            {
                Beat::Stop(1)
            }
            kubelet::Record::Container(_, _, ContainerRecord::Exited(code))
                if !self.stopped.contains(&about.pod) =>
            {
                self.ended.insert(about.pod.clone());
                Beat::End(1, *code)
            }
            _ => return,
        };
        let step = self.steps.tell(record, position, Some(place), beat, session);
        if let Some(heard) = heard_at(record.causes.trigger, session.timeline()) {
            self.steps.add(step, heard, session);
        }
    }
}

/// Returns the program name of a line such as `kubectl get pods`.
fn program_of(words: &str) -> SmolStr {
    words.split_whitespace().next().unwrap_or_default().into()
}

fn heard_at(id: RecordId, records: &Records) -> Option<Heard<'_>> {
    Heard::of((id, records.get(id)?))
}

/// Returns whether a request is mutating.
fn is_change(what: &What) -> bool {
    !matches!(what.verb, "get" | "list" | "watch")
}

fn host_of(place: &Place) -> SmolStr {
    match place {
        Place::Part(host, _) => host.clone(),
        Place::Balancer | Place::Terminal => SmolStr::default(),
    }
}
