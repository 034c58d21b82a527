//! The timed exam's course: its start, the attempt at each task, its end, and the grading.
//!
//! Invariant: no check of a task runs before the exam ends, and no work is stored after that.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use smol_str::SmolStr;

use super::LearnContext;
use super::LearnState;
use crate::derived::memo;
use crate::dom;
use crate::storage::{DEVICE, EXAM};
use crate::teaching::background::Background;
use crate::toasts::ToastAction;
use orrery_i18n::{exam as texts, sessions};
use orrery_sessions::{Entry, attempt_id};
use orrery_ui_model::intent::Intent;
use orrery_view::course::Path;
use orrery_view::exam::{ExamWork, Style};
use orrery_view::grading::{Grade, GradeError, GradedTask, HandIn, TaskState};
use orrery_view::player::{Outcome, PlayerAction};
use orrery_view::progress::{Exam, Progress};

/// The exam's state. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct ExamState {
    /// The exam while it runs.
    pub running: Memo<Option<Exam>>,
    /// Its style, and whether it has been graded. Its attempts are stored sessions.
    pub work: RwSignal<ExamWork>,
    /// The tasks that have been graded, once grading has begun.
    pub results: RwSignal<Option<Vec<TaskResult>>>,
    /// The number of the run that may write the results.
    run: StoredValue<u32>,
}

/// One task of an exam that has ended.
#[derive(Clone, PartialEq)]
pub struct TaskResult {
    pub name: SmolStr,
    pub task: Option<GradedTask>,
    pub grade: Result<Grade, GradeError>,
    /// The document that was graded, if the task was opened.
    pub attempt: Option<String>,
}

impl ExamState {
    pub fn new(progress: RwSignal<Progress>, now: RwSignal<u64>) -> Self {
        let work = progress.with_untracked(|it| stored_work(it.exam.as_ref()?));
        Self {
            running: memo(move || progress.with(|it| it.running_exam(now.get()).cloned())),
            work: RwSignal::new(work.unwrap_or_default()),
            results: RwSignal::new(None),
            run: StoredValue::new(0),
        }
    }

    /// Returns whether `name` is a task of the running exam.
    pub fn has_task(self, name: &str) -> bool {
        self.running.with(|it| it.iter().flat_map(|exam| &exam.tasks).any(|task| task.0 == name))
    }

    /// Returns a new entry for the attempt at `name`, if that is a task of the running exam.
    pub fn attempt(self, name: &str) -> Option<Entry> {
        let exam = self.running.get().filter(|_| self.has_task(name))?;
        let id = attempt_id(&exam.names(), name);
        Some(Entry { id, lesson: name.to_owned(), is_exam: true, ..Entry::default() })
    }

    /// Returns whether a session is the attempt at a task of the running exam.
    fn counts(self, entry: &Entry) -> bool {
        self.attempt(&entry.lesson).is_some_and(|attempt| attempt.id == entry.id)
    }

    /// Returns the work of an exam, with that of other tabs.
    fn work_of(self, exam: &Exam) -> ExamWork {
        let tasks = exam.names();
        let own = Some(self.work.get_untracked()).filter(|work| work.tasks == tasks);
        stored_work(exam).or(own).unwrap_or(ExamWork { tasks, ..ExamWork::default() })
    }

    /// Changes and stores the work of an exam. Returns whether it was stored.
    fn update_work(self, exam: &Exam, change: impl FnOnce(&mut ExamWork)) -> bool {
        let mut work = self.work_of(exam);
        change(&mut work);
        let is_stored = DEVICE.put(EXAM, &work.to_text());
        self.work.set(work);
        is_stored
    }
}

fn stored_work(exam: &Exam) -> Option<ExamWork> {
    ExamWork::parse(&DEVICE.find(EXAM)?).filter(|work| work.tasks == exam.names())
}

impl LearnState {
    pub(super) fn start_exam(self, style: Style) {
        let exam = self.examples.with_untracked(|all| style.draw(all, dom::unix_ms()));
        self.exam.results.set(None);
        self.exam.run.update_value(|run| *run += 1);
        if !self.exam.update_work(&exam, |work| work.style = Some(style)) {
            self.toasts.warn(sessions::EXAM_FAILED[self.lang.get_untracked()], None);
        }
        self.update_progress(|progress| progress.exam = Some(exam));
        dom::focus_soon("learn-title");
    }

    /// Returns whether a session is an attempt of the exam, and that is running at this instant.
    pub fn is_running_attempt(self, entry: &Entry) -> bool {
        self.running_exam().is_some() && untrack(|| self.exam.counts(entry))
    }

    /// Returns the running exam, unless its time is up or another tab has finished it.
    fn running_exam(self) -> Option<Exam> {
        self.update_progress(|_| ());
        self.exam.running.get_untracked()
    }
}

/// Returns the entry for a session that has just opened. A link or a file that was made from a
/// task of the running exam joins the attempt at that task.
pub fn as_exam_attempt(cx: LearnContext, entry: Entry) -> Entry {
    let is_new = entry.lesson.is_empty();
    let task = cx.store.interactive.get().filter(|it| it.is_exam && it.learner.is_empty());
    let attempt = task.filter(|_| is_new).and_then(|it| cx.learn.exam.attempt(&it.id));
    attempt.unwrap_or(entry)
}

