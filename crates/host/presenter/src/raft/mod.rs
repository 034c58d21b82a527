//! The Raft sandbox view, computed from the etcd members.
//!
//! The view is costly, so it is computed only while open. When the members have changed, an update
//! checks Raft's safety invariants against running members and the stored state of stopped ones.

pub(crate) mod actions;
mod etcd_log;
pub(crate) mod log;
pub(crate) mod manual;
pub(crate) mod messages;
pub(crate) mod playback;
pub(crate) mod sandbox;
pub(crate) mod steps;
mod timers;
mod writes;

use std::sync::Arc;

use smol_str::{SmolStr, format_smolstr};

use orrery_apiserver::Stored;
use orrery_cluster::{BranchId, Cluster, Command, IssuedCommand, Session, Style, Tuning};
use orrery_etcd::raft::invariants::{self, History, Rule, Scope, View};
use orrery_etcd::raft::{EntryId, Role};
use orrery_etcd::{Disk, Member, Proposal};
use orrery_network::Action;
use orrery_sim::{Duration, HostId, VecMap, VecSet};
use orrery_timeline::Moment;
use orrery_view::clock::StepSize;
use orrery_view::raft::{
    CLIENT, Cables, FollowerProgress, LogCell, LogColumn, LogEdges, RaftMember, RaftMessage,
    RaftView, SafetyInvariant, SandboxMembers, Timing,
};

use crate::context::Context;
use crate::map::nodes;
use crate::stepping::Skip;
use crate::work::Work;
use etcd_log::EtcdLogTail;
use log::{cell, startup_end};
use messages::{RaftAnimations, client_member, client_messages, last_arrival};

/// Number of log entries shown.
const WINDOW: u64 = 12;
/// Number of trailing log entries compared in each invariant check.
const DEPTH: u64 = 64;
/// The time after which the start-up entries are folded.
const STARTUP: Duration = Duration::from_secs(4);

/// Cache key for a member's log cells: the window, the last entry (which identifies all earlier
/// ones), the applied index, and the first cell's revision, which a restart can forget.
type CellsKey = ((u64, u64), EntryId, u64, Option<u64>);

/// The page's settings of the Raft view.
#[derive(Clone, Copy, Default)]
pub(crate) struct RaftSettings {
    pub is_open: bool,
    /// True if stepping by message skips heartbeats.
    pub skips_heartbeats: bool,
    /// True if stepping by message stops at heartbeats that only repeat until a timeout.
    pub shows_repeats: bool,
    /// True if Play advances by captioned steps.
    pub plays_by_steps: bool,
}

impl RaftSettings {
    /// Returns the events that a step of `step_size` passes over.
    pub(crate) fn skipped_events(self, step_size: StepSize, has_lesson: bool) -> Option<Skip> {
        match step_size {
            StepSize::Phase => Some(Skip::Messages),
            StepSize::Message if !self.is_open => Some(Skip::Timers),
            StepSize::Message if self.skips_heartbeats => Some(Skip::Heartbeats),
            // A lesson hides the setting, so it shows everything.
            StepSize::Message if self.shows_repeats || has_lesson => Some(Skip::OutsideRaft),
            StepSize::Message => Some(Skip::Repeats),
            _ => None,
        }
    }
}

/// What the view keeps of a session between updates.
#[derive(Default)]
pub(crate) struct RaftState {
    /// Member states observed since the last rewind, restore or branch switch.
    history: History,
    last_moment: Moment,
    /// Number of snapshot restores. Each starts a new cluster, which invalidates `history`.
    restores: usize,
    branch: BranchId,
    /// Member fingerprints at the last invariant check; the check is skipped until they change.
    checked: Vec<[u64; 8]>,
    etcd_log: EtcdLogTail,
    animations: RaftAnimations,
    /// Cached log cells, by member index.
    cells: VecMap<u8, (CellsKey, Arc<[LogCell]>)>,
    /// The columns of a cluster's log, and the last entry from which they were read.
    columns: (EntryId, Vec<LogColumn>),
    violated: VecSet<SafetyInvariant>,
}

