//! Lets a user decide how a node answers a vote request or a `MsgApp`, also against Raft's rules.
//!
//! This is not part of etcd. Invariant: an answer that agrees with the rules is the node's own.
//! Only another one can break Raft's safety.

use super::entry::{EntryData, EntryId};
use super::machine::Raft;
use super::message::{Message, MessageType, NONE};
use super::node::RawNode;

impl<D: EntryData> RawNode<D> {
    /// Returns whether the node would grant this vote, or accept these entries.
    #[doc(hidden)]
    pub fn would_grant(&self, request: &Message<D>) -> bool {
        let mut copy = self.raft.clone();
        copy.msgs_after_append.clear();
        let is_handled = copy.step(request).is_ok();
        // A request of an old term gets a response that only tells of the new one.
        let grants = |it: &Message<D>| !it.reject && it.term == request.term;
        is_handled && copy.msgs_after_append.iter().any(grants)
    }

    /// Grants or refuses a request.
    #[doc(hidden)]
    pub fn answer(&mut self, request: &Message<D>, is_granted: bool) {
        if self.would_grant(request) == is_granted {
            // Only a node that has halted returns an error.
            _ = self.raft.step(request);
        } else if self.halted().is_none() {
            self.raft.answer_against_rules(request, is_granted);
        }
    }
}

impl<D: EntryData> Raft<D> {
    fn answer_against_rules(&mut self, request: &Message<D>, is_granted: bool) {
        let is_append = request.kind == MessageType::MsgApp;
        if request.term > self.term && request.kind != MessageType::MsgPreVote {
            self.become_follower(request.term, if is_append { request.from } else { NONE });
        }
        match (is_append, is_granted) {
            (true, true) => self.confirm_unstored(request),
            (true, false) => {
                let previous = EntryId { term: request.log_term, index: request.index };
                self.reject_append(request.from, previous);
            }
            (false, true) => self.cast_vote(request),
            (false, false) => self.reject_vote(request),
        }
    }

    /// Confirms entries that do not fit the log, and so are not stored.
    fn confirm_unstored(&mut self, request: &Message<D>) {
        self.msgs_after_append.push(Message {
            from: self.config.id,
            to: request.from,
            term: request.term,
            index: request.index + request.entries.len() as u64,
            ..Message::new(MessageType::MsgAppResp)
        });
    }
}
