//! The Step buttons: moving one step forward or back, past the events that the view does not show.
//!
//! Invariant: in the Raft view, stepping back stops at the same positions as stepping forward.

use orrery_cluster::{
    Cluster, Command, Component, Limit, Payload, Record, Session, Stepped, Timer, WriteState, port,
};
use orrery_etcd as etcd;
use orrery_sim::{Duration, RecordId};
use orrery_timeline as timeline;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, Speed, StepSize};
use orrery_view::flight::StepView;

use super::context::Context;
use super::raft::messages::is_peer;
use super::raft::steps::RaftStep;
use super::work::Work;
use super::{flight, raft, records, steps};

/// The numbers of events that a step back searches, in turn, for the previous stop.
const SEARCHED_BACK: [u64; 4] = [32, 512, 8192, 65_536];
/// Maximum number of events, and the time for each, in which a further tick is looked for.
const LOOKAHEAD_MAX: usize = 256;
const TICK_MAX: Duration = Duration::from_secs(10);

/// The events that a step by message or by phase passes over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Skip {
    /// Timers that fired with no visible effect.
    Timers,
    /// Events that change nothing in the Raft view.
    OutsideRaft,
    /// The same, but the heartbeats that repeat until a timeout are one step.
    Repeats,
    /// Events outside Raft, and also heartbeats, their responses and Raft ticks.
    Heartbeats,
    /// Events that change no member's log or role.
    Messages,
}

/// How much of an event the view shows.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Visibility {
    Hidden,
    /// An election timer has advanced or a heartbeat has repeated, and nothing else has happened.
    TimerOnly,
    Shown,
}

/// What a step compares of etcd, before and after an event.
pub(crate) struct EtcdState {
    next_record: RecordId,
    members: Vec<raft::MemberState>,
    writes: Vec<WriteState>,
}

impl EtcdState {
    pub(crate) fn of(cluster: &Cluster) -> Self {
        Self {
            next_record: cluster.next_record(),
            members: raft::member_states(cluster),
            writes: cluster.etcd_writes().iter().map(|write| write.state).collect(),
        }
    }

    /// Returns whether a role, a log or the outcome of a write has changed since.
    fn has_progress(&self, now: &Self) -> bool {
        self.members.iter().map(|it| it.progress).ne(now.members.iter().map(|it| it.progress))
            || self.writes != now.writes
    }
}

/// Returns whether the last event is a tick or a heartbeat that only repeats until a timeout.
pub(crate) fn is_repeat(before: &EtcdState, session: &Session) -> bool {
    let cluster = session.cluster();
    before.next_record < cluster.next_record()
        && records::since(session, before.next_record).all(|record| is_routine(&record.payload))
        && raft::awaits_timeout(cluster)
        && !before.has_progress(&EtcdState::of(cluster))
}

impl Skip {
    /// Handles the next event within `time`. Returns whether a step stops after it, or `None` if
    /// there is no such event.
    pub(crate) fn advance(self, session: &mut Session, time: Duration) -> Option<bool> {
        Some(match self.handle_event(session, time)? {
            // Ticks in a row are one step, which ends with the last of them.
            Visibility::TimerOnly => {
                let mut ahead = session.clone();
                let events = std::iter::from_fn(|| self.handle_event(&mut ahead, TICK_MAX));
                events.take(LOOKAHEAD_MAX).find(|it| *it != Visibility::Hidden)
                    != Some(Visibility::TimerOnly)
            }
            visibility => visibility == Visibility::Shown,
        })
    }

    fn handle_event(self, session: &mut Session, time: Duration) -> Option<Visibility> {
        let from = session.cluster().next_record();
        let members = |cluster: &Cluster| (self != Self::Timers).then(|| EtcdState::of(cluster));
        let before = members(session.cluster());
        if session.step(timeline::StepSize::Message, Limit { events: 1, time }) == Stepped::Nothing
        {
            return None;
        }
        let cluster = session.cluster();
        let records = || records::since(session, from);
        let emitted = || records().map(|it| &it.payload);
        let shown_if = |is_shown| if is_shown { Visibility::Shown } else { Visibility::Hidden };
        let Some((before, after)) = before.zip(members(cluster)) else {
            return Some(shown_if(!emitted().all(|record| matches!(record, Record::Timer(..)))));
        };
        let has_progress = before.has_progress(&after)
            || records().any(|record| raft::steps::client_outcome(record, session).is_some());
        if has_progress
            || self == Self::Messages
            || self == Self::Heartbeats && emitted().all(is_routine)
        {
            return Some(shown_if(has_progress));
        }
        if self == Self::Repeats && is_repeat(&before, session) {
            return Some(Visibility::TimerOnly);
        }
        let mut members = before.members.iter().zip(&after.members);
        let is_shown = emitted().any(is_drawn)
            || members.any(|(old, new)| old.activity != new.activity || old.timer > new.timer)
            || emitted().any(wakes_member) && has_sent(cluster, from);
        Some(if is_shown || before.members == after.members {
            shown_if(is_shown)
        } else {
            Visibility::TimerOnly
        })
    }

