//! The Learn view: the course, with the cluster's diagram as its table of contents.

mod exam;
mod progress;

use leptos::prelude::*;

use crate::dom;
use crate::page::{Page, page};
use crate::player::{button, label};
use crate::text::t;
use crate::url;
use orrery_i18n::Lang;
use orrery_view::editor::{ExampleGroup, ExampleView};
use orrery_view::library::{CHALLENGES, COURSE, SCRIPT};
use orrery_view::player::{Outcome, Phase, PlayerStep, PlayerView, StepTexts};
use orrery_view::progress::challenge_of_the_day;

pub use progress::Course;

/// The parts of the course that are drawn inside a master, and inside a worker.
const IN_MASTER: [&str; 5] = ["etcd", "apiserver", "scheduler", "controllers", "cloud"];
const IN_WORKER: [&str; 6] = ["kubelet", "runtime", "network", "proxy", "workloads", "addons"];

impl Page {
    /// Opens or closes the Learn view. Opening it adds a history entry.
    pub fn show_learn(self, is_shown: bool) {
        url::write(&[("learn", is_shown.then_some("1"))], is_shown);
        self.course.now.set(dom::unix_ms());
        self.learn.set(is_shown);
        dom::focus_soon(if is_shown { "learn-title" } else { "stage" });
    }

    /// Shows the title and summary of the course's lesson in `document` while the engine loads.
    pub fn preview_lesson(self, document: &str) {
        let all = [entries(self, COURSE), entries(self, CHALLENGES)].concat();
        let name = document.strip_prefix("example=");
        let Some(entry) = all.into_iter().find(|entry| Some(entry.id.as_str()) == name) else {
            return;
        };
        let step = PlayerStep {
            phase: Phase::Playing,
            texts: entry.about.map(|text| StepTexts { text: text.into(), ..StepTexts::default() }),
            shows: Vec::new(),
            prediction: None,
            checks: Vec::new(),
            has_commands: false,
            hints_left: 0,
            outcome: None,
            error: None,
        };
        let (id, title, headings) = (entry.id, entry.title.map(Into::into), Vec::new());
        let view = PlayerView {
            id,
            title,
            headings,
            total: 0,
            current: 0,
            step,
            outcome: None,
            hides_causes: true,
        };
        self.store.player.set(Some(view.into()));
    }
}

/// Returns the entries, without their scripts, of the groups whose ID starts with `prefix`.
pub fn entries(page: Page, prefix: &str) -> Vec<ExampleView> {
    page.store.examples.with(|groups| {
        let groups = groups.iter().filter(|group| group.id.starts_with(prefix));
        let brief = |it: &ExampleView| ExampleView { text: String::new(), ..it.clone() };
        groups.flat_map(|group| &group.examples).map(brief).collect()
    })
}

/// Opens a lesson of the library.
pub fn open_lesson(page: Page, name: &str) {
    open_document(page, format!("example={name}"));
}

fn open_document(page: Page, document: String) {
    page.show_learn(false);
    match page.workspace.get_untracked() {
        Some(workspace) => workspace.open_lesson(document),
        // The workspace opens the document in the URL once the engine has loaded.
        None => {
            url::set(&format!("#{document}"), &url::state(), false);
            page.preview_lesson(&document);
        }
    }
}

/// Renders a list item that opens a lesson.
fn link(page: Page, entry: &ExampleView, outcome: Option<Outcome>) -> AnyView {
    let (lang, name) = (page.lang.get(), entry.id.clone());
    let (class, state) = match outcome {
        Some(Outcome::Solved) => ("learn__link learn__link--solved", lang.outcome_solved()),
        Some(Outcome::Shown) => ("learn__link learn__link--shown", lang.outcome_shown()),
        None => ("learn__link", ""),
    };
    let href = format!("#example={name}");
    let open = move |event: web_sys::MouseEvent| {
        event.prevent_default();
        open_lesson(page, &name);
    };
    view! {
        <li>
            <a class=class href=href on:click=open>
                <span>{label(lang.pick(&entry.title).as_str())}</span><span class="unseen">{state}</span>
            </a>
        </li>
    }
    .into_any()
}

/// Renders the groups that `is_wanted` selects by their ID, each as a box of links.
fn groups(page: Page, is_wanted: &dyn Fn(&str) -> bool) -> Vec<AnyView> {
    let outcomes = page.course.progress.with(|progress| progress.outcomes.clone());
    let group = |group: &ExampleGroup| {
        let lessons = group.examples.iter().filter(|entry| entry.file.ends_with(SCRIPT));
        let links: Vec<AnyView> =
            lessons.map(|it| link(page, it, outcomes.get(&it.id).copied())).collect();
        let (id, title) = (group.id.to_string(), page.lang.get().pick(&group.title).to_string());
        (!links.is_empty()).then(|| {
            view! { <div class="learn__group" data-group=id><h3>{title}</h3><ul>{links}</ul></div> }.into_any()
        })
    };
    page.store
        .examples
        .with(|all| all.iter().filter(|it| is_wanted(it.id)).filter_map(group).collect())
}

