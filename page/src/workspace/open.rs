//! Opening documents from the URL and the browser history, and applying the result.

use std::sync::Arc;

use leptos::prelude::*;

use super::persist::{STORAGE_PREFIX, Workspace, new_name, take_last_name, terminal_input};
use super::session_storage;
use crate::page::{Centre, LayoutPanel, ToastAction};
use crate::text::Message;
use crate::url;
use orrery_i18n::Lang;
use orrery_protocol::host::Notice;
use orrery_view::document::{NewCluster, OpenError};
use orrery_view::editor::FileView;
use orrery_view::library::example_name;
use orrery_view::overview::CARDS_MAX;
use orrery_view::subject::Subject;
use orrery_widgets::intent::Intent;

/// A callback to run once a document has opened.
pub type OnOpened = Box<dyn FnOnce() + Send + Sync>;

impl Workspace {
    /// Opens the document in the URL on page load.
    pub fn open_initial(self) {
        let last_name = (!self.page.embed).then(take_last_name).flatten();
        if let Some(name) = url::state().as_string().or(last_name) {
            self.name.set_value(name);
        }
        self.tag_history_entry();
        if let Some(document) = self.current_document() {
            if terminal_input().is_some_and(|input| !input.value().is_empty()) {
                self.page.change_count.update(|count| *count += 1);
            }
            self.open(document, None);
        }
    }

    /// Applies the result of each open: restores the files and the half-typed line, and reports
    /// errors.
    pub fn apply_opened(self) {
        let page = self.page;
        Effect::new(move || {
            let Some(mut opened) = page.opened.get() else {
                return;
            };
            self.opening.set(false);
            let on_opened = self.on_opened.try_update_value(Option::take).flatten();
            if opened.is_loaded {
                page.course.exam.has_acted.set_value(false);
                self.before_lesson.set_value(None);
                // A failed request of the previous cluster does not exist in this one.
                if matches!(page.selected.get_untracked(), Some(Subject::Failure(..)))
                    && page.store.inspector.with_untracked(Option::is_none)
                {
                    page.selected.set(None);
                }
                // Keep whatever the user typed while the document was loading.
                let is_typed = page.change_count.get_untracked() > 0;
                page.files.clear(is_typed);
                if let Some(input) = terminal_input()
                    && (!is_typed || input.value().is_empty())
                {
                    input.set_value(&opened.terminal_input);
                }
            }
            let is_empty = page.active_file().is_none_or(|(_, text)| text.is_empty());
            if opened.files.is_empty() && is_empty && !page.store.has_player() {
                opened.files.extend(page.first_file.get_value());
            }
            // The file that `vi` waits for comes first, as its draft if it has one.
            if let Some(file) = page.store.editing.get_untracked() {
                let draft = opened.files.iter().position(|it| it.name == file.name);
                let file = draft.map_or(file, |at| opened.files.remove(at));
                opened.files.insert(0, file);
            }
            // Open in reverse, so that the first file ends up active.
            for FileView { name, text } in opened.files.into_iter().rev() {
                page.files.open(name, text);
            }
            match on_opened {
                Some(on_opened) if opened.is_loaded => on_opened(),
                // The open failed, so the current cluster must be saved again.
                Some(_) => page.change_count.update(|count| *count += 1),
                None => {}
            }
            if let Some(error) = opened.error {
                let text = page.lang.get_untracked().open_error(&error);
                match error {
                    // Every older link has this notice, so it must not cover the map for long.
                    OpenError::ReplayDiffers(_) => page.notify(Notice::Text(text.into())),
                    _ => page.offer(&text, None),
                }
            }
        });
    }

    /// Listens for browser history navigation.
    pub fn follow_history(self) {
        let listener = window_event_listener_untyped("popstate", move |_| self.on_popstate());
        on_cleanup(move || listener.remove());
    }

    /// Handles navigation to a history entry, or to a link pasted into the address bar.
    fn on_popstate(self) {
        let page = self.page;
        let params = url::read();
        page.centre.set(params.centre);
        page.as_table.set(params.table);
        page.learn.set(params.learn.is_some());
        params.learn.into_iter().for_each(|path| page.course.path.set(path));
        let name = url::state().as_string();
        if name == Some(self.name.get_value()) {
            // This is another view of the same cluster, whose entry lacks the latest changes.
            return page.change_count.update(|count| *count += 1);
        }
        let has_changes = page.change_count.get_untracked() > 0;
        let previous = self.leave();
        match name {
            Some(name) => {
                self.name.set_value(name);
                match self.current_document() {
                    Some(document) => self.open(document, None),
                    // The entry has no document because the user changed nothing there.
                    None => drop(window().location().reload()),
                }
            }
            None => {
                self.name.set_value(new_name());
                self.tag_history_entry();
                if let Some(document) = self.current_document() {
                    let notify =
                        move || self.offer_undo(Lang::link_opened, Lang::back_to_mine, previous);
                    self.open(document, has_changes.then(|| Box::new(notify) as OnOpened));
                }
            }
        }
    }

