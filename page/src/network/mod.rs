//! The Network view: a grid of Services by node, the requests through it, and kube-proxy's rules.
//!
//! The engine computes it only while it is visible, and it appears once the engine has loaded.

mod card;
mod grid;
mod requests;
mod rules;
mod service;
mod users;

use leptos::prelude::*;

use super::derived::memo;
use super::keys::press;
use super::page::{Page, page};
use super::text::t;
use super::widgets::{Button, ButtonKind, Empty};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;

pub use rules::MatchedRules;

/// The ID of the example with a Service and a client pod.
const EXAMPLE: &str = "caller";

/// The `id` of the grid's scroll container.
pub const GRID: &str = "network-grid";

#[component]
pub fn Network() -> impl IntoView {
    let page = page();
    page.send(Intent::Network(true));
    on_cleanup(move || page.send(Intent::Network(false)));
    let is_empty = memo(move || {
        page.store.network.with(|view| {
            // There are no columns until the engine's first update.
            !view.columns.is_empty() && view.services.is_empty() && view.requests.is_empty()
        })
    });
    let text = |text: fn(Lang) -> &'static str| {
        let text = t(text);
        Signal::derive(move || text().to_string())
    };
    view! {
        <section
            class="network"
            aria-label=t(Lang::view_network)
            on:keydown=move |event| press(page, Area::Bench, &event, |_| ())
        >
            <Show
                when=move || !is_empty.get()
                fallback=move || view! {
                    <Empty
                        icon="network"
                        title=text(Lang::network_empty)
                        hint=text(Lang::network_empty_hint)
                    >
                        <Button
                            kind=ButtonKind::Primary
                            icon="play"
                            on_click=move |_| run_example(page)
                        >
                            {t(Lang::empty_cluster_action)}
                        </Button>
                    </Empty>
                }
            >
                <div class="network__grid" id=GRID><grid::Grid/></div>
                <requests::Requests/>
            </Show>
        </section>
    }
}

/// Opens the example, applies it and starts playback.
fn run_example(page: Page) {
    let example = page.store.examples.with_untracked(|groups| {
        let mut all = groups.iter().flat_map(|group| &group.examples);
        all.find(|example| example.id == EXAMPLE).cloned()
    });
    if let Some(example) = example {
        page.files.open(example.file.clone(), example.text.clone());
        page.send(Intent::Apply { file: example.file, text: example.text });
        page.send(Intent::Play);
    }
}
