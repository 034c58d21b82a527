//! The sandbox's toolbar and its lesson list.

use leptos::prelude::*;

use super::story::{Experiments, Stepper};
use crate::derived::distinct;
use crate::icons::Icon;
use crate::learn::open_lesson;
use crate::page::page;
use crate::text::{label, t};
use crate::widgets::Segmented;
use crate::widgets::segmented::Choice;
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::editor::ExampleView;
use orrery_view::library::RAFT;
use orrery_view::raft::SandboxMembers;

/// The name of the section that is unfolded below the toolbar: `lessons` or `settings`.
type Unfolded = RwSignal<Option<&'static str>>;

/// The main controls, then the members, Skip heartbeats, and the buttons that unfold the lessons
/// and the settings.
#[component]
pub fn Toolbar(unfolded: Unfolded) -> impl IntoView {
    let page = page();
    let raft = page.store.raft;
    let voters = distinct(move || raft.with(|raft| (raft.voters, raft.quorum())));
    let summary = move || {
        let (members, quorum) = voters.get();
        page.lang.get().raft_summary(members, quorum)
    };
    let choice = move |(value, membership): (usize, SandboxMembers)| Choice {
        value,
        label: Signal::derive(move || match membership {
            SandboxMembers::Cluster => page.lang.get().raft_cluster().to_string(),
            SandboxMembers::Alone(members) => members.to_string(),
        }),
        hint: Signal::derive(move || match membership {
            SandboxMembers::Cluster => page.lang.get().raft_cluster_hint().to_string(),
            SandboxMembers::Alone(members) => page.lang.get().raft_alone(members),
        }),
    };
    let chosen = distinct(move || {
        let membership = raft.with(|raft| raft.troupe);
        SandboxMembers::ALL.iter().position(|other| *other == membership).unwrap_or(0)
    });
    let choices: Vec<Choice> = SandboxMembers::ALL.into_iter().enumerate().map(choice).collect();
    let folds = distinct(move || raft.with(|raft| raft.folds));
    view! {
        <div class="raft__head">
            <Stepper/>
            <Experiments/>
            <div class="raft__menus">
                {disclosure(unfolded, "lessons", Lang::raft_lessons)}
                {disclosure(unfolded, "settings", Lang::raft_settings)}
            </div>
            <div class="raft__more">
                <span class="raft__hint">{t(Lang::raft_members)}</span>
                <Segmented
                    name="troupe"
                    label=label(Lang::raft_sandbox_members)
                    choices=choices
                    chosen=Signal::from(chosen)
                    on_choose=move |at: usize| page.send(Intent::Troupe(SandboxMembers::ALL[at]))
                />
                <span class="raft__hint raft__quorum">{summary}</span>
                <label class="raft__skip" data-tip=t(Lang::raft_fold_hint)>
                    <input
                        type="checkbox"
                        prop:checked=folds
                        on:change=move |_| page.send(Intent::Fold(!folds.get_untracked()))
                    />
                    {t(Lang::raft_fold)}
                </label>
            </div>
        </div>
    }
}

/// Renders the button that unfolds `section`, or folds it again.
fn disclosure(
    unfolded: Unfolded,
    section: &'static str,
    label: fn(Lang) -> &'static str,
) -> impl IntoView {
    let is_open = move || unfolded.get() == Some(section);
    view! {
        <button
            type="button"
            id=format!("raft-{section}")
            class="button scene"
            aria-expanded=move || is_open().to_string()
            on:click=move |_| unfolded.set((!is_open()).then_some(section))
        >
            {t(label)}
            <Icon name="chevron-down"/>
        </button>
    }
}

/// The Raft lessons.
#[component]
pub fn Lessons(unfolded: Unfolded) -> impl IntoView {
    let page = page();
    let lessons = distinct(move || {
        page.store.examples.with(|groups| {
            let raft = groups.iter().find(|group| group.id == RAFT);
            raft.map(|group| group.examples.clone()).unwrap_or_default()
        })
    });
    let button = move |lesson: ExampleView| {
        let ExampleView { id, title, about, .. } = lesson;
        view! {
            <button
                type="button"
                class="button scene"
                data-scene=id.to_string()
                data-tip=move || page.lang.get().pick(&about).to_string()
                on:click=move |_| {
                    unfolded.set(None);
                    open_lesson(page, &id);
                }
            >
                {move || page.lang.get().pick(&title).to_string()}
            </button>
        }
    };
    view! {
        <div class="scenes" role="group" aria-label=t(Lang::raft_lessons)>
            {move || lessons.get().into_iter().map(button).collect_view()}
        </div>
    }
}
