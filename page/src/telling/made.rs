//! The "Created so far" list of a command trace, which is the trace's main takeaway.

use leptos::prelude::*;

use crate::page::page;
use crate::steady::memo;
use crate::text::t;
use orrery_view::telling::Made;
use orrery_view::words::Lang;

use super::{Disc, now};

/// The objects created by the command, in creation order.
#[component]
pub fn MadeSoFar() -> impl IntoView {
    let page = page();
    let now = now(page);
    let made = memo(move || {
        page.board.inspector.with(|view| {
            let story = view.as_ref().and_then(|view| view.story.as_ref());
            story.map(|story| story.made.clone()).unwrap_or_default()
        })
    });
    let item = move |made: Made| {
        let (step, subject) = (made.step, made.first.clone());
        let is_later = move || now.get().is_none_or(|now| now < step);
        view! {
            <li class="made__item" class:made__item--later=is_later>
                <Disc step=step now=now/>
                <button
                    type="button"
                    class="made__object"
                    on:click=move |_| page.select(subject.clone().into())
                >
                    <strong>{made.first.kind.to_string()}</strong>
                    <span>{made.name().to_string()}</span>
                </button>
            </li>
        }
    };
    view! {
        <Show when=move || made.with(|made| !made.is_empty())>
            <section class="made">
                <h2 class="zone-title">{t(Lang::made_so_far)}</h2>
                <ol class="made__list">{move || made.get().into_iter().map(item).collect_view()}</ol>
            </section>
        </Show>
    }
}
