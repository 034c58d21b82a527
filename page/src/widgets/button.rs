//! Text buttons and icon buttons.

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::icons::Icon;

/// A button's visual emphasis.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub enum ButtonKind {
    #[default]
    Plain,
    /// The main action.
    Primary,
    /// Low emphasis.
    Quiet,
}

/// A button with a text label.
#[component]
pub fn Button(
    #[prop(optional)] kind: ButtonKind,
    #[prop(optional)] id: Option<&'static str>,
    /// An icon before the label.
    #[prop(optional)]
    icon: Option<&'static str>,
    #[prop(optional, into)] disabled: Signal<bool>,
    #[prop(into)] on_click: Callback<MouseEvent>,
    /// The label.
    children: Children,
) -> impl IntoView {
    let class = match kind {
        ButtonKind::Plain => "button",
        ButtonKind::Primary => "button button--primary",
        ButtonKind::Quiet => "button button--quiet",
    };
    view! {
        <button
            type="button"
            id=id
            class=class
            disabled=disabled
            on:click=move |event| on_click.run(event)
        >
            {icon.map(|name| view! { <Icon name=name/> })}
            {children()}
        </button>
    }
}

/// An icon-only button.
#[component]
pub fn IconButton(
    #[prop(into)] icon: Signal<&'static str>,
    /// The accessible name, also shown as a tooltip.
    #[prop(into)]
    label: Signal<String>,
    /// The keyboard shortcut, shown in the tooltip.
    #[prop(optional)]
    key: &'static str,
    /// Extra CSS classes.
    #[prop(optional)]
    class: &'static str,
    /// The state of a toggle button.
    #[prop(optional, into)]
    pressed: Option<Signal<bool>>,
    #[prop(optional, into)] disabled: Signal<bool>,
    /// Whether the button opens a menu.
    #[prop(optional)]
    menu: bool,
    /// The element's `id`, used to restore the focus.
    #[prop(optional, into)]
    id: Option<String>,
    #[prop(into)] on_click: Callback<MouseEvent>,
) -> impl IntoView {
    view! {
        <button
            type="button"
            id=id
            class=format!("icon-button {class}")
            aria-label=label
            aria-pressed=move || pressed.map(|on| on.get().to_string())
            aria-haspopup=menu.then_some("menu")
            data-tip=label
            data-key=(!key.is_empty()).then_some(key)
            disabled=disabled
            on:click=move |event| on_click.run(event)
        >
            <Icon name=icon/>
        </button>
    }
}
