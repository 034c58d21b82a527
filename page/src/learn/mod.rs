//! The Learn view: one path of the course with its next lesson, and the other paths below it.

mod contents;
mod download;
mod exam;
mod exam_result;
mod exam_work;
mod pictures;
mod progress;

use leptos::prelude::*;
use wasm_bindgen::JsValue;

use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::dom;
use crate::player::{button, label};
use crate::text::t;
use crate::url;
use orrery_i18n::{Lang, course, workspace};
use orrery_view::course::Path;
use orrery_view::document::STORED_PREFIX;
use orrery_view::editor::ExampleView;
use orrery_view::library::current_name;
use orrery_view::player::{Outcome, PlayerStep, PlayerView, StepTexts};
use orrery_view::progress::challenge_of_the_day;

pub use download::follow_language;
pub use exam_work::as_exam_attempt;
pub use progress::{LearnState, follow_player};

feature_context! {
    LearnContext {
        learn: LearnState,
        sessions: crate::storage::SessionStore,
        workspace: crate::workspace::WorkspaceState,
    }
}

impl LearnState {
    /// Opens the Learn view on `path`, which adds a history entry.
    fn show_path(self, path: Path) {
        url::write(&[("learn", Some(path.slug()))], true);
        self.now.set(dom::unix_ms());
        self.path.set(path);
        self.is_open.set(true);
        dom::focus_soon("learn-title");
    }

    /// Returns the path that has the lesson or challenge `name`.
    pub fn path_of(self, name: &str) -> Option<Path> {
        self.examples.with(|groups| Path::of_lesson(groups, current_name(groups, name)))
    }
}

/// Opens or closes the Learn view. It opens on the path of the open lesson, if there is one.
pub fn show_learn(cx: LearnContext, is_shown: bool) {
    if is_shown {
        // The view offers to continue the open lesson.
        cx.workspace.get_untracked().and_then(|it| it.store());
        let open =
            cx.store.interactive.get_untracked().filter(|_| !cx.learn.is_open.get_untracked());
        let path = open.and_then(|lesson| untrack(|| cx.learn.path_of(&lesson.id)));
        return cx.learn.show_path(path.unwrap_or_else(|| cx.learn.path.get_untracked()));
    }
    url::write(&[("learn", None)], false);
    cx.learn.is_open.set(false);
    dom::focus_soon("centre");
}

/// Shows the title and summary of the course's lesson in `document` while the engine loads.
pub fn preview_lesson(cx: LearnContext, document: &str) {
    let name = document.strip_prefix("example=").filter(|name| cx.learn.path_of(name).is_some());
    let Some(entry) = entries(cx, "").into_iter().find(|it| Some(it.id.as_str()) == name) else {
        return;
    };
    let texts = entry.about.map(|text| StepTexts { text: text.into(), ..StepTexts::default() });
    let view = PlayerView {
        id: entry.id,
        title: entry.title.map(Into::into),
        step: PlayerStep { texts, ..PlayerStep::default() },
        hides_causes: true,
        ..PlayerView::default()
    };
    cx.store.lesson.set(Some(view.into()));
}

/// Returns the entries, without their scripts, of the groups whose ID starts with `prefix`.
pub fn entries(cx: LearnContext, prefix: &str) -> Vec<ExampleView> {
    cx.store.examples.with(|groups| {
        let groups = groups.iter().filter(|group| group.id.starts_with(prefix));
        let brief = |it: &ExampleView| ExampleView { text: String::new(), ..it.clone() };
        groups.flat_map(|group| &group.examples).map(brief).collect()
    })
}

/// Opens a lesson of the library, unless it is the exam's task that is open.
pub fn open_lesson(cx: LearnContext, name: &str) {
    let open = cx.store.interactive.get_untracked();
    if open.is_some_and(|it| it.is_exam && it.id == name) {
        return show_learn(cx, false);
    }
    open_document(cx, format!("example={name}"));
}

