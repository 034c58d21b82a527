//! Groups the timeline's packet hops into network calls.
//!
//! Records do not name the caller; it is inferred from the triggers of the first hop.
//!
//! Invariant: records are read only while a view needs them, and each only once.

use std::sync::Arc;

use crate::names::instant;
use crate::records::Entry;
use orrery_api::types::Uid;
use orrery_api::{Key, rpc};
use orrery_cluster::{
    BranchId, CallError, Component, Hop, PayloadSummary, Record, Session, Summary, Timer,
};
use orrery_kubelet::{self as kubelet, ContainerRecord, PodRecord};
use orrery_sim::{Address, Duration, HostId, RecordId, VecMap};

/// Maximum number of triggers followed back from a hop.
const CAUSES_MAX: usize = 60;
/// Maximum number of calls kept.
const CALLS_MAX: usize = 2000;

/// The calls on one branch.
#[derive(Debug, Default)]
pub(crate) struct Calls {
    branch: BranchId,
    /// The first unread record.
    next: RecordId,
    /// The calls, by the record of their first hop.
    all: VecMap<RecordId, Call>,
    /// The first hop of each call, by the record of its last hop.
    by_last_hop: VecMap<RecordId, RecordId>,
    /// The pod of the latest exec or attach on each node, which receives typed input.
    exec_pods: VecMap<HostId, Key>,
    /// Pod keys by UID, since kubelet timers carry only the UID.
    names: VecMap<Uid, Key>,
}

/// A network call and its hops.
#[derive(Clone, Debug)]
pub(crate) struct Call {
    /// The source host.
    pub host: HostId,
    /// The calling pod; `None` for the user's machine.
    pub caller: Option<Key>,
    /// An id shared by all calls from one run of a program.
    pub run_id: RecordId,
    pub hops: Vec<TimedHop>,
    /// Whether the caller got its result right after the last hop.
    pub has_result: bool,
    /// The record of the last hop.
    last: RecordId,
}

/// A hop with its place on the timeline.
#[derive(Clone, Debug)]
pub(crate) struct TimedHop {
    /// Time since the simulation started.
    pub at: Duration,
    /// The first timeline position at which the hop is visible.
    pub position: u64,
    pub record: RecordId,
    pub hop: Arc<Hop>,
}

/// The cause of a hop.
enum HopCause {
    /// The previous hop of the call with this id.
    Hop(RecordId),
    /// A program starting a new call; `before` is its previous call, if any.
    Program { pod: Option<Key>, before: Option<RecordId>, run_id: RecordId },
}

impl Call {
    /// Returns whether the call has connected, received a response or failed.
    pub(crate) fn is_finished(&self) -> bool {
        let last = self.hops.last().map(|timed| &*timed.hop);
        matches!(last, Some(Hop::Answered(..) | Hop::Failed(_)))
            || self.has_result && matches!(last, Some(Hop::Reached(..)))
    }
}

impl Calls {
    /// Reads the new records.
    pub(crate) fn update(&mut self, session: &Session) {
        let records = session.timeline();
        if self.branch != session.active() || self.next > records.next_id() {
            *self = Self { branch: session.active(), ..Self::default() };
        }
        for (id, record) in records.retained_from(self.next) {
            match &record.payload {
                Record::Message(message) => {
                    if let PayloadSummary::Request(request) = &message.said
                        && matches!(request.part, rpc::Part::Exec | rpc::Part::Attach)
                        && is_kubelet(session, message.to)
                    {
                        self.exec_pods.insert(message.to.host, request.key.clone());
                    }
                }
                Record::Kubelet(
                    _,
                    kubelet::Record::Pod(about, PodRecord::Added)
                    | kubelet::Record::Container(about, _, ContainerRecord::Started),
                ) => _ = self.names.insert(about.uid, about.pod.clone()),
                Record::Timer(_, Timer::Kubelet(kubelet::Timer::Heard(_)) | Timer::Terminal(_)) => {
                    let first_hop = self.by_last_hop.get(&record.causes.trigger);
                    if let Some(call) = first_hop.and_then(|id| self.all.get_mut(id)) {
                        call.has_result = true;
                    }
                }
                Record::Hop(host, hop) => self.read(id, record, (*host, hop), session),
                _ => {}
            }
        }
        self.next = self.next.max(records.next_id());
    }

