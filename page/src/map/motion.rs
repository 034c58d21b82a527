//! The player of beats on the map: measures the map, and draws trails, travellers and their words.
//!
//! The engine says which beat runs. The stylesheet moves its traveller, so no frame costs any code.

use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::MapContext;
use super::scene::Scene;
use crate::derived::memo;
use crate::dom;
use crate::store::set_if_changed;
use orrery_view::beat::{Beat, BeatKind, Motion};
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::{Hub, Program};
use orrery_view::map::trails::{Drawing, Label, Measures, Trail, draw};
use orrery_view::subject::{Location, ObjectId, Part};

/// What no label may cover, as far as the stylesheet shows it.
const OBSTACLES: &str = ".map__disc, .map__name, .map__role, .map__title > *, .map__masters, \
    .map__note, .map__pod-name, .map__chassis, .map__etcd, .pod-card";
/// The distance between the dots of a watch event's trail.
const DOT_GAP: f64 = 6.0;
/// The shapes of the travellers, each drawn about its center.
const SHEET: &str = r#"<path d="M-6-10h8l6 6v12q0 2-2 2h-12q-2 0-2-2v-16q0-2 2-2"/><path class="motion__ink" d="M-4 0h8M-4 4.500h8"/>"#;
const DIAMOND: &str = r#"<path d="M0-10L10 0 0 10-10 0z"/><circle class="motion__ink" r="1.500"/>"#;
const DOT: &str = r#"<circle r="7"/>"#;
const CROSS: &str = r#"<circle r="9"/><path class="motion__ink" d="M-3.500-3.500l7 7m0-7l-7 7"/>"#;

pub(super) fn motion(cx: MapContext, scene: Scene, size: RwSignal<(f64, f64)>) -> AnyView {
    let store = cx.store;
    let layer: NodeRef<html::Div> = NodeRef::new();
    let drawing = RwSignal::new(Drawing::default());
    Effect::new(move || {
        let motion = store.motion.get();
        if *motion == Motion::default() {
            return set_if_changed(drawing, Drawing::default());
        }
        // These move the parts of the map.
        size.track();
        scene.is_unfolded.track();
        store.stored.contents.track();
        store.step.track();
        let nodes = scene.nodes.get();
        let lang = cx.lang.get();
        request_animation_frame(move || {
            let map = layer.try_get_untracked().flatten().and_then(|it| it.parent_element());
            let Some(map) = map else { return };
            let measures = measure(&map, &motion, &nodes);
            set_if_changed(
                drawing,
                measures.map(|it| draw(&motion, &it, lang as usize)).unwrap_or_default(),
            );
        });
    });
    let keys =
        memo(move || drawing.with(|it| it.trails.iter().map(|it| it.key).collect::<Vec<_>>()));
    let trail_of = move |key| {
        memo(move || drawing.with(|it| it.trails.iter().find(|it| it.key == key).cloned()))
    };
    let labels = memo(move || drawing.with(|it| it.labels.clone()));
    let ring = memo(move || drawing.with(|it| it.ring));
    let ring = move || {
        let (disc, millis) = ring.get()?;
        let style = format!("{};--time:{millis}ms", disc.style());
        let circle = r#"<circle cx="50" cy="50" r="50" pathLength="100"/>"#;
        Some(
            view! { <svg class="motion__ring" style=style viewBox="0 0 100 100" inner_html=circle></svg> },
        )
    };
    view! {
        <div class="motion" aria-hidden="true" node_ref=layer>
            <svg class="motion__lanes"><path d=move || drawing.with(|it| it.lanes.clone())></path></svg>
            <For each=move || keys.get() key=|key| *key children=move |key| trail(trail_of(key))/>
            {ring}
            {move || labels.get().into_iter().map(label).collect_view()}
        </div>
    }
    .into_any()
}

