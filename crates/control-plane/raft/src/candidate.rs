//! stepCandidate: message handling for candidates and pre-candidates.
//!
//! Models etcd-io/raft `raft.go` stepCandidate. Invariant: a candidate that receives a message from
//! the leader of its term becomes a follower.

use super::election::Campaign;
use super::entry::EntryData;
use super::log_line::Request;
use super::machine::{Raft, Role, StepError};
use super::message::{Message, MessageType, NONE};
use super::quorum::VoteResult;

impl<D: EntryData> Raft<D> {
    /// Handles a message as a candidate or pre-candidate. The two expect different vote response
    /// types.
    pub(crate) fn step_candidate(&mut self, message: &Message<D>) -> Result<(), StepError> {
        use MessageType::*;
        let vote_response_kind = match self.role {
            Role::PreCandidate => MsgPreVoteResp,
            _ => MsgVoteResp,
        };
        let term = self.term;
        match message.kind {
            MsgProp => {
                self.logger.log(Request::NoLeaderForProposal { term });
                return Err(StepError::ProposalDropped);
            }
            MsgApp | MsgHeartbeat | MsgSnap => {
                self.become_follower(message.term, message.from);
                self.on_leader_message(message);
            }
            kind if kind == vote_response_kind => self.on_vote_response(message),
            MsgTimeoutNow => self.logger.log(Request::TimeoutNowIgnored {
                term,
                role: self.role,
                from: message.from,
            }),
            _ => {}
        }
        Ok(())
    }

    fn on_vote_response(&mut self, message: &Message<D>) {
        let tally = self.poll(message.from, message.kind, !message.reject);
        match tally.result {
            VoteResult::Won if self.role == Role::PreCandidate => self.campaign(Campaign::Election),
            VoteResult::Won => {
                self.become_leader();
                self.broadcast_append();
            }
            VoteResult::Lost => self.become_follower(self.term, NONE),
            VoteResult::Pending => {}
        }
    }
}
