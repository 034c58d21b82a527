//! The "Created so far" list of a command trace, which is the trace's main takeaway.

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::page;
use crate::text::t;
use orrery_i18n::Lang;
use orrery_view::walkthrough::CreatedObjects;

use super::{StepBadge, now};

/// The objects created by the command, in creation order.
#[component]
pub fn CreatedSoFar() -> impl IntoView {
    let page = page();
    let now = now(page);
    let created = memo(move || {
        page.store.inspector.with(|view| {
            let story = view.as_ref().and_then(|view| view.walkthrough.as_ref());
            story.map(|story| story.created.clone()).unwrap_or_default()
        })
    });
    let item = move |created: CreatedObjects| {
        let (step, subject) = (created.step, created.first.clone());
        let is_later = move || now.get().is_none_or(|now| now < step);
        view! {
            <li class="made__item" class:made__item--later=is_later>
                <StepBadge step=step now=now/>
                <button
                    type="button"
                    class="made__object"
                    on:click=move |_| page.select(subject.clone().into())
                >
                    <strong>{created.first.kind.to_string()}</strong>
                    <span>{created.name().to_string()}</span>
                </button>
            </li>
        }
    };
    view! {
        <Show when=move || created.with(|created| !created.is_empty())>
            <section class="made">
                <h2 class="zone-title">{t(Lang::created_so_far)}</h2>
                <ol class="made__list">{move || created.get().into_iter().map(item).collect_view()}</ol>
            </section>
        </Show>
    }
}
