//! The player of beats: draws the trails, the travellers and their words over any picture.
//!
//! The engine says which beat runs. The stylesheet moves its traveller, so no frame costs any code.

use leptos::html;
use leptos::prelude::*;

use crate::derived::memo;
use crate::dom;
use orrery_view::beat::BeatKind;
use orrery_view::geometry::Point;
use orrery_view::map::trails::{Drawing, Label, Trail};

/// The distance between the dots of a watch event's trail.
const DOT_GAP: f64 = 6.0;
/// The shapes of the travellers, each drawn about its center.
const SHEET: &str = r#"<path d="M-6-10h8l6 6v12q0 2-2 2h-12q-2 0-2-2v-16q0-2 2-2"/><path class="motion__ink" d="M-4 0h8M-4 4.500h8"/>"#;
const DIAMOND: &str = r#"<path d="M0-10L10 0 0 10-10 0z"/><circle class="motion__ink" r="1.500"/>"#;
const DOT: &str = r#"<circle r="7"/>"#;
const CROSS: &str = r#"<circle r="9"/><path class="motion__ink" d="M-3.500-3.500l7 7m0-7l-7 7"/>"#;
const CHECK: &str = r#"<circle r="9"/><path class="motion__stroke" d="M-4 .500l3 3 5-6.500"/>"#;
const HEART: &str = r#"<path d="M0 9C-6 4-9.500.500-9.500-3.500a5 5 0 0 1 9.500-2 5 5 0 0 1 9.500 2c0 4-3.500 7.500-9.500 12.500z"/>"#;
const KEY: &str = r#"<circle r="11"/><path class="motion__stroke" d="M-7 0a3 3 0 1 0 6 0 3 3 0 1 0-6 0M-1 0h8v3M3.500 0v2.500"/>"#;

/// Renders a drawing in a layer that fills its parent.
pub fn layer(drawing: Signal<Drawing>, layer: NodeRef<html::Div>) -> AnyView {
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
            "--time:{}ms;--delay:{}ms;--length:{:.0}px;--lead:{:.0}px;--way:path('{}');--dots:{dots}0 9999",
            it.millis.unwrap_or(0),
            it.delay,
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

/// A message that travels in real time, and so leaves no trail.
pub struct Flight {
    pub kind: BeatKind,
    pub from: Point,
    pub to: Point,
    /// The time that it takes, and how much of that has passed.
    pub millis: f64,
    pub elapsed: f64,
    pub is_lost: bool,
    pub name: String,
}

/// Renders a traveller that can be pressed.
pub fn flight(flight: Flight, on_click: Box<dyn Fn()>) -> AnyView {
    let Flight { kind, from, to, millis, elapsed, is_lost, name } = flight;
    let style = format!(
        "--time:{millis:.0}ms;--delay:-{elapsed:.0}ms;--from:{:.0}px,{:.0}px;--to:{:.0}px,{:.0}px",
        from.x, from.y, to.x, to.y
    );
    let tone = if is_lost { BeatKind::Refused } else { kind };
    view! {
        <button
            type="button"
            class=format!("motion__traveller motion__flight motion__label--{}", tone.slug())
            style=style
            tabindex="-1"
            aria-label=name
            on:click=move |_| on_click()
        >
            {figure(shape(kind))}
        </button>
    }
    .into_any()
}

const fn shape(kind: BeatKind) -> &'static str {
    match kind {
        BeatKind::Write | BeatKind::Refused | BeatKind::Stuck | BeatKind::Entry => SHEET,
        BeatKind::Ballot | BeatKind::Confirm | BeatKind::Commit => CHECK,
        BeatKind::Heartbeat => HEART,
        BeatKind::Lease => KEY,
        BeatKind::Watch | BeatKind::Missed => DIAMOND,
        _ => DOT,
    }
}

fn figure(shape: &'static str) -> AnyView {
    view! { <svg class="motion__figure" viewBox="-11 -11 22 22" inner_html=shape></svg> }.into_any()
}

/// Renders a traveller's shape for a legend.
pub fn key(kind: BeatKind) -> AnyView {
    view! { <span class=format!("motion__key motion__label--{}", kind.slug())>{figure(shape(kind))}</span> }.into_any()
}

fn label(Label { kind, text, number, is_key, is_pill, center }: Label) -> AnyView {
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
