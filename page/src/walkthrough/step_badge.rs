//! The numbered badge of a step.

use leptos::prelude::*;

use crate::icons::Icon;

/// A step's badge: solid if current, outlined if past, gray if upcoming, and a cross if it failed.
#[component]
pub fn StepBadge(
    /// The step's zero-based index.
    step: usize,
    #[prop(optional)] is_error: bool,
    /// The current step's index.
    now: Memo<Option<usize>>,
) -> impl IntoView {
    let number = step + 1;
    let content = match is_error {
        true => view! { <Icon name="close"/><span class="unseen">{number}</span> }.into_any(),
        false => number.into_any(),
    };
    view! {
        <span
            class="disc"
            class:disc--trouble=is_error
            class:disc--now=move || now.get() == Some(step)
            class:disc--later=move || now.get().is_none_or(|now| now < step)
        >
            {content}
        </span>
    }
}
