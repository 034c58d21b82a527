//! One way things went: its commands, its record, and the checkpoints it can be replayed from.

use std::sync::Arc;

use super::super::{Cluster, Command, Record};
use super::BranchId;
use orrery_sim::Time;
use orrery_timeline::{Moment, Timeline};

/// One way things went.
#[derive(Clone, Debug)]
pub struct Branch {
    /// How many branches had been left before it was last left.
    pub(super) left: usize,
    /// Where it left another branch, and which.
    pub(super) parent: Option<(BranchId, Moment)>,
    /// How many of its commands it has from there.
    pub(super) shared: usize,
    pub(super) commands: Vec<Given>,
    pub(super) timeline: Timeline<Record>,
    /// None when it has been put aside, and its record with them.
    pub(super) checkpoints: Vec<Checkpoint>,
    /// The furthest it has been played.
    pub(super) head: Moment,
}

/// A command, with where it was given.
#[derive(Clone, Debug)]
pub struct Given {
    /// When, and after how many events.
    pub at: Moment,
    /// What.
    pub command: Arc<Command>,
}

/// The whole cluster at a position, to replay from.
#[derive(Clone, Debug)]
pub(super) struct Checkpoint {
    pub(super) cluster: Arc<Cluster>,
    /// How many commands had been given.
    pub(super) commands: usize,
}

/// Events between two checkpoints: few enough to be replayed within a few milliseconds.
const CHECKPOINT_EVENTS: u64 = 2048;
/// A checkpoint costs something for every host, so large clusters take one after so many events a
/// host, up to the second number.
const CHECKPOINT_EVENTS_A_HOST: (u64, u64) = (64, 32_768);
/// Checkpoints kept in all, of all branches. Large clusters have fewer, because what two of them do
/// not share grows with the cluster: this many times [`CROWD`] hosts.
const CHECKPOINTS_MAX: usize = 160;
/// Hosts up to which a cluster has as many checkpoints as there may be.
const CROWD: usize = 100;
/// And however large it is, at least so many: the first, and the latest for stepping back. One in
/// between would share little with either, and cost much memory.
const CHECKPOINTS_MIN: usize = 4;

impl Checkpoint {
    /// Whether this checkpoint of `branch` lies on the way of a branch with `commands` as well.
    pub(super) fn is_of(&self, branch: &Branch, commands: &[Given]) -> bool {
        let same = |(a, b): (&Given, &Given)| a.at == b.at && Arc::ptr_eq(&a.command, &b.command);
        let given = &branch.commands[..self.commands];
        let position = self.cluster.moment().position;
        given.len() <= commands.len()
            && given.iter().zip(commands).all(same)
            && commands.get(self.commands).is_none_or(|next| {
                next.at.position >= position && next.at.time >= self.cluster.now()
            })
    }
}

/// A checkpoint that nobody else has, in the parts in which shared ones are counted.
pub(super) const WHOLE: usize = 1000;

/// How many checkpoints a cluster of so many hosts may have.
pub(super) fn checkpoints_max(hosts: usize) -> usize {
    (CHECKPOINTS_MAX * CROWD / hosts.max(CROWD)).max(CHECKPOINTS_MIN)
}

impl Branch {
    /// Where it left another branch, and which.
    pub fn parent(&self) -> Option<(BranchId, Moment)> {
        self.parent
    }

    /// The branches on the way to this one of `branches`, itself first, each with the moment until
    /// which the two are one.
    pub fn way(branches: &[Self], to: BranchId) -> impl Iterator<Item = (BranchId, Moment)> {
        let end = Moment { position: u64::MAX, time: Time::from_micros(u64::MAX) };
        std::iter::successors(Some((to, end)), |(branch, until)| {
            let (parent, left) = branches[*branch].parent?;
            Some((parent, left.min(*until)))
        })
    }

    /// The furthest it has been played.
    pub fn head(&self) -> Moment {
        self.head
    }

    /// The commands given on it, those before it left its parent included.
    pub fn commands(&self) -> &[Given] {
        &self.commands
    }

    /// The commands that were given since it left its parent.
    pub fn own_commands(&self) -> &[Given] {
        &self.commands[self.shared..]
    }

    /// How many commands had been given at `moment`, those of this very moment included.
    pub fn given_by(&self, moment: Moment) -> usize {
        let by = (moment.time, moment.position);
        self.commands.iter().take_while(|given| (given.at.time, given.at.position) <= by).count()
    }

    /// It has been played up to `moment`, if not further.
    pub(super) fn reach(&mut self, moment: Moment) {
        if moment.position > self.head.position || moment.time > self.head.time {
            self.head = moment;
        }
    }

    /// Takes a checkpoint if the last is far enough behind, and says whether it did.
    pub(super) fn checkpoint(&mut self, cluster: &Cluster, commands: usize) -> bool {
        let last = self.checkpoints.last().map_or(0, |c| c.cluster.moment().position);
        let (each, most) = CHECKPOINT_EVENTS_A_HOST;
        let gap = (cluster.config().workers.len() as u64 * each).clamp(CHECKPOINT_EVENTS, most);
        let is_due = cluster.moment().position >= last + gap;
        if is_due {
            self.checkpoints.push(Checkpoint { cluster: Arc::new(cluster.clone()), commands });
            self.thin_out(checkpoints_max(cluster.places().hosts().count()));
        }
        is_due
    }

    /// The part of all checkpoints that falls to this branch, if those who share one share its
    /// weight as well.
    pub(super) fn checkpoints_shared(&self) -> usize {
        let parts = self.checkpoints.iter().map(|it| WHOLE / Arc::strong_count(&it.cluster));
        parts.sum()
    }

    /// Keeps the latest checkpoints, at least ten minutes of them in a teaching-size cluster, and
    /// ever fewer of the older: of those, always the one whose neighbours lie closest together
    /// goes. The first stays.
    pub(super) fn thin_out(&mut self, max: usize) {
        if self.checkpoints.len() <= max {
            return;
        }
        let old = self.checkpoints.len() - (max * 3 / 5).max(CHECKPOINTS_MIN - 1);
        let position = |at: usize| self.checkpoints[at].cluster.moment().position;
        let end = position(self.checkpoints.len() - 1);
        // Distance counts less the longer ago it is.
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
    /// The cluster as it was at the checkpoints before the moment that is shown, the latest first.
    pub fn past(&self) -> impl Iterator<Item = &Cluster> {
        let all = self.branches[self.active].checkpoints.iter().rev().map(|it| &*it.cluster);
        all.filter(|then| then.now() < self.cluster.now())
    }
}
