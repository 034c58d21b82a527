//! One run's members, the messages in flight between them, and the random events that drive them.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use orrery::etcd::raft::invariants::{History, Scope, View, check, check_promise};
use orrery::etcd::raft::{
    ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState,
    Config, EntryId, MessageType, ReadOnlyOption, Role, Snapshot, Storage, VoteResult,
};
use orrery::sim::{Rng, Set};

use super::Kind;
use super::member::{Command, Machine, Mail, Member, Outcome};
use super::setup::draw_config;

/// Maximum number of members.
const MEMBERS: u64 = 6;

/// Maximum number of fault-free rounds in which the cluster must commit a new entry.
const ROUNDS_TO_SETTLE: u64 = 400;

/// A random event. It receives the index of a member, which cluster-wide events ignore; `EVENTS`
/// gives each a weight.
type Event = fn(&mut Cluster, usize) -> Step;

const EVENTS: &[(u64, Event)] = &[
    (80, |cluster, at| cluster.tick(at)),
    (380, |cluster, at| cluster.work(at)),
    (390, |cluster, _| cluster.deliver_one()),
    (20, |cluster, _| cluster.lose_one()),
    (5, |cluster, _| cluster.double_one()),
    (55, |cluster, at| cluster.propose(at)),
    (15, |cluster, at| cluster.change_members(at)),
    (10, |cluster, at| cluster.read(at)),
    (7, |cluster, at| cluster.hand_over(at)),
    (5, |cluster, at| cluster.forget_leader(at)),
    (5, |cluster, at| cluster.stand(at)),
    (3, |cluster, _| cluster.cut_some()),
    (8, |cluster, _| cluster.heal()),
    (3, |cluster, at| cluster.stop(at)),
    (9, |cluster, at| cluster.start(at)),
    (5, |cluster, at| cluster.snapshot(at)),
];

pub struct Cluster {
    kind: Kind,
    rng: Rng,
    members: Vec<Member>,
    mail: Vec<Mail>,
    /// The (sender, receiver) pairs whose messages are dropped.
    cut: Set<(u64, u64)>,
    history: History,
    /// The highest commit index at the start of each pending read, by request ID.
    reads: BTreeMap<u64, u64>,
    next_number: u64,
}

pub type Step = Result<(), String>;

impl Cluster {
    pub fn new(kind: Kind, mut rng: Rng) -> Self {
        let founders = [1, 2, 3, 3, 5][rng.below(5) as usize];
        let founding = Arc::new(Snapshot {
            last: EntryId { term: 1, index: 1 },
            conf_state: ConfState::of_voters(1..=founders),
            data: Machine { hash: 0, index: 1 },
        });
        let config = draw_config(kind, &mut rng);
        let count = if kind.members_change { MEMBERS } else { founders };
        let members = (1..=count).map(|id| {
            let storage = match id <= founders {
                true => Storage::from_snapshot(Arc::clone(&founding)),
                false => Storage::new(),
            };
            let own = rng.split(&format!("member {id}"));
            Member::new(Config { id, ..config }, storage, own)
        });
        Self {
            kind,
            members: members.collect(),
            rng,
            mail: Vec::new(),
            cut: Set::new(),
            history: History::new(),
            reads: BTreeMap::new(),
            next_number: 1,
        }
    }

    /// Runs one random event and checks all invariants.
    pub fn random_step(&mut self) -> Step {
        let at = self.rng.below(self.members.len() as u64) as usize;
        let total = EVENTS.iter().map(|(weight, _)| weight).sum();
        let mut drawn = self.rng.below(total);
        for (weight, happen) in EVENTS {
            if drawn < *weight {
                happen(self, at)?;
                break;
            }
            drawn -= weight;
        }
        self.check()
    }

