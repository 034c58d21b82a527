//! Leader election tests: sections 5.1, 5.2, 5.4 and 9.6 of the Raft thesis.

use super::*;
use Role::{Candidate, Follower, Leader, PreCandidate};
use orrery_sim::Fingerprint;

#[test]
fn votes_once_per_term_for_an_up_to_date_log() {
    let check = |vote, log: &[u64], candidate: (u64, u64), granted: bool| {
        let state = HardState { term: 5, vote, commit: 1 };
        let mut storage = storage(ConfState::of_voters(1..=3), log);
        storage.set_hard_state(state);
        let mut voter = RawNode::new(config(1), storage, Rng::new(1)).unwrap();
        let (log_term, index) = candidate;
        let request = Message {
            from: 2,
            to: 1,
            term: 5,
            log_term,
            index,
            ..Message::new(MessageType::MsgVote)
        };
        voter.step(request).unwrap();
        let response = process_ready(&mut voter).remove(0);
        let found = (response.kind, response.reject, response.term);
        assert_eq!(found, (MessageType::MsgVoteResp, !granted, 5), "{vote} {log:?} {candidate:?}");
        assert_eq!(voter.vote(), if granted { 2 } else { vote });
        assert_eq!(voter.storage().hard_state().vote, voter.vote(), "stored before it was sent");
    };
    let log: &[u64] = &[2, 3];
    check(0, log, (3, 3), true);
    check(2, log, (3, 3), true);
    check(3, log, (3, 3), false);
    check(0, log, (3, 4), true);
    check(0, log, (3, 2), false);
    check(0, log, (4, 1), true);
    check(0, log, (2, 9), false);
    check(0, &[], (1, 1), true);
}

#[test]
fn a_majority_elects() {
    let check = |voters, responses: &[(u64, bool)], role, term| {
        let mut candidate = node(config(1), voters, &[]);
        candidate.campaign().unwrap();
        process_ready(&mut candidate);
        for &(from, granted) in responses {
            let vote = Message {
                from,
                to: 1,
                term: 2,
                reject: !granted,
                ..Message::new(MessageType::MsgVoteResp)
            };
            candidate.step(vote).unwrap();
        }
        assert_eq!((candidate.role(), candidate.term()), (role, term), "{voters} {responses:?}");
    };
    let yes = true;
    let no = false;
    check(1, &[], Leader, 2);
    check(3, &[], Candidate, 2);
    check(3, &[(2, yes)], Leader, 2);
    check(3, &[(2, no)], Candidate, 2);
    check(3, &[(2, no), (3, no)], Follower, 2);
    check(3, &[(2, no), (2, yes)], Candidate, 2);
    check(5, &[(2, yes)], Candidate, 2);
    check(5, &[(2, yes), (3, yes)], Leader, 2);
    check(5, &[(2, no), (3, no), (4, no)], Follower, 2);
    check(4, &[(2, yes)], Candidate, 2);
}

/// A joint configuration needs a majority of both halves to elect and to commit.
#[test]
fn joint_config_needs_both_majorities() {
    let state = ConfState { voters_outgoing: vec![1, 2, 3], ..ConfState::of_voters([1, 4, 5]) };
    // In each list, the last response completes the quorum.
    let check = |voters: &[u64], ackers: &[u64]| {
        let storage = storage(state.clone(), &[]);
        let mut one = RawNode::new(config(1), storage, Rng::new(1)).unwrap();
        one.campaign().unwrap();
        process_ready(&mut one);
        let votes = voters.iter().map(|&from| (MessageType::MsgVoteResp, from, 0));
        let acks = ackers.iter().map(|&from| (MessageType::MsgAppResp, from, 2));
        for (kind, from, index) in votes.chain(acks) {
            let before = (one.role(), one.commit_index());
            let voted = kind == MessageType::MsgAppResp;
            let role = if voted { Leader } else { Candidate };
            assert_eq!(before, (role, 1), "before {kind} from {from}");
            let response = Message { from, to: 1, term: 2, index, ..Message::new(kind) };
            one.step(response).unwrap();
            process_ready(&mut one);
        }
        assert_eq!((one.role(), one.commit_index()), (Leader, 2));
    };
    check(&[4, 5, 3], &[2, 3, 5]);
    check(&[2, 3, 4], &[4, 5, 2]);
}

