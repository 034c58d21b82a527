//! What the containers of a pod print, as it comes.

use std::sync::Arc;

use leptos::prelude::*;

use crate::page::page;
use crate::steady::memo;
use orrery_view::inspector::InspectorView;

/// The end of the logs.
#[component]
pub fn Logs(
    /// What is inspected.
    view: Arc<InspectorView>,
) -> impl IntoView {
    let page = page();
    let text = memo(move || {
        // The clock is told a few times a second, often enough to read along.
        page.board.clock.track();
        match page.with_host(|host| host.logs(&view.subject)) {
            text if text.is_empty() => page.lang.get().no_logs().to_string(),
            text => text,
        }
    });
    view! { <pre class="yaml__text logs" tabindex="0">{move || text.get()}</pre> }
}
