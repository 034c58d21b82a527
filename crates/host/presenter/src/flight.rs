//! In-flight messages, as drawn on the cluster diagram.
//!
//! While paused, messages are drawn at their actual position. A message takes about 0.25 ms, too
//! short to see at any normal playback speed, so slow playback animates each one for a visible
//! duration, starting when it was delivered.

use orrery_etcd::raft::MessageType;
use orrery_network::Packet;
use smol_str::format_smolstr;

use orrery_cluster::{Cluster, Payload, PayloadSummary, Record, Session, Summary};
use orrery_sim::{RecordId, SharedSort, Time};
use orrery_view::clock::Speed;
use orrery_view::flight::{Flight, FlightKind, SEEN};
use orrery_view::subject::MessageId;

use super::events::label;
use super::names::address_location;
use super::records;

/// The fastest speed at which messages are drawn.
const SPEED_MAX: Speed = Speed::REAL;
/// The fastest speed at which routine Raft traffic is also drawn.
const RAFT_SPEED_MAX: Speed = Speed { thousandths: 250 };
/// Maximum number of messages drawn while paused; more would hide the diagram.
const FLIGHTS_MAX: usize = 12;
/// Maximum number of messages drawn while playing.
const RUNNING_MAX: usize = 6;
/// Maximum number of records scanned per animation duration while playing.
const RECORDS_MAX: usize = 400;

/// A message that has been sent and has not arrived.
pub(crate) struct UnderWay<'a> {
    pub number: u64,
    pub packet: &'a Packet<Payload>,
    arrives: Time,
    /// The part of its way that it has covered.
    pub fraction: f64,
}

pub(crate) fn under_way(cluster: &Cluster) -> impl Iterator<Item = UnderWay<'_>> {
    let now = cluster.now();
    let sent = cluster.in_flight().filter(move |(_, _, packet)| packet.sent <= now);
    sent.map(move |(arrives, number, packet)| {
        let latency = arrives.since(packet.sent).as_secs_f64().max(f64::EPSILON);
        let fraction = (now.since(packet.sent).as_secs_f64() / latency).clamp(0.0, 1.0);
        UnderWay { number, packet, arrives, fraction }
    })
}

pub(crate) fn summary_of(packet: &Packet<Payload>) -> Summary {
    Summary { from: packet.from, to: packet.to, said: PayloadSummary::of(&packet.payload) }
}

/// Returns the messages to draw while paused.
pub(crate) fn while_paused(cluster: &Cluster) -> Vec<Flight> {
    let flight = |number, packet, fraction, lost| {
        flight(cluster, MessageId::UnderWay(number), &summary_of(packet), fraction, lost)
    };
    let mut moving: Vec<_> = under_way(cluster).collect();
    moving.shared_sort_by_key(|it| (it.arrives, it.number));
    let moving = moving.into_iter().map(|it| flight(it.number, it.packet, it.fraction, false));
    let stuck = cluster.network().stuck().iter().zip(0..);
    let stuck = stuck.map(|(packet, at)| flight(u64::MAX - at, packet, 0.5, true));
    let mut flights = one_per_route(moving.chain(stuck).filter(|flight| flight.from != flight.to));
    flights.truncate(FLIGHTS_MAX);
    flights
}

/// Returns the messages to draw while playing at `speed`: those delivered most recently.
pub(crate) fn while_playing(session: &Session, speed: Speed) -> Vec<Flight> {
    // Only the newest message per route is drawn; a count of the others would flicker.
    let mut shown: Vec<Flight> = Vec::new();
    let visible = latest(session, speed, 1).filter(|it| is_visible(it, speed));
    for Delivery { id, age, summary, lost, .. } in visible {
        let fraction = if lost { age.min(0.5) } else { age };
        let new = flight(session.cluster(), MessageId::Arrived(id.0), summary, fraction, lost);
        if shown.iter().all(|it| it.from != new.from || it.to != new.to) {
            shown.push(new);
        }
        if shown.len() == RUNNING_MAX {
            break;
        }
    }
    shown
}

/// Returns whether to draw a delivered message. Probes and same-host messages are hidden, and
/// routine ones are drawn only when lost or in slow motion.
fn is_visible(delivery: &Delivery<'_>, speed: Speed) -> bool {
    let Summary { from, to, said: content, .. } = delivery.summary;
    let is_slow_enough = match kind(content) {
        FlightKind::Raft => speed <= RAFT_SPEED_MAX,
        FlightKind::Request | FlightKind::Response => speed < Speed::REAL,
        FlightKind::Vote => true,
    };
    from.host != to.host && !is_probe(content) && (is_slow_enough || delivery.lost)
}

