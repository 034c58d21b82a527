//! The timeline's lanes: Raft terms, writes, scheduling decisions, ready pods and user actions on
//! one axis. During a walkthrough its steps replace the terms and define the axis. Steady traffic
//! replaces the writes and the decisions.

use std::sync::Arc;
use std::time::Duration;

use leptos::html;
use leptos::prelude::*;

use crate::derived::{distinct, memo};
use crate::dom;
use crate::page::{Centre, Page, page};
use crate::text::{Message, label, t};
use crate::traffic::FailureSteps;
use crate::walkthrough::now;
use crate::widgets::IconButton;
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::StepSize;
use orrery_view::focus::Part;
use orrery_view::lanes::{AxisTick, BandShape, LanesView, MarkerKind, MarkerShape, Scale, Window};
use orrery_view::walkthrough::Step;

use super::scrubber::Scrubber;

/// The height of a lane.
pub const LANE_PX: f64 = 18.0;
/// The distance below which markers are merged. It exceeds the width of the widest marker.
const MARKER_GAP_PX: f64 = 22.0;

/// The context shared by all lanes.
#[derive(Clone, Copy)]
pub struct LaneContext {
    /// The history.
    pub lanes: RwSignal<Arc<LanesView>>,
    /// The mapping from time to pixels.
    pub scale: Memo<Scale>,
    /// The playhead's position in pixels.
    pub head: Memo<f64>,
}

/// The right half of the time bar.
#[component]
pub fn Lanes() -> impl IntoView {
    let page = page();
    let node: NodeRef<html::Div> = NodeRef::new();
    let width = RwSignal::new(900.0);
    Effect::new(move || {
        if let Some(element) = node.get() {
            dom::on_resize(&element, move |w, _| width.set(w));
        }
    });
    let (lanes, by_steps) = (page.store.lanes, page.store.by_steps);
    let steps = memo(move || by_steps.get().then(|| step_times(page)));
    let scale = memo(move || {
        let extent = lanes.with(|lanes| lanes.extent());
        match steps.get() {
            Some(steps) => Scale::of_steps(&steps, extent, width.get()),
            None => Scale::new(page.window.get(), extent, width.get()),
        }
    });
    let now = now(page);
    let head = memo(move || {
        let (scale, time) = (scale.get(), page.store.clock.with(|clock| clock.time));
        match by_steps.get().then(|| now.get()).flatten() {
            Some(step) => scale.x_at_step(step, time),
            None => scale.x(time),
        }
    });
    Effect::new(move || {
        // Scroll the window to keep the playhead in view.
        let now = page.store.clock.with(|clock| clock.time);
        let extent = lanes.with_untracked(|lanes| lanes.extent());
        let window = page.window.get_untracked();
        let followed = window.following(now, extent);
        if followed != window {
            page.window.set(followed);
        }
    });
    let context = LaneContext { lanes, scale, head };
    provide_context(context);
    let is_sandbox = move || page.centre.get() == Centre::Raft;
    let has_requests =
        memo(move || !is_sandbox() && lanes.with(|it| !it.requests.counts.is_empty()));
    let is_traffic = move || {
        has_requests.get() && (page.store.traffic.is_on.get() || page.selected_failure().is_some())
    };
    let hides_control_plane =
        move || !is_sandbox() && page.store.focus.with(|it| !it.shows(Part::ControlPlane));
    let name = |text: Message| view! { <span class="lanes__name">{t(text)}</span> };
    view! {
        <div
            class="lanes"
            class:lanes--requests=has_requests
            class:lanes--traffic=is_traffic
            class:lanes--workers=hides_control_plane
        >
            <div class="lanes__names" aria-hidden="true">
                {move || lane_names(by_steps.get(), is_sandbox(), has_requests.get()).map(name)}
            </div>
            <div class="lanes__field" node_ref=node>
                {move || match by_steps.get() {
                    true => view! { <super::Steps/> }.into_any(),
                    false => view! { <Terms/> }.into_any(),
                }}
                {move || match (has_requests.get(), is_sandbox()) {
                    (true, _) => view! { <super::requests::RequestLanes/><ReadyLane/> }.into_any(),
                    (_, true) => SandboxLanes().into_any(),
                    _ => ClusterLanes().into_any(),
                }}
                <Markers/>
                <Axis/>
                <PreviousBranch/>
                <Scrubber/>
            </div>
            <ZoomButtons/>
            <Show when=move || has_requests.get()><FailureSteps/></Show>
        </div>
    }
}

