//! One write inside etcd: a copy of the session replays it, and notes each event that moves it on.
//! `steps` tells those events, in stages or one by one.
//!
//! Invariant: the entry is the one whose application produced the revision, in index and term.

mod steps;

use smol_str::SmolStr;

use orrery_apiserver as apiserver;
use orrery_cluster::{
    Cluster, Component, PayloadSummary, Record, Session, StoreVerb, Summary, request_for,
};
use orrery_etcd::raft::{EntryId, MessageType};
use orrery_etcd::{self as etcd, KeyChange};
use orrery_sim::{Duration, RecordId};
use orrery_view::masters::entry::EntryView;
use orrery_view::raft::EntryState;
use orrery_view::subject::Location;

use super::handle_event;
use crate::masters::entry::{self, Followed};
use crate::names::{address_location, instant};
use crate::raft::log::{written_key, written_object};
use crate::records::{self, Entry};

/// Maximum number of events that run ahead to the write, and that are replayed before and after it.
const AHEAD_MAX: u64 = 50_000;
const AROUND_MAX: u64 = 2000;
/// The time after the write for which its effects are followed.
const EFFECTS: Duration = Duration::from_millis(60);

pub(crate) struct Trace {
    pub entry: Followed,
    change: KeyChange,
    client: Location,
    /// The masters of the API server that got the request, and of the leader.
    server: SmolStr,
    leader: SmolStr,
    masters: Vec<SmolStr>,
    frames: Vec<Frame>,
    /// The moment at which the writes that followed from it are in the logs too.
    end: Frame,
}

/// The logs just after an event.
#[derive(Clone)]
struct Frame {
    position: u64,
    at: Duration,
    view: EntryView,
    arrival: Option<Arrival>,
}

/// A message about the write.
#[derive(Clone)]
struct Arrival {
    message: Message,
    from: Location,
    to: Location,
    record: RecordId,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Message {
    Request,
    Store,
    Forward,
    Copy,
    Confirm,
    Commit,
    Stored,
    /// The answer to the client, with its status code.
    Answer(u16),
    Watch,
}

/// What tells the write's messages from all others.
struct Marks {
    key: SmolStr,
    revision: u64,
    index: u64,
    request_id: RecordId,
    request: Summary,
    leader: u8,
}

impl Trace {
    /// Follows the write of a revision; `None` unless an API server has made it.
    pub(crate) fn of(session: &Session, revision: u64) -> Option<Self> {
        let mut copy = session.clone();
        let find = |copy: &Session| Some(copy.timeline().writes(revision).next()?.record);
        let mut ahead = 0..AHEAD_MAX;
        while find(&copy).is_none() && ahead.next().is_some() && handle_event(&mut copy) {}
        let id = find(&copy)?;
        let position = copy.timeline().get(id)?.position;
        // The replay brings back the messages that the timeline has evicted.
        copy.seek_position(position.saturating_sub(AROUND_MAX));
        super::move_to(&mut copy, position + 1);
        let written = copy.timeline().get(id)?.clone();
        let Record::Etcd(at, etcd::Record::Written { key, change, .. }) = &written.payload else {
            return None;
        };
        let entry = followed(copy.cluster(), *at, revision, key)?;
        let request_id = request_for(&written, copy.timeline())?;
        let request = copy.timeline().get(request_id)?.clone();
        let Record::Message(message) = &request.payload else { return None };
        let leader = crate::masters::control_plane(copy.cluster()).leader? as u8;
        let index = entry.id.index;
        let marks = Marks {
            key: key.as_str().into(),
            revision,
            index,
            request_id,
            request: message.clone(),
            leader,
        };
        copy.seek_position(request.position);
        let mut frames: Vec<Frame> = Vec::new();
        let mut end = None;
        while copy.cluster().now() < written.time + EFFECTS
            && copy.cluster().moment().position < position + AROUND_MAX
        {
            let first = copy.cluster().next_record();
            if !handle_event(&mut copy) {
                break;
            }
            let arrival = records::with_ids_since(&copy, first)
                .find_map(|it| marks.arrival(&copy, it, &frames));
            let frame = Frame::of(copy.cluster(), &entry, arrival);
            if frame.arrival.is_some()
                || frames.last().is_some_and(|it| !it.states().eq(frame.states()))
            {
                frames.push(frame.clone());
            }
            end = Some(frame);
        }
        keep_last_attempt(&mut frames);
        let topology = copy.cluster().topology();
        Some(Self {
            entry,
            change: *change,
            client: address_location(message.from, topology),
            server: topology.name(message.to.host).clone(),
            leader: topology.name(topology.master(leader)).clone(),
            masters: (0..topology.masters())
                .map(|at| topology.name(topology.master(at)).clone())
                .collect(),
            frames,
            end: end?,
        })
    }
}

impl Frame {
    fn of(cluster: &Cluster, followed: &Followed, arrival: Option<Arrival>) -> Self {
        let at = instant(cluster, cluster.now());
        Self {
            position: cluster.moment().position,
            at,
            view: entry::view(cluster, followed),
            arrival,
        }
    }

    /// Returns the state of the entry at each master.
    fn states(&self) -> impl Iterator<Item = Option<EntryState>> {
        self.view.logs.iter().map(|log| log.as_ref()?.state)
    }

