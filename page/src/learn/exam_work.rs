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
    /// Whether the user has acted since the session was opened. Until then it may be an older copy
    /// of an attempt, as after the browser's Back.
    pub has_acted: StoredValue<bool>,
    /// The number of the run that may write the results.
    run: StoredValue<u32>,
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
        let work = progress.with_untracked(|it| stored_work(it.exam.as_ref()?));
        Self {
            running: memo(move || progress.with(|it| it.running_exam(now.get()).cloned())),
            work: RwSignal::new(work.unwrap_or_default()),
            results: RwSignal::new(None),
            has_acted: StoredValue::new(false),
            run: StoredValue::new(0),
        }
    }

    /// Returns whether `name` is a task of the running exam.
    pub fn has_task(self, name: &str) -> bool {
        self.running.with(|it| it.iter().flat_map(|exam| &exam.tasks).any(|task| task.0 == name))
    }

    /// Returns the link to the attempt at a task of the running exam.
    pub fn attempt(self, name: &str) -> Option<String> {
        self.work_of(&self.running.get_untracked()?).attempts.remove(name)
    }

    /// Returns the work of an exam, with that of other tabs.
    fn work_of(self, exam: &Exam) -> ExamWork {
        let tasks = exam.names();
        let own = Some(self.work.get_untracked()).filter(|work| work.tasks == tasks);
        stored_work(exam).or(own).unwrap_or(ExamWork { tasks, ..ExamWork::default() })
    }

    /// Changes and stores the work of an exam.
    fn update_work(self, exam: &Exam, change: impl FnOnce(&mut ExamWork)) {
        let mut work = self.work_of(exam);
        change(&mut work);
        if !write(WORK, &work.to_text()) {
            // Older attempts must not replace those in memory.
            write(WORK, "");
        }
        self.work.set(work);
    }
}

fn stored_work(exam: &Exam) -> Option<ExamWork> {
    ExamWork::parse(&read(WORK)?).filter(|work| work.tasks == exam.names())
}

impl Page {
    pub(super) fn start_exam(self, style: Style) {
        let exam = self.store.examples.with_untracked(|all| style.draw(all, dom::unix_ms()));
        self.course.exam.results.set(None);
        self.course.exam.run.update_value(|run| *run += 1);
        self.course.exam.update_work(&exam, |work| work.style = Some(style));
        self.update_progress(|progress| progress.exam = Some(exam));
        dom::focus_soon("learn-title");
    }

    /// Stores the document of the open lesson, if that is a task of the running exam.
    pub fn store_exam_attempt(self, document: &str) {
        let state = self.course.exam;
        let Some(lesson) = self.store.player.get_untracked().filter(|it| it.is_exam) else {
            return;
        };
        let Some(exam) = self.running_exam() else { return };
        state.update_work(&exam, |work| {
            let is_newer = state.has_acted.get_value() || !work.attempts.contains_key(&lesson.id);
            if is_newer && work.tasks.contains(&lesson.id) {
                work.attempts.insert(lesson.id.clone(), document.to_owned());
            }
        });
    }

    /// Returns the running exam, unless its time is up or another tab has finished it.
    fn running_exam(self) -> Option<Exam> {
        self.update_progress(|_| ());
        self.course.exam.running.get_untracked()
    }

    pub(super) fn finish_exam(self) {
        let saved = self.workspace.get_untracked().and_then(|it| it.saveable_document());
        saved.into_iter().for_each(|saved| self.store_exam_attempt(&saved.hash));
        if let Some(exam) = self.running_exam() {
            let ends = self.course.now.get_untracked();
            self.update_progress(|progress| progress.exam = Some(Exam { ends, ..exam }));
        }
        self.grade_exam();
        dom::focus_soon("exam-result");
    }

    /// Keeps the player in step with the exam, and announces the end of its time.
    pub(super) fn follow_exam(self) {
        let state = self.course.exam;
        let wanted = memo(move || {
            let lesson = self.store.player.get().filter(|it| it.total > 0)?;
            // A challenge that was begun outside the exam stays practice.
            let is_fresh = lesson.headings.len() == 1 && lesson.learner.is_empty();
            let is_task = (lesson.is_exam || is_fresh) && state.has_task(&lesson.id);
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
        let is_over = self.running_exam().is_none();
        let exam = self.course.progress.with_untracked(|it| it.exam.clone());
        let Some(exam) = exam.filter(|_| is_over) else { return };
        // This also takes in the attempts of other tabs.
        state.update_work(&exam, |_| ());
        state.results.set(Some(Vec::new()));
        state.run.update_value(|run| *run += 1);
        let run = state.run.get_value();
        let is_current = move || state.run.try_get_value() == Some(run);
        leptos::task::spawn_local(async move {
            let mut background = Background::new(is_current);
            for (name, was_solved) in exam.tasks.clone() {
                let result = self.grade_task(&mut background, name, was_solved).await;
                if !is_current() {
                    return;
                }
                if result.grade.as_ref().is_ok_and(|it| it.state == TaskState::Solved) {
                    self.update_progress(|progress| note_solved(progress, &result.name));
                }
                state.results.update(|results| results.get_or_insert_default().push(result));
            }
            let is_whole =
                state.results.with_untracked(|it| it.iter().flatten().all(|it| it.grade.is_ok()));
            state.update_work(&exam, |work| work.is_graded = is_whole);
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
