//! The large map: a cell for each worker on a canvas, or the same counts as a table.
//!
//! It zooms from all zones to one zone, and from there to a node's card.

mod canvas;
mod legend;
mod node;
mod redraw;
mod table;
mod toolbar;
mod tray;
mod zone;

use std::sync::Arc;

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;

use super::MapContext;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::dom;
use crate::store::set_if_changed;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::overview_paint::Palette;
use orrery_view::overview::grid::Grid;
use orrery_view::overview::{Coloring, Overview, OverviewQuery};

/// The state that the parts of the large map share.
#[derive(Clone, Copy)]
struct MapState {
    cx: MapContext,
    /// The zone that fills the map, if any.
    zone: RwSignal<Option<SmolStr>>,
    /// The node whose card is open.
    node: RwSignal<Option<SmolStr>>,
    coloring: RwSignal<Coloring>,
    is_grouped: RwSignal<bool>,
    search: RwSignal<SmolStr>,
    redraws: redraw::RedrawQueue,
}

impl MapState {
    /// Returns the overview, and tracks it.
    fn overview(self) -> Arc<Overview> {
        self.cx.store.overview.get().unwrap_or_default()
    }

    /// Returns whether the map shows a single zone, in which a click opens a node.
    fn shows_one_zone(self) -> bool {
        self.zone.with(Option::is_some) || self.overview().zones.len() == 1
    }

    /// Opens a node's card, in its zone.
    fn open_node(self, name: SmolStr) {
        let overview = untrack(|| self.overview());
        let zone = overview.zone_of(&name).filter(|_| overview.zones.len() > 1);
        set_if_changed(self.zone, zone.map(|zone| zone.name.clone()));
        self.node.set(Some(name));
    }

    /// Zooms out by one step. Returns whether there was one.
    fn zoom_out(self) -> bool {
        let mut levels = [self.node, self.zone].into_iter();
        let level = levels.find(|level| level.with_untracked(Option::is_some));
        level.map(|level| level.set(None)).is_some()
    }
}

#[component]
pub fn LargeMap() -> impl IntoView {
    let cx: MapContext = context();
    let map = MapState {
        cx,
        zone: RwSignal::new(None),
        node: RwSignal::new(None),
        coloring: RwSignal::default(),
        is_grouped: RwSignal::new(false),
        search: RwSignal::default(),
        redraws: redraw::RedrawQueue::new(),
    };
    Effect::new(move || {
        let coloring = map.coloring.get();
        let node = map.node.get();
        let search = map.search.get();
        untrack(|| cx.send(Intent::Overview(OverviewQuery { coloring, node, search })));
    });
    // Another cluster, or another moment, may lack the zone.
    Effect::new(move || {
        let overview = map.overview();
        if map.zone.get_untracked().is_some_and(|zone| overview.zone(&zone).is_none()) {
            map.zone.set(None);
        }
    });
    let card = move |name| view! { <node::NodeCard map=map name=name/> }.into_any();
    view! {
        <div class="large">
            <toolbar::Toolbar map=map/>
            <tray::Tray map=map/>
            <div class="large__body">
                {move || match cx.layout.as_table.get() {
                    true => view! { <table::Tables map=map/> }.into_any(),
                    false => view! { <Zones map=map/> }.into_any(),
                }}
                {move || map.node.get().map(card)}
            </div>
            <legend::Legend map=map/>
        </div>
    }
    .into_any()
}

/// The blocks of all zones, or of the one that fills the map.
#[component]
fn Zones(map: MapState) -> impl IntoView {
    let viewport: NodeRef<html::Div> = NodeRef::new();
    let size = RwSignal::new((700, 500));
    dom::on_resize(viewport, move |width, height| size.set((width as u32, height as u32)));
    let names = distinct(move || match map.zone.get() {
        Some(zone) => vec![zone],
        None => map.overview().zones.iter().map(|zone| zone.name.clone()).collect(),
    });
    let grid = memo(move || {
        let overview = map.overview();
        let one = map.zone.with(|zone| overview.zone(zone.as_ref()?)).map(std::slice::from_ref);
        Grid::fit(one.unwrap_or(&overview.zones), size.get(), map.is_grouped.get())
    });
    let palette = memo(move || Palette::of(&map.overview()));
    let block = move |name| {
        view! { <zone::ZoneBlock map=map name=name grid=grid palette=palette/> }.into_any()
    };
    view! {
        <div
            class="large__zones"
            node_ref=viewport
            style=move || format!("--columns:{}", grid.get().columns)
        >
            <For
                each=move || names.get()
                key=|name| name.clone()
                children=block
            />
        </div>
    }
}
