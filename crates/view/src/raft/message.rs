//! The fields of a Raft message, under etcd's names.
//!
//! Models raftpb Message.
//!
//! Invariant: only the fields that are meaningful for the message's type are listed.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::interned::Label;
use crate::interned::Texts;

/// A Raft message in the inspector.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct MessageView {
    /// etcd's name for the message type: `MsgApp`.
    pub kind: SmolStr,
    /// Each field's name, value and explanation.
    #[serde(deserialize_with = "crate::interned::fields")]
    pub fields: Vec<(Label, SmolStr, Texts)>,
}
