//! Raft invariants that hold at every instant, for one node or a pair of nodes.

use super::{Rule, Scope, View, Violation};
use crate::entry::{EntryData, EntryId};
use crate::machine::Role;
use crate::node::RawNode;
use crate::quorum::VoteResult;

/// Checks the invariants of a single node.
pub(super) fn check_node<D: EntryData>(
    view: &View<'_, D>,
    views: &[View<'_, D>],
    scope: Scope,
    violations: &mut Vec<Violation>,
) {
    let Some(node) = view.node() else {
        return;
    };
    let mut require = |holds: bool, rule, other, at| {
        if !holds {
            violations.push(Violation { rule, node: view.id(), other, at });
        }
    };
    let log = node.log_view();
    let is_ordered = log.applied <= log.applying
        && log.applying <= log.committed
        && log.committed <= node.last_index();
    require(is_ordered, Rule::LogLimits, 0, log.committed);
    let lacking = quorum_lacks_applied_entry(node, views);
    require(!lacking, Rule::QuorumLog, 0, log.applied);
    if node.role() != Role::Leader {
        return;
    }
    for (id, progress) in node.progress() {
        let is_below = progress.matched < progress.next;
        require(is_below, Rule::MatchBelowNext, id, progress.matched);
    }
    if scope.leaders_store_first {
        let is_durable = log.committed <= view.storage().last_index();
        require(is_durable, Rule::CommittedIsDurable, 0, log.committed);
    }
}

/// Returns whether the voters that have not persisted `node`'s last applied entry form a quorum.
///
/// This uses the applied index rather than the commit index, because the node's configuration
/// reflects only applied entries. A later configuration may have committed the rest.
fn quorum_lacks_applied_entry<D: EntryData>(node: &RawNode<D>, views: &[View<'_, D>]) -> bool {
    let index = node.applied_index();
    let voters = &node.members().voters;
    if index == 0 || voters.incoming.is_empty() {
        return false;
    }
    let Some(term) = node.term_at(index) else {
        return false;
    };
    let has_stored = |id| {
        let voter = views.iter().find(|view| view.id() == id);
        voter.is_some_and(|voter| voter.has_stored(EntryId { term, index }))
    };
    voters.vote_result(|id| Some(!has_stored(id))) == VoteResult::Won
}

/// Checks the invariants between two nodes. Called for both orderings of each pair.
pub(super) fn check_pair<D: EntryData>(
    view: &View<'_, D>,
    other: &View<'_, D>,
    scope: Scope,
    violations: &mut Vec<Violation>,
) {
    let mut report = |rule, at| {
        violations.push(Violation { rule, node: view.id(), other: other.id(), at });
    };
    let commit = other.commit();
    let id = other.id_at(commit).filter(|_| commit <= view.commit());
    if id.is_some_and(|id| !view.has(id)) {
        report(Rule::LogInv, commit);
    }
    if let Some(node) = view.node().filter(|node| node.role() == Role::Leader) {
        let last = other.last();
        if last.term == node.term() && last.index > node.last_index() {
            report(Rule::LeaderHasOwnTerm, last.index);
        }
    }
    if view.id() < other.id()
        && let Some(at) = mismatch(view, other, scope.depth)
    {
        report(Rule::LogMatching, at);
    }
}

/// Returns the greatest index at which two logs differ despite agreeing at a later index.
fn mismatch<D: EntryData>(view: &View<'_, D>, other: &View<'_, D>, depth: u64) -> Option<u64> {
    let last = view.last().index.min(other.last().index);
    let first = view.first_index().max(other.first_index());
    let from = first.max(last.saturating_sub(depth));
    let mut agreed = false;
    for index in (from..=last).rev() {
        let same = view.term_at(index) == other.term_at(index);
        if agreed && !same {
            return Some(index);
        }
        agreed |= same;
    }
    None
}
