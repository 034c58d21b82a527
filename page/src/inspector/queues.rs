//! The work queues and recent activity of a scheduler or controller manager.

use leptos::prelude::*;

use super::InspectorContext;
use crate::context::context;
use crate::text::t;
use orrery_i18n::panels;
use orrery_view::inspector::{ComponentActivity, Queue};

use super::summary::field;

#[component]
pub fn QueuesView(activity: ComponentActivity) -> impl IntoView {
    let lang = context::<InspectorContext>().lang;
    let ComponentActivity { queues, recent: last } = activity;
    let is_idle = queues.is_empty();
    let queue = move |Queue { name, waiting, in_progress: working }: Queue| {
        let load = move || match working {
            Some(working) => panels::queue_load(waiting, working).text(lang.get()),
            None => waiting.to_string(),
        };
        view! {
            <dt class="fields__key">{name.to_string()}</dt>
            <dd class="fields__value">{load}</dd>
        }
    };
    view! {
        <h3 class="section-title">{t(&panels::QUEUES)}</h3>
        {is_idle.then(|| view! { <p class="dim">{t(&panels::QUEUES_EMPTY)}</p> })}
        <dl class="fields">{queues.into_iter().map(queue).collect_view()}</dl>
        <h3 class="section-title">{t(&panels::RECENT_ACTIVITY)}</h3>
        <dl class="fields">{last.into_iter().map(field).collect_view()}</dl>
    }
}
