//! A cluster of our Raft nodes, driven by the recorded actions.

use std::sync::Arc;

use orrery_etcd::raft::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeV2, ConfState, Config, EntryId, Level,
    Message, Payload, RawNode, Snapshot, SnapshotSource, Storage,
};
use orrery_sim::Rng;

use super::{MemberState, Number, RaftAction, Setup};

pub(super) struct OurCluster {
    setup: Setup,
    members: Vec<OurMember>,
}

struct OurMember {
    node: RawNode<Number>,
    conf: ConfState,
    applied: u64,
    reads: Vec<(u64, u64)>,
}

impl OurCluster {
    pub(super) fn new(setup: Setup) -> Self {
        let conf = ConfState::of_voters(1..=setup.count);
        let bootstrap = Snapshot { last: EntryId::default(), conf_state: conf.clone(), data: () };
        let bootstrap = Arc::new(bootstrap);
        let member = |id| {
            let node = Self::node(setup, id, Storage::from_snapshot(bootstrap.clone()), 0);
            OurMember { node, conf: conf.clone(), applied: 0, reads: Vec::new() }
        };
        Self { setup, members: (1..=setup.count).map(member).collect() }
    }

    fn member(&mut self, id: &u64) -> &mut OurMember {
        &mut self.members[*id as usize - 1]
    }

    fn node(setup: Setup, id: u64, storage: Storage<Number>, applied: u64) -> RawNode<Number> {
        let config = Config {
            election_tick: 100_000,
            check_quorum: setup.check_quorum,
            pre_vote: setup.pre_vote,
            step_down_on_removal: false,
            applied,
            log_level: Level::None,
            ..Config::new(id)
        };
        RawNode::new(config, storage, Rng::new(id)).expect("a valid config")
    }
}

impl OurMember {
    /// Processes every pending `Ready` (persists and applies it) and returns the outgoing messages.
    fn process_ready(&mut self) -> Vec<Message<Number>> {
        let mut messages = Vec::new();
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            let storage = self.node.storage_mut();
            if let Some(snapshot) = ready.snapshot.take() {
                (self.conf, self.applied) = (snapshot.conf_state.clone(), snapshot.last.index);
                storage.apply_snapshot(snapshot).expect("the snapshot is newer");
            }
            storage.append(&ready.entries);
            if let Some(state) = ready.hard_state {
                storage.set_hard_state(state);
            }
            self.reads.extend(ready.read_states.iter().map(|read| (read.request, read.index)));
            for entry in ready.committed_entries.iter() {
                self.applied = entry.index;
                let change = entry.payload.conf_change();
                if let Some(Ok(conf)) = change.map(|change| self.node.apply_conf_change(&change)) {
                    self.conf = conf;
                }
            }
            messages.append(&mut ready.messages);
            self.node.advance();
            // Like the crate's storage, offer lagging followers a snapshot at the current applied
            // index.
            if let Some(term) = self.node.term_at(self.applied).filter(|_| self.applied > 0) {
                let last = EntryId { term, index: self.applied };
                let snapshot = Snapshot { last, conf_state: self.conf.clone(), data: () };
                self.node.set_snapshot_source(SnapshotSource::Offered(snapshot.into()));
            }
        }
        messages
    }

    /// Stores a snapshot at the applied index.
    fn snapshot(&mut self) {
        // A snapshot at this index may already exist.
        let _ = self.node.storage_mut().create_snapshot(self.applied, self.conf.clone(), ());
    }
}

impl OurCluster {
    /// Starts an action. Errors are ignored, since a rejection is a valid outcome.
    pub(super) fn start_action(&mut self, action: &RaftAction) {
        let setup = self.setup;
        match action {
            RaftAction::Campaign(id) => _ = self.member(id).node.campaign(),
            RaftAction::Propose(id, number) => _ = self.member(id).node.propose(Number(*number)),
            RaftAction::Read(id, number) => self.member(id).node.read_index(*number),
            RaftAction::Transfer(id, to) => self.member(id).node.transfer_leader(*to),
            RaftAction::Change(id, changes) => {
                let single = |&(kind, node_id): &_| ConfChangeSingle { kind, node_id };
                _ = self.member(id).node.propose_conf_change_v2(ConfChangeV2 {
                    transition: ConfChangeTransition::Auto,
                    changes: changes.iter().map(single).collect(),
                    context: None,
                });
            }
            RaftAction::Compact(id) => {
                let member = self.member(id);
                member.snapshot();
                let _ = member.node.storage_mut().compact(member.applied);
            }
            RaftAction::Restart(id) => {
                let member = self.member(id);
                member.snapshot();
                let storage = member.node.storage().clone();
                member.node = Self::node(setup, *id, storage, member.applied);
            }
        }
    }

    /// Ticks every leader, so that it sends heartbeats.
    pub(super) fn tick_leaders(&mut self) {
        let nodes = self.members.iter_mut().map(|member| &mut member.node);
        nodes.filter(|node| node.leader() == node.id()).for_each(RawNode::tick);
    }

    /// Delivers messages until none are left, dropping those between the pairs in `cut`.
    pub(super) fn deliver_all(&mut self, cut: &[(u64, u64)]) {
        let is_cut = |a: u64, b: u64| cut.contains(&(a.min(b), a.max(b)));
        loop {
            let messages: Vec<_> =
                self.members.iter_mut().flat_map(OurMember::process_ready).collect();
            if messages.is_empty() {
                return;
            }
            for message in messages {
                if !is_cut(message.from, message.to) {
                    let _ = self.members[message.to as usize - 1].node.step(message);
                }
            }
        }
    }

    pub(super) fn states(&self) -> Vec<MemberState> {
        let number = |payload: &Payload<Number>| match payload {
            Payload::Data(number) => Some(number.0),
            _ => None,
        };
        let state_of = |member: &OurMember| {
            let node = &member.node;
            let entries = node.entries(node.storage().first_index(), node.last_index() + 1);
            MemberState {
                term: node.term(),
                vote: node.vote(),
                leader: node.leader(),
                role: match node.role().to_string().as_str() {
                    "StateLeader" => "leader",
                    "StateFollower" => "follower",
                    "StateCandidate" => "candidate",
                    _ => "pre-candidate",
                }
                .to_owned(),
                commit: node.commit_index(),
                last: node.last_index(),
                conf: member.conf.clone(),
                reads: member.reads.clone(),
                log: entries
                    .map(|entry| (entry.index, (entry.term, number(&entry.payload))))
                    .collect(),
            }
        };
        self.members.iter().map(state_of).collect()
    }
}
