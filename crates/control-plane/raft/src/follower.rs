//! stepFollower: message handling for followers.
//!
//! Models etcd-io/raft `raft.go` stepFollower, handleAppendEntries, handleHeartbeat. Invariant:
//! entries are accepted only if their predecessor matches the log, and acknowledged only once
//! persisted.

use super::election::Campaign;
use super::entry::{EntryData, EntryId};
use super::log_line::{Request, Store};
use super::machine::{Raft, StepError};
use super::message::{Context, Message, MessageType, NONE};
use super::read_only::{ReadOnlyOption, ReadState};

impl<D: EntryData> Raft<D> {
    pub(crate) fn step_follower(&mut self, message: &Message<D>) -> Result<(), StepError> {
        use MessageType::*;
        let term = self.term;
        let from = message.from;
        let leader = self.lead;
        match message.kind {
            MsgProp => {
                if leader == NONE {
                    self.logger.log(Request::NoLeaderForProposal { term });
                    return Err(StepError::ProposalDropped);
                }
                if self.config.disable_proposal_forwarding {
                    self.logger.log(Request::NotForwarding { leader, term });
                    return Err(StepError::ProposalDropped);
                }
                self.forward_to_leader(message);
            }
            MsgApp | MsgHeartbeat | MsgSnap => {
                self.election_elapsed = 0;
                self.lead = from;
                self.on_leader_message(message);
            }
            MsgTransferLeader if leader == NONE => {
                self.logger.log(Request::NoLeaderForTransfer { term });
            }
            MsgReadIndex if leader == NONE => self.logger.log(Request::NoLeaderForRead { term }),
            MsgTransferLeader | MsgReadIndex => self.forward_to_leader(message),
            MsgForgetLeader => self.forget_leader(),
            MsgTimeoutNow => {
                self.logger.log(Request::TimeoutNow { term, from });
                // The leader requested this election, so PreVote is skipped.
                self.hup(Campaign::Transfer);
            }
            MsgReadIndexResp => match message.context {
                Context::Read(request) => {
                    self.read_states.push(ReadState { index: message.index, request })
                }
                _ => self.logger.log(Request::InvalidReadResponse { from }),
            },
            _ => {}
        }
        Ok(())
    }

    /// Forwards a request to the leader, preserving the sender so that it gets the response.
    fn forward_to_leader(&mut self, message: &Message<D>) {
        self.send(Message { to: self.lead, ..message.clone() });
    }

    /// Forgets the current leader, which lets this node grant votes immediately.
    fn forget_leader(&mut self) {
        if self.config.read_only == ReadOnlyOption::LeaseBased {
            // The leader's lease relies on this follower not voting for another node.
            self.logger.log(Request::NotForgettingLeader);
        } else if self.lead != NONE {
            let leader = self.lead;
            let term = self.term;
            self.logger.log(Request::ForgettingLeader { leader, term });
            self.lead = NONE;
        }
    }

    /// Handles a `MsgApp`, `MsgHeartbeat` or `MsgSnap` from the current leader.
    pub(crate) fn on_leader_message(&mut self, message: &Message<D>) {
        match message.kind {
            MessageType::MsgApp => self.on_append(message),
            MessageType::MsgHeartbeat => self.on_heartbeat(message),
            _ => self.on_snapshot(message),
        }
    }

    fn on_append(&mut self, message: &Message<D>) {
        let previous = EntryId { term: message.log_term, index: message.index };
        if previous.index < self.log.committed {
            return self.acknowledge(message.from, self.log.committed);
        }
        let appended =
            self.log.maybe_append(previous, &message.entries, message.commit, &mut self.logger);
        match appended {
            Ok(Some(last)) => self.acknowledge(message.from, last),
            Ok(None) => self.reject_append(message.from, previous),
            Err(error) => self.halt(error),
        }
    }

    /// Rejects a `MsgApp`, with a hint at the last entry at which the two logs could match.
    pub(crate) fn reject_append(&mut self, from: u64, previous: EntryId) {
        self.logger.log(Store::RejectedAppend {
            term: self.log.term(previous.index).unwrap_or(0),
            previous,
            from,
        });
        let hint = self.log.find_conflict_by_term(EntryId {
            term: previous.term,
            index: previous.index.min(self.log.last_index()),
        });
        self.send(Message {
            to: from,
            index: previous.index,
            reject: true,
            reject_hint: hint.index,
            log_term: hint.term,
            ..Message::new(MessageType::MsgAppResp)
        });
    }

    /// Acknowledges to `to` that the logs match up to `index`. The response is sent after
    /// persisting.
    pub(crate) fn acknowledge(&mut self, to: u64, index: u64) {
        self.send(Message { to, index, ..Message::new(MessageType::MsgAppResp) });
    }

    fn on_heartbeat(&mut self, message: &Message<D>) {
        if let Err(error) = self.log.commit_to(message.commit) {
            return self.halt(error);
        }
        self.send(Message {
            to: message.from,
            context: message.context,
            ..Message::new(MessageType::MsgHeartbeatResp)
        });
    }
}
