//! A number input with decrement and increment buttons.

use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{HtmlInputElement, KeyboardEvent};

use super::IconButton;
use crate::context::{Context, context};
use crate::dom;
use orrery_i18n::operations;
use orrery_view::format::parse_grouped;

/// Returns whether the open dialog's fields are valid. If not, the browser says why at the field.
pub fn report_validity() -> bool {
    let invalid = document().query_selector(".dialog input:invalid").ok().flatten();
    invalid.is_none_or(|field| field.unchecked_into::<HtmlInputElement>().report_validity())
}

/// A number that can be typed or stepped by one. Other text stays in the field, marked as invalid.
#[component]
pub fn Number(
    /// The input's unique `id`.
    id: &'static str,
    #[prop(into)] label: Signal<String>,
    value: RwSignal<u32>,
    #[prop(optional)] min: u32,
    max: u32,
    #[prop(into)] on_enter: Callback<()>,
) -> impl IntoView {
    let lang = context::<Context>().lang;
    let field: NodeRef<html::Input> = NodeRef::new();
    let read = move |field: HtmlInputElement| {
        let number = parse_grouped(&field.value()).filter(|it| (min..=max).contains(it));
        let error =
            number.is_none().then(|| operations::whole_number(min, max).text(lang.get_untracked()));
        field.set_custom_validity(&error.unwrap_or_default());
        number.into_iter().for_each(|number| value.set(number));
    };
    let change = move |by: i32| {
        if let Some(field) = field.get_untracked() {
            let number = value.get_untracked().saturating_add_signed(by).clamp(min, max);
            field.set_value(&number.to_string());
            read(field);
        }
    };
    let on_key = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "ArrowUp" => change(1),
            "ArrowDown" => change(-1),
            "Enter" => on_enter.run(()),
            _ => return,
        }
        event.prevent_default();
    };
    let step = move |icon: &'static str, name: &str, by: i32| {
        view! {
            <IconButton
                icon=icon
                class="icon-button--framed"
                label=Signal::stored(name.to_string())
                on_click=move |_| change(by)
            />
        }
    };
    view! {
        <div class="dialog__line">
            <label class="dialog__label" for=id>{label}</label>
            {step("minus", "−1", -1)}
            <input
                id=id
                class="dialog__number"
                inputmode="numeric"
                node_ref=field
                value=value.get_untracked()
                on:input=move |event| read(event_target(&event))
                on:focus=dom::select_text
                on:keydown=on_key
            />
            {step("plus", "+1", 1)}
        </div>
    }
}
