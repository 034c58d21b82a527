//! Raft messages between etcd members, and those of etcdctl, as the Raft view draws them.
//!
//! While paused, the messages that are actually in flight are drawn. While playing, delivered
//! messages are animated slowly enough to see, far longer than they took. Each pair of members
//! therefore shows one message at a time, end to end: a request, then its response, then the latest
//! message sent since. Only a heartbeat can be preempted, and only by a non-heartbeat.
//!
//! Invariant: the view of an animated message does not change until it is removed.

use orrery_cluster::{Cluster, Command, Payload, PayloadSummary, Record, Session, Summary, port};
use orrery_etcd::raft::MessageType;
use orrery_sim::{RecordId, Time};
use orrery_view::clock::Speed;
use orrery_view::flight::SEEN;
use orrery_view::raft::{CLIENT, Pose, RaftMessage};
use orrery_view::subject::MessageId;

use crate::events::label;
use crate::flight::{self, Delivery, summary_of};

/// The messages currently animated.
#[derive(Default)]
pub(crate) struct RaftAnimations {
    animations: Vec<Animation>,
}

struct Animation {
    /// The simulated delivery time.
    arrived: Time,
    /// The start time of the animation.
    since: Time,
    is_heartbeat: bool,
    /// True for a response that was animated right after its request.
    is_chained: bool,
    message: RaftMessage,
}

impl RaftAnimations {
    /// Returns the messages to draw while playing at `speed`.
    pub(crate) fn while_playing(&mut self, session: &Session, speed: Speed) -> Vec<RaftMessage> {
        let now = session.cluster().now();
        let duration = speed.simulated(SEEN);
        let latest = flight::latest(session, speed, 2);
        let latest: Vec<Delivery<'_>> = latest.filter(|arrived| is_peer(arrived.summary)).collect();
        for animation in std::mem::take(&mut self.animations) {
            if animation.since > now || now.since(animation.since) >= duration * 2 {
                // The clock jumped, so the animation is dropped.
            } else if now.since(animation.since) < duration {
                self.animations.push(animation);
            } else if let Some(response) = animation.response(&latest) {
                let since = animation.since + duration;
                let progress = now.since(since).as_secs_f64() / duration.as_secs_f64();
                let response = Animation::new(response, since, progress);
                self.animations
                    .extend(response.map(|response| Animation { is_chained: true, ..response }));
            }
        }
        let new = || latest.iter().filter(|arrived| arrived.age < 1.0);
        for arrived in new().filter(|arrived| !is_response(&arrived.summary.said)).chain(new()) {
            self.start_animation(arrived);
        }
        self.animations.iter().map(|animation| animation.message.clone()).collect()
    }

    /// Returns the messages to draw while paused.
    pub(crate) fn while_paused(&mut self, cluster: &Cluster) -> Vec<RaftMessage> {
        self.animations.clear();
        in_flight(cluster)
    }

    fn start_animation(&mut self, arrived: &Delivery<'_>) {
        let hosts = |endpoints: (usize, usize)| {
            (endpoints.0.min(endpoints.1), endpoints.0.max(endpoints.1))
        };
        let between = hosts(endpoints(arrived.summary));
        let same = |animation: &&mut Animation| {
            hosts((animation.message.from, animation.message.to)) == between
        };
        let slot = self.animations.iter_mut().find(same);
        let is_free = slot.as_ref().is_none_or(|animation| {
            animation.is_heartbeat && !flight::is_heartbeat(&arrived.summary.said)
        });
        if !is_free {
            return;
        }
        match (slot, Animation::new(arrived, arrived.time, arrived.age)) {
            (Some(slot), Some(new)) => *slot = new,
            (None, new) => self.animations.extend(new),
            (Some(_), None) => {}
        }
    }
}

impl Animation {
    fn new(arrived: &Delivery<'_>, since: Time, progress: f64) -> Option<Self> {
        let Delivery { id, time, summary, lost, .. } = *arrived;
        let message = message(MessageId::Arrived(id.0), summary, Pose::Flies(progress), lost)?;
        let is_heartbeat = flight::is_heartbeat(&summary.said);
        Some(Self { arrived: time, since, is_heartbeat, is_chained: false, message })
    }

