//! The timed exam's course: its start, the attempt at each task, its end, and the grading.
//!
//! Invariant: no check of a task runs before the exam ends, and no work is stored after that.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use smol_str::SmolStr;

use super::progress::{read, write};
use crate::derived::memo;
use crate::dom;
use crate::page::{Page, ToastAction};
use crate::teaching::background::Background;
use orrery_i18n::exam as texts;
use orrery_view::course::Path;
use orrery_view::exam::{ExamWork, Style};
use orrery_view::grading::{Grade, GradeError, GradedTask, HandIn, TaskState};
use orrery_view::player::{Outcome, PlayerAction};
use orrery_view::progress::{Exam, Progress};
use orrery_widgets::intent::Intent;

const WORK: &str = "orrery.exam";

/// The exam's state. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct ExamState {
    /// The exam while it runs.
    pub running: Memo<Option<Exam>>,
    pub work: RwSignal<ExamWork>,
    /// The tasks that have been graded, once grading has begun.
    pub results: RwSignal<Option<Vec<TaskResult>>>,
}

/// One task of an exam that has ended.
#[derive(Clone, PartialEq)]
pub struct TaskResult {
    pub name: SmolStr,
    pub task: Option<GradedTask>,
    pub grade: Result<Grade, GradeError>,
}

impl ExamState {
    pub fn new(progress: RwSignal<Progress>, now: RwSignal<u64>) -> Self {
        let ends = progress.with_untracked(|it| it.exam.as_ref().map(|exam| exam.ends));
        Self {
            running: memo(move || progress.with(|it| it.running_exam(now.get()).cloned())),
            work: RwSignal::new(ends.and_then(stored_work).unwrap_or_default()),
            results: RwSignal::new(None),
        }
    }

    /// Returns whether `name` is a task of the running exam.
    pub fn has_task(self, name: &str) -> bool {
        self.running.with(|it| it.iter().flat_map(|exam| &exam.tasks).any(|task| task.0 == name))
    }

    /// Returns the link to the attempt at a task of the running exam.
    pub fn attempt(self, name: &str) -> Option<String> {
        let attempt = self.work.with_untracked(|work| work.attempts.get(name).cloned());
        attempt.filter(|_| untrack(|| self.has_task(name)))
    }

    /// Changes and stores the work of the exam that ends at `ends`.
    fn update_work(self, ends: u64, change: impl FnOnce(&mut ExamWork)) {
        let own = Some(self.work.get_untracked()).filter(|work| work.ends == ends);
        let mut work = own.unwrap_or(ExamWork { ends, ..ExamWork::default() });
        // Another tab may have worked on a task.
        work.attempts.extend(stored_work(ends).map(|it| it.attempts).unwrap_or_default());
        change(&mut work);
        if !write(WORK, &work.to_text()) {
            // Older attempts must not replace those in memory.
            write(WORK, "");
        }
        self.work.set(work);
    }
}

fn stored_work(ends: u64) -> Option<ExamWork> {
    ExamWork::parse(&read(WORK)?).filter(|work| work.ends == ends)
}

impl Page {
    pub(super) fn start_exam(self, style: Style) {
        let exam = self.store.examples.with_untracked(|all| style.draw(all, dom::unix_ms()));
        self.course.exam.results.set(None);
        self.course.exam.update_work(exam.ends, |work| work.style = Some(style));
        self.update_progress(|progress| progress.exam = Some(exam));
        dom::focus_soon("learn-title");
    }

    /// Stores the document of the open lesson, if that is a task of the running exam.
    pub fn store_exam_attempt(self, document: &str) {
        let state = self.course.exam;
        let Some(exam) = state.running.get_untracked() else { return };
        let Some(lesson) = self.store.player.get_untracked() else { return };
        if lesson.is_exam && dom::unix_ms() < exam.ends && untrack(|| state.has_task(&lesson.id)) {
            let attempt = (lesson.id.clone(), document.to_owned());
            state.update_work(exam.ends, |work| work.attempts.extend([attempt]));
        }
    }

