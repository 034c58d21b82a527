//! Another branch, kept at the instant that is shown.
//!
//! Invariant: it is a session of its own, which nobody gives a command: what it had not come to yet
//! happens as it would have. Without one nothing here costs anything.

use std::sync::Arc;

use orrery_cluster::{Branch, BranchId, Session};
use orrery_sim::Time;
use orrery_timeline::Moment;
use orrery_view::clock;
use orrery_view::compare::Comparison;
use orrery_view::host::Change;

use super::drive::Work;
use super::host::{EngineHost, ROUND};
use super::names::instant;
use super::picture::Pictures;

/// Events handled in one slice.
const SLICE: u64 = 64;

/// Another branch beside the one that is shown.
pub struct Comparing {
    /// The branch that is shown, and the other one.
    branches: [BranchId; 2],
    /// The session on the other branch.
    session: Session,
    pictures: Pictures,
    /// Where it goes.
    target: Option<Time>,
    /// Whether it is not there yet.
    is_behind: bool,
    /// What was shown when it was last told, and in which frame that was.
    told: Option<(Shown, u64)>,
}

/// The branch that is shown, its moment, and how much had been done there.
type Shown = (BranchId, Moment, usize);

impl EngineHost {
    /// Compares the branch that is shown with another one from now on, or no longer.
    pub(super) fn compare_with(&mut self, other: Option<clock::BranchId>) {
        let others = 0..self.session.branches().len();
        let other = other.map(|other| other.0 as usize);
        let other = other.filter(|other| others.contains(other) && *other != self.session.active());
        if other.is_none() && self.comparing.is_none() {
            return;
        }
        self.comparing = other
            .map(|other| Box::new(Comparing::new(&self.session, other, self.pictures.beside())));
        // That one compares can be seen at once; what differs comes when it is known.
        let begun = self.comparing.as_ref().map(|comparing| comparing.view(&self.session));
        self.out.push(Change::Comparison(begun.map(Arc::new)));
    }

    /// Brings the other branch to the instant that is shown. Says whether it is still on its way.
    pub(super) fn catch_up(&mut self) -> bool {
        match &mut self.comparing {
            // Where a seek goes is shown when it is there.
            Some(comparing) if !matches!(self.work, Work::Seek(_)) => {
                comparing.follow(&self.session);
                comparing.is_behind
            }
            _ => false,
        }
    }

    /// Tells what differs, if something else is shown than when it was last told. While time runs
    /// that is a few times a second.
    pub(super) fn tell_comparison(&mut self) {
        let (frame, tells_all) = (self.frame, self.tells_all());
        let session = &self.session;
        let now = Some(session.cluster().now());
        let is_there = |it: &&mut Box<Comparing>| !it.is_behind && it.target == now;
        let Some(comparing) = self.comparing.as_mut().filter(is_there) else { return };
        let shown = (session.active(), session.cluster().moment(), session.done().len());
        let is_due = comparing
            .told
            .is_none_or(|(told, at)| told != shown && (tells_all || frame >= at + ROUND));
        if is_due {
            comparing.told = Some((shown, frame));
            comparing.pictures.look(comparing.session.cluster());
            let pictures = [self.pictures.shown(), comparing.pictures.shown()];
            let compared = comparing.view(session).with(pictures);
            self.out.push(Change::Comparison(Some(Arc::new(compared))));
        }
    }
}

impl Comparing {
    fn new(shown: &Session, other: BranchId, pictures: Pictures) -> Self {
        let mut session = shown.clone();
        session.switch(other);
        Self {
            branches: [shown.active(), other],
            session,
            pictures,
            target: None,
            is_behind: true,
            told: None,
        }
    }

    /// Goes on towards the instant that `shown` stands at.
    fn follow(&mut self, shown: &Session) {
        let [here, there] = self.branches;
        if shown.active() == there {
            // The two have changed places.
            *self = Self::new(shown, here, self.pictures.beside());
        }
        self.branches[0] = shown.active();
        let now = shown.cluster().now();
        if self.target != Some(now) {
            self.target = Some(now);
            self.session.seek(now);
        }
        if self.session.seek_on(SLICE) && self.session.cluster().now() < now {
            self.session.play(now, SLICE);
        }
        self.is_behind = self.session.is_seeking() || self.session.cluster().now() < now;
    }

    /// What is known before anything has been compared.
    fn view(&self, shown: &Session) -> Comparison {
        let cluster = shown.cluster();
        Comparison {
            at: instant(cluster, cluster.now()),
            parted: instant(cluster, parted(shown.branches(), self.branches)),
            branches: self.branches.map(|branch| clock::BranchId(branch as u32)),
            ..Comparison::default()
        }
    }
}

/// Until when two branches are one.
fn parted(branches: &[Branch], pair: [BranchId; 2]) -> Time {
    let [one, other] = pair.map(|branch| Branch::way(branches, branch).collect::<Vec<_>>());
    let common = one.iter().find_map(|(branch, until)| {
        let (_, also) = other.iter().find(|(other, _)| other == branch)?;
        Some(until.min(also).time)
    });
    common.unwrap_or_default()
}
