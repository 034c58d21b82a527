//! The released categories of etcd's log lines, and the fields of a Raft message.

/// The category of a log line.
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
