//! Branch comparison: keeps a second branch at the displayed time.
//!
//! Invariant: the second branch is a separate session that receives no commands; past its head it
//! runs on undisturbed. This module costs nothing unless a comparison is active.

use std::sync::Arc;

use orrery_cluster::{Branch, BranchId, Session};
use orrery_protocol::host::Change;
use orrery_sim::Time;
use orrery_timeline::Moment;
use orrery_view::clock;
use orrery_view::compare::Comparison;

use super::map::picture::PictureTracker;
use super::names::instant;
use super::work::Work;
use crate::context::{Context, UPDATE_CYCLE};

/// Maximum number of events handled per slice.
const SLICE: u64 = 64;

/// An active comparison of the displayed branch with another.
pub(crate) struct BranchComparison {
    /// The displayed branch and the compared branch.
    branches: [BranchId; 2],
    /// The session on the compared branch.
    session: Session,
    pictures: PictureTracker,
    /// The time that `session` is advancing to.
    target: Option<Time>,
    /// True until `session` reaches `target`.
    is_behind: bool,
    /// The displayed state and frame number when the comparison was last emitted.
    last_emitted: Option<(DisplayedState, u64)>,
}

/// The displayed branch, its moment and the number of commands applied by then.
type DisplayedState = (BranchId, Moment, usize);

#[derive(Default)]
pub(crate) struct Comparer {
    pub open: Option<Box<BranchComparison>>,
}

impl Comparer {
    /// Starts comparing the displayed branch with `other`; `None` ends the comparison.
    pub(super) fn start(
        &mut self,
        cx: Context<'_>,
        other: Option<clock::BranchId>,
        out: &mut Vec<Change>,
    ) {
        let others = 0..cx.session.branches().len();
        let other = other.map(|other| other.0 as usize);
        let other = other.filter(|other| others.contains(other) && *other != cx.session.active());
        if other.is_none() && self.open.is_none() {
            return;
        }
        self.open = other.map(|other| {
            Box::new(BranchComparison::new(cx.session, other, cx.pictures.empty_with_same_colors()))
        });
        // The page shows the comparison immediately; the differences follow once computed.
        let initial = self.open.as_ref().map(|comparing| comparing.view(cx.session));
        out.push(Change::Comparison(initial.map(Arc::new)));
    }

    /// Advances the compared branch toward the displayed time. Returns whether it is still behind.
    pub(super) fn catch_up(&mut self, cx: Context<'_>) -> bool {
        match &mut self.open {
            // During a seek the target time is not displayed yet, so the comparison waits.
            Some(comparing) if !matches!(cx.work, Work::Seek(_)) => {
                comparing.advance(cx.session);
                comparing.is_behind
            }
            _ => false,
        }
    }

    /// Emits the differences if the displayed state has changed; a few times a second while
    /// playing.
    pub(super) fn emit(&mut self, cx: Context<'_>, out: &mut Vec<Change>) {
        let frame = cx.frame;
        let session = cx.session;
        let now = Some(session.cluster().now());
        let is_caught_up = |it: &&mut Box<BranchComparison>| !it.is_behind && it.target == now;
        let Some(comparing) = self.open.as_mut().filter(is_caught_up) else { return };
        let displayed = (session.active(), session.cluster().moment(), session.done().len());
        let is_due = comparing.last_emitted.is_none_or(|(previous, at)| {
            previous != displayed && (cx.is_full_update() || frame >= at + UPDATE_CYCLE)
        });
        if is_due {
            comparing.last_emitted = Some((displayed, frame));
            comparing.pictures.update(comparing.session.cluster());
            let pictures = [cx.pictures.current(), comparing.pictures.current()];
            let compared = comparing.view(session).with(pictures);
            out.push(Change::Comparison(Some(Arc::new(compared))));
        }
    }
}

impl BranchComparison {
    fn new(displayed: &Session, other: BranchId, pictures: PictureTracker) -> Self {
        let mut session = displayed.clone();
        session.switch(other);
        Self {
            branches: [displayed.active(), other],
            session,
            pictures,
            target: None,
            is_behind: true,
            last_emitted: None,
        }
    }

    /// Advances one slice toward the current time of `displayed`.
    fn advance(&mut self, displayed: &Session) {
        let [current, compared] = self.branches;
        if displayed.active() == compared {
            // The user switched to the compared branch, so the two swap roles.
            *self = Self::new(displayed, current, self.pictures.empty_with_same_colors());
        }
        self.branches[0] = displayed.active();
        let now = displayed.cluster().now();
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
    fn view(&self, displayed: &Session) -> Comparison {
        let cluster = displayed.cluster();
        Comparison {
            at: instant(cluster, cluster.now()),
            diverged_at: instant(cluster, divergence_time(displayed.branches(), self.branches)),
            branches: self.branches.map(|branch| clock::BranchId(branch as u32)),
            ..Comparison::default()
        }
    }
}

/// Returns the time at which two branches diverge.
fn divergence_time(branches: &[Branch], pair: [BranchId; 2]) -> Time {
    let [one, other] = pair.map(|branch| Branch::ancestry(branches, branch).collect::<Vec<_>>());
    let common = one.iter().find_map(|(branch, until)| {
        let (_, other_until) = other.iter().find(|(other, _)| other == branch)?;
        Some(until.min(other_until).time)
    });
    common.unwrap_or_default()
}
