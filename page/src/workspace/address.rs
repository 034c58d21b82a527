//! The session in the address and in the browser's history.
//!
//! The fragment holds the document, or the session's ID if the document does not fit.
//! `history.state` holds the document's entry, so a reload or Back finds the newer state in the
//! store. A pasted link has no entry, and opens as a new session.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::WorkspaceContext;
use super::document::terminal_input;
use super::open::OnOpened;
use super::{Workspace, alerts};
use crate::storage::{TAB, new_session, random};
use crate::url;
use orrery_i18n::workspace;
use orrery_sessions::{Entry, Session, Verdict};
use orrery_ui_model::intent::Intent;
use orrery_view::document::{STORED_PREFIX, TAB_PREFIX};
use orrery_view::library::example_name;
use orrery_view::player::PlayerAction;

/// Maximum length of a document in the URL; many programs truncate longer URLs.
const HASH_MAX: usize = 8000;
/// The name in the tab's storage of the state and URL of the page that was last unloaded.
const UNLOADED: &str = "unloaded";

/// Returns whether the address has room for a session's document.
pub fn fits(session: &Session) -> bool {
    session.document.len() <= HASH_MAX
}

/// Returns whether the current history entry has every edit of a session.
pub fn has_edits_of(entry: &Entry) -> bool {
    let written = url::state().as_string().and_then(|state| Entry::parse(&state));
    written.is_some_and(|written| written.version.includes(&entry.version))
}

/// Points the current history entry at a session.
pub fn write(session: &Session) {
    // A long link stays until the first edit, because the store evicts sessions without one.
    if !fits(session) && !session.entry.version.has_edits() && url::document().is_some() {
        return tag(&session.entry);
    }
    let hash = match fits(session) {
        true => format!("#{}", session.document),
        false => format!("#{STORED_PREFIX}{}", session.entry.id),
    };
    // The document supersedes these parameters.
    url::write(&[("seed", None), ("masters", None), ("scene", None)], false);
    url::set(&hash, &session.entry.to_text().into(), false);
}

/// Stores `history.state` with the current URL. If the URL changes during a reload, Chromium loads
/// the old one without its state.
pub fn remember_state() {
    TAB.put(UNLOADED, &format!("{} {}", url::state().as_string().unwrap_or_default(), href()));
}

fn take_remembered_state() -> Option<String> {
    let stored = TAB.find(UNLOADED)?;
    TAB.remove(UNLOADED);
    Some(stored.strip_suffix(&href())?.strip_suffix(' ')?.to_owned())
}

fn href() -> String {
    window().location().href().unwrap_or_default()
}

/// Returns the session to open on page load, if the address refers to one.
pub async fn initial_session(cx: WorkspaceContext) -> Option<Session> {
    if cx.mode.is_embed() {
        return None;
    }
    let state = url::state().as_string().or(take_remembered_state());
    locate(cx, &state.unwrap_or_default()).await
}

/// Returns the newest state of the session of the history entry that has `state`.
async fn locate(cx: WorkspaceContext, state: &str) -> Option<Session> {
    let hash = url::document().unwrap_or_default();
    let tab_name = hash.strip_prefix(TAB_PREFIX);
    let stored_id = hash.strip_prefix(STORED_PREFIX);
    let attempt = example_name(&hash).and_then(|name| untrack(|| cx.learn.exam.attempt(&name)));
    let entry = attempt.or_else(|| Entry::parse(state));
    let has_document = !hash.is_empty() && tab_name.or(stored_id).is_none();
    let mut linked = has_document.then(|| new_session(hash.clone()));
    if let (Some(linked), Some(entry)) = (&mut linked, &entry) {
        linked.entry = entry.clone();
    }
    let stored = match stored_id.or(entry.as_ref().map(|entry| entry.id.as_str())) {
        Some(id) => {
            cx.sessions.sync().await;
            cx.sessions.read(id).await
        }
        None => migrate(cx, tab_name.unwrap_or(state)),
    };
    let lang = cx.lang.try_get_untracked()?;
    match (linked, stored) {
        // The write to the store has failed, and only the address has these edits.
        (Some(linked), Some(stored))
            if stored.entry.verdict(Some(&linked.entry)) != Verdict::Store =>
        {
            cx.sessions.put(linked.clone());
            Some(linked)
        }
        (_, Some(stored)) => Some(stored),
        (linked, None) => {
            if tab_name.is_some() {
                cx.toasts.offer(workspace::SAVED_IN_OTHER_TAB[lang], None);
            } else if stored_id.is_some() {
                alerts::report_missing(cx);
            }
            linked
        }
    }
}

