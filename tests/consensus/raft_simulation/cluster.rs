//! One run's members, the messages in flight between them, and the random events that drive them.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use orrery_etcd::raft::invariants::{History, Scope, View, check, check_promise};
use orrery_etcd::raft::{
    ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState,
    Config, EntryId, MessageType, ReadOnlyOption, Role, Snapshot, Storage, VoteResult,
};
use orrery_sim::{Rng, Set};

use super::Kind;
use super::member::{Command, Member, Outcome, RaftMessage, StateMachine};
use super::setup::random_config;

/// Maximum number of members.
const MEMBERS: u64 = 6;

/// Maximum number of fault-free rounds in which the cluster must commit a new entry.
const ROUNDS_TO_SETTLE: u64 = 400;

/// A random event. It receives the index of a member, which cluster-wide events ignore; `EVENTS`
/// gives each a weight.
type Event = fn(&mut Cluster, usize) -> CheckResult;

const EVENTS: &[(u64, Event)] = &[
    (80, |cluster, at| cluster.tick(at)),
    (380, |cluster, at| cluster.work(at)),
    (390, |cluster, _| cluster.deliver_one()),
    (20, |cluster, _| cluster.drop_one()),
    (5, |cluster, _| cluster.duplicate_one()),
    (55, |cluster, at| cluster.propose(at)),
    (15, |cluster, at| cluster.change_members(at)),
    (10, |cluster, at| cluster.read(at)),
    (7, |cluster, at| cluster.transfer_leader(at)),
    (5, |cluster, at| cluster.forget_leader(at)),
    (5, |cluster, at| cluster.campaign(at)),
    (3, |cluster, _| cluster.partition()),
    (8, |cluster, _| cluster.heal()),
    (3, |cluster, at| cluster.stop(at)),
    (9, |cluster, at| cluster.start(at)),
    (5, |cluster, at| cluster.snapshot(at)),
];

pub(super) struct Cluster {
    kind: Kind,
    rng: Rng,
    members: Vec<Member>,
    messages: Vec<RaftMessage>,
    /// The (sender, receiver) pairs whose messages are dropped.
    cut: Set<(u64, u64)>,
    history: History,
    /// The highest commit index at the start of each pending read, by request ID.
    reads: BTreeMap<u64, u64>,
    next_number: u64,
}

pub(super) type CheckResult = Result<(), String>;

impl Cluster {
    pub(super) fn new(kind: Kind, mut rng: Rng) -> Self {
        let initial_voters = [1, 2, 3, 3, 5][rng.below(5) as usize];
        let bootstrap = Arc::new(Snapshot {
            last: EntryId { term: 1, index: 1 },
            conf_state: ConfState::of_voters(1..=initial_voters),
            data: StateMachine { hash: 0, index: 1 },
        });
        let config = random_config(kind, &mut rng);
        let count = if kind.members_change { MEMBERS } else { initial_voters };
        let members = (1..=count).map(|id| {
            let storage = match id <= initial_voters {
                true => Storage::from_snapshot(Arc::clone(&bootstrap)),
                false => Storage::new(),
            };
            let member_rng = rng.split(&format!("member {id}"));
            Member::new(Config { id, ..config }, storage, member_rng)
        });
        Self {
            kind,
            members: members.collect(),
            rng,
            messages: Vec::new(),
            cut: Set::new(),
            history: History::new(),
            reads: BTreeMap::new(),
            next_number: 1,
        }
    }

    /// Runs one random event and checks all invariants.
    pub(super) fn random_step(&mut self) -> CheckResult {
        let at = self.rng.below(self.members.len() as u64) as usize;
        let total = EVENTS.iter().map(|(weight, _)| weight).sum();
        let mut roll = self.rng.below(total);
        for (weight, event) in EVENTS {
            if roll < *weight {
                event(self, at)?;
                break;
            }
            roll -= weight;
        }
        self.check()
    }

