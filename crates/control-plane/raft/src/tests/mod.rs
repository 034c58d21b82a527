//! Raft unit tests, based on the paper and on etcd-io/raft's own tests.

mod elections;
mod logs;
mod requests;

use std::sync::Arc;

use super::*;
use orrery_sim::Rng;

type Node = RawNode<Bytes>;
type TestMessage = Message<Bytes>;

/// A test cluster in which persisting, applying and sending are instantaneous, and nodes tick only
/// on request.
struct Cluster {
    nodes: Vec<Node>,
    /// The predicate that selects messages to drop.
    should_drop: fn(&TestMessage) -> bool,
}

/// Returns the default test configuration. PreVote and CheckQuorum are off, since they have their
/// own tests.
fn config(id: u64) -> Config {
    Config { pre_vote: false, check_quorum: false, log_level: Level::Debug, ..Config::new(id) }
}

/// Builds storage with a snapshot of `conf_state` at index 1, and entries of `terms` from index 2.
fn storage(conf_state: ConfState, terms: &[u64]) -> Storage<Bytes> {
    let mut storage = Storage::from_snapshot(Arc::new(Snapshot {
        last: EntryId { term: 1, index: 1 },
        conf_state,
        data: (),
    }));
    let entries: Vec<Entry<Bytes>> = (2..)
        .zip(terms)
        .map(|(index, &term)| Entry { term, index, payload: Payload::Data(Bytes::from("x")) })
        .collect();
    storage.append(&entries);
    storage.set_hard_state(HardState {
        term: terms.last().copied().unwrap_or(1),
        vote: NONE,
        commit: 1,
    });
    storage
}

fn node(config: Config, voters: u64, terms: &[u64]) -> Node {
    let storage = storage(ConfState::of_voters(1..=voters), terms);
    RawNode::new(config, storage, Rng::new(config.id)).unwrap()
}

/// Processes every `Ready` and returns the outgoing messages. Also offers a snapshot of the applied
/// state.
fn process_ready(node: &mut Node) -> Vec<TestMessage> {
    let mut messages = Vec::new();
    while node.has_ready() {
        let ready = node.ready();
        let storage = node.storage_mut();
        if let Some(state) = ready.hard_state {
            storage.set_hard_state(state);
        }
        if let Some(snapshot) = ready.snapshot {
            storage.apply_snapshot(snapshot).unwrap();
        }
        storage.append(&ready.entries);
        for change in ready.committed_entries.iter().filter_map(|e| e.payload.conf_change()) {
            node.apply_conf_change(&change).unwrap();
        }
        if let Some(last) = ready.committed_entries.last() {
            let newest = Snapshot { last: last.id(), conf_state: node.conf_state(), data: () };
            node.set_snapshot_source(SnapshotSource::Offered(Arc::new(newest)));
        }
        messages.extend(ready.messages);
        node.advance();
    }
    messages
}

/// Drains the node's log lines as strings.
fn drain_log(node: &mut Node) -> Vec<String> {
    node.drain_lines().map(|line| line.to_string()).collect()
}

/// Returns the type and recipient of each message.
fn kinds(messages: &[TestMessage]) -> Vec<(MessageType, u64)> {
    messages.iter().map(|message| (message.kind, message.to)).collect()
}

fn data(payload: &str) -> Bytes {
    Bytes::from(payload)
}

impl Cluster {
    fn new(nodes: Vec<Node>) -> Self {
        Self { nodes, should_drop: |_| false }
    }

    /// Creates voters `1..=voters` with empty logs.
    fn of(voters: u64) -> Self {
        Self::new((1..=voters).map(|id| node(config(id), voters, &[])).collect())
    }

    fn node(&mut self, id: u64) -> &mut Node {
        &mut self.nodes[id as usize - 1]
    }

    /// Delivers messages until there are none.
    fn stabilize(&mut self) {
        loop {
            let messages: Vec<TestMessage> =
                self.nodes.iter_mut().flat_map(process_ready).collect();
            if messages.is_empty() {
                return;
            }
            for message in messages.into_iter().filter(|message| !(self.should_drop)(message)) {
                let to = message.to as usize - 1;
                if let Some(node) = self.nodes.get_mut(to) {
                    let _ = node.step(message);
                }
            }
        }
    }

    /// Makes `id` campaign and asserts that it wins.
    fn elect(&mut self, id: u64) {
        self.node(id).campaign().unwrap();
        self.stabilize();
        assert_eq!(self.node(id).role(), Role::Leader);
    }

    /// Returns each node's role and term.
    fn roles(&self) -> Vec<(Role, u64)> {
        self.nodes.iter().map(|node| (node.role(), node.term())).collect()
    }

    fn commits(&self) -> Vec<u64> {
        self.nodes.iter().map(Node::commit_index).collect()
    }
}
