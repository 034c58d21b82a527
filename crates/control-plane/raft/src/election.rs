//! Leader election: terms, votes and role transitions.
//!
//! Models etcd-io/raft `raft.go`: tickElection, hup, campaign, poll, become…, and the parts of Step
//! that handle terms and vote requests. Invariant: a node casts at most one vote per term, and
//! sends it only after persisting it.

use super::entry::{Entry, EntryData, EntryId, Payload};
use super::log_line::{Election, Store, VoteRequest};
use super::machine::{Raft, Role};
use super::message::{Context, Message, MessageType, NONE};
use super::tracker::Tally;

/// The type of a campaign.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Campaign {
    /// The PreVote phase, which checks whether the node could win.
    PreElection,
    /// A normal election.
    Election,
    /// An election requested by the leader for a leadership transfer.
    Transfer,
}

impl<D: EntryData> Raft<D> {
    /// Advances the election timer of a non-leader by one tick.
    pub(crate) fn tick_election(&mut self) {
        self.election_elapsed += 1;
        let is_due = self.election_elapsed >= self.randomized_election_timeout;
        if is_due && self.is_promotable() {
            self.election_elapsed = 0;
            self.on_hup();
        }
    }

    /// Handles `MsgHup` by campaigning, starting with PreVote if it is enabled.
    pub(crate) fn on_hup(&mut self) {
        self.hup(if self.config.pre_vote { Campaign::PreElection } else { Campaign::Election });
    }

    /// Starts a campaign if the node is eligible.
    pub(crate) fn hup(&mut self, campaign: Campaign) {
        let term = self.term;
        if self.role == Role::Leader {
            self.logger.log(Election::AlreadyLeader);
        } else if !self.is_promotable() {
            self.logger.log(Election::Unpromotable);
        } else if self.has_unapplied_conf_changes() {
            self.logger.log(Election::PendingConfChanges { term });
        } else {
            self.logger.log(Election::Starting { term });
            self.campaign(campaign);
        }
    }

    fn has_unapplied_conf_changes(&self) -> bool {
        let from = self.log.applied() + 1;
        let to = self.log.committed + 1;
        let mut unapplied = self.log.range(from, to);
        unapplied.any(|entry| entry.payload.is_conf_change())
    }

    /// Requests votes from all voters. The node's own vote counts only once it is persisted.
    pub(crate) fn campaign(&mut self, campaign: Campaign) {
        let (kind, response, term) = if campaign == Campaign::PreElection {
            self.become_pre_candidate();
            // A pre-vote is requested for the next term, without incrementing the current one.
            let next = self.term + 1;
            (MessageType::MsgPreVote, MessageType::MsgPreVoteResp, next)
        } else {
            self.become_candidate();
            (MessageType::MsgVote, MessageType::MsgVoteResp, self.term)
        };
        let last = self.log.last_id();
        for to in self.tracker.config.voters.ids().0 {
            if to == self.config.id {
                self.send(Message { to, term, ..Message::new(response) });
                continue;
            }
            self.logger.log(Election::SentRequest { last, kind, to, term: self.term });
            self.send(Message {
                to,
                term,
                index: last.index,
                log_term: last.term,
                context: match campaign {
                    Campaign::Transfer => Context::Transfer,
                    _ => Context::None,
                },
                ..Message::new(kind)
            });
        }
    }

    /// Becomes a follower of `lead`, which is `NONE` if the leader is unknown.
    pub(crate) fn become_follower(&mut self, term: u64, lead: u64) {
        self.reset(term);
        self.lead = lead;
        self.role = Role::Follower;
        self.logger.log(Election::BecameFollower { term });
    }

    fn become_candidate(&mut self) {
        assert_ne!(self.role, Role::Leader, "a leader cannot campaign");
        self.reset(self.term + 1);
        self.vote = self.config.id;
        self.role = Role::Candidate;
        self.logger.log(Election::BecameCandidate { term: self.term });
    }

    /// Becomes a pre-candidate. The term and vote stay unchanged, so a pre-vote is not disruptive.
    fn become_pre_candidate(&mut self) {
        assert_ne!(self.role, Role::Leader, "a leader cannot campaign");
        self.tracker.votes.clear();
        self.lead = NONE;
        self.role = Role::PreCandidate;
        self.logger.log(Election::BecamePreCandidate { term: self.term });
    }

    pub(crate) fn become_leader(&mut self) {
        assert_ne!(self.role, Role::Follower, "a follower must campaign first");
        self.reset(self.term);
        self.lead = self.config.id;
        self.role = Role::Leader;
        if let Some(progress) = self.tracker.progress.get_mut(&self.config.id) {
            progress.become_replicate();
            progress.recent_active = true;
        }
        // The unapplied entries may include a configuration change. Waiting for all of them is safe
        // and cheaper than scanning the log.
        self.pending_conf_index = self.log.last_index();
        // Committing an entry of this term also commits the entries of earlier terms.
        let appended = self.append_entries(Entry::proposed(Payload::Empty).into());
        assert!(appended, "an empty entry is never dropped");
        self.logger.log(Election::BecameLeader { term: self.term });
    }

