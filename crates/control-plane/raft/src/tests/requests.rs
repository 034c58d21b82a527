//! Tests of application requests: proposals, configuration changes, reads and leadership transfers.

use super::*;

fn change(text: &str, transition: ConfChangeTransition) -> ConfChangeV2<Bytes> {
    ConfChangeV2 {
        transition,
        changes: text.split_whitespace().map(|one| one.parse().unwrap()).collect(),
        context: None,
    }
}

#[test]
fn proposals_reach_the_leader_or_are_dropped() {
    let mut cluster = Cluster::of(3);
    let no_forwarding = Config { disable_proposal_forwarding: true, ..config(3) };
    cluster.nodes[2] = node(no_forwarding, 3, &[]);
    let dropped = Err(StepError::ProposalDropped);
    assert_eq!(cluster.node(1).propose(data("x")), dropped, "there is no leader");
    cluster.elect(1);
    cluster.node(2).propose(data("x")).unwrap();
    cluster.stabilize();
    assert_eq!(cluster.commits(), [3, 3, 3]);

    assert_eq!(cluster.node(3).propose(data("x")), dropped, "forwarding is disabled");
}

#[test]
fn rejects_remote_local_messages_and_non_member_responses() {
    let check = |kind, from, expected| {
        let message = Message { from, to: 1, term: 1, ..Message::new(kind) };
        assert_eq!(node(config(1), 3, &[]).step(message), expected, "{kind} from {from}");
    };
    check(MessageType::MsgHup, 2, Err(StepError::LocalMessage));
    check(MessageType::MsgBeat, 2, Err(StepError::LocalMessage));
    check(MessageType::MsgStorageApplyResp, 2, Err(StepError::LocalMessage));
    check(MessageType::MsgStorageApplyResp, APPLY_THREAD, Ok(()));
    check(MessageType::MsgAppResp, 9, Err(StepError::PeerNotFound));
    check(MessageType::MsgAppResp, 2, Ok(()));
    check(MessageType::MsgVote, 9, Ok(()));
}

/// A leader drops proposals beyond the uncommitted size limit. It always accepts empty entries, and
/// a first proposal of any size.
#[test]
fn proposals_over_the_uncommitted_limit_are_dropped() {
    let limited = Config { uncommitted_size_max: 10, ..config(1) };
    let mut cluster = Cluster::new(vec![node(limited, 2, &[]), node(config(2), 2, &[])]);
    cluster.elect(1);
    let leader = cluster.node(1);
    assert_eq!(leader.propose(data("longer than ten")), Ok(()));
    assert_eq!(leader.propose(data("x")), Err(StepError::ProposalDropped));
    assert_eq!(leader.propose(data("")), Ok(()), "this adds nothing");
    assert_eq!(leader.uncommitted_size(), 15);
    cluster.stabilize();
    let leader = cluster.node(1);
    assert_eq!(leader.uncommitted_size(), 0);
    assert_eq!(leader.propose(data("x")), Ok(()));
}

/// A change must be valid and the only pending one. Otherwise it becomes an empty entry.
#[test]
fn invalid_conf_changes_become_empty_entries() {
    use ConfChangeTransition::{Auto, JointExplicit};
    let pending = "possible unapplied conf change at index 3 (applied to 2)";
    let check = |before: &[&str], text: &str, validates: bool, reason: &str| {
        let lenient = Config { disable_conf_change_validation: !validates, ..config(1) };
        let mut leader = node(lenient, 1, &[]);
        leader.campaign().unwrap();
        process_ready(&mut leader);
        for text in before {
            leader.propose_conf_change_v2(change(text, JointExplicit)).unwrap();
        }
        if reason != pending {
            process_ready(&mut leader);
        }
        drain_log(&mut leader);
        leader.propose_conf_change_v2(change(text, Auto)).unwrap();
        let last = leader.entry(leader.last_index()).unwrap();
        assert_eq!(last.payload.is_conf_change(), reason.is_empty() || !validates, "{text}");
        let lines = drain_log(&mut leader).join("\n");
        assert!(lines.ends_with(if validates { reason } else { "" }), "{lines}");
    };
    check(&[], "l2", true, "");
    check(&["l2"], "l3", true, pending);
    check(&["l2"], "l3", false, pending);
    check(&["l2"], "l3 l4", true, pending);
    check(&["l2 l3"], "l4", true, "must transition out of joint config first");
    check(&["l2 l3"], "", true, "");
    check(&[], "", true, "not in joint state; refusing empty conf change");
}

