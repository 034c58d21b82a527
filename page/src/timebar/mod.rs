//! The time bar: back, play and next, then the scrubber or the steps of a story.

mod marks;
mod menu;
mod preview;
mod scrubber;
mod steps;
mod transport;

use std::time::Duration;

use leptos::prelude::*;

pub use menu::menu_groups;
pub use transport::{PLAY_BUTTON, play_button};

use crate::context::{context, feature_context};
use crate::derived::{distinct, memo};
use crate::text::t;
use orrery_i18n::timebar;
use orrery_ui_model::mode::Steps;
use orrery_view::clock::StepSize;
use orrery_view::timebar::{MarkerKind, Window};

feature_context! {
    TimeBarContext {
        timebar: TimeBarState,
        engine: crate::engine::Engine,
    }
}

#[derive(Clone, Copy, Default)]
pub struct TimeBarState {
    /// The time range that the scrubber shows.
    pub window: RwSignal<Window>,
    /// Whether the user is dragging the scrubber.
    pub scrubbing: RwSignal<bool>,
}

#[component]
pub fn TimeBar() -> impl IntoView {
    let cx: TimeBarContext = context();
    let store = cx.store;
    let start = start_time(cx);
    menu::keep_step_size_offered(cx);
    let by_steps = memo(move || {
        let is_by_steps = store.clock.with(|clock| clock.grain == StepSize::Walkthrough);
        store.mode.get().steps.is_some_and(|steps| steps == Steps::Records || is_by_steps)
    });
    let has_trace = memo(move || store.mode.has_story());
    let track = move || match by_steps.get() {
        true => steps::Steps().into_any(),
        false => view! {
            <scrubber::Scrubber start=start/>
            <transport::SpeedButton/>
            <transport::Clock start=start/>
        }
        .into_any(),
    };
    view! {
        <div
            class="time-bar"
            role="group"
            aria-label=t(&timebar::TIME_BAR)
            data-playing=move || store.playing.get().then_some("")
        >
            <transport::Buttons/>
            {track}
            {move || has_trace.get().then(transport::Skip)}
        </div>
    }
}

/// Returns the time at which the scrubber begins. It leaves out the cluster's boot, until the user
/// goes back there.
fn start_time(cx: TimeBarContext) -> ReadSignal<Duration> {
    let earliest = StoredValue::new(Duration::MAX);
    distinct(move || {
        let clock = cx.store.clock.get();
        if clock.booting {
            earliest.set_value(Duration::MAX);
        } else if clock.seeking_percent.is_none() {
            earliest.set_value(earliest.get_value().min(clock.time));
        }
        let lanes = cx.store.lanes.get();
        let first = lanes.markers.iter().find(|marker| marker.kind <= MarkerKind::Fault);
        first.map_or(clock.time_end, |marker| marker.at).min(earliest.get_value())
    })
}
