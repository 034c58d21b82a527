//! The trace of a write of etcdctl: the first step of each stage, as the Raft view words it.

use smol_str::SmolStr;

use super::steps::TraceSteps;
use crate::names::instant;
use crate::raft;
use crate::raft::log::written_key;
use crate::raft::steps::{self as raft_steps, RaftStep};
use orrery_cluster::{Cluster, Session};
use orrery_i18n::raft_steps as texts;
use orrery_view::story::WriteStage;
use orrery_view::walkthrough::Step;

/// Maximum number of events that are replayed for one write.
const EVENTS_MAX: u64 = 4000;

/// A write that is being followed.
#[derive(Clone, Debug)]
pub(super) struct Replication {
    key: SmolStr,
    /// The positions of the events that are yet to be replayed.
    unread: std::ops::Range<u64>,
    /// Whether etcdctl exits before `EVENTS_MAX` events have passed.
    has_end: bool,
    /// The log index, once a leader has assigned one.
    index: Option<u64>,
    reached: Vec<WriteStage>,
}

impl Replication {
    /// Starts following the write whose request arrives at `position`.
    pub(super) fn new(key: &str, position: u64) -> Self {
        Self {
            key: key.into(),
            unread: position..position + EVENTS_MAX,
            has_end: false,
            index: None,
            reached: Vec::new(),
        }
    }

    /// Stops following after the event at `position`, in which etcdctl exits.
    pub(super) fn end_at(&mut self, position: u64) {
        self.has_end = position < self.unread.end;
        self.unread.end = self.unread.end.min(position + 1);
    }

    /// Replays the new events on a copy of the session, and adds their steps.
    pub(super) fn update(&mut self, session: &Session, steps: &mut TraceSteps) {
        let positions = self.unread.start..self.unread.end.min(session.head().position);
        if positions.is_empty() {
            return;
        }
        let mut replay = session.clone();
        replay.seek_position(positions.start);
        self.unread.start = positions.end;
        for position in positions {
            let before = replay.cluster().clone();
            replay.seek_position(position + 1);
            self.index = self.index.or_else(|| self.assigned_index(&before, replay.cluster()));
            let is_last = position + 1 == self.unread.end;
            let step = match is_last && !self.has_end {
                true => Some(RaftStep::new(texts::trace_ends(EVENTS_MAX))),
                false => raft_steps::explain(&before, &replay),
            };
            let Some(step) = step else { continue };
            if step.stage.is_some_and(|(stage, index)| self.reaches(stage, index))
                || is_last
                || steps.all.len() == 1
            {
                let at = instant(replay.cluster(), replay.cluster().now());
                steps.all.push(Step::from_event(at, position + 1, step.into_event()));
                steps.additions += 1;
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
