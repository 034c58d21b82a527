//! What programs have asked of each other: the hops of the record, put together to calls.
//!
//! The record names no caller: who it is follows from what led to the first hop. Invariant: nothing
//! is read unless somebody looks, and no record twice.

use std::sync::Arc;

use crate::names::instant;
use orrery_api::types::Uid;
use orrery_api::{Key, rpc};
use orrery_cluster::{BranchId, Component, Hop, Record, Said, Session, Summary, Timer, Trouble};
use orrery_kubelet::{self as kubelet, ContainerRecord, PodRecord};
use orrery_sim::{Address, Duration, HostId, RecordId, VecMap};
use orrery_timeline as timeline;

type Entry = timeline::Record<Record>;

/// How far back it is looked for what led to a hop.
const CAUSES_MAX: usize = 60;
/// How many calls are remembered.
const CALLS_MAX: usize = 2000;

/// The calls of a branch.
#[derive(Debug, Default)]
pub struct Calls {
    branch: BranchId,
    /// The first record that has not been read.
    next: RecordId,
    /// By the record of their first hop.
    all: VecMap<RecordId, Call>,
    /// By the record of their last hop.
    ends: VecMap<RecordId, RecordId>,
    /// The pod on each node in which somebody has started a program last: what is typed goes there.
    entered: VecMap<HostId, Key>,
    /// The names of pods: timers know them by their uids.
    names: VecMap<Uid, Key>,
}

/// One call.
#[derive(Clone, Debug)]
pub struct Call {
    /// The host that it leaves from.
    pub host: HostId,
    /// The pod whose program it is; none for the person's own machine.
    pub caller: Option<Key>,
    /// What it is a part of: all calls of one run of a program have the same.
    pub errand: RecordId,
    /// Its hops.
    pub hops: Vec<Told>,
    /// The record of the last of them.
    last: RecordId,
}

/// A hop of a call.
#[derive(Clone, Debug)]
pub struct Told {
    /// When.
    pub at: Duration,
    /// The position from which it is seen.
    pub position: u64,
    /// What it was.
    pub hop: Arc<Hop>,
}

/// What led to a hop.
enum Cause {
    /// The hop before, of this call.
    Hop(RecordId),
    /// A program, perhaps with what it asked before.
    Program { pod: Option<Key>, before: Option<RecordId>, errand: RecordId },
}

impl Call {
    /// Whether it has come to an end.
    pub fn is_over(&self) -> bool {
        let last = self.hops.last().map(|told| &*told.hop);
        matches!(last, Some(Hop::Answered(..) | Hop::Failed(_)))
    }
}

impl Calls {
    /// Reads what has been recorded since.
    pub fn follow(&mut self, session: &Session) {
        let records = session.timeline();
        if self.branch != session.active() || self.next > records.next_id() {
            *self = Self { branch: session.active(), ..Self::default() };
        }
        for (id, record) in records.lasting(self.next) {
            match &record.payload {
                Record::Message(message) => {
                    if let Said::Request(what) = &message.said
                        && matches!(what.part, rpc::Part::Exec | rpc::Part::Attach)
                        && is_kubelet(session, message.to)
                    {
                        self.entered.insert(message.to.host, what.key.clone());
                    }
                }
                Record::Kubelet(
                    _,
                    kubelet::Record::Pod(about, PodRecord::Added)
                    | kubelet::Record::Container(about, _, ContainerRecord::Started),
                ) => _ = self.names.insert(about.uid, about.pod.clone()),
                Record::Hop(host, hop) => self.read(id, record, (*host, hop), session),
                _ => {}
            }
        }
        self.next = self.next.max(records.next_id());
    }

    /// All calls, the first one first.
    pub fn all(&self) -> impl DoubleEndedIterator<Item = (RecordId, &Call)> {
        self.all.iter().map(|(id, call)| (*id, call))
    }

    /// The call that begins with this record.
    pub fn get(&self, id: RecordId) -> Option<&Call> {
        self.all.get(&id)
    }

    fn read(
        &mut self,
        id: RecordId,
        record: &Entry,
        (host, hop): (HostId, &Arc<Hop>),
        session: &Session,
    ) {
        let at = instant(session.cluster(), record.time);
        let told = Told { at, position: record.position + 1, hop: hop.clone() };
        let begun = match self.cause(record.causes.trigger, host, hop, session) {
            Cause::Hop(begun) => begun,
            Cause::Program { pod, before, errand } => {
                let before = before.and_then(|before| self.all.get(&before));
                let caller = before.map_or(pod, |before| before.caller.clone());
                let errand = before.map_or(errand, |before| before.errand);
                self.all.insert(id, Call { host, caller, errand, hops: Vec::new(), last: id });
                id
            }
        };
        if let Some(call) = self.all.get_mut(&begun) {
            call.hops.push(told);
            self.ends.remove(&std::mem::replace(&mut call.last, id));
            self.ends.insert(id, begun);
        }
        if self.all.len() > CALLS_MAX
            && let Some((_, oldest)) = self.all.pop_first()
        {
            self.ends.remove(&oldest.last);
        }
    }

    /// Walks back from a hop to the one before, or to the program that has made the call.
    fn cause(&self, from: RecordId, host: HostId, hop: &Hop, session: &Session) -> Cause {
        let is_end = matches!(hop, Hop::Answered(..) | Hop::Failed(_));
        let (mut at, mut pod, mut is_awake) = (from, None, false);
        let mut errand = from;
        for _ in 0..CAUSES_MAX {
            if let Some(begun) = self.ends.get(&at)
                && let Some(call) = self.all.get(begun).filter(|call| call.host == host)
            {
                if at == from || (is_end && !is_awake && !call.is_over()) {
                    return Cause::Hop(*begun);
                }
                // Whoever is asked may ask others by that.
                let is_same = pod.is_none() || pod == call.caller;
                let before = is_same.then_some(*begun);
                return Cause::Program { pod, before, errand };
            }
            let Some(record) = session.timeline().get(at) else { break };
            match &record.payload {
                // A program has heard what came of an earlier call, and goes on.
                Record::Timer(_, Timer::Kubelet(kubelet::Timer::Heard(_)) | Timer::Terminal(_)) => {
                    is_awake = true;
                }
                Record::Timer(_, Timer::Kubelet(kubelet::Timer::Pod(uid))) => {
                    pod = pod.or_else(|| self.names.get(uid).cloned());
                }
                Record::Message(message) if message.to.host == host => {
                    if let Some(spoken_to) = self.spoken_to(message, session) {
                        (pod, errand) = (pod.or(Some(spoken_to)), at);
                    }
                }
                // Whoever waits for an answer from there has none.
                Record::Broken { .. } if matches!(hop, Hop::Failed(Trouble::Silent(_))) => {
                    let waits = |it: &(&RecordId, &Call)| it.1.host == host && !it.1.is_over();
                    if let Some((begun, _)) = self.all.iter().find(waits) {
                        return Cause::Hop(*begun);
                    }
                }
                _ => {}
            }
            at = record.causes.trigger;
        }
        Cause::Program { pod, before: None, errand }
    }

    /// The pod whose program hears a message.
    fn spoken_to(&self, message: &Summary, session: &Session) -> Option<Key> {
        match &message.said {
            Said::Request(what) if is_kubelet(session, message.to) => Some(what.key.clone()),
            Said::More => self.entered.get(&message.to.host).cloned(),
            _ => None,
        }
    }
}

fn is_kubelet(session: &Session, address: Address) -> bool {
    let component = session.cluster().places().component(address);
    component == Some(Component::Kubelet(address.host))
}
