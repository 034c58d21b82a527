//! The diagram of the App view: its scrolling frame, the cluster's edge, and its zoom.

use leptos::html::Div;
use leptos::prelude::*;
use smol_str::SmolStr;

use super::AppContext;
use super::calls::PopoverState;
use super::card::{Card, has_tiles};
use super::edge::Edge;
use super::localized;
use super::nodes::{Nodes, Placement};
use super::notes::Pills;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::dom;
use crate::store::set_if_changed;
use crate::text::label;
use crate::widgets::IconButton;
use orrery_i18n::app as texts;
use orrery_view::app::geometry::Geometry;
use orrery_view::app::plan::{Form, Plan};
use orrery_view::geometry::Rect;
use orrery_view::geometry::roving::MapKey;

const ARROWHEADS: &str = concat!(
    r#"<marker id="app-tip" orient="auto" overflow="visible"><path d="M-4-2l3 2-3 2z"/></marker>"#,
    r#"<marker id="app-back" orient="auto" overflow="visible"><path d="M-4-2l3 2-3 2z"/></marker>"#,
);
const ZOOM_STEP: f64 = 1.25;
/// The room that stays around a card that is scrolled into view.
const REVEAL_MARGIN: i32 = 40;

/// What the cards, the edges and the nodes share.
#[derive(Clone, Copy)]
pub(super) struct Scene {
    pub form: Memo<Form>,
    pub geometry: Memo<Geometry>,
    pub placement: Placement,
    pub popover: PopoverState,
}

impl Scene {
    fn new(
        cx: AppContext,
        size: RwSignal<(f64, f64)>,
        is_folded: RwSignal<bool>,
        popover: PopoverState,
    ) -> Self {
        let store = cx.store;
        let plan = distinct(move || store.focus.with(|focus| Plan::of(&store.app.get(), focus)));
        let geometry = memo(move || plan.with(|it| it.place(size.get(), is_folded.get())));
        let form = memo(move || geometry.with(|it| it.form));
        let area = memo(move || {
            let (width, height) = size.get();
            let top = geometry.with(|it| it.size().1);
            (form.get() == Form::Nodes).then(|| Rect::new(0.0, top, width, height - top))
        });
        let placement = Placement::new(cx, area);
        let pods = memo(move || {
            let app = store.app.get();
            let cards = app.cards.iter().filter(|card| {
                has_tiles(card, form.get()) && geometry.with(|it| it.card_keys.contains(&card.key))
            });
            let tiles = cards.flat_map(|card| &card.tiles).map(|tile| tile.pod.id.clone());
            placement.pods().into_iter().chain(tiles).collect::<Vec<_>>()
        });
        // The tab stop stays on a pod that is drawn.
        Effect::new(move || {
            let pods = pods.get();
            let focus = cx.map.focus.get_untracked();
            if !matches!(focus, Some(MapKey::Pod(id)) if pods.contains(&id)) {
                set_if_changed(cx.map.focus, pods.first().cloned().map(MapKey::Pod));
            }
        });
        Self { form, geometry, placement, popover }
    }
}

#[component]
pub(super) fn Diagram(popover: PopoverState) -> impl IntoView {
    let cx: AppContext = context();
    let frame = NodeRef::<Div>::new();
    let port = NodeRef::<Div>::new();
    let size = measure(frame);
    let is_folded = RwSignal::new(true);
    let scene = Scene::new(cx, size, is_folded, popover);
    let Scene { form, geometry, placement, .. } = scene;
    let has_nodes = move || form.get() == Form::Nodes;
    let whole_scale =
        memo(
            move || if has_nodes() { 1.0 } else { geometry.with(|it| it.whole_scale(size.get())) },
        );
    let can_zoom = move || whole_scale.get() < 1.0;
    let zoom = RwSignal::new(1.0_f64);
    let scale = memo(move || zoom.get().clamp(whole_scale.get(), 1.0));
    let style = move || {
        let (width, lane) = geometry.with(Geometry::size);
        let height = placement.layout.with(|it| it.nodes.last().map_or(lane, Rect::bottom));
        format!("--width:{width}px;--height:{height}px;--lane:{lane}px;--scale:{:.3}", scale.get())
    };
    reveal(cx, scene, port, scale);
    view! {
        <div
            class="app__frame"
            class:app__frame--vertical=move || geometry.with(|it| it.is_vertical)
            node_ref=frame
            data-form=move || form.get().slug()
            data-playing=move || cx.store.playing.get().then_some("")
        >
            <svg class="icon-sprite" aria-hidden="true"><defs inner_html=ARROWHEADS></defs></svg>
            <div class="app__port" node_ref=port on:pointerdown=move |_| popover.dismiss()>
                <div class="app__sheet" style=style>
                    <div class="app__canvas">
                        <Outside geometry=geometry/>
                        <For
                            each=move || geometry.with(|it| it.card_keys.clone())
                            key=|key| key.clone()
                            children=move |key| view! { <Card key=key scene=scene/> }
                        />
                        <For
                            each=move || geometry.with(|it| it.edge_keys.clone())
                            key=|key| key.clone()
                            children=move |key| view! { <Edge key=key scene=scene/> }
                        />
                        <Show when=has_nodes>
                            <div class="app__lane">
                                <Pills/>
                                <FoldButton geometry=geometry is_folded=is_folded/>
                            </div>
                            <Nodes scene=scene/>
                        </Show>
                    </div>
                </div>
            </div>
            <Show when=move || !has_nodes()>
                <div class="app__tools">
                    <FoldButton geometry=geometry is_folded=is_folded/>
                    <Show when=can_zoom><ZoomButtons zoom=zoom scale=scale/></Show>
                </div>
            </Show>
        </div>
    }
}

