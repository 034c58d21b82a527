//! Demands a second solution and a failed deletion of a task, and makes them up if it has none.
//!
//! The second solution makes the same changes with manifests and patches. The deletion is of the
//! solution's objects, and is not tried if the solution only deletes.

use std::time::Duration;

use super::{LessonReport, SOLUTION_MAX, is_solved};
use crate::task::{Attempt, CHECKS_MAX, Change, Task, Typed, changes};
use crate::{Action, ScriptRunner, addons};

/// The words by which an attempt is known to delete something.
const DELETING: [&str; 6] = ["delete", "del", "rm", "remove", "wipe", "terminate"];

/// A task that has been played.
pub(super) struct Solved<'a> {
    /// The line of its `task`.
    pub line: usize,
    pub start: &'a ScriptRunner,
    pub end: &'a ScriptRunner,
    pub solution: &'a [Action],
    /// How long an attempt that must fail is watched.
    pub watch: Duration,
}

impl Solved<'_> {
    /// Checks that the task accepts another solution, and refuses a deletion.
    pub(super) fn check_attempts_exist(&self, task: &Task, report: &mut LessonReport) {
        let (also, wrong): (Vec<&Attempt>, Vec<&Attempt>) =
            task.attempts.iter().partition(|it| it.solves);
        let has_other = also.iter().any(|it| it.actions != self.solution);
        let accepts_manifests = also.is_empty() && self.accepts_manifests(task);
        report.accepted += usize::from(accepts_manifests);
        if !has_other && !accepts_manifests {
            let message = "the task needs an `also` line with a second, different solution";
            report.fail(self.line, message.into());
        }
        if !wrong.into_iter().any(deletes) && !self.refuses_deletion(task, report) {
            let message = "the task needs a `wrong` line that deletes what the task is about";
            report.fail(self.line, message.into());
        }
    }

    fn changes(&self) -> Vec<Change> {
        if self.solution.is_empty() {
            return Vec::new();
        }
        let end = self.end.session();
        let mut changes = changes(self.start.session().cluster(), end.cluster(), &Typed::of(end));
        changes.truncate(CHECKS_MAX);
        changes
    }

    /// Returns whether the solution's changes also solve the task as manifests and patches.
    fn accepts_manifests(&self, task: &Task) -> bool {
        let actions: Vec<Action> = self.changes().iter().map(|it| run(it.command())).collect();
        !actions.is_empty() && self.is_solved_by(task, actions, SOLUTION_MAX)
    }

    /// Returns whether the task notices that an object of its solution was deleted afterwards. One
    /// whose solution only deletes has nothing to lose.
    fn refuses_deletion(&self, task: &Task, report: &mut LessonReport) -> bool {
        let changes = self.changes();
        let deletions: Vec<String> = changes.iter().filter_map(Change::deletion).collect();
        let is_refused = |deletion: &String| {
            let actions = self.solution.iter().cloned().chain([run(deletion.clone())]);
            !self.is_solved_by(task, actions.collect(), self.watch)
        };
        let has_refused = deletions.iter().any(is_refused);
        report.refused += usize::from(has_refused);
        has_refused || !changes.is_empty() && deletions.is_empty()
    }

    fn is_solved_by(&self, task: &Task, actions: Vec<Action>, limit: Duration) -> bool {
        let mut runner = self.start.clone();
        actions.into_iter().for_each(|action| _ = runner.play(&addons::step(action)));
        is_solved(runner, task, limit)
    }
}

fn run(line: String) -> Action {
    Action::Run { line, expected: None, lines: String::new() }
}

fn deletes(attempt: &Attempt) -> bool {
    let commands = attempt.source.split(['$', ';', '|', '\n']).map(str::trim);
    let mut words = commands.filter(|it| !it.starts_with("echo ")).flat_map(str::split_whitespace);
    words.any(|word| DELETING.contains(&word))
}
