//! A session branch: its commands, its records and the checkpoints to replay from.

use std::sync::Arc;

use super::super::{Cluster, Command, Record};
use super::{BranchId, Context};
use orrery_sim::{RecordId, Time};
use orrery_terminal::Runs;
use orrery_timeline::{Moment, Timeline};

/// One line of a session's history.
#[derive(Clone, Debug)]
pub struct Branch {
    /// The session's switch count when this branch was last deactivated, for LRU eviction.
    pub(super) last_active: usize,
    /// The parent branch and the fork point.
    pub(super) parent: Option<(BranchId, Moment)>,
    /// The number of commands inherited from the parent.
    pub(super) shared: usize,
    pub(super) commands: Vec<IssuedCommand>,
    pub(super) timeline: Timeline<Record>,
    /// Empty if the branch was evicted, which also drops its records.
    pub(super) checkpoints: Vec<Checkpoint>,
    /// The furthest moment reached.
    pub(super) head: Moment,
    /// Whether a command line was running at the head.
    pub(super) is_busy_at_head: bool,
    /// The terminal's runs, and the next record, at the furthest moment that the session has left.
    pub(super) furthest_runs: Option<(Runs, RecordId)>,
}

/// A command and the moment it was issued.
#[derive(Clone, Debug)]
pub struct IssuedCommand {
    /// The time and event position.
    pub at: Moment,
    pub command: Arc<Command>,
    /// `None` if the context is the default one, as it is for most commands.
    pub context: Option<Arc<Context>>,
}

/// A snapshot of the cluster to replay from.
#[derive(Clone, Debug)]
pub(super) struct Checkpoint {
    pub(super) cluster: Arc<Cluster>,
    /// The number of commands applied.
    pub(super) commands: usize,
}

/// The fewest events between two checkpoints. They replay within a few milliseconds.
const CHECKPOINT_EVENTS_MIN: u64 = 2048;
/// The events between two checkpoints, for each worker. It trades the speed of playing against that
/// of seeking: every kubelet is copied after a checkpoint, and a seek replays up to one interval,
/// which is 12,800 events with 100 workers. Half this value would halve that replay
/// (`orrery bench seek-100-nodes`) and cost the idle cluster about 3 % (`idle-100-nodes`).
const CHECKPOINT_EVENTS_PER_WORKER: u64 = 128;
/// The most events between two checkpoints, until old ones are thinned out.
const CHECKPOINT_EVENTS_MAX: u64 = 32_768;
/// Maximum number of checkpoints across all branches. Large clusters keep fewer, because unshared
/// state grows with the cluster: this number times [`FULL_BUDGET_HOSTS`], divided by the number of
/// hosts.
const CHECKPOINTS_MAX: usize = 160;
/// The largest cluster, in hosts, that gets all [`CHECKPOINTS_MAX`] checkpoints.
const FULL_BUDGET_HOSTS: usize = 100;
/// The lower bound on the checkpoint limit: the first, and the latest few for stepping back. One in
/// between would share little state with either and use much memory.
const CHECKPOINTS_MIN: usize = 4;

impl Checkpoint {
    /// Returns whether this checkpoint of `branch` is also valid for a branch with `commands`.
    pub(super) fn is_valid_for(&self, branch: &Branch, commands: &[IssuedCommand]) -> bool {
        let same = |(a, b): (&IssuedCommand, &IssuedCommand)| {
            a.at == b.at && Arc::ptr_eq(&a.command, &b.command)
        };
        let issued = &branch.commands[..self.commands];
        let position = self.cluster.moment().position;
        issued.len() <= commands.len()
            && issued.iter().zip(commands).all(same)
            && commands.get(self.commands).is_none_or(|next| {
                next.at.position >= position && next.at.time >= self.cluster.now()
            })
    }
}

/// The weight of an unshared checkpoint; a shared one is split among its branches.
pub(super) const CHECKPOINT_WEIGHT: usize = 1000;

/// Returns the maximum number of checkpoints for a cluster with `hosts` hosts.
pub(super) fn checkpoints_max(hosts: usize) -> usize {
    (CHECKPOINTS_MAX * FULL_BUDGET_HOSTS / hosts.max(FULL_BUDGET_HOSTS)).max(CHECKPOINTS_MIN)
}

impl Branch {
    /// Returns the parent branch and the fork point.
    pub fn parent(&self) -> Option<(BranchId, Moment)> {
        self.parent
    }

