//! The Examples menu.

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::icons::Icon;
use crate::page::{Page, page};
use crate::text::t;
use crate::widgets::menu::{Group, Item};
use orrery_view::editor::{ExampleGroup, ExampleView};
use orrery_view::i18n::Lang;
use orrery_view::library::SCRIPT;

/// Opens the Examples menu below the event's target.
pub fn open_examples(page: Page, event: &MouseEvent, only_lessons: bool) {
    let item = move |example: &ExampleView, lang: Lang| {
        let (file, text) = (example.file.clone(), example.text.clone());
        Item {
            label: lang.pick(&example.title).to_string(),
            detail: if file.ends_with(SCRIPT) { String::new() } else { file.to_string() },
            harmful: false,
            checked: false,
            on_choose: Callback::new(move |()| match page.workspace.get_untracked() {
                // A lesson script replaces the cluster.
                Some(workspace) if file.ends_with(SCRIPT) => workspace.open_lesson(text.clone()),
                _ => page.files.open(file.clone(), text.clone()),
            }),
        }
    };
    let lang = page.lang.get_untracked();
    let groups = page.store.examples.with_untracked(|groups| {
        let group = |group: &ExampleGroup| {
            let examples = group.examples.iter();
            let examples = examples.filter(|it| !only_lessons || it.file.ends_with(SCRIPT));
            let items = examples.map(|example| item(example, lang)).collect();
            Group { title: lang.pick(&group.title).to_string(), items }
        };
        groups.iter().map(group).collect()
    });
    page.open_menu_below(event, lang.examples().to_string(), groups);
}

/// The button that opens the Examples menu.
#[component]
pub fn LibraryButton() -> impl IntoView {
    let page = page();
    view! {
        <button
            type="button"
            id="library"
            class="button button--quiet"
            aria-haspopup="menu"
            on:click=move |event| open_examples(page, &event, false)
        >
            <Icon name="book"/>
            {t(Lang::examples)}
        </button>
    }
}
