//! `orrery lesson check`: proves that a lesson's goals, tasks and questions work.
//!
//! A `wrong` attempt plays for a minute longer than the solution takes. One with an unknown
//! command, flag or resource type is an error, because it tests nothing.

mod attempts;
mod strict;
mod variations;

use std::time::Duration;

use super::task::{Attempt, Evaluation, Task};
use super::{
    Action, Control, LessonStep, Script, ScriptError, ScriptRunner, Step, Verdict, addons,
};
use orrery_bundle::LANGUAGES;
use orrery_bundle::picture::{OUTPUT, find_words};

use attempts::Solved;
pub use strict::strict_errors;
pub use variations::unchecked_values;

/// How much longer than the solution an attempt that must fail is watched.
const WRONG_MARGIN: Duration = Duration::from_secs(60);
/// How long an attempt that must pass may take.
const SOLUTION_MAX: Duration = Duration::from_secs(600);
/// The errors by which a command is known not to have done what its author meant.
const MISTYPED: [&str; 6] = [
    "command not found",
    "syntax error",
    "unknown command",
    "unknown flag",
    "unknown shorthand flag",
    "the server doesn't have a resource type",
];

/// The result of checking a lesson.
#[derive(Clone, Debug, Default)]
pub struct LessonReport {
    pub errors: Vec<ScriptError>,
    /// The line of each step that asks, and the answer that the cluster gave.
    pub answers: Vec<(usize, String)>,
    /// The number of solutions that were played and accepted.
    #[doc(hidden)]
    pub accepted: usize,
    /// The number of wrong attempts that were played and refused.
    #[doc(hidden)]
    pub refused: usize,
}

impl LessonReport {
    fn fail(&mut self, line: usize, message: String) {
        self.errors.push(ScriptError { file: String::new(), line, column: 1, message });
    }
}

/// Plays a lesson, and every attempt at its tasks.
pub fn check_lesson(script: &Script) -> LessonReport {
    let mut report = LessonReport::default();
    script.beats.iter().for_each(|step| check_texts(step, &mut report));
    let mut runner = ScriptRunner::new(script);
    let mut lesson_steps = script.beats.iter().filter(|step| step.at.is_none());
    let mut current = None;
    let mut task_start = None;
    let mut solution = Vec::new();
    let mut printed = Vec::new();
    for step in &script.steps {
        if let (Action::Beat(_), Some(ended)) = (&step.action, current) {
            check_control(script, ended, &runner, &mut report);
            check_cited_output(ended, &printed, &mut report);
        }
        let played = runner.play(step);
        printed.extend(played.output);
        if let Some(message) = failure(step, &played.verdict) {
            report.fail(step.line, message);
        }
        match (&step.action, current) {
            (Action::Beat(_), _) => {
                current = lesson_steps.next();
                task_start = runner.task().is_some().then(|| runner.clone());
                solution.clear();
            }
            (Action::Conclude, Some(lesson_step)) => match task_start.take() {
                Some(start) => {
                    let now = |runner: &ScriptRunner| runner.session().cluster().now();
                    let watch = now(&runner).since(now(&start)) + WRONG_MARGIN;
                    let line = lesson_step.line;
                    let solved =
                        Solved { line, start: &start, end: &runner, solution: &solution, watch };
                    check_task(&solved, &mut report);
                }
                None => check_answer(lesson_step, runner.answer().unwrap_or_default(), &mut report),
            },
            (Action::Tell, _) => {}
            (action, _) => solution.push(action.clone()),
        }
    }
    if let Some(last) = current {
        check_control(script, last, &runner, &mut report);
        check_cited_output(last, &printed, &mut report);
    }
    report
}

/// Checks that the text of each `show output` has been printed by the end of its step. In a task,
/// it may be meant for a command that only the learner types.
fn check_cited_output(step: &LessonStep, printed: &[String], report: &mut LessonReport) {
    if step.is_graded() {
        return;
    }
    for shown in &step.show {
        if let Some((OUTPUT, text)) = shown.split_once(' ')
            && !printed.iter().any(|output| find_words(output, text).is_some())
        {
            report.fail(step.line, format!("show output: no command has printed {text:?}"));
        }
    }
}

/// Checks that a step's control shows a value at the step's end, and can set each of the others.
fn check_control(
    script: &Script,
    step: &LessonStep,
    end: &ScriptRunner,
    report: &mut LessonReport,
) {
    let Some(control) = Control::of(script, step) else { return };
    if !script.beats.iter().any(LessonStep::is_exercise) {
        return report.fail(control.line, "a control needs a lesson with an ask or a task".into());
    }
    let found = control.value(end.session().cluster());
    if !control.values.contains(&found) {
        report.fail(control.line, format!("the step ends with {found:?}, which is not a value"));
    }
    let mut runner = end.clone();
    for value in &control.values {
        let line = control.command(value);
        runner.play(&addons::step(Action::Run { line, expected: None, lines: String::new() }));
        runner.play(&addons::step(Action::Wait(Duration::from_millis(100))));
        let found = control.value(runner.session().cluster());
        if found != *value {
            report.fail(control.line, format!("the command for {value} leaves {found:?}"));
        }
    }
}

