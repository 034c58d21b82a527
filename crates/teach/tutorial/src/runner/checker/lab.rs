//! Plays a lab without a reader.
//!
//! The reader's part is taken by the marked commands and the folded solutions. In a step without a
//! visible mark, the other blocks run too. No remedy is taken, and no blank is filled.

use std::sync::Arc;
use std::time::Duration;

use super::{BlockReport, Checker, CommandReport, Supplies, TURN_EVENTS_MAX};
use crate::lab::{Lab, LabBlock, Part, PartKind};
use crate::runner::lab::Task;
use crate::runner::settling::Settling;
use crate::runner::{Outcome, Refusal, Report};
use crate::{Marks, Plan};

/// The seconds before each try of a check that follows its solution.
const PAUSES: [u64; 3] = [5, 30, 90];

/// Why a lab or a part has not run whole. Of several reasons, the first is given.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Shortfall {
    NeedsInternet,
    NotSimulated,
    NeedsReader,
    Failed,
}

/// What a part of a lab did.
#[derive(Default)]
pub struct PartReport {
    pub setup: Option<Report>,
    /// Whether its check passed before the solution.
    pub passed_before: bool,
    pub blocks: Vec<BlockReport>,
    /// Whether a folded solution has run, or a command has tried to change an object.
    pub has_solution: bool,
    /// Its check, after the solution.
    pub check: Option<Report>,
}

impl Shortfall {
    fn of_refusal(refusal: &Refusal) -> Self {
        match refusal {
            Refusal::Download(_) => Self::NeedsInternet,
            Refusal::NotSimulated(_) => Self::NotSimulated,
        }
    }

    fn of_script(report: &Report) -> Option<Self> {
        let cause = report.refusal.as_ref().map_or(Self::Failed, Self::of_refusal);
        (!report.is_clean()).then_some(cause)
    }

    pub fn of_command(command: &CommandReport) -> Option<Self> {
        match (&command.refusal, command.outcome) {
            (Some(refusal), _) => Some(Self::of_refusal(refusal)),
            (_, Outcome::Done | Outcome::Stopped | Outcome::NotSaved) => None,
            (_, Outcome::NotRun | Outcome::Incomplete) => Some(Self::NeedsReader),
            _ if crate::placeholder(&command.text).is_some() => Some(Self::NeedsReader),
            _ => Some(Self::Failed),
        }
    }
}

impl PartReport {
    pub fn commands(&self) -> impl Iterator<Item = &CommandReport> {
        self.blocks.iter().flat_map(|it| &it.commands)
    }

    /// Returns whether the simulation has refused something to a script or a command.
    pub fn has_refusal(&self) -> bool {
        self.setup.iter().chain(&self.check).any(|it| it.refusal.is_some())
            || self.commands().any(|it| it.refusal.is_some())
    }

    /// Returns why the part has not run whole. If it has a check, that alone judges its commands.
    pub fn shortfall(&self) -> Option<Shortfall> {
        let of_setup = self.setup.as_ref().and_then(Shortfall::of_script);
        let of_commands = self.commands().filter_map(Shortfall::of_command).min();
        let Some(check) = &self.check else { return of_setup.or(of_commands) };
        let is_unsolved = (!self.has_solution).then_some(Shortfall::NeedsReader);
        let causes = |own| [Some(own), of_commands, is_unsolved].into_iter().flatten().min();
        of_setup.or(Shortfall::of_script(check).and_then(causes))
    }
}

/// Returns whether a block is part of what the reader is to do.
fn is_solution(block: &LabBlock, plan: &Plan, part: &Part) -> bool {
    let is_marked = |it: &LabBlock| Marks::parse(&it.block.marks).exec;
    let has_visible_marks = || part.markup.blocks.iter().any(|it| is_marked(it) && !it.is_folded);
    match plan {
        _ if is_marked(block) => true,
        _ if part.kind != PartKind::Step => false,
        Plan::File { applies: false, .. } => true,
        Plan::File { .. } if Marks::parse(&block.block.marks).file.is_some() => true,
        Plan::File { .. } | Plan::Shell { .. } => block.is_folded || !has_visible_marks(),
        Plan::None | Plan::Setup => false,
    }
}

impl Checker {
    /// Plays every part of a lab. The checker must have the cluster of [`Lab::setup`].
    pub fn play_lab(&mut self, lab: &Arc<Lab>, supplies: &Supplies<'_>) -> Vec<PartReport> {
        self.runner.keeps_all_entries = true;
        self.runner.open_lab(lab.clone(), None);
        let parts = lab.parts.iter().enumerate();
        parts.map(|(at, part)| self.play_part(at, part, supplies)).collect()
    }

    fn play_part(&mut self, at: usize, part: &Part, supplies: &Supplies<'_>) -> PartReport {
        self.runner.show_part(at);
        self.runner.prepare_lab(&self.session);
        self.drive(supplies);
        let mut report =
            PartReport { setup: self.report_of(Task::Prepare(at)), ..PartReport::default() };
        if report.setup.is_some() {
            self.settle();
        }
        if part.kind == PartKind::Finish {
            return report;
        }
        report.passed_before = self.check(at, supplies).is_some_and(|it| it.is_clean());
        let mut blocks = self.runner.runnable();
        blocks.retain(|it| is_solution(&part.markup.blocks[*it], &self.runner.plans[*it], part));
        report.blocks = self.run_blocks(&blocks, supplies);
        let runs = blocks.iter().flat_map(|it| self.runner.runs_of(*it, &self.session));
        report.has_solution = blocks.iter().any(|it| part.markup.blocks[*it].is_folded)
            || runs.into_iter().any(|run| !run.results.writes().is_empty());
        // Without a command, waiting longer would only cost time.
        let tries = if blocks.is_empty() { 1 } else { PAUSES.len() };
        for pause in PAUSES.into_iter().take(tries).filter(|_| !part.check.is_empty()) {
            self.pass(Duration::from_secs(pause));
            report.check = self.check(at, supplies);
            if report.check.as_ref().is_some_and(|it| it.code == Some(0)) {
                break;
            }
        }
        report
    }

    fn report_of(&self, task: Task) -> Option<Report> {
        self.runner.lab.as_ref()?.report(task, &self.session).cloned()
    }

    fn check(&mut self, part: usize, supplies: &Supplies<'_>) -> Option<Report> {
        self.runner.check_part(&self.session);
        self.drive(supplies);
        self.report_of(Task::Check(part))
    }

    /// Lets time pass, and stops the loops that would keep it from passing.
    fn pass(&mut self, time: Duration) {
        let until = self.session.cluster().now() + time;
        while self.session.play(until, TURN_EVENTS_MAX) == TURN_EVENTS_MAX {
            self.stop_spinning();
        }
    }

    /// Waits for the pods that a set-up has started, as a reader does while reading.
    fn settle(&mut self) {
        let mut settling = Settling::new(self.session.cluster().now());
        while !settling.is_over(self.session.cluster()) {
            self.pass(Duration::from_secs(1));
        }
    }
}
