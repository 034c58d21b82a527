//! The Examples menu.

use leptos::prelude::*;

use super::EditorContext;
use crate::learn::open_lesson;
use crate::page::LayoutPanel;
use crate::widgets::menu::{Group, Item};
use orrery_i18n::Lang;
use orrery_view::course::Path;
use orrery_view::editor::{ExampleGroup, ExampleView};
use orrery_view::library::SCRIPT;

/// Returns the items of the Examples menu.
pub fn examples(cx: EditorContext) -> Vec<Group> {
    let item = move |example: &ExampleView, lang: Lang| {
        let ExampleView { id, file, text, .. } = example.clone();
        if file.ends_with(SCRIPT) {
            // A lesson script replaces the cluster.
            return Item::new(&example.title[lang], move || open_lesson(cx.to(), &id));
        }
        let open = move || {
            cx.editor.files.open(file.clone(), text.clone());
            cx.show_panel(LayoutPanel::Editor);
        };
        Item { detail: example.file.to_string(), ..Item::new(&example.title[lang], open) }
    };
    let lang = cx.lang.get_untracked();
    cx.store.examples.with_untracked(|groups| {
        let group = |group: &ExampleGroup| {
            let items = group.examples.iter().map(|example| item(example, lang)).collect();
            Group { title: group.title[lang].to_string(), items }
        };
        // The Learn view lists the course.
        let listed = groups.iter().filter(|it| Path::of_group(it.id).is_none());
        let (lessons, manifests): (Vec<_>, Vec<_>) =
            listed.partition(|it| it.examples.iter().any(|it| it.file.ends_with(SCRIPT)));
        manifests.into_iter().chain(lessons).map(group).collect()
    })
}
