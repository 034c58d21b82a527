//! Going back and forth: the commands are the document, everything else can be derived again.
//!
//! A session holds branches. Each is a list of commands with their positions, the record made so
//! far, and checkpoints. To seek is to take the nearest checkpoint and replay; to do something in
//! the past starts a branch, and the old future stays.
//!
//! What a document tells of a session is noted ([`Session::note`]) and played when somebody goes
//! there. Another version of the engine may count its events otherwise; what is done at a moment is
//! then done at that event or at that time, whichever comes first.
//!
//! Invariant: all branches together keep about as much as one may. Of those left longest ago only
//! the commands stay, and the rest is made again when somebody returns to them.

mod branch;

use std::sync::Arc;

use super::{Cluster, Command, Config, Record};
use branch::{Checkpoint, WHOLE, checkpoints_max};
use orrery_sim::{Duration, Time};
use orrery_timeline::{Grain, Moment, Timeline};

pub use branch::{Branch, Given};

/// A branch of a session, by the order in which they came about.
pub type BranchId = usize;

/// A cluster that can be taken back and forth through its history.
#[derive(Clone, Debug)]
pub struct Session {
    branches: Vec<Branch>,
    active: BranchId,
    /// How many times a branch has been left for another.
    left: usize,
    cluster: Cluster,
    /// How many commands of the active branch have been given where the cluster stands.
    given: usize,
    /// Where a seek is going, while it is under way.
    seeking: Option<Target>,
}

/// Where to go.
#[derive(Clone, Copy, Debug)]
struct Target {
    moment: Moment,
    /// How many commands have been given there, if the cluster is to stand exactly there. Otherwise
    /// it stands behind the last event before.
    given: Option<usize>,
}

/// How far to go at most.
#[derive(Clone, Copy, Debug)]
pub struct Limit {
    /// Events handled.
    pub events: u64,
    /// Simulated time.
    pub time: Duration,
}

/// What a step came to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stepped {
    /// There.
    Arrived,
    /// Not there yet, within the limit given: go on with the same call.
    Underway,
    /// There is nothing there.
    Nothing,
}

/// So many commands that were given at one moment are given again in one go.
const GIVEN_MAX: u64 = 128;
/// So many commands a document may bring, those that branches have in common counted each time.
const NOTED_MAX: usize = 1_000_000;
/// About how much the records of all branches may take.
const RECORD_BYTES_MAX: usize = 40 << 20;

impl Session {
    /// A session that begins when the machines of `config` are switched on.
    pub fn new(config: Config) -> Self {
        let mut timeline = Timeline::new(RECORD_BYTES_MAX);
        let cluster = Cluster::new(config, &mut timeline);
        let checkpoint = Checkpoint { cluster: Arc::new(cluster.clone()), commands: 0 };
        let branch = Branch {
            left: 0,
            parent: None,
            shared: 0,
            commands: Vec::new(),
            timeline,
            checkpoints: vec![checkpoint],
            head: cluster.moment(),
        };
        Self { branches: vec![branch], active: 0, left: 0, cluster, given: 0, seeking: None }
    }

    /// The cluster where it stands.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// The record of the active branch, up to its head.
    pub fn timeline(&self) -> &Timeline<Record> {
        &self.branches[self.active].timeline
    }

    /// The branches.
    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    /// The branch the cluster is on.
    pub fn active(&self) -> BranchId {
        self.active
    }

    /// The furthest the active branch has been played.
    pub fn head(&self) -> Moment {
        self.branches[self.active].head
    }

    /// Whether the cluster stands at the head of its branch.
    pub fn is_at_head(&self) -> bool {
        self.cluster.moment() == self.head() && self.given == self.commands().len()
    }

    /// Whether a seek is under way.
    pub fn is_seeking(&self) -> bool {
        self.seeking.is_some()
    }

    /// Does something, here and now. In the past this starts a branch.
    pub fn execute(&mut self, command: Command) {
        self.settle();
        if !self.is_at_head() {
            self.branch_off();
        }
        let (at, command) = (self.cluster.moment(), Arc::new(command));
        let branch = &mut self.branches[self.active];
        branch.commands.push(Given { at, command: command.clone() });
        self.given = branch.commands.len();
        self.cluster.execute(&command, &mut branch.timeline);
        branch.head = self.cluster.moment();
    }

