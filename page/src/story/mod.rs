//! Stories: when one starts, which step it shows, and what follows it. `list` has its steps in
//! Details.
//!
//! An Apply in the Cluster view may play its story unasked. It does not if time is paused, if the
//! session was opened with commands, or in a lesson, a tutorial or a large cluster.

pub mod list;

use std::sync::Arc;

use leptos::prelude::*;

use crate::derived::{distinct, memo};
use crate::dom;
use crate::page::{Centre, LayoutPanel, Page};
use crate::panel::application::application;
use crate::store::{ViewStore, set_if_changed};
use crate::timebar::PLAY_BUTTON;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::mode::Steps;
use orrery_view::story::{StoryAction, StoryView};
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::walkthrough::{Step, current_step};

#[derive(Clone, Copy, Default)]
pub struct StoryState {
    /// Whether an Apply has been sent whose story may play.
    is_awaited: RwSignal<bool>,
    /// Whether Details is to open once that story is over.
    leads_to_details: RwSignal<bool>,
}

/// Reads the steps that the time bar goes through.
pub fn with_steps<T>(store: ViewStore, read: impl FnOnce(&[Step]) -> T) -> T {
    store.story.with(|story| read(story.as_ref().map_or(&[], |it| &it.steps)))
}

/// Returns a memo of the current step's index among those.
pub fn current(store: ViewStore) -> Memo<Option<usize>> {
    memo(move || {
        with_steps(store, |steps| {
            let cursor = (!steps.is_empty()).then(|| store.clock.with(|it| it.cursor()))?;
            // The beats of a story's step come before its position.
            if store.mode.is_replaying() { cursor.step } else { current_step(steps, cursor) }
        })
    })
}

/// Returns the subject of the open story of a command or an incident.
pub fn subject(store: ViewStore) -> Option<Subject> {
    let subject = store.story.with(|it| Some(it.as_ref()?.subject.clone()));
    subject.filter(|it| Steps::of(it) == Steps::Records)
}

/// Returns a memo of the line of the open file that matters to the current step.
pub fn marked_line(page: Page) -> Memo<Option<u32>> {
    let current = current(page.store);
    memo(move || {
        let at = current.get()?;
        let line = with_steps(page.store, |steps| steps.get(at)?.story()?.line.clone())?;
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

/// Asks for the story of the Apply that was just sent. The engine knows whether it is due.
pub fn play_first(page: Page) {
    let can_skip = !page.mode.is_embed() || document().get_element_by_id(PLAY_BUTTON).is_some();
    if !can_skip || page.centre.get_untracked() != Centre::Map {
        return;
    }
    // Skip is offered at once, even if the engine has yet to load.
    if page.store.clock.with_untracked(|clock| clock.booting) {
        page.store.set_story(Some(Arc::new(StoryView {
            subject: Subject::Command(0),
            steps: Vec::new(),
        })));
    }
    page.story.is_awaited.set(true);
    page.send(Intent::Story(StoryAction::PlayFirst));
}

/// Opens the story of a command or an incident at its first step. Closing it returns to the present.
pub fn open(page: Page, subject: Subject) {
    set_if_changed(page.story.is_awaited, false);
    page.send(Intent::Story(StoryAction::Open(subject)));
}

/// Opens a story and plays it. Details list its steps, unless they mark lines of the editor.
pub fn step_through(page: Page, subject: Subject) {
    open(page, subject);
    page.after_story(Box::new(move || {
        let has_line = |step: &Step| step.story().is_some_and(|it| it.line.is_some());
        let marks_lines = untrack(|| with_steps(page.store, |steps| steps.iter().any(has_line)));
        if !marks_lines && !page.mode.is_embed() && !page.layout.is_phone.get_untracked() {
            show_all_steps(page);
        }
        dom::focus_soon("time-next");
        if !dom::prefers_reduced_motion() {
            page.send(Intent::Play);
        }
    }));
}

/// Ends the story, if one is open.
pub fn end(page: Page) {
    if page.mode.is_replaying() {
        page.store.set_story(None);
        page.send(Intent::Story(StoryAction::End));
    }
}

/// Ends the story because the user has turned to something else.
pub fn interrupt(page: Page) {
    set_if_changed(page.story.is_awaited, false);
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

/// Lists all steps in Details.
pub fn show_all_steps(page: Page) {
    if page.mode.is_replaying() {
        page.send(Intent::Select(None));
    }
    page.show_details();
}

/// Tells the engine whether the user wants motion, and brings the map into view when a story opens.
pub fn follow(page: Page) {
    let send_motion = move || page.send(Intent::Motion(!dom::prefers_reduced_motion()));
    send_motion();
    dom::on_media_change(dom::REDUCED_MOTION, send_motion);
    let subject = distinct(move || subject(page.store));
    Effect::new(move || {
        if subject.with(Option::is_some) {
            untrack(|| show_picture(page));
        }
    });
}

fn show_picture(page: Page) {
    if page.story.is_awaited.get() {
        page.story.leads_to_details.set(true);
    }
    if !page.mode.is_embed() && page.centre.get() != Centre::Raft {
        page.show_view(Centre::Map);
    }
    // Details that list the steps stay, to follow them. An Apply's story marks lines of the editor.
    if page.story.is_awaited.get() || page.layout.is_phone.get() || page.mode.is_embed() {
        page.layout.close_details();
    }
    page.layout.panel.set(LayoutPanel::Centre);
}

/// Opens Details after the story of an Apply, once it has something to show.
pub fn open_details_afterwards(page: Page) {
    let exists = application().exists;
    let is_due = page.story.leads_to_details;
    Effect::new(move || {
        if !is_due.get() || page.mode.has_story() || !exists.get() {
            return;
        }
        is_due.set(false);
        if untrack(|| page.store.playing.get() && !has_edits(page)) {
            page.show_details();
        }
    });
}