    /// Records one vote and returns the tally.
    pub(crate) fn poll(&mut self, from: u64, kind: MessageType, granted: bool) -> Tally {
        self.logger.log(Election::Received { kind, from, term: self.term, granted });
        self.tracker.record_vote(from, granted);
        let tally = self.tracker.tally_votes();
        self.logger.log(Election::Tallied {
            granted: tally.granted,
            kind,
            rejected: tally.rejected,
        });
        tally
    }

    /// Handles a message from a different term: adopts a higher term, and responds to or drops a
    /// message from a lower one. Returns whether the caller should continue processing the message.
    pub(crate) fn handle_term_mismatch(&mut self, message: &Message<D>) -> bool {
        if message.term < self.term {
            self.on_lower_term(message);
            return false;
        }
        use MessageType::*;
        let kind = message.kind;
        let is_vote_request = matches!(kind, MsgVote | MsgPreVote);
        let forced = message.context == Context::Transfer;
        let remaining = self.config.election_tick.saturating_sub(self.election_elapsed);
        let in_lease = self.config.check_quorum && self.lead != NONE && remaining > 0;
        if is_vote_request && !forced && in_lease {
            let request = self.vote_request(message);
            self.logger.log(Election::InLease { request, remaining });
            return false;
        }
        // Pre-vote requests and grants carry a future term, which must not be adopted. Only a
        // rejection carries the sender's actual term.
        if kind == MsgPreVote || (kind == MsgPreVoteResp && !message.reject) {
            return true;
        }
        self.logger.log(Election::HigherTerm {
            term: self.term,
            kind,
            from: message.from,
            theirs: message.term,
        });
        let is_from_leader = matches!(kind, MsgApp | MsgHeartbeat | MsgSnap);
        self.become_follower(message.term, if is_from_leader { message.from } else { NONE });
        true
    }

    fn on_lower_term(&mut self, message: &Message<D>) {
        use MessageType::*;
        let kind = message.kind;
        let from = message.from;
        let message_term = message.term;
        let term = self.term;
        let must_respond = self.config.check_quorum || self.config.pre_vote;
        match kind {
            // Other nodes ignore this node's vote requests while they have a leader in a lower
            // term. This response makes that leader step down, so that the node can rejoin.
            MsgHeartbeat | MsgApp if must_respond => {
                self.send(Message { to: from, ..Message::new(MsgAppResp) })
            }
            // A pre-candidate learns of higher terms from rejections, so dropping its request could
            // leave it waiting forever.
            MsgPreVote => {
                let request = self.vote_request(message);
                self.logger.log(Election::Rejected(request));
                self.reject_vote(message);
            }
            MsgStorageAppendResp => {
                // A later append may be overwriting these entries, so they are not marked stable.
                if message.index != 0 {
                    self.logger.log(Store::StoredInLowerTerm { term, kind, theirs: message_term });
                }
                self.on_snapshot_stored(message);
            }
            _ => self.logger.log(Election::LowerTerm { term, kind, from, theirs: message_term }),
        }
    }

    /// Grants a vote if this node can still vote and the candidate's log is up to date.
    ///
    /// Learners vote too: the candidate may know of a promotion that the learner has not seen yet,
    /// and may need its vote.
    pub(crate) fn on_vote_request(&mut self, message: &Message<D>) {
        let is_pre_vote = message.kind == MessageType::MsgPreVote;
        let can_vote = self.vote == message.from
            || (self.vote == NONE && self.lead == NONE)
            || (is_pre_vote && message.term > self.term);
        let request = self.vote_request(message);
        if !can_vote || !self.log.is_up_to_date(request.candidate) {
            self.logger.log(Election::Rejected(request));
            self.reject_vote(message);
            return;
        }
        self.logger.log(Election::Cast(request));
        self.cast_vote(message);
    }

    pub(crate) fn cast_vote(&mut self, message: &Message<D>) {
        // The response uses the request's term, because a pre-candidate would ignore a response
        // with an older one.
        self.send(Message {
            to: message.from,
            term: message.term,
            ..Message::new(vote_response(message.kind))
        });
        if message.kind == MessageType::MsgVote && message.term == self.term {
            self.election_elapsed = 0;
            self.vote = message.from;
        }
    }

    pub(crate) fn reject_vote(&mut self, message: &Message<D>) {
        self.send(Message {
            to: message.from,
            term: self.term,
            reject: true,
            ..Message::new(vote_response(message.kind))
        });
    }

    fn vote_request(&self, message: &Message<D>) -> VoteRequest {
        VoteRequest {
            last: self.log.last_id(),
            vote: self.vote,
            kind: message.kind,
            from: message.from,
            candidate: EntryId { term: message.log_term, index: message.index },
            term: self.term,
        }
    }
}

const fn vote_response(request: MessageType) -> MessageType {
    match request {
        MessageType::MsgPreVote => MessageType::MsgPreVoteResp,
        _ => MessageType::MsgVoteResp,
    }
}
