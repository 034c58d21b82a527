//! etcd's Raft log lines, and the categories by which they are explained.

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

/// The category of a log line. `i18n` has an explanation for each.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Meaning {
    /// The member became a follower.
    Follows,
    /// The member became a pre-candidate.
    AsksFirst,
    /// The member became a candidate.
    Stands,
    /// The member became the leader.
    Leads,
    /// The election timer expired.
    TimerRanOut,
    /// The member cannot campaign: it is not a voter, or a configuration change is pending.
    MayNotStand,
    /// The member requested a vote.
    Asked,
    /// The member received a vote.
    GotVote,
    /// The member's vote request was rejected.
    WasRefused,
    /// The member tallied the votes.
    Counted,
    /// The member granted its vote.
    GaveVote,
    /// The member rejected a vote request.
    RefusedVote,
    /// The member ignored a vote request because its leader's lease has not expired.
    KeepsToLeader,
    /// The member received a message with a higher term.
    LaterTerm,
    /// The member ignored a message with a lower term.
    EarlierTerm,
    /// The leader stepped down because no quorum was active.
    NoQuorum,
    /// A follower rejected the leader's append.
    EntriesRefused,
    /// The leader decreased a follower's next index.
    GoesBack,
    /// A follower recovered from its snapshot, and replication resumed.
    InStep,
    /// The leader sent a snapshot.
    SentSnapshot,
    /// The result of sending a snapshot was reported.
    SnapshotReported,
    /// A follower is unreachable.
    Unreachable,
    /// A request was dropped because there is no leader.
    NobodyToAsk,
    /// A configuration change was ignored.
    ChangeIgnored,
    /// A leadership transfer is in progress.
    HandsOver,
    /// The leader sent `MsgTimeoutNow` to the transferee.
    TellsHeir,
    /// The leadership transfer was aborted.
    HandOverFailed,
    /// The member started.
    Started,
    /// The member switched to a new configuration.
    MembersChanged,
    /// The member rejected an append that does not match its log.
    DoesNotFit,
    /// The member found a conflicting entry in its log.
    Conflict,
    /// The member overwrote conflicting entries.
    Overwrites,
    /// The member started restoring a snapshot.
    Restores,
    /// The member restored a snapshot.
    Restored,
}
