//! Time travel: the command log is the source of truth, and everything else can be derived from it.
//!
//! A session holds branches. Each has a list of commands with their positions, the records produced
//! so far, and checkpoints. Seeking restores the nearest checkpoint and replays. A command issued
//! in the past starts a new branch and preserves the old future.
//!
//! A saved session is loaded with [`Session::note`] and replayed only on demand. A command runs
//! at its time. Its event position only orders it among the events of that same time.
//!
//! Invariant: all branches together use about one branch's memory budget. The least recently used
//! ones keep only their commands, and the rest is rebuilt when the user returns to them.

mod advance;
mod branch;
mod context;
mod copies;
mod loading;
mod runs;

use std::sync::Arc;

use super::{Cluster, Command, Config, DrillAction, Record};
use branch::{CHECKPOINT_WEIGHT, Checkpoint};
use orrery_sim::{Duration, Time};
use orrery_timeline::{Moment, StepSize, Timeline};

pub use branch::{Branch, IssuedCommand};
pub use context::{Context, NamedObject, split_names};
#[doc(hidden)]
pub use runs::run_of;

/// The index of a branch, in creation order.
pub type BranchId = usize;

/// A cluster that can move backward and forward through its history.
#[derive(Clone, Debug)]
pub struct Session {
    branches: Vec<Branch>,
    active: BranchId,
    /// The number of branch switches so far.
    switch_count: usize,
    cluster: Cluster,
    /// The number of the active branch's commands applied at the current position.
    applied: usize,
    /// The target of the seek in progress.
    seeking: Option<Target>,
}

/// The destination of a seek.
#[derive(Clone, Copy, Debug)]
struct Target {
    moment: Moment,
    /// The exact number of commands applied at the target. With `None`, the seek stops right after
    /// the last event before it.
    applied: Option<usize>,
}

/// The bounds of a step.
#[derive(Clone, Copy, Debug)]
pub struct Limit {
    /// Maximum number of events to handle.
    pub events: u64,
    /// Maximum simulated time to advance.
    pub time: Duration,
}

/// The result of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stepped {
    /// The step completed.
    Arrived,
    /// The limit was reached first; repeat the call to continue.
    Underway,
    /// There is nothing to step to.
    Nothing,
}

/// The number of commands that one call may replay, unless its event limit is higher.
const REPLAY_BATCH: u64 = 128;
/// The approximate memory budget for the records of all branches.
const RECORD_BYTES_MAX: usize = 40 << 20;

impl Session {
    /// Creates a session that starts when the machines of `config` power on.
    pub fn new(config: Config) -> Self {
        let mut timeline = Timeline::new(RECORD_BYTES_MAX);
        let cluster = Cluster::new(config, &mut timeline);
        let checkpoint = Checkpoint { cluster: Arc::new(cluster.clone()), commands: 0 };
        let branch = Branch {
            last_active: 0,
            parent: None,
            shared: 0,
            commands: Vec::new(),
            timeline,
            checkpoints: vec![checkpoint],
            head: cluster.moment(),
            is_busy_at_head: false,
            furthest_runs: None,
        };
        Self {
            branches: vec![branch],
            active: 0,
            switch_count: 0,
            cluster,
            applied: 0,
            seeking: None,
        }
    }

    /// Returns the cluster at the current position.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Returns the records of the active branch, up to its head.
    pub fn timeline(&self) -> &Timeline<Record> {
        &self.branches[self.active].timeline
    }

    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    /// Returns the active branch.
    pub fn active(&self) -> BranchId {
        self.active
    }

    /// Returns the furthest moment that the active branch has reached.
    pub fn head(&self) -> Moment {
        self.branches[self.active].head
    }

    /// Returns whether the cluster is at the head of its branch.
    pub fn is_at_head(&self) -> bool {
        self.cluster.moment() == self.head() && self.applied == self.commands().len()
    }

    pub fn is_seeking(&self) -> bool {
        self.seeking.is_some()
    }

