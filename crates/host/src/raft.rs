//! The Raft sandbox view, computed from the etcd members.
//!
//! The view is costly, so it is computed only while open. Every update checks Raft's safety
//! invariants against running members and the stored state of stopped ones.

use std::sync::Arc;

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_apiserver::Stored;
use orrery_cluster::{BranchId, Cluster, Command, Given, Session, Style, Tuning};
use orrery_etcd::mvcc::Op;
use orrery_etcd::raft::invariants::{self, History, Rule, Scope, View};
use orrery_etcd::raft::{Entry, EntryId, Payload as EntryPayload, Role};
use orrery_etcd::{self as etcd, Disk, Member, Proposal};
use orrery_network::Action;
use orrery_sim::{HostId, VecMap, VecSet};
use orrery_timeline::Moment;
use orrery_view::clock::Speed;
use orrery_view::raft::{
    Cables, Known, Lamp, LogCell, LogEdges, RaftMember, RaftMessage, RaftView, Timing, Troupe,
};

use super::crossings::Crossings;
use super::names::{resource_of, stored_at};
use super::nodes;
use super::sayings::Sayings;

/// Number of log entries shown.
const WINDOW: u64 = 12;
/// Number of trailing log entries compared in each invariant check.
const DEPTH: u64 = 64;

/// Cache key for a member's log cells: the window, the last entry (which identifies all earlier
/// ones) and the applied index.
type CellsKey = ((u64, u64), EntryId, u64);

/// Sandbox state kept between updates.
#[derive(Default)]
pub struct Bench {
    /// True while the Raft view is open.
    pub open: bool,
    /// True if stepping by message skips heartbeats.
    pub folds: bool,
    /// Member states observed since time last moved backward.
    history: History,
    seen: Moment,
    /// Number of snapshot restores. Each starts a new cluster, which invalidates `history`.
    founded: usize,
    branch: BranchId,
    /// Member fingerprints at the last invariant check; the check is skipped until they change.
    checked: Vec<[u64; 8]>,
    sayings: Sayings,
    crossings: Crossings,
    /// Cached log cells, by member index.
    cells: VecMap<u8, (CellsKey, Arc<[LogCell]>)>,
    broken: VecSet<Lamp>,
}

impl Bench {
    /// Returns the current view. `running` is the playback speed, or `None` while paused.
    pub fn look(&mut self, session: &Session, running: Option<Speed>) -> RaftView {
        let cluster = session.cluster();
        self.check(session);
        let views = cluster.raft_views();
        let leader = leader(cluster);
        let last = views.iter().map(|view| view.last().index).max().unwrap_or(0);
        let window = (last.saturating_sub(WINDOW - 1).max(1), last);
        let members = 0..seats(cluster);
        let members: Vec<_> = members.map(|at| self.member(cluster, at, leader, window)).collect();
        let seated = |message: &RaftMessage| message.from.max(message.to) < members.len();
        let messages = match running {
            Some(speed) => self.crossings.running(cluster, session.timeline(), speed),
            None => self.crossings.held(cluster),
        };
        RaftView {
            messages: messages.into_iter().filter(seated).collect(),
            voters: voters(cluster, leader),
            members,
            window,
            cuts: cuts(cluster),
            cables: cables(cluster),
            troupe: match cluster.config().style {
                Style::Etcd => Troupe::Alone(cluster.config().founders()),
                _ => Troupe::Cluster,
            },
            timing: timing(cluster),
            folds: self.folds,
            lamps: Lamp::ALL.map(|lamp| (lamp, !self.broken.contains(&lamp))).to_vec(),
            said: self.sayings.look(cluster, session.timeline()),
        }
    }

    /// Resets the state for a new session, keeping the view settings.
    pub fn forget(&mut self) {
        *self = Self { open: self.open, folds: self.folds, ..Self::default() };
    }

