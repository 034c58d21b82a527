//! A path's table of contents: numbered lessons, the cluster's diagram, or challenges by topic.

use leptos::prelude::*;

use super::LearnContext;
use super::{entries, next_on, open_lesson};
use crate::player::label;
use orrery_i18n::course;
use orrery_view::course::Path;
use orrery_view::editor::{ExampleGroup, ExampleView};
use orrery_view::library::{COURSE, SCRIPT};
use orrery_view::player::Outcome;

/// The parts of the diagram that are drawn inside a master, and inside a worker.
const IN_MASTER: [&str; 5] = ["etcd", "apiserver", "scheduler", "controllers", "cloud"];
const IN_WORKER: [&str; 6] = ["kubelet", "runtime", "network", "proxy", "workloads", "addons"];

pub fn contents(cx: LearnContext, path: Path) -> AnyView {
    if path == Path::Cluster {
        return diagram(cx);
    }
    let all = entries(cx, path.prefix());
    let is_numbered = path != Path::ExamPractice;
    let next = next_on(cx, &all).filter(|_| is_numbered).map(|(at, _)| all[at].id.as_str());
    let groups = groups(cx, next, &|id| id.starts_with(path.prefix()));
    view! { <div class="learn__list" class:learn__list--numbered=is_numbered>{groups}</div> }
        .into_any()
}

/// Renders each lesson in the component that it explains, and the narrated lessons below.
fn diagram(cx: LearnContext) -> AnyView {
    let lang = cx.lang.get();
    let parts = |is_wanted: fn(&str) -> bool| {
        groups(cx, None, &|id| id.strip_prefix(COURSE).is_some_and(is_wanted))
    };
    view! {
        <div class="learn__diagram">
            {parts(|id| id == "cluster")}
            <div class="learn__machine learn__machine--master">
                <p class="learn__tag">{course::LEARN_MASTERS[lang]}</p>
                {parts(|id| IN_MASTER.contains(&id))}
            </div>
            <div class="learn__machine learn__machine--worker">
                <p class="learn__tag">{course::LEARN_WORKERS[lang]}</p>
                {parts(|id| IN_WORKER.contains(&id))}
            </div>
            {parts(|id| id != "cluster" && !IN_MASTER.contains(&id) && !IN_WORKER.contains(&id))}
        </div>
        <div class="learn__list learn__list--further">
            <h2>{course::LEARN_FURTHER[lang]}</h2>
            {groups(cx, None, &|id| Path::of_group(id).is_none())}
        </div>
    }
    .into_any()
}

/// Renders the groups that `is_wanted` selects by their ID, and marks the lesson `next`.
fn groups(cx: LearnContext, next: Option<&str>, is_wanted: &dyn Fn(&str) -> bool) -> Vec<AnyView> {
    let progress = cx.learn.progress.get();
    let group = |group: &ExampleGroup| {
        let lessons = group.examples.iter().filter(|entry| entry.file.ends_with(SCRIPT));
        let lang = cx.lang.get();
        let state = |outcome: Outcome| match outcome {
            Outcome::Solved => ("learn__link--solved", course::OUTCOME_SOLVED[lang]),
            Outcome::Shown => ("learn__link--shown", course::OUTCOME_SHOWN[lang]),
        };
        let link = |it: &ExampleView| {
            link(cx, it, progress.outcome_of(it).map(state), next == Some(&it.id))
        };
        let links: Vec<AnyView> = lessons.map(link).collect();
        let id = group.id.to_string();
        let title = group.title[cx.lang.get()].to_string();
        (!links.is_empty()).then(|| {
            view! { <div class="learn__group" data-group=id><h3>{title}</h3><ul>{links}</ul></div> }.into_any()
        })
    };
    cx.store
        .examples
        .with(|all| all.iter().filter(|it| is_wanted(it.id)).filter_map(group).collect())
}

/// Renders a list item that opens a lesson. `state` is the class and the text of its mark.
pub fn link(
    cx: LearnContext,
    entry: &ExampleView,
    state: Option<(&str, &'static str)>,
    is_next: bool,
) -> AnyView {
    let lang = cx.lang.get();
    let name = entry.id.clone();
    let (class, state) = state.unwrap_or_default();
    let class = format!("learn__link {class}");
    // In a new tab, the present query would open the Learn view over the lesson.
    let href = format!("?lang={}#example={name}", lang.tag());
    let open = move |event: web_sys::MouseEvent| {
        event.prevent_default();
        open_lesson(cx, &name);
    };
    let terms = entry.terms[lang].to_string();
    let below = match terms.is_empty() {
        true => view! { <span class="unseen">{state}</span> }.into_any(),
        false => view! { <small><b>{state}</b>{terms}</small> }.into_any(),
    };
    view! {
        <li>
            <a class=class href=href aria-current=is_next.then_some("step") on:click=open>
                <span>{label(entry.title[lang].as_str())}</span>{below}
            </a>
        </li>
    }
    .into_any()
}