    /// Returns branch `to` followed by its ancestors, each with the moment up to which it shares
    /// the history of `to`.
    pub fn ancestry(branches: &[Self], to: BranchId) -> impl Iterator<Item = (BranchId, Moment)> {
        let end = Moment { position: u64::MAX, time: Time::from_micros(u64::MAX) };
        std::iter::successors(Some((to, end)), |(branch, until)| {
            let (parent, forked_at) = branches[*branch].parent?;
            Some((parent, forked_at.min(*until)))
        })
    }

    /// Returns the furthest moment reached.
    pub fn head(&self) -> Moment {
        self.head
    }

    /// Returns whether a command line was running at the head.
    pub fn is_busy_at_head(&self) -> bool {
        self.is_busy_at_head
    }

    /// Returns all commands, including those inherited from the parent.
    pub fn commands(&self) -> &[IssuedCommand] {
        &self.commands
    }

    /// Returns the commands issued since the fork.
    pub fn own_commands(&self) -> &[IssuedCommand] {
        &self.commands[self.shared..]
    }

    /// Returns the number of commands issued up to and including `moment`.
    pub fn issued_by(&self, moment: Moment) -> usize {
        let by = (moment.time, moment.position);
        self.commands.iter().take_while(|issued| (issued.at.time, issued.at.position) <= by).count()
    }

    /// Moves the head forward to `moment`, unless it is already further.
    pub(super) fn advance_head(&mut self, moment: Moment) {
        if (moment.time, moment.position) > (self.head.time, self.head.position) {
            self.head = moment;
        }
    }

    /// Returns the position at which the next checkpoint is due.
    pub(super) fn next_checkpoint(&self, cluster: &Cluster) -> u64 {
        let last = self.checkpoints.last().map_or(0, |c| c.cluster.moment().position);
        let interval = cluster.config().workers.len() as u64 * CHECKPOINT_EVENTS_PER_WORKER;
        last + interval.clamp(CHECKPOINT_EVENTS_MIN, CHECKPOINT_EVENTS_MAX)
    }

    /// Takes a checkpoint if one is due. Returns whether it did.
    pub(super) fn checkpoint(&mut self, cluster: &Cluster, commands: usize) -> bool {
        let is_due = cluster.moment().position >= self.next_checkpoint(cluster);
        if is_due {
            self.checkpoints.push(Checkpoint { cluster: Arc::new(cluster.clone()), commands });
            self.thin_out(checkpoints_max(cluster.topology().hosts().count()));
        }
        is_due
    }

    /// Returns this branch's total checkpoint weight, splitting shared checkpoints evenly among
    /// their branches.
    pub(super) fn checkpoint_weight(&self) -> usize {
        let parts =
            self.checkpoints.iter().map(|it| CHECKPOINT_WEIGHT / Arc::strong_count(&it.cluster));
        parts.sum()
    }

    /// Drops one old checkpoint if there are more than `max`: the one whose neighbors are closest
    /// together. The first and the latest are kept (at least ten minutes' worth in a teaching-size
    /// cluster), so older history gets sparser.
    pub(super) fn thin_out(&mut self, max: usize) {
        if self.checkpoints.len() <= max {
            return;
        }
        let old = self.checkpoints.len() - (max * 3 / 5).max(CHECKPOINTS_MIN - 1);
        let position = |at: usize| self.checkpoints[at].cluster.moment().position;
        let end = position(self.checkpoints.len() - 1);
        // A gap weighs less the older it is.
        let weight = |at: usize| {
            let gap = position(at + 1) - position(at - 1);
            u128::from(gap) * 1_000_000 / u128::from(end - position(at) + 1)
        };
        if let Some(least) = (1..old).min_by_key(|&at| weight(at)) {
            self.checkpoints.remove(least);
        }
    }
}

impl super::Session {
    /// Returns the checkpoints before the current moment, latest first.
    pub fn past(&self) -> impl Iterator<Item = &Cluster> {
        self.checkpoints().filter(|then| then.now() < self.cluster.now())
    }

    /// Returns the checkpoints of the active branch, latest first.
    #[doc(hidden)]
    pub fn checkpoints(&self) -> impl Iterator<Item = &Cluster> {
        self.branches[self.active].checkpoints.iter().rev().map(|it| &*it.cluster)
    }
}
