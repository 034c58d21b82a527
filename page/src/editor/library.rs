//! The Examples menu.

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::icons::Icon;
use crate::page::page;
use crate::text::t;
use crate::widgets::menu::{Group, Item};
use orrery_view::editor::ExampleView;
use orrery_view::i18n::Lang;
use orrery_view::library::SCRIPT;

/// The button that opens the Examples menu.
#[component]
pub fn LibraryButton() -> impl IntoView {
    let page = page();
    let item = move |example: &ExampleView, lang: Lang| {
        let (file, text) = (example.file.clone(), example.text.clone());
        Item {
            label: lang.pick(&example.title).to_string(),
            detail: example.file.to_string(),
            harmful: false,
            checked: false,
            on_choose: Callback::new(move |()| match page.workspace.get_untracked() {
                // A lesson script replaces the cluster.
                Some(workspace) if file.ends_with(SCRIPT) => workspace.open_lesson(text.clone()),
                _ => page.files.open(file.clone(), text.clone()),
            }),
        }
    };
    let open = move |event: MouseEvent| {
        let lang = page.lang.get_untracked();
        let groups = page.store.examples.with_untracked(|groups| {
            let group = |group: &orrery_view::editor::ExampleGroup| Group {
                title: lang.pick(&group.title).to_string(),
                items: group.examples.iter().map(|example| item(example, lang)).collect(),
            };
            groups.iter().map(group).collect()
        });
        page.open_menu_below(&event, lang.examples().to_string(), groups);
    };
    view! {
        <button
            type="button"
            id="library"
            class="button button--quiet"
            aria-haspopup="menu"
            on:click=open
        >
            <Icon name="book"/>
            {t(Lang::examples)}
        </button>
    }
}
