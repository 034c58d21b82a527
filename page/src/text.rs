//! Components for localized text.

use leptos::prelude::*;

use orrery_i18n::Texts;
use orrery_view::pod::PodDisplayState;
use orrery_view::story::{Sentence, TextSpan};

use crate::context::{Context, context};

/// A text in any language.
pub type Message = &'static Texts;

/// Returns a closure that yields `message` in the page's current language.
pub fn t(message: Message) -> impl Fn() -> &'static str + Copy + Send + Sync + 'static {
    let lang = context::<Context>().lang;
    move || message[lang.get()]
}

/// Returns `message` in the page's current language, for a widget's label.
pub fn label(message: Message) -> Signal<String> {
    let text = t(message);
    Signal::derive(move || text().to_string())
}

/// A sentence in which the names of selectable subjects are buttons.
#[component]
pub fn RichText(sentence: Sentence) -> impl IntoView {
    let cx: Context = context();
    let bits = sentence.into_iter().map(move |bit| match bit {
        TextSpan::Strong(text) => {
            view! { <strong class="sentence__strong">{text.to_string()}</strong> }.into_any()
        }
        TextSpan::Link(text, subject) => view! {
            <button
                type="button"
                class="sentence__link"
                on:click=move |event| {
                    event.stop_propagation();
                    cx.select(subject.clone());
                }
            >
                {text.to_string()}
            </button>
        }
        .into_any(),
        bit => plain(bit),
    });
    bits.collect_view()
}

/// A sentence without buttons, for use inside a button.
#[component]
pub fn PlainText(sentence: Sentence) -> impl IntoView {
    sentence.into_iter().map(plain).collect_view()
}

fn plain(bit: TextSpan) -> AnyView {
    match bit {
        TextSpan::Text(text) => text.to_string().into_any(),
        TextSpan::Strong(text) => view! { <strong>{text.to_string()}</strong> }.into_any(),
        TextSpan::Actor(text) => {
            view! { <span class="sentence__actor">{text.to_string()}</span> }.into_any()
        }
        TextSpan::Watch(text) => {
            view! { <span class="sentence__watch">{text.to_string()}</span> }.into_any()
        }
        TextSpan::Mono(text) | TextSpan::Link(text, _) => {
            view! { <span class="sentence__mono">{text.to_string()}</span> }.into_any()
        }
    }
}

/// The icon for a pod's display state.
#[component]
pub fn StateIcon(#[prop(into)] state: Signal<PodDisplayState>) -> impl IntoView {
    let symbol = move || format!("#look-{}", state.get().slug());
    view! {
        <svg class="look" viewBox="0 0 10 10" aria-hidden="true"><use_ href=symbol></use_></svg>
    }
}
