//! Spreads the redrawing of zones over frames, since all of them change at once during playback.

use std::collections::VecDeque;

use leptos::prelude::*;

/// The number of cells after which a frame draws no further zone.
const CELLS_PER_FRAME: usize = 1000;

/// The zones that wait for a frame: the trigger that redraws each, and its number of cells.
#[derive(Clone, Copy)]
pub struct RedrawQueue(StoredValue<VecDeque<(Trigger, usize)>>);

impl RedrawQueue {
    pub fn new() -> Self {
        Self(StoredValue::default())
    }

    /// Notifies `redraw` in a later frame.
    pub fn push(self, redraw: Trigger, cells: usize) {
        self.0.update_value(|queue| {
            if queue.is_empty() {
                request_animation_frame(move || self.run_frame());
            }
            queue.push_back((redraw, cells));
        });
    }

    fn run_frame(self) {
        self.0.update_value(|queue| {
            let mut drawn = 0;
            while let Some((redraw, cells)) = queue.pop_front_if(|_| drawn < CELLS_PER_FRAME) {
                redraw.notify();
                drawn += cells;
            }
            if !queue.is_empty() {
                request_animation_frame(move || self.run_frame());
            }
        });
    }
}