    /// Returns the first later message in the opposite direction, unless this one is a response.
    fn response<'a, 'b>(&self, latest: &'a [Delivery<'b>]) -> Option<&'a Delivery<'b>> {
        let back = (self.message.to, self.message.from);
        let is_back = |arrived: &&Delivery<'_>| {
            arrived.time >= self.arrived
                && MessageId::Arrived(arrived.id.0) > self.message.id
                && endpoints(arrived.summary) == back
        };
        (!self.is_chained).then(|| latest.iter().rev().find(is_back)).flatten()
    }
}

const fn is_response(content: &PayloadSummary) -> bool {
    use MessageType::*;
    let PayloadSummary::Raft { kind, .. } = content else { return false };
    matches!(kind, MsgAppResp | MsgHeartbeatResp | MsgPreVoteResp | MsgReadIndexResp | MsgVoteResp)
}

/// Returns whether a message goes from one member to another.
pub(crate) const fn is_peer(summary: &Summary) -> bool {
    summary.from.port == port::ETCD_PEER && summary.to.port == port::ETCD_PEER
}

/// Returns the member indexes of the sender and the receiver.
fn endpoints(summary: &Summary) -> (usize, usize) {
    (usize::from(summary.from.host.0), usize::from(summary.to.host.0))
}

/// Returns the in-flight and held messages at their actual positions.
fn in_flight(cluster: &Cluster) -> Vec<RaftMessage> {
    let standing = |number, packet, fraction| {
        message(MessageId::UnderWay(number), &summary_of(packet), Pose::Stands(fraction), false)
    };
    let moving =
        flight::under_way(cluster).filter(|it| matches!(it.packet.payload, Payload::Peer(_)));
    let moving = moving.filter_map(|it| standing(it.number, it.packet, it.fraction));
    let held = cluster.held().filter_map(|(number, packet)| standing(number, packet, 0.5));
    moving.chain(held.map(|it| RaftMessage { held: true, ..it })).collect()
}

fn message(id: MessageId, summary: &Summary, pose: Pose, lost: bool) -> Option<RaftMessage> {
    let (from, to) = endpoints(summary);
    is_peer(summary).then(|| RaftMessage {
        id,
        from,
        to,
        label: label(&summary.said),
        kind: flight::kind(&summary.said),
        is_response: is_response(&summary.said),
        pose,
        lost,
        held: false,
    })
}

/// Returns the member that got the user's latest write, unless another command has followed.
pub(crate) fn client_member(session: &Session) -> Option<usize> {
    let write = session.cluster().etcd_writes().last()?;
    let typed = session.done().iter().rfind(|it| matches!(*it.command, Command::Type { .. }))?;
    let arrival = session.timeline().get(write.id).filter(|it| it.time > typed.at.time)?;
    match &arrival.payload {
        Record::Message(summary) => Some(endpoints(summary).1),
        _ => None,
    }
}

/// Returns etcdctl's requests and their responses that are in flight.
pub(crate) fn client_messages(session: &Session) -> Vec<RaftMessage> {
    let cluster = session.cluster();
    let messages = flight::under_way(cluster).filter_map(|it| {
        client_message(MessageId::UnderWay(it.number), &summary_of(it.packet), cluster, false)
    });
    messages.collect()
}

/// Returns the message that the last event delivered or lost, if the view draws such messages.
pub(crate) fn last_arrival(session: &Session) -> Option<RaftMessage> {
    const RECORDS_MAX: usize = 64;
    let cluster = session.cluster();
    for id in (0..cluster.next_record().0).rev().take(RECORDS_MAX) {
        let record = session.timeline().get(RecordId(id)).filter(|it| it.time == cluster.now())?;
        let summary = match &record.payload {
            Record::Message(summary) | Record::Lost(summary) => summary,
            Record::Timer(..) | Record::Command(_) => return None,
            _ => continue,
        };
        let id = MessageId::Arrived(id);
        let lost = matches!(record.payload, Record::Lost(_));
        return message(id, summary, Pose::Stands(1.0), lost)
            .or_else(|| client_message(id, summary, cluster, lost));
    }
    None
}