    /// Executes a command at the current position. In the past, this starts a new branch.
    pub fn execute(&mut self, command: Command) {
        self.fork();
        let command = match command {
            Command::Drill { deed: DrillAction::Any } => {
                Command::Drill { deed: self.cluster.draw_drill() }
            }
            command => command,
        };
        let at = self.cluster.moment();
        let command = Arc::new(command);
        let context = stored(self.cluster.context_of(&command));
        let branch = &mut self.branches[self.active];
        branch.commands.push(IssuedCommand { at, command: command.clone(), context });
        self.applied = branch.commands.len();
        self.cluster.execute(&command, &mut branch.timeline);
        branch.head = self.cluster.moment();
    }

    /// Advances time to `until`, handling at most `events_max` events. Returns the number handled.
    pub fn play(&mut self, until: Time, events_max: u64) -> u64 {
        self.settle();
        self.advance(Target::before(u64::MAX, until), events_max).0
    }

    /// Advances by one step of `step_size`, within `limit`.
    pub fn step(&mut self, step_size: StepSize, limit: Limit) -> Stepped {
        self.settle();
        let time = self.cluster.now() + limit.time;
        for _ in 0..limit.events {
            let position = self.cluster.moment().position;
            match self.advance(Target::before(position + 1, time), 1) {
                (0, true) => return Stepped::Nothing,
                // This moment has more commands than one call replays.
                (0, false) => continue,
                _ => {}
            }
            if step_size == StepSize::Message || self.timeline().is_step(step_size, position) {
                return Stepped::Arrived;
            }
        }
        Stepped::Underway
    }

    /// Goes back one step of `step_size`, to just before the previous event of that kind.
    pub fn step_back(&mut self, step_size: StepSize) -> Stepped {
        self.settle();
        let position = self.cluster.moment().position;
        let target = match step_size {
            StepSize::Message => position.checked_sub(1),
            _ => self.timeline().previous_step(step_size, position),
        };
        let Some(target) = target else { return Stepped::Nothing };
        self.seek_position(target);
        Stepped::Arrived
    }

    /// Starts a seek to `time`; [`Session::seek_on`] does the work.
    pub fn seek(&mut self, time: Time) {
        if time >= self.head().time {
            return self.seek_head();
        }
        self.begin_seek(Target::before(u64::MAX, time), false);
    }

    /// Starts a seek to the head of the branch.
    pub fn seek_head(&mut self) {
        self.begin_seek(self.head_target(), false);
    }

    /// Starts a seek to just before the event at `position`, or to the head if that comes first.
    pub fn seek_event(&mut self, position: u64) {
        if position >= self.head().position {
            return self.seek_head();
        }
        self.begin_seek(Target::before(position, self.head().time), false);
    }

    /// Continues a seek for at most `events_max` events. Returns whether it is complete.
    #[doc(hidden)]
    pub fn seek_on(&mut self, events_max: u64) -> bool {
        if let Some(target) = self.seeking
            && self.advance(target, events_max).1
        {
            self.seeking = None;
        }
        self.seeking.is_none()
    }

    /// Returns the simulated time remaining in the current seek.
    #[doc(hidden)]
    pub fn seek_remaining(&self) -> Duration {
        self.seeking.map_or(Duration::ZERO, |target| target.moment.time.since(self.cluster.now()))
    }

    /// Seeks synchronously to just before the event at `position` on the active branch.
    #[doc(hidden)]
    pub fn seek_position(&mut self, position: u64) {
        self.seek_event(position);
        self.settle();
    }

    /// Starts a seek to the head of another branch; [`Session::seek_on`] does the work.
    pub fn switch(&mut self, branch: BranchId) {
        if branch < self.branches.len() {
            self.settle();
            self.restore_branch(branch);
            self.activate(branch);
            self.begin_seek(self.head_target(), true);
        }
    }

    /// Starts a seek to an exact moment of a branch, leaving the last `undone` commands of that
    /// moment unapplied.
    #[doc(hidden)]
    pub fn seek_exact(&mut self, branch: BranchId, moment: Moment, undone: usize) {
        let Some(target_branch) = self.branches.get(branch) else { return };
        let issued_count = target_branch.issued_by(moment);
        let is_before = |issued: &&IssuedCommand| {
            issued.at.position < moment.position && issued.at.time < moment.time
        };
        let before = target_branch.commands[..issued_count].iter().take_while(is_before).count();
        let issued = Some(issued_count.saturating_sub(undone).max(before));
        let other_branch = branch != self.active;
        if other_branch {
            self.switch(branch);
        }
        self.begin_seek(Target { moment, applied: issued }, other_branch);
    }

