//! Grades hand-ins against the teacher's own copy of a lesson.
//!
//! The grader plays that copy once, and keeps the cluster at the start of each task. It replays a
//! learner's commands for the task there, at their times, and then runs the copy's checks.
//!
//! Invariant: credit comes only from that replay. A hand-in's own set-up, checks and claims to have
//! solved a task earn none. It only chooses among the teacher's scripts, and whether etcd is as
//! lenient as in the version that made it.

use std::sync::OnceLock;

use super::check_texts::{check_view, goal_names};
use super::hand_in::{Attempt, Budget, Work};
use orrery_cluster::IssuedCommand;
use orrery_scenario::{Action, LessonStep, Script, ScriptRunner, Step, step_failure};
use orrery_sim::Duration;
use orrery_view::grading::{
    Grade, GradeError, GradeRow, GradedLesson, GradedTask, HandIn, TaskState, clean_name, credit,
};

/// How much longer than the lesson's solution an attempt may take to show its effect. It is the
/// time for which `orrery lesson check` watches the `wrong` attempts.
const MARGIN: Duration = Duration::from_secs(60);

/// A lesson that is ready to grade hand-ins.
pub struct Grader {
    present: Edition,
    /// The lesson's earlier scripts, oldest first.
    frozen: Vec<Edition>,
}

/// One script of a lesson.
struct Edition {
    script: Script,
    /// The script's [`directives`].
    directives: Vec<String>,
    /// Its tasks without and with a lenient etcd. Each is played when a hand-in first needs it.
    tasks: [OnceLock<Result<Vec<TaskStart>, GradeError>>; 2],
}

/// The teacher's lesson at the start of a task.
struct TaskStart {
    runner: ScriptRunner,
    /// The number of the task's own checks. The check for added annotations follows them.
    own_checks: usize,
    /// Whether each check holds before the learner has done anything.
    held: Vec<bool>,
    /// How long the cluster runs on after an attempt that has not solved the task yet.
    patience: Duration,
}

impl Grader {
    /// Plays a lesson up to the end of its last task.
    pub fn new(script: &Script) -> Result<Self, GradeError> {
        let present = Edition::new(script.clone());
        // A lesson that needs a lenient etcd still grades the hand-ins that had one.
        present.tasks(false).or_else(|error| present.tasks(true).map_err(|_| error))?;
        Ok(Self { present, frozen: Vec::new() })
    }

    /// Lets the lesson's earlier scripts, oldest first, grade the hand-ins that were made with
    /// them. All must have the same tasks, with the same number of checks.
    pub fn with_frozen(mut self, scripts: &[String]) -> Self {
        self.frozen = scripts.iter().map(|text| Edition::new(Script::parse(text).0)).collect();
        self
    }

    /// Grades one hand-in. The work that it can cause is bounded.
    pub fn grade(&self, hand_in: &HandIn) -> GradeRow {
        let mut budget = Budget::default();
        let work = match Work::read(&hand_in.text, &mut budget) {
            Ok(work) => work,
            Err(error) => return GradeRow::failed(&hand_in.source, error),
        };
        let learner = work.player.learner.clone();
        let label = if learner.is_empty() { clean_name(&hand_in.source) } else { learner.clone() };
        let grades = self.grade_tasks(&work, &label, &mut budget);
        GradeRow { learner, source: hand_in.source.clone(), grades }
    }

    fn grade_tasks(
        &self,
        work: &Work,
        learner: &str,
        budget: &mut Budget,
    ) -> Result<Vec<Grade>, GradeError> {
        let theirs = &work.player.script;
        if !theirs.titles.iter().any(|title| self.present.script.titles.contains(title)) {
            return Err(GradeError::OtherLesson(theirs.titles.clone()));
        }
        let tasks = self.edition_for(theirs).tasks(work.has_lenient_etcd())?;
        let steps: Vec<usize> = graded_steps(theirs).map(|(at, _)| at).collect();
        if steps.len() != tasks.len() {
            return Err(GradeError::OtherTasks(steps.len()));
        }
        let tasks = tasks.iter().zip(steps);
        let grades = tasks.map(|(task, step)| task.grade(work, step, learner, budget));
        let mut grades: Vec<Grade> = grades.collect::<Result<_, GradeError>>()?;
        let present = graded_steps(&self.present.script).count();
        grades.resize(present.max(grades.len()), Grade::without_credit(TaskState::AddedLater));
        Ok(grades)
    }