fn client_message(
    id: MessageId,
    summary: &Summary,
    cluster: &Cluster,
    lost: bool,
) -> Option<RaftMessage> {
    let user = cluster.topology().user_host();
    let (sender, receiver) = endpoints(summary);
    let (from, to, label) = match &summary.said {
        PayloadSummary::Store(..) if summary.from.host == user => {
            let mut writes = cluster.etcd_writes().iter();
            let write = writes.find(|write| MessageId::Arrived(write.id.0) == id);
            let written = write.map(|write| crate::raft::writes::label(write).into());
            (CLIENT, receiver, written.unwrap_or_else(|| label(&summary.said)))
        }
        PayloadSummary::Stored(_, succeeded) if summary.to.host == user => {
            (sender, CLIENT, if *succeeded { "OK".into() } else { label(&summary.said) })
        }
        _ => return None,
    };
    Some(RaftMessage {
        id,
        from,
        to,
        label,
        kind: flight::kind(&summary.said),
        is_response: to == CLIENT,
        pose: Pose::Stands(0.5),
        lost,
        held: false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_cluster::{Config, Session};
    use orrery_sim::{Duration, SharedSort};

    /// Plays a standalone etcd cluster at 60 frames per second and returns each frame's messages.
    fn frames(seconds: u64) -> Vec<(Time, Vec<RaftMessage>)> {
        let mut session = Session::new(Config::etcd(3, 5, 0));
        session.play(session.cluster().now() + Duration::from_secs(20), u64::MAX);
        let mut animations = RaftAnimations::default();
        let frame = |_| {
            session.play(session.cluster().now() + Duration::from_millis(16), u64::MAX);
            (session.cluster().now(), animations.while_playing(&session, Speed::REAL))
        };
        (0..seconds * 60).map(frame).collect()
    }

    #[test]
    fn each_member_pair_animates_one_message_at_a_time() {
        let frames = frames(4);
        let mut last: Vec<RaftMessage> = Vec::new();
        let mut since: std::collections::BTreeMap<MessageId, Time> = Default::default();
        let mut labels = std::collections::BTreeSet::new();
        for (now, drawn) in frames {
            let mut pairs: Vec<_> =
                drawn.iter().map(|m| (m.from.min(m.to), m.from.max(m.to))).collect();
            pairs.shared_sort();
            let count = pairs.len();
            pairs.dedup();
            assert_eq!(pairs.len(), count, "{drawn:?}");
            for message in &drawn {
                since.entry(message.id).or_insert(now);
                labels.insert(message.label.clone());
                let before = last.iter().find(|before| before.id == message.id);
                assert!(before.is_none_or(|before| before == message), "{message:?}");
            }
            for gone in last.iter().filter(|gone| drawn.iter().all(|m| m.id != gone.id)) {
                let Pose::Flies(progress) = gone.pose else { panic!("{gone:?} is not moving") };
                let drawn_for = now.since(since[&gone.id]).as_secs_f64();
                let due = SEEN.as_secs_f64() * (1.0 - progress);
                // Heartbeats can be preempted.
                let is_heartbeat = gone.label.starts_with("heartbeat");
                assert!(
                    is_heartbeat || drawn_for >= due - 0.001,
                    "{gone:?} was gone after {drawn_for}"
                );
            }
            last = drawn;
        }
        assert!(labels.contains("heartbeat") && labels.contains("heartbeat ok"), "{labels:?}");
    }

    #[test]
    fn response_starts_after_its_request_arrives() {
        let mut last: Vec<RaftMessage> = Vec::new();
        let mut responses = 0;
        for (_, drawn) in frames(4) {
            for response in drawn.iter().filter(|message| message.label == "heartbeat ok") {
                if last.iter().all(|before| before.id != response.id) && !last.is_empty() {
                    let follows_request = last.iter().any(|before| {
                        before.label == "heartbeat"
                            && (before.to, before.from) == (response.from, response.to)
                    });
                    assert!(follows_request, "{response:?} after {last:?}");
                    responses += 1;
                }
            }
            last = drawn;
        }
        assert!(responses >= 4, "{responses}");
    }
}