/// Leaves the Learn view for the lesson in a document.
pub fn open_document(cx: LearnContext, document: String) {
    show_learn(cx, false);
    match cx.workspace.get_untracked() {
        Some(workspace) => workspace.open_lesson(document),
        // The workspace opens the document in the URL once the engine has loaded.
        None => {
            url::set(&format!("#{document}"), &JsValue::NULL, false);
            preview_lesson(cx, &document);
        }
    }
}

/// Leaves the Learn view for a stored session.
pub fn open_stored(cx: LearnContext, id: String) {
    show_learn(cx, false);
    match cx.workspace.get_untracked() {
        Some(workspace) => workspace.open_stored(id),
        None => url::set(&format!("#{STORED_PREFIX}{id}"), &JsValue::NULL, false),
    }
}

/// Returns a path's title and its description.
pub fn path_texts(lang: Lang, path: Path) -> [&'static str; 2] {
    match path {
        Path::FirstSteps => [course::PATH_FIRST[lang], course::PATH_FIRST_ABOUT[lang]],
        Path::Cluster => [course::PATH_CLUSTER[lang], course::PATH_CLUSTER_ABOUT[lang]],
        Path::Production => [course::PATH_PRODUCTION[lang], course::PATH_PRODUCTION_ABOUT[lang]],
        Path::ExamSubjects => [course::PATH_SUBJECTS[lang], course::PATH_SUBJECTS_ABOUT[lang]],
        Path::ExamPractice => [course::PATH_PRACTICE[lang], course::PATH_PRACTICE_ABOUT[lang]],
    }
}

/// Returns the position of the lesson to go on with, and the ID of an unfinished attempt.
fn next_on(cx: LearnContext, lessons: &[ExampleView]) -> Option<(usize, Option<String>)> {
    let progress = cx.learn.progress.get();
    let is_open = |entry: &ExampleView| progress.outcome_of(entry).is_none();
    let resumed = cx.sessions.entries.with(|sessions| {
        let mut attempts =
            sessions.iter().filter(|it| it.version.has_edits() && !it.is_exam && !it.is_copy);
        attempts.find_map(|attempt| {
            let at = lessons.iter().position(|it| it.id == attempt.lesson && is_open(it))?;
            Some((at, Some(attempt.id.clone())))
        })
    });
    let unsolved =
        || lessons.iter().position(|it| progress.outcome_of(it) != Some(Outcome::Solved));
    resumed.or_else(|| Some((lessons.iter().position(is_open).or_else(unsolved)?, None)))
}

/// Renders a card that offers a lesson, or the `attempt` at it.
fn offer(cx: LearnContext, title: String, entry: &ExampleView, attempt: Option<String>) -> AnyView {
    let lang = cx.lang.get();
    let verb =
        if attempt.is_some() { course::LEARN_CONTINUE[lang] } else { course::LEARN_START[lang] };
    let document = format!("example={}", entry.id);
    let open = move || match attempt.clone() {
        Some(id) => open_stored(cx, id),
        None => open_document(cx, document.clone()),
    };
    let is_lesson = cx.learn.path_of(&entry.id) != Some(Path::ExamPractice);
    view! {
        <div class="learn__card">
            <p class="learn__eyebrow">{title}</p>
            <h3>{label(entry.title[lang].as_str())}</h3>
            <p>{label(entry.about[lang].as_str())}</p>
            {is_lesson.then(|| pictures::of_lesson(cx, &entry.id))}
            {button(verb, is_lesson, open)}
        </div>
    }
    .into_any()
}

