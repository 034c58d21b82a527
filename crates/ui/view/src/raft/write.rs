//! The user's writes, as the Raft view lists them.

use crate::Bilingual;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

/// A write of etcdctl that has reached a member.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RaftWrite {
    /// `x=2`, `del x` or `txn`.
    pub label: SmolStr,
    pub outcome: WriteOutcome,
    /// The outcome in English and Korean.
    pub text: Bilingual<SmolStr>,
    /// The term and the index of its log entry, if it has had one.
    pub entry: Option<(u64, u64)>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum WriteOutcome {
    /// The write can still be committed.
    Pending,
    Committed,
    /// etcd has refused the write with an error.
    Refused,
    /// The write can never be committed.
    Lost,
}

impl WriteOutcome {
    /// Returns the value of `data-outcome`.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Committed => "committed",
            Self::Refused => "refused",
            Self::Lost => "lost",
        }
    }
}