/// A multi-member change enters a joint configuration, which is left once the change is applied.
#[test]
fn a_joint_configuration_is_left_automatically() {
    let mut cluster = Cluster::of(3);
    cluster.nodes.push(RawNode::new(config(4), Storage::new(), Rng::new(4)).unwrap());
    cluster.elect(1);
    let swap = change("r3 v4", ConfChangeTransition::Auto);
    cluster.node(1).propose_conf_change_v2(swap).unwrap();
    cluster.stabilize();
    cluster.node(1).tick();
    cluster.stabilize();
    for id in [1, 2, 4] {
        assert_eq!(cluster.node(id).members().to_string(), "voters=(1 2 4)", "{id}");
    }
    let all = drain_log(cluster.node(1)).join("\n");
    let leaving = "initiating automatic transition out of joint configuration \
                   voters=(1 2 4)&&(1 2 3) autoleave";
    assert!(all.contains(leaving), "{all}");
}

/// A removed leader drops proposals, and steps down if `step_down_on_removal` is set.
#[test]
fn a_removed_leader_appends_nothing() {
    for steps_down in [false, true] {
        let leader_config = Config { step_down_on_removal: steps_down, ..config(1) };
        let mut cluster = Cluster::of(3);
        cluster.nodes[0] = node(leader_config, 3, &[]);
        cluster.elect(1);
        let removal = ConfChange { change: "r1".parse().unwrap(), context: None, id: 0 };
        cluster.node(1).propose_conf_change(removal).unwrap();
        cluster.stabilize();
        let role = if steps_down { Role::Follower } else { Role::Leader };
        assert_eq!(cluster.node(1).role(), role);
        let proposed = cluster.node(1).propose(data("x"));
        assert_eq!(proposed, Err(StepError::ProposalDropped));
        assert_eq!(cluster.node(1).conf_state().voters, [2, 3]);
    }
}

/// A read is served at a commit index that a quorum confirms to be current.
#[test]
fn reads_wait_for_a_quorum() {
    let reads = |node: &mut Node| node.ready().read_states;
    let mut cluster = Cluster::of(3);
    cluster.elect(1);
    cluster.node(1).read_index(7);
    assert!(cluster.node(1).waiting_reads().map(|read| read.request).eq([7]));
    let messages = process_ready(cluster.node(1));
    assert_eq!(messages.len(), 2, "one heartbeat per follower");
    for heartbeat in messages {
        assert_eq!(heartbeat.context, Context::Read(1));
        let to = heartbeat.to;
        cluster.node(to).step(heartbeat).unwrap();
        let response = process_ready(cluster.node(to)).remove(0);
        cluster.node(1).step(response).unwrap();
    }
    let state = ReadState { index: 2, request: 7 };
    assert_eq!(reads(cluster.node(1)), [state], "once");
    cluster.node(1).advance();

    // A follower forwards the request to the leader and receives the response.
    cluster.node(2).read_index(8);
    cluster.should_drop = |message| message.kind == MessageType::MsgReadIndexResp;
    let request = process_ready(cluster.node(2)).remove(0);
    cluster.node(1).step(request).unwrap();
    let heartbeat = process_ready(cluster.node(1)).pop().unwrap();
    let to = heartbeat.to;
    cluster.node(to).step(heartbeat).unwrap();
    let confirmed = process_ready(cluster.node(to)).remove(0);
    cluster.node(1).step(confirmed).unwrap();
    let response = process_ready(cluster.node(1)).remove(0);
    assert_eq!((response.kind, response.to), (MessageType::MsgReadIndexResp, 2));
    cluster.node(2).step(response).unwrap();
    assert_eq!(reads(cluster.node(2))[0].request, 8);
}

/// A new leader's commit index may be stale until its first commit, even if it is the only voter.
#[test]
fn reads_wait_for_the_first_commit() {
    let mut only = node(config(1), 1, &[1, 1]);
    only.campaign().unwrap();
    let ready = only.ready();
    only.storage_mut().set_hard_state(ready.hard_state.unwrap());
    only.advance();
    assert_eq!((only.role(), only.commit_index()), (Role::Leader, 1));
    only.read_index(1);
    let ready = only.ready();
    assert!(ready.read_states.is_empty());
    only.storage_mut().append(&ready.entries);
    only.advance();
    let found = only.ready().read_states;
    let expected = ReadState { index: 4, request: 1 };
    assert_eq!(found, [expected]);
}

