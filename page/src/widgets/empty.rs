//! The empty state of a panel or list.

use leptos::prelude::*;

use crate::icons::Icon;

/// An empty state: an icon, a title, a hint and an optional action.
#[component]
pub fn Empty(
    icon: &'static str,
    #[prop(into)] title: Signal<String>,
    /// The suggested next step.
    #[prop(into)]
    hint: Signal<String>,
    /// A button for that step.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    view! {
        <div class="empty">
            <span class="empty__icon"><Icon name=icon/></span>
            <p class="empty__title">{title}</p>
            <p class="empty__hint">{hint}</p>
            {children.map(|children| view! { <div class="empty__action">{children()}</div> })}
        </div>
    }
}
