//! The story of a command: when it starts, which step it shows, and what follows it.
//!
//! The first Apply in the Cluster view plays its story unasked. It does not if time is paused, if
//! the user has pods, if the session was opened with commands, or in a lesson, a tutorial or a
//! large cluster.

use std::sync::Arc;

use leptos::prelude::*;

use crate::derived::{distinct, memo};
use crate::page::{Centre, LayoutPanel, Page};
use crate::panel::application::application;
use crate::store::set_if_changed;
use crate::timebar::PLAY_BUTTON;
use orrery_ui_model::intent::Intent;
use orrery_view::story::StoryAction;
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::walkthrough::{Step, current_step};

#[derive(Clone, Copy, Default)]
pub struct StoryState {
    /// Whether Details is to open once the story of the first Apply is over.
    leads_to_details: RwSignal<bool>,
}

/// Reads the steps that the time bar goes through: a story's outline, or those of the selection.
pub fn with_steps<T>(page: Page, read: impl FnOnce(&[Step]) -> T) -> T {
    if let Some(story) = page.store.story.get().filter(|it| !it.steps.is_empty()) {
        return read(&story.steps);
    }
    match page.store.by_steps.get().then(|| page.store.inspector.get()).flatten() {
        Some(view) => read(view.steps()),
        None => read(&[]),
    }
}

/// Returns a memo of the current step's index among those.
pub fn current(page: Page) -> Memo<Option<usize>> {
    memo(move || {
        with_steps(page, |steps| {
            let cursor = (!steps.is_empty()).then(|| page.store.clock.with(|it| it.cursor()))?;
            current_step(steps, cursor)
        })
    })
}

/// Returns a memo of the line of the open file that matters to the current step.
pub fn marked_line(page: Page) -> Memo<Option<u32>> {
    let current = current(page);
    memo(move || {
        let at = current.get()?;
        let line = with_steps(page, |steps| steps.get(at)?.story()?.line.clone())?;
        let file = page.editor.files.active().filter(|file| file.name == line.file)?;
        let is_unchanged = file.text.with(|text| {
            let found = text.lines().nth((line.number as usize).saturating_sub(1));
            found.is_some_and(|it| it.trim() == line.text)
        });
        (is_unchanged && !has_edits(page)).then_some(line.number)
    })
}

/// Returns whether the open file has changed since it was applied.
fn has_edits(page: Page) -> bool {
    let Some((name, text)) = page.editor.active_file() else { return false };
    page.store.applied.with_untracked(|all| all.iter().any(|it| it.name == name && it.text != text))
}

/// Asks for the story of the Apply that was just sent. The engine knows whether it is the first.
pub fn play_first(page: Page) {
    let can_skip = !page.embed || document().get_element_by_id(PLAY_BUTTON).is_some();
    if !can_skip || page.centre.get_untracked() != Centre::Map {
        return;
    }
    // Skip is offered at once, even if the engine has yet to load.
    if page.store.clock.with_untracked(|clock| clock.booting) {
        page.store.story.set(Some(Arc::default()));
    }
    page.send(Intent::Story(StoryAction::PlayFirst));
    page.story.leads_to_details.set(page.store.story.with_untracked(Option::is_some));
}

/// Ends the story, if one is open.
pub fn end(page: Page) {
    if page.store.story.with_untracked(Option::is_some) {
        page.store.story.set(None);
        page.send(Intent::Story(StoryAction::End));
    }
}

/// Ends the story because the user has turned to something else.
pub fn interrupt(page: Page) {
    set_if_changed(page.story.leads_to_details, false);
    end(page);
}

/// Ends a story that has failed, and explains the failure in Details.
pub fn explain(page: Page, object: &ObjectId) {
    interrupt(page);
    let exists = page.store.picture.with_value(|picture| {
        picture.objects.contains_key(object)
            || picture.pods.values().any(|it| it.object() == *object)
    });
    page.send(Intent::Select(exists.then(|| object.clone().into())));
    page.show_details();
}

/// Lists all steps and messages of the open trace in Details.
pub fn show_all_steps(page: Page) {
    if let Some(story) = page.store.story.get_untracked() {
        page.send(Intent::Select(Some(Subject::Command(story.command))));
    }
    page.show_details();
}

/// Brings the map and the editor into view when a story opens, and deselects its command after it.
pub fn follow(page: Page) {
    let command = distinct(move || page.store.story.with(|it| Some(it.as_ref()?.command)));
    Effect::new(move |before: Option<Option<u32>>| {
        let ended = before.flatten().filter(|it| Some(*it) != command.get());
        if ended.is_some_and(|it| page.selected.get_untracked() == Some(Subject::Command(it))) {
            page.selected.set(None);
        }
        if command.get().is_some() {
            untrack(|| show_picture(page));
        }
        command.get()
    });
}

fn show_picture(page: Page) {
    if !page.embed && page.centre.get() != Centre::Raft {
        page.show_view(Centre::Map);
    }
    page.layout.close_details();
    page.layout.panel.set(LayoutPanel::Centre);
}

/// Opens Details after the story of the first Apply, once it has something to show.
pub fn open_details_afterwards(page: Page) {
    let exists = application().exists;
    let is_due = page.story.leads_to_details;
    Effect::new(move || {
        if !is_due.get() || page.store.story.with(Option::is_some) || !exists.get() {
            return;
        }
        is_due.set(false);
        if untrack(|| page.store.playing.get() && !has_edits(page)) {
            page.show_details();
        }
    });
}