/// With lease-based reads, the leader responds without a quorum and followers ignore
/// `MsgForgetLeader`.
#[test]
fn lease_based_reads_are_served_immediately() {
    let leased = |id| {
        let config =
            Config { check_quorum: true, read_only: ReadOnlyOption::LeaseBased, ..config(id) };
        node(config, 3, &[])
    };
    let mut cluster = Cluster::new(vec![leased(1), leased(2), leased(3)]);
    cluster.elect(1);
    cluster.node(1).read_index(3);
    let found = cluster.node(1).ready().read_states;
    assert_eq!((found[0].index, found[0].request), (2, 3));
    cluster.node(2).forget_leader();
    assert_eq!(cluster.node(2).leader(), 1);
    let mut unleased = Cluster::of(3);
    unleased.elect(1);
    unleased.node(2).forget_leader();
    assert_eq!((unleased.node(2).leader(), unleased.node(2).term()), (NONE, 2));
}

/// Leadership is transferred as soon as the transferee's log is up to date.
#[test]
fn leadership_is_transferred() {
    let leader = |cluster: &Cluster| {
        let mut leaders = cluster.nodes.iter().filter(|node| node.role() == Role::Leader);
        leaders.next().map(|node| (node.id(), node.term()))
    };
    let mut cluster = Cluster::of(3);
    cluster.elect(1);
    cluster.node(1).transfer_leader(2);
    cluster.stabilize();
    assert_eq!(leader(&cluster), Some((2, 3)));
    // The request is made on a follower.
    cluster.node(1).transfer_leader(3);
    cluster.stabilize();
    assert_eq!(leader(&cluster), Some((3, 4)));
    // The transferee must catch up first. Proposals are dropped in the meantime.
    cluster.should_drop = |message| message.to == 1;
    cluster.node(3).propose(data("x")).unwrap();
    cluster.stabilize();
    cluster.node(3).transfer_leader(1);
    cluster.stabilize();
    assert_eq!(cluster.node(3).lead_transferee(), 1);
    assert_eq!(cluster.node(3).propose(data("y")), Err(StepError::ProposalDropped));
    cluster.should_drop = |_| false;
    cluster.node(3).tick();
    cluster.stabilize();
    assert_eq!(leader(&cluster), Some((1, 5)));
    // The transferee never responds, so the leader aborts after an election timeout.
    cluster.should_drop = |message| message.to == 2;
    cluster.node(1).transfer_leader(2);
    (0..10).for_each(|_| cluster.node(1).tick());
    assert_eq!(cluster.node(1).lead_transferee(), NONE);
    assert_eq!(cluster.node(1).propose(data("y")), Ok(()));
}

/// The initial members start with the same log, which adds each of them.
#[test]
fn bootstrap_creates_a_cluster() {
    let bootstrapped = |id| {
        let mut node: Node = RawNode::new(config(id), Storage::new(), Rng::new(id)).unwrap();
        let peers = (1..=3).map(|id| (id, Some(data("name")))).collect();
        node.bootstrap(peers).unwrap();
        node
    };
    let mut cluster = Cluster::new(vec![bootstrapped(1), bootstrapped(2), bootstrapped(3)]);
    assert_eq!(cluster.node(1).entry(2).unwrap().to_string(), "1/2 EntryConfChange v2");
    let ready = cluster.node(1).clone().ready();
    let stored = ready.hard_state.unwrap();
    assert_eq!((stored.term, stored.commit), (1, 3), "bootstrap state is persisted");
    assert_eq!((ready.entries.len(), ready.committed_entries.len()), (3, 3));
    cluster.stabilize();
    assert_eq!(cluster.commits(), [3, 3, 3]);
    cluster.elect(2);
    assert_eq!(cluster.commits(), [4, 4, 4]);
    assert_eq!(cluster.node(3).conf_state(), ConfState::of_voters(1..=3));
}

#[test]
fn only_messages_are_taken_without_a_ready() {
    let mut node = node(config(1), 3, &[]);
    let heartbeat = Message { from: 2, to: 1, term: 5, ..Message::new(MessageType::MsgHeartbeat) };
    node.step_ref(&heartbeat).unwrap();
    assert!(node.take_only_messages().is_none(), "the new term must be persisted first");
    process_ready(&mut node);
    assert!(node.take_only_messages().is_none());
    node.step_ref(&heartbeat).unwrap();
    let kinds: Vec<_> = node.take_only_messages().unwrap().iter().map(|it| it.kind).collect();
    assert_eq!(kinds, [MessageType::MsgHeartbeatResp]);
    assert!(!node.has_ready());
}

#[test]
#[should_panic(expected = "without call to Advance")]
fn messages_are_not_taken_while_a_ready_is_unfinished() {
    let mut node = node(config(1), 3, &[]);
    node.campaign().unwrap();
    let _unfinished = node.ready();
    node.take_only_messages();
}