/// Renders a card that offers one lesson, which `document` opens.
fn offer(
    page: Page,
    [title, verb]: [&'static str; 2],
    entry: &ExampleView,
    document: String,
) -> AnyView {
    let lang = page.lang.get();
    let is_primary = title != lang.learn_daily();
    view! {
        <div class="learn__card">
            <h2>{title}</h2>
            <h3>{label(lang.pick(&entry.title).as_str())}</h3>
            <p>{label(lang.pick(&entry.about).as_str())}</p>
            {button(verb, is_primary, move || open_document(page, document.clone()))}
        </div>
    }
    .into_any()
}

/// Renders the lesson to go on with, and the challenge of the day.
fn offers(page: Page) -> Vec<AnyView> {
    let (lang, progress) = (page.lang.get(), page.course.progress.get());
    let (lessons, challenges) = (entries(page, COURSE), entries(page, CHALLENGES));
    let is_open = |entry: &&ExampleView| !progress.outcomes.contains_key(&entry.id);
    let start = |title, it: &ExampleView| {
        offer(page, [title, lang.learn_start()], it, format!("example={}", it.id))
    };
    let resumed = Course::last_attempt().and_then(|(name, document)| {
        let entry = lessons.iter().chain(&challenges).filter(is_open).find(|it| it.id == name)?;
        Some(offer(page, [lang.learn_last(), lang.learn_continue()], entry, document))
    });
    let title =
        if progress.outcomes.is_empty() { lang.learn_first() } else { lang.player_next_lesson() };
    let next = resumed.or_else(|| Some(start(title, lessons.iter().find(is_open)?)));
    let daily = challenge_of_the_day(challenges.len(), dom::unix_ms());
    next.into_iter().chain(daily.map(|at| start(lang.learn_daily(), &challenges[at]))).collect()
}

#[component]
pub fn Learn() -> impl IntoView {
    let page = page();
    let parts = move |is_wanted: fn(&str) -> bool| {
        move || groups(page, &|id| id.strip_prefix(COURSE).is_some_and(is_wanted))
    };
    let solved = move |prefix: &'static str| {
        move || {
            let (all, progress) = (entries(page, prefix), page.course.progress.get());
            let solved =
                all.iter().filter(|it| progress.outcomes.get(&it.id) == Some(&Outcome::Solved));
            page.lang.get().solved_of(solved.count(), all.len())
        }
    };
    let files = move || {
        let save = move || {
            dom::save_text("orrery-progress.txt", &page.course.progress.get_untracked().to_text())
        };
        let open =
            move || page.workspace.get_untracked().into_iter().for_each(crate::workspace::pick);
        let lang = page.lang.get();
        vec![button(lang.save_file(), false, save), button(lang.open_files(), false, open)]
    };
    let is_further = |id: &str| !id.starts_with(COURSE) && !id.starts_with(CHALLENGES);
    view! {
        <div class="learn">
            <div class="learn__intro">
                <h2 id="learn-title" tabindex="-1">{t(Lang::learn_title)}</h2>
                <p>{t(Lang::learn_about)}</p>
            </div>
            <div class="learn__aside">
                {move || offers(page)}
                <div class="learn__card" id="exam">{move || exam::exam(page)}</div>
            </div>
            <div class="learn__diagram">
                <p class="learn__solved">{solved(COURSE)}</p>
                {parts(|id| id == "cluster")}
                <div class="learn__machine learn__machine--master">
                    <p class="learn__tag">{t(Lang::learn_masters)}</p>
                    {parts(|id| IN_MASTER.contains(&id))}
                </div>
                <div class="learn__machine learn__machine--worker">
                    <p class="learn__tag">{t(Lang::learn_workers)}</p>
                    {parts(|id| IN_WORKER.contains(&id))}
                </div>
                {parts(|id| id != "cluster" && !IN_MASTER.contains(&id) && !IN_WORKER.contains(&id))}
            </div>
            <div class="learn__list">
                <h2>{t(Lang::learn_challenges)}</h2>
                <p>{t(Lang::learn_challenges_about)}" "{solved(CHALLENGES)}</p>
                {move || groups(page, &|id| id.starts_with(CHALLENGES))}
            </div>
            <div class="learn__list learn__list--further">
                <h2>{t(Lang::learn_further)}</h2>
                {move || groups(page, &is_further)}
            </div>
            <div class="learn__storage"><p>{t(Lang::progress_note)}</p>{files}</div>
        </div>
    }
}