fn lane_names(by_steps: bool, is_sandbox: bool, has_requests: bool) -> [Message; 5] {
    let first = if by_steps { Lang::lane_steps } else { Lang::lane_term };
    let [second, third, fourth]: [Message; 3] = match (is_sandbox, has_requests) {
        (true, _) => [Lang::lane_writes, Lang::lane_elections, Lang::lane_upheavals],
        (_, true) => [Lang::lane_requests, Lang::lane_failures, Lang::lane_ready],
        _ => [Lang::lane_writes, Lang::lane_scheduler, Lang::lane_ready],
    };
    [first, second, third, fourth, Lang::lane_events]
}

/// Returns the time of each walkthrough step. A step that rewinds to branch off gets the previous
/// step's time, so times never decrease.
fn step_times(page: Page) -> Vec<Duration> {
    page.store.inspector.with(|view| {
        let story = view.as_ref().and_then(|view| view.walkthrough.as_ref());
        let mut last = Duration::ZERO;
        let mut instant = |step: &Step| {
            last = last.max(step.at);
            last
        };
        story.map(|story| story.steps.iter().map(&mut instant).collect()).unwrap_or_default()
    })
}

/// The lanes for a cluster: writes, scheduling decisions and ready pods.
#[component]
fn ClusterLanes() -> impl IntoView {
    view! {
        <TicksLane select=|lanes| lanes.writes.clone() class="lanes__ticks lanes__ticks--writes"/>
        <TicksLane select=|lanes| lanes.decisions.clone() class="lanes__ticks lanes__ticks--decisions"/>
        <ReadyLane/>
    }
}

/// The lanes for the Raft sandbox: writes, elections, and member exits and snapshot installs.
#[component]
fn SandboxLanes() -> impl IntoView {
    view! {
        <TicksLane select=|lanes| lanes.writes.clone() class="lanes__ticks lanes__ticks--writes"/>
        <TicksLane select=|lanes| lanes.elections.clone() class="lanes__ticks lanes__ticks--elections"/>
        <TicksLane select=|lanes| lanes.upheavals.clone() class="lanes__ticks lanes__ticks--upheavals"/>
    }
}

fn lane_context() -> LaneContext {
    expect_context()
}

/// The bands of Raft terms.
#[component]
fn Terms() -> impl IntoView {
    let page = page();
    let LaneContext { lanes, scale, .. } = lane_context();
    let bands = memo(move || lanes.with(|l| scale.get().bands(&l.terms, l.end)));
    // The band of a new term may be too narrow for its label, and an old one must not pass for it.
    let current = distinct(move || {
        let now = page.store.clock.with(|clock| clock.time);
        lanes.with(|l| {
            l.terms.iter().rfind(|it| it.from <= now).map(|it| (it.term, it.leader.is_some()))
        })
    });
    let band = move |band: BandShape| {
        let style = format!("left:{:.1}px;width:{:.1}px", band.x, band.width);
        let class = match &band.leader {
            Some(_) => format!("lanes__band lanes__band--{}", band.term % 4),
            None => "lanes__band lanes__band--none".to_string(),
        };
        let text = {
            let lang = page.lang.get();
            let is_past = current
                .get()
                .is_some_and(|(term, leads)| band.term < term || band.term == term && !leads);
            let text = match &band.leader {
                Some(leader) if is_past => lang.past_term_of(band.term, leader),
                Some(leader) => lang.term_of(band.term, leader),
                None => lang.electing().to_string(),
            };
            let fits = band.width > text.chars().count() as f64 * 6.5 + 12.0;
            fits.then_some(text)
        };
        view! { <span class=class style=style>{text}</span> }
    };
    view! {
        <div class="lanes__lane" style=format!("height:{LANE_PX}px")>
            {move || bands.get().into_iter().map(band).collect::<Vec<_>>()}
        </div>
    }
}

/// A lane of tick marks.
#[component]
fn TicksLane(
    /// Selects the times to mark.
    select: fn(&LanesView) -> Vec<Duration>,
    /// The CSS class of the path.
    class: &'static str,
) -> impl IntoView {
    let LaneContext { lanes, scale, .. } = lane_context();
    let d = memo(move || {
        let times = lanes.with(|lanes| select(lanes));
        scale.get().ticks_path(&times, LANE_PX - 2.0)
    });
    view! {
        <svg class="lanes__lane" style=format!("height:{LANE_PX}px") aria-hidden="true">
            <path class=class d=d/>
        </svg>
    }
}

/// The lane of ready and desired pod counts.
#[component]
fn ReadyLane() -> impl IntoView {
    let LaneContext { lanes, scale, .. } = lane_context();
    let paths = memo(move || lanes.with(|l| scale.get().ready_paths(&l.ready, l.end, LANE_PX)));
    view! {
        <svg class="lanes__lane" style=format!("height:{LANE_PX}px") aria-hidden="true">
            <path class="lanes__wanted" d=move || paths.with(|paths| paths.1.clone())/>
            <path class="lanes__ready" d=move || paths.with(|paths| paths.0.clone())/>
        </svg>
    }
}

