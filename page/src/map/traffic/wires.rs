//! The wires of the traffic picture, and the requests on them. Each kind is one SVG path, so a
//! frame sets three attributes however many requests there are.

use std::fmt::Write as _;

use leptos::prelude::*;

use super::Picture;
use crate::derived::memo;
use crate::dom;
use crate::page::Page;
use orrery_view::pod::PodId;
use orrery_view::stage::Point;
use orrery_view::traffic::{BackendView, Dot};

/// The least distance between two failures. Closer ones would smear into a bar.
const CROSS_GAP: f64 = 32.0;

pub fn all(page: Page, picture: Picture) -> AnyView {
    let traffic = page.store.traffic;
    let entry = move |route: usize| picture.layout.with(|it| it.entry(route));
    let wire = move |route: usize, pod: &PodId| {
        picture.place(pod).map(|(node, at)| picture.layout.with(|it| it.wire(route, node, at)))
    };
    let route_of =
        move |pod: &PodId| traffic.stream.with(|it| Some(it.as_ref()?.backend(pod)?.route));
    let in_rules = memo(move || {
        let backends =
            traffic.stream.with(|it| it.as_ref().map(|it| it.backends.clone())).unwrap_or_default();
        let in_rules = backends.into_iter().filter(|it| it.is_in_rules);
        // The wires must not be drawn again for every answer.
        in_rules.map(|it| BackendView { answered: 0, failed: 0, ..it }).collect::<Vec<_>>()
    });
    let wires = move |is_endpoint: bool| {
        let pods = in_rules.get().into_iter().filter(|it| it.is_endpoint == is_endpoint);
        let entries = (0..picture.routes.with(Vec::len).max(1)).filter(|_| is_endpoint).map(entry);
        let paths = pods.filter_map(|it| wire(it.route, &it.pod)).chain(entries);
        paths.map(|path| path.svg(8.0)).collect::<String>()
    };
    let is_still = dom::prefers_reduced_motion();
    let dots = memo(move || {
        let mut paths = [String::new(), String::new(), String::new()];
        let playing = page.store.playing.get();
        let moving = if is_still && playing { Vec::new() } else { traffic.dots.get() };
        let selected =
            traffic.failure.get().filter(|_| !playing && page.selected_failure().is_some());
        let selected = selected.map(|it| Dot {
            pod: it.pod.clone(),
            route: None,
            progress: 0.0,
            has_failed: true,
        });
        let mut crosses: Vec<Point> = Vec::new();
        for dot in selected.into_iter().chain(moving) {
            let along = if dot.has_failed { 1.0 - dot.progress } else { dot.progress };
            let pod_route = dot.pod.as_ref().and_then(route_of);
            // An index beyond the routes leads only to the Service or the Ingress.
            let route = pod_route.or(dot.route).unwrap_or(usize::MAX);
            let path = match pod_route.and_then(|route| wire(route, dot.pod.as_ref()?)) {
                Some(wire) => entry(route).then(&wire),
                None if dot.has_failed => entry(route),
                None => continue,
            };
            let Point { x, y } = path.at(along);
            let is_near = |it: &Point| (it.x - x).abs().max((it.y - y).abs()) < CROSS_GAP;
            if dot.has_failed && crosses.iter().any(is_near) {
                continue;
            }
            _ = write!(paths[usize::from(dot.has_failed)], "M{x:.1} {y:.1}h0");
            if dot.has_failed {
                crosses.push(Point { x, y });
                _ = write!(paths[2], "M{x:.1} {y:.1}m-3 -3l6 6m0 -6l-6 6");
            }
        }
        paths
    });
    let of = move |kind: usize| move || dots.with(|paths| paths[kind].clone());
    view! {
        <svg class="flow__wires" aria-hidden="true">
            <path class="flow__stale" d=move || wires(false)/>
            <path d=move || wires(true)/>
        </svg>
        <svg class="flow__wires flow__wires--requests" aria-hidden="true">
            <path class="flow__answers" d=of(0)/>
            <path class="flow__failures" d=of(1)/>
            <path class="flow__crosses" d=of(2)/>
        </svg>
    }
    .into_any()
}
