//! A zone's block on the large map: its heading, its canvas, and the cursor on a cell.

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::{Element, KeyboardEvent, MouseEvent};

use super::{MapState, canvas};
use crate::actions::open_actions_at;
use crate::derived::memo;
use crate::dom;
use crate::keys::{LocalAction, press};
use crate::store::set_if_changed;
use crate::text::{StateIcon, t};
use orrery_i18n::overview;
use orrery_ui_model::keys::Area;
use orrery_ui_model::overview_paint::{Palette, ZoneDrawing};
use orrery_view::overview::grid::{Grid, Placement};
use orrery_view::overview::{Cell, Zone};
use orrery_view::subject::Subject;

/// A zone with the places of its cells.
#[derive(Clone, Copy)]
struct Block {
    map: MapState,
    zone: Memo<Zone>,
    grid: Memo<Grid>,
    placement: Memo<Placement>,
    /// The index of the cell under the pointer, or chosen with the arrow keys.
    cursor: RwSignal<Option<usize>>,
}

impl Block {
    fn canvas_id(self) -> String {
        self.zone.with_untracked(|zone| format!("cells-{}", zone.name))
    }

    fn cell(self) -> Option<Cell> {
        self.zone.with(|zone| zone.cells.get(self.cursor.get()?).cloned())
    }

    /// Zooms in on the zone, or in a single zone on the node at the cursor.
    fn zoom_in(self) {
        let map = self.map;
        match untrack(|| (map.shows_one_zone(), self.cell())) {
            (true, cell) => cell.into_iter().for_each(|cell| map.open_node(cell.name)),
            (false, _) => map.zone.set(Some(self.zone.with_untracked(|zone| zone.name.clone()))),
        }
    }

    fn point_at(self, event: &MouseEvent) {
        let point = (event.offset_x().unsigned_abs(), event.offset_y().unsigned_abs());
        let grid = self.grid.get_untracked();
        set_if_changed(self.cursor, self.placement.with_untracked(|it| it.cell_at(grid, point)));
    }

    fn on_key(self, event: &KeyboardEvent) {
        let cx = self.map.cx;
        let key = event.key();
        if key == "Enter" {
            return self.zoom_in();
        }
        if key == "Escape" && self.map.zoom_out() {
            // Blocks that return around this one can move it, which drops the focus.
            let id = self.canvas_id();
            request_animation_frame(move || dom::focus(&id));
            return event.stop_propagation();
        }
        press(cx.to(), Area::Map, event, |local| match (local, untrack(|| self.cell())) {
            (LocalAction::Move(direction), _) => {
                let from = self.cursor.get_untracked();
                self.cursor.set(self.placement.with_untracked(|it| it.moved(from, direction)));
            }
            (LocalAction::Menu, Some(cell)) => {
                // The menu needs the node in the picture, which its card brings.
                self.map.open_node(cell.name.clone());
                let id = self.canvas_id();
                let open =
                    move || open_actions_at(*cx, &id, &Subject::node(&cell.name), &cell.name);
                request_animation_frame(move || cx.after_worker(Box::new(open)));
            }
            (LocalAction::Menu, None) => {}
        });
    }

    /// Returns the style that places the tooltip above the cursor, relative to the whole map.
    fn tip_style(self, canvas: &Element) -> Option<String> {
        let (x, y) = self.placement.with(|it| it.corner(self.cursor.get()?))?;
        let cells = dom::rect(canvas);
        let map = dom::rect(&canvas.closest(".large").ok()??);
        let at = (cells.x + f64::from(x) - map.x) / map.w;
        Some(format!("--at:{at:.3};top:{}px", cells.y + f64::from(y) - map.y))
    }

    /// Returns the style of the frame around the cell with this index.
    fn frame(self, index: Option<usize>) -> String {
        let (width, height) = self.grid.get().cell();
        match index.and_then(|index| self.placement.with(|it| it.corner(index))) {
            Some((x, y)) => format!("left:{x}px;top:{y}px;width:{width}px;height:{height}px"),
            None => "display:none".to_owned(),
        }
    }
}

