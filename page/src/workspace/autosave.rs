//! Autosave: writes the session on screen to the store and to the address.
//!
//! An *edit* is work: a command, a move in a lesson, or a change to a file. Other changes, such as
//! a selection, are saved too, but they keep the version, so they never conflict with another tab.
//!
//! A reload before a busy worker has handled the last actions keeps the commands, the applied files
//! and the faults of single hosts, zones or links. It loses other pending actions, such as a seek,
//! and commands typed while a cluster is loading.

use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;
use smol_str::SmolStr;

use super::WorkspaceContext;
use super::{Workspace, WorkspaceState, address};
use crate::derived::distinct;
use crate::dom;
use crate::storage::{StorageError, new_session, random};
use orrery_sessions::{Entry, Session};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::player::PlayerAction;

/// The delay between the last change and saving it.
const DEBOUNCE: Duration = Duration::from_secs(1);

pub struct Autosave {
    /// This tab's number in the session's version.
    writer: u64,
    /// The editor's files as they were last opened or saved, sorted.
    files: Vec<(SmolStr, String)>,
    timer: Option<TimeoutHandle>,
}

impl Autosave {
    /// Returns the state of the first cluster. The user may have typed before the engine loaded.
    pub fn initial(cx: WorkspaceContext) -> Self {
        let files = cx.editor.first_file.get_value().map(|file| (file.name, file.text));
        Self { writer: random(), files: files.into_iter().collect(), timer: None }
    }
}

impl WorkspaceState {
    /// Asks for the session to be saved.
    pub fn note_change(self) {
        self.change_count.update(|count| *count += 1);
    }

    /// Asks for the session to be saved as a new version.
    pub fn note_edit(self) {
        self.unsaved_edit.update_value(|edit| _ = edit.get_or_insert_default());
        self.note_change();
    }

    /// Changes the editor's files for the engine, as a lesson's step does. That is no edit.
    pub fn follow_files(self, change: impl FnOnce()) {
        let unedited = self.get_untracked().filter(|it| !it.has_edited_files());
        change();
        unedited.into_iter().for_each(Workspace::remember_files);
    }

    /// Records what an intent that needs saving does to the session.
    pub fn note_intent(self, intent: &Intent) {
        let command = match intent {
            Intent::Play
            | Intent::Pause
            | Intent::Step { .. }
            | Intent::Beat { .. }
            | Intent::Seek(_)
            | Intent::Select(_) => return self.note_change(),
            // The page sends this, not the user.
            Intent::Player(PlayerAction::SetExam(_)) => return,
            Intent::Apply { file, .. } => &format!("kubectl apply -f {file}"),
            Intent::Run(line)
            | Intent::Type(line)
            | Intent::Shell(_, ShellInput::Type(line) | ShellInput::Send(line)) => line,
            _ => return self.note_edit(),
        };
        let first_line = command.trim().lines().next().unwrap_or_default();
        self.unsaved_edit.set_value(Some(first_line.chars().take(Entry::TEXT_MAX).collect()));
        self.note_change();
    }
}

impl Workspace {
    /// Starts saving changes automatically.
    pub(super) fn start_autosave(self) {
        let cx = self.cx;
        // Save when typing stops, playback pauses or a seek completes.
        let clock = cx.store.clock;
        let state = distinct(move || {
            clock.with(|clock| (clock.playing, clock.booting, clock.seeking_percent.is_some()))
        });
        Effect::new(move || {
            cx.workspace.change_count.track();
            cx.editor.files.track();
            state.track();
            self.opening.track();
            self.schedule_save();
        });
        // A command is stored as soon as it is answered. Stored any earlier, one that crashes the
        // engine would do so again after each reload.
        Effect::new(move || {
            let shell = cx.store.shells.latest();
            shell.lines.track();
            let is_answered = !shell.busy.get() && cx.engine.queued.with(Vec::is_empty);
            if is_answered && cx.workspace.unsaved_edit.with_value(Option::is_some) {
                untrack(|| match cx.sessions.error.get() {
                    // Only the address can keep it.
                    Some(_) => self.save(),
                    None => drop(self.store()),
                });
            }
        });
        // The terminal's input is a native element whose text is in no signal.
        self.listen("input", |workspace| workspace.cx.workspace.note_change());
        self.listen("focusout", Self::flush);
        // The address bar is about to be read.
        self.listen("blur", Self::flush);
        self.listen("focus", Self::sync);
        self.listen("visibilitychange", |workspace| {
            workspace.save();
            // A phone may end a hidden tab without another event.
            workspace.cx.sessions.write_journal();
            workspace.sync();
        });
        self.listen("pagehide", |workspace| _ = workspace.prepare_to_unload());
        dom::listen("beforeunload", move |event: web_sys::Event| {
            if !cx.sessions.is_closed() {
                address::remember_state();
            }
            if !self.prepare_to_unload() {
                event.prevent_default();
            }
        });
    }

    /// Saves synchronously. Returns whether the user can leave without being asked.
    fn prepare_to_unload(self) -> bool {
        let sessions = self.cx.sessions;
        self.store();
        let is_blocked = sessions.error.get_untracked() == Some(StorageError::Blocked);
        // Without storage, the user relies on the address, and has been told so.
        let is_kept = |session: &Session| {
            let is_written = session.entry.id != self.id() || address::has_edits_of(&session.entry);
            is_blocked && is_written && address::fits(session) && !session.entry.is_exam
        };
        sessions.write_journal() || sessions.unsaved().iter().all(is_kept)
    }

