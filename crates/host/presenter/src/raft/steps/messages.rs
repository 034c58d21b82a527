//! Explanations of a Raft message, by what its receiver did with it.

use super::{RaftStep, Transition, texts};
use crate::raft::name_of;
use orrery_cluster::{Payload, PayloadSummary};
use orrery_etcd::raft::{MessageType, Role};
use orrery_sim::RecordId;

impl Transition<'_> {
    /// Explains a message from `sender`, whose event begins with record `first`.
    pub(super) fn message(
        self,
        sender: &str,
        content: &PayloadSummary,
        first: RecordId,
    ) -> Option<RaftStep> {
        use MessageType::*;
        let PayloadSummary::Raft { kind, term, index, reject, .. } = *content else { return None };
        let Self { cluster, name, before, after, quorum, .. } = self;
        let granted = after.votes().filter(|(_, granted)| *granted).count();
        let is_new = (before.leader(), before.term()) != (after.leader(), after.term());
        let follows = || is_new.then(|| RaftStep::new(texts::follows(name, sender, after.term())));
        let leads = after.role() == Role::Leader;
        Some(RaftStep::new(match kind {
            MsgPreVote => match self.has_rejected(MsgPreVoteResp, first) {
                Some(false) => texts::grants_pre_vote(name, sender),
                Some(true) if term > before.term() => texts::rejects_pre_vote(name, sender),
                Some(true) => texts::rejects_pre_vote_term(name, sender, term),
                None if after.leader() == 0
                    || after.election_elapsed() >= after.config().election_tick =>
                {
                    return None;
                }
                None => texts::ignores_pre_vote(name, sender, &name_of(cluster, after.leader())),
            },
            MsgPreVoteResp if reject => texts::pre_vote_rejected(name, sender),
            MsgPreVoteResp if after.role() == Role::PreCandidate => {
                texts::pre_vote_granted(name, sender, granted, quorum)
            }
            MsgPreVoteResp => texts::pre_vote_late(name, sender),
            // Forwarded requests carry no term.
            _ if (1..before.term()).contains(&term) => {
                texts::stale(name, sender, before.term(), term)
            }
            MsgVote => match name_of(cluster, after.vote()) {
                _ if after.term() != term || after.vote() == 0 => {
                    texts::does_not_vote(name, sender, term)
                }
                chosen if chosen == sender => texts::votes(name, sender, term),
                chosen if chosen == name => texts::is_rival(name, sender, term),
                chosen => texts::has_voted(name, sender, term, &chosen),
            },
            MsgHeartbeat => match follows().or_else(|| self.learned_commit(sender)) {
                None => texts::heartbeat(name, sender),
                news => return news,
            },
            MsgApp if self.has_rejected(MsgAppResp, first) == Some(true) => {
                texts::rejects_append(name, sender, index)
            }
            MsgApp => {
                match self.append(sender).or_else(follows).or_else(|| self.learned_commit(sender)) {
                    None => texts::nothing_new(name, sender),
                    news => return news,
                }
            }
            MsgSnap => texts::snapshot(name, sender),
            _ if after.term() > before.term() => texts::newer_term(name, after.term()),
            MsgVoteResp if reject => texts::vote_rejected(name, sender),
            MsgVoteResp if after.role() == Role::Candidate => {
                texts::vote_granted(name, sender, granted, quorum)
            }
            MsgVoteResp => texts::vote_late(name, sender),
            MsgHeartbeatResp if leads => texts::heartbeat_response(name, sender),
            MsgAppResp if index == 0 && !reject => texts::reports_term(name, sender, term),
            MsgAppResp | MsgHeartbeatResp if !leads => texts::not_leader(name, sender),
            MsgAppResp if reject => texts::append_rejected(name, sender, index),
            MsgAppResp if self.knew_match(sender, index) => {
                texts::confirms_again(name, sender, index)
            }
            MsgAppResp if index > after.commit_index() => texts::confirms(name, sender, index),
            MsgAppResp => texts::confirms_committed(name, sender, index),
            MsgProp => return self.proposal(),
            MsgReadIndex => texts::read_index(name, sender),
            MsgReadIndexResp => texts::read_index_response(name, index),
            _ => return None,
        }))
    }

    /// Returns whether a leader already knew that `follower` has the entry at `index`.
    fn knew_match(self, follower: &str, index: u64) -> bool {
        let mut progress = self.before.progress();
        progress.any(|(id, it)| it.matched >= index && name_of(self.cluster, id) == follower)
    }

    /// Returns whether the response of this kind that the event has sent is a rejection.
    fn has_rejected(self, kind: MessageType, first: RecordId) -> Option<bool> {
        self.cluster.in_flight().find_map(|(_, _, packet)| match &packet.payload {
            Payload::Peer(peer) if packet.cause >= first && peer.message.kind == kind => {
                Some(peer.message.reject)
            }
            _ => None,
        })
    }
}