impl RaftState {
    /// Returns the current view.
    pub(crate) fn update(
        &mut self,
        cx: Context<'_>,
        settings: RaftSettings,
        has_lesson: bool,
    ) -> RaftView {
        let session = cx.session;
        let running = (cx.work == Work::Play).then_some(cx.speed);
        let cluster = session.cluster();
        self.check(session);
        let views = cluster.raft_views();
        let leader = leader(cluster);
        let last = views.iter().map(|view| view.last().index).max().unwrap_or(0);
        self.fold(cluster, leader);
        let first =
            self.columns.1.first().map_or(last.saturating_sub(WINDOW - 1).max(1), |it| it.first);
        let window = (first, last);
        let members = 0..member_slots(cluster);
        let members: Vec<_> = members.map(|at| self.member(cluster, at, leader, window)).collect();
        let messages = match running {
            Some(speed) => self.animations.while_playing(session, speed),
            None => self.animations.while_paused(cluster),
        };
        let paused = running.is_none().then_some(session);
        let is_drawn = |it: &RaftMessage| {
            [it.from, it.to].iter().all(|at| *at < members.len() || *at == CLIENT)
        };
        let of_client = paused.into_iter().flat_map(client_messages);
        // Whoever watches the start-up itself needs its entries.
        let is_starting = cluster.now().since(cluster.config().start) < STARTUP;
        let timing = timing(cluster);
        let has_timers = has_lesson && cluster.config().style == Style::Etcd;
        let timed = (0..member_slots(cluster)).filter(|_| has_timers);
        RaftView {
            timers: timed
                .filter_map(|at| timers::trace(session, at, timing.heartbeat_ms))
                .collect(),
            client_member: client_member(session).filter(|at| *at < members.len()),
            client_messages: of_client.filter(is_drawn).collect(),
            arrived: paused.and_then(last_arrival).filter(is_drawn),
            messages: messages.into_iter().filter(is_drawn).collect(),
            voters: voters(cluster, leader),
            manual: manual::view(cluster),
            members,
            window,
            startup: if is_starting { 0 } else { startup_end(cluster) },
            cuts: cuts(cluster),
            cables: worst_link_quality(cluster),
            troupe: match cluster.config().style {
                Style::Etcd => SandboxMembers::Alone(cluster.config().founders()),
                _ => SandboxMembers::Cluster,
            },
            timing,
            folds: settings.skips_heartbeats,
            lamps: SafetyInvariant::ALL.map(|lamp| (lamp, !self.violated.contains(&lamp))).to_vec(),
            writes: writes::list(cluster),
            shows_repeats: settings.shows_repeats,
            said: self.etcd_log.update(session),
            columns: self.columns.1.clone(),
        }
    }

    /// Folds the routine entries of a Kubernetes cluster's log: the leader's, or else the longest.
    fn fold(&mut self, cluster: &Cluster, leader: Option<&Member<Stored>>) {
        let longest = || running_members(cluster).max_by_key(|it| it.node().last_index());
        let member = leader.or_else(longest).filter(|_| cluster.config().style != Style::Etcd);
        let Some(node) = member.map(Member::node) else { return };
        let index = node.last_index();
        let last = EntryId { term: node.term_at(index).unwrap_or(0), index };
        if self.columns.0 != last {
            self.columns = (last, log::columns(node));
            self.cells = VecMap::new();
        }
    }

    /// Checks the safety invariants. A rewind, restore or branch switch discards earlier
    /// observations.
    fn check(&mut self, session: &Session) {
        let cluster = session.cluster();
        let now = cluster.moment();
        let restored = |given: &&IssuedCommand| matches!(*given.command, Command::Restore { .. });
        let count = session.done().iter().filter(restored).count();
        let branch = session.active();
        if now < self.last_moment || (count, branch) != (self.restores, self.branch) {
            *self = Self::default();
        }
        (self.last_moment, self.restores, self.branch) = (now, count, branch);
        // A bootstrapping member treats its initial entries as committed before any member has
        // stored them.
        let views = cluster.raft_views();
        let count = views.iter().filter(|view| view.storage().last_index() > 0).count();
        if count < usize::from(cluster.config().founders()) {
            return;
        }
        let fingerprints = views.iter().map(fingerprint).collect::<Vec<_>>();
        if self.checked == fingerprints {
            return;
        }
        self.checked = fingerprints;
        // Members send new entries while still persisting them.
        let scope = Scope { depth: DEPTH, leaders_store_first: false };
        let found = invariants::check(&mut self.history, &views, scope);
        self.violated.extend(found.into_iter().map(|violation| indicator_of(violation.rule)));
    }