    /// Checks the safety invariants. A rewind, restore or branch switch discards earlier
    /// observations.
    fn check(&mut self, session: &Session) {
        let cluster = session.cluster();
        let now = cluster.moment();
        let restored = |given: &&Given| matches!(*given.command, Command::Restore { .. });
        let founded = session.done().iter().filter(restored).count();
        let branch = session.active();
        if now < self.seen || (founded, branch) != (self.founded, self.branch) {
            self.forget();
        }
        (self.seen, self.founded, self.branch) = (now, founded, branch);
        // A bootstrapping member treats its initial entries as committed before any member has
        // stored them.
        let views = cluster.raft_views();
        let founded = views.iter().filter(|view| view.storage().last_index() > 0).count();
        if founded < usize::from(cluster.config().founders()) {
            return;
        }
        let standing = views.iter().map(standing).collect::<Vec<_>>();
        if self.checked == standing {
            return;
        }
        self.checked = standing;
        // Members send new entries while still persisting them.
        let scope = Scope { depth: DEPTH, leaders_store_first: false };
        let found = invariants::check(&mut self.history, &views, scope);
        self.broken.extend(found.into_iter().map(|violation| lamp_of(violation.rule)));
    }

    fn member(
        &mut self,
        cluster: &Cluster,
        at: u8,
        leader: Option<&Member<Stored>>,
        window: (u64, u64),
    ) -> RaftMember {
        let name = cluster.places().name(cluster.places().master(at)).clone();
        let Some(member) = cluster.etcd(at) else {
            return stopped(cluster, at, leader, name, window);
        };
        let node = member.node();
        let leads = node.role() == Role::Leader;
        let timer = node.election_elapsed() * 100 / node.randomized_election_timeout().max(1);
        let stands = matches!(node.role(), Role::Candidate | Role::PreCandidate);
        let votes = node.votes().filter(|_| stands);
        let known = leader.filter(|leader| leader.node().id() != node.id());
        let known = known
            .and_then(|leader| leader.node().progress().find(|(other, _)| *other == node.id()))
            .map(|(_, progress)| Known { matched: progress.matched, next: progress.next });
        let last = EntryId {
            term: node.term_at(node.last_index()).unwrap_or(0),
            index: node.last_index(),
        };
        let cell = |entry| cell(entry, member.revision_of(entry.index));
        let read = || node.entries(window.0, window.1 + 1).map(cell).collect();
        let cells = self.cells_of(at, (window, last, node.applied_index()), read);
        RaftMember {
            name,
            runs: true,
            paused: member.is_paused(),
            role: nodes::role(node.role()),
            is_learner: node.members().learners.contains(&node.id()),
            belongs: leader.is_none_or(|leader| leader.state().membership.get(node.id()).is_some()),
            term: node.term(),
            vote: (node.vote() != 0).then(|| name_of(cluster, node.vote())),
            votes: votes.map(|(id, granted)| (name_of(cluster, id), granted)).collect(),
            timer_percent: (!leads).then_some(timer.min(100) as u8),
            busy: member.phases(),
            log: LogEdges {
                last: node.last_index(),
                durable: node.stable_index(),
                committed: node.commit_index(),
                applied: node.applied_index(),
            },
            known,
            cells,
        }
    }

    /// Returns a member's log cells, calling `read` only if `key` has changed.
    fn cells_of(
        &mut self,
        at: u8,
        key: CellsKey,
        read: impl FnOnce() -> Arc<[LogCell]>,
    ) -> Arc<[LogCell]> {
        match self.cells.get(&at) {
            Some((known, cells)) if *known == key => cells.clone(),
            _ => {
                let cells = read();
                self.cells.insert(at, (key, cells.clone()));
                cells
            }
        }
    }
}

/// Returns a fingerprint of the member state that the invariants depend on.
fn standing(view: &View<'_, Proposal<Stored>>) -> [u64; 8] {
    let (storage, state) = (view.storage(), view.storage().hard_state());
    let Some(node) = view.node() else {
        return [state.term, state.commit, storage.last_index(), state.vote, 0, 0, 0, 0];
    };
    let known = node.progress().map(|(_, progress)| progress.matched + progress.next);
    [
        node.term(),
        node.commit_index(),
        storage.last_index(),
        node.vote(),
        node.role() as u64 + 1,
        node.last_index(),
        node.applied_index(),
        known.fold(node.stable_index(), u64::wrapping_add),
    ]
}