    /// Heals all faults and waits for the cluster to commit a new entry.
    pub(super) fn settle(&mut self) -> CheckResult {
        self.heal()?;
        (0..self.members.len()).try_for_each(|at| self.start(at))?;
        for round in 0..ROUNDS_TO_SETTLE {
            (0..self.members.len()).try_for_each(|at| self.tick(at))?;
            self.run_until_idle()?;
            if round % 40 == 39 {
                (0..self.members.len()).try_for_each(|at| self.propose(at))?;
                self.run_until_idle()?;
            }
            if round > 100 && self.is_settled() {
                return Ok(());
            }
        }
        match self.kind.members_change && self.is_unrecoverable() {
            true => Ok(()),
            false => Err("the cluster does not settle".to_owned()),
        }
    }

    /// Returns whether removed members may have left the cluster in a state that Raft cannot
    /// recover from. There are two cases.
    ///
    /// Without PreVote and CheckQuorum, removed members keep campaigning and raise the terms of
    /// learners above the leader's, after which those learners never respond to it.
    ///
    /// Or no member can win an election: every eligible candidate's log is behind those of too many
    /// voters in its configuration. A leader that is no longer a voter causes this if it steps down
    /// before the others have learned of that change and received its last entries.
    fn is_unrecoverable(&self) -> bool {
        let config = &self.members[0].config;
        if !config.pre_vote && !config.check_quorum {
            return true;
        }
        let nodes = || self.members.iter().filter_map(Member::node);
        nodes().all(|node| {
            let voters = &node.members().voters;
            let grants = |id| nodes().any(|n| n.id() == id && n.last_id() <= node.last_id());
            let result = voters.vote_result(|id| Some(grants(id)));
            !voters.contains(node.id()) || result == VoteResult::Lost
        })
    }

    /// Returns whether there is a leader and all its members have applied its whole log to the same
    /// state.
    fn is_settled(&self) -> bool {
        let nodes = || self.members.iter().filter_map(|m| Some((m, m.node()?)));
        let leader = nodes().filter(|(_, node)| node.role() == Role::Leader);
        let Some((member, leader)) = leader.max_by_key(|(_, node)| node.term()) else {
            return false;
        };
        let conf = leader.conf_state();
        nodes().filter(|(_, node)| conf.contains(node.id())).all(|(other, node)| {
            node.applied_index() == leader.last_index() && other.machine == member.machine
        })
    }

    fn run_until_idle(&mut self) -> CheckResult {
        loop {
            let mut is_done = self.messages.is_empty();
            for message in std::mem::take(&mut self.messages) {
                self.receive(message)?;
            }
            for at in 0..self.members.len() {
                while self.members[at].node().is_some() && self.work_once(at)? {
                    is_done = false;
                }
            }
            self.check()?;
            if is_done {
                return Ok(());
            }
        }
    }

    fn tick(&mut self, at: usize) -> CheckResult {
        if let Some(node) = self.members[at].node_mut() {
            node.tick();
        }
        Ok(())
    }

    /// Runs one unit of work on the member at `at`, or on the next member that has any.
    fn work(&mut self, at: usize) -> CheckResult {
        let count = self.members.len();
        for at in (at..at + count).map(|at| at % count) {
            if self.work_once(at)? {
                break;
            }
        }
        Ok(())
    }

    fn work_once(&mut self, at: usize) -> Result<bool, String> {
        let member = &mut self.members[at];
        let Outcome { messages, reads, worked } = member.work(&mut self.rng)?;
        for message in messages {
            if let Some(violation) = check_promise(&message, member.storage()) {
                return Err(format!("{violation}: {message}"));
            }
            self.messages.push(message);
        }
        for read in reads {
            let commit_at_request = self.reads.remove(&read.request);
            let is_linearizable = commit_at_request.is_none_or(|commit| read.index >= commit);
            let is_safe = member.config.read_only == ReadOnlyOption::Safe;
            if is_safe && !is_linearizable {
                return Err(format!("{read:?} is older than {commit_at_request:?}"));
            }
        }
        Ok(worked)
    }

