//! Messages under way, as the stage draws them.
//!
//! While time is held, what is under way is drawn where it is. A message takes a quarter of a
//! millisecond, too short to be seen at any speed a person would play at; while time runs slowly,
//! messages are therefore drawn for as long as an eye needs, from the instant they were delivered.

use orrery_etcd::raft::MessageType;
use orrery_network::Packet;
use smol_str::format_smolstr;

use orrery_cluster::{Cluster, Payload, Record, Said, Summary};
use orrery_sim::{RecordId, SharedSort, Time};
use orrery_view::clock::Speed;
use orrery_view::flight::{Flight, FlightKind, SEEN};
use orrery_view::subject::MessageId;

use super::deeds::{Records, label};
use super::names::place_at;

/// The fastest speed at which messages are drawn.
const SPEED_MAX: Speed = Speed::REAL;
/// The fastest speed at which the chatter of Raft is drawn as well.
const RAFT_SPEED_MAX: Speed = Speed { thousandths: 250 };
/// More would hide the stage.
const FLIGHTS_MAX: usize = 12;
/// More than this would, while time runs.
const RUNNING_MAX: usize = 6;
/// Records looked at while time runs.
const RECORDS_MAX: usize = 400;

/// What is under way while time is held.
pub fn held(cluster: &Cluster) -> Vec<Flight> {
    let now = cluster.now();
    let moving = cluster.in_flight().filter(|(_, _, packet)| packet.sent <= now);
    let mut moving: Vec<_> = moving.collect();
    moving.shared_sort_by_key(|(at, seq, _)| (*at, *seq));
    let moving = moving.into_iter().map(|(at, seq, packet)| {
        let way = at.since(packet.sent).as_secs_f64().max(f64::EPSILON);
        let fraction = now.since(packet.sent).as_secs_f64() / way;
        flight(cluster, seq, packet, fraction.clamp(0.0, 1.0), false)
    });
    let stuck = cluster.network().stuck().iter().zip(0..);
    let stuck = stuck.map(|(packet, at)| flight(cluster, u64::MAX - at, packet, 0.5, true));
    let mut flights = one_a_wire(moving.chain(stuck).filter(|flight| flight.from != flight.to));
    flights.truncate(FLIGHTS_MAX);
    flights
}

/// What is drawn while time runs at `speed`: what arrived a moment ago.
pub fn running(cluster: &Cluster, records: &Records, speed: Speed) -> Vec<Flight> {
    // The latest first; how many came before it would flicker.
    let mut shown: Vec<Flight> = Vec::new();
    for arrived in latest(cluster, records, speed, 1) {
        if shown.len() == RUNNING_MAX {
            break;
        }
        if is_told(&arrived, speed) {
            shown.extend(drawn(cluster, &arrived, &shown));
        }
    }
    shown
}

/// Whether a message that arrived is worth drawing: those within one process tell nothing while
/// time runs, and the chatter of Raft is drawn only when it runs very slowly.
fn is_told(arrived: &Arrived<'_>, speed: Speed) -> bool {
    let Summary { from, to, said, .. } = arrived.summary;
    let chatter = kind(said) == FlightKind::Raft;
    from.host != to.host && !is_probe(said) && (!chatter || arrived.lost || speed <= RAFT_SPEED_MAX)
}

/// A message that arrived a moment ago, or was lost.
#[derive(Clone, Copy, Debug)]
pub struct Arrived<'a> {
    /// The record of it.
    pub id: RecordId,
    /// When it arrived.
    pub time: Time,
    /// How much of the time for which it is drawn has passed, from 0 to 1.
    pub age: f64,
    /// What it was.
    pub summary: &'a Summary,
    /// Whether it was lost.
    pub lost: bool,
}

