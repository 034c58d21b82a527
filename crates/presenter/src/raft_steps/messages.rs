//! Explanations of a Raft message, by what its receiver did with it.

use super::{RaftStep, Transition, texts};
use crate::raft::name_of;
use orrery_cluster::{Payload, PayloadSummary};
use orrery_etcd::raft::{MessageType, Role};
use orrery_i18n::Texts;
use orrery_sim::RecordId;

impl Transition<'_> {
    /// Explains a message from `sender`, whose event begins with record `first`.
    // long: one arm for each type of message.
    pub(super) fn message(
        self,
        sender: &str,
        content: &PayloadSummary,
        first: RecordId,
    ) -> Option<RaftStep> {
        use MessageType::*;
        let PayloadSummary::Raft { kind, term, index, reject, .. } = *content else { return None };
        let Self { cluster, name, before, after, quorum, .. } = self;
        let about = |text: Texts, number: u64| RaftStep::new(text, &[&name, &sender, &number]);
        let tally = |text: Texts| {
            let granted = after.votes().filter(|(_, granted)| *granted).count();
            RaftStep::new(text, &[&name, &sender, &granted, &quorum])
        };
        let follows = || {
            let is_new = (before.leader(), before.term()) != (after.leader(), after.term());
            is_new.then(|| about(texts::FOLLOWS, after.term()))
        };
        let leads = after.role() == Role::Leader;
        Some(match kind {
            MsgPreVote => match self.has_rejected(MsgPreVoteResp, first) {
                Some(false) => about(texts::GRANTS_PRE_VOTE, term),
                Some(true) if term > before.term() => about(texts::REJECTS_PRE_VOTE, term),
                Some(true) => about(texts::REJECTS_PRE_VOTE_TERM, term),
                None if after.leader() == 0
                    || after.election_elapsed() >= after.config().election_tick =>
                {
                    return None;
                }
                None => {
                    let leader = name_of(cluster, after.leader());
                    RaftStep::new(texts::IGNORES_PRE_VOTE, &[&name, &sender, &leader])
                }
            },
            MsgPreVoteResp if reject => about(texts::PRE_VOTE_REJECTED, term),
            MsgPreVoteResp if after.role() == Role::PreCandidate => tally(texts::PRE_VOTE_GRANTED),
            MsgPreVoteResp => about(texts::PRE_VOTE_LATE, term),
            // Forwarded requests carry no term.
            _ if (1..before.term()).contains(&term) => {
                RaftStep::new(texts::STALE, &[&name, &sender, &before.term(), &term])
            }
            MsgVote => match name_of(cluster, after.vote()) {
                _ if after.term() != term || after.vote() == 0 => about(texts::DOES_NOT_VOTE, term),
                chosen if chosen == sender => about(texts::VOTES, term),
                chosen if chosen == name => about(texts::IS_RIVAL, term),
                chosen => RaftStep::new(texts::HAS_VOTED, &[&name, &sender, &term, &chosen]),
            },
            MsgHeartbeat => follows()
                .or_else(|| self.learned_commit(sender))
                .unwrap_or_else(|| about(texts::HEARTBEAT, term)),
            MsgApp if self.has_rejected(MsgAppResp, first) == Some(true) => {
                about(texts::REJECTS_APPEND, index)
            }
            MsgApp => self
                .append(sender)
                .or_else(follows)
                .or_else(|| self.learned_commit(sender))
                .unwrap_or_else(|| about(texts::NOTHING_NEW, index)),
            MsgSnap => about(texts::SNAPSHOT, index),
            _ if after.term() > before.term() => {
                RaftStep::new(texts::NEWER_TERM, &[&name, &after.term()])
            }
            MsgVoteResp if reject => about(texts::VOTE_REJECTED, term),
            MsgVoteResp if after.role() == Role::Candidate => tally(texts::VOTE_GRANTED),
            MsgVoteResp => about(texts::VOTE_LATE, term),
            MsgHeartbeatResp if leads => about(texts::HEARTBEAT_RESPONSE, term),
            MsgAppResp if index == 0 && !reject => about(texts::REPORTS_TERM, term),
            MsgAppResp | MsgHeartbeatResp if !leads => about(texts::NOT_LEADER, term),
            MsgAppResp if reject => about(texts::APPEND_REJECTED, index),
            MsgAppResp if self.knew_match(sender, index) => about(texts::CONFIRMS_AGAIN, index),
            MsgAppResp if index > after.commit_index() => about(texts::CONFIRMS, index),
            MsgAppResp => about(texts::CONFIRMS_COMMITTED, index),
            MsgProp => self.proposal()?,
            MsgReadIndex => about(texts::READ_INDEX, index),
            MsgReadIndexResp => RaftStep::new(texts::READ_INDEX_RESPONSE, &[&name, &index]),
            _ => return None,
        })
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