    fn take_random_message(&mut self) -> Option<RaftMessage> {
        let count = self.messages.len() as u64;
        let at = self.rng.below(count) as usize;
        (count > 0).then(|| self.messages.swap_remove(at))
    }

    fn deliver_one(&mut self) -> CheckResult {
        match self.take_random_message() {
            Some(message) => self.receive(message),
            None => Ok(()),
        }
    }

    fn receive(&mut self, message: RaftMessage) -> CheckResult {
        if self.cut.contains_key(&(message.from, message.to)) {
            self.drop_message(&message);
            return Ok(());
        }
        let at = message.to as usize - 1;
        let Some(node) = self.members.get_mut(at).and_then(Member::node_mut) else {
            self.drop_message(&message);
            return Ok(());
        };
        let description = message.to_string();
        let from = message.from;
        let to = message.to;
        let kind = message.kind;
        // `step` rejects responses from removed members and dropped proposals; both are expected.
        let _ = node.step(message);
        if let Some(line) = node.halted() {
            return Err(format!("{line}, on {description}"));
        }
        // Report the snapshot as delivered. The receiver's response may be lost, and the leader
        // would then never send to it again.
        let sender = self.members[from as usize - 1].node_mut();
        if let Some(node) = sender.filter(|_| kind == MessageType::MsgSnap) {
            node.report_snapshot(to, true);
        }
        Ok(())
    }

    fn drop_one(&mut self) -> CheckResult {
        if let Some(message) = self.take_random_message() {
            self.drop_message(&message);
        }
        Ok(())
    }

    fn drop_message(&mut self, message: &RaftMessage) {
        let is_snapshot = message.kind == MessageType::MsgSnap;
        let is_noticed = is_snapshot || self.rng.chance(300_000);
        let sender = self.members.get_mut(message.from as usize - 1);
        let sender = sender.and_then(Member::node_mut);
        if let Some(node) = sender.filter(|_| is_noticed) {
            if is_snapshot {
                node.report_snapshot(message.to, false);
            }
            node.report_unreachable(message.to);
        }
    }

    fn duplicate_one(&mut self) -> CheckResult {
        if let Some(message) = self.take_random_message() {
            self.messages.push(message.clone());
            self.messages.push(message);
        }
        Ok(())
    }

    fn propose(&mut self, at: usize) -> CheckResult {
        let number = self.next_number;
        self.next_number += 1;
        if let Some(node) = self.members[at].node_mut() {
            let _ = node.propose(Command(number));
        }
        Ok(())
    }

    /// Proposes a random configuration change that is valid for the leader's current configuration.
    fn change_members(&mut self, at: usize) -> CheckResult {
        let rng = &mut self.rng;
        let Some(node) = self.members[at].node_mut() else {
            return Ok(());
        };
        if node.role() != Role::Leader || !self.kind.members_change {
            return Ok(());
        }
        if node.members().voters.is_joint() {
            let _ = node.propose_conf_change_v2(ConfChangeV2::default());
            return Ok(());
        }
        let mut random_change = || ConfChangeSingle {
            kind: [
                ConfChangeType::AddNode,
                ConfChangeType::AddNode,
                ConfChangeType::AddLearnerNode,
                ConfChangeType::RemoveNode,
            ][rng.below(4) as usize],
            node_id: 1 + rng.below(MEMBERS),
        };
        let changes: Vec<ConfChangeSingle> =
            [random_change(), random_change(), random_change()].into();
        let count = 1 + rng.below(3) as usize;
        let changes = &changes[..count];
        let mut voters = node.members().voters.incoming.clone();
        for change in changes {
            match change.kind {
                ConfChangeType::AddNode => _ = voters.0.insert(change.node_id),
                _ => _ = voters.0.remove(&change.node_id),
            }
        }
        if voters.is_empty() {
            return Ok(());
        }
        let _ = if count == 1 && rng.chance(500_000) {
            node.propose_conf_change(ConfChange { change: changes[0], context: None, id: 0 })
        } else {
            node.propose_conf_change_v2(ConfChangeV2 {
                transition: [
                    ConfChangeTransition::Auto,
                    ConfChangeTransition::JointImplicit,
                    ConfChangeTransition::JointExplicit,
                ][rng.below(3) as usize],
                changes: changes.to_vec(),
                context: None,
            })
        };
        Ok(())
    }