    /// Heals all faults and waits for the cluster to commit a new entry.
    pub fn settle(&mut self) -> Step {
        self.heal()?;
        (0..self.members.len()).try_for_each(|at| self.start(at))?;
        for round in 0..ROUNDS_TO_SETTLE {
            (0..self.members.len()).try_for_each(|at| self.tick(at))?;
            self.exhaust()?;
            if round % 40 == 39 {
                (0..self.members.len()).try_for_each(|at| self.propose(at))?;
                self.exhaust()?;
            }
            if round > 100 && self.is_settled() {
                return Ok(());
            }
        }
        match self.kind.members_change && self.is_beyond_help() {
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
    fn is_beyond_help(&self) -> bool {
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

    fn exhaust(&mut self) -> Step {
        loop {
            let mut is_done = self.mail.is_empty();
            for message in std::mem::take(&mut self.mail) {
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

    fn tick(&mut self, at: usize) -> Step {
        if let Some(node) = self.members[at].node_mut() {
            node.tick();
        }
        Ok(())
    }

    /// Runs one unit of work on the member at `at`, or on the next member that has any.
    fn work(&mut self, at: usize) -> Step {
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
        let Outcome { mail, reads, worked } = member.work(&mut self.rng)?;
        for message in mail {
            if let Some(violation) = check_promise(&message, member.storage()) {
                return Err(format!("{violation}: {message}"));
            }
            self.mail.push(message);
        }
        for read in reads {
            let asked = self.reads.remove(&read.request);
            let is_linear = asked.is_none_or(|commit| read.index >= commit);
            let is_safe = member.config.read_only == ReadOnlyOption::Safe;
            if is_safe && !is_linear {
                return Err(format!("{read:?} is older than {asked:?}"));
            }
        }
        Ok(worked)
    }

    fn take_mail(&mut self) -> Option<Mail> {
        let count = self.mail.len() as u64;
        let at = self.rng.below(count) as usize;
        (count > 0).then(|| self.mail.swap_remove(at))
    }

    fn deliver_one(&mut self) -> Step {
        match self.take_mail() {
            Some(message) => self.receive(message),
            None => Ok(()),
        }
    }

    fn receive(&mut self, message: Mail) -> Step {
        if self.cut.contains_key(&(message.from, message.to)) {
            self.lose(&message);
            return Ok(());
        }
        let at = message.to as usize - 1;
        let Some(node) = self.members.get_mut(at).and_then(Member::node_mut) else {
            self.lose(&message);
            return Ok(());
        };
        let shown = message.to_string();
        let (from, to, kind) = (message.from, message.to, message.kind);
        // `step` rejects responses from removed members and dropped proposals; both are expected.
        let _ = node.step(message);
        if let Some(line) = node.halted() {
            return Err(format!("{line}, on {shown}"));
        }
        // Report the snapshot as delivered. The receiver's response may be lost, and the leader
        // would then never send to it again.
        let sender = self.members[from as usize - 1].node_mut();
        if let Some(node) = sender.filter(|_| kind == MessageType::MsgSnap) {
            node.report_snapshot(to, true);
        }
        Ok(())
    }

    fn lose_one(&mut self) -> Step {
        if let Some(message) = self.take_mail() {
            self.lose(&message);
        }
        Ok(())
    }

    fn lose(&mut self, message: &Mail) {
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

    fn double_one(&mut self) -> Step {
        if let Some(message) = self.take_mail() {
            self.mail.push(message.clone());
            self.mail.push(message);
        }
        Ok(())
    }

    fn propose(&mut self, at: usize) -> Step {
        let number = self.next_number;
        self.next_number += 1;
        if let Some(node) = self.members[at].node_mut() {
            let _ = node.propose(Command(number));
        }
        Ok(())
    }

    /// Proposes a random configuration change that is valid for the leader's current configuration.
    fn change_members(&mut self, at: usize) -> Step {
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
        let mut draw = || ConfChangeSingle {
            kind: [
                ConfChangeType::AddNode,
                ConfChangeType::AddNode,
                ConfChangeType::AddLearnerNode,
                ConfChangeType::RemoveNode,
            ][rng.below(4) as usize],
            node_id: 1 + rng.below(MEMBERS),
        };
        let changes: Vec<ConfChangeSingle> = [draw(), draw(), draw()].into();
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

    fn read(&mut self, at: usize) -> Step {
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

    fn hand_over(&mut self, at: usize) -> Step {
        let to = 1 + self.rng.below(self.members.len() as u64);
        if let Some(node) = self.members[at].node_mut() {
            node.transfer_leader(to);
        }
        Ok(())
    }

    fn stand(&mut self, at: usize) -> Step {
        if let Some(node) = self.members[at].node_mut() {
            let _ = node.campaign();
        }
        Ok(())
    }

    /// Partitions a random subset of the members from the rest, in one or both directions.
    fn cut_some(&mut self) -> Step {
        let (part, one_way) = (self.rng.next_u64(), self.rng.chance(300_000));
        let ids = || 1..=self.members.len() as u64;
        for (from, to) in ids().flat_map(|from| ids().map(move |to| (from, to))) {
            let sides = (part >> from & 1, part >> to & 1);
            if sides == (0, 1) || (sides == (1, 0) && !one_way) {
                self.cut.add((from, to));
            }
        }
        Ok(())
    }

    fn forget_leader(&mut self, at: usize) -> Step {
        if let Some(node) = self.members[at].node_mut() {
            node.forget_leader();
        }
        Ok(())
    }

    fn heal(&mut self) -> Step {
        self.cut = Set::new();
        Ok(())
    }

    fn snapshot(&mut self, at: usize) -> Step {
        self.members[at].snapshot(self.rng.below(5));
        Ok(())
    }

    fn stop(&mut self, at: usize) -> Step {
        let loses_unsynced = self.rng.chance(500_000);
        if self.members[at].node().is_some() {
            self.members[at].stop(loses_unsynced);
        }
        Ok(())
    }

    fn start(&mut self, at: usize) -> Step {
        let rng = Rng::new(self.rng.next_u64());
        self.members[at].start(rng);
        Ok(())
    }

    fn check(&mut self) -> Step {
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
                    let (state, log) = (node.hard_state(), node.log_view());
                    let (role, leader, members) = (node.role(), node.leader(), node.members());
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
        self.mail.iter().try_for_each(|message| writeln!(f, "{message}"))
    }
}
