//! Raft messages between etcd members, as animated in the Raft sandbox.
//!
//! While paused, in-flight messages are drawn at their actual position. While playing, delivered
//! messages are animated slowly enough to see, far longer than they took. Each pair of members
//! therefore shows one message at a time, end to end: a request, then its response, then the latest
//! message sent since. Only a heartbeat can be preempted, and only by a non-heartbeat.
//!
//! Invariant: the view of an animated message does not change until it is removed.

use orrery_cluster::{Cluster, Payload, Said, Summary, port};
use orrery_etcd::raft::MessageType;
use orrery_sim::Time;
use orrery_view::clock::Speed;
use orrery_view::flight::SEEN;
use orrery_view::raft::{Pose, RaftMessage};
use orrery_view::subject::MessageId;

use super::deeds::{Records, label};
use super::flights::{self, Arrived};

/// The messages currently animated.
#[derive(Default)]
pub struct Crossings {
    flying: Vec<Crossing>,
}

struct Crossing {
    /// The simulated delivery time.
    arrived: Time,
    /// The start time of the animation.
    since: Time,
    is_beat: bool,
    /// True for a response that was animated right after its request.
    follows: bool,
    message: RaftMessage,
}

impl Crossings {
    /// Returns the messages to draw while playing at `speed`.
    pub fn running(
        &mut self,
        cluster: &Cluster,
        records: &Records,
        speed: Speed,
    ) -> Vec<RaftMessage> {
        let (now, seen) = (cluster.now(), speed.simulated(SEEN));
        let latest = flights::latest(cluster, records, speed, 2);
        let latest: Vec<Arrived<'_>> = latest.filter(|arrived| is_peer(arrived.summary)).collect();
        for flying in std::mem::take(&mut self.flying) {
            if flying.since > now || now.since(flying.since) >= seen * 2 {
                // The clock jumped, so the animation is dropped.
            } else if now.since(flying.since) < seen {
                self.flying.push(flying);
            } else if let Some(answer) = flying.answer(&latest) {
                let since = flying.since + seen;
                let behind = now.since(since).as_secs_f64() / seen.as_secs_f64();
                let answer = Crossing::new(answer, since, behind);
                self.flying.extend(answer.map(|answer| Crossing { follows: true, ..answer }));
            }
        }
        let new = || latest.iter().filter(|arrived| arrived.age < 1.0);
        for arrived in new().filter(|arrived| !is_answer(&arrived.summary.said)).chain(new()) {
            self.set_out(arrived);
        }
        self.flying.iter().map(|flying| flying.message.clone()).collect()
    }

    /// Returns the messages to draw while paused.
    pub fn held(&mut self, cluster: &Cluster) -> Vec<RaftMessage> {
        self.flying.clear();
        under_way(cluster)
    }

    fn set_out(&mut self, arrived: &Arrived<'_>) {
        let hosts = |ends: (usize, usize)| (ends.0.min(ends.1), ends.0.max(ends.1));
        let between = hosts(ends(arrived.summary));
        let same =
            |flying: &&mut Crossing| hosts((flying.message.from, flying.message.to)) == between;
        let place = self.flying.iter_mut().find(same);
        let is_free = place
            .as_ref()
            .is_none_or(|flying| flying.is_beat && !flights::is_beat(&arrived.summary.said));
        if !is_free {
            return;
        }
        match (place, Crossing::new(arrived, arrived.time, arrived.age)) {
            (Some(place), Some(new)) => *place = new,
            (None, new) => self.flying.extend(new),
            (Some(_), None) => {}
        }
    }
}

impl Crossing {
    fn new(arrived: &Arrived<'_>, since: Time, behind: f64) -> Option<Self> {
        let Arrived { id, time, summary, lost, .. } = *arrived;
        let message = message(MessageId::Arrived(id.0), summary, Pose::Flies(behind), lost)?;
        let is_beat = flights::is_beat(&summary.said);
        Some(Self { arrived: time, since, is_beat, follows: false, message })
    }

    /// Returns the first later message in the opposite direction, unless this one is a response.
    fn answer<'a, 'b>(&self, latest: &'a [Arrived<'b>]) -> Option<&'a Arrived<'b>> {
        let back = (self.message.to, self.message.from);
        let is_back = |arrived: &&Arrived<'_>| {
            arrived.time >= self.arrived
                && MessageId::Arrived(arrived.id.0) > self.message.id
                && ends(arrived.summary) == back
        };
        (!self.follows).then(|| latest.iter().rev().find(is_back)).flatten()
    }
}