    /// Seeks to the last position before the current one at which a step stops.
    pub(crate) fn go_back(self, session: &mut Session) {
        let Some(last) = session.cluster().moment().position.checked_sub(1) else { return };
        let mut searched = last;
        for events in SEARCHED_BACK {
            let start = last.saturating_sub(events);
            let mut stop = None;
            session.seek_position(start);
            while session.cluster().moment().position < searched {
                let remaining = session.head().time.since(session.cluster().now());
                match self.advance(session, remaining) {
                    Some(true) => stop = Some(session.cluster().moment().position),
                    Some(false) => {}
                    None => break,
                }
            }
            searched = stop.unwrap_or(start);
            if stop.is_some() || start == 0 {
                break;
            }
        }
        session.seek_position(searched);
    }
}

/// Returns whether the Raft view draws a record: a message between members, or a change of links.
fn is_drawn(record: &Record) -> bool {
    match record {
        Record::Message(summary) | Record::Lost(summary) => is_peer(summary),
        Record::Command(command) => matches!(
            **command,
            Command::Cut { .. }
                | Command::CutOneWay { .. }
                | Command::Partition { .. }
                | Command::Isolate { .. }
                | Command::Mend { .. }
                | Command::MendAll
                | Command::Message { .. }
        ),
        _ => false,
    }
}

/// Returns whether a record is a Raft tick, a heartbeat or the response to one.
fn is_routine(record: &Record) -> bool {
    match record {
        Record::Timer(_, Timer::Etcd(timer)) => *timer == etcd::Timer::Tick,
        Record::Message(summary) | Record::Lost(summary) => flight::is_heartbeat(&summary.said),
        _ => false,
    }
}

/// Returns whether a record is a member's timer or a client's request to a member.
fn wakes_member(record: &Record) -> bool {
    match record {
        Record::Timer(component, _) => matches!(component, Component::Etcd(_)),
        Record::Message(summary) => summary.to.port == port::ETCD_CLIENT,
        _ => false,
    }
}

/// Returns whether a message between members that record `from` or a later one caused is in flight.
fn has_sent(cluster: &Cluster, from: RecordId) -> bool {
    cluster
        .in_flight()
        .any(|(_, _, packet)| matches!(packet.payload, Payload::Peer(_)) && packet.cause >= from)
}

/// The step that is displayed or being sought.
#[derive(Default)]
pub(crate) struct Stepping {
    /// A copy of the session that runs a step speculatively, until the step finds its event.
    pub speculative: Option<Box<Session>>,
    /// The first record of the displayed step; `None` if no step is displayed.
    pub from: Option<RecordId>,
    /// Whether the user went to this very event, so that the caption describes even a routine one.
    pub is_at_event: bool,
    /// Whether the last move was a step that folds repeated heartbeats.
    pub folds_repeats: bool,
}

impl Stepping {
    /// Notes whether an intent goes to one event, or merely lets time pass.
    pub(crate) fn follow(&mut self, intent: &Intent) {
        let moves = matches!(intent, Intent::Play | Intent::Seek(_) | Intent::SkipAhead(_));
        self.folds_repeats &= !moves && !intent.is_command();
        match intent {
            Intent::Step { .. } | Intent::Seek(SeekTo::Position(_)) => self.is_at_event = true,
            Intent::Play | Intent::Seek(_) | Intent::SkipAhead(_) => self.is_at_event = false,
            _ => self.is_at_event &= !intent.is_command(),
        }
    }

    /// Returns the caption and the highlights of the last step.
    pub(crate) fn view(&self, cx: Context<'_>, size: StepSize, is_in_raft: bool) -> StepView {
        let mut step = self.last_step(cx, size, is_in_raft);
        if !is_in_raft || cx.work == Work::Boot {
            return step;
        }
        // Explaining an event replays it, which takes a large cluster too long.
        let explained = match cx.work {
            Work::Idle if step.deed.is_some() && cx.pictures.loads().is_some() => None,
            Work::Idle if step != StepView::default() => {
                raft::steps::explain_last(cx.session, self.folds_repeats)
            }
            _ => Some(raft::steps::leadership(cx.session.cluster())),
        };
        if explained.as_ref().is_some_and(|it| it.is_idle) {
            step.parts.clear();
        }
        step.deed = explained.map(RaftStep::into_event).or(step.deed);
        step
    }

    fn last_step(&self, cx: Context<'_>, size: StepSize, is_in_raft: bool) -> StepView {
        let session = cx.session;
        match (self.from, cx.work) {
            (Some(from), _) => steps::step(from, size, session),
            (None, Work::Play) if cx.speed <= Speed::REAL => steps::latest(session),
            (None, Work::Play | Work::Boot) => StepView::default(),
            // The last boot event is not a step that the user took.
            (None, Work::Idle) if session.is_at_head() && session.commands().is_empty() => {
                StepView::default()
            }
            (None, _) if !self.is_at_event && !is_in_raft => steps::latest(session),
            (None, _) => steps::last(session),
        }
    }
}