/// Adds the document to the store that a version up to 0.9.2 kept in this tab under `name`.
fn migrate(cx: WorkspaceContext, name: &str) -> Option<Session> {
    let mut session = new_session(TAB.find(name).filter(|text| text.starts_with("s1."))?);
    session.entry.note_edit(random());
    cx.sessions.put(session.clone());
    Some(session)
}

impl Workspace {
    /// Opens the session in the address on page load.
    pub(super) fn open_initial(self, session: Option<Session>) {
        let Some(session) = session else { return tag(&self.entry.get_untracked()) };
        if terminal_input().is_some_and(|input| !input.value().is_empty()) {
            self.cx.workspace.note_change();
        }
        let step = url::param("step");
        // A reload returns to where the user is by then.
        url::write(&[("step", None)], false);
        let has_step = !step.is_empty();
        let go_to_step: OnOpened = Box::new(move || self.go_to_step(&step));
        self.open_in_place(session, has_step.then_some(go_to_step));
    }

    /// Goes to the step of a narrated lesson that has this number, from 1.
    pub(super) fn go_to_step(self, number: &str) {
        let is_narrated = !self.cx.mode.is_interactive();
        if let (Ok(number @ 1..), true) = (number.parse::<usize>(), is_narrated) {
            untrack(|| self.cx.send(Intent::Player(PlayerAction::GoTo(number - 1))));
        }
    }

    /// Opens a session in the current history entry.
    pub(super) fn open_in_place(self, session: Session, on_opened: Option<OnOpened>) {
        let is_link = url::document().is_some_and(|document| document == session.document);
        if is_link {
            tag(&session.entry)
        } else {
            write(&session)
        }
        self.open(session, on_opened);
    }

    /// Handles navigation to a history entry, or to a link pasted into the address bar.
    pub(super) fn on_popstate(self) {
        let cx = self.cx;
        let params = url::read();
        cx.centre.set(params.centre);
        cx.layout.as_table.set(params.table);
        cx.learn.is_open.set(params.learn.is_some());
        params.learn.into_iter().for_each(|path| cx.learn.path.set(path));
        let state = url::state().as_string().unwrap_or_default();
        let is_same = Entry::parse(&state).is_some_and(|entry| entry.id == self.id());
        let is_anchor = state.is_empty() && url::document().is_none();
        if is_anchor || is_same && !self.opening.get_untracked() {
            // This is another view of the same cluster, whose entry lacks the latest changes.
            return cx.workspace.note_change();
        }
        let has_changes = cx.workspace.change_count.get_untracked() > 0;
        let previous = self.leave();
        let is_current = self.begin_request();
        spawn_local(async move {
            let session = locate(cx, &state).await;
            let notify = move || {
                self.offer_undo(&workspace::LINK_OPENED, &workspace::BACK_TO_MINE, previous)
            };
            let on_opened = (has_changes && state.is_empty()).then(|| Box::new(notify) as OnOpened);
            match session {
                _ if !is_current() => {}
                Some(session) => self.open_in_place(session, on_opened),
                // The entry has no document because the user changed nothing there.
                None if url::document().is_none() => _ = window().location().reload(),
                None => self.cancel_request(),
            }
        });
    }

    /// Pushes a new history entry for the session on screen.
    pub(super) fn push_history_entry(self) {
        let location = window().location();
        let path = location.pathname().unwrap_or_default();
        let query = location.search().unwrap_or_default();
        self.before_lesson.set_value(None);
        let state = self.entry.with_untracked(Entry::to_text);
        url::set(&format!("{path}{query}"), &state.into(), true);
        url::write(&[("scene", None)], false);
        // The new entry's URL has no document yet.
        self.cx.workspace.note_change();
    }
}

/// Stores a session's entry in the current history entry.
fn tag(entry: &Entry) {
    url::set(&window().location().hash().unwrap_or_default(), &entry.to_text().into(), false);
}
