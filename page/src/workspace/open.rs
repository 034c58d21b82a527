//! Replaces the session on screen with another.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use smol_str::SmolStr;

use super::document::terminal_input;
use super::{Workspace, alerts};
use crate::learn::as_exam_attempt;
use crate::page::{Centre, LayoutPanel};
use crate::player::detour;
use crate::storage::new_session;
use crate::text::Message;
use crate::toasts::{ToastAction, notify};
use orrery_i18n::{document, stress::page as stress_texts, workspace};
use orrery_protocol::host::Notice;
use orrery_sessions::Session;
use orrery_ui_model::intent::Intent;
use orrery_view::document::{NewCluster, OpenError, Provisioning};
use orrery_view::editor::FileView;
use orrery_view::library::example_name;
use orrery_view::overview::CARDS_MAX;
use orrery_view::player::PlayerAction;
use orrery_view::subject::Subject;

/// A callback to run once a document has opened.
pub type OnOpened = Box<dyn FnOnce() + Send + Sync>;

impl Workspace {
    /// Applies the result of each open: restores the files and the half-typed line, and reports
    /// errors.
    pub fn apply_opened(self) {
        let cx = self.cx;
        Effect::new(move || {
            let Some(mut opened) = cx.workspace.opened.get() else {
                return;
            };
            self.opening.set(false);
            let on_opened = self.on_opened.try_update_value(Option::take).flatten();
            let arriving = self.arriving.try_update_value(Option::take).flatten();
            if opened.is_loaded {
                self.before_lesson.set_value(None);
                // A failed request of the previous cluster does not exist in this one.
                if matches!(cx.selected.get_untracked(), Some(Subject::Failure(..)))
                    && cx.store.inspector.with_untracked(Option::is_none)
                {
                    cx.selected.set(None);
                }
                // Keep whatever the user typed while the document was loading.
                let is_typed = cx.workspace.change_count.get_untracked() > 0;
                cx.editor.files.clear(is_typed && self.has_edited_files());
                if let Some(input) = terminal_input()
                    && (!is_typed || input.value().is_empty())
                {
                    input.set_value(&opened.terminal_input);
                }
            }
            let is_empty = cx.editor.active_file().is_none_or(|(_, text)| text.is_empty());
            // The first example would overwrite a tutorial's file of the same name.
            let is_led = cx.mode.is_interactive() || untrack(|| cx.store.tutorial.is_reading());
            if opened.files.is_empty() && is_empty && !is_led {
                opened.files.extend(cx.editor.first_file.get_value());
            }
            // The file that `vi` waits for comes first, as its draft if it has one.
            if let Some(file) = cx.store.editing.get_untracked() {
                let draft = opened.files.iter().position(|it| it.name == file.name);
                let file = draft.map_or(file, |at| opened.files.remove(at));
                opened.files.insert(0, file);
            }
            // Open in reverse, so that the first file ends up active.
            for FileView { name, text } in opened.files.into_iter().rev() {
                cx.editor.files.open(name, text);
            }
            if let Some(entry) = arriving.filter(|_| opened.is_loaded) {
                self.adopt(untrack(|| as_exam_attempt(cx.to(), entry)));
                if !cx.mode.is_embed() {
                    self.sync();
                }
            }
            match on_opened {
                Some(on_opened) if opened.is_loaded => on_opened(),
                // The open failed, so the current cluster must be saved again.
                Some(_) => cx.workspace.note_change(),
                None => {}
            }
            if let Some(error) = opened.error {
                let text = document::open_error(&error, cx.lang.get_untracked());
                match error {
                    // Every older link has this notice, so it must not cover the map for long.
                    OpenError::ReplayDiffers(_) => notify(*cx, Notice::Text(text.into())),
                    _ => cx.toasts.offer(&text, None),
                }
            }
        });
    }

    /// Starts a request for another session. The result tells whether it is still the latest.
    pub(super) fn begin_request(self) -> impl Fn() -> bool {
        self.opening.set(true);
        self.cx.learn.awaited.set(None);
        self.requested.update_value(|count| *count += 1);
        let request = self.requested.get_value();
        move || self.requested.try_get_value() == Some(request)
    }

    /// Stops waiting for a download or for the store. The cluster stays.
    pub fn cancel_request(self) {
        self.requested.update_value(|count| *count += 1);
        self.cx.learn.awaited.set(None);
        self.opening.set(false);
        self.cx.workspace.note_change();
    }