/// Markers for user actions and other key events. Adding one shifts all the others, so they are
/// rendered as a single HTML string.
#[component]
fn Markers() -> impl IntoView {
    let LaneContext { lanes, scale, .. } = lane_context();
    let mark = |lanes: &LanesView, shape: &MarkerShape| {
        let kind = lanes.markers.get(shape.index).map_or(MarkerKind::Command, |marker| marker.kind);
        let count = match shape.count {
            1 => String::new(),
            100.. => "99+".to_string(),
            count => count.to_string(),
        };
        let (kind, x) = (kind.slug(), shape.x);
        format!(
            "<span class=\"lanes__marker lanes__marker--{kind}\" style=\"left:{x:.1}px\">{count}</span>"
        )
    };
    let marks = memo(move || {
        lanes.with(|lanes| {
            let shapes = scale.get().markers(&lanes.markers, MARKER_GAP_PX);
            shapes.iter().map(|shape| mark(lanes, shape)).collect::<String>()
        })
    });
    view! {
        <div
            class="lanes__lane lanes__lane--markers"
            style=format!("height:{LANE_PX}px")
            inner_html=move || marks.get()
        ></div>
    }
}

#[component]
fn Axis() -> impl IntoView {
    let LaneContext { scale, .. } = lane_context();
    let by_steps = page().store.by_steps;
    let tick = move |width: f64, AxisTick { x, label }: AxisTick| {
        let edge = if by_steps.get() {
            // Place the label next to the playhead.
            " lanes__tick--step"
        } else if x < 16.0 {
            " lanes__tick--first"
        } else if x > width - 24.0 {
            " lanes__tick--last"
        } else {
            ""
        };
        format!("<span class=\"lanes__tick{edge}\" style=\"left:{x:.1}px\">{label}</span>")
    };
    let ticks = memo(move || {
        let scale = scale.get();
        scale.axis(84.0).into_iter().map(|it| tick(scale.width, it)).collect::<String>()
    });
    view! { <div class="lanes__axis" aria-hidden="true" inner_html=move || ticks.get()></div> }
}

/// The time range of the previous branch after the point where this one forked.
#[component]
fn PreviousBranch() -> impl IntoView {
    let LaneContext { lanes, scale, .. } = lane_context();
    let style = move || {
        let (from, to) = lanes.with(|lanes| lanes.ghost)?;
        let scale = scale.get();
        let (left, right) = (scale.x(from).max(0.0), scale.x(to).min(scale.width));
        (right > left).then(|| format!("left:{left:.1}px;width:{:.1}px", right - left))
    };
    view! {
        {move || style().map(|style| view! {
            <div class="lanes__ghost" style=style><span>{t(Lang::old_future)}</span></div>
        })}
    }
}

#[component]
fn ZoomButtons() -> impl IntoView {
    let page = page();
    let zoom = move |zoom_in: bool| {
        let extent = page.store.lanes.with_untracked(|lanes| lanes.extent());
        let now = page.store.clock.with_untracked(|clock| clock.time);
        page.window.update(|window| *window = window.zoomed(zoom_in, now, extent));
    };
    let shows_all = Signal::derive(move || page.window.get() == Window::All);
    let (by_steps, has_walkthrough) =
        (page.store.by_steps, distinct(move || page.store.has_walkthrough()));
    let set_step_size = move |step_size| page.send(Intent::SetGrain(step_size));
    view! {
        <div class="lanes__zoom">
            <Show when=move || !by_steps.get()>
                <IconButton icon="zoom-in" key="W" class="icon-button--small"
                    label=label(Lang::zoom_in) on_click=move |_| zoom(true)/>
                <IconButton icon="zoom-out" key="S" class="icon-button--small"
                    label=label(Lang::zoom_out) disabled=shows_all on_click=move |_| zoom(false)/>
                <IconButton icon="fit" class="icon-button--small" label=label(Lang::zoom_fit)
                    disabled=shows_all on_click=move |_| page.window.set(Window::All)/>
            </Show>
            {move || match (by_steps.get(), has_walkthrough.get()) {
                (true, _) => Some(view! {
                    <IconButton icon="fit" class="icon-button--small" label=label(Lang::scale_by_time)
                        on_click=move |_| set_step_size(StepSize::default())/>
                }),
                (false, true) => Some(view! {
                    <IconButton icon="steps" class="icon-button--small" label=label(Lang::scale_by_step)
                        on_click=move |_| set_step_size(StepSize::Walkthrough)/>
                }),
                (false, false) => None,
            }}
        </div>
    }
}
