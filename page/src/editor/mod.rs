//! The manifest editor: file tabs, the text, diagnostics and the Apply button.

mod codemirror;
mod field;
mod files;
mod library;
mod problems;

use leptos::prelude::*;

use super::page::page;
use super::panel::outcome;
use orrery_view::intent::Intent;
use orrery_view::panel::Topic;

pub use files::Files;

#[component]
pub fn Editor() -> impl IntoView {
    let page = page();

    let apply = Callback::new(move |()| {
        if let Some((file, text)) = page.active_file() {
            page.send(Intent::Apply { file, text });
        }
    });
    view! {
        <div class="editor">
            <files::FileBar/>
            <field::Field on_apply=apply/>
            <problems::Problems on_apply=apply/>
            {outcome(move || page.files.active().map(|file| Topic::Applied(file.name)))}
        </div>
    }
}

/// Opens the Deployment example (or else the first one), applies it and starts playback.
pub fn run_first_example(page: super::page::Page) {
    let example = page.store.examples.with_untracked(|groups| {
        let all = groups.iter().flat_map(|group| &group.examples);
        let small = all.clone().find(|example| example.id.contains("deployment"));
        small.or_else(|| all.clone().next()).cloned()
    });
    if let Some(example) = example {
        page.files.open(example.file.clone(), example.text.clone());
        page.send(Intent::Apply { file: example.file, text: example.text });
        page.send(Intent::Play);
    }
}
