//! The behavior panel: what is assumed of a pod's programs, and the form that overrides it.

use leptos::prelude::*;

use super::PanelContext;
use super::blocks::{self, cell};
use super::panel_memo;
use crate::context::context;
use crate::page::LayoutPanel;
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, Form, FormField, Topic};

/// Renders the panel of the selection on the inspector's Summary tab, and on its Why tab if
/// anything is assumed or overridden. `tab` is the selected tab.
pub fn behavior(tab: Memo<&'static str>) -> AnyView {
    let cx: PanelContext = context();
    let panel = panel_memo(cx, move || {
        cx.selected.get().filter(|_| matches!(tab.get(), "why" | "summary")).map(Topic::Behavior)
    });
    let shown = move || {
        let is_summary = tab.get() == "summary";
        let all = panel.get().blocks;
        let has_notes = all.first().is_some_and(|notes| *notes != Block::Columns(vec![Vec::new()]));
        blocks::all(cx, if has_notes || is_summary { all } else { Vec::new() })
    };
    view! { <div class="info-panel">{shown}</div> }.into_any()
}

/// Renders the facts and the form, folded.
pub fn form(cx: PanelContext, form: Form) -> AnyView {
    let Form { title, hint, buttons, object, fields, submit, write_profile, facts_title, facts } =
        form;
    let changed = StoredValue::new(Vec::<(String, String)>::new());
    let field = move |FormField { key, label, value, example }: FormField| {
        let on_input = move |event: web_sys::Event| {
            changed.update_value(|all| {
                all.retain(|(known, _)| *known != key);
                all.push((key.clone(), event_target_value(&event).trim().to_owned()));
            });
        };
        view! {
            <label>
                <span>{label}</span>
                <input
                    {..crate::dom::no_autocorrect()}
                    prop:value=value
                    placeholder=example
                    on:input=on_input
                />
            </label>
        }
    };
    let id = object.clone();
    let on_write = move |_| {
        cx.send(Intent::WriteProfile(id.clone(), changed.get_value()));
        cx.show_panel(LayoutPanel::Editor);
    };
    let on_submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let values = changed.get_value();
        if !values.is_empty() {
            cx.act(MenuAction::Send(Intent::Override(object.clone(), values)));
        }
    };
    view! {
        <details class="fold behavior-facts">
            <summary>{facts_title}</summary>
            {blocks::all(cx, facts)}
        </details>
        <details class="fold behavior">
            <summary>{title}</summary>
            <p class="info-panel__note">{hint}</p>
            {cell(cx, buttons)}
            <form on:submit=on_submit>
                {fields.into_iter().map(field).collect_view()}
                <button class="button">{submit}</button>
            </form>
            <button type="button" class="button" on:click=on_write>{write_profile}</button>
        </details>
    }
    .into_any()
}
