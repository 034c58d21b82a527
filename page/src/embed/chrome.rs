//! An embed's link to the full page.

use leptos::prelude::*;
use wasm_bindgen::JsValue;
use web_sys::{Element, Event, MouseEvent};

use crate::icons::Icon;
use crate::text::t;
use crate::workspace::Workspace;
use crate::{dom, url};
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
    let blocked_link = RwSignal::new(None::<String>);
    // A link does nothing in a sandbox without `allow-popups`, and only `open` reports that.
    let open = move |event: MouseEvent| {
        update(&event);
        if event.ctrl_key() || event.meta_key() || event.shift_key() {
            return;
        }
        event.prevent_default();
        let address = dom::get(&event.current_target().into(), "href");
        match dom::call(&window(), "open", &[&address]).filter(|tab| tab.is_truthy()) {
            Some(tab) => _ = js_sys::Reflect::set(&tab, &"opener".into(), &JsValue::NULL),
            None => blocked_link.set(address.as_string()),
        }
    };
    let link_as_text = move |address: String| {
        view! {
            <label class="embed__address" role="alert">
                {move || *page.lang.get().pick(&orrery_i18n::embed::NO_NEW_TAB)}
                <input
                    readonly
                    value=address
                    on:focus=dom::select_text
                    on:blur=move |_| blocked_link.set(None)
                />
            </label>
        }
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
                on:click=open
            >
                <span>{t(Lang::open_full)}</span>
                <Icon name="maximize"/>
            </a>
            {move || blocked_link.get().map(link_as_text)}
        </nav>
    }
}
