//! A member whose votes and entries a user grants or refuses.
//!
//! This is not part of etcd. Invariant: at most one request of each peer waits.

use super::Member;
use crate::command::Proposal;
use crate::mvcc::StoredValue;
use orrery_raft::{Message as RaftMessage, MessageType, Role};

impl<V: StoredValue> Member<V> {
    /// Returns whether a user answers the member's requests.
    #[doc(hidden)]
    pub fn is_manual(&self) -> bool {
        self.unanswered.is_some()
    }

    /// Returns the oldest request that waits for the user's answer.
    #[doc(hidden)]
    pub fn unanswered(&self) -> Option<&RaftMessage<Proposal<V>>> {
        self.unanswered.as_ref()?.first()
    }

    /// Keeps a message for the user, and returns whether Raft must not get it now.
    pub(super) fn holds_back(&mut self, message: &RaftMessage<Proposal<V>>) -> bool {
        use MessageType::{MsgApp, MsgPreVote, MsgVote};
        let Some(waiting) = &mut self.unanswered else { return false };
        if !matches!(message.kind, MsgApp | MsgPreVote | MsgVote) {
            return false;
        }
        match waiting.iter_mut().find(|it| it.from == message.from) {
            Some(earlier) if earlier.term < message.term => earlier.clone_from(message),
            // A leader sends it again, as after a lost message.
            Some(_) => {}
            // It only tells of a commit.
            None if message.kind == MsgApp && message.entries.is_empty() => return false,
            None => waiting.push(message.clone()),
        }
        true
    }

    pub(super) fn answer_oldest(&mut self, is_granted: bool) {
        if let Some(waiting) = self.unanswered.as_mut().filter(|it| !it.is_empty()) {
            self.node.answer(&waiting.remove(0), is_granted);
        }
    }

    /// Lets a user answer, or Raft again, which then handles the requests that wait.
    pub(super) fn set_manual(&mut self, is_manual: bool) {
        if is_manual {
            self.unanswered.get_or_insert_default();
            return;
        }
        for request in self.unanswered.take().unwrap_or_default() {
            // Only a node that has halted returns an error.
            _ = self.node.step(request);
        }
    }

    /// Returns whether the next tick would make the member campaign while a user stands in for it.
    pub(super) fn must_not_tick(&self) -> bool {
        self.is_manual()
            && self.node.role() != Role::Leader
            && self.node.election_elapsed() + 1 >= self.node.randomized_election_timeout()
    }
}
