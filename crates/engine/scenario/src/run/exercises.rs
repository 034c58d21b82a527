//! The runner's part in tasks and predictions, and in a lesson that is played step by step.

use std::time::Duration;

use super::{GOAL_MAX, POLL_INTERVAL, RunState, ScriptRunner, failure};
use crate::question::NONE;
use crate::task::{CheckResult, Evaluation, FinalResult, Monitor, Probe, Task};
use crate::{Goal, LessonStep, Question, Script, simulation_annotations};
use orrery_cluster::{BranchId, Moment, Session, Time};

/// The first and the longest pause after an evaluation that failed although the states were right.
const RETRY: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(20));
/// Maximum number of events between two calls of a task's monitor.
const MONITORED_SLICE: u64 = 16;

/// The state of the lesson step that is being played.
#[derive(Clone, Debug, Default)]
pub(super) struct Exercise {
    /// The step's task, with the values that it must keep.
    task: Option<Task>,
    monitor: Monitor,
    /// What the monitor has found.
    known: Vec<FinalResult>,
    /// What it had found when the last task was concluded.
    concluded: Vec<FinalResult>,
    question: Option<Question>,
    /// The task or `goal $` that is being waited for.
    awaited: Option<Task>,
    evaluation: Option<Box<Evaluation>>,
    /// What the last evaluation of the awaited task found.
    pub(super) results: Vec<Option<CheckResult>>,
    /// Whether only the verdict is wanted, and not each check that fails.
    wants_only_verdict: bool,
    /// The pause before the next evaluation.
    retry: Duration,
    probe: Option<Box<Probe>>,
    answer: Option<String>,
}

impl ScriptRunner {
    /// Creates a runner that continues a lesson in `session`. `starts` holds the branch and moment
    /// at which each of the lesson steps so far began.
    pub fn resume(script: &Script, session: Session, starts: Vec<(BranchId, Moment)>) -> Self {
        // Its caller plays only the lesson's own solutions, perhaps in the user's cluster.
        let runner = Self::with_session(script, session);
        Self { lesson_step_starts: starts, annotation_check: None, ..runner }
    }

    /// Exchanges the runner's session for another.
    pub fn swap_session(&mut self, other: &mut Session) {
        std::mem::swap(&mut self.session, other);
    }

    /// Returns the answer to the question of the lesson step that ended last.
    pub fn answer(&self) -> Option<&str> {
        self.exercise.answer.as_deref()
    }

    /// Returns the checks that were decided for good in the task that ended last.
    #[doc(hidden)]
    pub fn final_results(&self) -> &[FinalResult] {
        &self.exercise.concluded
    }

    /// Returns the task of the present lesson step, with the values that it must keep.
    pub fn task(&self) -> Option<&Task> {
        self.exercise.task.as_ref()
    }

    /// Starts the next lesson step, none of whose `goals` may be met yet.
    pub(super) fn start_lesson_step(&mut self, goals: &[Goal]) {
        if let Some(step) = self.lesson_steps.clone().get(self.lesson_step_starts.len()) {
            self.enter(step);
        }
        let cluster = self.session.cluster();
        self.lesson_step_starts.push((self.session.active(), cluster.moment()));
        if goals.iter().any(|goal| goal.is_met(cluster)) {
            self.verdict = failure("a goal of this beat is already met");
        }
    }

    /// Takes up the task or question of a lesson step that begins at the present moment.
    pub fn enter(&mut self, step: &LessonStep) {
        let cluster = self.session.cluster();
        let mut task = step.task.as_ref().map(|task| task.with_baseline(&task.baseline(cluster)));
        if let (Some(task), Some(check)) = (&mut task, &self.annotation_check)
            && !task.is_action
        {
            task.checks.push(check.allowing(&simulation_annotations(cluster)));
        }
        self.exercise = Exercise {
            task,
            question: step.question.clone(),
            answer: self.exercise.answer.take(),
            concluded: std::mem::take(&mut self.exercise.concluded),
            ..Exercise::default()
        };
    }

    /// Continues the work in progress, and samples the present task on the way.
    pub(super) fn work_monitored(&mut self, events_max: u64) -> bool {
        for _ in 0..events_max.div_ceil(MONITORED_SLICE) {
            let slice = events_max.min(MONITORED_SLICE);
            if let Exercise { task: Some(task), monitor, known, .. } = &mut self.exercise {
                let found = monitor.sample(task, &self.session, known);
                known.extend(found);
                known.extend(monitor.go_on(slice));
            }
            if !self.exercise.monitor.is_busy() && self.work(slice) {
                return true;
            }
        }
        false
    }

