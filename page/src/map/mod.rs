//! The stage (the Placement view): the cluster as a map or as an equivalent table, or the picture
//! of steady traffic.

mod balancer;
mod header;
pub(crate) mod lane;
mod large;
mod legend;
mod map;
mod master;
pub(crate) mod more;
mod part;
mod pills;
mod pod;
mod pods;
pub(crate) mod scene;
mod shown;
mod step_badge;
mod still;
mod system_pods;
mod table;
mod traffic;
pub(crate) mod uncreated;
mod wires;
mod worker;

use leptos::prelude::*;

pub use part::components_toggle;
pub use still::StillMap;

use super::derived::{distinct, memo};
use super::page::page;
use super::text::t;
use super::traffic::UsersBar;
use orrery_i18n::{Lang, traffic as texts};
use orrery_ui_model::intent::Intent;
use orrery_view::focus::Part;
use orrery_view::subject::Subject;

#[component]
pub fn ClusterMap() -> impl IntoView {
    let page = page();
    system_pods::provide(page);
    let has_traffic = page.store.traffic.is_on;
    let is_expanded = RwSignal::new(false);
    // A trace is about the control plane, so it needs the whole map.
    let can_fold = memo(move || {
        let is_traced =
            page.store.has_walkthrough() && page.selected.get() != Some(Subject::Script);
        has_traffic.get() && !is_traced && !page.store.is_large.get() && !page.as_table.get()
    });
    let is_folded = memo(move || can_fold.get() && !is_expanded.get());
    let is_drawn = move || !page.store.is_large.get() && !page.as_table.get();
    let needs_details = RwSignal::new(false);
    provide_context(shown::NeedsDetails(needs_details));
    let has_highlights = move || page.store.focus.with(|it| !it.highlighted.is_empty());
    let asks = memo(move || is_drawn() && (needs_details.get() || has_highlights()));
    Effect::new(move |has_asked: Option<bool>| {
        let asks = asks.get();
        if asks != has_asked.unwrap_or(false) {
            untrack(|| page.send(Intent::PodDetails(asks)));
        }
        asks
    });
    on_cleanup(move || page.send(Intent::PodDetails(false)));
    let hidden = distinct(move || if is_drawn() { shown::hidden_pods(page) } else { 0 });
    let hidden = move || {
        let text = texts::hidden_pods(hidden.get()).text(page.lang.get());
        (hidden.get() > 0).then(|| view! { <p class="stage__hidden">{text}</p> })
    };
    // The row is also the way back from the map.
    let has_row =
        move || can_fold.get() && (is_expanded.get() || shown::shows(page, Part::ControlPlane));
    view! {
        <section class="stage" class:stage--traffic=has_traffic aria-label=t(Lang::panel_stage)>
            <Show when=has_row>
                <traffic::ControlPlaneRow is_expanded=is_expanded/>
            </Show>
            <Show when=move || has_traffic.get()><UsersBar/></Show>
            {move || if page.store.is_large.get() {
                view! { <large::LargeMap/> }.into_any()
            } else if page.as_table.get() {
                view! { <table::PlacementTable/> }.into_any()
            } else if is_folded.get() {
                view! { <traffic::TrafficPicture is_expanded=is_expanded/> }.into_any()
            } else {
                view! { <map::Map/> }.into_any()
            }}
            {hidden}
        </section>
    }
}