    /// Returns all commands of the active branch, including inherited ones.
    pub fn commands(&self) -> &[IssuedCommand] {
        &self.branches[self.active].commands
    }

    /// Returns the commands applied at the current position.
    pub fn done(&self) -> &[IssuedCommand] {
        &self.commands()[..self.applied]
    }

    /// Returns the head of the active branch, with all its commands applied.
    fn head_target(&self) -> Target {
        Target { moment: self.head(), applied: Some(self.commands().len()) }
    }

    /// Completes any seek in progress.
    pub fn settle(&mut self) {
        self.seek_on(u64::MAX);
    }

    /// Starts a seek to `target`, from the current state if that is nearest, otherwise from a
    /// checkpoint. `other_branch` means that the current state belongs to another branch.
    fn begin_seek(&mut self, target: Target, other_branch: bool) {
        if !other_branch {
            self.keep_runs();
        }
        let Moment { position, time } = target.moment;
        let before = |here: Moment| here.position <= position && here.time <= time;
        let checkpoints = &self.branches[self.active].checkpoints;
        let nearest = checkpoints.iter().rev().find(|point| before(point.cluster.moment()));
        let nearest = nearest.expect("the first checkpoint precedes every target");
        let here = self.cluster.moment();
        // Moving forward cannot undo commands that are already applied at this moment.
        let overshot = match target.applied {
            Some(applied) => self.applied > applied,
            None => self.done().last().is_some_and(|applied| applied.at.position >= position),
        };
        let nearer = nearest.cluster.moment().position > here.position;
        if other_branch || !before(here) || nearer || overshot {
            self.applied = nearest.commands;
            self.cluster = (*nearest.cluster).clone();
        }
        self.seeking = Some(target);
    }

    /// Advances toward `target` by at most `events_max` events, replaying commands at their
    /// positions. Returns the number of events handled and whether the target was reached.
    fn advance(&mut self, target: Target, events_max: u64) -> (u64, bool) {
        let progress = self.handle_events(target, events_max);
        if self.is_at_head() {
            self.branches[self.active].is_busy_at_head = self.cluster.terminal().is_working();
        }
        progress
    }

    /// Forks a new branch at the current position and activates it.
    fn branch_off(&mut self) {
        let here = self.cluster.moment();
        let old = &self.branches[self.active];
        let mut timeline = old.timeline.clone();
        timeline.cut(self.cluster.next_record());
        let before =
            |point: &&Checkpoint| point.cluster.moment() <= here && point.commands <= self.applied;
        let branch = Branch {
            last_active: 0,
            parent: Some((self.active, here)),
            shared: self.applied,
            commands: old.commands[..self.applied].to_vec(),
            timeline,
            checkpoints: old.checkpoints.iter().filter(before).cloned().collect(),
            head: here,
            is_busy_at_head: false,
            furthest_runs: None,
        };
        self.branches.push(branch);
        self.activate(self.branches.len() - 1);
    }

    fn activate(&mut self, branch: BranchId) {
        self.keep_runs();
        self.switch_count += 1;
        self.branches[self.active].last_active = self.switch_count;
        self.active = branch;
    }

    /// Evicts the records and checkpoints of the least recently used branches until the totals are
    /// within both limits.
    fn evict_branches(&mut self, record_bytes_max: usize, checkpoints_max: usize) {
        let is_over_budget = |branches: &[Branch]| {
            let bytes: usize = branches.iter().map(|it| it.timeline.bytes_shared()).sum();
            let parts: usize = branches.iter().map(Branch::checkpoint_weight).sum();
            bytes > record_bytes_max || parts > checkpoints_max.saturating_mul(CHECKPOINT_WEIGHT)
        };
        while is_over_budget(&self.branches) {
            let others = self.branches.iter_mut().enumerate().filter(|(id, _)| *id != self.active);
            let resident = others.map(|(_, branch)| branch).filter(|it| !it.checkpoints.is_empty());
            let Some(oldest) = resident.min_by_key(|branch| branch.last_active) else { break };
            oldest.checkpoints = Vec::new();
            oldest.timeline = Timeline::new(RECORD_BYTES_MAX);
        }
    }

