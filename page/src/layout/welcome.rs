//! The first screen's introduction: one sentence, and three ways to start.

use leptos::prelude::*;

use crate::dom;
use crate::icons::Icon;
use crate::page::{Centre, Page, page};
use crate::text::{Message, t};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::editor::Caret;
use orrery_view::raft::SandboxMembers;

/// A way to start: its icon, title, hint and action.
type Start = (&'static str, Message, Message, fn(Page));

const STARTS: [Start; 3] = [
    ("file", Lang::start_yaml, Lang::start_yaml_hint, |page| {
        page.files.open("untitled.yaml".into(), String::new());
        page.focus_editor(Caret { line: 1, col: 1 });
    }),
    ("crown", Lang::start_raft, Lang::start_raft_hint, |page| {
        page.show_view(Centre::Raft);
        // Members of their own have no writes but the visitor's.
        page.send(Intent::Troupe(SandboxMembers::Alone(3)));
        dom::focus_soon("stage");
    }),
    ("book", Lang::start_lesson, Lang::start_lesson_hint, |page| page.show_learn(true)),
];

#[component]
pub fn Welcome(
    /// A unique prefix for element IDs.
    name: &'static str,
) -> impl IntoView {
    let page = page();
    let start = move |(icon, title, hint, action): Start| {
        view! {
            <button
                type="button"
                id=format!("{name}-{icon}")
                class="welcome__start"
                on:click=move |_| action(page)
            >
                <Icon name=icon/>
                <strong>{t(title)}</strong>
                <span>{t(hint)}</span>
            </button>
        }
    };
    view! {
        <div class="welcome">
            <h2 class="welcome__title">{t(Lang::welcome)}</h2>
            {STARTS.map(start).collect_view()}
            <p class="welcome__hint">{t(Lang::nothing_selected_hint)}</p>
        </div>
    }
}

/// A skip link to the ways to start, which come after the editor and the map.
#[component]
pub fn WelcomeLink() -> impl IntoView {
    let go = |event: web_sys::MouseEvent| {
        event.prevent_default();
        // Only one of the two is in view, and can take the focus.
        ["welcome-file", "greeting-file"].into_iter().for_each(dom::focus);
    };
    view! { <a class="skip" href="#stage" on:click=go>{t(Lang::skip_to_start)}</a> }
}
