//! The Events tab: an object's events, newest first, with their original messages.

use std::sync::Arc;

use leptos::prelude::*;

use super::InspectorContext;
use crate::context::context;
use crate::icons::Icon;
use crate::text::label;
use crate::widgets::Empty;
use orrery_i18n::panels;
use orrery_view::format::instant;
use orrery_view::inspector::{EventView, InspectorView};

#[component]
pub fn Events(view: Arc<InspectorView>) -> impl IntoView {
    if view.events.is_empty() {
        let hint = label(&panels::NO_EVENTS_HINT);
        return view! { <Empty icon="record" title=label(&panels::NO_EVENTS) hint=hint/> }
            .into_any();
    }
    let items = view.events.iter().cloned().map(item).collect_view();
    view! { <ol class="events">{items}</ol> }.into_any()
}

fn item(event: EventView) -> impl IntoView {
    let cx: InspectorContext = context();
    let from = event.from.to_string();
    let count = event.count;
    let source = move || panels::event_from(&from, count).plain(cx.lang.get());
    let icon = if event.warning { "warning" } else { "info" };
    view! {
        <li class="events__event" class:events__event--warning=event.warning>
            <div class="events__head">
                <Icon name=icon/>
                <strong class="events__reason">{event.reason.to_string()}</strong>
                <span class="events__time">{instant(event.at)}</span>
            </div>
            <p class="events__message">{event.message.to_string()}</p>
            <p class="events__from">{source}</p>
        </li>
    }
}
