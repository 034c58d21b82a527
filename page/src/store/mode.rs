//! The page's `Mode` as a signal, whose readers run again only for the part that they have read.

use leptos::prelude::*;

use super::set_if_changed;
use crate::derived::memo;
use orrery_ui_model::mode::{Frame, Lesson, Mode, Steps};

#[derive(Clone, Copy)]
pub struct ModeSignal {
    frame: Frame,
    mode: RwSignal<Mode>,
    has_lesson: Memo<bool>,
    has_story: Memo<bool>,
    is_guided: Memo<bool>,
}

impl Default for ModeSignal {
    fn default() -> Self {
        Self::new(Frame::Page)
    }
}

impl ModeSignal {
    pub(super) fn new(frame: Frame) -> Self {
        let mode = RwSignal::new(Mode { frame, lesson: None, steps: None });
        let part = |read: fn(Mode) -> bool| memo(move || read(mode.get()));
        Self {
            frame,
            mode,
            has_lesson: part(|it| it.lesson.is_some()),
            has_story: part(Mode::has_story),
            is_guided: part(Mode::is_guided),
        }
    }

    pub(super) fn update(self, change: impl FnOnce(&mut Mode)) {
        let mut mode = self.mode.get_untracked();
        change(&mut mode);
        set_if_changed(self.mode, mode);
    }

    pub fn get(self) -> Mode {
        self.mode.get()
    }

    /// Returns whether the page is embedded in another, which never changes.
    pub fn is_embed(self) -> bool {
        self.frame == Frame::Embed
    }

    pub fn has_lesson(self) -> bool {
        self.has_lesson.get()
    }

    /// Returns whether a lesson with predictions or tasks is open. It tracks nothing.
    pub fn is_interactive(self) -> bool {
        self.mode.get_untracked().lesson == Some(Lesson::Interactive)
    }

    pub fn has_story(self) -> bool {
        self.has_story.get()
    }

    /// Returns whether the story of a command or an incident is open. It tracks nothing.
    pub fn is_replaying(self) -> bool {
        self.mode.get_untracked().steps == Some(Steps::Records)
    }

    pub fn is_guided(self) -> bool {
        self.is_guided.get()
    }
}
