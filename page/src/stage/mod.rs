//! The stage (the Placement view): the cluster as a map or as an equivalent table.

mod balancer;
mod header;
mod lane;
mod large;
mod legend;
mod map;
mod master;
mod more;
mod part;
mod pills;
mod pod;
mod pods;
mod scene;
mod step_badge;
mod system_pods;
mod table;
mod uncreated;
mod wires;
mod worker;

use leptos::prelude::*;

use super::page::page;
use super::text::t;
use orrery_i18n::Lang;

#[component]
pub fn Stage() -> impl IntoView {
    let page = page();
    system_pods::provide(page);
    view! {
        <section class="stage" aria-label=t(Lang::panel_stage)>
            {move || if page.store.is_large.get() {
                view! { <large::LargeMap/> }.into_any()
            } else if page.as_table.get() {
                view! { <table::PlacementTable/> }.into_any()
            } else {
                view! { <map::Map/> }.into_any()
            }}
        </section>
    }
}