    /// Restores an evicted branch from the branch that shares the most history with it.
    fn restore_branch(&mut self, branch: BranchId) {
        let Branch { commands, head, .. } = &self.branches[branch];
        if !self.branches[branch].checkpoints.is_empty() {
            return;
        }
        let common = |other: &Branch| -> Vec<Checkpoint> {
            let points = other.checkpoints.iter();
            // A checkpoint after the head would be invalid once a command is appended.
            let is_valid = |point: &&Checkpoint| {
                let at = point.cluster.moment();
                (at.time, at.position) <= (head.time, head.position)
                    && point.is_valid_for(other, commands)
            };
            points.take_while(is_valid).cloned().collect()
        };
        let position = |points: &[Checkpoint]| points.last().map(|it| it.cluster.moment().position);
        let pasts = self.branches.iter().map(|other| (common(other), &other.timeline));
        let past = pasts.max_by_key(|(points, _)| position(points));
        let (points, timeline) = past.expect("there are branches");
        let mut timeline = timeline.clone();
        let last = points.last().expect("all branches share the first checkpoint");
        timeline.cut(last.cluster.next_record());
        (self.branches[branch].checkpoints, self.branches[branch].timeline) = (points, timeline);
    }
}

/// Returns a context in the form that a command stores.
fn stored(context: Context) -> Option<Arc<Context>> {
    (context != Context::default()).then(|| Arc::new(context))
}

impl Target {
    /// Returns a target right after the last event before `position`, and no later than `time`.
    const fn before(position: u64, time: Time) -> Self {
        Self { moment: Moment { position, time }, applied: None }
    }
}

#[cfg(test)]
mod tests {
    use super::branch::checkpoints_max;
    use super::*;
    use orrery_sim::RecordId;

    #[test]
    fn the_largest_clusters_keep_their_first_checkpoint_and_their_latest_three() {
        assert_eq!([6, 1000, 5000].map(checkpoints_max), [160, 16, 4]);
        let mut session = Session::new(Config::bare(7, 4));
        session.play(session.cluster().now() + Duration::from_secs(1800), u64::MAX);
        let branch = &mut session.branches[0];
        let positions = |branch: &Branch| -> Vec<u64> {
            branch.checkpoints.iter().map(|it| it.cluster.moment().position).collect()
        };
        let all = positions(branch);
        assert!(all.len() > 5, "{all:?}");
        all.iter().for_each(|_| branch.thin_out(checkpoints_max(5000)));
        assert_eq!(positions(branch), [&all[..1], &all[all.len() - 3..]].concat());
    }

    #[test]
    fn evicted_branch_is_rebuilt() {
        let mut session = Session::new(Config::bare(7, 4));
        let start = session.cluster().now();
        let play = |session: &mut Session, second: u64| {
            session.play(start + Duration::from_secs(second), u64::MAX);
        };
        let scale = |session: &mut Session, replicas: u32| {
            let line = format!("kubectl scale deployment web --replicas={replicas}");
            session.execute(Command::Type { line });
        };
        let line = "kubectl create deployment web --image=nginx:1.28 --replicas=3".to_owned();
        play(&mut session, 20);
        session.execute(Command::Type { line });
        play(&mut session, 60);
        scale(&mut session, 5);
        play(&mut session, 90);
        let hash = session.cluster().record_hash();
        let records: Vec<u64> = session.timeline().from(RecordId(1)).map(|(id, _)| id.0).collect();
        session.seek(start + Duration::from_secs(50));
        scale(&mut session, 1);
        play(&mut session, 90);

        session.evict_branches(usize::MAX, usize::MAX);
        assert!(!session.branches[0].checkpoints.is_empty(), "both fit the budget");
        session.evict_branches(0, 0);
        assert!(session.branches[0].checkpoints.is_empty());
        assert!(!session.branches[1].checkpoints.is_empty(), "the active branch is kept");

        session.switch(0);
        let from = session.cluster().now();
        assert!(from > start + Duration::from_secs(20), "replay starts near the fork");
        session.settle();
        assert_eq!(session.cluster().record_hash(), hash);
        assert!(session.timeline().from(RecordId(1)).map(|(id, _)| id.0).eq(records));
    }
}
