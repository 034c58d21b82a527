//! etcd's RPC errors and their messages.
//!
//! Models etcd's api/v3rpc/rpctypes/error.go.

use std::fmt;

use crate::mvcc::{RangeError, TxnError};

/// An error returned by a member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Error {
    /// The request timed out.
    Timeout,
    /// The request timed out, and the leader failed in the meantime.
    TimeoutLeaderLost,
    /// The request timed out, and the connection to the leader was lost in the meantime.
    TimeoutConnectionLost,
    /// The leadership transfer timed out.
    TimeoutTransfer,
    /// The member has no leader.
    NoLeader,
    /// A leader-only request reached a member that is not the leader.
    NotLeader,
    /// The leader changed during the request.
    LeaderChanged,
    /// The transferee is not a voting member.
    BadTransferee,
    /// The member is shutting down.
    Stopped,
    /// Too many committed entries are waiting to be applied.
    TooManyRequests,
    /// The request exceeds --max-request-bytes.
    RequestTooLarge,
    /// A key is empty.
    EmptyKey,
    LeaseNotFound,
    /// The TTL exceeds the maximum.
    LeaseTtlTooLarge,
    /// The database quota is exhausted.
    NoSpace,
    /// A CORRUPT alarm is active.
    Corrupt,
    /// The member ID is or was in use.
    MemberExists,
    /// Another member has that peer URL.
    PeerUrlExists,
    /// The change would leave too few started members.
    NotEnoughStarted,
    /// Too few members are healthy.
    Unhealthy,
    MemberNotFound,
    /// The member with this ID was removed. Sent to that member.
    MemberRemoved(u64),
    /// The member to promote is already a voter.
    NotLearner,
    /// The learner is too far behind.
    LearnerNotReady,
    /// The learner limit is reached.
    TooManyLearners,
    /// Learners do not serve this request.
    LearnerUnsupported,
    /// The transaction was rejected.
    Txn(TxnError),
    /// The revision cannot be read.
    Range(RangeError),
}

impl Error {
    /// Returns whether a retry may succeed. Models the errors with gRPC code Unavailable.
    pub fn is_transient(self) -> bool {
        matches!(
            self,
            Self::Timeout
                | Self::TimeoutLeaderLost
                | Self::TimeoutConnectionLost
                | Self::TimeoutTransfer
                | Self::NoLeader
                | Self::LeaderChanged
                | Self::Stopped
                | Self::Unhealthy
        )
    }
}

/// The reason a watch was canceled.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Cancelled {
    pub error: Error,
    /// The compact revision, which is the earliest at which a new watch can start.
    pub compacted: u64,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self {
            Self::Timeout => "request timed out",
            Self::TimeoutLeaderLost => "request timed out, possibly due to previous leader failure",
            Self::TimeoutConnectionLost => "request timed out, possibly due to connection lost",
            Self::TimeoutTransfer => "request timed out, leader transfer took too long",
            Self::NoLeader => "no leader",
            Self::NotLeader => "not leader",
            Self::LeaderChanged => "leader changed",
            Self::BadTransferee => "bad leader transferee",
            Self::Stopped => "server stopped",
            Self::TooManyRequests => "too many requests",
            Self::RequestTooLarge => "request is too large",
            Self::EmptyKey => "key is not provided",
            Self::LeaseNotFound => "requested lease not found",
            Self::LeaseTtlTooLarge => "too large lease TTL",
            Self::NoSpace => "mvcc: database space exceeded",
            Self::Corrupt => "corrupt cluster",
            Self::MemberExists => "member ID already exist",
            Self::PeerUrlExists => "Peer URLs already exists",
            Self::NotEnoughStarted => "re-configuration failed due to not enough started members",
            Self::Unhealthy => "unhealthy cluster",
            Self::MemberNotFound => "member not found",
            Self::MemberRemoved(_) => "the member has been permanently removed from the cluster",
            Self::NotLearner => "can only promote a learner member",
            Self::LearnerNotReady => {
                "can only promote a learner member which is in sync with leader"
            }
            Self::TooManyLearners => "too many learner members in cluster",
            Self::LearnerUnsupported => "rpc not supported for learner",
            Self::Txn(error) => return error.fmt(f),
            Self::Range(error) => return error.fmt(f),
        };
        write!(f, "etcdserver: {text}")
    }
}

impl std::error::Error for Error {}