/// A message that was recently delivered or lost.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Delivery<'a> {
    pub id: RecordId,
    /// The delivery time.
    pub time: Time,
    /// Time since delivery, as a fraction of the animation duration.
    pub age: f64,
    pub summary: &'a Summary,
    pub lost: bool,
}

/// Returns the messages delivered within the last `times` animation durations, newest first.
pub(crate) fn latest(
    session: &Session,
    speed: Speed,
    times: u32,
) -> impl Iterator<Item = Delivery<'_>> {
    let now = session.cluster().now();
    let duration = speed.simulated(SEEN);
    let slow = speed <= SPEED_MAX;
    let limit = if slow { RECORDS_MAX * times as usize } else { 0 };
    let recent = records::newest_first(session).take(limit);
    let recent = recent.take_while(move |(_, record)| now.since(record.time) < duration * times);
    recent.filter_map(move |(id, record)| {
        let age = now.since(record.time).as_secs_f64() / duration.as_secs_f64();
        let (summary, lost) = match &record.payload {
            Record::Message(summary) => (summary, false),
            Record::Lost(summary) => (summary, true),
            _ => return None,
        };
        Some(Delivery { id, time: record.time, age, summary, lost })
    })
}

/// Keeps the first message on each route and appends the count of the others to its label.
fn one_per_route(flights: impl Iterator<Item = Flight>) -> Vec<Flight> {
    let mut kept: Vec<(Flight, usize)> = Vec::new();
    for flight in flights {
        let same = |(other, _): &&mut (Flight, usize)| {
            (&other.from, &other.to, other.lost) == (&flight.from, &flight.to, flight.lost)
        };
        match kept.iter_mut().find(same) {
            Some((_, more)) => *more += 1,
            None => kept.push((flight, 0)),
        }
    }
    let label = |(mut flight, more): (Flight, usize)| {
        if more > 0 {
            flight.label = format_smolstr!("{} +{more}", flight.label);
        }
        flight
    };
    kept.into_iter().map(label).collect()
}

fn flight(
    cluster: &Cluster,
    id: MessageId,
    summary: &Summary,
    fraction: f64,
    lost: bool,
) -> Flight {
    let [from, to] = [summary.from, summary.to].map(|it| address_location(it, cluster.topology()));
    Flight { id, from, to, label: label(&summary.said), kind: kind(&summary.said), fraction, lost }
}

const fn is_probe(content: &PayloadSummary) -> bool {
    matches!(
        content,
        PayloadSummary::Probe(_) | PayloadSummary::Probed(_) | PayloadSummary::Bookmark(_)
    )
}

/// Returns whether a message is a Raft heartbeat or heartbeat response.
pub(crate) const fn is_heartbeat(content: &PayloadSummary) -> bool {
    use MessageType::{MsgHeartbeat, MsgHeartbeatResp};
    matches!(content, PayloadSummary::Raft { kind: MsgHeartbeat | MsgHeartbeatResp, .. })
}

/// Returns the color category of a message.
pub(crate) fn kind(content: &PayloadSummary) -> FlightKind {
    use MessageType::{MsgPreVote, MsgPreVoteResp, MsgVote, MsgVoteResp};
    match content {
        PayloadSummary::Raft {
            kind: MsgPreVote | MsgPreVoteResp | MsgVote | MsgVoteResp, ..
        } => FlightKind::Vote,
        PayloadSummary::Raft { .. } => FlightKind::Raft,
        PayloadSummary::Store(..)
        | PayloadSummary::Request(_)
        | PayloadSummary::Cancel
        | PayloadSummary::Probe(_) => FlightKind::Request,
        _ => FlightKind::Response,
    }
}

/// Returns the in-flight, held or stuck message with this number.
pub(crate) fn find(cluster: &Cluster, number: u64) -> Option<&Packet<Payload>> {
    let mut moving = cluster.in_flight();
    let moving = moving.find(|(_, seq, _)| *seq == number).map(|(_, _, packet)| packet);
    let held = || cluster.held().find(|(held, _)| *held == number).map(|(_, packet)| packet);
    moving.or_else(held).or_else(|| cluster.network().stuck().get((u64::MAX - number) as usize))
}

/// Returns the scheduled delivery time of a message; `None` if it is held or stuck.
pub(crate) fn arrival(cluster: &Cluster, number: u64) -> Option<Time> {
    cluster.in_flight().find(|(_, seq, _)| *seq == number).map(|(at, _, _)| at)
}
