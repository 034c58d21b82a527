//! The sandbox's toolbar and its lesson list.

use leptos::prelude::*;

use crate::derived::distinct;
use crate::page::page;
use crate::text::t;
use crate::widgets::Segmented;
use crate::widgets::segmented::Choice;
use orrery_view::editor::ExampleView;
use orrery_view::i18n::Lang;
use orrery_view::intent::Intent;
use orrery_view::library::RAFT;
use orrery_view::raft::SandboxMembers;
use orrery_view::story::Fault;

/// The member selector, the quorum summary, and the fold and Clear all faults buttons.
#[component]
pub fn Toolbar() -> impl IntoView {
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
            <Segmented
                name="troupe"
                label=Signal::derive(move || page.lang.get().raft_sandbox_members().to_string())
                choices=choices
                chosen=Signal::from(chosen)
                on_choose=move |at: usize| page.send(Intent::Troupe(SandboxMembers::ALL[at]))
            />
            <span class="raft__hint">{summary}</span>
            <span class="raft__gap"></span>
            <button
                type="button"
                class="button scene"
                aria-pressed=move || folds.get().to_string()
                data-tip=t(Lang::raft_fold_hint)
                on:click=move |_| page.send(Intent::Fold(!folds.get_untracked()))
            >
                {t(Lang::raft_fold)}
            </button>
            <button
                type="button"
                class="button button--quiet scene"
                on:click=move |_| page.send(Intent::Fault(Fault::HealAll))
            >
                {t(Lang::raft_heal)}
            </button>
        </div>
    }
}

/// The Raft lessons; hidden during a walkthrough to free up space.
#[component]
pub fn Lessons() -> impl IntoView {
    let page = page();
    let lessons = distinct(move || {
        page.store.examples.with(|groups| {
            let raft = groups.iter().find(|group| group.id == RAFT);
            raft.map(|group| group.examples.clone()).unwrap_or_default()
        })
    });
    let in_walkthrough = distinct(move || page.store.has_walkthrough());
    let button = move |lesson: ExampleView| {
        let ExampleView { id, title, about, text, .. } = lesson;
        view! {
            <button
                type="button"
                class="button scene"
                data-scene=id.to_string()
                data-tip=move || page.lang.get().pick(&about).to_string()
                on:click=move |_| {
                    if let Some(workspace) = page.workspace.get_untracked() {
                        workspace.open_lesson(text.clone());
                    }
                }
            >
                {move || page.lang.get().pick(&title).to_string()}
            </button>
        }
    };
    view! {
        <div class="scenes" hidden=move || in_walkthrough.get()>
            <p class="raft__title">{t(Lang::raft_lessons)}</p>
            <div class="scenes__list" role="group" aria-label=t(Lang::raft_lessons)>
                {move || lessons.get().into_iter().map(button).collect_view()}
            </div>
        </div>
    }
}
