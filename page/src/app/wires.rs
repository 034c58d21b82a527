//! The wires from each Service to its pods, and the requests on them. Each kind is one SVG path, so
//! a frame sets three attributes however many requests there are.

use std::fmt::Write as _;

use leptos::prelude::*;
use smol_str::SmolStr;

use super::AppContext;
use super::diagram::Scene;
use crate::derived::{distinct, memo};
use crate::dom;
use crate::traffic::selected_failure;
use orrery_view::app::{AppView, CardKind};
use orrery_view::geometry::Point;
use orrery_view::geometry::path::Path;
use orrery_view::pod::PodId;
use orrery_view::traffic::{Dot, StreamView};

/// The least distance between two failures. Closer ones would smear into a bar.
const CROSS_GAP: f64 = 48.0;

/// A pod that a Service selects.
#[derive(Clone, PartialEq)]
struct Link {
    /// The key of the Service's card, and the index of that among the cards with Services.
    card: SmolStr,
    track: usize,
    pod: PodId,
    /// The index of the Service among those that the users call.
    route: Option<usize>,
    is_endpoint: bool,
    has_wire: bool,
}

fn links(cx: AppContext, scene: Scene, stream: Option<&StreamView>) -> Vec<Link> {
    let app = cx.store.app.get();
    let mut links = Vec::new();
    for (track, card) in app.cards.iter().filter(|card| !card.services.is_empty()).enumerate() {
        for service in &card.services {
            let route = stream.and_then(|it| it.services.iter().position(|id| *id == service.id));
            let mut add = |pod: PodId, is_endpoint: bool, has_wire: bool| {
                links.push(Link {
                    card: card.key.clone(),
                    track,
                    pod,
                    route,
                    is_endpoint,
                    has_wire,
                });
            };
            let backends = stream.iter().flat_map(|it| &it.backends);
            for backend in backends.filter(|it| Some(it.route) == route) {
                // A deleted pod is drawn only while requests to it are failing.
                let is_gone = stream.iter().flat_map(|it| &it.gone).any(|it| it.id == backend.pod);
                add(backend.pod.clone(), backend.is_endpoint, backend.is_in_rules || is_gone);
            }
            for id in scene.placement.pods().into_iter().filter(|_| route.is_none()) {
                let cell = cx.store.pods.cell(&id);
                if cell.is_some_and(|it| it.with(|pod| service.endpoints.contains(&pod.ip))) {
                    add(id, true, true);
                }
            }
        }
    }
    links
}

/// Returns the keys of the edge to a stream's target, and of the edge on to each of its Services.
fn edges_of(app: &AppView, stream: &StreamView) -> Option<(SmolStr, Vec<Option<SmolStr>>)> {
    let between = |from: usize, to: usize| {
        Some(app.edges.iter().find(|it| it.from == from && it.to == to && from != to)?.key.clone())
    };
    let kind = if stream.is_from_outside { CardKind::Users } else { CardKind::Clients };
    let users = app.cards.iter().position(|card| card.kind == kind)?;
    let target = app.position(&stream.target)?;
    let onward = stream.services.iter().map(|id| between(target, app.position(id)?));
    Some((between(users, target)?, onward.collect()))
}

/// The ways that the users' requests take.
#[derive(PartialEq)]
struct Ways {
    to_target: Path,
    to_services: Vec<Path>,
    to_pods: Vec<(PodId, Path)>,
}

impl Ways {
    fn of(&self, dot: &Dot) -> Option<&Path> {
        match self.to_pods.iter().find(|(pod, _)| Some(pod) == dot.pod.as_ref()) {
            Some((_, path)) => Some(path),
            None if dot.has_failed => {
                Some(dot.route.and_then(|at| self.to_services.get(at)).unwrap_or(&self.to_target))
            }
            None => None,
        }
    }

    /// Returns the SVG paths of the answers, the failures and the failures' crosses.
    fn draw(&self, dots: &[Dot]) -> [String; 3] {
        let mut paths = <[String; 3]>::default();
        let mut crosses: Vec<Point> = Vec::new();
        for dot in dots {
            let Some(way) = self.of(dot) else { continue };
            let Point { x, y } =
                way.at(if dot.has_failed { 1.0 - dot.progress } else { dot.progress });
            let is_near = |it: &Point| (it.x - x).abs().max((it.y - y).abs()) < CROSS_GAP;
            if dot.has_failed && crosses.iter().any(is_near) {
                continue;
            }
            _ = write!(paths[usize::from(dot.has_failed)], "M{x:.1} {y:.1}h0");
            if dot.has_failed {
                crosses.push(Point { x, y });
                _ = write!(paths[2], "M{x:.1} {y:.1}m-2.5 -2.5l5 5m0 -5l-5 5");
            }
        }
        paths
    }
}

pub(super) fn all(cx: AppContext, scene: Scene) -> AnyView {
    let traffic = cx.store.traffic;
    let links = distinct(move || traffic.stream.with(|it| links(cx, scene, it.as_ref())));
    let edges =
        distinct(move || traffic.stream.with(|it| edges_of(&cx.store.app.get(), it.as_ref()?)));
    let wire = move |link: &Link| {
        let start = scene.geometry.with(|it| it.way_down(&link.card))?;
        let (node, slot) = scene.placement.place(&link.pod)?;
        scene.placement.layout.with(|it| it.wire(&start, link.track, node, slot))
    };
    let wires = move |is_endpoint: bool| {
        let own = links.get().into_iter().filter(|it| it.has_wire && it.is_endpoint == is_endpoint);
        own.filter_map(|link| wire(&link)).map(|path| path.svg(8.0)).collect::<String>()
    };
    let ways = distinct(move || {
        let (first, onward) = edges.get()?;
        let line = |key: SmolStr| scene.geometry.with(|it| Some(it.route(&key)?.path()));
        let to_target = line(first)?;
        let onward = onward.into_iter().map(|key| key.and_then(line).unwrap_or_default());
        let to_services: Vec<Path> = onward.map(|path| to_target.clone().then(&path)).collect();
        let to_pod = |link: Link| {
            let path = to_services.get(link.route?)?.clone().then(&wire(&link)?);
            Some((link.pod, path))
        };
        let to_pods = links.get().into_iter().filter_map(to_pod).collect();
        Some(Ways { to_target, to_services, to_pods })
    });
    let is_still = dom::prefers_reduced_motion();
    let dots = memo(move || {
        let is_playing = cx.store.playing.get();
        let mut dots = if is_still && is_playing { Vec::new() } else { traffic.dots.get() };
        let is_selected = !is_playing && selected_failure(cx.to()).is_some();
        if let Some(failure) = traffic.failure.get().filter(|_| is_selected) {
            dots.insert(
                0,
                Dot { pod: failure.pod.clone(), route: None, progress: 0.0, has_failed: true },
            );
        }
        ways.with(|ways| ways.as_ref().map(|it| it.draw(&dots))).unwrap_or_default()
    });
    let of = move |kind: usize| move || dots.with(|paths| paths[kind].clone());
    view! {
        <svg class="app-wires" aria-hidden="true">
            <path class="app-wires__stale" d=move || wires(false)/>
            <path class="app-wires__endpoints" d=move || wires(true)/>
        </svg>
        <svg class="app-wires app-wires--requests" aria-hidden="true">
            <path class="app-wires__answers" d=of(0)/>
            <path class="app-wires__failures" d=of(1)/>
            <path class="app-wires__crosses" d=of(2)/>
        </svg>
    }
    .into_any()
}