/// Describes why a step of the script failed, if it did.
pub fn failure(step: &Step, verdict: &Verdict) -> Option<String> {
    let Verdict::Differs { expected, found } = verdict else { return None };
    let found = found.as_deref().unwrap_or("nothing");
    Some(match expected {
        _ if step.action == Action::Conclude => {
            format!("the solution does not solve the task: {found}")
        }
        Some(expected) => format!("expected {expected:?}, found {found:?}"),
        None => found.to_owned(),
    })
}

/// Checks that both languages offer the same choices and the same number of hints.
fn check_texts(step: &LessonStep, report: &mut LessonReport) {
    let [en, ko] = step.words.each_ref().map(|text| &text.exercise);
    if !en.choices.iter().map(|it| &it.0).eq(ko.choices.iter().map(|it| &it.0)) {
        report.fail(step.line, "the choices have other values in en than in ko".into());
    }
    if en.hints.len() != ko.hints.len() {
        let en = en.hints.len();
        let ko = ko.hints.len();
        report.fail(step.line, format!("the task has {en} hints in en and {ko} in ko"));
    } else if en.hint_checks != ko.hint_checks {
        report.fail(step.line, "the hints are for other checks in en than in ko".into());
    }
    if !en.failures.keys().eq(ko.failures.keys()) {
        report.fail(step.line, "`### Fails` is for other checks in en than in ko".into());
    }
    let [en_signs, ko_signs] = [en, ko].map(|it| it.mistakes.iter().map(|it| (it.check, &it.sign)));
    if !en_signs.eq(ko_signs) {
        report.fail(step.line, "`### Fails … if` has other conditions in en than in ko".into());
    }
    let parts = step.words.each_ref().map(|it| [&it.text, &it.exercise.why, &it.exercise.recap]);
    for (at, language) in LANGUAGES.iter().enumerate() {
        let names = ["text", "`### Why`", "`### Recap`"].iter().enumerate();
        let lacks = |(part, _): &(usize, _)| {
            parts[at][*part].is_empty() && !parts[1 - at][*part].is_empty()
        };
        for (_, name) in names.filter(lacks) {
            report.fail(step.line, format!("this step has no {name} in {language}"));
        }
    }
}

fn check_answer(step: &LessonStep, answer: &str, report: &mut LessonReport) {
    report.answers.push((step.line, answer.to_owned()));
    let (Some(question), choices) = (&step.question, &step.words[0].exercise.choices) else {
        return;
    };
    let right = choices.iter().filter(|(value, _)| question.accepts(value, answer)).count();
    if !choices.is_empty() && right != 1 {
        report.fail(
            step.line,
            format!("the answer is {answer:?}, which {right} of the choices give"),
        );
    }
}

/// Checks a task from its start.
fn check_task(solved: &Solved<'_>, report: &mut LessonReport) {
    let Solved { line, start, watch, .. } = *solved;
    let Some(task) = start.task() else { return };
    // The fields are read at once, and no command needs to run.
    let now = Evaluation::start(task, start.session(), false);
    for (check, result) in task.checks.iter().zip(now.results()).filter(|(it, _)| it.is_kept) {
        // A command may be kept that cannot succeed until the fault is fixed; a field must exist.
        let is_field = !check.source.starts_with("keep $");
        if let Some(result) = result.as_ref().filter(|result| is_field && !result.holds) {
            report.fail(check.line, format!("there is nothing to keep: {}", result.reading));
        }
    }
    if is_solved(start.clone(), task, watch) {
        report.fail(line, "the task is solved without doing anything".into());
    }
    for Attempt { line, solves, actions, .. } in &task.attempts {
        let mut runner = start.clone();
        let play = |action: &Action| runner.play(&addons::step(action.clone())).output;
        let output = actions.iter().filter_map(play).collect::<Vec<_>>().join("\n");
        let is_mistake = |line: &&str| MISTYPED.iter().any(|error| line.contains(error));
        if let Some(error) = output.lines().find(is_mistake).filter(|_| !solves) {
            report.fail(*line, format!("this wrong attempt is mistyped: {error}"));
            continue;
        }
        if !solves {
            runner.want_only_verdict();
        }
        match outcome(runner, task, if *solves { SOLUTION_MAX } else { watch }) {
            Ok(()) if !solves => {
                let last = output.lines().last().map(|it| format!("; its output ends with {it:?}"));
                let last = last.unwrap_or_default();
                report.fail(*line, format!("this wrong attempt solves the task{last}"));
            }
            Err(why) if *solves => {
                report.fail(*line, format!("this does not solve the task: {why}"))
            }
            Ok(()) => report.accepted += 1,
            Err(_) => report.refused += 1,
        }
    }
    if !task.is_action {
        // The lesson's own.
        report.accepted += 1;
        solved.check_attempts_exist(task, report);
    }
}

fn is_solved(mut runner: ScriptRunner, task: &Task, limit: Duration) -> bool {
    runner.want_only_verdict();
    outcome(runner, task, limit).is_ok()
}

/// Waits for at most `limit` until a task is solved, or returns why it is not.
fn outcome(mut runner: ScriptRunner, task: &Task, limit: Duration) -> Result<(), String> {
    let none = addons::step(Action::Tell);
    runner.begin(&none);
    runner.await_task(task.clone(), limit);
    while !runner.go_on(u64::MAX) {}
    failure(&none, &runner.played(&none).verdict).map_or(Ok(()), Err)
}

#[cfg(test)]
mod tests;