/// What arrived a moment ago, as an eye sees it at `speed`, the latest first: within as many times
/// as a message is drawn for.
pub fn latest<'a>(
    cluster: &Cluster,
    records: &'a Records,
    speed: Speed,
    times: u32,
) -> impl Iterator<Item = Arrived<'a>> {
    let (now, seen) = (cluster.now(), speed.simulated(SEEN));
    let last = RecordId(cluster.next_record().0.saturating_sub(1));
    let slow = speed <= SPEED_MAX;
    let most = if slow { RECORDS_MAX * times as usize } else { 0 };
    let recent = records.back_from(last).take(most);
    let recent = recent.take_while(move |(_, record)| now.since(record.time) < seen * times);
    recent.filter_map(move |(id, record)| {
        let age = now.since(record.time).as_secs_f64() / seen.as_secs_f64();
        let (summary, lost) = match &record.payload {
            Record::Message(summary) => (summary, false),
            Record::Lost(summary) => (summary, true),
            _ => return None,
        };
        Some(Arrived { id, time: record.time, age, summary, lost })
    })
}

/// Of several messages on one way, the first, which says how many follow it.
fn one_a_wire(flights: impl Iterator<Item = Flight>) -> Vec<Flight> {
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

/// A message that arrived, unless a later one is drawn on its way.
fn drawn(cluster: &Cluster, arrived: &Arrived<'_>, later: &[Flight]) -> Option<Flight> {
    let Arrived { id, age, summary, lost, .. } = *arrived;
    let places = cluster.places();
    let (from, to) = (place_at(summary.from, places), place_at(summary.to, places));
    let free = !later.iter().any(|flight| (&flight.from, &flight.to) == (&from, &to));
    free.then(|| Flight {
        id: MessageId::Arrived(id.0),
        from,
        to,
        label: label(&summary.said),
        kind: kind(&summary.said),
        fraction: if lost { age.min(0.5) } else { age },
        lost,
    })
}

fn flight(
    cluster: &Cluster,
    number: u64,
    packet: &Packet<Payload>,
    fraction: f64,
    lost: bool,
) -> Flight {
    let said = Said::of(&packet.payload);
    let places = cluster.places();
    Flight {
        id: MessageId::UnderWay(number),
        from: place_at(packet.from, places),
        to: place_at(packet.to, places),
        label: label(&said),
        kind: kind(&said),
        fraction,
        lost,
    }
}

const fn is_probe(said: &Said) -> bool {
    matches!(said, Said::Probe(_) | Said::Probed(_) | Said::Bookmark(_))
}

/// Whether it is a heartbeat or the answer to one.
pub const fn is_beat(said: &Said) -> bool {
    use MessageType::{MsgHeartbeat, MsgHeartbeatResp};
    matches!(said, Said::Raft { kind: MsgHeartbeat | MsgHeartbeatResp, .. })
}

/// The colour family of a message.
pub fn kind(said: &Said) -> FlightKind {
    use MessageType::{MsgPreVote, MsgPreVoteResp, MsgVote, MsgVoteResp};
    match said {
        Said::Raft { kind: MsgPreVote | MsgPreVoteResp | MsgVote | MsgVoteResp, .. } => {
            FlightKind::Vote
        }
        Said::Raft { .. } => FlightKind::Raft,
        Said::Store(..) | Said::Request(_) | Said::Cancel | Said::Probe(_) => FlightKind::Request,
        _ => FlightKind::Response,
    }
}

/// The message under way with this number.
pub fn find(cluster: &Cluster, number: u64) -> Option<&Packet<Payload>> {
    let mut moving = cluster.in_flight();
    let moving = moving.find(|(_, seq, _)| *seq == number).map(|(_, _, packet)| packet);
    let held = || cluster.held().find(|(held, _)| *held == number).map(|(_, packet)| packet);
    moving.or_else(held).or_else(|| cluster.network().stuck().get((u64::MAX - number) as usize))
}

/// When the message under way with this number arrives, if nobody holds it.
pub fn arrival(cluster: &Cluster, number: u64) -> Option<Time> {
    cluster.in_flight().find(|(_, seq, _)| *seq == number).map(|(at, _, _)| at)
}