    fn read(&mut self, at: usize) -> CheckResult {
        let request = self.next_number;
        self.next_number += 1;
        let running = self.members.iter().filter_map(Member::node);
        let committed = running.map(|node| node.commit_index()).max().unwrap_or(0);
        if let Some(node) = self.members[at].node_mut() {
            self.reads.insert(request, committed);
            node.read_index(request);
        }
        Ok(())
    }

    fn transfer_leader(&mut self, at: usize) -> CheckResult {
        let to = 1 + self.rng.below(self.members.len() as u64);
        if let Some(node) = self.members[at].node_mut() {
            node.transfer_leader(to);
        }
        Ok(())
    }

    fn campaign(&mut self, at: usize) -> CheckResult {
        if let Some(node) = self.members[at].node_mut() {
            let _ = node.campaign();
        }
        Ok(())
    }

    /// Partitions a random subset of the members from the rest, in one or both directions.
    fn partition(&mut self) -> CheckResult {
        let part = self.rng.next_u64();
        let one_way = self.rng.chance(300_000);
        let ids = || 1..=self.members.len() as u64;
        for (from, to) in ids().flat_map(|from| ids().map(move |to| (from, to))) {
            let sides = (part >> from & 1, part >> to & 1);
            if sides == (0, 1) || (sides == (1, 0) && !one_way) {
                self.cut.add((from, to));
            }
        }
        Ok(())
    }

    fn forget_leader(&mut self, at: usize) -> CheckResult {
        if let Some(node) = self.members[at].node_mut() {
            node.forget_leader();
        }
        Ok(())
    }

    fn heal(&mut self) -> CheckResult {
        self.cut = Set::new();
        Ok(())
    }

    fn snapshot(&mut self, at: usize) -> CheckResult {
        self.members[at].snapshot(self.rng.below(5));
        Ok(())
    }

    fn stop(&mut self, at: usize) -> CheckResult {
        let loses_unsynced = self.rng.chance(500_000);
        if self.members[at].node().is_some() {
            self.members[at].stop(loses_unsynced);
        }
        Ok(())
    }

    fn start(&mut self, at: usize) -> CheckResult {
        let rng = Rng::new(self.rng.next_u64());
        self.members[at].start(rng);
        Ok(())
    }

    fn check(&mut self) -> CheckResult {
        let scope = Scope { depth: 20, leaders_store_first: !self.kind.is_async };
        let views: Vec<View<'_, Command>> = self
            .members
            .iter()
            .map(|member| match member.node() {
                Some(node) => View::running(node),
                None => View::stopped(member.id, member.storage()),
            })
            .collect();
        match check(&mut self.history, &views, scope).first() {
            Some(violation) => Err(violation.to_string()),
            None => Ok(()),
        }
    }
}

/// Prints each member's state and the messages in flight, for failure reports.
impl fmt::Display for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for member in &self.members {
            match member.node() {
                None => writeln!(f, "{}: stopped, {}", member.id, member.storage().hard_state())?,
                Some(node) => {
                    let state = node.hard_state();
                    let log = node.log_view();
                    let role = node.role();
                    let leader = node.leader();
                    let members = node.members();
                    writeln!(f, "{}: {role} {state} Lead:{leader} {members}", member.id)?;
                    writeln!(f, "  {log} last={:?}", node.last_id())?;
                    if role == Role::Leader {
                        for (id, progress) in node.progress() {
                            writeln!(f, "  {id}: {progress}")?;
                        }
                    }
                }
            }
        }
        writeln!(f, "cut: {:?}", self.cut)?;
        self.messages.iter().try_for_each(|message| writeln!(f, "{message}"))
    }
}
