//! The sandbox's toolbar and its lesson list.

use leptos::prelude::*;

use crate::derived::distinct;
use crate::icons::Icon;
use crate::page::page;
use crate::text::t;
use crate::widgets::Segmented;
use crate::widgets::segmented::Choice;
use orrery_i18n::Lang;
use orrery_view::editor::ExampleView;
use orrery_view::library::RAFT;
use orrery_view::raft::SandboxMembers;
use orrery_view::story::Fault;
use orrery_widgets::intent::Intent;

/// The name of the section that is unfolded below the toolbar: `lessons` or `settings`.
type Unfolded = RwSignal<Option<&'static str>>;

/// The member selector, the quorum summary, the buttons that unfold the lessons and the settings,
/// Skip heartbeats and Clear all faults.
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
            <Segmented
                name="troupe"
                label=Signal::derive(move || page.lang.get().raft_sandbox_members().to_string())
                choices=choices
                chosen=Signal::from(chosen)
                on_choose=move |at: usize| page.send(Intent::Troupe(SandboxMembers::ALL[at]))
            />
            <span class="raft__hint raft__more">{summary}</span>
            <span class="raft__gap"></span>
            {disclosure(unfolded, "lessons", Lang::raft_lessons)}
            {disclosure(unfolded, "settings", Lang::raft_settings)}
            <div class="raft__more">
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
                    class="button scene"
                    on:click=move |_| page.send(Intent::Fault(Fault::HealAll))
                >
                    {t(Lang::raft_heal)}
                </button>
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
        let ExampleView { id, title, about, text, .. } = lesson;
        view! {
            <button
                type="button"
                class="button scene"
                data-scene=id.to_string()
                data-tip=move || page.lang.get().pick(&about).to_string()
                on:click=move |_| {
                    unfolded.set(None);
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
        <div class="scenes" role="group" aria-label=t(Lang::raft_lessons)>
            <p class="raft__title">{t(Lang::raft_lessons)}</p>
            {move || lessons.get().into_iter().map(button).collect_view()}
        </div>
    }
}