    pub(super) fn finish_exam(self) {
        let Some(exam) = self.course.exam.running.get_untracked() else { return };
        let saved = self.workspace.get_untracked().and_then(|it| it.saveable_document());
        saved.into_iter().for_each(|saved| self.store_exam_attempt(&saved.hash));
        let now = dom::unix_ms().min(exam.ends);
        self.course.exam.update_work(exam.ends, |work| work.ends = now);
        self.update_progress(|progress| progress.exam = Some(Exam { ends: now, ..exam }));
        self.grade_exam();
        dom::focus_soon("exam-result");
    }

    /// Keeps the player in step with the exam, and announces the end of its time.
    pub(super) fn follow_exam(self) {
        let state = self.course.exam;
        let wanted = memo(move || {
            let lesson = self.store.player.get().filter(|it| it.total > 0)?;
            let is_task = lesson.learner.is_empty() && state.has_task(&lesson.id);
            Some(is_task).filter(|is_task| *is_task != lesson.is_exam)
        });
        Effect::new(move || {
            if let Some(is_exam) = wanted.get() {
                untrack(|| self.send(Intent::Player(PlayerAction::SetExam(is_exam))));
            }
        });
        let tick = move || {
            if state.running.with_untracked(Option::is_none) {
                return;
            }
            self.course.now.set(dom::unix_ms());
            if state.running.with_untracked(Option::is_none) {
                self.grade_exam();
                let show = Arc::new(move || self.show_path(Path::ExamPractice));
                let show: ToastAction = (|lang| texts::SHOW_RESULT[lang as usize], show);
                self.offer(texts::TIME_IS_UP[self.lang.get_untracked() as usize], Some(show));
            }
        };
        let timer = set_interval_with_handle(tick, Duration::from_secs(5));
        on_cleanup(move || timer.into_iter().for_each(|timer| timer.clear()));
    }

    /// Replays the attempts of the exam that has ended, and notes the solved tasks in the progress.
    pub(super) fn grade_exam(self) {
        let state = self.course.exam;
        let Some(exam) = self.course.progress.with_untracked(|it| it.exam.clone()) else { return };
        // This also takes in the attempts of other tabs.
        state.update_work(exam.ends, |_| ());
        state.results.set(Some(Vec::new()));
        let is_current = move || state.work.try_with_untracked(|it| it.ends) == Some(exam.ends);
        leptos::task::spawn_local(async move {
            let mut background = Background::new(is_current);
            for (name, was_solved) in exam.tasks {
                let result = self.grade_task(&mut background, name, was_solved).await;
                if !is_current() {
                    return;
                }
                if result.grade.as_ref().is_ok_and(|it| it.state == TaskState::Solved) {
                    self.update_progress(|progress| note_solved(progress, &result.name));
                }
                state.results.update(|results| results.get_or_insert_default().push(result));
            }
            state.update_work(exam.ends, |work| work.is_graded = true);
        });
    }

    async fn grade_task(
        self,
        background: &mut Background,
        name: SmolStr,
        was_solved: bool,
    ) -> TaskResult {
        let script = self.library_script(&name).await.unwrap_or_default();
        let task = background.describe(script.clone()).await.ok().and_then(|mut it| it.tasks.pop());
        let attempt = self.course.exam.work.with_untracked(|it| it.attempts.get(&name).cloned());
        let grade = match attempt {
            Some(text) => {
                let row = background.grade(script, HandIn { source: name.to_string(), text }).await;
                let grade = row.and_then(|row| row.grades?.pop().ok_or(GradeError::NoTasks));
                grade.or_else(|error| was_solved.then(Grade::solved).ok_or(error))
            }
            // An earlier version, or another device, has graded it.
            None if was_solved => Ok(Grade::solved()),
            None => Ok(Grade::without_credit(TaskState::NotReached)),
        };
        TaskResult { name, task, grade }
    }
}

fn note_solved(progress: &mut Progress, name: &str) {
    progress.note(name, Outcome::Solved);
    let tasks = progress.exam.iter_mut().flat_map(|exam| &mut exam.tasks);
    tasks.filter(|task| task.0 == name).for_each(|task| task.1 = true);
}
