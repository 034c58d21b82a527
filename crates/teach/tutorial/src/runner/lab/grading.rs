//! Grades hand-ins of a lab with the teacher's copy of its checks.
//!
//! The grader replays the learner's session. It runs each check where the learner last pressed
//! Check, and if it fails there, at the end.
//!
//! Invariant: the results that a hand-in claims earn nothing. Its set-up is part of its session.

use std::time::Duration;

use orrery_cluster::Session;
use orrery_player::{Budget, SavedWork};
use orrery_scenario::{escape_token, unescape};
use orrery_view::Bilingual;
use orrery_view::grading::{
    Grade, GradeError, GradeRow, GradedLesson, GradedTask, HandIn, TaskState,
};

use super::scripts::{start_check, starts_check};
use crate::lab::Lab;
use crate::runner::Runner;
use crate::runner::saved::field;

/// The simulated time between two looks at a running check.
const POLL: Duration = Duration::from_millis(100);
/// The second line of a grader's text.
const MARK: &str = "lab-checks";

/// The checks of a lab.
pub struct LabGrader {
    title: String,
    steps: Vec<Step>,
}

struct Step {
    part: usize,
    title: String,
    check: String,
}

/// A hand-in that is being graded.
struct Work {
    saved: SavedWork,
    budget: Budget,
    /// The machine on which the lab's scripts run.
    home: String,
    /// The index of the part that the learner had on the screen.
    shown: usize,
    title: String,
}

impl LabGrader {
    pub fn new(lab: &Lab) -> Self {
        let checked = lab.parts.iter().enumerate().filter(|(_, it)| !it.check.is_empty());
        let steps = checked.map(|(part, it)| Step {
            part,
            title: it.title.clone(),
            check: it.check.clone(),
        });
        Self { title: lab.title.clone(), steps: steps.collect() }
    }

    /// Returns the text in which the page hands it to another engine. It begins as a lesson does.
    pub fn to_text(&self) -> String {
        let line = |Step { part, title, check }: &Step| {
            format!("part={part} title={} check={}\n", escape_token(title), escape_token(check))
        };
        let steps: String = self.steps.iter().map(line).collect();
        format!("# {}\n{MARK} title={}\n{steps}", one_line(&self.title), escape_token(&self.title))
    }

    pub fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines().skip(1);
        let title = unescape(field(lines.next()?.strip_prefix(MARK)?, "title")?);
        let step = |line: &str| {
            Some(Step {
                part: field(line, "part")?.parse().ok()?,
                title: unescape(field(line, "title")?),
                check: unescape(field(line, "check")?),
            })
        };
        Some(Self { title, steps: lines.map(step).collect::<Option<_>>()? })
    }

    /// Describes the steps that have a check.
    pub fn describe(&self) -> Result<GradedLesson, GradeError> {
        let task = |step: &Step| GradedTask {
            heading: in_both(&step.title),
            goals: Default::default(),
            solution: String::new(),
            why: Bilingual::default(),
        };
        if self.steps.is_empty() {
            return Err(GradeError::NoTasks);
        }
        Ok(GradedLesson {
            title: in_both(&self.title),
            tasks: self.steps.iter().map(task).collect(),
        })
    }

    /// Grades one hand-in. The work that it can cause is bounded.
    pub fn grade(&self, hand_in: &HandIn) -> GradeRow {
        match Work::read(&hand_in.text) {
            Ok(mut work) => GradeRow {
                learner: work.saved.learner(),
                source: hand_in.source.clone(),
                grades: self.grade_steps(&mut work),
            },
            Err(error) => GradeRow::failed(&hand_in.source, error),
        }
    }

    fn grade_steps(&self, work: &mut Work) -> Result<Vec<Grade>, GradeError> {
        if work.title != self.title {
            return Err(GradeError::OtherLesson(in_both(&work.title)));
        }
        let last_checked = self.steps.iter().rfind(|it| work.last_check(it.part).is_some());
        let reached = last_checked.map_or(0, |it| it.part).max(work.shown);
        let grade = |step: &Step| {
            if step.part > reached {
                return Ok(Grade::without_credit(TaskState::NotReached));
            }
            let grade = match work.judge(step)? {
                TaskState::Solved => Grade::solved(),
                state => Grade::without_credit(state),
            };
            Ok(Grade { attempt: work.saved.text.clone(), ..grade })
        };
        self.steps.iter().map(grade).collect()
    }
}

/// Returns the title of the lab that a hand-in is for, as [`LabGrader::to_text`] begins with it.
pub fn lab_of(text: &str) -> Option<String> {
    Some(one_line(&Work::read(text).ok()?.title))
}

fn one_line(title: &str) -> String {
    title.replace(['\n', '\r'], " ")
}

fn in_both(text: &str) -> Bilingual {
    [text.to_owned(), text.to_owned()]
}

impl Work {
    fn read(text: &str) -> Result<Self, GradeError> {
        let mut budget = Budget::default();
        let saved = SavedWork::read(text, &mut budget)?;
        let runner = Runner::restore(&saved.script.desk.progress, &saved.session);
        let Some(Runner { lab: Some(run), home: Some(home), page, .. }) = runner else {
            return Err(GradeError::NoLesson);
        };
        let title = page.source.map_or_default(|it| it.title);
        Ok(Self { saved, budget, home, shown: run.shown, title })
    }

    /// Returns the index of the command with which the learner's last check of a part began.
    fn last_check(&self, part: usize) -> Option<usize> {
        self.saved.commands().iter().rposition(|it| starts_check(&it.command, part))
    }

    fn judge(&mut self, step: &Step) -> Result<TaskState, GradeError> {
        let end = self.saved.commands().len();
        let mut state = TaskState::Unsolved;
        for index in self.last_check(step.part).into_iter().chain([end]) {
            if state != TaskState::Solved {
                let session = self.saved.before(index, &mut self.budget)?;
                state = self.check(step, session)?;
            }
        }
        Ok(state)
    }

    fn check(&mut self, step: &Step, mut session: Session) -> Result<TaskState, GradeError> {
        let mut attempt = start_check(step.part, &step.check, &self.home, &mut session);
        self.budget.spend(|events| {
            session.play(session.cluster().now() + POLL, events);
            attempt.follow(&mut session)
        })?;
        Ok(match attempt.report(&session) {
            Some(report) if report.refusal.is_some() => TaskState::Undecided,
            Some(report) if report.is_clean() => TaskState::Solved,
            _ => TaskState::Unsolved,
        })
    }
}
