//! Plays a motion's queue of beats, each once, at a pace that does not depend on the cluster's.

use std::sync::Arc;

use leptos::prelude::*;

use orrery_view::beat::Motion;

#[derive(Clone, Copy, Default)]
pub struct MotionQueue(StoredValue<State>);

#[derive(Default)]
struct State {
    /// What the engine has sent last.
    motion: Arc<Motion>,
    /// The index of the next beat to play.
    next: usize,
    /// The timer of the beat that runs.
    timer: Option<TimeoutHandle>,
}

impl MotionQueue {
    /// Draws a motion in `shown`. A queue that has only grown plays on where it was.
    pub(super) fn show(self, motion: Arc<Motion>, shown: RwSignal<Arc<Motion>>) {
        let first = |it: &Motion| it.queue.first().map(|beat| beat.record);
        let mut state = self.0.write_value();
        if first(&state.motion) != first(&motion) {
            state.next = 0;
            state.timer.take().iter().for_each(TimeoutHandle::clear);
        }
        state.motion = motion;
        let is_idle = state.timer.is_none();
        drop(state);
        if is_idle {
            self.play_next(shown);
        }
    }

    fn play_next(self, shown: RwSignal<Arc<Motion>>) {
        let Some(mut state) = self.0.try_write_value() else { return };
        let playing = state.motion.playing(state.next);
        let playing = playing.filter(|_| !crate::dom::prefers_reduced_motion());
        let beat = playing.as_ref().and_then(|it| it.running.as_ref());
        state.next += usize::from(beat.is_some());
        state.timer = beat.and_then(|it| {
            set_timeout_with_handle(move || self.play_next(shown), it.duration()).ok()
        });
        let motion = playing.map_or_else(|| state.motion.clone(), Arc::new);
        drop(state);
        shown.set(motion);
    }
}
