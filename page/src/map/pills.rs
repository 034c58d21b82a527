//! The labels ("pills") of in-flight messages, positioned along their wires.

use std::collections::BTreeMap;

use leptos::prelude::*;

use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Page, page};
use crate::store::Slot;
use orrery_view::flight::{Flight, FlightKind};
use orrery_view::stage::Point;
use orrery_view::stage::path::Path;
use orrery_view::stage::pills::{Heading, Pill, arrange, pill_width};
use orrery_view::subject::{MessageId, Subject};

use super::scene::{Scene, scene};

/// The duration of a label's glide to its position after a step.
const GLIDE_MS: f64 = 320.0;

/// The position and direction of each message's label.
type Positions = BTreeMap<MessageId, (Point, Heading)>;

/// The position of one message's label.
#[derive(Clone, Copy, PartialEq)]
struct LabelPosition {
    id: MessageId,
    at: Point,
    heading: Heading,
    /// Whether a CSS transition smooths the move, since positions arrive only a few times per
    /// flight.
    glides: bool,
}

/// The labels of all in-flight messages.
#[component]
pub fn Pills() -> impl IntoView {
    let page = page();
    let scene = scene();
    let shown = RwSignal::new(BTreeMap::<MessageId, f64>::new());
    glide(shown);
    let positions = memo(move || {
        let flights = page.store.flights.flights();
        shown.with(|shown| layout_labels(scene, &flights, shown))
    });
    view! {
        <For
            each=move || page.store.flights.all().into_iter().enumerate()
            key=|(number, _)| *number
            children=move |(_, slot)| view! { <PillView message=slot positions=positions/> }
        />
    }
}

fn layout_labels(scene: Scene, flights: &[Flight], shown: &BTreeMap<MessageId, f64>) -> Positions {
    let mut headings = BTreeMap::new();
    let mut pills = Vec::with_capacity(flights.len());
    for flight in flights {
        let Some(path) = scene.route(&flight.from, &flight.to) else {
            continue;
        };
        let fraction = shown.get(&flight.id).copied().unwrap_or(flight.fraction);
        headings.insert(flight.id, heading(&path, fraction));
        pills.push(Pill { id: flight.id, at: path.at(fraction), width: pill_width(&flight.label) });
    }
    (scene.layout.with(|layout| arrange(pills, layout)).into_iter())
        .map(|pill| (pill.id, (pill.at, headings[&pill.id])))
        .collect()
}

fn heading(path: &Path, fraction: f64) -> Heading {
    Heading::along(path, fraction)
}

/// Animates labels to their positions after a step. During playback they track the messages
/// directly.
fn glide(shown: RwSignal<BTreeMap<MessageId, f64>>) {
    let page = page();
    let running = StoredValue::new(false);
    Effect::new(move || {
        if page.store.playing.get() || dom::prefers_reduced_motion() {
            if shown.with_untracked(|shown| !shown.is_empty()) {
                shown.update(BTreeMap::clear);
            }
            return;
        }
        page.store.flights.flights();
        if !running.get_value() {
            running.set_value(true);
            glide_frame(page, shown, running, dom::now_ms());
        }
    });
}

fn glide_frame(
    page: Page,
    shown: RwSignal<BTreeMap<MessageId, f64>>,
    running: StoredValue<bool>,
    before_ms: f64,
) {
    request_animation_frame(move || {
        // The signal is disposed if the user has switched to another view.
        let Some(before) = shown.try_get_untracked() else { return };
        let now = dom::now_ms();
        let share = ((now - before_ms) / GLIDE_MS).clamp(0.0, 1.0);
        let mut moving = false;
        let mut next = BTreeMap::new();
        for Flight { id, fraction: target, .. } in untrack(|| page.store.flights.flights()) {
            let start = before.get(&id).copied().unwrap_or(0.0);
            // Each frame covers a fraction of the remaining distance, which eases out.
            let at = start + (target - start) * (share * 3.0).min(1.0);
            let arrived = (target - at).abs() < 0.004;
            moving |= !arrived;
            next.insert(id, if arrived { target } else { at });
        }
        shown.set(next);
        if moving {
            glide_frame(page, shown, running, now);
        } else {
            running.set_value(false);
        }
    });
}

impl LabelPosition {
    fn style(self) -> String {
        let transition = if self.glides { "" } else { ";transition:none" };
        format!("transform:translate({:.1}px,{:.1}px){transition}", self.at.x, self.at.y)
    }
}

/// Returns a memo of a label's position. Once the message has arrived (`position` is `None`), the
/// label stays put until its slot is reused.
fn label_position(
    position: Memo<Option<(Point, Heading)>>,
    id: impl Fn() -> MessageId + Send + Sync + 'static,
) -> Memo<Option<LabelPosition>> {
    let playing = page().store.playing;
    Memo::new(move |before: Option<&Option<LabelPosition>>| {
        let before = before.copied().flatten();
        let Some((at, heading)) = position.get() else { return before };
        let id = id();
        let same_message = before.is_some_and(|before| before.id == id);
        Some(LabelPosition { id, at, heading, glides: same_message && playing.get() })
    })
}

/// The label of the message in a slot.
#[component]
fn PillView(message: Slot, positions: Memo<Positions>) -> impl IntoView {
    let page = page();
    let flight = message.flight;
    let id = {
        let flight = flight.clone();
        move || flight.with(|flight| flight.id)
    };
    let position = {
        let id = id.clone();
        memo(move || {
            let id = id();
            positions.with(|positions| positions.get(&id).copied())
        })
    };
    let placed = label_position(position, id.clone());
    let style = move || placed.get().map(LabelPosition::style);
    let angle = memo(move || placed.get().map_or(0, |current| current.heading.degrees()));
    let label = {
        let flight = flight.clone();
        let lang = page.lang;
        memo(move || {
            flight.with(|flight| match flight.kind {
                FlightKind::Raft | FlightKind::Vote if !flight.label.contains('+') => {
                    lang.get().raft_label(&flight.label).into()
                }
                _ => flight.label.clone(),
            })
        })
    };
    let class = {
        let flight = flight.clone();
        let variant = memo(move || flight.with(|flight| (flight.kind, flight.lost)));
        let hidden = memo(move || position.get().is_none());
        move || {
            let (kind, lost) = variant.get();
            let kind = match kind {
                FlightKind::Raft => " pill--raft",
                FlightKind::Vote => " pill--vote",
                FlightKind::Request => "",
                FlightKind::Response => " pill--response",
            };
            let lost = if lost { " pill--lost" } else { "" };
            let hidden = if hidden.get() { " pill--hidden" } else { "" };
            ["pill", kind, lost, hidden].concat()
        }
    };
    let name = memo(move || {
        let label = label.get();
        flight.with(|flight| format!("{label}: {} → {}", flight.from.label(), flight.to.label()))
    });
    view! {
        <div class="carrier" style=style>
            <button
                type="button"
                class=class
                tabindex="-1"
                aria-label=move || name.get()
                data-tip=move || name.get()
                on:click=move |_| page.select(Subject::Message(untrack(&id)))
            >
                <span class="pill__label">{move || label.get().to_string()}</span>
                <span class="pill__arrow" style=move || format!("rotate:{}deg", angle.get())>
                    <Icon name="right"/>
                </span>
            </button>
        </div>
    }
}
