//! An embed's menu, and its link to the full page.

use leptos::prelude::*;
use wasm_bindgen::JsValue;
use web_sys::{Event, MouseEvent};

use super::EmbedContext;
use crate::header::menu;
use crate::icons::Icon;
use crate::page::LayoutPanel;
use crate::text::t;
use crate::widgets::menu::{Group, Item};
use crate::workspace::Workspace;
use crate::{dom, url};
use orrery_i18n::{chrome, layout as texts};

pub fn tools(workspace: Workspace) -> AnyView {
    view! { <div class="embed__tools"><OpenFull workspace/>{menu::button(|cx| groups(cx.to()))}</div> }.into_any()
}

fn groups(cx: EmbedContext) -> Vec<Group> {
    let lang = cx.lang.get();
    let mut parts = menu::view(cx.to(), lang);
    // A tutorial's files belong to its blocks.
    if cx.store.tutorial.blocks.with(Vec::is_empty) {
        parts
            .items
            .push(Item::new(texts::EDITOR[lang], move || cx.layout.panel.set(LayoutPanel::Editor)));
    }
    parts.items.push(Item::new(texts::DETAILS[lang], move || cx.show_details()));
    [vec![parts], crate::timebar::menu_groups(cx.to(), menu::BUTTON)].concat()
}

/// The link that opens the full page with everything that was done in the embed.
#[component]
fn OpenFull(workspace: Workspace) -> impl IntoView {
    let cx: EmbedContext = workspace.cx.to();
    let href = move || {
        let is_changed = cx.workspace.change_count.get_untracked() > 0;
        let saved = is_changed.then(|| workspace.saveable_document()).flatten();
        url::full_page_url(
            url::view_name(*cx),
            workspace.recorded_step(),
            saved.map(|saved| saved.hash),
        )
    };
    // Saving takes time, so the address is updated only when the link is about to be used.
    let update = move |event: &Event| {
        _ = dom::current_target(event).map(|link| link.set_attribute("href", &href()));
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
                {move || orrery_i18n::embed::NO_NEW_TAB[cx.lang.get()]}
                <input
                    readonly
                    value=address
                    on:focus=dom::select_text
                    on:blur=dom::while_mounted(move |_| blocked_link.set(None))
                />
            </label>
        }
    };
    view! {
        <a
            class="button button--quiet embed__open"
            data-tip=t(&chrome::OPEN_FULL)
            href=href()
            target="_blank"
            rel="noopener"
            on:pointerdown=move |event| update(&event)
            on:focus=move |event| update(&event)
            on:click=open
        >
            <span>{t(&chrome::OPEN_FULL)}</span>
            <Icon name="maximize"/>
        </a>
        {move || blocked_link.get().map(link_as_text)}
    }
}