    /// Returns the cells of a log with these entries, which have produced these revisions.
    fn cells<'a>(
        &self,
        window: (u64, u64),
        entry: &dyn Fn(u64) -> Option<&'a orrery_etcd::raft::Entry<Proposal<Stored>>>,
        revision: &dyn Fn(u64) -> Option<u64>,
    ) -> Arc<[LogCell]> {
        let of_column =
            |it: &LogColumn| Some(log::column_cell(entry(it.first)?, *it, revision(it.first)));
        match &self.columns.1[..] {
            [] => (window.0..=window.1)
                .filter_map(|it| Some(cell(entry(it)?, revision(it))))
                .collect(),
            columns => columns.iter().filter_map(of_column).collect(),
        }
    }

    fn member(
        &mut self,
        cluster: &Cluster,
        at: u8,
        leader: Option<&Member<Stored>>,
        window: (u64, u64),
    ) -> RaftMember {
        let name = cluster.topology().name(cluster.topology().master(at)).clone();
        let Some(member) = cluster.etcd(at) else {
            let cells = cluster
                .etcd_disk(at)
                .map(|disk| self.cells(window, &|it| disk.storage().entry(it), &|_| None));
            return RaftMember {
                cells: cells.unwrap_or_default(),
                ..stopped_member(cluster, at, leader, name)
            };
        };
        let node = member.node();
        let is_campaigning = matches!(node.role(), Role::Candidate | Role::PreCandidate);
        let votes = node.votes().filter(|_| is_campaigning);
        let peer_progress = leader.filter(|leader| leader.node().id() != node.id());
        let peer_progress = peer_progress
            .and_then(|leader| leader.node().progress().find(|(other, _)| *other == node.id()))
            .map(|(_, progress)| FollowerProgress {
                matched: progress.matched,
                next: progress.next,
            });
        let last = EntryId {
            term: node.term_at(node.last_index()).unwrap_or(0),
            index: node.last_index(),
        };
        let read =
            || self.cells(window, &|index| node.entry(index), &|index| member.revision_of(index));
        let key = (window, last, member.state().applied, member.revision_of(window.0));
        let known = self.cells.get(&at).filter(|(known, _)| *known == key);
        let cells: Arc<[LogCell]> = known.map_or_else(read, |(_, cells)| cells.clone());
        self.cells.insert(at, (key, cells.clone()));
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
            timer_percent: timer_percent(member),
            busy: member.phases(),
            log: LogEdges {
                last: node.last_index(),
                durable: node.stable_index(),
                committed: node.commit_index(),
                applied: member.state().applied,
            },
            known: peer_progress,
            cells,
        }
    }
}

/// Returns the elapsed part of a member's election timeout; `None` for a leader.
fn timer_percent(member: &Member<Stored>) -> Option<u8> {
    let node = member.node();
    let percent = node.election_elapsed() * 100 / node.randomized_election_timeout().max(1);
    (node.role() != Role::Leader).then_some(percent.min(100) as u8)
}

/// What the view draws of a running member.
#[derive(PartialEq)]
pub(crate) struct MemberState {
    /// The role, the term, and the last, durable, committed and applied index.
    pub progress: (Role, u64, [u64; 4]),
    /// Whether it persists or applies, and whether it is paused.
    pub activity: ((bool, bool), bool),
    pub timer: Option<u8>,
}

pub(crate) fn member_states(cluster: &Cluster) -> Vec<MemberState> {
    let state = |member: &Member<Stored>| {
        let node = member.node();
        let log =
            [node.last_index(), node.stable_index(), node.commit_index(), member.state().applied];
        MemberState {
            progress: (node.role(), node.term(), log),
            activity: (member.phases(), member.is_paused()),
            timer: timer_percent(member),
        }
    };
    running_members(cluster).map(state).collect()
}

