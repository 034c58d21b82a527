//! The frame loop: accumulates elapsed time and simulates it in whole slices within a per-frame
//! budget.
//!
//! Models ruffle's `Player::tick`. Frames run only while there is work; an idle page uses no CPU
//! time.

use leptos::prelude::*;

use orrery_protocol::host::{Host, Slice};
use orrery_protocol::pace::Pace;
use std::time::Duration;

use super::dom;
use super::page::Page;

/// The state of the frame loop.
#[derive(Default)]
pub struct Frame {
    pace: Pace,
    /// The start time of the last frame; `None` if the loop was idle.
    last_ms: Option<f64>,
    scheduled: bool,
}

/// Schedules a frame unless one is already scheduled.
pub fn wake(page: Page, frame: StoredValue<Frame, LocalStorage>) {
    let scheduled = frame.try_update_value(|frame| std::mem::replace(&mut frame.scheduled, true));
    if scheduled == Some(false) {
        request_animation_frame(move || tick(page, frame));
    }
}

/// Boots the cluster of `engine` for as long as one frame would, before the page is connected.
pub fn begin_boot(engine: &mut dyn Host) {
    let start = dom::now_ms();
    Pace::default().run(engine, &|pace, _| has_time(start, pace.share(true)));
}

fn has_time(start_ms: f64, budget: Duration) -> bool {
    dom::now_ms() - start_ms < budget.as_secs_f64() * 1000.0
}

fn tick(page: Page, frame: StoredValue<Frame, LocalStorage>) {
    let start = dom::now_ms();
    let Some(mut state) = frame.try_update_value(std::mem::take) else {
        return;
    };
    state.scheduled = false;
    let elapsed_ms = state.last_ms.map_or(0.0, |last| (start - last).max(0.0));
    let elapsed = Duration::from_micros((elapsed_ms * 1000.0) as u64);
    let speed = page.with_host(|host| host.speed());
    state.pace.begin(elapsed, speed);
    if page.store.is_large.get_untracked() {
        state.pace.hurry(speed);
    }
    let has_time = |pace: &Pace, slice: Slice| has_time(start, pace.share(slice.is_loading));
    let busy = page.with_host(|host| state.pace.run(host, &has_time)).has_more_work();
    let keep_running = busy || page.with_host(|host| host.speed()).is_some();
    state.last_ms = keep_running.then_some(start);
    let reached = speed.and_then(|speed| state.pace.shortfall(speed));
    if page.actual_speed.get_untracked() != reached {
        page.actual_speed.set(reached);
    }
    frame.set_value(state);
    page.drain();
    if keep_running || page.waits_for_worker() {
        wake(page, frame);
    }
}
