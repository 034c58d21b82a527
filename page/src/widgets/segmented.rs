//! A segmented control: a radio group with all options visible.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use crate::dom;
use crate::text::{Message, label, t};

/// An option of a segmented control.
#[derive(Clone)]
pub struct Choice {
    pub value: usize,
    pub label: Signal<String>,
    /// An explanation, shown as a tooltip or under a stacked option; may be empty.
    pub hint: Signal<String>,
}

/// Renders a title beside a control whose options, each a value and a label, set `chosen`.
pub fn titled(
    name: &'static str,
    title: Message,
    options: Vec<(usize, Signal<String>)>,
    chosen: RwSignal<usize>,
) -> AnyView {
    let choice = |(value, label)| Choice { value, label, hint: Signal::default() };
    let choices: Vec<Choice> = options.into_iter().map(choice).collect();
    let choose = move |value: usize| chosen.set(value);
    view! {
        <span class="dialog__label">{t(title)}</span>
        <Segmented name=name label=label(title) choices=choices chosen=chosen on_choose=choose/>
    }
    .into_any()
}

/// A radio group drawn as one control.
#[component]
pub fn Segmented(
    /// A unique prefix for element IDs.
    name: &'static str,
    /// The accessible name.
    #[prop(into)]
    label: Signal<String>,
    choices: Vec<Choice>,
    /// The selected value.
    #[prop(into)]
    chosen: Signal<usize>,
    /// Called with the newly selected value.
    #[prop(into)]
    on_choose: Callback<usize>,
    /// Whether the options form a column, each with its hint under it instead of in a tooltip.
    #[prop(optional)]
    stacked: bool,
) -> impl IntoView {
    let count = choices.len();
    let values: Vec<usize> = choices.iter().map(|choice| choice.value).collect();
    let on_key = move |event: KeyboardEvent| {
        let now = values.iter().position(|&value| value == chosen.get_untracked());
        let now = now.unwrap_or(0);
        let next = match event.key().as_str() {
            "ArrowRight" | "ArrowDown" => (now + 1) % count,
            "ArrowLeft" | "ArrowUp" => (now + count - 1) % count,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        on_choose.run(values[next]);
        dom::focus(&format!("{name}-{}", values[next]));
    };
    let options = choices.into_iter().map(|choice| {
        let value = choice.value;
        let on = move || chosen.get() == value;
        let hint = choice.hint;
        view! {
            <button
                type="button"
                role="radio"
                id=format!("{name}-{value}")
                class="segmented__option"
                aria-checked=move || on().to_string()
                tabindex=move || if on() { "0" } else { "-1" }
                data-tip=move || Some(hint.get()).filter(|hint| !stacked && !hint.is_empty())
                on:click=move |_| on_choose.run(value)
            >
                {choice.label}
                {stacked.then(|| view! { <span class="segmented__hint">{hint}</span> })}
            </button>
        }
    });
    let class = if stacked { "segmented segmented--stacked" } else { "segmented" };
    view! {
        <div class=class role="radiogroup" aria-label=label on:keydown=on_key>
            {options.collect_view()}
        </div>
    }
}
