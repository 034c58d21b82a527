//! The dialog that updates the images of a workload.

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;

use crate::context::{Context, context};
use crate::dom;
use crate::text::t;
use crate::widgets::{Button, ButtonKind, Modal, number};
use orrery_i18n::{Message, application, chrome, cluster, inspector, operations};
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::operations::{images_to_try, set_image_command};
use orrery_view::subject::ObjectId;

#[component]
pub fn SetImageDialog(
    /// The workload.
    id: ObjectId,
    /// The name and the present image of each container.
    current: Vec<(SmolStr, SmolStr)>,
) -> impl IntoView {
    let cx: Context = context();
    let title = format!("{}: {}", operations::SET_IMAGE[cx.lang.get_untracked()], id.slash());
    let images = RwSignal::new(current.clone());
    let command = Signal::derive(move || images.with(|it| set_image_command(&id, it)));
    // kubectl accepts the present images in silence, and nothing would happen.
    let unchanged = command.get_untracked();
    let first: NodeRef<html::Input> = NodeRef::new();
    Effect::new(move || {
        let Some(field) = first.get() else { return };
        let error = application::SAME_IMAGE[cx.lang.get()];
        field.set_custom_validity(if command.get() == unchanged { error } else { "" });
    });
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Enter" && !event.is_composing() {
            event.prevent_default();
            run(cx, command);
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
    let offer = move |text: fn(&str) -> Message, image: SmolStr| {
        let text = text(&image).text(cx.lang.get_untracked());
        let choose = move |_| {
            images.update(|all| all[0].1 = image.clone());
            if let Some(field) = first.get_untracked() {
                field.set_value(&image);
            }
        };
        view! { <button type="button" class="button" on:click=choose>{text}</button> }
    };
    let hint = match current.first().and_then(|(_, image)| images_to_try(image)) {
        Some([working, missing]) => view! {
            <div class="info-panel__buttons">
                {offer(inspector::working_image, working)}
                {offer(inspector::missing_image, missing)}
            </div>
        }
        .into_any(),
        None => view! { <p class="keys__note">{t(&operations::SET_IMAGE_HINT)}</p> }.into_any(),
    };
    view! {
        <Modal title=title>
            {current.into_iter().enumerate().map(field).collect_view()}
            {hint}
            <div>
                <p class="keys__note">{t(&cluster::RUNS_IN_TERMINAL)}</p>
                <p class="dialog__command">{command}</p>
            </div>
            <div class="dialog__foot">
                <Button on_click=move |_| cx.dialog.set(None)>{t(&chrome::CANCEL)}</Button>
                <Button kind=ButtonKind::Primary on_click=move |_| run(cx, command)>
                    {t(&operations::SET_IMAGE)}
                </Button>
            </div>
        </Modal>
    }
}

fn run(cx: Context, command: Signal<String>) {
    if !number::report_validity() {
        return;
    }
    // Closing disposes the dialog's signals, so the command is read first.
    let line = command.get_untracked();
    cx.dialog.set(None);
    cx.act(MenuAction::Send(Intent::Run(line)));
}
