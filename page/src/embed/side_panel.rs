//! The text beside or below an embed's panes: a walkthrough, the selection's details, or what
//! became of the manifest.

use leptos::prelude::*;

use crate::console::apply_output::{ApplyReport, apply_output};
use crate::derived::memo;
use crate::editor::Editor;
use crate::inspector::Inspector;
use crate::page::{Centre, Page, page};
use crate::player::Player;
use crate::text::t;
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::embed::Pane;

#[component]
pub fn SidePanel(
    /// The embed's panes, whose content is not repeated here.
    panes: Vec<Pane>,
    /// Whether a walkthrough is open.
    is_aside: Memo<bool>,
) -> impl IntoView {
    let page = page();
    let has_inspector = panes.contains(&Pane::Inspector);
    let inspects = memo(move || {
        // The Raft view already shows the details of its members.
        let is_needed = !has_inspector && page.centre.get() != Centre::Raft;
        let is_wanted = page.selected.with(Option::is_some) || page.layout.wants_overview.get();
        is_aside.get() || is_needed && is_wanted
    });
    // The terminal or the editor reports on the manifest, but only while it is the pane in view.
    let reports = !matches!(panes[0], Pane::Terminal | Pane::Yaml);
    let output = apply_output(page);
    let report = memo(move || {
        let is_elsewhere = matches!(super::current_pane(page), Pane::Terminal | Pane::Yaml);
        let output =
            output.get().filter(|_| reports && !is_elsewhere && !page.store.has_lesson())?;
        (output.has_failed || !has_workloads(page)).then_some(output)
    });
    // The editor explains a refusal at its line, and applies the corrected text.
    let is_refused = memo(move || report.with(|it| it.as_ref().is_some_and(|it| it.has_failed)));
    let has_editor = panes.contains(&Pane::Yaml);
    Effect::new(move |was_refused: Option<bool>| {
        if is_refused.get() && !untrack(|| has_workloads(page)) {
            page.send(Intent::Pause);
        } else if was_refused == Some(true) {
            page.send(Intent::Play);
        }
        is_refused.get()
    });
    let content = move || match inspects.get() {
        true => view! { <Inspector/> }.into_any(),
        false if is_refused.get() && !has_editor => view! { <Editor/> }.into_any(),
        false => view! { <ApplyReport output=report/> }.into_any(),
    };
    let has_player = memo(move || page.store.has_lesson());
    view! {
        <Show when=move || has_player.get()><Player/></Show>
        <Show when=move || !has_player.get() && (inspects.get() || report.with(Option::is_some))>
            <aside class="embed__panel" aria-label=t(Lang::inspector)>{content}</aside>
        </Show>
    }
}

/// Returns whether the user has a pod, or an object that creates pods.
fn has_workloads(page: Page) -> bool {
    page.store.revision.track();
    page.store.picture.with_value(|picture| {
        picture.pods.values().any(|pod| !pod.is_system())
            || picture.objects.values().any(|object| object.slot.is_some())
    })
}
