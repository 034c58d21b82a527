//! Log messages about roles, terms and votes.
//!
//! Models the log calls of etcd-io/raft `raft.go` Step, hup, campaign, poll and become….

use std::fmt;

use super::Level;
use crate::entry::EntryId;
use crate::message::MessageType;

/// A log message about roles, terms and votes. `term` is the logging node's term.
#[derive(Clone, Debug)]
pub enum Election {
    BecameFollower {
        term: u64,
    },
    BecamePreCandidate {
        term: u64,
    },
    BecameCandidate {
        term: u64,
    },
    BecameLeader {
        term: u64,
    },
    /// The node is starting an election, after a timeout or on request.
    Starting {
        /// The term before the election.
        term: u64,
    },
    /// The node ignored `MsgHup` because it is already the leader.
    AlreadyLeader,
    /// The node cannot campaign, because it is not a voter or has a pending snapshot.
    Unpromotable,
    /// The node cannot campaign until it has applied a configuration change.
    PendingConfChanges {
        term: u64,
    },
    /// The node requested a vote.
    SentRequest {
        /// The candidate's last log entry.
        last: EntryId,
        /// `MsgVote` or `MsgPreVote`.
        kind: MessageType,
        to: u64,
        term: u64,
    },
    /// The node received a vote response.
    Received {
        /// `MsgVoteResp` or `MsgPreVoteResp`.
        kind: MessageType,
        from: u64,
        term: u64,
        granted: bool,
    },
    /// The node tallied its votes.
    Tallied {
        granted: usize,
        /// `MsgVoteResp` or `MsgPreVoteResp`.
        kind: MessageType,
        rejected: usize,
    },
    /// The node granted a vote.
    Cast(VoteRequest),
    /// The node rejected a vote request.
    Rejected(VoteRequest),
    /// The node ignored a vote request because the leader's lease has not expired.
    InLease {
        request: VoteRequest,
        /// The ticks until the lease expires.
        remaining: u64,
    },
    /// The node received a message with a higher term.
    HigherTerm {
        term: u64,
        kind: MessageType,
        from: u64,
        /// The message's term.
        theirs: u64,
    },
    /// The node ignored a message with a lower term.
    LowerTerm {
        term: u64,
        kind: MessageType,
        from: u64,
        /// The message's term.
        theirs: u64,
    },
    /// The leader stepped down because no quorum was active.
    QuorumInactive,
}

/// A vote request, with the voter's state that it is compared against.
#[derive(Clone, Debug)]
pub struct VoteRequest {
    /// The voter's last log entry.
    pub last: EntryId,
    /// The voter's existing vote, or 0.
    pub vote: u64,
    /// `MsgVote` or `MsgPreVote`.
    pub kind: MessageType,
    /// The candidate's ID.
    pub from: u64,
    /// The candidate's last log entry.
    pub candidate: EntryId,
    /// The voter's term.
    pub term: u64,
}

impl Election {
    pub(super) const fn level(&self) -> Level {
        match self {
            Self::AlreadyLeader => Level::Debug,
            Self::Unpromotable | Self::PendingConfChanges { .. } | Self::QuorumInactive => {
                Level::Warn
            }
            _ => Level::Info,
        }
    }

    pub(super) fn write(&self, node: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{node:x} ")?;
        match self {
            Self::BecameFollower { term } => write!(f, "became follower at term {term}"),
            Self::BecamePreCandidate { term } => write!(f, "became pre-candidate at term {term}"),
            Self::BecameCandidate { term } => write!(f, "became candidate at term {term}"),
            Self::BecameLeader { term } => write!(f, "became leader at term {term}"),
            Self::Starting { term } => write!(f, "is starting a new election at term {term}"),
            Self::AlreadyLeader => f.write_str("ignoring MsgHup because already leader"),
            Self::Unpromotable => f.write_str("is unpromotable and can not campaign"),
            Self::PendingConfChanges { term } => write!(
                f,
                "cannot campaign at term {term} since there are still pending configuration \
                 changes to apply"
            ),
            Self::HigherTerm { term, kind, from, theirs: message_term }
            | Self::LowerTerm { term, kind, from, theirs: message_term } => {
                let (verb, comparison) = match self {
                    Self::HigherTerm { .. } => ("received", "higher"),
                    _ => ("ignored", "lower"),
                };
                write!(f, "[term: {term}] {verb} a {kind} message with {comparison} term ")?;
                write!(f, "from {from:x} [term: {message_term}]")
            }
            Self::QuorumInactive => {
                f.write_str("stepped down to follower since quorum is not active")
            }
            _ => self.write_vote(f),
        }
    }

    fn write_vote(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SentRequest { last, kind, to, term } => {
                write!(f, "[logterm: {}, index: {}] ", last.term, last.index)?;
                write!(f, "sent {kind} request to {to:x} at term {term}")
            }
            Self::Received { kind, from, term, granted } => {
                let rejection = if *granted { "" } else { " rejection" };
                write!(f, "received {kind}{rejection} from {from:x} at term {term}")
            }
            Self::Tallied { granted, kind, rejected } => {
                write!(f, "has received {granted} {kind} votes and {rejected} vote rejections")
            }
            Self::Cast(request) => request.write("cast", "for", f),
            Self::Rejected(request) => request.write("rejected", "from", f),
            Self::InLease { request, remaining } => {
                request.write("ignored", "from", f)?;
                write!(f, ": lease is not expired (remaining ticks: {remaining})")
            }
            _ => unreachable!("other variants are formatted by the caller"),
        }
    }
}

impl VoteRequest {
    fn write(&self, verb: &str, preposition: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { last, vote, kind, from, candidate, term } = self;
        write!(f, "[logterm: {}, index: {}, vote: {vote:x}] ", last.term, last.index)?;
        write!(f, "{verb} {kind} {preposition} {from:x} ")?;
        let EntryId { term: logterm, index } = candidate;
        write!(f, "[logterm: {logterm}, index: {index}] at term {term}")
    }
}
