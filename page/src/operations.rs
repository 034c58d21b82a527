//! The dialog that updates the images of a workload.

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;

use crate::dom;
use crate::page::{Page, page};
use crate::text::t;
use crate::widgets::{Button, ButtonKind, Modal, number};
use orrery_i18n::{Lang, application};
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::operations::set_image_command;
use orrery_view::subject::ObjectId;

#[component]
pub fn SetImageDialog(
    /// The workload.
    id: ObjectId,
    /// The name and the present image of each container.
    current: Vec<(SmolStr, SmolStr)>,
) -> impl IntoView {
    let page = page();
    let title = format!("{}: {}", page.lang.get_untracked().set_image(), id.slash());
    let images = RwSignal::new(current.clone());
    let command = Signal::derive(move || images.with(|it| set_image_command(&id, it)));
    // kubectl accepts the present images in silence, and nothing would happen.
    let unchanged = command.get_untracked();
    let first: NodeRef<html::Input> = NodeRef::new();
    Effect::new(move || {
        let Some(field) = first.get() else { return };
        let error = application::SAME_IMAGE[page.lang.get()];
        field.set_custom_validity(if command.get() == unchanged { error } else { "" });
    });
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Enter" && !event.is_composing() {
            event.prevent_default();
            run(page, command);
        }
    };
    let field = move |(at, (name, image)): (usize, (SmolStr, SmolStr))| {
        let input = if at == 0 { first } else { NodeRef::new() };
        let set =
            move |event| images.update(|all| all[at].1 = event_target_value(&event).trim().into());
        view! {
            <label class="dialog__stack">
                {name.to_string()}
                <input
                    class="portable__input"
                    node_ref=input
                    autofocus={at == 0}
                    {..dom::no_autocorrect()}
                    value=image.to_string()
                    on:focus=dom::select_text
                    on:input=set
                    on:keydown=on_key
                />
            </label>
        }
    };
    view! {
        <Modal title=title>
            {current.into_iter().enumerate().map(field).collect_view()}
            <p class="keys__note">{t(Lang::set_image_hint)}</p>
            <div>
                <p class="keys__note">{t(Lang::runs_in_terminal)}</p>
                <p class="dialog__command">{command}</p>
            </div>
            <div class="dialog__foot">
                <Button on_click=move |_| page.dialog.set(None)>{t(Lang::cancel)}</Button>
                <Button kind=ButtonKind::Primary on_click=move |_| run(page, command)>
                    {t(Lang::set_image)}
                </Button>
            </div>
        </Modal>
    }
}

fn run(page: Page, command: Signal<String>) {
    if !number::report_validity() {
        return;
    }
    // Closing disposes the dialog's signals, so the command is read first.
    let line = command.get_untracked();
    page.dialog.set(None);
    page.act(MenuAction::Send(Intent::Run(line)));
}
