//! Tests that the invariant checker flags faulty clusters and accepts correct ones.

use std::sync::Arc;

use super::super::{
    Bytes, ConfState, Config, Entry, EntryId, HardState, Level, Message, MessageType, Payload,
    RawNode, Snapshot, Storage,
};
use super::*;
use orrery_sim::{Rng, SharedSort};

const SCOPE: Scope = Scope { depth: 100, leaders_store_first: true };

/// Builds storage for a member of {1, 2, 3}, compacted up to index 1, with entries of `terms` from
/// index 2.
fn storage(terms: &[u64], state: HardState) -> Storage<Bytes> {
    let mut storage = Storage::from_snapshot(Arc::new(Snapshot {
        last: EntryId { term: 1, index: 1 },
        conf_state: ConfState::of_voters([1, 2, 3]),
        data: (),
    }));
    let entries: Vec<Entry<Bytes>> = (2..)
        .zip(terms)
        .map(|(index, &term)| Entry { term, index, payload: Payload::Empty })
        .collect();
    storage.append(&entries);
    storage.set_hard_state(state);
    storage
}

fn node(id: u64, terms: &[u64], commit: u64) -> RawNode<Bytes> {
    let term = terms.last().copied().unwrap_or(1);
    let state = HardState { term, vote: 0, commit };
    let config =
        Config { applied: commit, pre_vote: false, log_level: Level::None, ..Config::new(id) };
    RawNode::new(config, storage(terms, state), Rng::new(id)).unwrap()
}

/// Makes `node` leader of the next term with a vote from node 2 or 3. Its first entry is not
/// persisted.
fn leader(mut node: RawNode<Bytes>) -> RawNode<Bytes> {
    node.campaign().unwrap();
    let ready = node.ready();
    node.storage_mut().set_hard_state(ready.hard_state.unwrap());
    node.advance();
    let vote = Message {
        from: 5 - node.id().max(2),
        to: node.id(),
        term: node.term(),
        ..Message::new(MessageType::MsgVoteResp)
    };
    node.step(vote).unwrap();
    node
}

fn violated_rules(history: &mut History, nodes: &[&RawNode<Bytes>]) -> Vec<Rule> {
    let views: Vec<_> = nodes.iter().map(|node| View::running(node)).collect();
    let found = check(history, &views, SCOPE);
    let mut rules: Vec<Rule> = found.iter().map(|violation| violation.rule).collect();
    rules.shared_sort();
    rules.dedup();
    rules
}

#[test]
fn detects_log_violations() {
    let check = |logs: [(&[u64], u64); 3], rules: &[Rule]| {
        let [a, b, c] = [0, 1, 2].map(|i| node(i as u64 + 1, logs[i].0, logs[i].1));
        assert_eq!(violated_rules(&mut History::new(), &[&a, &b, &c]), rules, "{logs:?}");
    };
    let log_inv = Rule::LogInv;
    let matching = Rule::LogMatching;
    let quorum = Rule::QuorumLog;
    let safety = Rule::StateMachineSafety;
    check([(&[2, 2], 3), (&[2, 2], 2), (&[2], 2)], &[]);
    check([(&[2, 2], 3), (&[2, 2], 3), (&[], 1)], &[]);
    check([(&[2, 3, 3], 2), (&[2, 4], 2), (&[2, 2, 2], 2)], &[]);
    // Two nodes have committed different entries.
    check([(&[2, 3], 3), (&[2, 4], 3), (&[2], 2)], &[log_inv, quorum, safety]);
    // The logs agree at a later index but differ at an earlier one.
    check([(&[2, 3, 4], 1), (&[2, 2, 4], 1), (&[2], 1)], &[matching]);
    // Only one node has the applied entry.
    check([(&[2, 2], 3), (&[2], 2), (&[2], 2)], &[quorum]);
}

#[test]
fn detects_leader_violations() {
    let one = leader(node(1, &[2, 2], 3));
    let two = leader(node(2, &[2, 2], 3));
    let three = node(3, &[2, 2], 3);
    assert_eq!(violated_rules(&mut History::new(), &[&one, &three]), []);
    // Two leaders in one term are detected even if they are never observed together.
    let mut history = History::new();
    assert_eq!(violated_rules(&mut history, &[&one, &three]), []);
    assert_eq!(violated_rules(&mut history, &[&two, &three]), [Rule::ElectionSafety]);
    // A follower has an entry of the leader's term that the leader lacks.
    let more = node(3, &[2, 2, 3, 3, 3], 3);
    assert_eq!(violated_rules(&mut History::new(), &[&one, &more]), [Rule::LeaderHasOwnTerm]);
    // The leader lacks an entry committed before its term.
    let lagging = leader(node(1, &[2], 2));
    let lacking = violated_rules(&mut History::new(), &[&node(2, &[2, 2], 3), &three, &lagging]);
    assert_eq!(lacking, [Rule::LeaderCompleteness]);
}

