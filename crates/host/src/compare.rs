//! Branch comparison: keeps a second branch at the displayed time.
//!
//! Invariant: the second branch is a separate session that receives no commands; past its head it
//! runs on undisturbed. This module costs nothing unless a comparison is active.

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

/// Maximum number of events handled per slice.
const SLICE: u64 = 64;

/// An active comparison of the displayed branch with another.
pub struct Comparing {
    /// The displayed branch and the compared branch.
    branches: [BranchId; 2],
    /// The session on the compared branch.
    session: Session,
    pictures: Pictures,
    /// The time that `session` is advancing to.
    target: Option<Time>,
    /// True until `session` reaches `target`.
    is_behind: bool,
    /// The displayed state and frame number when the comparison was last emitted.
    told: Option<(Shown, u64)>,
}

/// The displayed branch, its moment and the number of commands applied by then.
type Shown = (BranchId, Moment, usize);

impl EngineHost {
    /// Starts comparing the displayed branch with `other`; `None` ends the comparison.
    pub(super) fn compare_with(&mut self, other: Option<clock::BranchId>) {
        let others = 0..self.session.branches().len();
        let other = other.map(|other| other.0 as usize);
        let other = other.filter(|other| others.contains(other) && *other != self.session.active());
        if other.is_none() && self.comparing.is_none() {
            return;
        }
        self.comparing = other
            .map(|other| Box::new(Comparing::new(&self.session, other, self.pictures.beside())));
        // The page shows the comparison immediately; the differences follow once computed.
        let begun = self.comparing.as_ref().map(|comparing| comparing.view(&self.session));
        self.out.push(Change::Comparison(begun.map(Arc::new)));
    }

    /// Advances the compared branch toward the displayed time. Returns whether it is still behind.
    pub(super) fn catch_up(&mut self) -> bool {
        match &mut self.comparing {
            // During a seek the target time is not displayed yet, so the comparison waits.
            Some(comparing) if !matches!(self.work, Work::Seek(_)) => {
                comparing.follow(&self.session);
                comparing.is_behind
            }
            _ => false,
        }
    }

    /// Emits the differences if the displayed state has changed; a few times a second while
    /// playing.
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

    /// Advances one slice toward the current time of `displayed`.
    fn follow(&mut self, shown: &Session) {
        let [here, there] = self.branches;
        if shown.active() == there {
            // The user switched to the compared branch, so the two swap roles.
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

    /// Returns the comparison without its differences.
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

/// Returns the time at which two branches diverge.
fn parted(branches: &[Branch], pair: [BranchId; 2]) -> Time {
    let [one, other] = pair.map(|branch| Branch::way(branches, branch).collect::<Vec<_>>());
    let common = one.iter().find_map(|(branch, until)| {
        let (_, also) = other.iter().find(|(other, _)| other == branch)?;
        Some(until.min(also).time)
    });
    common.unwrap_or_default()
}
