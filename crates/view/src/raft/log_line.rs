//! etcd's Raft log lines, with their explanations.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::interned::Texts;

/// A line that an etcd member logged.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RaftLogLine {
    /// The member's host.
    pub who: SmolStr,
    /// The line as etcd prints it.
    pub line: SmolStr,
    /// The explanation; `None` if the line needs none.
    #[serde(deserialize_with = "crate::interned::texts")]
    pub meaning: Option<Texts>,
}