    /// Lets time pass until `until`, as far as `events_max` events go; says how many it took.
    pub fn play(&mut self, until: Time, events_max: u64) -> u64 {
        self.settle();
        self.go(Target::by(u64::MAX, until), events_max).0
    }

    /// Goes on by one step of `grain`, within `limit`.
    pub fn step(&mut self, grain: Grain, limit: Limit) -> Stepped {
        self.settle();
        let time = self.cluster.now() + limit.time;
        for _ in 0..limit.events {
            let position = self.cluster.moment().position;
            match self.go(Target::by(position + 1, time), 1) {
                (0, true) => return Stepped::Nothing,
                // So much was done at this moment that it is not over.
                (0, false) => continue,
                _ => {}
            }
            if grain == Grain::Message || self.timeline().is_step(grain, position) {
                return Stepped::Arrived;
            }
        }
        Stepped::Underway
    }

    /// Goes back by one step of `grain`: to just before the last thing of it that happened.
    pub fn step_back(&mut self, grain: Grain) -> Stepped {
        self.settle();
        let position = self.cluster.moment().position;
        let target = match grain {
            Grain::Message => position.checked_sub(1),
            _ => self.timeline().previous_step(grain, position),
        };
        let Some(target) = target else { return Stepped::Nothing };
        self.seek_position(target);
        Stepped::Arrived
    }

    /// Begins to go to the moment `time`; [`Session::seek_on`] does the work.
    pub fn seek(&mut self, time: Time) {
        if time >= self.head().time {
            return self.seek_head();
        }
        self.begin_seek(Target::by(u64::MAX, time), false);
    }

    /// Begins to go to the head of the branch.
    pub fn seek_head(&mut self) {
        self.begin_seek(self.end(), false);
    }

    /// Begins to go to just before the event at `position`, or to the head if that is nearer.
    pub fn seek_event(&mut self, position: u64) {
        if position >= self.head().position {
            return self.seek_head();
        }
        self.begin_seek(Target::by(position, self.head().time), false);
    }

    /// Goes on with a seek, as far as `events_max` events go. Says whether it has arrived.
    pub fn seek_on(&mut self, events_max: u64) -> bool {
        if let Some(target) = self.seeking
            && self.go(target, events_max).1
        {
            self.seeking = None;
        }
        self.seeking.is_none()
    }

    /// How much of a seek is left, in simulated time.
    pub fn seek_left(&self) -> Duration {
        self.seeking.map_or(Duration::ZERO, |target| target.moment.time.since(self.cluster.now()))
    }

    /// Goes to just before the event at `position` on the active branch, at once.
    pub fn seek_position(&mut self, position: u64) {
        self.seek_event(position);
        self.settle();
    }

    /// Begins to go to the head of another branch; [`Session::seek_on`] does the work.
    pub fn switch(&mut self, branch: BranchId) {
        if branch < self.branches.len() {
            self.settle();
            self.bring_back(branch);
            self.leave_for(branch);
            self.begin_seek(self.end(), true);
        }
    }

    /// Begins to go to exactly this moment of a branch, with the last `undone` of the commands that
    /// were given there not yet given.
    pub fn stand(&mut self, branch: BranchId, moment: Moment, undone: usize) {
        let Some(there) = self.branches.get(branch) else { return };
        let by = there.given_by(moment);
        let is_before =
            |given: &&Given| given.at.position < moment.position && given.at.time < moment.time;
        let before = there.commands[..by].iter().take_while(is_before).count();
        let given = Some(by.saturating_sub(undone).max(before));
        let elsewhere = branch != self.active;
        if elsewhere {
            self.switch(branch);
        }
        self.begin_seek(Target { moment, given }, elsewhere);
    }

    /// Notes that the last branch goes on until `moment`, and what is done then, without going
    /// there.
    pub fn note(&mut self, moment: Moment, command: Option<Command>) {
        let branch = self.branches.last_mut().expect("there are branches");
        if moment.time >= branch.head.time {
            branch.head = moment;
        }
        let at = branch.head;
        branch.commands.extend(command.map(|command| Given { at, command: Arc::new(command) }));
    }

