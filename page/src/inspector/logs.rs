//! The Logs tab: live output of a pod's containers.

use std::sync::Arc;

use leptos::prelude::*;

use super::InspectorContext;
use crate::context::context;
use crate::derived::memo;
use crate::panel::TopicPanel;
use orrery_ui_model::panel::Topic;
use orrery_view::inspector::InspectorView;

/// The tail of the logs, or the reason that there are none.
#[component]
pub fn Logs(view: Arc<InspectorView>) -> impl IntoView {
    let cx: InspectorContext = context();
    let topic = Topic::NoLogs(view.subject.clone());
    let text = memo(move || {
        // The clock updates a few times per second, often enough to follow the logs.
        cx.store.clock.track();
        cx.query(|host| host.logs(&view.subject))
    });
    let is_empty = memo(move || text.with(String::is_empty));
    move || match is_empty.get() {
        true => view! { <TopicPanel topic=topic.clone()/> }.into_any(),
        false => view! { <pre class="yaml__text logs" tabindex="0">{text}</pre> }.into_any(),
    }
}
