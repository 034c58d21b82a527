//! The playhead: what a feature borrows to play, seek or step.

use orrery_cluster::Session;
use orrery_protocol::host::{Change, Notice, Slice};
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{BranchId, SeekTo, StepSize};

use crate::context::Refresh;
use crate::stepping::{Skip, Stepping};
use crate::work::{Work, timeline_step_size};

pub(crate) struct Playhead<'a> {
    pub session: &'a mut Session,
    pub work: &'a mut Work,
    pub stepping: &'a mut Stepping,
    pub refresh: &'a mut Refresh,
    pub out: &'a mut Vec<Change>,
}

/// Borrows the [`Playhead`] of a presenter, and leaves its features free to change.
macro_rules! playhead {
    ($presenter:expr) => {
        $crate::playhead::Playhead {
            session: &mut $presenter.session,
            work: &mut $presenter.work,
            stepping: &mut $presenter.derived.stepping,
            refresh: &mut $presenter.refresh,
            out: &mut $presenter.out,
        }
    };
}
pub(crate) use playhead;

/// Returns whether an intent goes to another point of the history.
pub(crate) const fn moves(intent: &Intent) -> bool {
    matches!(intent, Intent::Seek(_) | Intent::Step { .. } | Intent::Branch(_))
}

impl Playhead<'_> {
    /// Leaves the displayed step for other work.
    pub(crate) fn begin(&mut self, work: Work) {
        *self.work = work;
        self.stepping.from = None;
    }

    pub(crate) fn seek(&mut self, to: SeekTo) {
        let from = self.session.cluster().config().start;
        match to {
            SeekTo::Start => self.session.seek_event(0),
            SeekTo::Now => self.session.seek_head(),
            SeekTo::Position(position) => self.session.seek_event(position),
            SeekTo::Time(time) => self.session.seek(from + time),
            SeekTo::OnBranch(BranchId(branch), position) => {
                self.session.switch(branch as usize);
                self.session.seek_event(position);
            }
            SeekTo::Failure(number) => {
                orrery_diagnosis::request::seek_before_failure(self.session, number);
                return self.begin(Work::Failure(number));
            }
            // Only a walkthrough knows where its steps are.
            SeekTo::Step(_) => return,
        }
        self.follow_seek();
    }

    /// Tracks the seek that the session has started, and runs its first slice immediately.
    pub(crate) fn follow_seek(&mut self) {
        self.begin(Work::Seek(self.session.cluster().now()));
        self.work.run_slice(self.session, Duration::ZERO);
    }

    pub(crate) fn skip_ahead(&mut self, time: Duration) {
        if matches!(self.work, Work::Idle | Work::Play) {
            let from = self.session.cluster().now();
            let was_playing = *self.work == Work::Play;
            self.begin(Work::SkipAhead { from, until: from + time, was_playing });
        }
    }

    /// Starts a step of `step_size`, which passes over the events of `skip`.
    pub(crate) fn step(&mut self, step_size: StepSize, skip: Option<Skip>) {
        self.stepping.from = Some(self.session.cluster().next_record());
        *self.work = Work::step(step_size, skip, self.session.cluster());
        // Another message always follows, but another write, action or event in etcd may not.
        self.stepping.speculative =
            (skip != Some(Skip::Timers)).then(|| Box::new(self.session.clone()));
        // Most steps are short, so the first slice runs immediately.
        self.run_slice(Duration::ZERO);
    }

    pub(crate) fn step_back(&mut self, step_size: StepSize, skip: Option<Skip>, is_in_raft: bool) {
        self.begin(Work::Idle);
        self.session.settle();
        if let Some(skip) = skip {
            return skip.go_back(self.session);
        }
        let size = timeline_step_size(step_size);
        let last = self.session.cluster().moment().position.saturating_sub(1);
        match self.session.timeline().previous_step(size, last) {
            // The Raft view stops after the event, which the caption then describes.
            Some(position) if is_in_raft => {
                self.session.seek_position(position);
                self.stepping.from = Some(self.session.cluster().next_record());
                self.session.seek_position(position + 1);
            }
            _ => _ = self.session.step_back(size),
        }
    }

    /// Runs one slice of work. A step that may find nothing runs on `speculative`.
    pub(crate) fn run_slice(&mut self, budget: Duration) -> Slice {
        let Some(mut speculative) =
            self.stepping.speculative.take().filter(|_| self.work.is_step())
        else {
            return self.work.run_slice(self.session, budget);
        };
        let slice = self.work.run_slice(&mut speculative, budget);
        match *self.work {
            work if work.is_step() => self.stepping.speculative = Some(speculative),
            Work::Missed => {
                self.begin(Work::Idle);
                self.out.push(Change::Notice(Notice::NothingAhead));
            }
            _ => *self.session = *speculative,
        }
        slice
    }
}
