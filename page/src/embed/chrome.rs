//! An embed's link to the full page.

use leptos::prelude::*;
use web_sys::{Element, Event};

use crate::icons::Icon;
use crate::text::t;
use crate::url;
use crate::workspace::Workspace;
use orrery_i18n::Lang;

/// The link that opens the full page with everything that was done in the embed.
#[component]
pub fn OpenFull(workspace: Workspace) -> impl IntoView {
    let page = workspace.page;
    let href = move || {
        let is_changed = page.change_count.get_untracked() > 0;
        let saved = is_changed.then(|| workspace.saveable_document()).flatten();
        url::full_page_url(page.centre.get_untracked(), saved.map(|saved| saved.hash))
    };
    // Saving takes time, so the address is updated only when the link is about to be used.
    let update = move |event: &Event| {
        let link = event.current_target().map(wasm_bindgen::JsCast::unchecked_into::<Element>);
        _ = link.map(|link| link.set_attribute("href", &href()));
    };
    view! {
        <nav class="embed__links" aria-label=t(Lang::open_full)>
            <a
                class="embed__open"
                href=href()
                target="_blank"
                rel="noopener"
                on:pointerdown=move |event| update(&event)
                on:focus=move |event| update(&event)
                on:click=move |event| update(&event)
            >
                <span>{t(Lang::open_full)}</span>
                <Icon name="maximize"/>
            </a>
        </nav>
    }
}