    fn schedule_save(self) {
        self.cancel_save();
        let timer = set_timeout_with_handle(move || self.flush(), DEBOUNCE);
        self.autosave.update_value(|autosave| autosave.timer = timer.ok());
    }

    fn cancel_save(self) -> bool {
        let timer = self.autosave.try_update_value(|autosave| autosave.timer.take()).flatten();
        timer.inspect(TimeoutHandle::clear).is_some()
    }

    fn flush(self) {
        if self.cancel_save() {
            self.save();
        }
    }

    /// Saves the session to the store and the address, if the user has changed anything.
    fn save(self) {
        let is_seeking = self.cx.store.clock.with_untracked(|it| it.seeking_percent.is_some());
        let Some(session) = (!is_seeking).then(|| self.store()).flatten() else { return };
        // An address that only names the session must not replace one that holds an older state.
        let is_storable = self.cx.sessions.error.with_untracked(Option::is_none);
        // The history entry may already be that of the session that is opening.
        if (is_storable || address::fits(&session)) && !self.opening.get_untracked() {
            address::write(&session);
        }
    }

    /// Saves the session to the store and returns it, if the user has changed anything.
    pub fn store(self) -> Option<Session> {
        let cx = self.cx;
        let is_changed = cx.workspace.change_count.get_untracked() > 0 || self.has_edited_files();
        if !is_changed
            || self.is_reviewing_attempt()
            || cx.mode.is_embed()
            || cx.sessions.is_closed()
        {
            return None;
        }
        let document = self.saveable_document()?.hash;
        let session = Session { entry: self.next_entry(), document };
        self.entry.set(session.entry.clone());
        cx.sessions.put(session.clone());
        self.sync();
        Some(session)
    }

    /// Returns whether the user has only rewound an exam's attempt, which is graded at its saved
    /// moment.
    fn is_reviewing_attempt(self) -> bool {
        self.entry.with_untracked(|entry| entry.is_exam)
            && self.cx.store.clock.with_untracked(|clock| clock.is_rewound())
            && self.cx.workspace.unsaved_edit.with_value(Option::is_none)
            && !self.has_edited_files()
    }

    /// Returns the entry under which the session is saved now.
    fn next_entry(self) -> Entry {
        let cx = self.cx;
        let player = cx.store.interactive.get_untracked();
        // A hand-in is someone else's attempt.
        let own = player.as_ref().filter(|it| it.learner.is_empty());
        let lesson = own.map(|it| it.id.to_string()).unwrap_or_default();
        let mut entry = self.entry.get_untracked();
        // An attempt stays as it was when the user left its lesson, or when its exam ended.
        let has_left = !entry.lesson.is_empty() && entry.lesson != lesson;
        if has_left || entry.is_exam && !cx.learn.is_running_attempt(&entry) {
            entry = new_session(String::new()).entry;
        }
        let edit = cx.workspace.unsaved_edit.try_update_value(Option::take).flatten();
        if edit.is_some() || self.has_edited_files() {
            entry.note_edit(self.autosave.with_value(|autosave| autosave.writer));
            self.remember_files();
        }
        let shown = cx.store.lesson.get_untracked();
        let title = shown.map(|it| it.title[cx.lang.get_untracked()].clone());
        let title = title.or_else(|| {
            cx.store.tutorial.source.with_untracked(|it| Some(it.as_ref()?.title.clone()))
        });
        Entry {
            // The later of two saves must win, also after the clock was set back.
            saved_at: dom::unix_ms().max(entry.saved_at + 1),
            lesson,
            title: title.unwrap_or_default(),
            command: edit.filter(|command| !command.is_empty()).unwrap_or(entry.command),
            ..entry
        }
    }

    /// Returns the editor's files that are not empty.
    fn sorted_files(self) -> Vec<(SmolStr, String)> {
        let mut files = self.cx.editor.files.all();
        files.retain(|(_, text)| !text.is_empty());
        orrery_view::order::sort_by(&mut files, |(a, _), (b, _)| a.cmp(b));
        files
    }

    pub(super) fn has_edited_files(self) -> bool {
        let files = self.sorted_files();
        !files.is_empty() && self.autosave.with_value(|autosave| autosave.files != files)
    }

    /// Writes what is pending, and then follows what other tabs have stored.
    pub(super) fn sync(self) {
        spawn_local(async move {
            self.cx.sessions.sync().await;
            self.follow_store();
        });
    }

    /// Saves the cluster on screen under `entry` from now on.
    pub(super) fn adopt(self, entry: Entry) {
        self.entry.set(entry);
        self.autosave.update_value(|autosave| autosave.writer = random());
        self.remember_files();
    }

    fn remember_files(self) {
        self.autosave.update_value(|autosave| autosave.files = self.sorted_files());
    }

    /// Saves the session before another replaces it, and returns it.
    pub(super) fn leave(self) -> Option<Session> {
        self.cancel_save();
        let session = self.store().or_else(|| {
            let document = self.saveable_document()?.hash;
            Some(Session { entry: self.entry.get_untracked(), document })
        })?;
        self.cx.workspace.change_count.set(0);
        Some(session)
    }
}