    /// Stores the cluster's name in the current history entry.
    fn tag_history_entry(self) {
        let hash = window().location().hash().unwrap_or_default();
        if !self.page.embed {
            url::set(&hash, &self.name.get_value().into(), false);
        }
    }

    /// Returns the document of the current history entry. Session storage, written on leaving the
    /// entry, is newer than the URL and takes precedence.
    fn current_document(self) -> Option<String> {
        let hash = url::document();
        if self.page.embed {
            return hash;
        }
        if let Some(document) = session_storage::find(&self.name.get_value()) {
            self.write_url(&document);
            return Some(document);
        }
        let stored = hash.as_ref()?.strip_prefix(STORAGE_PREFIX).map(session_storage::find);
        match stored {
            Some(None) => {
                let message = self.page.lang.get_untracked().saved_in_other_tab();
                self.page.offer(message, None);
                None
            }
            Some(found) => found,
            None => hash,
        }
    }

    /// Opens a document and calls `on_opened` if that succeeds.
    pub(super) fn open(self, document: String, on_opened: Option<OnOpened>) {
        self.opening.set(true);
        self.requested.update_value(|count| *count += 1);
        let (page, request) = (self.page, self.requested.get_value());
        let name = example_name(&document).unwrap_or_default();
        // A task of the running exam goes on where the candidate left it.
        let document = page.course.exam.attempt(&name).unwrap_or(document);
        let files = page.lesson_files(&document);
        page.course.awaited.set(None);
        let is_ready = files.is_empty() || page.lesson_script(&files).is_some();
        let send = move |files: &[String]| {
            // An earlier document may have opened during the download.
            self.opening.set(true);
            self.on_opened.set_value(on_opened);
            let script = page.lesson_script(files).map(|script| format!("\n{script}"));
            page.send(Intent::Open(document + &script.unwrap_or_default()));
        };
        if is_ready {
            return send(&files);
        }
        page.course.awaited.set(Some(name));
        // The progress is drawn over the map.
        page.panel.set(LayoutPanel::Stage);
        leptos::task::spawn_local(async move {
            page.download_lesson(&files).await;
            // Another document or a new cluster may have been asked for meanwhile.
            if self.requested.try_get_value() == Some(request) {
                page.course.awaited.set(None);
                send(&files);
            }
        });
    }

    /// Stops waiting for the download of a lesson. The cluster stays.
    pub fn cancel_download(self) {
        self.requested.update_value(|count| *count += 1);
        self.page.course.awaited.set(None);
        self.opening.set(false);
        self.page.change_count.update(|count| *count += 1);
    }

    /// Replaces the cluster with the one that `script` describes.
    pub fn open_script(self, script: String) {
        let previous = self.leave();
        let on_opened = move || {
            self.push_history_entry();
            self.offer_undo(Lang::file_opened, Lang::undo, previous);
        };
        self.open(script, Some(Box::new(on_opened)));
    }

    /// Replaces the cluster with a run of the stress test. The user's files stay open, and the way
    /// back leads to the cluster before the first of several runs.
    pub fn open_run(self, script: String, centre: Centre) {
        let previous = self.leave();
        let own = self.before_run.get_value().filter(|(run, _)| *run == self.name.get_value());
        let own = own.map_or(previous, |(_, document)| document);
        let on_opened = move || {
            self.before_run.set_value(Some((self.name.get_value(), own)));
            // Set first, the view adds no history entry of its own.
            self.page.centre.set(centre);
            self.page.show_view(centre);
            // An embed may lack the pane whose bar leads back.
            if document().query_selector(".centre").ok().flatten().is_none() {
                let back: ToastAction = (Lang::back_to_mine, Arc::new(move || self.leave_run()));
                self.page.offer(self.page.lang.get_untracked().stress_run_opened(), Some(back));
            }
        };
        self.open_with_files(script, Box::new(on_opened));
    }

