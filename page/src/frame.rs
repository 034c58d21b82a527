//! The frame loop: accumulates elapsed time and simulates it in whole slices within a per-frame
//! budget.
//!
//! Models ruffle's `Player::tick`. Frames run only while there is work; an idle page uses no CPU
//! time.

use leptos::prelude::*;

use orrery_protocol::host::Slice;
use orrery_protocol::pace::Pace;
use std::time::Duration;

use super::dom;
use super::store::set_if_changed;
use crate::context::feature_context;

feature_context! {
    FrameContext {
        engine: crate::engine::Engine,
    }
}

/// How long an open request waits for an animation frame. A browser gives none to an embed that is
/// out of view.
const FRAME_TIMEOUT: Duration = Duration::from_millis(50);

/// The state of the frame loop.
#[derive(Default)]
pub struct Frame {
    pace: Pace,
    /// The start time of the last frame; `None` if the loop was idle.
    last_ms: Option<f64>,
    animation_frame: Option<AnimationFrameRequestHandle>,
    timeout: Option<TimeoutHandle>,
}

/// Schedules a frame unless one is already scheduled.
pub fn wake(cx: FrameContext) {
    cx.engine.frame.try_update_value(|state| {
        if state.animation_frame.is_none() {
            let run = move || tick(cx, false);
            state.animation_frame = request_animation_frame_with_handle(run).ok();
        }
        if state.timeout.is_none() && cx.engine.open_requests.get_value() > 0 {
            let run = move || tick(cx, true);
            state.timeout = set_timeout_with_handle(run, FRAME_TIMEOUT).ok();
        }
    });
}

fn has_time(start_ms: f64, budget: Duration) -> bool {
    dom::now_ms() - start_ms < budget.as_secs_f64() * 1000.0
}

fn tick(cx: FrameContext, is_unseen: bool) {
    let start = dom::now_ms();
    let Some(mut state) = cx.engine.frame.try_update_value(std::mem::take) else {
        return;
    };
    state.animation_frame.take().inspect(AnimationFrameRequestHandle::cancel);
    state.timeout.take().inspect(TimeoutHandle::clear);
    let elapsed_ms = state.last_ms.map_or(0.0, |last| (start - last).max(0.0));
    let elapsed = Duration::from_micros((elapsed_ms * 1000.0) as u64);
    let speed = cx.engine.with_host(|host| host.speed());
    if is_unseen || cx.engine.is_catching_up() {
        state.pace.begin_long(elapsed, speed);
    } else {
        state.pace.begin(elapsed, speed);
        if cx.store.is_large.get_untracked() {
            state.pace.hurry(speed);
        }
    }
    let has_time = |pace: &Pace, slice: Slice| has_time(start, pace.share(slice.is_loading));
    let busy = cx.engine.with_host(|host| state.pace.run(host, &has_time)).has_more_work();
    let is_playing = cx.engine.with_host(|host| host.speed()).is_some();
    let keep_running = busy || is_playing && !untrack(|| crate::stress::holds_cluster(cx.to()));
    state.last_ms = keep_running.then_some(start);
    let reached = speed.and_then(|speed| state.pace.shortfall(speed));
    set_if_changed(cx.engine.actual_speed, reached);
    cx.engine.frame.set_value(state);
    cx.drain();
    if keep_running || cx.engine.waits_for_worker() {
        wake(cx);
    }
}