/// The area outside the cluster, with the door by which users come in, or else with its name.
#[component]
fn Outside(geometry: Memo<Geometry>) -> impl IntoView {
    let cx: AppContext = context();
    let way = memo(move || {
        let lang = cx.lang.get();
        cx.store.traffic.stream.with(|stream| {
            let stream = stream.as_ref().filter(|it| it.is_from_outside);
            stream.map_or(texts::DOOR[lang].to_owned(), |it| it.way[lang].to_string())
        })
    });
    move || {
        let outside = geometry.with(|it| it.outside)?;
        let mark = match geometry.with(Geometry::door) {
            Some(door) => {
                let style = format!("left:{}px;top:{}px", door.x, door.y);
                view! {
                    <i class="app__door" style=style role="img" aria-label=way data-tip=way></i>
                }
                .into_any()
            }
            None => {
                let users = geometry.with(|it| it.cards().next())?;
                let style = Rect { x: 0.0, w: outside.right(), ..users }.style();
                let name = localized(cx, texts::OUTSIDE_CLUSTER);
                view! { <p class="app__outside-name" style=style>{name}</p> }.into_any()
            }
        };
        Some(view! { <div class="app__outside" style=outside.style()></div>{mark} })
    }
}

/// Scrolls a diagram that is larger than its frame to the users, and then to each new root cause.
fn reveal(cx: AppContext, scene: Scene, port: NodeRef<Div>, scale: Memo<f64>) {
    let key = Memo::new(move |before: Option<&Option<SmolStr>>| {
        let app = cx.store.app.get();
        let cause = app.cards.iter().find(|card| card.is_root_cause).map(|card| card.key.clone());
        cause.or(before.cloned().flatten()).or(app.cards.first().map(|card| card.key.clone()))
    });
    let bounds = memo(move || {
        let key = key.get().filter(|_| scene.form.get() != Form::Nodes)?;
        scene.geometry.with(|it| it.card(&key))
    });
    Effect::new(move || {
        let Some((port, card)) = port.get().zip(bounds.get()) else { return };
        let scale = scale.get_untracked();
        // `scrollIntoView` would also scroll the page around an embed.
        let offset = move |now: i32, room: i32, from: f64, to: f64| {
            now.max((to * scale) as i32 + REVEAL_MARGIN - room)
                .min((from * scale) as i32 - REVEAL_MARGIN)
        };
        request_animation_frame(move || {
            let left = offset(port.scroll_left(), port.client_width(), card.x, card.right());
            let top = offset(port.scroll_top(), port.client_height(), card.y, card.bottom());
            port.set_scroll_left(left);
            port.set_scroll_top(top);
        });
    });
}

/// Returns the width and the height of the frame, as they were when it was last visible.
fn measure(frame: NodeRef<Div>) -> RwSignal<(f64, f64)> {
    let size = RwSignal::new(dom::window_size());
    let resize = move |width: f64, height: f64| {
        if width > 0.0 && size.try_get_untracked().is_some() {
            set_if_changed(size, (width, height));
        }
    };
    Effect::new(move || {
        if let Some(frame) = frame.get() {
            resize(frame.client_width().into(), frame.client_height().into());
        }
    });
    dom::on_resize(frame, resize);
    size
}

#[component]
fn FoldButton(geometry: Memo<Geometry>, is_folded: RwSignal<bool>) -> impl IntoView {
    let cx: AppContext = context();
    let count = memo(move || geometry.with(|it| it.foldable));
    let text = move || match is_folded.get() {
        true => texts::more(count.get()).text(cx.lang.get()),
        false => texts::FEWER[cx.lang.get()].to_owned(),
    };
    view! {
        <Show when=move || count.get() != 0>
            <button
                type="button"
                class="app-pill app-pill--plain"
                aria-expanded=move || (!is_folded.get()).to_string()
                on:click=move |_| is_folded.update(|it| *it = !*it)
            >
                {text}
            </button>
        </Show>
    }
}

#[component]
fn ZoomButtons(zoom: RwSignal<f64>, scale: Memo<f64>) -> impl IntoView {
    view! {
        <IconButton
            icon="zoom-out"
            label=label(&texts::ZOOM_OUT)
            on_click=move |_| zoom.set(scale.get_untracked() / ZOOM_STEP)
        />
        <IconButton
            icon="zoom-in"
            label=label(&texts::ZOOM_IN)
            on_click=move |_| zoom.set(scale.get_untracked() * ZOOM_STEP)
        />
        <IconButton
            icon="fit"
            label=label(&texts::FIT)
            on_click=move |_| zoom.set(0.0)
        />
    }
}