    /// Notes that another branch leaves `parent` at `moment`, with the last `undone` of the
    /// commands that were given there not given. Says whether there is room for it.
    pub fn note_branch(&mut self, parent: BranchId, moment: Moment, undone: usize) -> bool {
        let Some(old) = self.branches.get(parent) else { return false };
        let shared = old.given_by(moment).saturating_sub(undone);
        let known: usize = self.branches.iter().map(|branch| branch.commands.len()).sum();
        if known + shared > NOTED_MAX {
            return false;
        }
        self.branches.push(Branch {
            left: 0,
            parent: Some((parent, moment)),
            shared,
            commands: old.commands[..shared].to_vec(),
            timeline: Timeline::new(RECORD_BYTES_MAX),
            checkpoints: Vec::new(),
            head: moment,
        });
        true
    }

    /// Everything that was done on the active branch, from the very start.
    pub fn commands(&self) -> &[Given] {
        &self.branches[self.active].commands
    }

    /// What of that had been done where the cluster stands.
    pub fn done(&self) -> &[Given] {
        &self.commands()[..self.given]
    }

    /// The head of the active branch, with everything that was done there.
    fn end(&self) -> Target {
        Target { moment: self.head(), given: Some(self.commands().len()) }
    }

    /// Finishes whatever seek is under way.
    pub fn settle(&mut self) {
        self.seek_on(u64::MAX);
    }

    /// Sets out for `target`: from here if that is nearest, else from a checkpoint. `elsewhere`
    /// says that the cluster stands on another branch.
    fn begin_seek(&mut self, target: Target, elsewhere: bool) {
        let Moment { position, time } = target.moment;
        let before = |here: Moment| here.position <= position && here.time <= time;
        let checkpoints = &self.branches[self.active].checkpoints;
        let nearest = checkpoints.iter().rev().find(|point| before(point.cluster.moment()));
        let nearest = nearest.expect("the first checkpoint lies before everything");
        let here = self.cluster.moment();
        // Commands given here and now are not undone by going on from here.
        let too_much_done = match target.given {
            Some(given) => self.given > given,
            None => self.done().last().is_some_and(|given| given.at.position >= position),
        };
        let nearer = nearest.cluster.moment().position > here.position;
        if elsewhere || !before(here) || nearer || too_much_done {
            self.given = nearest.commands;
            self.cluster = (*nearest.cluster).clone();
        }
        self.seeking = Some(target);
    }

    /// Goes towards `target`, as far as `events_max` events go: gives the commands of the record
    /// where they were given, and lets time pass. Says how many events it took, and whether it is
    /// there.
    fn go(&mut self, target: Target, events_max: u64) -> (u64, bool) {
        let (mut handled, mut given) = (0, 0);
        loop {
            if self.give_next(target) {
                given += 1;
                if given >= events_max.max(GIVEN_MAX) {
                    return (handled, false);
                }
                continue;
            }
            if self.cluster.moment().position >= target.moment.position {
                self.arrive(target);
                return (handled, true);
            }
            if handled == events_max {
                return (handled, false);
            }
            let branch = &mut self.branches[self.active];
            if !self.cluster.step(target.moment.time, &mut branch.timeline) {
                self.cluster.pass_until(target.moment.time);
                self.arrive(target);
                return (handled, true);
            }
            branch.reach(self.cluster.moment());
            if branch.checkpoint(&self.cluster, self.given) {
                let hosts = self.cluster.places().hosts().count();
                self.put_aside(RECORD_BYTES_MAX, checkpoints_max(hosts));
            }
            handled += 1;
        }
    }

    /// All events on the way to `target` have happened.
    fn arrive(&mut self, target: Target) {
        if target.given.is_some() {
            self.pass(target.moment.time);
        }
        let (here, end) = (self.cluster.moment(), self.end());
        let branch = &mut self.branches[self.active];
        if target.moment == end.moment && target.given == end.given {
            // What was noted of it may have been less exact.
            branch.head = here;
        } else {
            branch.reach(here);
        }
    }

    /// Lets time pass until `time`, or until something happens.
    fn pass(&mut self, time: Time) {
        self.cluster.pass_until(self.cluster.next_event().map_or(time, |next| next.min(time)));
    }