    /// Returns the edition that has the directives of a hand-in's script. Every later release is
    /// kept, so any other script is taken to precede the oldest edition.
    fn edition_for(&self, theirs: &Script) -> &Edition {
        let theirs = directives(theirs);
        let mut editions = self.frozen.iter().chain([&self.present]);
        let same = editions.rfind(|edition| edition.directives == theirs);
        same.or(self.frozen.first()).unwrap_or(&self.present)
    }
}

impl Edition {
    fn new(script: Script) -> Self {
        Self { directives: directives(&script), script, tasks: Default::default() }
    }

    /// Returns the start of each task, for a hand-in that was made with or without a lenient etcd.
    fn tasks(&self, is_lenient: bool) -> Result<&[TaskStart], GradeError> {
        let tasks = self.tasks[usize::from(is_lenient)].get_or_init(|| {
            let mut script = self.script.clone();
            script.config.lenient_etcd |= is_lenient;
            play_tasks(&script)
        });
        tasks.as_deref().map_err(GradeError::clone)
    }
}

/// Plays a lesson up to the end of its last task, and returns the start of each.
fn play_tasks(script: &Script) -> Result<Vec<TaskStart>, GradeError> {
    let count = graded_steps(script).count();
    if count == 0 {
        return Err(GradeError::NoTasks);
    }
    let mut runner = ScriptRunner::new(script);
    let mut tasks = Vec::new();
    let mut start: Option<ScriptRunner> = None;
    for step in &script.steps {
        let played = runner.play(step);
        // Expected output may differ without harm to a grade.
        let is_goal = !matches!(step.action, Action::Run { .. });
        if let Some(error) = step_failure(step, &played.verdict).filter(|_| is_goal) {
            return Err(GradeError::Lesson(format!("{}: {error}", step.line)));
        }
        match step.action {
            Action::Beat(_) => {
                start = runner.task().filter(|task| !task.is_action).map(|_| runner.clone());
            }
            Action::Conclude => tasks.extend(start.take().map(|it| TaskStart::new(it, &runner))),
            _ => {}
        }
        if tasks.len() == count {
            break;
        }
    }
    Ok(tasks)
}

impl TaskStart {
    /// Reads a task's checks at its `start`. At `solved`, the lesson's solution has passed them.
    fn new(start: ScriptRunner, solved: &ScriptRunner) -> Self {
        let now = |runner: &ScriptRunner| runner.session().cluster().now();
        let patience = now(solved).since(now(&start).min(now(solved))) + MARGIN;
        let mut untouched = start.clone();
        untouched.begin_verdict(Duration::ZERO);
        while !untouched.go_on(u64::MAX) {}
        let held = holding(&untouched);
        Self { runner: start, own_checks: held.len().saturating_sub(1), held, patience }
    }

