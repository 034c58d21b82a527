//! A number input with decrement and increment buttons.

use leptos::prelude::*;
use web_sys::{HtmlInputElement, KeyboardEvent};

use super::IconButton;

/// A number that can be typed or stepped by one.
#[component]
pub fn Number(
    /// The input's unique `id`.
    id: &'static str,
    #[prop(into)] label: Signal<String>,
    value: RwSignal<u32>,
    #[prop(optional)] min: u32,
    max: u32,
    #[prop(optional)] autofocus: bool,
    #[prop(into)] on_enter: Callback<()>,
) -> impl IntoView {
    let change = move |by: i32| {
        // Removing the input fires a final `change` event, when the signal may already be disposed.
        if let Some(now) = value.try_get_untracked() {
            value.set(now.saturating_add_signed(by).clamp(min, max));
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
    let select = |event: web_sys::FocusEvent| event_target::<HtmlInputElement>(&event).select();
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
                autofocus=autofocus
                // The property is set after the focus, which would find no text to select.
                value=value.get_untracked()
                prop:value=move || value.get().to_string()
                on:input=move |event| {
                    // A partly typed number may be below the minimum, and a pasted one grouped.
                    let text = event_target_value(&event);
                    let digits = text.chars().filter_map(|it| it.to_digit(10));
                    value.set(digits.fold(0, |sum, digit| (sum * 10 + digit).min(max)));
                }
                on:focus=select
                on:change=move |_| change(0)
                on:keydown=on_key
            />
            {step("plus", "+1", 1)}
        </div>
    }
}
