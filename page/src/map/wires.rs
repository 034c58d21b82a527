//! The map's wires: a hairline when idle, accented while carrying a message, dotted when cut.

use leptos::prelude::*;

use crate::derived::memo;
use crate::icons::Icon;
use crate::page::page;
use crate::store::Slot;
use crate::text::t;
use orrery_i18n::Lang;
use orrery_view::flight::{Flight, FlightKind};
use orrery_view::picture::Cut;
use orrery_view::stage::layout::{StageLayout, WorkerForm};
use orrery_view::stage::path::Path;
use orrery_view::stage::route;
use orrery_view::subject::Part;

use super::scene::{Scene, scene};

/// The corner radius of wires, in pixels.
const RADIUS: f64 = 7.0;

/// The wires between hosts, drawn behind the cards.
#[component]
pub fn Wires() -> impl IntoView {
    let page = page();
    let scene = scene();
    let rest = memo(move || scene.layout.with(idle_wires));
    let view_box = move || scene.layout.with(|l| format!("0 0 {} {}", l.width, l.height));
    view! {
        <svg class="wires" viewBox=view_box aria-hidden="true">
            <path class="wires__rest" d=rest/>
            <For
                each=move || page.store.flights.all().into_iter().enumerate()
                key=|(number, _)| *number
                children=move |(_, slot)| view! { <ActiveWire message=slot inner=false/> }
            />
            {move || page.store.cuts.get().into_iter().map(|cut| {
                let d = cut_path(scene, &cut).map(|path| path.svg(RADIUS));
                view! { <path class="wires__cut" d=d/> }
            }).collect_view()}
        </svg>
        {move || {
            let cuts = page.store.cuts.get().into_iter();
            let cuts = cuts.filter(|cut| cut_path(scene, cut).is_some());
            cuts.map(|cut| view! { <CutMark cut=cut/> }).collect_view()
        }}
    }
}

/// The wires within masters, drawn in front of the cards.
#[component]
pub fn InnerWires() -> impl IntoView {
    let page = page();
    let scene = scene();
    let rest = memo(move || scene.layout.with(idle_inner_wires));
    let view_box = move || scene.layout.with(|l| format!("0 0 {} {}", l.width, l.height));
    view! {
        <svg class="wires wires--inner" viewBox=view_box aria-hidden="true">
            <path class="wires__rest" d=rest/>
            <For
                each=move || page.store.flights.all().into_iter().enumerate()
                key=|(number, _)| *number
                children=move |(_, slot)| view! { <ActiveWire message=slot inner=true/> }
            />
        </svg>
    }
}

/// The highlighted wire of the message in a slot.
#[component]
fn ActiveWire(
    message: Slot,
    /// Whether this is the front layer, which draws only messages that stay within one card.
    inner: bool,
) -> impl IntoView {
    let scene = scene();
    let Slot { flight, in_use, .. } = message;
    // The message's progress changes every frame, but its route does not.
    let link = memo(move || {
        let link =
            |flight: &Flight| (flight.from.clone(), flight.to.clone(), flight.kind, flight.lost);
        in_use.get().then(|| flight.with(link))
    });
    let d = memo(move || {
        let (from, to, ..) = link.get()?;
        let (a, b) = (scene.anchor(&from)?, scene.anchor(&to)?);
        let same = matches!(
            (a, b),
            (route::RouteEnd::Master(a, _), route::RouteEnd::Master(b, _)) if a == b
        );
        let path = (same == inner).then(|| scene.route(&from, &to)).flatten()?;
        Some(path.svg(RADIUS))
    });
    let class = move || match link.get() {
        Some((.., true)) => "wires__active wires__active--lost",
        Some((.., FlightKind::Vote, _)) => "wires__active wires__active--vote",
        Some(_) => "wires__active",
        None => "",
    };
    view! { <path class=class d=move || d.get()/> }
}

/// The cross on a cut link.
#[component]
fn CutMark(cut: Cut) -> impl IntoView {
    let page = page();
    let scene = scene();
    let named = cut.clone();
    let style = move || {
        let at = cut_path(scene, &cut)?.at(0.5);
        Some(format!("left:{:.1}px;top:{:.1}px", at.x, at.y))
    };
    let tip = move || format!("{} – {}: {}", named.a, named.b, page.lang.get().cut());
    view! {
        <span class="cut-mark" style=style data-tip=tip>
            <Icon name="cut"/>
            <span class="unseen">{t(Lang::cut)}</span>
        </span>
    }
}

fn cut_path(scene: Scene, cut: &Cut) -> Option<Path> {
    let masters = scene.master(&cut.a).is_some() && scene.master(&cut.b).is_some();
    let from = scene.host_anchor(&cut.a, masters)?;
    let to = scene.host_anchor(&cut.b, masters)?;
    scene.layout.with(|layout| route::route(layout, from, to))
}

fn idle_wires(layout: &StageLayout) -> String {
    let mut out = String::new();
    let mut add = |path: &Path| out.push_str(&path.svg(RADIUS));
    let masters = layout.masters.len();
    for index in 0..masters {
        add(&route::master_wire(layout, index));
        if index + 1 < masters {
            add(&route::raft(layout, index, index + 1));
        }
    }
    let workers = match layout.worker_form {
        // Wires to later rows run between the cards above them, so they are drawn only while in
        // use.
        WorkerForm::Card => layout.workers.len().min(layout.columns),
        WorkerForm::Cell | WorkerForm::Square => layout.workers.len().min(1),
    };
    for index in 0..workers {
        add(&route::worker_wire(layout, index));
    }
    if let Some(path) = route::route(layout, route::RouteEnd::Terminal, route::RouteEnd::Balancer) {
        add(&path);
    }
    out
}

fn idle_inner_wires(layout: &StageLayout) -> String {
    let mut out = String::new();
    for index in 0..layout.masters.len() {
        for part in [Part::Etcd, Part::Scheduler, Part::Controllers] {
            if let Some(path) = route::local(layout, index, Part::Apiserver, part) {
                out.push_str(&path.svg(4.0));
            }
        }
        if let Some(path) = route::master_stem(layout, index) {
            out.push_str(&path.svg(0.0));
        }
    }
    out
}