/// The timeout is in `election_tick..2 * election_tick` and is re-randomized in every term.
#[test]
fn election_timeout_is_randomized_each_term() {
    let mut follower = node(config(2), 3, &[]);
    let mut timeouts = Vec::new();
    for _ in 0..200 {
        let timeout = follower.randomized_election_timeout();
        timeouts.push(timeout);
        for tick in 1..=timeout {
            assert_eq!(follower.term() as usize, timeouts.len());
            assert_eq!(follower.election_elapsed(), tick - 1);
            follower.tick();
        }
        process_ready(&mut follower);
    }
    let min = timeouts.iter().min();
    let max = timeouts.iter().max();
    assert_eq!((min, max), (Some(&10), Some(&19)));
    follower.set_randomized_election_timeout(1);
    let term = follower.term();
    follower.tick();
    assert_eq!(follower.term(), term + 1);
}

#[test]
fn follows_leader_and_adopts_higher_term() {
    let check = |start: fn(&mut Node), kind, term, role, lead, expected_term| {
        let mut one = node(config(1), 3, &[]);
        start(&mut one);
        process_ready(&mut one);
        let message = Message { from: 2, to: 1, term, index: 1, log_term: 1, ..Message::new(kind) };
        one.step(message).unwrap();
        let found = (one.role(), one.leader(), one.term());
        assert_eq!(found, (role, lead, expected_term), "{kind} in term {term}");
    };
    let follower: fn(&mut Node) = |_| {};
    let candidate: fn(&mut Node) = |node| node.campaign().unwrap();
    check(follower, MessageType::MsgApp, 1, Follower, 2, 1);
    check(follower, MessageType::MsgHeartbeat, 3, Follower, 2, 3);
    check(follower, MessageType::MsgVote, 3, Follower, NONE, 3);
    check(candidate, MessageType::MsgApp, 2, Follower, 2, 2);
    check(candidate, MessageType::MsgHeartbeat, 2, Follower, 2, 2);
    check(candidate, MessageType::MsgApp, 1, Candidate, NONE, 2);
    check(candidate, MessageType::MsgHeartbeatResp, 9, Follower, NONE, 9);
}

/// A pre-vote changes no terms. The real election starts only after a majority grants it.
#[test]
fn pre_vote_does_not_change_terms() {
    let pre = |id, terms| {
        let config = Config { pre_vote: true, ..config(id) };
        node(config, 3, terms)
    };
    let mut cluster = Cluster::new(vec![pre(1, &[1]), pre(2, &[]), pre(3, &[])]);
    cluster.node(2).campaign().unwrap();
    cluster.node(3).campaign().unwrap();
    assert_eq!(cluster.node(2).role(), PreCandidate);
    cluster.should_drop = |message| message.from == 3;
    cluster.stabilize();
    assert_eq!(cluster.roles()[1], (PreCandidate, 1), "1 rejected, 3 is muted");
    cluster.should_drop = |_| false;
    cluster.elect(1);
    assert_eq!(cluster.roles(), [(Leader, 2), (Follower, 2), (Follower, 2)]);
}

/// Followers with an active leader ignore vote requests, and a leader without an active quorum
/// steps down.
#[test]
fn check_quorum_enforces_the_leader_lease() {
    let checked = |id| {
        let config = Config { check_quorum: true, ..config(id) };
        node(config, 3, &[])
    };
    let mut cluster = Cluster::new(vec![checked(1), checked(2), checked(3)]);
    cluster.elect(1);
    cluster.node(2).campaign().unwrap();
    cluster.stabilize();
    assert_eq!(cluster.roles()[0], (Leader, 2), "the vote requests were ignored");
    assert_eq!(cluster.roles()[1], (Candidate, 3));
    // The candidate's response to a heartbeat reveals the higher term to the leader.
    cluster.node(1).tick();
    cluster.stabilize();
    assert_eq!(cluster.roles()[0], (Follower, 3));

    cluster.nodes = vec![checked(1), checked(2), checked(3)];
    cluster.elect(1);
    cluster.should_drop = |message| message.to == 1;
    let ticks = 2 * cluster.node(1).config().election_tick;
    for _ in 0..ticks {
        cluster.node(1).tick();
        cluster.stabilize();
    }
    assert_eq!(cluster.roles()[0], (Follower, 2), "no quorum is active");
}

