//! The Raft view's text and controls: the left column's panel, and the toolbar that replaces it.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::RaftContext;
use super::actions::Actions;
use super::experiments::Experiments;
use super::notes::{EtcdOutput, Invariants};
use super::settings::Settings;
use crate::context::context;
use crate::derived::distinct;
use crate::dom;
use crate::learn::open_lesson;
use crate::text::{Message, label, t};
use crate::widgets::IconButton;
use orrery_i18n::{raft, raft_labels as labels};
use orrery_ui_model::intent::Intent;
use orrery_view::editor::ExampleView;
use orrery_view::library::RAFT;
use orrery_view::raft::SandboxMembers;

/// The `id` of the toolbar's button that unfolds the settings.
const SETTINGS: &str = "raft-settings";

#[component]
pub fn RaftPanel() -> impl IntoView {
    let cx: RaftContext = context();
    view! {
        <div class="raft-panel">
            <h2>{t(&labels::TITLE)}</h2>
            <p>{t(&labels::ABOUT)}</p>
            <p>{t(&labels::GUIDE)}</p>
            <Members/>
            <h3 class="raft__title">{t(&labels::TRY)}</h3>
            <Experiments/>
            <Actions name="raft-panel"/>
            {fold(cx, &raft::LESSONS, lessons)}
            {fold(cx, &raft::SETTINGS, |_| view! { <Settings/> }.into_any())}
            {notes(cx)}
        </div>
    }
}

/// One row with the things to try, or with the actions of the selection.
#[component]
pub fn Toolbar() -> impl IntoView {
    let cx: RaftContext = context();
    let is_open = RwSignal::new(false);
    let close = move |event: KeyboardEvent| {
        if event.key() == "Escape" && is_open.get_untracked() {
            event.prevent_default();
            event.stop_propagation();
            is_open.set(false);
            dom::focus(SETTINGS);
        }
    };
    view! {
        <div class="raft__tools" on:keydown=close>
            <Actions name="raft-tools"/>
            <Experiments/>
            <IconButton
                icon="more"
                id=SETTINGS
                label=label(&raft::SETTINGS)
                pressed=Signal::derive(move || is_open.get())
                on_click=move |_| is_open.update(|it| *it = !*it)
            />
            <Show when=move || is_open.get()>
                <div class="raft__popover">
                    <Show when=move || !cx.mode.has_lesson()><Members/></Show>
                    <Settings/>
                    {notes(cx)}
                </div>
            </Show>
        </div>
    }
}

/// Renders a folded section, whose content exists only while it is open.
fn fold(cx: RaftContext, title: Message, content: fn(RaftContext) -> AnyView) -> AnyView {
    let is_open = RwSignal::new(false);
    let follow = move |event: web_sys::Event| {
        let section = event_target::<web_sys::Element>(&event);
        is_open.set(section.has_attribute("open"));
        if let Some(parent) = section.parent_element().filter(|_| is_open.get_untracked()) {
            // `scrollIntoView` would also scroll the page around an embed.
            let offset = (dom::rect(&section).y - dom::rect(&parent).y) as i32;
            request_animation_frame(move || parent.set_scroll_top(parent.scroll_top() + offset));
        }
    };
    view! {
        <details class="raft__fold" on:toggle=dom::while_mounted(follow)>
            <summary>{t(title)}</summary>
            {move || is_open.get().then(|| content(cx))}
        </details>
    }
    .into_any()
}

fn notes(cx: RaftContext) -> AnyView {
    fold(cx, &labels::NOTES, |_| view! { <Invariants/><EtcdOutput/> }.into_any())
}

/// The choice between a sandbox of some size and the etcd of the user's cluster.
#[component]
fn Members() -> impl IntoView {
    let cx: RaftContext = context();
    let raft = cx.store.raft;
    let chosen = distinct(move || raft.with(|raft| raft.troupe));
    let voters = distinct(move || raft.with(|raft| (raft.quorum(), raft.voters)));
    let majority = move || {
        let (quorum, voters) = voters.get();
        (voters > 0).then(|| labels::majority_of(quorum, voters).text(cx.lang.get()))
    };
    let option = move |members: SandboxMembers| {
        let lang = cx.lang.get();
        let (value, text) = match members {
            SandboxMembers::Cluster => (String::new(), labels::OWN_CLUSTER[lang].to_owned()),
            SandboxMembers::Alone(count) => {
                (count.to_string(), labels::sandbox_of(count.into()).text(lang))
            }
        };
        let is_chosen = members == chosen.get();
        view! { <option value=value prop:selected=is_chosen>{text}</option> }
    };
    let options = move || {
        // An address can ask for a size that is not offered.
        let other = Some(chosen.get()).filter(|it| !SandboxMembers::ALL.contains(it));
        SandboxMembers::ALL.into_iter().chain(other).map(option).collect_view()
    };
    let choose = move |event: web_sys::Event| {
        let count = event_target_value(&event).parse();
        cx.selected.set(None);
        cx.send(Intent::Troupe(count.map_or(SandboxMembers::Cluster, SandboxMembers::Alone)));
    };
    view! {
        <div class="raft__members">
            <label>
                {t(&raft::MEMBERS)}
                <select on:change=dom::while_mounted(choose)>{options}</select>
            </label>
            <span class="raft__hint">{majority}</span>
        </div>
    }
}

fn lessons(cx: RaftContext) -> AnyView {
    let button = move |ExampleView { id, title, about, .. }: ExampleView| {
        let lang = cx.lang.get();
        let name = id.to_string();
        view! {
            <button type="button" data-scene=name on:click=move |_| open_lesson(cx.to(), &id)>
                <strong>{title[lang].to_string()}</strong>" "
                <span>{about[lang].to_string()}</span>
            </button>
        }
    };
    let lessons = cx.store.examples.with(|groups| {
        groups.iter().find(|group| group.id == RAFT).map(|group| group.examples.clone())
    });
    let buttons = lessons.into_iter().flatten().map(button).collect_view();
    view! { <div class="raft__lessons">{buttons}</div> }.into_any()
}
