//! The progress of starting a large cluster or opening a long session, with a way to cancel.

use leptos::prelude::*;

use crate::page::page;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::Lang;
use orrery_widgets::intent::Intent;

/// The progress bar. Its stylesheet delays it, so that a short wait shows nothing.
#[component]
pub fn LoadingProgress() -> impl IntoView {
    let page = page();
    let percent = page.store.loading;
    let value = move || percent.get().unwrap_or(0).to_string();
    view! {
        <Show when=move || percent.with(Option::is_some)>
            <div class="loading">
                <label for="loading">{t(Lang::building_cluster)}</label>
                <progress id="loading" max="100" value=value></progress>
                <Button on_click=move |_| page.send(Intent::Interrupt)>{t(Lang::cancel)}</Button>
            </div>
        </Show>
    }
}