    /// Returns whether the cluster is the run that was opened last.
    pub fn shows_run(self) -> bool {
        // One of these changes whenever the name does.
        self.opening.track();
        self.page.change_count.track();
        let name = self.name.get_value();
        self.before_run.with_value(|it| it.as_ref().is_some_and(|(run, _)| *run == name))
    }

    /// Reopens the cluster that the open run replaced. The files keep their edits.
    pub fn leave_run(self) {
        if untrack(|| self.shows_run())
            && let Some((_, Some(document))) = self.before_run.get_value()
        {
            self.leave();
            self.open_with_files(document, Box::new(|| ()));
        }
    }

    /// Opens a document in a new history entry, with the editor's files in place of its own.
    fn open_with_files(self, document: String, then: OnOpened) {
        let mut files = self.page.files.all();
        files.extend(self.page.active_file());
        let on_opened = move || {
            self.page.files.clear(false);
            files.into_iter().for_each(|(name, text)| self.page.files.put(name, text));
            self.push_history_entry();
            then();
        };
        self.open(document, Some(Box::new(on_opened)));
    }

    /// Replaces the cluster with that of a lesson. Only work of the user's own is worth a toast.
    pub fn open_lesson(self, document: String) {
        let store = self.page.store;
        let previous = self.leave().map(|it| (it, self.page.centre.get_untracked()));
        let own =
            if untrack(|| store.has_lesson()) { self.before_lesson.get_value() } else { previous };
        let has_work = untrack(|| !store.has_lesson() && store.shells.has_lines());
        let on_opened = move || {
            self.push_history_entry();
            self.before_lesson.set_value(own.clone());
            if has_work {
                self.offer_undo(Lang::lesson_opened, Lang::back_to_mine, own.map(|it| it.0));
            }
        };
        self.open(document, Some(Box::new(on_opened)));
    }

    /// Reopens the cluster that the lesson replaced. Returns false if there was none.
    pub fn return_from_lesson(self) -> bool {
        let Some((document, centre)) = self.before_lesson.get_value() else { return false };
        self.leave();
        let on_opened = move || {
            self.page.centre.set(centre);
            self.push_history_entry();
        };
        self.open(document, Some(Box::new(on_opened)));
        true
    }

    /// Replaces the cluster with a new one.
    pub fn new_cluster(self, spec: NewCluster) {
        self.requested.update_value(|count| *count += 1);
        self.page.course.awaited.set(None);
        let previous = self.leave();
        if usize::from(spec.workers) > CARDS_MAX {
            // A large cluster replaces the present one only when it is up.
            let on_opened: OnOpened = Box::new(move || {
                self.push_history_entry();
                self.offer_undo(Lang::new_cluster_created, Lang::undo, previous);
            });
            self.on_opened.set_value(Some(on_opened));
            return self.page.send(Intent::CreateCluster(spec));
        }
        self.push_history_entry();
        // Starting a new cluster also cancels an open in progress.
        self.opening.set(false);
        self.page.send(Intent::CreateCluster(spec));
        self.offer_undo(Lang::new_cluster_created, Lang::undo, previous);
    }

    /// Imports objects from a real cluster. If they include nodes, the cluster is replaced.
    pub fn import(self, text: String) {
        let previous = self.leave();
        let on_opened: OnOpened = Box::new(move || {
            self.push_history_entry();
            self.offer_undo(Lang::new_cluster_created, Lang::undo, previous);
        });
        self.on_opened.set_value(Some(on_opened));
        self.page.send(Intent::Import(text));
    }

    /// Pushes a new history entry for the current cluster.
    fn push_history_entry(self) {
        let location = window().location();
        let path = location.pathname().unwrap_or_default();
        let query = location.search().unwrap_or_default();
        self.before_lesson.set_value(None);
        self.name.set_value(new_name());
        url::set(&format!("{path}{query}"), &self.name.get_value().into(), true);
        url::write(&[("scene", None)], false);
        // The new entry's URL has no document yet, so trigger a save.
        self.page.change_count.update(|count| *count += 1);
    }

    /// Shows `message` in a toast, with a button that reopens the replaced `document`.
    fn offer_undo(self, message: Message, back: Message, document: Option<String>) {
        let offer_undo = |document: String| -> ToastAction {
            let open = move || {
                self.leave();
                self.open(document.clone(), Some(Box::new(move || self.push_history_entry())));
            };
            (back, Arc::new(open))
        };
        self.page.offer(message(self.page.lang.get_untracked()), document.map(offer_undo));
    }
}