    /// Grades the learner's attempt at `step`, or that in its introduction if it earns more.
    fn grade(
        &self,
        work: &Work,
        step: usize,
        learner: &str,
        budget: &mut Budget,
    ) -> Result<Grade, GradeError> {
        let mut grade_of = |step: usize, attempt: &Attempt<'_>| -> Result<Grade, GradeError> {
            let grade = match attempt.is_shown {
                true => Grade::without_credit(TaskState::Shown),
                false => self.replay(attempt, budget)?,
            };
            Ok(Grade { attempt: work.document(step, attempt, learner), ..grade })
        };
        let own = match work.attempt(step) {
            Some(attempt) => grade_of(step, &attempt)?,
            None => Grade::without_credit(TaskState::NotReached),
        };
        let is_open = matches!(own.state, TaskState::Unsolved | TaskState::NotReached);
        let early = work.attempt_in_introduction(step).filter(|_| is_open);
        // An introduction that is too long to replay must not cost the task its own grade.
        let early = early.and_then(|attempt| grade_of(step - 1, &attempt).ok());
        Ok(early.filter(|it| it.percent > own.percent).unwrap_or(own))
    }

    /// Replays `commands` for as long as an attempt took, and waits for the checks.
    fn run(
        &self,
        commands: &[IssuedCommand],
        attempt: &Attempt<'_>,
        budget: &mut Budget,
    ) -> Result<ScriptRunner, GradeError> {
        let mut runner = self.runner.clone();
        runner.begin_attempt(commands, attempt.began, attempt.length);
        budget.run(&mut runner)?;
        runner.begin_verdict(self.patience);
        budget.run(&mut runner)?;
        Ok(runner)
    }

    /// Returns the credit for an attempt after which only some checks hold.
    fn partial_credit(
        &self,
        holds: &[bool],
        attempt: &Attempt<'_>,
        budget: &mut Budget,
    ) -> Result<u8, GradeError> {
        if credit(&self.held, holds) == 0 {
            return Ok(0);
        }
        // What would have come right by itself in that time is not the learner's work.
        let idle = holding(&self.run(&[], attempt, budget)?);
        let held: Vec<bool> =
            self.held.iter().zip(idle).map(|(held, idle)| *held || idle).collect();
        Ok(credit(&held, holds))
    }

    fn replay(&self, attempt: &Attempt<'_>, budget: &mut Budget) -> Result<Grade, GradeError> {
        let runner = self.run(attempt.commands, attempt, budget)?;
        let holds = holding(&runner);
        let is_solved = holds.iter().all(|holds| *holds);
        let has_cheated = holds.get(self.own_checks) == Some(&false);
        let percent = match (is_solved, has_cheated) {
            (true, _) => 100,
            (false, true) => 0,
            (false, false) => self.partial_credit(&holds, attempt, budget)?,
        };
        let checks = runner.task().into_iter().flat_map(|task| &task.checks);
        let checks = checks.zip(runner.check_results());
        let checks = checks.map(|(check, result)| Some(check_view(check, result.as_ref()?)));
        Ok(Grade {
            state: if is_solved { TaskState::Solved } else { TaskState::Unsolved },
            percent,
            checks: checks.take(self.own_checks + usize::from(has_cheated)).collect(),
            attempt: String::new(),
        })
    }
}

/// Returns whether each check held when a runner's wait for its task ended.
fn holding(runner: &ScriptRunner) -> Vec<bool> {
    runner.check_results().iter().map(|it| it.as_ref().is_some_and(|it| it.holds)).collect()
}

/// Returns what a lesson does and checks, without what it only says or shows.
fn directives(script: &Script) -> Vec<String> {
    // These have no action of their own, but change other steps.
    let is_setting = |step: &Step| {
        matches!(step.source.split(' ').next(), Some("addon" | "hold" | "on" | "terminal"))
    };
    let actions = script.steps.iter().filter(|it| it.action != Action::Tell || is_setting(it));
    let checks = script.beats.iter().flat_map(|step| &step.task).flat_map(|task| &task.checks);
    let sources = actions.map(|step| &step.source).chain(checks.map(|check| &check.source));
    sources.cloned().chain([orrery_scenario::cluster(&script.config)]).collect()
}

/// Returns the steps that count, each with its index.
fn graded_steps(script: &Script) -> impl Iterator<Item = (usize, &LessonStep)> {
    script.beats.iter().enumerate().filter(|(_, step)| step.is_graded())
}

/// Describes the tasks of a lesson that count.
pub fn describe(script: &Script) -> GradedLesson {
    let task = |(at, step): (usize, &LessonStep)| {
        let end = script.beats.get(at + 1).map_or(usize::MAX, |next| next.line);
        let own = script.steps.iter().filter(|it| (step.line..end).contains(&it.line));
        GradedTask {
            heading: step.words.each_ref().map(|it| it.heading.clone()),
            goals: [0, 1].map(|language| goal_names(step, language, true)),
            solution: own.filter_map(solution_line).collect::<Vec<_>>().join("\n"),
            why: step.words.each_ref().map(|it| it.exercise.why.clone()),
        }
    };
    GradedLesson { title: script.titles.clone(), tasks: graded_steps(script).map(task).collect() }
}

/// Returns a directive of a solution as the learner would type it, if it does anything.
fn solution_line(step: &Step) -> Option<String> {
    match (&step.action, step.source.strip_prefix("file ")) {
        (Action::Run { line, .. }, _) => Some(line.clone()),
        (Action::Do(_), Some(heredoc)) => {
            Some(format!("cat > {}", heredoc.replacen("<<EOF", "<<'EOF'", 1)))
        }
        (Action::Do(_) | Action::Wait(_), _) => Some(format!("# {}", step.source)),
        _ => None,
    }
}
