//! Icons: original drawings on a 16-pixel grid, and the state shapes.

use leptos::prelude::*;

/// The SVG symbols that every icon references.
const SPRITE: &str = include_str!("icons.svg");

/// The SVG sprite, rendered once per document.
#[component]
pub fn IconSprite() -> impl IntoView {
    view! { <svg class="icon-sprite" aria-hidden="true"><defs inner_html=SPRITE></defs></svg> }
}

/// A decorative icon; the parent element must provide the accessible name.
#[component]
pub fn Icon(
    /// The symbol's ID without the `i-` prefix.
    #[prop(into)]
    name: Signal<&'static str>,
) -> impl IntoView {
    let symbol = move || format!("#i-{}", name.get());
    view! {
        <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><use_ href=symbol></use_></svg>
    }
}
