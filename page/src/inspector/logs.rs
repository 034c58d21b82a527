//! The Logs tab: live output of a pod's containers.

use std::sync::Arc;

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::page;
use orrery_view::inspector::InspectorView;

/// The tail of the logs.
#[component]
pub fn Logs(view: Arc<InspectorView>) -> impl IntoView {
    let page = page();
    let text = memo(move || {
        // The clock updates a few times per second, often enough to follow the logs.
        page.store.clock.track();
        match page.with_host(|host| host.logs(&view.subject)) {
            text if text.is_empty() => page.lang.get().no_logs().to_string(),
            text => text,
        }
    });
    view! { <pre class="yaml__text logs" tabindex="0">{move || text.get()}</pre> }
}
