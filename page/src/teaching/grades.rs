//! The hand-ins of a class, and their grading. Both outlast the dialog.
//!
//! Invariant: a lesson that came with a hand-in never replaces the teacher's copy.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::TeachingContext;
use super::background::Background;
use super::{OwnLesson, lessons_among};
use crate::page::Dialog;
use orrery_view::document::OpenAt;
use orrery_view::grading::{GradeError, GradeRow, GradedLesson, HAND_INS_MAX, HandIn, Submission};
use orrery_view::order;

/// The number of hand-ins that are read to find out which lesson they are for.
const IDENTIFIED_MAX: usize = 5;
/// The start of the key of a lesson of the library. The key of any other is its file.
pub const LIBRARY: &str = "example=";

/// The table's state. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy, Default)]
pub struct Grades {
    pub hand_ins: RwSignal<Vec<Submission>>,
    /// Whether some were left out, because the table is full.
    pub is_full: RwSignal<bool>,
    /// The teacher's lessons that were open or dropped, in that order.
    pub own: RwSignal<Vec<OwnLesson>>,
    /// The key of the lesson that grades; empty until one is chosen.
    pub chosen: RwSignal<SmolStr>,
    /// That lesson's tasks, once it has been read.
    pub lesson: RwSignal<Option<Result<GradedLesson, GradeError>>>,
    /// The rows of the first hand-ins.
    pub rows: RwSignal<Vec<GradeRow>>,
    /// The number of the run that may write the table.
    run: StoredValue<u32>,
    /// The attempt that was opened last. The editor may still have its files.
    opened: StoredValue<String>,
}

/// Opens the table, and adds the lessons and the hand-ins among some files to it.
pub fn open_grades(cx: TeachingContext, mut files: Vec<(SmolStr, String)>) {
    order::sort_by(&mut files, |one, other| order::natural(&one.0, &other.0));
    let grades = cx.teaching;
    let is_open = cx.dialog.with_untracked(|it| *it == Some(Dialog::Grades));
    if !is_open {
        lessons_at_hand(cx).into_iter().for_each(|lesson| grades.add_lesson(lesson));
        cx.dialog.set(Some(Dialog::Grades));
    }
    let mut dropped = lessons_among(&files);
    let has_hand_ins = files.iter().any(|(name, text)| HandIn::is_in(name, text));
    // A learner may have returned the lesson's file with changes. It gets a row with an error.
    let known = grades.own.get_untracked();
    let is_rival = |it: &OwnLesson| known.iter().any(|own| own.file == it.file && own != it);
    dropped.retain(|lesson| !has_hand_ins || !is_rival(lesson));
    let is_lesson = |name: &str| {
        let is_text = [".en.md", ".ko.md"].iter().any(|it| format!(".{name}").ends_with(it));
        is_text && !dropped.is_empty() || dropped.iter().any(|it| it.file == name)
    };
    for (name, text) in files.iter().filter(|(name, _)| !is_lesson(name)) {
        grades.hand_ins.update(|all| all.extend(Submission::all_in(name, text)));
    }
    if grades.hand_ins.with_untracked(Vec::len) > HAND_INS_MAX {
        grades.hand_ins.update(|all| all.truncate(HAND_INS_MAX));
        grades.is_full.set(true);
    }
    if let Some(lesson) = dropped.first().filter(|_| !has_hand_ins) {
        grades.choose(lesson.file.clone());
    }
    dropped.into_iter().for_each(|lesson| grades.add_lesson(lesson));
    grade(cx);
}

/// Returns the teacher's lessons that the page has open: in the editor, in the player, and as a
/// lab.
fn lessons_at_hand(cx: TeachingContext) -> Vec<OwnLesson> {
    let player = cx.store.interactive.get_untracked();
    let is_hand_in = player.as_ref().is_some_and(|it| !it.learner.is_empty());
    let workspace = cx.workspace.get_untracked();
    let Some(workspace) = workspace.filter(|_| !is_hand_in) else { return Vec::new() };
    let played = player.filter(|it| it.id.is_empty() && it.is_graded).map(|it| OwnLesson {
        file: cx.lang.get_untracked().pick(&it.title).into(),
        script: workspace.document_at(OpenAt::Start, None).script,
    });
    let mut files = cx.editor.files.all();
    files.retain(|(_, text)| !cx.teaching.opened.with_value(|it| it.contains(text.as_str())));
    lessons_among(&files).into_iter().chain(played).chain(open_lab(cx)).collect()
}