fn trail(trail: Memo<Option<Trail>>) -> AnyView {
    let Some(Trail { kind, millis, count, .. }) = trail.get_untracked() else {
        return ().into_any();
    };
    let text = move |read: fn(Trail) -> String| move || trail.get().map(read);
    let class =
        dom::classes("motion__trail", &[(kind.slug(), true), ("running", millis.is_some())]);
    let style = text(|it| {
        let dots = "0 6 ".repeat((it.length / DOT_GAP) as usize);
        format!(
            "--time:{}ms;--length:{:.0}px;--lead:{:.0}px;--way:path('{}');--dots:{dots}0 9999",
            it.millis.unwrap_or(0),
            it.length,
            it.lead,
            it.way
        )
    });
    let mark = move |at: Option<Point>, class: &'static str, shape: &'static str| {
        let style = at.map(|at| format!("left:{:.1}px;top:{:.1}px", at.x, at.y))?;
        Some(view! { <span class=class style=style>{figure(shape)}</span> })
    };
    let traveller = millis.filter(|_| kind != BeatKind::Call).map(|_| {
        let count = (count > 1).then(|| view! { <b>{format!("×{count}")}</b> });
        view! { <span class="motion__traveller">{figure(shape(kind))}{count}</span> }
    });
    view! {
        <div class=class style=style>
            <svg>
                <path class="motion__glow" d=text(|it| it.line)></path>
                <path class="motion__line" d=text(|it| it.line)></path>
                <path class="motion__head" d=text(|it| it.arrowheads)></path>
            </svg>
            {move || mark(trail.get()?.source, "motion__source", DIAMOND)}
            {move || mark(trail.get()?.stop, "motion__stop", CROSS)}
            {traveller}
        </div>
    }
    .into_any()
}

const fn shape(kind: BeatKind) -> &'static str {
    match kind {
        BeatKind::Write | BeatKind::Refused => SHEET,
        BeatKind::Watch | BeatKind::Missed => DIAMOND,
        _ => DOT,
    }
}

fn figure(shape: &'static str) -> AnyView {
    view! { <svg class="motion__figure" viewBox="-11 -11 22 22" inner_html=shape></svg> }.into_any()
}

/// Renders a traveller's shape for a legend.
pub(super) fn key(kind: BeatKind) -> AnyView {
    view! { <span class=format!("motion__key motion__label--{}", kind.slug())>{figure(shape(kind))}</span> }.into_any()
}

fn label(Label { kind, text, number, is_key, center }: Label) -> AnyView {
    let is_pill = number.is_some() || matches!(kind, BeatKind::Conclusion | BeatKind::Wait);
    let class =
        dom::classes("motion__label", &[(kind.slug(), true), ("pill", is_pill), ("key", is_key)]);
    let has_figure =
        !is_pill && matches!(kind, BeatKind::Write | BeatKind::Watch | BeatKind::Missed);
    view! {
        <span class=class style=format!("left:{:.1}px;top:{:.1}px", center.x, center.y)>
            {has_figure.then(|| figure(shape(kind)))}
            {number.map(|it| view! { <i>{it}</i> })}
            {(!text.is_empty()).then(|| view! { <span>{text}</span> })}
        </span>
    }
    .into_any()
}

/// Finds the boxes of a map's parts.
struct Ruler<'a> {
    map: &'a Element,
    origin: Rect,
}

