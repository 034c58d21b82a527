//! Explanations of the stages of a write: the changes of one member's log.

use std::ops::RangeInclusive;

use super::{RaftStep, Transition, last_line, texts};
use crate::raft::log::{entry_label, written_key};
use crate::raft::name_of;
use orrery_apiserver::{PREFIX, Stored};
use orrery_cluster::{StoreVerb, WriteState};
use orrery_etcd::raft::{Payload, Role};
use orrery_etcd::{Command, Proposal};
use orrery_sim::RecordId;
use orrery_view::story::WriteStage;

impl Transition<'_> {
    /// Explains a client's request for `key`, whose event begins with record `first`.
    pub(super) fn request(self, verb: StoreVerb, key: &str, first: RecordId) -> Option<RaftStep> {
        let Self { cluster, name, after, .. } = self;
        let latest = cluster.etcd_writes().last().filter(|write| write.id >= first);
        let is_refused = latest.is_some_and(|it| matches!(it.state, WriteState::Refused(_)));
        let step = match (verb, after.leader()) {
            (StoreVerb::Range, _) => return Some(RaftStep::new(texts::reads(name))),
            _ if is_refused => return None,
            _ if after.role() == Role::Leader => return self.proposal(),
            (StoreVerb::Put | StoreVerb::Delete, 0) => RaftStep::new(texts::awaits_leader(name)),
            (StoreVerb::Put | StoreVerb::Delete, leader) => {
                RaftStep::new(texts::forwards(name, &name_of(cluster, leader)))
            }
            _ => return None,
        };
        Some(if self.is_users(key) { step.of_write(WriteStage::Proposal, 0) } else { step })
    }

    /// Explains the entry that a leader has added, if it has.
    pub(super) fn proposal(self) -> Option<RaftStep> {
        let index = self.after.last_index();
        let entry = self.after.entry(index).filter(|_| index > self.before.last_index())?;
        if let Payload::Data(proposal) = &entry.payload
            && let Command::Publish { name, .. } = proposal.command()
        {
            return Some(RaftStep::new(texts::publishes(self.name, index, name)));
        }
        let step = RaftStep::new(texts::proposes(self.name, index, &entry_label(entry)));
        Some(self.staged(step, WriteStage::Proposal, index..=index))
    }

    /// Explains the entries that a follower has taken from `leader`, if it has.
    pub(super) fn append(self, leader: &str) -> Option<RaftStep> {
        let Self { name, before, after, .. } = self;
        let last = after.last_index();
        let mut uncommitted = before.commit_index() + 1..=before.last_index();
        let conflict = uncommitted.find(|it| before.term_at(*it) != after.term_at(*it));
        let text = match conflict {
            Some(_) => texts::overwrites,
            None if last == before.last_index() => return None,
            None if last == before.last_index() + 1 => texts::appends_one,
            None => texts::appends,
        };
        let index = conflict.unwrap_or(last);
        let step = RaftStep::new(text(name, leader, index));
        Some(self.staged(step, WriteStage::Append, index.min(before.last_index() + 1)..=last))
    }

    /// Explains a completed write to the disk.
    pub(super) fn persisted(self) -> RaftStep {
        let Self { cluster, name, before, after, voters, quorum } = self;
        let old = before.storage();
        let new = after.storage();
        let index = new.last_index();
        let term = new.term(index).ok();
        if (old.last_index(), old.term(index).ok()) == (index, term) {
            let state = new.hard_state();
            return RaftStep::new(match state.vote {
                0 => texts::stores_term(name, state.term),
                _ => texts::stores_vote(name),
            });
        }
        let copies = self.copies(index, term);
        let is_committed = cluster.raft_views().iter().any(|it| {
            it.node().map_or(it.storage().hard_state().commit, |it| it.commit_index()) >= index
        });
        let (text, stage) = match copies >= quorum && !is_committed {
            true => (texts::majority(name, index, copies, voters), WriteStage::Majority),
            false => (texts::stores(name, index, copies, voters), WriteStage::Disk),
        };
        let step = RaftStep::new(text);
        self.staged(step, stage, index.min(old.last_index() + 1)..=index)
    }

    /// Explains that a leader's commit index has advanced, if it has.
    pub(super) fn commit(self) -> Option<RaftStep> {
        let Self { name, before, after, voters, .. } = self;
        let index = after.commit_index();
        if after.role() != Role::Leader || index == before.commit_index() {
            return None;
        }
        let progress = after.progress();
        let known = progress.filter(|(id, it)| self.is_voter(*id) && it.matched >= index).count();
        // A disk can have the entry while its confirmation is still on the way.
        let is_behind = self.copies(index, after.term_at(index)) > known;
        let text = if is_behind { texts::commits_early } else { texts::commits };
        let step = RaftStep::new(text(name, index, known, voters));
        Some(self.staged(step, WriteStage::Commit, before.commit_index() + 1..=index))
    }

    /// Explains that a follower's commit index has advanced, if it has.
    pub(super) fn learned_commit(self, leader: &str) -> Option<RaftStep> {
        let old = self.before.commit_index();
        let index = self.after.commit_index();
        let step = RaftStep::new(texts::learns_commit(self.name, leader, index));
        (index > old).then(|| self.staged(step, WriteStage::Commit, old + 1..=index))
    }

    /// Explains that the member has applied the entries at `indexes`.
    pub(super) fn applied(self, indexes: RangeInclusive<u64>) -> Option<RaftStep> {
        let entry = self.after.entry(*indexes.end())?;
        let text = if is_write(&entry.payload) { texts::applies } else { texts::applies_own };
        let step = RaftStep::new(text(self.name, entry.index, &entry_label(entry)));
        Some(self.staged(step, WriteStage::Apply, indexes))
    }

    /// Marks a step as a stage of a write, if the user wrote one of the entries at `indexes`. The
    /// step is about the last of them, so an earlier write is named.
    fn staged(self, step: RaftStep, stage: WriteStage, indexes: RangeInclusive<u64>) -> RaftStep {
        let last = *indexes.end();
        let mut entries = indexes.rev().filter_map(|index| self.after.entry(index));
        match entries.find(|it| written_key(it).is_some_and(|key| self.is_users(key))) {
            None => step,
            Some(entry) if entry.index == last => step.of_write(stage, last),
            Some(entry) => {
                let more = RaftStep::new(texts::also_covers(&entry_label(entry), entry.index));
                step.and(&more).of_write(stage, last)
            }
        }
    }

    /// Returns whether a write of `key` is the user's, and not one of the apiservers'.
    fn is_users(self, key: &str) -> bool {
        !(key.starts_with(PREFIX) || key == "compact_rev_key")
            || last_line(self.cluster).is_some_and(|line| line.contains(key))
    }

    /// Counts the voters whose disks have an entry of `term` at `index`.
    fn copies(self, index: u64, term: Option<u64>) -> usize {
        let views = self.cluster.raft_views();
        let disks = views.iter().filter(|it| self.is_voter(it.id()));
        disks.filter(|it| it.storage().term(index).ok() == term).count()
    }

    fn is_voter(self, id: u64) -> bool {
        self.after.conf_state().voters.contains(&id)
    }
}

/// Returns whether an entry is more than a no-op, a change of members or a member's name.
fn is_write(payload: &Payload<Proposal<Stored>>) -> bool {
    matches!(payload, Payload::Data(it) if !matches!(it.command(), Command::Publish { .. }))
}
