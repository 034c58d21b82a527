//! A slider whose owner may refuse a value.

use leptos::prelude::*;
use web_sys::{Event, HtmlInputElement};

/// A slider over the integers from 0 to `last`.
#[component]
pub fn Slider(
    /// The accessible name.
    #[prop(into)]
    label: Signal<String>,
    /// The maximum value.
    last: usize,
    #[prop(into)] value: Signal<usize>,
    /// The value as text, for `aria-valuetext`.
    #[prop(into)]
    text: Signal<String>,
    /// Called with the new value.
    #[prop(into)]
    on_input: Callback<usize>,
) -> impl IntoView {
    let propose = move |event: Event| {
        let input: HtmlInputElement = event_target(&event);
        let wanted = input.value_as_number() as usize;
        // The thumb moves once `value` has changed.
        input.set_value_as_number(value.get_untracked() as f64);
        on_input.run(wanted);
    };
    view! {
        <input
            type="range"
            class="slider"
            max=last
            aria-label=label
            aria-valuetext=text
            prop:value=move || value.get()
            on:input=propose
        />
    }
}