impl Ruler<'_> {
    /// Returns the box of an element, unless it is not displayed.
    fn rect(&self, element: &Element) -> Option<Rect> {
        Some(dom::rect(element).relative_to(&self.origin)).filter(|it| it.w + it.h > 0.0)
    }

    fn find(&self, selector: &str) -> Option<Rect> {
        self.rect(&self.map.query_selector(selector).ok()??)
    }

    fn all(&self, selector: &str) -> Vec<Element> {
        let found = dom::call(self.map, "querySelectorAll", &[&selector.into()]);
        let all = found.map(|it| js_sys::Array::from(&it)).unwrap_or_default();
        all.iter().filter_map(|it| it.dyn_into().ok()).collect()
    }

    fn program(&self, location: &Location) -> Option<Program> {
        let in_plane = |slug: &str| {
            let disc = self.find(&format!(r#".map__plane > [data-part="{slug}"] > .map__disc"#))?;
            Some(Program { disc, wire: self.find(&format!(".map__wire--{slug}"))?, runtime: None })
        };
        let (node, part) = match location {
            Location::Terminal => return in_plane("kubectl"),
            Location::Part(_, part @ (Part::Scheduler | Part::Controllers)) => {
                return in_plane(part.short());
            }
            Location::Part(node, part) => (node, *part),
            Location::Balancer => return None,
        };
        let mut nodes = self.all(".map__node").into_iter();
        let node = nodes.find(|it| it.get_attribute("data-node").as_deref() == Some(node))?;
        let disc = |part: Part| {
            let selector = format!(r#"[data-part="{}"] > .map__disc"#, part.short());
            self.rect(&node.query_selector(&selector).ok()??)
        };
        let wire = self.rect(&node)?;
        // A program without a disc, such as one in a pod, is reached at its node's edge.
        let edge = Rect::new(wire.x + wire.w / 3.0, wire.y + 12.0, 0.0, 0.0);
        Some(Program { disc: disc(part).unwrap_or(edge), wire, runtime: disc(Part::Runtime) })
    }

    fn row(&self, id: &ObjectId) -> Option<Rect> {
        let is_its = |it: &Element| {
            it.get_attribute("data-kind").as_deref() == Some(&id.kind)
                && it.get_attribute("data-name").as_deref() == Some(&id.name)
        };
        self.rect(&self.all(".stored__figure[data-kind]").into_iter().find(is_its)?)
    }
}

fn is_shown(element: &Element) -> bool {
    let style = window().get_computed_style(element).ok().flatten();
    style.is_none_or(|it| it.get_property_value("visibility").as_deref() != Ok("hidden"))
}

/// Measures what `motion` needs; `None` if the map does not draw the control plane as one.
fn measure(map: &Element, motion: &Motion, nodes: &[smol_str::SmolStr]) -> Option<Measures> {
    let ruler = Ruler { map, origin: dom::rect(map) };
    let hub = Hub {
        server: ruler.find(r#".map__plane > [data-part="apiserver"]"#)?,
        to_etcd: ruler.find(".map__wire--etcd")?,
        trunk: ruler.find(".map__wire--workers")?,
        workers: ruler.find(".map__workers")?,
    };
    let beats: Vec<&Beat> = motion
        .done
        .iter()
        .chain(&motion.running)
        .chain(motion.path.iter().map(|it| &it.1))
        .collect();
    let mut locations: Vec<Location> = beats.iter().map(|beat| beat.program.clone()).collect();
    if motion.has_lanes {
        let idle = [Part::Scheduler, Part::Controllers].map(|part| Location::part("", part));
        let idle = idle.into_iter().filter(|it| !beats.iter().any(|beat| beat.program.is_like(it)));
        locations
            .extend(idle.chain(nodes.iter().take(3).map(|it| Location::part(it, Part::Kubelet))));
    }
    let mut programs: Vec<(Location, Program)> = Vec::new();
    for location in locations {
        if programs.iter().all(|(known, _)| *known != location) {
            programs.extend(ruler.program(&location).map(|program| (location, program)));
        }
    }
    let rows = beats.iter().filter_map(|beat| beat.row.clone());
    let rows = rows.filter_map(|id| ruler.row(&id).map(|rect| (id, rect))).collect();
    let shown = ruler.all(OBSTACLES).into_iter().filter(is_shown);
    let obstacles = shown.filter_map(|it| ruler.rect(&it)).collect();
    let bounds = Rect::new(0.0, 0.0, ruler.origin.w, ruler.origin.h);
    Some(Measures { bounds, hub, programs, rows, obstacles })
}
