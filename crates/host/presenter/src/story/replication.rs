//! The steps of a write of etcdctl: the first one of each stage, as the Raft view words it.

use smol_str::SmolStr;

use crate::names::{address_location, instant};
use crate::raft::log::written_key;
use crate::raft::steps::{self as raft_steps, RaftStep, requested_key};
use crate::{raft, records};
use orrery_cluster::{Cluster, Record, Session};
use orrery_i18n::narrator as story_texts;
use orrery_i18n::raft_steps as texts;
use orrery_sim::RecordId;
use orrery_view::story::{ActivityEvent, WriteStage};
use orrery_view::subject::Location;
use orrery_view::walkthrough::Step;

/// Maximum number of events that are replayed for one write.
const EVENTS_MAX: u64 = 4000;

/// A write that is being followed.
struct Replication {
    key: SmolStr,
    /// The log index, once a leader has assigned one.
    index: Option<u64>,
    reached: Vec<WriteStage>,
}

/// Returns the steps of the first write that the line of a command's record sends to etcd itself.
pub(super) fn of_line(session: &Session, entered: RecordId) -> Vec<Step> {
    let cluster = session.cluster();
    let Some(run) = session.runs().entered_by(entered) else { return Vec::new() };
    let own = records::with_ids_since(session, entered);
    let mut own = own.take_while(|(id, _)| run.ended_by.is_none_or(|end| *id <= end));
    let request = own.find_map(|(_, record)| {
        let Record::Message(message) = &record.payload else { return None };
        let key = requested_key(&record.payload, cluster)?;
        let Location::Part(host, _) = address_location(message.to, cluster.topology()) else {
            return None;
        };
        Some((record, key, host))
    });
    let Some((request, key, host)) = request else { return Vec::new() };
    let asked =
        ActivityEvent::Explained(None, story_texts::asked_etcd("etcdctl", &host).brief_in_both());
    let mut steps = vec![Step::from_event(instant(cluster, request.time), request.position, asked)];
    let end = run.ended_by.and_then(|id| session.timeline().get(id)).map(|it| it.position + 1);
    let limit = (request.position + EVENTS_MAX).min(cluster.moment().position);
    let write = Replication { key: key.into(), index: None, reached: Vec::new() };
    write.replay(
        session,
        request.position..end.map_or(limit, |end| end.min(limit)),
        end,
        &mut steps,
    );
    steps
}

impl Replication {
    /// Replays some events on a copy of the session, and adds their steps. `end` is the position
    /// after etcdctl's exit.
    fn replay(
        mut self,
        session: &Session,
        positions: std::ops::Range<u64>,
        end: Option<u64>,
        steps: &mut Vec<Step>,
    ) {
        let mut replay = session.clone();
        replay.seek_position(positions.start);
        for position in positions.clone() {
            let before = replay.cluster().clone();
            replay.seek_position(position + 1);
            self.index = self.index.or_else(|| self.assigned_index(&before, replay.cluster()));
            let is_last = position + 1 == positions.end;
            let step = match is_last && end != Some(positions.end) {
                true => Some(RaftStep::new(texts::trace_ends(EVENTS_MAX))),
                false => raft_steps::explain(&before, &replay),
            };
            let Some(step) = step else { continue };
            if step.stage.is_some_and(|(stage, index)| self.reaches(stage, index))
                || is_last
                || steps.len() == 1
            {
                let at = instant(replay.cluster(), replay.cluster().now());
                steps.push(Step::from_event(at, position + 1, step.into_event()));
            }
        }
    }

    /// Notes that entries up to `index` are at `stage`. Returns whether that is new for this write.
    fn reaches(&mut self, stage: WriteStage, index: u64) -> bool {
        let is_own = stage == WriteStage::Response || self.index.is_some_and(|own| own <= index);
        let is_new = is_own && !self.reached.contains(&stage);
        self.reached.extend(is_new.then_some(stage));
        is_new
    }

    /// Returns the index of an entry for the key that the leader's log has gained.
    fn assigned_index(&self, before: &Cluster, after: &Cluster) -> Option<u64> {
        let node = raft::leader(after)?.node();
        let last = raft::leader(before).map_or(node.commit_index(), |it| it.node().last_index());
        let mut new = (last + 1..).map_while(|index| node.entry(index));
        new.find(|entry| written_key(entry) == Some(&self.key)).map(|entry| entry.index)
    }
}
