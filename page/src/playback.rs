//! When time starts by itself: at the user's first command, unless the user has paused it.

use std::sync::Arc;

use leptos::prelude::*;

use crate::page::{Centre, Page};
use crate::storage::TAB;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::player::{Phase, PlayerView};
use orrery_view::subject::Subject;

/// The name of the user's pause in the tab's storage.
const STORED: &str = "paused";

/// What the user has done to the playback.
#[derive(Clone, Copy, Default)]
pub struct Playback {
    /// Whether the user has paused, stepped or rewound since time last played.
    is_paused: bool,
    /// Whether time played, and `is_paused`, before a command's trace rewound it from the present.
    before_trace: Option<(bool, bool)>,
}

impl Playback {
    /// Returns the state from before a reload. An embed stores nothing.
    pub fn restore(is_embed: bool) -> Self {
        let is_paused = !is_embed && TAB.find(STORED).is_some();
        Self { is_paused, before_trace: None }
    }
}

impl Page {
    /// Runs a command of the user's in the terminal, and lets time run unless they paused it. A
    /// lesson and the Raft view keep their own pace.
    pub fn run_command(self, intent: Intent) {
        if self.playback.get_value().before_trace.is_some() {
            self.send(Intent::Select(None));
        }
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
        self.send(intent);
    }

    /// Opens the trace of a command at its first step. Closing it returns to the present.
    pub fn open_trace(self, command: Subject) {
        let Playback { is_paused, before_trace } = self.playback.get_value();
        let (is_rewound, playing) =
            self.store.clock.with_untracked(|it| (it.is_rewound(), it.playing));
        let before_trace = before_trace.or((!is_rewound).then_some((playing, is_paused)));
        self.select(command);
        self.send(Intent::Seek(SeekTo::Step(0)));
        self.playback.update_value(|playback| playback.before_trace = before_trace);
    }

    /// Notes what an intent that was just sent means for the playback.
    pub(crate) fn follow_playback(self, intent: &Intent) {
        match intent {
            Intent::Play | Intent::CreateCluster(_) | Intent::Seek(SeekTo::Now) => {
                self.set_paused(
                    matches!(intent, Intent::Seek(_)) && self.playback.get_value().is_paused,
                );
            }
            Intent::Pause | Intent::Step { .. } | Intent::Seek(_) if !self.steps_raft() => {
                self.set_paused(true)
            }
            Intent::Select(subject) => {
                let before = self.playback.try_update_value(|it| it.before_trace.take()).flatten();
                if let (None, Some((playing, is_paused))) = (subject, before) {
                    self.send(Intent::Seek(SeekTo::Now));
                    self.set_paused(is_paused);
                    if playing {
                        self.send(Intent::Play);
                    }
                }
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