    /// Opens a session and calls `on_opened` if that succeeds.
    pub(super) fn open(self, mut session: Session, on_opened: Option<OnOpened>) {
        let cx = self.cx;
        let is_current = self.begin_request();
        let name = example_name(&session.document).unwrap_or_default();
        let attempt = untrack(|| cx.learn.exam.attempt(&name)).filter(|_| !session.entry.is_exam);
        let files = cx.learn.lesson_files(&session.document);
        let is_downloaded = files.is_empty() || cx.learn.lesson_script(&files).is_some();
        if is_downloaded && attempt.is_none() {
            return self.send_open(session, &files, on_opened);
        }
        spawn_local(async move {
            if let Some(entry) = attempt {
                // A task of the running exam goes on where the candidate left it.
                match cx.sessions.read(&entry.id).await {
                    _ if !is_current() => return,
                    Some(stored) => return self.send_open(stored, &[], on_opened),
                    None => session.entry = entry,
                }
            }
            if !is_downloaded {
                cx.learn.awaited.set(Some(name));
                // The progress is drawn over the map.
                cx.layout.panel.set(LayoutPanel::Centre);
                cx.learn.download_lesson(&files).await;
            }
            if is_current() {
                cx.learn.awaited.set(None);
                self.send_open(session, &files, on_opened);
            }
        });
    }

    /// Passes a session to the engine, with the downloaded `files` of its lesson.
    fn send_open(self, session: Session, files: &[String], on_opened: Option<OnOpened>) {
        // The user may have gone on working during a download.
        self.store();
        self.opening.set(true);
        let is_exam = session.entry.is_exam && self.cx.learn.is_running_attempt(&session.entry);
        self.arriving.set_value(Some(session.entry));
        self.on_opened.set_value(on_opened);
        let script = self.cx.learn.lesson_script(files).map(|script| format!("\n{script}"));
        self.cx.send(Intent::Open(session.document + &script.unwrap_or_default()));
        if is_exam {
            // Sent any later, it would let the first results of the checks show.
            self.cx.send(Intent::Player(PlayerAction::SetExam(true)));
        }
    }

    pub(super) fn open_in_new_entry(self, session: Session) {
        self.open(session, Some(Box::new(move || self.push_history_entry())));
    }

    /// Passes a stored session to `open`, unless the user asks for another meanwhile.
    pub(super) fn read_stored(self, id: String, open: impl FnOnce(Session) + 'static) {
        let cx = self.cx;
        let is_current = self.begin_request();
        spawn_local(async move {
            match cx.sessions.read(&id).await {
                _ if !is_current() => {}
                Some(session) => open(session),
                None => {
                    self.cancel_request();
                    alerts::report_missing(cx);
                }
            }
        });
    }

    /// Replaces the cluster with a stored session, unless that is on screen.
    pub fn open_stored(self, id: String) {
        self.store();
        if id == self.id() && !self.opening.get_untracked() {
            return;
        }
        self.read_stored(id, move |session| {
            if !session.entry.title.is_empty() || !session.entry.lesson.is_empty() {
                return self.enter_lesson(session);
            }
            self.leave();
            self.open_in_new_entry(session);
        });
    }

    /// Replaces the cluster with the one that `script` describes. A link will do too.
    /// It remembers the `files` that the script consists of, for editing.
    pub(super) fn open_script(self, script: String, files: Vec<(SmolStr, String)>) {
        let link = Some(script.trim()).filter(|text| !text.contains(char::is_whitespace));
        let fragment = link.and_then(|link| Some(link.split_once('#')?.1.to_owned()));
        let script = fragment.unwrap_or(script);
        let previous = self.leave();
        let on_opened = move || {
            self.push_history_entry();
            self.cx.workspace.note_edit();
            self.lesson_files.set_value((self.id(), files));
            self.offer_undo(&workspace::FILE_OPENED, &workspace::UNDO, previous);
        };
        self.open(new_session(script), Some(Box::new(on_opened)));
    }

    /// Replaces the cluster with a run of the stress test. The user's files stay open, and the way
    /// back leads to the cluster before the first of several runs.
    pub fn open_run(self, script: String, centre: Centre) {
        let previous = self.leave();
        let own = self.before_run.get_value().filter(|(run, _)| *run == self.id());
        let own = own.map_or(previous, |(_, session)| session);
        let on_opened = move || {
            self.before_run.set_value(Some((self.id(), own)));
            // Set first, the view adds no history entry of its own.
            self.cx.centre.set(centre);
            self.cx.show_view(centre);
            // An embed may lack the pane whose bar leads back.
            if document().query_selector(".centre").ok().flatten().is_none() {
                let back: ToastAction =
                    (&workspace::BACK_TO_MINE, Arc::new(move || self.leave_run()));
                self.cx
                    .toasts
                    .offer(stress_texts::RUN_OPENED[self.cx.lang.get_untracked()], Some(back));
            }
        };
        self.open_with_files(new_session(script), Box::new(on_opened));
    }