    fn has(&self, message: Message) -> bool {
        self.arrival.as_ref().is_some_and(|it| it.message == message)
    }

    fn is_committed_at(&self, master: usize) -> bool {
        matches!(
            self.states().nth(master).flatten(),
            Some(EntryState::Committed | EntryState::Applied)
        )
    }
}

/// Returns the entry whose application has just produced a revision at a master.
fn followed(cluster: &Cluster, at: u8, revision: u64, key: &str) -> Option<Followed> {
    let member = cluster.etcd(at)?;
    let applied = (1..=member.state().applied).rev().take(AROUND_MAX as usize);
    let entries = applied.filter(|it| member.revision_of(*it) == Some(revision));
    let entry = entries
        .filter_map(|it| member.node().entry(it))
        .filter(|it| written_key(it) == Some(key))
        .last()?;
    Some(Followed {
        id: EntryId { term: entry.term, index: entry.index },
        object: written_object(entry)?,
    })
}

/// Drops the attempts that met a conflict, and the proposals of other writes.
fn keep_last_attempt(frames: &mut Vec<Frame>) {
    for message in [Message::Store, Message::Forward] {
        let mut left = frames.iter().filter(|it| it.has(message)).count();
        frames.retain(|it| {
            left -= usize::from(it.has(message));
            !it.has(message) || left == 0
        });
    }
}

impl Marks {
    /// Returns the message of a record, if it is about the write. `frames` has the earlier ones.
    fn arrival(
        &self,
        session: &Session,
        (id, record): (RecordId, &Entry),
        frames: &[Frame],
    ) -> Option<Arrival> {
        let Record::Message(summary) = &record.payload else { return None };
        let cluster = session.cluster();
        let [from, to] =
            [summary.from, summary.to].map(|it| address_location(it, cluster.topology()));
        let server = self.request.to;
        let is_new = |message: Message| {
            let earlier = frames.iter().filter_map(|it| it.arrival.as_ref());
            !earlier.into_iter().any(|it| {
                it.message == message
                    && (message == Message::Watch || (&it.from, &it.to) == (&from, &to))
            })
        };
        let is_in_log = frames.last().is_some_and(|it| it.states().any(|it| it.is_some()));
        let trigger = session.timeline().get(record.causes.trigger);
        let message = match &summary.said {
            _ if id == self.request_id => Message::Request,
            PayloadSummary::Store(StoreVerb::Put | StoreVerb::Delete, key)
                if summary.from.host == server.host && key.as_str() == self.key && !is_in_log =>
            {
                return Some(Arrival { message: Message::Store, from, to, record: id });
            }
            PayloadSummary::Raft { kind: MessageType::MsgProp, .. }
                if summary.from.host == server.host
                    && !is_in_log
                    && frames.iter().any(|it| it.has(Message::Store)) =>
            {
                return Some(Arrival { message: Message::Forward, from, to, record: id });
            }
            PayloadSummary::Raft { .. } => self.raft_message(summary, trigger?.position, frames)?,
            PayloadSummary::Stored(revision, true)
                if summary.to.host == server.host && *revision == self.revision =>
            {
                Message::Stored
            }
            PayloadSummary::Response(_)
                if summary.to == self.request.from
                    && frames.iter().any(|it| it.has(Message::Stored)) =>
            {
                let Record::Apiserver(_, apiserver::Record::Answered(answer)) = &trigger?.payload
                else {
                    return None;
                };
                let PayloadSummary::Request(what) = &self.request.said else { return None };
                (**what == answer.what || what.path.is_some())
                    .then_some(Message::Answer(answer.code))?
            }
            PayloadSummary::Events(.., revision)
                if *revision == self.revision && acts(cluster, summary) =>
            {
                Message::Watch
            }
            _ => return None,
        };
        is_new(message).then_some(Arrival { message, from, to, record: id })
    }

    /// Returns what a message between members, sent by the event at `sent`, says of the entry.
    fn raft_message(&self, summary: &Summary, sent: u64, frames: &[Frame]) -> Option<Message> {
        let PayloadSummary::Raft { kind, index, entries, reject: false, .. } = summary.said else {
            return None;
        };
        let leader = usize::from(self.leader);
        let committed = frames.iter().find(|it| it.is_committed_at(leader));
        match kind {
            MessageType::MsgApp
                if index < self.index && self.index <= index + u64::from(entries) =>
            {
                Some(Message::Copy)
            }
            MessageType::MsgAppResp if index >= self.index => Some(Message::Confirm),
            MessageType::MsgApp | MessageType::MsgHeartbeat => {
                committed.filter(|it| sent + 1 >= it.position).map(|_| Message::Commit)
            }
            _ => None,
        }
    }
}

/// Returns whether the receiver of a watch event is one that acts on it, and not a standby.
fn acts(cluster: &Cluster, event: &Summary) -> bool {
    match cluster.topology().component(event.to) {
        Some(Component::Scheduler(at)) => cluster.scheduler(at).is_some_and(|it| it.is_leading()),
        Some(Component::ControllerManager(at)) => {
            cluster.controller_manager(at).is_some_and(|it| it.is_leading())
        }
        Some(Component::Kubelet(_) | Component::Proxy(_)) => true,
        _ => false,
    }
}
