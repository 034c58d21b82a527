//! When time starts by itself: at the user's first command, unless the user has paused it.

use leptos::prelude::*;

use crate::context::feature_context;
use crate::page::Centre;
use crate::storage::TAB;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::player::Phase;

feature_context! {
    PlaybackContext {
        playback: Playback,
    }
}

/// The name of the user's pause in the tab's storage.
const STORED: &str = "paused";

#[derive(Clone, Copy)]
pub struct Playback {
    /// Whether the user has paused, stepped or rewound since time last played.
    pub is_paused: StoredValue<bool>,
    is_embed: bool,
}

impl Playback {
    /// Returns the state from before a reload. An embed stores nothing.
    pub fn restore(is_embed: bool) -> Self {
        Self { is_paused: StoredValue::new(!is_embed && TAB.find(STORED).is_some()), is_embed }
    }

    pub fn set_paused(self, is_paused: bool) {
        self.is_paused.set_value(is_paused);
        match (self.is_embed, is_paused) {
            (true, _) => {}
            (false, true) => _ = TAB.put(STORED, ""),
            (false, false) => TAB.remove(STORED),
        }
    }
}

/// Returns whether a command leaves time paused. A lesson and the Raft view keep their own pace.
pub fn is_held(cx: PlaybackContext) -> bool {
    cx.playback.is_paused.get_value()
        || steps_raft(cx)
        || cx.mode.get().holds_time()
        || cx.store.clock.with(|it| it.is_rewound())
        || cx.store.interactive.get().is_some_and(|it| it.step.phase != Phase::Working)
}

/// Notes what an intent that was just sent means for the playback.
pub fn follow(cx: PlaybackContext, intent: &Intent) {
    match intent {
        // A pause within a story ends with it.
        _ if cx.mode.is_replaying() => {}
        Intent::Step { grain: StepSize::Walkthrough, .. } | Intent::Seek(SeekTo::Now) => {}
        Intent::Play | Intent::CreateCluster(_) => cx.playback.set_paused(false),
        Intent::Pause | Intent::Step { .. } | Intent::Seek(_) if !steps_raft(cx) => {
            cx.playback.set_paused(true)
        }
        _ => {}
    }
}

/// Returns whether the Raft view sets the pace. A pause there does not hold in other views.
fn steps_raft(cx: PlaybackContext) -> bool {
    cx.centre.get_untracked() == Centre::Raft && !cx.mode.is_interactive()
}