    /// Returns all calls, oldest first.
    pub(crate) fn all(&self) -> impl DoubleEndedIterator<Item = (RecordId, &Call)> {
        self.all.iter().map(|(id, call)| (*id, call))
    }

    /// Returns the call whose first hop is record `id`.
    pub(crate) fn get(&self, id: RecordId) -> Option<&Call> {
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
        let timed = TimedHop { at, position: record.position + 1, record: id, hop: hop.clone() };
        let call_id = match self.cause(record.causes.trigger, host, hop, session) {
            HopCause::Hop(call_id) => call_id,
            HopCause::Program { pod, before, run_id } => {
                let before = before.and_then(|before| self.all.get(&before));
                let caller = before.map_or(pod, |before| before.caller.clone());
                let run_id = before.map_or(run_id, |before| before.run_id);
                let call =
                    Call { host, caller, run_id, hops: Vec::new(), has_result: false, last: id };
                self.all.insert(id, call);
                id
            }
        };
        if let Some(call) = self.all.get_mut(&call_id) {
            call.hops.push(timed);
            self.by_last_hop.remove(&std::mem::replace(&mut call.last, id));
            self.by_last_hop.insert(id, call_id);
        }
        if self.all.len() > CALLS_MAX
            && let Some((_, oldest)) = self.all.pop_first()
        {
            self.by_last_hop.remove(&oldest.last);
        }
    }

    /// Follows triggers back from a hop to the previous hop or to the calling program.
    fn cause(&self, from: RecordId, host: HostId, hop: &Hop, session: &Session) -> HopCause {
        let is_end = matches!(hop, Hop::Answered(..) | Hop::Failed(_));
        let mut at = from;
        let mut pod = None;
        let mut has_resumed = false;
        let mut run_id = from;
        for _ in 0..CAUSES_MAX {
            if let Some(call_id) = self.by_last_hop.get(&at)
                && let Some(call) = self.all.get(call_id).filter(|call| call.host == host)
            {
                if at == from || (is_end && !has_resumed && !call.is_finished()) {
                    return HopCause::Hop(*call_id);
                }
                // A pod that serves one call may make calls of its own.
                let is_same = pod.is_none() || pod == call.caller;
                let before = is_same.then_some(*call_id);
                return HopCause::Program { pod, before, run_id };
            }
            let Some(record) = session.timeline().get(at) else { break };
            match &record.payload {
                // The program resumed with the result of an earlier call.
                Record::Timer(_, Timer::Kubelet(kubelet::Timer::Heard(_)) | Timer::Terminal(_)) => {
                    has_resumed = true;
                }
                Record::Timer(_, Timer::Kubelet(kubelet::Timer::Pod(uid))) => {
                    pod = pod.or_else(|| self.names.get(uid).cloned());
                }
                Record::Message(message) if message.to.host == host => {
                    if let Some(receiver) = self.receiving_pod(message, session) {
                        (pod, run_id) = (pod.or(Some(receiver)), at);
                    }
                }
                // The connection broke, so the failure ends the host's pending call.
                Record::Broken { .. } if matches!(hop, Hop::Failed(CallError::Silent(_))) => {
                    let is_pending =
                        |it: &(&RecordId, &Call)| it.1.host == host && !it.1.is_finished();
                    if let Some((call_id, _)) = self.all.iter().find(is_pending) {
                        return HopCause::Hop(*call_id);
                    }
                }
                _ => {}
            }
            at = record.causes.trigger;
        }
        HopCause::Program { pod, before: None, run_id }
    }

    /// Returns the pod whose process receives `message`.
    fn receiving_pod(&self, message: &Summary, session: &Session) -> Option<Key> {
        match &message.said {
            PayloadSummary::Request(request) if is_kubelet(session, message.to) => {
                Some(request.key.clone())
            }
            PayloadSummary::More => self.exec_pods.get(&message.to.host).cloned(),
            _ => None,
        }
    }
}

fn is_kubelet(session: &Session, address: Address) -> bool {
    let component = session.cluster().topology().component(address);
    component == Some(Component::Kubelet(address.host))
}
