//! Runs a lab's own scripts, before and between the blocks of its parts.
//!
//! Each run of a script is an `attempt`. `scripts` starts it, and `view` describes the lab.
//! `grading` runs a teacher's checks on a hand-in.
//!
//! Invariant: a part's set-up runs once on each branch, and before any of the part's blocks.

mod attempt;
mod grading;
mod scripts;
mod view;

use std::collections::VecDeque;
use std::sync::Arc;

use orrery_cluster::Session;
use orrery_view::tutorial::Source;

use super::Runner;
use super::saved::field;
use crate::lab::Lab;
use attempt::Attempt;

pub use attempt::Report;
pub use grading::{LabGrader, lab_of};
pub(super) use scripts::purpose_of;
pub use view::{CheckState, LabView, Notice};

/// Something that a lab's scripts do. A part is given by its index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Task {
    /// The assets and the platform's files are put on the machines.
    Upload,
    Prepare(usize),
    Check(usize),
}

/// A reader's way through a lab.
#[derive(Default)]
pub(super) struct LabRun {
    /// Empty in a restored session, until the files have been read again.
    lab: Arc<Lab>,
    shown: usize,
    /// The latest attempt at each task.
    attempts: Vec<Attempt>,
    queue: VecDeque<Task>,
    /// Whether set-up scripts go on after a command has failed, as the reader has asked.
    is_lenient: bool,
    /// Whether the reader waits for the tasks. A move in time ends that.
    is_active: bool,
}

impl LabRun {
    pub(super) fn has_work(&self) -> bool {
        self.is_active
    }

    pub(super) fn cancel(&mut self) {
        self.queue.clear();
        self.is_active = false;
    }

    /// Forgets all attempts, for a new cluster.
    pub(super) fn start_over(&mut self) {
        self.attempts.clear();
        self.shown = 0;
    }

    /// Returns the attempt at a task that has begun by the moment shown.
    fn attempt(&self, task: Task, session: &Session) -> Option<&Attempt> {
        self.attempts.iter().find(|it| it.task == task && it.at.is_past(session))
    }

    pub(super) fn report(&self, task: Task, session: &Session) -> Option<&Report> {
        self.attempt(task, session)?.report(session)
    }

    fn is_under_way(&self, task: Task, session: &Session) -> bool {
        self.queue.contains(&task)
            || self.attempt(task, session).is_some_and(|it| it.report(session).is_none())
    }

    /// Returns the tasks that must precede the part shown.
    fn preparations(&self) -> Vec<Task> {
        let parts = self.lab.parts.iter().enumerate().take(self.shown + 1);
        let scripted =
            parts.filter(|(_, it)| !it.background.is_empty() || !it.foreground.is_empty());
        let upload = (!self.lab.parts.is_empty()).then_some(Task::Upload);
        upload.into_iter().chain(scripted.map(|(at, _)| Task::Prepare(at))).collect()
    }

    /// Queues the preparations that this branch lacks.
    pub(super) fn resume(&mut self, session: &Session) {
        for task in self.preparations() {
            if self.attempt(task, session).is_none() && !self.queue.contains(&task) {
                self.queue.push_back(task);
            }
        }
        self.is_active = self.preparations().into_iter().any(|it| self.is_under_way(it, session))
            || self.is_under_way(Task::Check(self.shown), session);
    }

    /// Follows the running task or starts the next. Returns whether there is one.
    pub(super) fn advance(&mut self, session: &mut Session) -> bool {
        for attempt in &mut self.attempts {
            let is_open = attempt.at.is_past(session) && attempt.report(session).is_none();
            if is_open && !attempt.follow(session) {
                return true;
            }
        }
        let Some(task) = self.queue.pop_front() else {
            self.is_active = false;
            return false;
        };
        self.attempts.retain(|it| it.task != task);
        self.attempts.push(scripts::start(task, &self.lab, self.is_lenient, session));
        true
    }

    /// Returns the arguments of its `progress` lines.
    pub(super) fn save(&self, session: &Session) -> Vec<String> {
        let lenient = if self.is_lenient { " lenient" } else { "" };
        let attempts = self.attempts.iter().map(|it| it.to_line(session));
        std::iter::once(format!("lab shown={}{lenient}", self.shown)).chain(attempts).collect()
    }

    pub(super) fn restore(lines: &[String], session: &Session) -> Option<Self> {
        let own = lines.iter().find(|line| line.starts_with("lab "))?;
        Some(Self {
            shown: field(own, "shown")?.parse().ok()?,
            is_lenient: field(own, "lenient").is_some(),
            attempts: lines.iter().filter_map(|line| Attempt::of_line(line, session)).collect(),
            ..Self::default()
        })
    }
}

impl Runner {
    /// Takes a lab. Returns whether the session is that lab's already, and so needs no new cluster.
    pub fn open_lab(&mut self, lab: Arc<Lab>, source: Option<Source>) -> bool {
        let address = |source: Option<&Source>| source.map(|it| it.address.clone());
        let is_same = address(self.source()) == address(source.as_ref());
        let kept = self.lab.take().filter(|_| is_same && self.setup == lab.setup());
        let is_kept = kept.is_some();
        let run = self.lab.insert(LabRun { lab, ..kept.unwrap_or_default() });
        let shown = run.shown;
        self.page.source = source;
        self.show_part(shown);
        is_kept
    }

    /// Shows a part of the lab, or its last one.
    pub fn show_part(&mut self, part: usize) {
        let Some(mut run) = self.lab.take() else { return };
        run.shown = part.min(run.lab.parts.len().saturating_sub(1));
        let mut page = run.lab.page(run.shown);
        page.source = self.page.source.take();
        self.show_page(page, true);
        self.lab = Some(run);
    }

    /// Queues the set-up scripts of the lab that have not run, up to the part shown.
    pub fn prepare_lab(&mut self, session: &Session) {
        if let Some(run) = &mut self.lab {
            run.resume(session);
        }
    }

    /// Queues the check of the part shown.
    pub fn check_part(&mut self, session: &Session) {
        let Some(run) = &mut self.lab else { return };
        let task = Task::Check(run.shown);
        let has_check = run.lab.parts.get(run.shown).is_some_and(|it| !it.check.is_empty());
        run.resume(session);
        if has_check && !run.is_under_way(task, session) {
            run.queue.push_back(task);
            run.is_active = true;
        }
    }

    /// Lets the set-up scripts go on past a command that fails. Returns whether the lab must start
    /// over for that. Otherwise, the scripts of the part shown run again.
    pub fn skip_setup_failures(&mut self) -> bool {
        let Some(run) = &mut self.lab else { return false };
        run.is_lenient = true;
        let task = Task::Prepare(run.shown);
        run.attempts.retain(|it| it.task != task);
        run.shown == 0
    }
}