    /// Returns whether the cluster is the run that was opened last.
    pub fn shows_run(self) -> bool {
        let id = self.entry.with(|entry| entry.id.clone());
        self.before_run.with_value(|it| it.as_ref().is_some_and(|(run, _)| *run == id))
    }

    /// Reopens the cluster that the open run replaced. The files keep their edits.
    pub fn leave_run(self) {
        if untrack(|| self.shows_run())
            && let Some((_, Some(session))) = self.before_run.get_value()
        {
            self.leave();
            self.open_with_files(session, Box::new(|| ()));
        }
    }

    /// Opens a session in a new history entry, with the editor's files in place of its own.
    fn open_with_files(self, session: Session, then: OnOpened) {
        let mut files = self.cx.editor.files.all();
        files.extend(self.cx.editor.active_file());
        let on_opened = move || {
            self.cx.editor.files.clear(false);
            files.into_iter().for_each(|(name, text)| self.cx.editor.files.put(name, text));
            self.push_history_entry();
            then();
        };
        self.open(session, Some(Box::new(on_opened)));
    }

    /// Replaces the cluster with that of a lesson.
    pub fn open_lesson(self, document: String) {
        self.enter_lesson(new_session(document));
    }

    /// Opens a lesson, and remembers the way back. Only work of the user's own is worth a toast.
    fn enter_lesson(self, session: Session) {
        let store = self.cx.store;
        let previous = self.leave().map(|it| (it, self.cx.centre.get_untracked()));
        let is_in_lesson =
            untrack(|| store.mode.has_lesson() || detour::is_under_way(self.cx.to()));
        let own = if is_in_lesson { self.before_lesson.get_value() } else { previous };
        let has_work = !is_in_lesson && untrack(|| store.shells.has_lines());
        let on_opened = move || {
            self.push_history_entry();
            self.before_lesson.set_value(own.clone());
            if has_work {
                self.offer_undo(
                    &workspace::LESSON_OPENED,
                    &workspace::BACK_TO_MINE,
                    own.map(|it| it.0),
                );
            }
        };
        self.open(session, Some(Box::new(on_opened)));
    }

    /// Reopens the cluster that the lesson replaced. Returns false if there was none.
    pub fn return_from_lesson(self) -> bool {
        let Some((session, centre)) = self.before_lesson.get_value() else { return false };
        self.leave();
        let on_opened = move || {
            self.cx.centre.set(centre);
            self.push_history_entry();
        };
        self.open(session, Some(Box::new(on_opened)));
        true
    }

    /// Replaces the cluster with a new one.
    pub fn new_cluster(self, spec: NewCluster) {
        self.requested.update_value(|count| *count += 1);
        self.cx.learn.awaited.set(None);
        let previous = self.leave();
        if usize::from(spec.workers) > CARDS_MAX || spec.machines == Provisioning::Cloud {
            // Such a cluster replaces the present one only when it is up.
            self.expect_new_cluster(previous);
            return self.cx.send(Intent::CreateCluster(spec));
        }
        self.adopt(new_session(String::new()).entry);
        self.push_history_entry();
        // Starting a new cluster also cancels an open in progress.
        self.opening.set(false);
        self.arriving.set_value(None);
        self.cx.send(Intent::CreateCluster(spec));
        self.offer_undo(&workspace::NEW_CLUSTER_CREATED, &workspace::UNDO, previous);
    }

    /// Replaces the cluster with a new one of a preset.
    pub fn open_preset(self, name: &str) {
        let previous = self.leave();
        let on_opened = move || {
            self.push_history_entry();
            self.offer_undo(&workspace::NEW_CLUSTER_CREATED, &workspace::UNDO, previous);
        };
        self.open(new_session(format!("cluster={name}")), Some(Box::new(on_opened)));
    }

    /// Imports objects from a real cluster. If they include nodes, the cluster is replaced.
    pub fn import(self, text: String) {
        self.expect_new_cluster(self.leave());
        self.cx.send(Intent::Import(text));
    }

    /// Makes the next cluster that the engine opens a new session.
    fn expect_new_cluster(self, previous: Option<Session>) {
        self.arriving.set_value(Some(new_session(String::new()).entry));
        self.on_opened.set_value(Some(Box::new(move || {
            self.push_history_entry();
            self.cx.workspace.note_edit();
            self.offer_undo(&workspace::NEW_CLUSTER_CREATED, &workspace::UNDO, previous);
        })));
    }

    /// Shows `message` in a toast, with a button that reopens the `previous` session.
    pub(super) fn offer_undo(self, message: Message, back: Message, previous: Option<Session>) {
        let offer_undo = |session: Session| -> ToastAction {
            let open = move || {
                self.leave();
                self.open_in_new_entry(session.clone());
            };
            (back, Arc::new(open))
        };
        self.cx.toasts.offer(message[self.cx.lang.get_untracked()], previous.map(offer_undo));
    }
}
