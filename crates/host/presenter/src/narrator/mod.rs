//! The narrator: reads the records, and follows their causes to say who saw what, and did what.
//!
//! Each notable record becomes an `act` in the `thread` of the command or the incident that led to
//! it. `commands`, `writes`, `kubelets`, `machines` and `failover` read the records of their kind;
//! `change` names a write, `causes` finds the watch event behind it, and `census` counts pods.
//! `outline` chooses a thread's steps, for which `sentences` and `beats` make the words and the
//! motion.
//!
//! Invariant: it knows kinds of records and of changes, and no command. It reads each record once,
//! and only up to the moment shown.

mod act;
mod beats;
mod causes;
mod census;
mod change;
mod commands;
mod failover;
mod kubelets;
mod machines;
mod outline;
mod phrases;
mod sentences;
mod thread;
mod writes;

use std::collections::BTreeMap;

use orrery_cluster::{BranchId, Record, Session};
use orrery_etcd as etcd;
use orrery_scheduler as scheduler;
use orrery_sim::RecordId;
use orrery_view::story::Actor;
use orrery_view::subject::{ObjectId, Subject};

pub(crate) use act::{Act, Action};
pub(crate) use census::stored;
pub(crate) use failover::words::outcome as failover_outcome;
pub(crate) use kubelets::SETTLING;
pub(crate) use outline::{Outline, STEPS_MAX};
pub(crate) use phrases::kind_word;
pub(crate) use sentences::{ended, headline, joined, problem, sentence};
pub(crate) use thread::{Root, Thread, runs_pods};

use crate::names::instant;
use crate::records::Entry;
use act::{Named, Place};
use kubelets::PodProgress;

/// Maximum number of threads. The oldest is forgotten first.
const THREADS_MAX: usize = 64;
/// Maximum number of objects whose thread is known, and of recent writes.
const OBJECTS_MAX: usize = 10_000;
const WRITES_MAX: usize = 4000;

/// A thread's first record. A later thread has a greater key.
pub(crate) type ThreadKey = RecordId;

pub(crate) struct Narrator {
    branch: BranchId,
    /// The first record that it has read, and the first that it has not.
    first: RecordId,
    next: RecordId,
    /// The revision of the latest write that it has read.
    revision: u64,
    threads: BTreeMap<ThreadKey, Thread>,
    objects: BTreeMap<ObjectId, Followed>,
    /// The recent writes, which watch events report.
    writes: BTreeMap<RecordId, KnownWrite>,
    aftermath: Option<failover::Aftermath>,
    pending: Option<failover::Pending>,
}

/// What is known of an object.
#[derive(Default)]
struct Followed {
    /// The latest thread that has touched it.
    thread: Option<ThreadKey>,
    /// The latest write that the next component must react to.
    handover: Option<RecordId>,
    /// The time at which a pod last became ready.
    ready_since: Option<orrery_sim::Time>,
    pod: PodProgress,
}

#[derive(Clone)]
struct KnownWrite {
    object: Named,
    action: Action,
    revision: u64,
    thread: Option<ThreadKey>,
}

/// A record that is being read, with its session.
#[derive(Clone, Copy)]
struct Reading<'a> {
    session: &'a Session,
    id: RecordId,
    record: &'a Entry,
}

impl<'a> Reading<'a> {
    /// Returns another record; `None` if the timeline has evicted it.
    fn at(self, id: RecordId) -> Option<Self> {
        Some(Self { id, record: self.session.timeline().get(id)?, ..self })
    }

    fn trigger(self) -> Option<Self> {
        self.at(self.record.causes.trigger)
    }

    fn topology(self) -> &'a orrery_cluster::Topology {
        self.session.cluster().topology()
    }

    /// Returns etcd's revision at the end of the record's event, which may commit several writes.
    fn revision_after(self, revision: u64) -> u64 {
        let later = self.session.timeline().from(self.id).map(|(_, it)| it);
        let own = later.take_while(|it| it.position == self.record.position);
        own.fold(revision, |latest, it| match it.payload {
            Record::Etcd(_, etcd::Record::Written { revision, .. }) => latest.max(revision),
            _ => latest,
        })
    }

    const fn place(self) -> Place {
        Place::of(self.id, self.record)
    }
}

impl Narrator {
    /// Creates a narrator that knows nothing of what came before the record `first`.
    pub(crate) fn new(session: &Session, first: RecordId) -> Self {
        Self {
            branch: session.active(),
            first,
            next: first,
            revision: 0,
            threads: BTreeMap::new(),
            objects: BTreeMap::new(),
            writes: BTreeMap::new(),
            aftermath: None,
            pending: None,
        }
    }

    /// Returns whether what it has read is a part of the active branch.
    pub(crate) fn is_valid_for(&self, session: &Session) -> bool {
        self.branch == session.active() && self.next <= session.timeline().next_id()
    }

