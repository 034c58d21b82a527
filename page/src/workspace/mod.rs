//! Session persistence: saves the user's work and restores it.
//!
//! The store on the device and the address both hold the session, so a reload, Back or a crashed
//! tab returns to the same cluster, time and half-typed text. Saving starts once the engine has
//! loaded.
//!
//! - `autosave`: when the session is saved; `document`: how it is serialized.
//! - `address`: the session in the URL and in the browser's history.
//! - `open`: replaces the session on screen with another.
//! - `alerts`: failed writes, and edits of other tabs.
//! - `resume`: what an embed keeps across a reload.
//! - `files`: saving, picking and dropping files; `recent` and `new_cluster`: dialogs.
//!
//! Invariant: a cluster that is replaced by another stays one step back in the browser history. An
//! embed leaves the history and the store alone.

mod address;
mod alerts;
mod autosave;
mod document;
mod files;
pub mod last_work;
mod new_cluster;
mod open;
mod recent;
mod resume;

use leptos::prelude::*;
use smol_str::SmolStr;

use super::page::{Centre, Dialog};
use super::storage::new_session;
use super::widgets::menu::{Group, Item};
use crate::context::feature_context;
use crate::teaching::open_grades;
use autosave::Autosave;
use open::OnOpened;
use orrery_i18n::{chrome, course, layout, sessions, teaching, workspace};
use orrery_sessions::{Entry, Session};
use orrery_view::document::OpenResult;

pub use address::initial_session;
pub use files::{pick, save_script};
pub use new_cluster::NewClusterDialog;
pub use recent::recent_dialog;
pub use resume::{Driver, may_play_recording};

feature_context! {
    WorkspaceContext {
        workspace: WorkspaceState,
        editor: crate::editor::EditorState,
        engine: crate::engine::Engine,
        learn: crate::learn::LearnState,
        sessions: crate::storage::SessionStore,
    }
}

/// What there is to save. The user can act before the engine has loaded.
#[derive(Clone, Copy, Default)]
pub struct WorkspaceState {
    started: RwSignal<Option<Workspace>>,
    /// The number of user actions that should be persisted.
    pub change_count: RwSignal<u64>,
    /// The last command since the session was saved; empty after an edit that is no command.
    unsaved_edit: StoredValue<Option<String>>,
    /// The result of opening a document.
    pub opened: RwSignal<Option<OpenResult>>,
}

impl WorkspaceState {
    /// Returns the workspace; `None` until the engine or a recorded lesson has loaded.
    pub fn get(self) -> Option<Workspace> {
        self.started.get()
    }

    pub fn get_untracked(self) -> Option<Workspace> {
        self.started.get_untracked()
    }

    pub fn is_started(self) -> bool {
        self.started.with(Option::is_some)
    }
}

/// Saves and restores the page's session.
#[derive(Clone, Copy)]
pub struct Workspace {
    pub cx: WorkspaceContext,
    /// The entry of the session on screen.
    pub entry: RwSignal<Entry>,
    autosave: StoredValue<Autosave>,
    /// Whether a document is being opened, in which case there is nothing to save yet.
    opening: RwSignal<bool>,
    /// The entry of that document. If it fails to open, nothing is saved over it.
    arriving: StoredValue<Option<Entry>>,
    /// The number of documents and new clusters that have been asked for.
    requested: StoredValue<u32>,
    /// The callback to run once the document has opened.
    on_opened: StoredValue<Option<OnOpened>>,
    /// The session that the open lesson replaced, and its view.
    pub before_lesson: StoredValue<Option<(Session, Centre)>>,
    /// The ID of the stress test's run that was opened last, and the session that it replaced.
    before_run: StoredValue<Option<(String, Option<Session>)>>,
    /// The ID of the session that a lesson's files were opened as, and those files.
    lesson_files: StoredValue<(String, Vec<(SmolStr, String)>)>,
    /// An embed's name in the tab's storage.
    embed_name: StoredValue<String>,
    driver: StoredValue<Driver>,
}

/// Opens the session that the address refers to, and starts saving the user's changes.
pub fn start(cx: WorkspaceContext, initial: Option<Session>) {
    let workspace = Workspace {
        cx,
        entry: RwSignal::new(new_session(String::new()).entry),
        autosave: StoredValue::new(Autosave::initial(cx)),
        opening: RwSignal::default(),
        arriving: StoredValue::default(),
        requested: StoredValue::default(),
        on_opened: StoredValue::default(),
        before_lesson: StoredValue::default(),
        before_run: StoredValue::default(),
        lesson_files: StoredValue::default(),
        embed_name: StoredValue::default(),
        driver: StoredValue::new(Driver::Nobody),
    };
    cx.workspace.started.set(Some(workspace));
    workspace.apply_opened();
    if cx.mode.is_embed() {
        workspace.open_embed();
    } else {
        workspace.open_initial(initial);
        workspace.start_autosave();
        workspace.start_alerts();
        workspace.listen("popstate", Workspace::on_popstate);
        files::handle_drops(workspace);
    }
}

impl Workspace {
    fn id(self) -> String {
        self.entry.with_untracked(|entry| entry.id.clone())
    }

    /// Returns the files from which the lesson on screen was opened; none for any other session.
    pub fn opened_lesson(self) -> Vec<(SmolStr, String)> {
        let (id, files) = self.lesson_files.get_value();
        if id == self.id() && untrack(|| self.cx.mode.has_lesson()) { files } else { Vec::new() }
    }

    fn listen(self, event: &str, handler: fn(Self)) {
        crate::dom::listen(event, move |_: web_sys::Event| handler(self));
    }
}

/// Returns the menu items that open files and sessions.
pub fn open_items(workspace: Workspace) -> Vec<Item> {
    let cx = workspace.cx;
    let lang = cx.lang.get_untracked();
    vec![
        Item::new(workspace::OPEN_FILES[lang], move || files::pick(workspace)),
        Item::new(sessions::RECENT_MENU[lang], move || cx.dialog.set(Some(Dialog::Recent))),
    ]
}

/// Returns the menu's groups for files and for teachers.
pub fn menu(workspace: Workspace) -> [Group; 2] {
    let cx = workspace.cx;
    let lang = cx.lang.get_untracked();
    let mut file = open_items(workspace);
    file.push(Item::new(workspace::SAVE_FILE[lang], move || files::save(workspace)));
    file.push(Item::new(chrome::PORTABLE[lang], move || cx.dialog.set(Some(Dialog::ExportImport))));
    let mut teaching = vec![
        Item::new(course::MAKE_LESSON[lang], move || files::make_lesson(workspace)),
        Item::new(teaching::SCORM_MENU[lang], move || cx.dialog.set(Some(Dialog::Scorm))),
        Item::new(teaching::GRADE_MENU[lang], move || open_grades(cx.to(), Vec::new())),
    ];
    if !workspace.opened_lesson().is_empty() {
        teaching
            .insert(1, Item::new(course::EDIT_LESSON[lang], move || files::edit_lesson(workspace)));
    }
    [Group::new(chrome::FILE_MENU[lang], file), Group::new(layout::TEACHING[lang], teaching)]
}
