//! A modal built on the native `<dialog>`, which traps the focus and closes on Escape.

use leptos::html;
use leptos::prelude::*;

use crate::context::{Context, context};
use crate::dom;
use crate::text::label;
use orrery_i18n::chrome;

use super::IconButton;

/// A modal dialog that is open while it is mounted.
#[component]
pub fn Modal(
    #[prop(into)] title: Signal<String>,
    /// Replaces the default, which closes the page's dialog.
    #[prop(optional, into)]
    on_close: Option<Callback<()>>,
    children: Children,
) -> impl IntoView {
    let node: NodeRef<html::Dialog> = NodeRef::new();
    let dialog = context::<Context>().dialog;
    let close = move || on_close.map_or_else(|| dialog.set(None), |close| close.run(()));
    let opener = document().active_element().map(|it| it.id()).unwrap_or_default();
    Effect::new(move || {
        if let Some(dialog) = node.get() {
            // The dialog is newly mounted and not yet open, so this cannot fail.
            let _ = dialog.show_modal();
        }
    });
    // Nothing outside the dialog can take the focus until the dialog has been removed.
    on_cleanup(move || {
        request_animation_frame(move || {
            if document().active_element() == document().body().map(Into::into) {
                dom::focus(&opener);
            }
        });
    });
    view! {
        <dialog
            class="dialog"
            node_ref=node
            aria-labelledby="dialog-title"
            on:close=dom::while_mounted(move |_| close())
            on:click=move |event| {
                // A click on the backdrop targets the dialog element itself.
                let outside = event.target() == event.current_target();
                if outside { close() }
            }
        >
            <div class="dialog__head">
                <h2 class="dialog__title" id="dialog-title">{title}</h2>
                <IconButton icon="close" label=label(&chrome::CLOSE) on_click=move |_| close()/>
            </div>
            <div class="dialog__body">{children()}</div>
        </dialog>
    }
}
