//! A tab list for pointer and arrow keys.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use crate::dom;

#[derive(Clone)]
pub struct Tab {
    /// The tab's value, also used in its element IDs.
    pub id: &'static str,
    pub label: Signal<String>,
    /// An optional count next to the label.
    pub count: Signal<Option<usize>>,
}

impl Tab {
    /// Creates a tab without a count.
    pub fn new(id: &'static str, label: impl Into<Signal<String>>) -> Self {
        Self { id, label: label.into(), count: Signal::stored(None) }
    }
}

/// Returns the element ID of a tab's panel.
pub fn panel_id(name: &str, tab: &str) -> String {
    format!("{name}-panel-{tab}")
}

/// Returns the element ID of a tab.
pub fn tab_id(name: &str, tab: &str) -> String {
    format!("{name}-tab-{tab}")
}

/// A row of tabs. The caller renders the panels, with IDs from [`panel_id`].
#[component]
pub fn Tabs(
    /// A unique prefix for element IDs.
    name: &'static str,
    /// The accessible name.
    #[prop(into)]
    label: Signal<String>,
    tabs: Vec<Tab>,
    /// The `id` of the selected tab.
    #[prop(into)]
    chosen: Signal<&'static str>,
    /// Called with the `id` of the newly selected tab.
    #[prop(into)]
    on_choose: Callback<&'static str>,
) -> impl IntoView {
    let ids: Vec<&'static str> = tabs.iter().map(|tab| tab.id).collect();
    let on_key = move |event: KeyboardEvent| {
        let now = ids.iter().position(|&id| id == chosen.get_untracked()).unwrap_or(0);
        let next = match event.key().as_str() {
            "ArrowRight" => (now + 1) % ids.len(),
            "ArrowLeft" => (now + ids.len() - 1) % ids.len(),
            "Home" => 0,
            "End" => ids.len() - 1,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        on_choose.run(ids[next]);
        dom::focus(&tab_id(name, ids[next]));
    };
    let row = tabs.into_iter().map(|tab| {
        let id = tab.id;
        let on = move || chosen.get() == id;
        view! {
            <button
                type="button"
                role="tab"
                id=tab_id(name, id)
                class="tabs__tab"
                aria-selected=move || on().to_string()
                aria-controls=panel_id(name, id)
                tabindex=move || if on() { "0" } else { "-1" }
                on:click=move |_| on_choose.run(id)
            >
                {tab.label}
                {move || tab.count.get().map(|count| {
                    view! { <span class="tabs__count">{count}</span> }
                })}
            </button>
        }
    });
    view! {
        <div class="tabs" role="tablist" aria-label=label on:keydown=on_key>
            {row.collect_view()}
        </div>
    }
}
