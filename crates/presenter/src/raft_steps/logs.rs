//! Explanations of the stages of a write: the changes of one member's log.

use super::{RaftStep, Transition, texts};
use crate::raft::name_of;
use crate::raft_log::entry_label;
use orrery_apiserver::Stored;
use orrery_cluster::StoreVerb;
use orrery_etcd::raft::{Payload, Role};
use orrery_etcd::{Command, Proposal};
use orrery_view::story::WriteStage;

impl Transition<'_> {
    /// Explains a client's request.
    pub(super) fn request(self, verb: StoreVerb) -> Option<RaftStep> {
        let Self { cluster, name, after, .. } = self;
        let step = match (verb, after.leader()) {
            (StoreVerb::Range, _) => return Some(RaftStep::new(texts::READS, &[&name])),
            _ if after.role() == Role::Leader => return self.proposal(),
            (StoreVerb::Put | StoreVerb::Delete, 0) => {
                RaftStep::new(texts::AWAITS_LEADER, &[&name])
            }
            (StoreVerb::Put | StoreVerb::Delete, leader) => {
                RaftStep::new(texts::FORWARDS, &[&name, &name_of(cluster, leader)])
            }
            _ => return None,
        };
        Some(step.of_write(WriteStage::Proposal, 0))
    }

    /// Explains the entry that a leader has added, if it has.
    pub(super) fn proposal(self) -> Option<RaftStep> {
        let index = self.after.last_index();
        let entry = self.after.entry(index).filter(|_| index > self.before.last_index())?;
        if let Payload::Data(proposal) = &entry.payload
            && let Command::Publish { name, .. } = proposal.command()
        {
            return Some(RaftStep::new(texts::PUBLISHES, &[&self.name, &index, name]));
        }
        let step = RaftStep::new(texts::PROPOSES, &[&self.name, &index, &entry_label(entry)]);
        Some(step.of_write(WriteStage::Proposal, index))
    }

    /// Explains the entries that a follower has taken from `leader`, if it has.
    pub(super) fn append(self, leader: &str) -> Option<RaftStep> {
        let Self { name, before, after, .. } = self;
        let last = after.last_index();
        let mut uncommitted = before.commit_index() + 1..=before.last_index();
        let (text, index) = match uncommitted.find(|it| before.term_at(*it) != after.term_at(*it)) {
            Some(conflict) => (texts::OVERWRITES, conflict),
            None if last == before.last_index() => return None,
            None if last == before.last_index() + 1 => (texts::APPENDS_ONE, last),
            None => (texts::APPENDS, last),
        };
        Some(self.staged(RaftStep::new(text, &[&name, &leader, &index]), WriteStage::Append, last))
    }

    /// Explains a completed write to the disk.
    pub(super) fn persisted(self) -> RaftStep {
        let Self { cluster, name, before, after, voters, quorum } = self;
        let (old, new) = (before.storage(), after.storage());
        let index = new.last_index();
        let term = new.term(index).ok();
        if (old.last_index(), old.term(index).ok()) == (index, term) {
            let state = new.hard_state();
            let text = if state.vote == 0 { texts::STORES_TERM } else { texts::STORES_VOTE };
            return RaftStep::new(text, &[&name, &state.term]);
        }
        let views = cluster.raft_views();
        let disks = views.iter().filter(|it| self.is_voter(it.id()));
        let copies = disks.filter(|it| it.storage().term(index).ok() == term).count();
        let is_committed = views.iter().any(|it| {
            it.node().map_or(it.storage().hard_state().commit, |it| it.commit_index()) >= index
        });
        let (text, stage) = match copies >= quorum && !is_committed {
            true => (texts::MAJORITY, WriteStage::Majority),
            false => (texts::STORES, WriteStage::Disk),
        };
        self.staged(RaftStep::new(text, &[&name, &index, &copies, &voters]), stage, index)
    }

    /// Explains that a leader's commit index has advanced, if it has.
    pub(super) fn commit(self) -> Option<RaftStep> {
        let Self { name, before, after, voters, .. } = self;
        let index = after.commit_index();
        if after.role() != Role::Leader || index == before.commit_index() {
            return None;
        }
        let copies = after.progress().filter(|(id, it)| self.is_voter(*id) && it.matched >= index);
        let step = RaftStep::new(texts::COMMITS, &[&name, &index, &copies.count(), &voters]);
        Some(self.staged(step, WriteStage::Commit, index))
    }

    /// Explains that a follower's commit index has advanced, if it has.
    pub(super) fn learned_commit(self, leader: &str) -> Option<RaftStep> {
        let index = self.after.commit_index();
        let step = RaftStep::new(texts::LEARNS_COMMIT, &[&self.name, &leader, &index]);
        (index > self.before.commit_index()).then(|| self.staged(step, WriteStage::Commit, index))
    }

    pub(super) fn applied(self, index: u64) -> Option<RaftStep> {
        let entry = self.after.entry(index)?;
        let text = if is_write(&entry.payload) { texts::APPLIES } else { texts::APPLIES_OWN };
        let step = RaftStep::new(text, &[&self.name, &index, &entry_label(entry)]);
        Some(self.staged(step, WriteStage::Apply, index))
    }

    /// Marks a step as a stage of a write, unless the entry at `index` is etcd's own.
    fn staged(self, step: RaftStep, stage: WriteStage, index: u64) -> RaftStep {
        let is_own = self.after.entry(index).is_some_and(|it| !is_write(&it.payload));
        if is_own { step } else { step.of_write(stage, index) }
    }

    fn is_voter(self, id: u64) -> bool {
        self.after.conf_state().voters.contains(&id)
    }
}

/// Returns whether an entry is more than a no-op, a change of members or a member's name.
fn is_write(payload: &Payload<Proposal<Stored>>) -> bool {
    matches!(payload, Payload::Data(it) if !matches!(it.command(), Command::Publish { .. }))
}