/// Returns whether heartbeats can only repeat until a timer runs out: that of a member that has
/// missed one round of them behind a cut link, or that of a leader that is bound to step down.
pub(crate) fn awaits_timeout(cluster: &Cluster) -> bool {
    const MISSED_TICKS: u64 = 2;
    let topology = cluster.topology();
    let active = || {
        (0..topology.masters()).filter_map(|at| {
            Some((topology.master(at), cluster.etcd(at).filter(|it| !it.is_paused())?.node()))
        })
    };
    active().filter(|(_, node)| node.role() == Role::Leader).any(|(from, leader)| {
        let is_replaced =
            active().any(|(_, node)| node.role() == Role::Leader && node.term() > leader.term());
        let lacks_quorum = active().count() <= voters(cluster, None) / 2;
        let is_missed = active().any(|(to, node)| {
            let overdue = MISSED_TICKS..node.randomized_election_timeout();
            node.role() != Role::Leader
                && overdue.contains(&node.election_elapsed())
                && !cluster.network().passes(from, to)
        });
        is_missed || leader.config().check_quorum && (is_replaced || lacks_quorum)
    })
}

/// Returns a fingerprint of the member state that the invariants depend on.
fn fingerprint(view: &View<'_, Proposal<Stored>>) -> [u64; 8] {
    let storage = view.storage();
    let state = view.storage().hard_state();
    let Some(node) = view.node() else {
        return [state.term, state.commit, storage.last_index(), state.vote, 0, 0, 0, 0];
    };
    let progress_sums = node.progress().map(|(_, progress)| progress.matched + progress.next);
    [
        node.term(),
        node.commit_index(),
        storage.last_index(),
        node.vote(),
        node.role() as u64 + 1,
        node.last_index(),
        node.applied_index(),
        progress_sums.fold(node.stable_index(), u64::wrapping_add),
    ]
}

const fn indicator_of(rule: Rule) -> SafetyInvariant {
    match rule {
        Rule::ElectionSafety | Rule::LeaderHasOwnTerm => SafetyInvariant::OneLeader,
        Rule::VoteIsKept | Rule::TermRises => SafetyInvariant::OneVote,
        Rule::LogMatching | Rule::LogInv | Rule::MatchBelowNext => SafetyInvariant::LogsMatch,
        Rule::LeaderCompleteness | Rule::MoreUpToDateCorrect | Rule::CommitsOwnTerm => {
            SafetyInvariant::LeaderComplete
        }
        Rule::StateMachineSafety | Rule::LeaderAppendOnly | Rule::CommitRises => {
            SafetyInvariant::CommittedStays
        }
        Rule::QuorumLog | Rule::CommittedIsDurable | Rule::LogLimits | Rule::PromiseIsStored => {
            SafetyInvariant::OnQuorumDisks
        }
    }
}

/// Returns the number of member slots: up to the last master that has or had an etcd member.
pub(crate) fn member_slots(cluster: &Cluster) -> u8 {
    let is_used = |at: &u8| cluster.etcd(*at).is_some() || cluster.etcd_disk(*at).is_some();
    let last = (0..cluster.topology().masters()).rev().find(is_used).map_or(0, |at| at + 1);
    last.max(cluster.config().founders())
}

/// Returns the number of voters according to the leader, or else to any running member.
pub(crate) fn voters(cluster: &Cluster, leader: Option<&Member<Stored>>) -> usize {
    match leader.or_else(|| running_members(cluster).next()) {
        Some(member) => member.state().membership.voters().count(),
        None => cluster.config().founders().into(),
    }
}

fn timing(cluster: &Cluster) -> Timing {
    let Tuning { heartbeat_ms, election_ms, spread_ms, .. } = cluster.tuning();
    Timing { heartbeat_ms, election_ms, spread_ms }
}

pub(crate) fn running_members(cluster: &Cluster) -> impl Iterator<Item = &Member<Stored>> {
    (0..cluster.topology().masters()).filter_map(|at| cluster.etcd(at))
}