pub(super) fn finish_exam(cx: LearnContext) {
    cx.workspace.get_untracked().and_then(|it| it.store());
    if let Some(exam) = cx.learn.running_exam() {
        let ends = cx.learn.now.get_untracked();
        cx.learn.update_progress(|progress| progress.exam = Some(Exam { ends, ..exam }));
    }
    grade_exam(cx);
    dom::focus_soon("exam-result");
}

/// Keeps the player in step with the exam, and announces the end of its time.
pub(super) fn follow_exam(cx: LearnContext) {
    let state = cx.learn.exam;
    let wanted = memo(move || {
        let lesson = cx.store.interactive.get().filter(|it| it.total > 0)?;
        let workspace = cx.workspace.get().filter(|it| !it.is_in_transition())?;
        // A challenge that was begun outside the exam stays practice.
        let is_task = workspace.entry.with(|it| it.lesson == lesson.id && state.counts(it));
        Some(is_task).filter(|is_task| *is_task != lesson.is_exam)
    });
    Effect::new(move || {
        if let Some(is_exam) = wanted.get() {
            untrack(|| cx.send(Intent::Player(PlayerAction::SetExam(is_exam))));
        }
    });
    let tick = move || {
        if state.running.with_untracked(Option::is_none) {
            return;
        }
        cx.learn.now.set(dom::unix_ms());
        if state.running.with_untracked(Option::is_none) {
            grade_exam(cx);
            let show = Arc::new(move || cx.learn.show_path(Path::ExamPractice));
            let show: ToastAction = (&texts::SHOW_RESULT, show);
            cx.toasts.offer(texts::TIME_IS_UP[cx.lang.get_untracked()], Some(show));
        }
    };
    let timer = set_interval_with_handle(tick, Duration::from_secs(5));
    on_cleanup(move || timer.into_iter().for_each(|timer| timer.clear()));
}

/// Replays the attempts of the exam that has ended, and notes the solved tasks in the progress.
pub(super) fn grade_exam(cx: LearnContext) {
    let state = cx.learn.exam;
    let is_over = cx.learn.running_exam().is_none();
    let exam = cx.learn.progress.with_untracked(|it| it.exam.clone());
    let Some(exam) = exam.filter(|_| is_over) else { return };
    // Another tab may have started the exam, and chosen its style.
    state.update_work(&exam, |_| ());
    state.results.set(Some(Vec::new()));
    state.run.update_value(|run| *run += 1);
    let run = state.run.get_value();
    let is_current = move || state.run.try_get_value() == Some(run);
    leptos::task::spawn_local(async move {
        let mut background = Background::new(is_current);
        cx.sessions.sync().await;
        for (name, was_solved) in exam.tasks.clone() {
            let id = attempt_id(&exam.names(), &name);
            let attempt = cx.sessions.read(&id).await.map(|session| session.document);
            // An attempt that cannot be read gets an error, not "Not opened".
            let unread = untrack(|| cx.sessions.entry(&id)).map(|_| String::new());
            let attempt = attempt.or(unread);
            let result = grade_task(cx, &mut background, name, attempt, was_solved).await;
            if !is_current() {
                return;
            }
            if result.grade.as_ref().is_ok_and(|it| it.state == TaskState::Solved) {
                cx.learn.update_progress(|progress| note_solved(progress, &result.name));
            }
            state.results.update(|results| results.get_or_insert_default().push(result));
        }
        let is_whole =
            state.results.with_untracked(|it| it.iter().flatten().all(|it| it.grade.is_ok()));
        state.update_work(&exam, |work| work.is_graded = is_whole);
    });
}

async fn grade_task(
    cx: LearnContext,
    background: &mut Background,
    name: SmolStr,
    attempt: Option<String>,
    was_solved: bool,
) -> TaskResult {
    let script = cx.learn.library_script(&name).await.unwrap_or_default();
    let task = background.describe(script.clone()).await.ok().and_then(|mut it| it.tasks.pop());
    let grade = match attempt.clone() {
        Some(text) => {
            // The exam may have begun in a version whose challenge was different.
            let frozen = cx.learn.frozen_scripts(&name).await;
            let hand_in = HandIn { source: name.to_string(), text };
            let row = background.grade(script, frozen, hand_in).await;
            let grade = row.and_then(|row| row.grades?.pop().ok_or(GradeError::NoTasks));
            grade.or_else(|error| was_solved.then(Grade::solved).ok_or(error))
        }
        // An earlier version, or another device, has graded it.
        None if was_solved => Ok(Grade::solved()),
        None => Ok(Grade::without_credit(TaskState::NotReached)),
    };
    TaskResult { name, task, grade, attempt }
}

fn note_solved(progress: &mut Progress, name: &str) {
    progress.note(name, Outcome::Solved);
    let tasks = progress.exam.iter_mut().flat_map(|exam| &mut exam.tasks);
    tasks.filter(|task| task.0 == name).for_each(|task| task.1 = true);
}
