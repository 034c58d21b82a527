//! Task directives: parses the lines that define a task's checks and attempts, and predictions.

use std::time::Duration;

use super::Reader;
use crate::task::CHECKS_MAX;
use crate::task::{Attempt, Check, Condition, Task};
use crate::tokens::{Token, Tokens};
use crate::{Action, Goal, Question, ScriptError, Step, directive, library};
use orrery_cluster::Topology;

/// The longest `hold`. Every evaluation of a solved task simulates that much.
const HOLD_MAX: Duration = Duration::from_secs(600);

impl Reader {
    /// Parses `goal`, `until`, `ask`, `keep`, `always`, `hold`, `also`, `wrong` and `then`.
    pub(super) fn task_directive(
        &mut self,
        name: Token<'_>,
        tokens: &mut Tokens<'_>,
    ) -> Result<Action, ScriptError> {
        let config = &self.setup.config;
        let topology = self.topology.get_or_insert_with(|| Topology::new(config));
        let is_custom = |kind: &str| declares_kind(&self.text, kind);
        let source = format!("{} {}", name.text, tokens.clone().take_rest());
        let condition = |tokens: &mut Tokens<'_>| match (tokens.take_command(), name.text) {
            (Some(line), _) => Ok(Condition::Command(line.to_owned())),
            (None, "keep") => Goal::parse_kept(tokens, &is_custom).map(Condition::State),
            (None, _) => Goal::parse(tokens, topology, &is_custom).map(Condition::State),
        };
        let check = |condition| Check {
            line: name.line,
            source: source.clone(),
            condition,
            is_kept: name.text == "keep",
        };
        if name.text == "until" {
            return Ok(wait_for(check(condition(tokens)?)));
        }
        let step = self.lesson_steps.last_mut();
        let step = step.ok_or_else(|| name.error("this must follow a beat HEADING"))?;
        match (name.text, &mut step.task) {
            ("ask", Some(_)) => return Err(name.error("a task cannot ask; put this in a beat")),
            ("ask", None) if step.question.is_some() => {
                return Err(name.error("a beat asks only one question"));
            }
            ("ask", None) => step.question = Some(Question::parse(tokens, topology, &is_custom)?),
            ("goal", None) => {
                let check = check(condition(tokens)?);
                if let Condition::State(goal) = &check.condition {
                    step.goals.push(goal.clone());
                }
                return Ok(wait_for(check));
            }
            (_, None) => return Err(name.error("this must follow a task")),
            ("goal" | "keep" | "always", Some(task)) if task.checks.len() == CHECKS_MAX => {
                return Err(name.error(format!("a task has at most {CHECKS_MAX} checks")));
            }
            ("goal" | "keep" | "always", Some(task)) => task.checks.push(check(condition(tokens)?)),
            ("hold", Some(task)) => {
                let token = tokens.require("a duration")?;
                let hold = Some(token.duration()?).filter(|hold| *hold <= HOLD_MAX);
                task.hold = hold.ok_or_else(|| token.error("the longest hold is 10m"))?;
            }
            (_, Some(task)) => {
                let action = match tokens.take_command() {
                    Some(line) => run(line),
                    None => match tokens.require("`$ COMMAND` or a directive")? {
                        until if until.text == "until" => wait_for(check(condition(tokens)?)),
                        other => directive::action(config, topology, other, tokens)?,
                    },
                };
                add_attempt(task, name, &source, action)?;
            }
        }
        Ok(Action::Tell)
    }

    /// Parses `step until CONDITION`, which stops at the very event that makes it true.
    pub(super) fn step_until(&mut self, tokens: &mut Tokens<'_>) -> Result<Action, ScriptError> {
        let until = tokens.require("until")?;
        match self.task_directive(until, tokens)? {
            Action::Await(goal) => Ok(Action::Await(goal.exact())),
            _ => Err(until.error("`step until` takes a condition on objects, not a command")),
        }
    }

    /// Ends the last lesson step with the step that waits for its task or reads its answer.
    pub(super) fn conclude_lesson_step(&mut self) {
        let Some(step) = self.lesson_steps.last().filter(|step| step.is_exercise()) else { return };
        let is_goal = |check: &Check| !check.is_kept && !check.is_always();
        if let Some(task) = step.task.as_ref().filter(|task| !task.checks.iter().any(is_goal)) {
            let (text, message) = match task.is_action {
                true => ("action", "an action needs a goal"),
                false => ("task", "a task needs a goal"),
            };
            self.errors.push(Token { line: step.line, column: 1, text }.error(message));
        }
        let source = if step.task.is_some() { "# the task's goals" } else { "# the answer" };
        self.steps.push(Step { line: step.line, source: source.into(), action: Action::Conclude });
    }
}

fn run(line: &str) -> Action {
    Action::Run { line: line.to_owned(), expected: None, lines: String::new() }
}

/// Returns the action that advances time until `check` holds.
fn wait_for(check: Check) -> Action {
    match check.condition {
        Condition::State(goal) => Action::Await(goal),
        Condition::Command(_) => Action::AwaitCheck(Task {
            checks: vec![check],
            hold: Duration::ZERO,
            ..Task::default()
        }),
    }
}

/// Adds the action of an `also` or `wrong` line as a new attempt, and that of `then` to the last.
fn add_attempt(
    task: &mut Task,
    name: Token<'_>,
    source: &str,
    action: Action,
) -> Result<(), ScriptError> {
    if name.text != "then" {
        let line = name.line;
        let solves = name.text == "also";
        task.attempts.push(Attempt { line, source: String::new(), solves, actions: Vec::new() });
    }
    let attempt = task.attempts.last_mut();
    let attempt = attempt.ok_or_else(|| name.error("this must follow also or wrong"))?;
    attempt.source.extend([source, "\n"]);
    attempt.actions.push(action);
    Ok(())
}

/// Returns whether the script or an add-on of the library has a manifest that names `kind`.
pub(super) fn declares_kind(script: &str, kind: &str) -> bool {
    let lines = [script].into_iter().chain(library::MANIFESTS).flat_map(str::lines);
    let mut named = lines.filter_map(|line| line.split_once("kind: ")).map(|(_, rest)| rest);
    named.any(|rest| {
        rest.split([',', '}', ' ']).next().is_some_and(|it| it.eq_ignore_ascii_case(kind))
    })
}
