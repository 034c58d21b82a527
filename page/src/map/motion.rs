//! Measures the map, so that the player can draw a story's beats on it.

use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::MapContext;
use super::scene::Scene;
use crate::dom;
use crate::store::set_if_changed;
use orrery_view::beat::{Beat, Motion};
use orrery_view::geometry::Rect;
use orrery_view::map::route::{Hub, Program};
use orrery_view::map::trails::{Drawing, Measures, draw};
use orrery_view::subject::{Location, ObjectId, Part};

/// What no label may cover, as far as the stylesheet shows it.
const OBSTACLES: &str = ".map__disc, .map__name, .map__role, .map__title > *, .map__masters, \
    .map__note, .map__pod-name, .map__chassis, .map__etcd, .pod-card";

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
    crate::motion::layer(drawing.into(), layer)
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