    pub(crate) const fn first(&self) -> RecordId {
        self.first
    }

    /// Returns the number of records up to the moment shown that it has yet to read.
    pub(crate) fn backlog(&self, session: &Session) -> u64 {
        session.cluster().next_record().0.saturating_sub(self.next.0)
    }

    /// Reads at most `limit` of those records.
    pub(crate) fn read(&mut self, session: &Session, limit: u64) {
        let end = RecordId(self.next.0 + self.backlog(session).min(limit));
        if end == self.next {
            return;
        }
        for (id, record) in session.timeline().from(self.next).take_while(|(id, _)| *id < end) {
            self.read_record(Reading { session, id, record });
        }
        self.next = end;
    }

    fn read_record(&mut self, it: Reading<'_>) {
        match &it.record.payload {
            Record::Command(command) => self.read_command(it, command),
            Record::Message(message) => {
                self.read_failover_message(it, message);
                self.read_message(it, message);
            }
            Record::Terminal(record) => self.read_line(it, record),
            Record::Etcd(_, etcd::Record::Written { key, revision, change }) => {
                self.revision = *revision;
                if it.record.payload.is_of_story() {
                    self.read_write(it, key, *change);
                }
            }
            Record::Scheduler(at, scheduler::Record::Decided(decision)) => {
                self.read_decision(it, *at, decision);
            }
            Record::Kubelet(host, record) => self.read_kubelet(it, *host, record),
            Record::Proxy(host, record) => self.read_proxy(it, *host, record),
            Record::Timer(..) | Record::Apiserver(..) => {}
            Record::Started(_) | Record::Stopped(_) | Record::Power(..) => self.read_machine(it),
            _ => self.read_failover(it),
        }
    }

    pub(crate) fn threads(&self) -> impl DoubleEndedIterator<Item = &Thread> {
        self.threads.values()
    }

    /// Returns the thread in which something had happened last at a position, and the time of that.
    pub(crate) fn latest_at(&self, position: u64) -> Option<(&Thread, orrery_sim::Time)> {
        let reached = self.threads().filter_map(|it| Some((it, it.reached_at(position)?)));
        let (thread, place) = reached.max_by_key(|(_, place)| place.record)?;
        Some((thread, place.time))
    }

    fn begin_thread(&mut self, thread: Thread) -> ThreadKey {
        let key = thread.begin.record;
        if self.threads.len() == THREADS_MAX {
            self.threads.pop_first();
        }
        self.threads.insert(key, thread);
        key
    }

    fn thread_of(&self, id: &ObjectId) -> Option<ThreadKey> {
        self.objects.get(id)?.thread.filter(|key| self.threads.contains_key(key))
    }

    fn follow(&mut self, id: &ObjectId) -> &mut Followed {
        if self.objects.len() >= OBJECTS_MAX && !self.objects.contains_key(id) {
            self.objects.pop_first();
        }
        self.objects.entry(id.clone()).or_default()
    }

    /// Notes that a thread has touched an object, unless a later thread has too.
    fn touch(&mut self, id: &ObjectId, thread: Option<ThreadKey>) {
        let followed = self.follow(id);
        followed.thread = followed.thread.max(thread);
    }

    /// Adds an act to a thread. Without one it begins an incident, unless it is the system's own
    /// housekeeping or the end of something earlier. Returns the thread that has it.
    fn tell(&mut self, it: Reading<'_>, key: Option<ThreadKey>, mut act: Act) -> Option<ThreadKey> {
        let cluster = it.session.cluster();
        let key = match key.filter(|key| self.threads.contains_key(key)) {
            Some(key) => key,
            None if act.object.id.is_system() || act.action.is_aftermath() => return None,
            None => {
                let millis = instant(cluster, act.place.time).as_millis() as u64;
                self.begin_thread(Thread::new(Subject::Incident(millis), Root::Incident, act.place))
            }
        };
        let thread = self.threads.get_mut(&key)?;
        if let (Actor::Client(program), Some(invocation)) = (&mut act.actor, &thread.invocation)
            && program == "kubectl"
        {
            program.clone_from(invocation);
        }
        if thread.would_show(&act) {
            act.census = census::census(cluster, &act.workload, it.revision_after(self.revision));
        }
        let touched = [act.object.id.clone(), act.workload.clone()];
        let is_trouble = act.is_failure() || act.action == Action::Exited;
        thread.add(act);
        touched.iter().for_each(|id| self.touch(id, Some(key)));
        self.follow(&touched[0]).ready_since.take_if(|_| is_trouble);
        Some(key)
    }

    fn remember(&mut self, id: RecordId, write: KnownWrite) {
        if self.writes.len() == WRITES_MAX {
            self.writes.pop_first();
        }
        self.writes.insert(id, write);
    }
}