const fn is_answer(said: &Said) -> bool {
    use MessageType::{
        MsgAppResp, MsgHeartbeatResp, MsgPreVoteResp, MsgReadIndexResp, MsgVoteResp,
    };
    matches!(
        said,
        Said::Raft {
            kind: MsgAppResp | MsgHeartbeatResp | MsgPreVoteResp | MsgReadIndexResp | MsgVoteResp,
            ..
        }
    )
}

const fn is_peer(summary: &Summary) -> bool {
    summary.from.port == port::ETCD_PEER && summary.to.port == port::ETCD_PEER
}

/// Returns the member indexes of the sender and the receiver.
fn ends(summary: &Summary) -> (usize, usize) {
    (usize::from(summary.from.host.0), usize::from(summary.to.host.0))
}

/// Returns the in-flight and held messages at their actual positions.
fn under_way(cluster: &Cluster) -> Vec<RaftMessage> {
    let now = cluster.now();
    let moving = cluster.in_flight().filter(|(_, _, packet)| packet.sent <= now);
    let messages = moving.filter_map(|(at, seq, packet)| {
        let Payload::Peer(_) = &packet.payload else { return None };
        let way = at.since(packet.sent).as_secs_f64().max(f64::EPSILON);
        let summary = Summary { from: packet.from, to: packet.to, said: Said::of(&packet.payload) };
        let fraction = now.since(packet.sent).as_secs_f64() / way;
        message(MessageId::UnderWay(seq), &summary, Pose::Stands(fraction.clamp(0.0, 1.0)), false)
    });
    let held = cluster.held().filter_map(|(number, packet)| {
        let said = Said::of(&packet.payload);
        let summary = Summary { from: packet.from, to: packet.to, said };
        Some(RaftMessage {
            held: true,
            ..message(MessageId::UnderWay(number), &summary, Pose::Stands(0.5), false)?
        })
    });
    messages.chain(held).collect()
}

fn message(id: MessageId, summary: &Summary, pose: Pose, lost: bool) -> Option<RaftMessage> {
    let (from, to) = ends(summary);
    is_peer(summary).then(|| RaftMessage {
        id,
        from,
        to,
        label: label(&summary.said),
        kind: flights::kind(&summary.said),
        pose,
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
        let mut crossings = Crossings::default();
        let frame = |_| {
            session.play(session.cluster().now() + Duration::from_millis(16), u64::MAX);
            let (cluster, records) = (session.cluster(), session.timeline());
            (cluster.now(), crossings.running(cluster, records, Speed::REAL))
        };
        (0..seconds * 60).map(frame).collect()
    }

    #[test]
    fn between_two_members_one_message_flies_at_a_time_and_arrives() {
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
                let Pose::Flies(behind) = gone.pose else { panic!("{gone:?} is not moving") };
                let drawn_for = now.since(since[&gone.id]).as_secs_f64();
                let due = SEEN.as_secs_f64() * (1.0 - behind);
                // Heartbeats can be preempted.
                let is_beat = gone.label.starts_with("heartbeat");
                assert!(is_beat || drawn_for >= due - 0.001, "{gone:?} was gone after {drawn_for}");
            }
            last = drawn;
        }
        assert!(labels.contains("heartbeat") && labels.contains("heartbeat ok"), "{labels:?}");
    }

    #[test]
    fn an_answer_sets_out_when_the_question_is_there() {
        let mut last: Vec<RaftMessage> = Vec::new();
        let mut answers = 0;
        for (_, drawn) in frames(4) {
            for answer in drawn.iter().filter(|message| message.label == "heartbeat ok") {
                if last.iter().all(|before| before.id != answer.id) && !last.is_empty() {
                    let asked = last.iter().any(|before| {
                        before.label == "heartbeat"
                            && (before.to, before.from) == (answer.from, answer.to)
                    });
                    assert!(asked, "{answer:?} after {last:?}");
                    answers += 1;
                }
            }
            last = drawn;
        }
        assert!(answers >= 4, "{answers}");
    }
}