#[test]
fn learners_vote_but_do_not_campaign() {
    let state = ConfState { learners: vec![2], ..ConfState::of_voters([1]) };
    let storage = storage(state, &[]);
    let mut learner = RawNode::new(config(2), storage, Rng::new(2)).unwrap();
    (0..50).for_each(|_| learner.tick());
    assert_eq!((learner.role(), learner.term()), (Follower, 1));
    drain_log(&mut learner);
    learner.campaign().unwrap();
    assert_eq!(drain_log(&mut learner), ["2 is unpromotable and can not campaign"]);
    let request = Message {
        from: 1,
        to: 2,
        term: 2,
        log_term: 1,
        index: 1,
        ..Message::new(MessageType::MsgVote)
    };
    learner.step(request).unwrap();
    assert!(!process_ready(&mut learner)[0].reject);
}

/// A node does not campaign while a configuration change is unapplied.
#[test]
fn unapplied_conf_change_blocks_campaign() {
    let change = ConfChangeV2 {
        transition: ConfChangeTransition::Auto,
        changes: vec!["r3".parse().unwrap()],
        context: None,
    };
    let mut storage = storage(ConfState::of_voters(1..=3), &[]);
    storage.append(&[Entry {
        term: 1,
        index: 2,
        payload: Payload::ConfChangeV2(Some(Arc::new(change))),
    }]);
    storage.set_hard_state(HardState { term: 1, vote: 0, commit: 2 });
    let mut one = RawNode::new(config(1), storage, Rng::new(1)).unwrap();
    one.campaign().unwrap();
    assert_eq!(one.role(), Follower);
    process_ready(&mut one);
    one.campaign().unwrap();
    assert_eq!((one.role(), one.conf_state().voters), (Candidate, vec![1, 2]));
}

/// Persisted state survives a restart, and unstable entries do not.
#[test]
fn restart_recovers_only_persisted_state() {
    let mut cluster = Cluster::of(3);
    cluster.elect(1);
    cluster.node(1).propose(data("kept")).unwrap();
    cluster.stabilize();
    cluster.node(1).propose(data("lost")).unwrap();
    let one = cluster.nodes.remove(0);
    assert_eq!((one.last_index(), one.stable_index()), (4, 3));
    let term = one.term();
    let vote = one.vote();
    let restarted = RawNode::new(config(1), one.into_storage(), Rng::new(9)).unwrap();
    assert_eq!((restarted.term(), restarted.vote(), restarted.role()), (term, vote, Follower));
    assert_eq!((restarted.last_index(), restarted.commit_index()), (3, 3));
    assert_eq!(restarted.applied_index(), 1, "entries after the snapshot are reapplied");
}

/// A clone behaves identically and does not affect the original.
#[test]
fn clones_behave_identically() {
    let mut cluster = Cluster::of(3);
    cluster.elect(1);
    let before = cluster.nodes.clone();
    let fingerprint = |nodes: &[Node]| {
        let mut hash = Fingerprint::new();
        nodes.iter().for_each(|node| node.fingerprint(&mut hash));
        hash.finish()
    };
    let run = |nodes: &[Node]| {
        let mut cluster = Cluster::new(nodes.to_vec());
        for step in 0..200u64 {
            (0..3).for_each(|i| cluster.nodes[i].tick());
            let _ = cluster.node(1 + step % 3).propose(data("x"));
            if step % 60 == 59 {
                cluster.node(1 + step / 60 % 3).campaign().unwrap();
            }
            cluster.stabilize();
        }
        let states: Vec<_> = cluster.nodes.iter().map(|node| format!("{node:?}")).collect();
        (states, fingerprint(&cluster.nodes))
    };
    let first = run(&before);
    assert_eq!(first, run(&before));
    assert_ne!(first.1, fingerprint(&before));
}