const fn lamp_of(rule: Rule) -> Lamp {
    match rule {
        Rule::ElectionSafety | Rule::LeaderHasOwnTerm => Lamp::OneLeader,
        Rule::VoteIsKept | Rule::TermRises => Lamp::OneVote,
        Rule::LogMatching | Rule::LogInv | Rule::MatchBelowNext => Lamp::LogsMatch,
        Rule::LeaderCompleteness | Rule::MoreUpToDateCorrect | Rule::CommitsOwnTerm => {
            Lamp::LeaderComplete
        }
        Rule::StateMachineSafety | Rule::LeaderAppendOnly | Rule::CommitRises => {
            Lamp::CommittedStays
        }
        Rule::QuorumLog | Rule::CommittedIsDurable | Rule::LogLimits | Rule::PromiseIsStored => {
            Lamp::OnQuorumDisks
        }
    }
}

/// Returns the number of member slots: up to the last master that has or had an etcd member.
fn seats(cluster: &Cluster) -> u8 {
    let is_used = |at: &u8| cluster.etcd(*at).is_some() || cluster.etcd_disk(*at).is_some();
    let last = (0..cluster.places().masters()).rev().find(is_used).map_or(0, |at| at + 1);
    last.max(cluster.config().founders())
}

/// Returns the number of voters according to the leader, or else to any running member.
fn voters(cluster: &Cluster, leader: Option<&Member<Stored>>) -> usize {
    let running = || (0..cluster.places().masters()).find_map(|at| cluster.etcd(at));
    match leader.or_else(running) {
        Some(member) => member.state().membership.voters().count(),
        None => cluster.config().founders().into(),
    }
}

fn timing(cluster: &Cluster) -> Timing {
    let Tuning { heartbeat_ms, election_ms, spread_ms, .. } = cluster.tuning();
    Timing { heartbeat_ms, election_ms, spread_ms }
}

/// Returns the leader; if several members claim the role, the one with the highest term.
fn leader(cluster: &Cluster) -> Option<&Member<Stored>> {
    let members = (0..cluster.places().masters()).filter_map(|at| cluster.etcd(at));
    let leaders = members.filter(|member| member.node().role() == Role::Leader);
    leaders.max_by_key(|member| member.node().term())
}

/// Returns the host name of the member with `id`, or the id in hex.
fn name_of(cluster: &Cluster, id: u64) -> SmolStr {
    let is_it = |at: &u8| match cluster.etcd(*at) {
        Some(member) => member.node().id() == id,
        None => cluster.etcd_disk(*at).is_some_and(|disk| disk.id() == id),
    };
    let at = (0..cluster.places().masters()).find(is_it);
    let name = |at| cluster.places().name(cluster.places().master(at)).clone();
    at.map_or_else(|| format_smolstr!("{id:x}"), name)
}

/// Returns the view of a stopped member, from its stored state.
fn stopped(
    cluster: &Cluster,
    at: u8,
    leader: Option<&Member<Stored>>,
    name: SmolStr,
    window: (u64, u64),
) -> RaftMember {
    let id = cluster.etcd_disk(at).map_or(0, Disk::id);
    let storage = cluster.etcd_disk(at).map(Disk::storage);
    let last = storage.map_or(0, |storage| storage.last_index());
    let commit = storage.map_or(0, |storage| storage.hard_state().commit);
    let entries = storage.into_iter().flat_map(|storage| storage.range(window.0..window.1 + 1));
    RaftMember {
        name,
        runs: false,
        paused: false,
        role: nodes::role(Role::Follower),
        is_learner: false,
        belongs: leader.is_none_or(|leader| leader.state().membership.get(id).is_some()),
        term: storage.map_or(0, |storage| storage.hard_state().term),
        vote: None,
        votes: Vec::new(),
        timer_percent: None,
        busy: (false, false),
        log: LogEdges { last, durable: last, committed: commit, applied: commit },
        known: None,
        cells: entries.map(|entry| cell(entry, None)).collect(),
    }
}

/// Returns the view of a log entry. `revision` is the revision it produced, if known.
fn cell(entry: &Entry<Proposal<Stored>>, revision: Option<u64>) -> LogCell {
    let (label, tells) = match &entry.payload {
        EntryPayload::Empty => ("no-op".into(), "the first entry of a term".into()),
        EntryPayload::Data(proposal) => told(proposal.command()),
        EntryPayload::ConfChange(_) | EntryPayload::ConfChangeV2(_) => {
            ("member".into(), "membership change".into())
        }
    };
    let tells = match revision {
        Some(revision) => format_smolstr!("{tells} rv {revision}"),
        None => tells,
    };
    LogCell { index: entry.index, term: entry.term, label, tells }
}

