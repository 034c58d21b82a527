//! Raft invariants that span time, and the history needed to check them.

use std::collections::BTreeMap;

use super::{Rule, Scope, View, Violation};
use crate::entry::{EntryData, EntryId};
use crate::machine::Role;
use crate::message::NONE;
use crate::node::RawNode;
use orrery_sim::Map;

/// Maximum number of committed entries, applied entries and leaders remembered, each. A violation
/// that involves older ones would also show in a later entry.
const HISTORY_MAX: usize = 10_000;

/// The state observed in a cluster so far.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The leader of each term.
    leaders: Map<u64, u64>,
    /// By index: the committed entry's term, and the lowest term in which it was seen committed.
    committed: Map<u64, (u64, u64)>,
    /// The last entry that a leader committed in its own term.
    chosen: EntryId,
    /// By index: the applied entry's term and a hash of its payload.
    applied: Map<u64, (u64, u64)>,
    /// The nodes that were running at the last check.
    nodes: BTreeMap<u64, ObservedState>,
}

/// A node's state at the last check.
#[derive(Clone, Copy, Debug)]
struct ObservedState {
    term: u64,
    vote: u64,
    role: Role,
    commit: u64,
    applied: u64,
    last: EntryId,
}

impl History {
    pub fn new() -> Self {
        Self::default()
    }

    /// Discards the last observed state of node `id`, which has restarted since the last check. The
    /// cluster-wide history is kept.
    pub fn restarted(&mut self, id: u64) {
        self.nodes.remove(&id);
    }

    /// Iterates over the observed leaders, as `(term, node ID)`.
    pub fn leaders(&self) -> impl DoubleEndedIterator<Item = (u64, u64)> {
        self.leaders.iter().map(|(&term, &id)| (term, id))
    }

    pub(super) fn check<D: EntryData>(
        &mut self,
        views: &[View<'_, D>],
        scope: Scope,
        violations: &mut Vec<Violation>,
    ) {
        for view in views {
            let Some(node) = view.node() else {
                self.restarted(view.id());
                continue;
            };
            let before = self.nodes.get(&node.id()).copied();
            let mut report = |rule, other, at| {
                violations.push(Violation { rule, node: node.id(), other, at });
            };
            if let Some(before) = before {
                check_change(&before, node, &mut report);
            }
            let since = before.map_or(0, |before| before.commit);
            self.record_committed(node, since, &mut report);
            let since = before.map_or(0, |before| before.applied);
            self.record_applied(node, since, &mut report);
            if node.role() == Role::Leader {
                self.check_leader(node, scope, &mut report);
                let is_current_term = |index| node.term_at(index) == Some(node.term());
                let index = Some(node.commit_index()).filter(|&index| is_current_term(index));
                let term = node.term();
                let chosen = index.map(|index| EntryId { term, index });
                self.chosen = self.chosen.max(chosen.unwrap_or_default());
            }
            self.nodes.insert(node.id(), ObservedState::of(node));
        }
        for view in views {
            if view.last() >= self.chosen && !view.has(self.chosen) {
                violations.push(Violation {
                    rule: Rule::MoreUpToDateCorrect,
                    node: view.id(),
                    other: NONE,
                    at: self.chosen.index,
                });
            }
        }
        for map in [&mut self.committed, &mut self.applied] {
            evict_oldest(map);
        }
        evict_oldest(&mut self.leaders);
    }

    fn record_committed<D: EntryData>(
        &mut self,
        node: &RawNode<D>,
        since: u64,
        report: &mut impl FnMut(Rule, u64, u64),
    ) {
        let from = (since + 1).max(node.first_index());
        for entry in node.entries(from, node.commit_index() + 1) {
            let now = (entry.term, node.term());
            let seen = self.committed.entry_or(entry.index, || now);
            if seen.0 != entry.term {
                report(Rule::LogInv, NONE, entry.index);
            }
            seen.1 = seen.1.min(node.term());
        }
    }

    fn record_applied<D: EntryData>(
        &mut self,
        node: &RawNode<D>,
        since: u64,
        report: &mut impl FnMut(Rule, u64, u64),
    ) {
        let from = (since + 1).max(node.first_index());
        for entry in node.entries(from, node.applied_index() + 1) {
            let now = (entry.term, entry.payload.fingerprint());
            if *self.applied.entry_or(entry.index, || now) != now {
                report(Rule::StateMachineSafety, NONE, entry.index);
            }
        }
    }

    fn check_leader<D: EntryData>(
        &mut self,
        node: &RawNode<D>,
        scope: Scope,
        report: &mut impl FnMut(Rule, u64, u64),
    ) {
        let first = *self.leaders.entry_or(node.term(), || node.id());
        if first != node.id() {
            report(Rule::ElectionSafety, first, node.term());
        }
        let depth = usize::try_from(scope.depth).unwrap_or(usize::MAX);
        let all = self.committed.range::<_, u64>(..).rev().take(depth);
        let mut earlier = all.filter(|(_, (_, seen))| *seen < node.term());
        if let Some((&index, &(term, _))) = earlier.next() {
            let is_compacted = index + 1 < node.first_index();
            if !is_compacted && node.term_at(index) != Some(term) {
                report(Rule::LeaderCompleteness, NONE, index);
            }
        }
    }
}

fn check_change<D: EntryData>(
    before: &ObservedState,
    node: &RawNode<D>,
    report: &mut impl FnMut(Rule, u64, u64),
) {
    let mut require = |holds: bool, rule, at| {
        if !holds {
            report(rule, NONE, at);
        }
    };
    let is_same_term = before.term == node.term();
    require(before.term <= node.term(), Rule::TermRises, node.term());
    require(before.commit <= node.commit_index(), Rule::CommitRises, node.commit_index());
    let is_kept = !is_same_term || before.vote == NONE || before.vote == node.vote();
    require(is_kept, Rule::VoteIsKept, node.term());
    if !is_same_term || before.role != Role::Leader || node.role() != Role::Leader {
        return;
    }
    let is_compacted = before.last.index + 1 < node.first_index();
    let has_last = is_compacted || node.term_at(before.last.index) == Some(before.last.term);
    require(has_last, Rule::LeaderAppendOnly, before.last.index);
    let commit = node.commit_index();
    let commits_own_term = commit == before.commit || node.term_at(commit) == Some(node.term());
    require(commits_own_term, Rule::CommitsOwnTerm, commit);
}

impl ObservedState {
    fn of<D: EntryData>(node: &RawNode<D>) -> Self {
        Self {
            term: node.term(),
            vote: node.vote(),
            role: node.role(),
            commit: node.commit_index(),
            applied: node.applied_index(),
            last: node.last_id(),
        }
    }
}

fn evict_oldest<V: Clone>(map: &mut Map<u64, V>) {
    while map.len() > HISTORY_MAX {
        let oldest = map.first().map(|(&key, _)| key);
        let oldest = oldest.expect("a map this long has a first key");
        map.remove(&oldest);
    }
}