    /// Gives the next command of the record if it was given here, on the way to `target`.
    fn give_next(&mut self, target: Target) -> bool {
        let here = self.cluster.moment();
        let Some(Given { at, .. }) = self.commands().get(self.given) else { return false };
        let (at, is_wanted) = match target.given {
            Some(given) => (*at, self.given < given),
            None => (*at, here.position < target.moment.position),
        };
        let happens_later = || self.cluster.next_event().is_none_or(|next| next > at.time);
        let is_due = || here.position >= at.position || happens_later();
        if !is_wanted || at.time > target.moment.time || !is_due() {
            return false;
        }
        self.pass(at.time);
        let branch = &mut self.branches[self.active];
        let given = &mut branch.commands[self.given];
        given.at = self.cluster.moment();
        self.given += 1;
        self.cluster.execute(&given.command.clone(), &mut branch.timeline);
        true
    }

    /// Leaves the active branch where the cluster stands.
    fn branch_off(&mut self) {
        let here = self.cluster.moment();
        let old = &self.branches[self.active];
        let mut timeline = old.timeline.clone();
        timeline.cut(self.cluster.next_record());
        let before =
            |point: &&Checkpoint| point.cluster.moment() <= here && point.commands <= self.given;
        let branch = Branch {
            left: 0,
            parent: Some((self.active, here)),
            shared: self.given,
            commands: old.commands[..self.given].to_vec(),
            timeline,
            checkpoints: old.checkpoints.iter().filter(before).cloned().collect(),
            head: here,
        };
        self.branches.push(branch);
        self.leave_for(self.branches.len() - 1);
    }

    fn leave_for(&mut self, branch: BranchId) {
        self.left += 1;
        self.branches[self.active].left = self.left;
        self.active = branch;
    }

    /// Puts branches aside, those left longest ago first, until all together have at most so many
    /// bytes of records and so many checkpoints.
    fn put_aside(&mut self, record_bytes_max: usize, checkpoints_max: usize) {
        let is_too_much = |branches: &[Branch]| {
            let bytes: usize = branches.iter().map(|it| it.timeline.bytes_shared()).sum();
            let parts: usize = branches.iter().map(Branch::checkpoints_shared).sum();
            bytes > record_bytes_max || parts > checkpoints_max.saturating_mul(WHOLE)
        };
        while is_too_much(&self.branches) {
            let others = self.branches.iter_mut().enumerate().filter(|(id, _)| *id != self.active);
            let full = others.map(|(_, branch)| branch).filter(|it| !it.checkpoints.is_empty());
            let Some(first) = full.min_by_key(|branch| branch.left) else { break };
            first.checkpoints = Vec::new();
            first.timeline = Timeline::new(RECORD_BYTES_MAX);
        }
    }

    /// Gives a branch that was put aside what another has of their common past.
    fn bring_back(&mut self, branch: BranchId) {
        let commands = &self.branches[branch].commands;
        if !self.branches[branch].checkpoints.is_empty() {
            return;
        }
        let common = |other: &Branch| -> Vec<Checkpoint> {
            let points = other.checkpoints.iter();
            points.take_while(|point| point.is_of(other, commands)).cloned().collect()
        };
        let position = |points: &[Checkpoint]| points.last().map(|it| it.cluster.moment().position);
        let pasts = self.branches.iter().map(|other| (common(other), &other.timeline));
        let past = pasts.max_by_key(|(points, _)| position(points));
        let (points, timeline) = past.expect("there are branches");
        let mut timeline = timeline.clone();
        let last = points.last().expect("every branch begins where the cluster was switched on");
        timeline.cut(last.cluster.next_record());
        (self.branches[branch].checkpoints, self.branches[branch].timeline) = (points, timeline);
    }
}

impl Target {
    /// Behind the last event before `position` and up to `time`.
    const fn by(position: u64, time: Time) -> Self {
        Self { moment: Moment { position, time }, given: None }
    }
}

#[cfg(test)]
mod tests {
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
    fn a_branch_that_was_put_aside_is_made_again() {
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

        session.put_aside(usize::MAX, usize::MAX);
        assert!(!session.branches[0].checkpoints.is_empty(), "there is room for both");
        session.put_aside(0, 0);
        assert!(session.branches[0].checkpoints.is_empty());
        assert!(!session.branches[1].checkpoints.is_empty(), "somebody is there");

        session.switch(0);
        let from = session.cluster().now();
        assert!(from > start + Duration::from_secs(20), "it begins near where the two parted");
        session.settle();
        assert_eq!(session.cluster().record_hash(), hash);
        assert!(session.timeline().from(RecordId(1)).map(|(id, _)| id.0).eq(records));
    }
}