    /// Waits until the present task is solved, and reads the answer to the present question.
    pub(super) fn conclude(&mut self) {
        match self.exercise.task.clone() {
            Some(task) => self.await_task(task, GOAL_MAX),
            None => self.read_answer(),
        }
    }

    /// Starts waiting until `task` is solved, for at most `limit`.
    pub(crate) fn await_task(&mut self, task: Task, limit: Duration) {
        let now = self.session.cluster().now();
        (self.exercise.awaited, self.exercise.retry) = (Some(task), RETRY.0);
        self.state = RunState::AwaitingTask(now + limit, now);
    }

    /// Lets every evaluation of this lesson step end at the first check that fails.
    pub(crate) const fn want_only_verdict(&mut self) {
        self.exercise.wants_only_verdict = true;
    }

    /// Advances time to `poll` and evaluates the awaited task there.
    pub(super) fn wait_for_task(&mut self, until: Time, poll: Time, events_max: u64) {
        if !self.advance_to(poll, events_max) {
            return;
        }
        let Exercise {
            awaited: Some(task),
            task: own,
            known,
            concluded,
            evaluation,
            results,
            retry,
            wants_only_verdict,
            ..
        } = &mut self.exercise
        else {
            return self.state = RunState::Idle;
        };
        // An `until $` inside a task has a check of its own.
        let known: &[FinalResult] = if own.as_ref() == Some(task) { known } else { &[] };
        // The last evaluation is thorough, because its results go into the error message.
        let is_last = poll >= until || known.iter().any(|it| !it.result.holds);
        if evaluation.is_none() && !is_last && !task.has_open_states(self.session.cluster(), known)
        {
            return self.state = RunState::AwaitingTask(until, until.min(poll + POLL_INTERVAL));
        }
        let is_thorough = is_last && !*wants_only_verdict;
        let start = || Box::new(Evaluation::start(task, &self.session, is_thorough).knowing(known));
        let running = evaluation.get_or_insert_with(start);
        let Some(is_solved) = running.go_on(events_max) else { return };
        if is_solved || is_last {
            *concluded = known.to_vec();
            *results = running.results().to_vec();
            self.verdict =
                if is_solved { self.verdict.clone() } else { failure(&unmet(task, running)) };
            self.state = RunState::Idle;
        } else {
            // A command that never ends may keep a shell busy, so its tries must not overlap.
            let pause = running.timed_out().max(*retry);
            self.state = RunState::AwaitingTask(until, until.min(poll + pause));
            *retry = (*retry * 2).min(RETRY.1);
        }
        *evaluation = None;
    }

    fn read_answer(&mut self) {
        let cluster = self.session.cluster();
        let Some(question) = &self.exercise.question else { return };
        self.exercise.answer = question.read(cluster);
        if let Question::Output(line) = question {
            self.exercise.probe = Some(Box::new(Probe::start(&self.session, line)));
            self.state = RunState::Answering;
        } else if let (Question::Seconds, Some((_, start))) =
            (question, self.lesson_step_starts.last())
        {
            let tenths = (cluster.now().since(start.time).as_millis() + 50) / 100;
            self.exercise.answer = Some(match tenths {
                ..100 if !tenths.is_multiple_of(10) => format!("{}.{}", tenths / 10, tenths % 10),
                _ => ((tenths + 5) / 10).to_string(),
            });
        }
    }

    /// Continues the command whose output is the answer.
    pub(super) fn wait_for_answer(&mut self, events_max: u64) {
        let ended = self.exercise.probe.as_mut().and_then(|probe| probe.go_on(events_max));
        if let Some((_, output)) = ended {
            let output = Some(output.trim()).filter(|output| !output.is_empty());
            self.exercise.answer = Some(output.unwrap_or(NONE).to_owned());
            (self.exercise.probe, self.state) = (None, RunState::Idle);
        }
    }
}

/// Describes the checks that failed.
fn unmet(task: &Task, evaluation: &Evaluation) -> String {
    let results = task.checks.iter().zip(evaluation.results());
    let failed = results.filter_map(|(check, result)| {
        let CheckResult { reading, is_brief, .. } = result.as_ref().filter(|it| !it.holds)?;
        let verb = match is_brief {
            _ if check.is_always() => "does not always hold",
            true => "holds only briefly",
            false => "does not hold",
        };
        Some(match check.line {
            0 => format!("\"{}\" {verb} ({reading})", check.source),
            line => format!("line {line} {verb} ({reading})"),
        })
    });
    failed.collect::<Vec<_>>().join("; ")
}