/// Returns a short label and a one-line description of an etcd command.
fn told(command: &etcd::Command<Stored>) -> (SmolStr, SmolStr) {
    let about = |verb: &str, key: &str| (cut(&kind_word(key)), format_smolstr!("{verb} {key}"));
    match command {
        etcd::Command::Txn(txn) => match txn.success.first() {
            Some(Op::Put { key, .. }) => about("put", key),
            Some(Op::Delete { range, .. }) => about("delete", &range.start),
            _ => ("txn".into(), "a transaction that writes nothing".into()),
        },
        etcd::Command::Compact(revision) => {
            ("compact".into(), format_smolstr!("compact up to revision {revision}"))
        }
        etcd::Command::LeaseGrant { ttl_secs, .. } => {
            ("grant".into(), format_smolstr!("grant a lease of {ttl_secs} s"))
        }
        etcd::Command::LeaseRevoke { .. } => ("revoke".into(), "revoke a lease".into()),
        etcd::Command::Alarm(_) => ("alarm".into(), "raise an alarm".into()),
        etcd::Command::Disarm(_) => ("disarm".into(), "disarm alarms".into()),
        etcd::Command::Publish { name, .. } => {
            ("name".into(), format_smolstr!("member {name} publishes its attributes"))
        }
        etcd::Command::Member(_) => ("member".into(), "membership change".into()),
    }
}

/// Truncates a label to fit a log cell.
fn cut(word: &str) -> SmolStr {
    const LETTERS_MAX: usize = 6;
    match word.char_indices().nth(LETTERS_MAX) {
        None => word.into(),
        Some(_) => word.chars().take(LETTERS_MAX - 1).chain(['…']).collect(),
    }
}

/// Returns a short name for the kind of object at `key`.
fn kind_word(key: &str) -> SmolStr {
    const LETTERS_MAX: usize = 6;
    let Some(id) = stored_at(key) else {
        return key.rsplit('/').next().unwrap_or_default().to_smolstr();
    };
    let short = resource_of(&id.kind).and_then(|r| r.info().short_names.first().copied());
    match (id.kind.len() <= LETTERS_MAX, short) {
        (false, Some(short)) => short.into(),
        _ => id.kind.to_ascii_lowercase().into(),
    }
}

/// Returns the blocked directions between members, as `(from, to)` indexes.
fn cuts(cluster: &Cluster) -> Vec<(usize, usize)> {
    let seats = u16::from(seats(cluster));
    let ways = cluster.places().master_pairs().flat_map(|(a, b)| [(a, b), (b, a)]);
    let cut =
        ways.filter(|(from, to)| from.0.max(to.0) < seats && !cluster.network().passes(*from, *to));
    cut.map(|(from, to)| (usize::from(from.0), usize::from(to.0))).collect()
}

/// Returns whether the link between two hosts is blocked in either direction.
pub fn is_cut(cluster: &Cluster, a: HostId, b: HostId) -> bool {
    let network = cluster.network();
    !network.passes(a, b) || !network.passes(b, a)
}

/// Returns the worst delay, jitter and loss over the uncut links between masters.
fn cables(cluster: &Cluster) -> Cables {
    let mut worst = Cables::default();
    for (a, b) in cluster.places().master_pairs().filter(|(a, b)| !is_cut(cluster, *a, *b)) {
        let mut own = Cables::default();
        let rules = cluster.network().rules().iter().map(|(_, rule)| rule);
        for rule in rules.filter(|rule| rule.ends.covers(a, b)) {
            match rule.action {
                Action::Cut => {}
                Action::Lose { per_million } => own.loss_percent += per_million / 10_000,
                Action::Delay { by, jitter } => {
                    own.delay_ms += by.as_millis() as u64;
                    own.jitter_ms += jitter.as_millis() as u64;
                }
            }
        }
        worst.delay_ms = worst.delay_ms.max(own.delay_ms);
        worst.jitter_ms = worst.jitter_ms.max(own.jitter_ms);
        worst.loss_percent = worst.loss_percent.max(own.loss_percent);
    }
    worst
}

#[cfg(test)]
#[path = "raft_tests.rs"]
mod tests;