fn open_lab(cx: TeachingContext) -> Option<OwnLesson> {
    let lab = js_sys::JSON::parse(&cx.store.tutorial.lab.get_untracked()?).ok()?;
    let text = |name: &str| crate::dom::get(&lab, name).as_string();
    Some(OwnLesson { file: text("title")?.into(), script: text("grader")? })
}

/// Grades the hand-ins that have no row yet.
pub(super) fn grade(cx: TeachingContext) {
    let grades = cx.teaching;
    grades.run.update_value(|run| *run += 1);
    let run = grades.run.get_value();
    let background = Background::new(move || grades.run.try_get_value() == Some(run));
    leptos::task::spawn_local(async move { _ = fill_table(cx, background).await });
}

async fn fill_table(cx: TeachingContext, mut background: Background) -> Option<()> {
    let grades = cx.teaching;
    if grades.chosen.with_untracked(SmolStr::is_empty) {
        let key = guess_lesson(cx, &mut background).await;
        grades.choose(key.filter(|_| background.is_wanted())?);
    }
    let key = grades.chosen.get_untracked();
    let script = match key.strip_prefix(LIBRARY) {
        Some(name) => cx.learn.library_script(name).await?,
        None => grades.own.get_untracked().into_iter().find(|it| it.file == key)?.script,
    };
    let frozen = match key.strip_prefix(LIBRARY) {
        Some(name) => cx.learn.frozen_scripts(name).await,
        None => Vec::new(),
    };
    let lesson = background.describe(script.clone()).await;
    let has_tasks = |it: GradedLesson| Some(it).filter(|it| !it.tasks.is_empty());
    let lesson = lesson.and_then(|it| has_tasks(it).ok_or(GradeError::NoTasks));
    background.is_wanted().then(|| grades.lesson.set(Some(lesson.clone())))?;
    lesson.ok()?;
    loop {
        let done = grades.rows.with_untracked(Vec::len);
        let submission = grades.hand_ins.with_untracked(|all| all.get(done).cloned())?;
        let graded = match submission.failed_row() {
            Some(row) => Ok(row),
            None => background.grade(script.clone(), frozen.clone(), submission.hand_in).await,
        };
        match background.is_wanted().then_some(graded)? {
            Ok(row) => grades.rows.update(|rows| rows.push(row)),
            Err(error) => {
                grades.lesson.set(Some(Err(error)));
                return None;
            }
        }
    }
}

/// Returns the key of the lesson that the first hand-ins are for, if the teacher has it.
async fn guess_lesson(cx: TeachingContext, background: &mut Background) -> Option<SmolStr> {
    let first = |all: &Vec<Submission>| -> Vec<HandIn> {
        let readable = all.iter().filter(|it| it.error.is_none());
        readable.take(IDENTIFIED_MAX).map(|it| it.hand_in.clone()).collect()
    };
    for hand_in in cx.teaching.hand_ins.with_untracked(first) {
        let Some((name, title)) = background.identify(hand_in.text).await else { continue };
        if untrack(|| cx.learn.path_of(&name)).is_some() {
            return Some(format!("{LIBRARY}{name}").into());
        }
        let has_title = |it: &OwnLesson| it.script.contains(&format!("# {title}"));
        if let Some(own) = cx.teaching.own.get_untracked().into_iter().find(has_title) {
            return Some(own.file);
        }
    }
    None
}

/// Replaces the cluster with a learner's attempt.
pub(super) fn open_attempt(cx: TeachingContext, document: String) {
    cx.teaching.opened.set_value(document.clone());
    cx.dialog.set(None);
    crate::learn::open_document(cx.to(), document);
}

impl Grades {
    /// Makes another lesson the one that grades, which empties the rows.
    pub(super) fn choose(self, key: SmolStr) {
        self.chosen.set(key);
        self.lesson.set(None);
        self.rows.set(Vec::new());
    }

    pub(super) fn clear(self) {
        self.run.update_value(|run| *run += 1);
        self.hand_ins.set(Vec::new());
        self.is_full.set(false);
        self.choose(SmolStr::default());
    }

    /// Adds a lesson, or a new version of it.
    fn add_lesson(self, lesson: OwnLesson) {
        if self.own.with_untracked(|all| all.contains(&lesson)) {
            return;
        }
        if self.chosen.get_untracked() == lesson.file {
            self.choose(lesson.file.clone());
        }
        self.own.update(|all| match all.iter_mut().find(|it| it.file == lesson.file) {
            Some(known) => *known = lesson,
            None => all.push(lesson),
        });
    }
}
