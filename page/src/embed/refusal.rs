//! A manifest that kubectl refuses, in an embed without a terminal.

use leptos::prelude::*;

use super::EmbedContext;
use crate::console::apply_output::apply_output;
use crate::derived::memo;
use crate::page::LayoutPanel;
use orrery_ui_model::intent::Intent;

/// Shows the editor, which explains the refusal at its line, until the manifest is accepted.
pub fn open_in_editor(cx: EmbedContext) {
    let output = apply_output(cx.to());
    let is_refused =
        memo(move || output.get().is_some_and(|it| it.refusal.is_some()) && !cx.mode.has_lesson());
    Effect::new(move |was_refused: Option<bool>| {
        if is_refused.get() {
            // A document that opens shows its picture first.
            request_animation_frame(move || cx.layout.panel.set(LayoutPanel::Editor));
            if !has_workloads(cx) {
                untrack(|| cx.send(Intent::Pause));
            }
        } else if was_refused == Some(true) {
            cx.layout.wants_editor.set(false);
            cx.layout.panel.set(LayoutPanel::Centre);
            untrack(|| cx.send(Intent::Play));
        }
        is_refused.get()
    });
}

/// Returns whether the user has a pod, or an object that creates pods.
fn has_workloads(cx: EmbedContext) -> bool {
    cx.store.picture.with_value(|picture| {
        picture.pods.values().any(|pod| !pod.is_system())
            || picture.objects.values().any(|object| object.slot.is_some())
    })
}
