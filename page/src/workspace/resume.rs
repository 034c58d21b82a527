//! Keeps a reader's work in an embed across a reload, in the tab's storage. Work on a lesson's
//! tasks is on the device too, so that it outlasts the tab.
//!
//! Invariant: a cluster that the host page drives is not kept, because the host would repeat its
//! commands on it.

use std::sync::Arc;

use leptos::prelude::*;

use super::Workspace;
use super::WorkspaceContext;
use super::open::OnOpened;
use crate::storage::{DEVICE, TAB, new_session};
use crate::url;
use orrery_i18n::embed as texts;
use orrery_view::player::Outcome;

/// The stored state of a reader who has only stepped through a recording. The step follows it.
const RECORDED: &str = "step";

/// The key for the names of the lessons on the device, the latest last, one on each line.
const LESSONS: &str = "embeds";
const LESSONS_MAX: usize = 10;

/// Who has acted on an embed's cluster. A later variant overrides an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Driver {
    Nobody,
    Reader,
    Host,
}

/// Returns the embed's name in the storage. `web/poster/poster.js` computes the same.
fn storage_name() -> String {
    let settings = ["view", "seed", "masters", "members", "scene"].map(url::param).join(" ");
    let hash = window().location().hash().unwrap_or_default();
    format!("embed {settings} {hash}")
}

fn find(name: &str) -> Option<String> {
    TAB.find(name).or_else(|| DEVICE.find(name))
}

fn forget(name: &str) {
    TAB.remove(name);
    DEVICE.remove(name);
}

/// Stores a lesson's work on the device, in place of the oldest. Returns whether that succeeded.
fn keep_on_device(name: &str, work: &str) -> bool {
    let listed = DEVICE.find(LESSONS).unwrap_or_default();
    let mut names: Vec<&str> = listed.lines().filter(|it| *it != name).chain([name]).collect();
    names.drain(..names.len().saturating_sub(LESSONS_MAX)).for_each(|old| DEVICE.remove(old));
    DEVICE.put(LESSONS, &names.join("\n")) && DEVICE.put(name, work)
}

/// Returns whether an embed stores its reader's work. A tutorial's script stores its cluster.
fn resumes() -> bool {
    url::param("resume") != "0" && url::param("tutorial") != "1"
}

/// Returns whether the page is an embed whose reader has left nothing that a recording lacks.
pub fn may_play_recording(cx: WorkspaceContext) -> bool {
    let stored = || find(&storage_name()).filter(|_| resumes());
    cx.mode.is_embed() && stored().is_none_or(|stored| stored.starts_with(RECORDED))
}

impl Workspace {
    pub fn note_driver(self, driver: Driver) {
        self.driver.update_value(|known| *known = driver.max(*known));
        if driver == Driver::Host {
            forget(&self.embed_name.get_value());
        }
    }

    /// Opens the stored work, or else the document in the URL, and stores the work on leaving.
    pub(super) fn open_embed(self) {
        if !resumes() {
            return self.open_link(url::param("step"));
        }
        self.embed_name.set_value(storage_name());
        let stored = find(&self.embed_name.get_value()).unwrap_or_default();
        // If the document cannot be opened, the next reload starts afresh.
        forget(&self.embed_name.get_value());
        match stored.split_once(' ') {
            Some((RECORDED, step)) => {
                self.note_driver(Driver::Reader);
                self.open_link(step.to_owned());
            }
            Some((_, document)) => {
                self.open(
                    new_session(document.to_owned()),
                    Some(Box::new(move || self.offer_start_over())),
                );
            }
            None => self.open_link(url::param("step")),
        }
        for event in ["pointerup", "keyup"] {
            self.listen(event, |workspace| workspace.note_driver(Driver::Reader));
        }
        for event in ["pagehide", "visibilitychange"] {
            self.listen(event, |workspace| _ = workspace.store_work());
        }
        crate::dom::listen("beforeunload", move |event: web_sys::Event| {
            if !self.store_work() {
                // The browser then asks whether to leave.
                event.prevent_default();
            }
        });
    }

    /// Opens the document in the URL, which a recording may already show, at a lesson's `step`.
    fn open_link(self, step: String) {
        if self.recorded_step().is_some() {
            self.go_to_step(&step);
        } else if let Some(document) = url::document() {
            let has_step = !step.is_empty();
            let go_to_step: OnOpened = Box::new(move || self.go_to_step(&step));
            self.open(new_session(document), has_step.then_some(go_to_step));
        }
    }

    /// Returns false if work on a lesson's tasks would be lost with the tab.
    fn store_work(self) -> bool {
        if self.driver.get_value() != Driver::Reader {
            return true;
        }
        let name = self.embed_name.get_value();
        if let Some(step) = self.recorded_step() {
            TAB.put(&name, &format!("{RECORDED} {step}"));
        }
        let Some(saved) = self.saveable_document() else { return true };
        let lesson = self.cx.store.interactive.get_untracked();
        let is_solved = lesson.as_ref().is_some_and(|it| it.outcome == Some(Outcome::Solved));
        let work = format!("{} {}", if is_solved { "solved" } else { "begun" }, saved.hash);
        TAB.put(&name, &work);
        !lesson.is_some_and(|it| it.is_graded) || keep_on_device(&name, &work)
    }

    fn offer_start_over(self) {
        self.note_driver(Driver::Reader);
        let start_over = Arc::new(move || {
            // Only a reader's cluster is kept.
            self.note_driver(Driver::Host);
            _ = window().location().reload();
        });
        let text = self.cx.lang.get_untracked().pick(&texts::RESUMED);
        self.cx.toasts.offer(text, Some((&texts::START_OVER, start_over)));
    }
}
