//! A modal built on the native `<dialog>`, which traps the focus and closes on Escape.

use leptos::html;
use leptos::prelude::*;

use crate::text::t;
use orrery_i18n::Lang;

use super::IconButton;

/// A modal dialog that is open while it is mounted.
#[component]
pub fn Modal(
    #[prop(into)] title: Signal<String>,
    #[prop(into)] on_close: Callback<()>,
    children: Children,
) -> impl IntoView {
    let node: NodeRef<html::Dialog> = NodeRef::new();
    let opener = document().active_element();
    Effect::new(move || {
        if let Some(dialog) = node.get() {
            // The dialog is newly mounted and not yet open, so this cannot fail.
            let _ = dialog.show_modal();
        }
    });
    let opener = StoredValue::new_local(opener);
    on_cleanup(move || {
        let opener = opener.try_get_value().flatten();
        if let Some(opener) = opener.and_then(|opener| opener.get_attribute("id")) {
            // Nothing outside the dialog can take the focus until the dialog has been removed.
            request_animation_frame(move || {
                if document().active_element() == document().body().map(Into::into) {
                    crate::dom::focus(&opener);
                }
            });
        }
    });
    let close = t(Lang::close);
    view! {
        <dialog
            class="dialog"
            node_ref=node
            aria-labelledby="dialog-title"
            on:close=move |_| on_close.run(())
            on:click=move |event| {
                // A click on the backdrop targets the dialog element itself.
                let outside = event.target() == event.current_target();
                if outside { on_close.run(()) }
            }
        >
            <div class="dialog__head">
                <h2 class="dialog__title" id="dialog-title">{title}</h2>
                <IconButton
                    icon="close"
                    label=Signal::derive(move || close().to_string())
                    on_click=move |_| on_close.run(())
                />
            </div>
            <div class="dialog__body">{children()}</div>
        </dialog>
    }
}