/// Returns the leader; if several members claim the role, the one with the highest term.
pub(crate) fn leader(cluster: &Cluster) -> Option<&Member<Stored>> {
    let leaders = running_members(cluster).filter(|member| member.node().role() == Role::Leader);
    leaders.max_by_key(|member| member.node().term())
}

/// Returns the host name of the member with `id`, or the id in hex.
pub(crate) fn name_of(cluster: &Cluster, id: u64) -> SmolStr {
    let has_id = |at: &u8| match cluster.etcd(*at) {
        Some(member) => member.node().id() == id,
        None => cluster.etcd_disk(*at).is_some_and(|disk| disk.id() == id),
    };
    let at = (0..cluster.topology().masters()).find(has_id);
    let name = |at| cluster.topology().name(cluster.topology().master(at)).clone();
    at.map_or_else(|| format_smolstr!("{id:x}"), name)
}

/// Returns the view of a stopped member, from its stored state, but without its cells.
fn stopped_member(
    cluster: &Cluster,
    at: u8,
    leader: Option<&Member<Stored>>,
    name: SmolStr,
) -> RaftMember {
    let id = cluster.etcd_disk(at).map_or(0, Disk::id);
    // A wiped disk has no member ID, so its member is recognized by its machine.
    let is_this_member = |member: &Arc<orrery_etcd::MemberInfo>| match id {
        0 => member.address.is_some_and(|address| address.host.0 == u16::from(at)),
        id => member.id == id,
    };
    // Without a leader, the member that has committed most knows who belongs.
    let running = (0..cluster.topology().masters()).filter_map(|at| cluster.etcd(at));
    let informed = leader.or_else(|| running.max_by_key(|member| member.node().commit_index()));
    let storage = cluster.etcd_disk(at).map(Disk::storage);
    let last = storage.map_or(0, |storage| storage.last_index());
    let commit = storage.map_or(0, |storage| storage.hard_state().commit);
    RaftMember {
        name,
        runs: false,
        paused: false,
        role: nodes::role(Role::Follower),
        is_learner: false,
        belongs: informed.is_none_or(|it| it.state().membership.iter().any(is_this_member)),
        term: storage.map_or(0, |storage| storage.hard_state().term),
        vote: None,
        votes: Vec::new(),
        timer_percent: None,
        busy: (false, false),
        log: LogEdges { last, durable: last, committed: commit, applied: commit },
        known: None,
        cells: Arc::default(),
    }
}

/// Returns the blocked directions between members, as `(from, to)` indexes.
fn cuts(cluster: &Cluster) -> Vec<(usize, usize)> {
    let slots = u16::from(member_slots(cluster));
    let directions = cluster.topology().master_pairs().flat_map(|(a, b)| [(a, b), (b, a)]);
    let blocked = directions
        .filter(|(from, to)| from.0.max(to.0) < slots && !cluster.network().passes(*from, *to));
    blocked.map(|(from, to)| (usize::from(from.0), usize::from(to.0))).collect()
}

/// Returns whether the link between two hosts is blocked in either direction.
pub(crate) fn is_cut(cluster: &Cluster, a: HostId, b: HostId) -> bool {
    let network = cluster.network();
    !network.passes(a, b) || !network.passes(b, a)
}

/// Returns the worst delay, jitter and loss over the uncut links between masters.
fn worst_link_quality(cluster: &Cluster) -> Cables {
    let mut worst = Cables::default();
    for (a, b) in cluster.topology().master_pairs().filter(|(a, b)| !is_cut(cluster, *a, *b)) {
        let mut link = Cables::default();
        let rules = cluster.network().rules().iter().map(|(_, rule)| rule);
        for rule in rules.filter(|rule| rule.ends.covers(a, b)) {
            match rule.action {
                Action::Cut => {}
                Action::Lose { per_million } => link.loss_percent += per_million / 10_000,
                Action::Delay { by, jitter } => {
                    link.delay_ms += by.as_millis() as u64;
                    link.jitter_ms += jitter.as_millis() as u64;
                }
            }
        }
        worst.delay_ms = worst.delay_ms.max(link.delay_ms);
        worst.jitter_ms = worst.jitter_ms.max(link.jitter_ms);
        worst.loss_percent = worst.loss_percent.max(link.loss_percent);
    }
    worst
}
