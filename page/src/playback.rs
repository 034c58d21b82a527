//! When time starts by itself: at the user's first command, unless the user has paused it.

use std::sync::Arc;

use leptos::prelude::*;

use crate::page::{Centre, Page};
use crate::storage::TAB;
use crate::story;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::player::{Phase, PlayerView};
use orrery_view::story::StoryAction;
use orrery_view::subject::Subject;

/// The name of the user's pause in the tab's storage.
const STORED: &str = "paused";

/// What the user has done to the playback.
#[derive(Clone, Copy, Default)]
pub struct Playback {
    /// Whether the user has paused, stepped or rewound since time last played.
    is_paused: bool,
}

impl Playback {
    /// Returns the state from before a reload. An embed stores nothing.
    pub fn restore(is_embed: bool) -> Self {
        let is_paused = !is_embed && TAB.find(STORED).is_some();
        Self { is_paused }
    }
}

impl Page {
    /// Runs a command of the user's in the terminal, and lets time run unless they paused it. A
    /// lesson and the Raft view keep their own pace.
    pub fn run_command(self, intent: Intent) {
        story::interrupt(self);
        let is_held = self.playback.get_value().is_paused
            || self.steps_raft()
            || untrack(|| {
                self.store.has_walkthrough() || self.store.clock.with(|it| it.is_rewound())
            });
        let is_watching = |view: &Arc<PlayerView>| view.step.phase != Phase::Working;
        let is_held =
            is_held || self.store.player.with_untracked(|it| it.as_ref().is_some_and(is_watching));
        if !is_held && !self.store.playing.get_untracked() {
            self.send(Intent::Play);
        }
        let is_apply = matches!(intent, Intent::Apply { .. });
        self.send(intent);
        if is_apply && !is_held {
            story::play_first(self);
        }
    }

    /// Opens the story of a command at its first step. Closing it returns to the present.
    pub fn open_trace(self, command: Subject) {
        if let Subject::Command(number) = command {
            self.send(Intent::Story(StoryAction::Open(number)));
        }
    }

    /// Notes what an intent that was just sent means for the playback.
    pub(crate) fn follow_playback(self, intent: &Intent) {
        match intent {
            // A pause within a story ends with it.
            _ if self.store.story.with_untracked(Option::is_some) => {}
            Intent::Step { grain: StepSize::Walkthrough, .. } => {}
            Intent::Play | Intent::CreateCluster(_) | Intent::Seek(SeekTo::Now) => {
                self.set_paused(
                    matches!(intent, Intent::Seek(_)) && self.playback.get_value().is_paused,
                );
            }
            Intent::Pause | Intent::Step { .. } | Intent::Seek(_) if !self.steps_raft() => {
                self.set_paused(true)
            }
            _ => {}
        }
    }

    /// Returns whether the Raft view sets the pace. A pause there does not hold in other views.
    fn steps_raft(self) -> bool {
        self.centre.get_untracked() == Centre::Raft && !self.store.has_player()
    }

    /// Forgets the pauses and seeks since `playback` was read, which were not the user's.
    pub(crate) fn restore_playback(self, playback: Playback) {
        self.playback.set_value(playback);
        self.set_paused(playback.is_paused);
    }

    fn set_paused(self, is_paused: bool) {
        self.playback.update_value(|playback| playback.is_paused = is_paused);
        match (self.embed, is_paused) {
            (true, _) => {}
            (false, true) => _ = TAB.put(STORED, ""),
            (false, false) => TAB.remove(STORED),
        }
    }
}
