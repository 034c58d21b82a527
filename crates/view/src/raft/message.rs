//! The fields of a Raft message, under etcd's names.
//!
//! Models raftpb Message.
//!
//! Invariant: only the fields that are meaningful for the message's type are listed.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::interned::Label;
use crate::interned::Texts;

/// A field of a Raft message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageField {
    Type,
    From,
    To,
    /// The sender's term.
    Term,
    /// The term of the entry at `index`.
    LogTerm,
    /// A log index.
    Index,
    Entries,
    /// The sender's commit index.
    Commit,
    /// Whether the request was rejected.
    Reject,
    /// The index to retry from after a rejection.
    RejectHint,
    /// Extra data: a read request's ID, or the mark of a leader transfer.
    Context,
    Snapshot,
    /// The send time.
    Sent,
    /// The arrival time.
    Arrives,
}

impl MessageField {
    /// Returns the field's name in etcd. `sent` and `arrives` are Orrery's own.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Type => "type",
            Self::From => "from",
            Self::To => "to",
            Self::Term => "term",
            Self::LogTerm => "logTerm",
            Self::Index => "index",
            Self::Entries => "entries",
            Self::Commit => "commit",
            Self::Reject => "reject",
            Self::RejectHint => "rejectHint",
            Self::Context => "context",
            Self::Snapshot => "snapshot",
            Self::Sent => "sent",
            Self::Arrives => "arrives",
        }
    }
}

/// A Raft message in the inspector.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct MessageView {
    /// etcd's name for the message type: `MsgApp`.
    pub kind: SmolStr,
    /// Each field's name, value and explanation.
    #[serde(deserialize_with = "crate::interned::fields")]
    pub fields: Vec<(Label, SmolStr, Texts)>,
}
