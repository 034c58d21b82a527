//! Stories: when one starts, which step it shows, and what follows it. `list` has its steps in
//! Details.
//!
//! An Apply in the Cluster view may play its story unasked. It does not if time is paused, if the
//! session was opened with commands, or in a lesson, a tutorial or a large cluster.

pub mod list;

use std::sync::Arc;

use leptos::prelude::*;

use crate::context::feature_context;
use crate::derived::{distinct, memo};
use crate::dom;
use crate::page::{Centre, LayoutPanel};
use crate::panel::application::application;
use crate::store::{ViewStore, set_if_changed};
use crate::timebar::PLAY_BUTTON;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::mode::Steps;
use orrery_view::story::{StoryAction, StoryView};
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::walkthrough::{Step, current_step};

feature_context! {
    StoryContext {
        story: StoryState,
        editor: crate::editor::EditorState,
    }
}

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
pub fn marked_line(cx: StoryContext) -> Memo<Option<u32>> {
    let current = current(cx.store);
    memo(move || {
        let at = current.get()?;
        let line = with_steps(cx.store, |steps| steps.get(at)?.story()?.line.clone())?;
        let file = cx.editor.files.active().filter(|file| file.name == line.file)?;
        let is_unchanged = file.text.with(|text| {
            let found = text.lines().nth((line.number as usize).saturating_sub(1));
            found.is_some_and(|it| it.trim() == line.text)
        });
        (is_unchanged && !has_edits(cx)).then_some(line.number)
    })
}

/// Returns whether the open file has changed since it was applied.
fn has_edits(cx: StoryContext) -> bool {
    let Some((name, text)) = cx.editor.active_file() else { return false };
    cx.store.applied.with_untracked(|all| all.iter().any(|it| it.name == name && it.text != text))
}

/// Asks for the story of the Apply that was just sent. The engine knows whether it is due.
pub fn play_first(cx: StoryContext) {
    let can_skip = !cx.mode.is_embed() || document().get_element_by_id(PLAY_BUTTON).is_some();
    if !can_skip || cx.centre.get_untracked() != Centre::Map {
        return;
    }
    // Skip is offered at once, even if the engine has yet to load.
    if cx.store.clock.with_untracked(|clock| clock.booting) {
        cx.store.set_story(Some(Arc::new(StoryView {
            subject: Subject::Command(0),
            steps: Vec::new(),
        })));
    }
    cx.story.is_awaited.set(true);
    cx.send(Intent::Story(StoryAction::PlayFirst));
}

/// Opens the story of a command or an incident at its first step.
pub fn open(cx: StoryContext, subject: Subject) {
    set_if_changed(cx.story.is_awaited, false);
    cx.send(Intent::Story(StoryAction::Open(subject)));
}

/// Opens a story and plays it. Details list its steps, unless they mark lines of the editor.
pub fn step_through(cx: StoryContext, subject: Subject) {
    open(cx, subject);
    cx.after_story(Box::new(move || {
        let has_line = |step: &Step| step.story().is_some_and(|it| it.line.is_some());
        let marks_lines = untrack(|| with_steps(cx.store, |steps| steps.iter().any(has_line)));
        if !marks_lines && !cx.mode.is_embed() && !cx.layout.is_phone.get_untracked() {
            show_all_steps(cx);
        }
        dom::focus_soon("time-next");
        if !dom::prefers_reduced_motion() {
            cx.send(Intent::Play);
        }
    }));
}

/// Opens the story of a write inside etcd, which the user then steps through.
pub fn follow_write(cx: StoryContext, subject: Subject) {
    crate::close_up::end_zoom(cx.to());
    open(cx, subject);
    dom::focus_soon("time-next");
}

/// Ends the story, if one is open.
pub fn end(cx: StoryContext) {
    if cx.mode.is_replaying() {
        cx.store.set_story(None);
        cx.send(Intent::Story(StoryAction::End));
    }
}

/// Ends the story because the user has turned to something else.
pub fn interrupt(cx: StoryContext) {
    set_if_changed(cx.story.is_awaited, false);
    set_if_changed(cx.story.leads_to_details, false);
    end(cx);
    // A write's story has returned to the story that it belongs to.
    end(cx);
}

/// Ends a story that has failed, and explains the failure in Details.
pub fn explain(cx: StoryContext, object: &ObjectId) {
    interrupt(cx);
    let exists = cx.store.picture.with_value(|picture| {
        picture.objects.contains_key(object)
            || picture.pods.values().any(|it| it.object() == *object)
    });
    cx.send(Intent::Select(exists.then(|| object.clone().into())));
    cx.show_details();
}

/// Lists all steps in Details.
pub fn show_all_steps(cx: StoryContext) {
    if cx.mode.is_replaying() {
        cx.send(Intent::Select(None));
    }
    cx.show_details();
}

/// Tells the engine whether the user wants motion, and brings the map into view when a story opens.
pub fn follow(cx: StoryContext) {
    let send_motion = move || cx.send(Intent::Motion(!dom::prefers_reduced_motion()));
    send_motion();
    dom::on_media_change(dom::REDUCED_MOTION, send_motion);
    let subject = distinct(move || subject(cx.store));
    Effect::new(move || {
        if subject.with(Option::is_some) {
            untrack(|| show_picture(cx));
        }
    });
}

fn show_picture(cx: StoryContext) {
    if cx.story.is_awaited.get() {
        cx.story.leads_to_details.set(true);
    }
    if !cx.mode.is_embed() && cx.centre.get() != Centre::Raft {
        cx.show_view(Centre::Map);
    }
    // Details that list the steps stay, to follow them. An Apply's story marks lines of the editor.
    if cx.story.is_awaited.get() || cx.layout.is_phone.get() || cx.mode.is_embed() {
        cx.layout.close_details();
    }
    cx.layout.panel.set(LayoutPanel::Centre);
}

/// Opens Details after the story of an Apply, once it has something to show.
pub fn open_details_afterwards(cx: StoryContext) {
    let exists = application().exists;
    let is_due = cx.story.leads_to_details;
    Effect::new(move || {
        if !is_due.get() || cx.mode.has_story() || !exists.get() {
            return;
        }
        is_due.set(false);
        if untrack(|| cx.store.playing.get() && !has_edits(cx)) {
            cx.show_details();
        }
    });
}
