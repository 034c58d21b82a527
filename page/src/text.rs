//! Components for localized text.

use leptos::prelude::*;

use orrery_view::pod::PodLook;
use orrery_view::story::{Bit, Sentence};
use orrery_view::words::Lang;

use super::page::page;

/// Returns a closure that yields `message` in the page's current language.
pub fn t(
    word: fn(Lang) -> &'static str,
) -> impl Fn() -> &'static str + Copy + Send + Sync + 'static {
    let lang = page().lang;
    move || word(lang.get())
}

/// A sentence in which the names of selectable subjects are buttons.
#[component]
pub fn Words(
    /// The localized sentence.
    sentence: Sentence,
) -> impl IntoView {
    let page = page();
    let bits = sentence.into_iter().map(move |bit| match bit {
        Bit::Text(text) => text.to_string().into_any(),
        Bit::Mono(text) => {
            view! { <span class="sentence__mono">{text.to_string()}</span> }.into_any()
        }
        Bit::Strong(text) => {
            view! { <strong class="sentence__strong">{text.to_string()}</strong> }.into_any()
        }
        Bit::Link(text, subject) => view! {
            <button
                type="button"
                class="sentence__link"
                on:click=move |event| {
                    event.stop_propagation();
                    page.select(subject.clone());
                }
            >
                {text.to_string()}
            </button>
        }
        .into_any(),
    });
    bits.collect_view()
}

/// A sentence without buttons, for use inside a button.
#[component]
pub fn PlainWords(
    /// The localized sentence.
    sentence: Sentence,
) -> impl IntoView {
    let bits = sentence.into_iter().map(|bit| match bit {
        Bit::Text(text) => text.to_string().into_any(),
        Bit::Strong(text) => view! { <strong>{text.to_string()}</strong> }.into_any(),
        Bit::Mono(text) | Bit::Link(text, _) => {
            view! { <span class="sentence__mono">{text.to_string()}</span> }.into_any()
        }
    });
    bits.collect_view()
}

/// The icon for a pod's display state.
#[component]
pub fn Look(#[prop(into)] look: Signal<PodLook>) -> impl IntoView {
    let symbol = move || format!("#look-{}", look.get().slug());
    view! {
        <svg class="look" viewBox="0 0 10 10" aria-hidden="true"><use_ href=symbol></use_></svg>
    }
}