#[component]
pub(super) fn ZoneBlock(
    map: MapState,
    name: SmolStr,
    grid: Memo<Grid>,
    palette: Memo<Palette>,
) -> impl IntoView {
    let cx = map.cx;
    let zone = memo(move || map.overview().zone(&name).cloned().unwrap_or_default());
    let placement = memo(move || zone.with(|zone| grid.get().place(zone, map.is_grouped.get())));
    let block = Block { map, zone, grid, placement, cursor: RwSignal::new(None) };
    let totals = memo(move || zone.with(Zone::totals));
    let title = move || zone.with(|zone| overview::zone_name(&zone.name, cx.lang.get()).to_owned());
    let flag = memo(move || overview::zone_flag(&totals.get(), cx.lang.get()));
    let load = move || overview::zone_load(&totals.get(), cx.lang.get());
    let label = Signal::derive(move || format!("{}: {}, {}", title(), flag.get().1, load()));
    view! {
        <section class="zone" data-state=move || flag.get().0.slug()>
            <div class="zone__top">
                <h2 class="zone__head">
                    <span class="zone__name">{title}</span>
                    <span class="zone__flag">
                        <StateIcon state=Signal::derive(move || flag.get().0)/>
                        <span>{move || flag.get().1}</span>
                    </span>
                </h2>
                <p class="zone__load">{load}</p>
            </div>
            <Cells block=block palette=palette label=label/>
        </section>
    }
}

/// Redraws the canvas at once for a new layout, theme or language, and in turn for new counts.
fn keep_drawn(block: Block, palette: Memo<Palette>, element: NodeRef<html::Canvas>) {
    let Block { map, zone, grid, placement, .. } = block;
    let cx = map.cx;
    let redraw = Trigger::new();
    let is_queued = StoredValue::new(false);
    Effect::new(move || {
        palette.track();
        let cells = zone.with(|zone| zone.cells.len());
        if !cx.store.playing.get_untracked() {
            redraw.notify();
        } else if !is_queued.get_value() {
            is_queued.set_value(true);
            map.redraws.push(redraw, cells);
        }
    });
    Effect::new(move || {
        redraw.track();
        is_queued.set_value(false);
        let (Some(element), is_dark) = (element.get(), cx.dark.get()) else { return };
        // The colors are read from the root element, which another effect may update only later.
        let theme = if is_dark { "dark" } else { "light" };
        if !dom::root_is("data-theme", theme) {
            dom::set_root("data-theme", theme);
        }
        let grid = grid.get();
        let placement = placement.read();
        let zone = zone.read_untracked();
        let palette = palette.get_untracked();
        let drawing = ZoneDrawing::new(&zone, grid, &placement, palette, cx.lang.get());
        canvas::draw(&element, (grid.width, placement.height), &drawing);
    });
}

#[component]
fn Cells(block: Block, palette: Memo<Palette>, label: Signal<String>) -> impl IntoView {
    let Block { map, zone, grid, placement, cursor } = block;
    let cx = map.cx;
    let element: NodeRef<html::Canvas> = NodeRef::new();
    let size = move || (grid.get().width, placement.with(|it| it.height));
    keep_drawn(block, palette, element);
    let opened = move || {
        let name = map.node.get()?;
        zone.with(|zone| zone.cells.iter().position(|cell| cell.name == name))
    };
    let tip_style = move || element.get().and_then(|it| block.tip_style(&it)).unwrap_or_default();
    let tip = move || block.cell().map(|cell| overview::cell_sentence(&cell, cx.lang.get()));
    view! {
        <div class="zone__cells">
            <canvas
                id=block.canvas_id()
                node_ref=element
                style=move || format!("width:{}px;height:{}px", size().0, size().1)
                tabindex="0"
                role="application"
                aria-label=label
                aria-description=t(&overview::CELL_KEYS)
                on:mousemove=move |event| block.point_at(&event)
                on:mouseleave=move |_| cursor.set(None)
                on:blur=dom::while_mounted(move |_| cursor.set(None))
                on:click=move |event| {
                    block.point_at(&event);
                    block.zoom_in();
                }
                on:keydown=move |event| block.on_key(&event)
            ></canvas>
            <span class="zone__frame zone__frame--open" style=move || block.frame(opened())></span>
            <span class="zone__frame" style=move || block.frame(cursor.get())></span>
        </div>
        <p class="zone__tip" role="status" style=tip_style>{tip}</p>
    }
}