#[test]
fn detects_violations_over_time() {
    let check = |before: &RawNode<Bytes>, after: &RawNode<Bytes>, rules: &[Rule]| {
        let others = [node(2, &[2, 2, 3], 3), node(3, &[2, 2, 3], 3)];
        let mut history = History::new();
        violated_rules(&mut history, &[before, &others[0], &others[1]]);
        assert_eq!(violated_rules(&mut history, &[after, &others[0], &others[1]]), rules);
        history.restarted(1);
        let after_restart = violated_rules(&mut history, &[after, &others[0], &others[1]]);
        assert!(!after_restart.contains(&Rule::TermRises));
        assert!(!after_restart.contains(&Rule::CommitRises));
    };
    let before = node(1, &[2, 2], 3);
    check(&before, &before, &[]);
    check(&before, &node(1, &[2, 2, 3], 3), &[]);
    check(&before, &node(1, &[2, 2], 2), &[Rule::CommitRises]);
    check(&node(1, &[2, 2, 3], 3), &before, &[Rule::TermRises]);

    let voted = |vote| {
        let state = HardState { term: 2, vote, commit: 3 };
        let config = Config { applied: 3, ..Config::new(1) };
        RawNode::new(config, storage(&[2, 2], state), Rng::new(1)).unwrap()
    };
    check(&voted(0), &voted(2), &[]);
    check(&voted(3), &voted(2), &[Rule::VoteIsKept]);

    let long = leader(node(1, &[2, 2, 2, 2], 3));
    let short = leader(node(1, &[2, 2], 3));
    check(&short, &short, &[]);
    let mut history = History::new();
    violated_rules(&mut history, &[&long]);
    assert!(violated_rules(&mut history, &[&short]).contains(&Rule::LeaderAppendOnly));
}

#[test]
fn detects_unpersisted_and_lost_commits() {
    let mut one = leader(node(1, &[2, 2], 3));
    let others = [node(2, &[2, 2], 3), node(3, &[2, 2], 3)];
    let mut history = History::new();
    assert_eq!(violated_rules(&mut history, &[&one, &others[0], &others[1]]), []);
    // The followers persist the entry before the leader does.
    for from in [2, 3] {
        let stored = Message {
            from,
            to: 1,
            term: one.term(),
            index: 4,
            ..Message::new(MessageType::MsgAppResp)
        };
        one.step(stored).unwrap();
    }
    let views = [&one, &others[0], &others[1]].map(View::running);
    let found = check(&mut history.clone(), &views, SCOPE);
    let rules: Vec<Rule> = found.iter().map(|violation| violation.rule).collect();
    assert_eq!(rules, [Rule::CommittedIsDurable]);
    let lenient = Scope { leaders_store_first: false, ..SCOPE };
    assert_eq!(check(&mut history, &views, lenient), []);
    // This log lacks the committed entry but would win votes from nodes that have it.
    let ahead = node(3, &[2, 2, 2, 4], 3);
    let later = violated_rules(&mut history, &[&others[0], &ahead]);
    assert_eq!(later, [Rule::MoreUpToDateCorrect]);
}

#[test]
fn detects_responses_sent_before_persisting() {
    let state = HardState { term: 3, vote: 2, commit: 1 };
    let storage = storage(&[2, 2], state);
    let check = |kind, term, to, index, reject, is_stored| {
        let message = Message { from: 1, to, term, index, reject, ..Message::new(kind) };
        let found = check_promise(&message, &storage);
        assert_eq!(found.is_none(), is_stored, "{message}");
    };
    check(MessageType::MsgVoteResp, 3, 2, 0, false, true);
    check(MessageType::MsgVoteResp, 3, 3, 0, false, false);
    check(MessageType::MsgVoteResp, 3, 1, 0, false, false);
    check(MessageType::MsgVoteResp, 3, 3, 0, true, true);
    check(MessageType::MsgVoteResp, 2, 3, 0, false, true);
    check(MessageType::MsgVoteResp, 4, 2, 0, false, false);
    check(MessageType::MsgAppResp, 3, 2, 3, false, true);
    check(MessageType::MsgAppResp, 3, 2, 4, false, false);
    check(MessageType::MsgAppResp, 4, 2, 3, false, false);
    check(MessageType::MsgAppResp, 2, 2, 9, false, true);
    check(MessageType::MsgAppResp, 4, 2, 9, true, true);
    check(MessageType::MsgApp, 9, 2, 9, false, true);
}