/// Renders what to do next on a path: a lesson, or else the exam and a challenge.
fn offers(cx: LearnContext, path: Path, next: Option<(usize, Option<String>)>) -> AnyView {
    let lang = cx.lang.get();
    let all = entries(cx, path.prefix());
    let has_exam = cx.learn.exam.running.with(Option::is_some);
    if path == Path::ExamPractice {
        let (title, at, attempt) = match next {
            Some((at, attempt @ Some(_))) => (course::LEARN_LAST[lang], Some(at), attempt),
            _ => (course::LEARN_DAILY[lang], challenge_of_the_day(all.len(), dom::unix_ms()), None),
        };
        let challenge =
            at.filter(|_| !has_exam).map(|at| offer(cx, title.to_owned(), &all[at], attempt));
        let exam = view! { <div class="learn__card" id="exam">{move || exam::exam(cx)}</div> };
        return (exam, challenge).into_any();
    }
    let Some((at, attempt)) = next else {
        let done = (!all.is_empty()).then(|| {
            view! { <div class="learn__card"><h3>{course::LEARN_DONE[lang]}</h3>{pictures::of_path(path)}</div> }
        });
        return done.into_any();
    };
    let state = match (&attempt, at) {
        (Some(_), _) => course::LEARN_LAST[lang],
        (None, 0) => course::LEARN_FIRST[lang],
        (None, _) => course::PLAYER_NEXT_LESSON[lang],
    };
    offer(cx, format!("{state} · {} / {}", at + 1, all.len()), &all[at], attempt)
}

/// Returns how many of a path's lessons are solved, or at first how many it has.
fn tally(cx: LearnContext, path: Path) -> String {
    let lang = cx.lang.get();
    let all = entries(cx, path.prefix());
    let progress = cx.learn.progress.get();
    match all.iter().filter(|it| progress.outcome_of(it) == Some(Outcome::Solved)).count() {
        _ if all.is_empty() => String::new(),
        0 if path == Path::ExamPractice => course::challenge_count(all.len()).text(lang),
        0 => course::lesson_count(all.len()).text(lang),
        solved => course::solved_of(solved, all.len()).text(lang),
    }
}

/// Renders a card that leads to another path.
fn other_path(cx: LearnContext, path: Path) -> AnyView {
    let [title, about] = path_texts(cx.lang.get(), path);
    let open = move |event: web_sys::MouseEvent| {
        event.prevent_default();
        cx.learn.show_path(path);
    };
    view! {
        <a class="learn__other" href=format!("?lang={}&learn={}", cx.lang.get().tag(), path.slug()) on:click=open>
            <h3>{title}</h3>
            <p>{about}</p>
            {pictures::of_path(path)}
            <span>{tally(cx, path)}</span>
        </a>
    }
    .into_any()
}

#[component]
pub fn Learn() -> impl IntoView {
    let cx: LearnContext = context();
    let path = cx.learn.path;
    let text = move |at: usize| move || path_texts(cx.lang.get(), path.get())[at];
    let next = memo(move || next_on(cx, &entries(cx, path.get().prefix())));
    let others = move || {
        let others = Path::ALL.into_iter().filter(|it| *it != path.get());
        others.map(|it| other_path(cx, it)).collect_view()
    };
    let files = move || {
        let save = move || cx.learn.save_progress();
        let open =
            move || cx.workspace.get_untracked().into_iter().for_each(crate::workspace::pick);
        let lang = cx.lang.get();
        vec![
            button(workspace::SAVE_FILE[lang], false, save),
            button(workspace::OPEN_FILES[lang], false, open),
        ]
    };
    view! {
        <div class="learn">
            <div class="learn__intro">
                <h2>{t(&course::LEARN_TITLE)}</h2>
                <p>{t(&course::LEARN_ABOUT)}</p>
            </div>
            {move || (path.get() == Path::ExamPractice).then(|| exam_result::exam_result(cx))}
            <section class="learn__path" aria-labelledby="learn-title">
                <div class="learn__head">
                    <h2 id="learn-title" tabindex="-1">{text(0)}</h2>
                    <p>{text(1)}</p>
                    <p class="learn__solved">{move || tally(cx, path.get())}</p>
                </div>
                <div class="learn__aside">{move || offers(cx, path.get(), next.get())}</div>
                {move || contents::contents(cx, path.get())}
            </section>
            <nav class="learn__others" aria-labelledby="learn-others">
                <h2 id="learn-others">{t(&course::LEARN_PATHS)}</h2>
                {others}
            </nav>
            <div class="learn__storage"><p>{t(&course::PROGRESS_NOTE)}</p>{files}</div>
        </div>
    }
}
