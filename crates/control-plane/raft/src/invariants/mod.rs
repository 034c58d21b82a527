//! Raft safety invariants, checked against the observable state of a cluster's members.
//!
//! Models etcd's TLA+ specification (`etcdraft.tla`) and figure 3 of the Raft paper. Invariant:
//! checking modifies nothing except the [`History`] passed in.
//!
//! By Log Matching, two logs that agree at an index agree at all earlier ones. Most rules therefore
//! check a single index. Only [`Rule::LogMatching`] scans the logs, up to [`Scope::depth`] entries
//! back.

mod history;
mod pairs;
mod view;

use std::fmt;

use super::entry::EntryData;
use super::message::{Message, MessageType};
use super::storage::Storage;

pub use history::History;
pub use view::View;

/// A safety property.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Rule {
    /// For any two logs, the committed part of one is a prefix of the other's.
    LogInv,
    /// Each term has at most one leader.
    ElectionSafety,
    /// A leader has every entry of its term that any log contains.
    LeaderHasOwnTerm,
    /// Logs that agree at one index agree at all earlier indexes.
    LogMatching,
    /// An applied entry is persisted on some member of every quorum in the applying node's
    /// configuration.
    QuorumLog,
    /// A log at least as up to date as the last entry that a leader committed in its own term
    /// contains that entry.
    ///
    /// The specification instead compares any two nodes: a log at least as up to date as another
    /// contains the other's committed entries. That does not hold while the other node is catching
    /// up, because its partial log may end in an older term than a log that will never be chosen.
    MoreUpToDateCorrect,
    /// A leader has every entry committed in earlier terms.
    LeaderCompleteness,
    /// A leader commits only entries that it has persisted itself.
    CommittedIsDurable,
    /// A leader only appends to its log.
    LeaderAppendOnly,
    /// No two nodes apply different entries at one index.
    StateMachineSafety,
    /// A node's term never decreases.
    TermRises,
    /// A node's commit index never decreases while it runs.
    CommitRises,
    /// A node votes at most once per term.
    VoteIsKept,
    /// applied ≤ applying ≤ committed ≤ last.
    LogLimits,
    /// A follower's match index is below its next index.
    MatchBelowNext,
    /// A leader advances its commit index only to entries of its own term.
    CommitsOwnTerm,
    /// A vote or acknowledgment is sent only after the corresponding state is persisted.
    PromiseIsStored,
}

/// A violation of a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Violation {
    pub rule: Rule,
    /// The node on which the violation was detected.
    pub node: u64,
    /// The other node involved, or 0.
    pub other: u64,
    /// The index or term of the violation, depending on the rule.
    pub at: u64,
}

/// Options for [`check`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Scope {
    /// Maximum number of entries to scan backward when comparing logs.
    pub depth: u64,
    /// True if the application persists a leader's entries before sending them. If it does both in
    /// parallel, as etcd does, a quorum may acknowledge an entry before the leader has persisted
    /// it, so [`Rule::CommittedIsDurable`] is not checked.
    pub leaders_store_first: bool,
}

/// Checks every rule except [`Rule::PromiseIsStored`] and returns the violations. `views` must list
/// each member of the cluster once, including stopped and removed ones.
pub fn check<D: EntryData>(
    history: &mut History,
    views: &[View<'_, D>],
    scope: Scope,
) -> Vec<Violation> {
    let mut violations = Vec::new();
    for view in views {
        pairs::check_node(view, views, scope, &mut violations);
        for other in views.iter().filter(|other| other.id() != view.id()) {
            pairs::check_pair(view, other, scope, &mut violations);
        }
    }
    history.check(views, scope, &mut violations);
    violations
}

/// Checks, at send time, that the vote or entries that `message` acknowledges are persisted in the
/// sender's `storage`.
pub fn check_promise<D: EntryData>(
    message: &Message<D>,
    storage: &Storage<D>,
) -> Option<Violation> {
    let state = storage.hard_state();
    let is_stored = match message.kind {
        _ if message.reject => true,
        MessageType::MsgVoteResp | MessageType::MsgAppResp if state.term != message.term => {
            // A later term may legitimately have replaced the vote or the entries, because its
            // election took them into account.
            state.term > message.term
        }
        MessageType::MsgVoteResp => state.vote == message.to,
        MessageType::MsgAppResp => storage.last_index() >= message.index,
        _ => true,
    };
    (!is_stored).then_some(Violation {
        rule: Rule::PromiseIsStored,
        node: message.from,
        other: message.to,
        at: message.index.max(message.term),
    })
}

impl Rule {
    /// Returns a one-line description of the rule.
    pub const fn statement(self) -> &'static str {
        match self {
            Self::LogInv => "committed logs continue one another",
            Self::ElectionSafety => "at most one leader in a term",
            Self::LeaderHasOwnTerm => "a leader has every entry of its term",
            Self::LogMatching => "logs that agree at an index agree before it",
            Self::QuorumLog => "what was applied is stored in every quorum",
            Self::MoreUpToDateCorrect => "a log up to date enough has what a leader committed",
            Self::LeaderCompleteness => "a leader has what was committed before its term",
            Self::CommittedIsDurable => "a leader commits only what it has stored",
            Self::LeaderAppendOnly => "a leader only adds to its log",
            Self::StateMachineSafety => "all apply the same entry at an index",
            Self::TermRises => "a term never falls",
            Self::CommitRises => "a commit index never falls",
            Self::VoteIsKept => "one vote in a term",
            Self::LogLimits => "applied ≤ committed ≤ last",
            Self::MatchBelowNext => "match < next",
            Self::CommitsOwnTerm => "a leader commits by an entry of its own term",
            Self::PromiseIsStored => "a message leaves when what it promises is stored",
        }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} does not hold at node {:x}", self.rule, self.node)?;
        if self.other != 0 {
            write!(f, " with node {:x}", self.other)?;
        }
        write!(f, ", {}: {}", self.at, self.rule.statement())
    }
}

#[cfg(test)]
mod tests;
