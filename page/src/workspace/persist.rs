//! Autosave: writes the session to the URL, and to session storage on leaving a cluster.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;

use super::open::OnOpened;
use super::{Driver, session_storage};
use crate::console::terminal;
use crate::derived::distinct;
use crate::page::{Centre, Page};
use crate::{dom, panic, url};
use orrery_i18n::Lang;
use orrery_view::document::{self, OpenAt, SavedSession};
use orrery_view::editor::FileView;
use orrery_view::subject::Subject;

/// The delay between the last change and saving it.
const DEBOUNCE: Duration = Duration::from_secs(1);
/// Maximum length of a document in the URL; many programs truncate longer URLs.
const HASH_MAX: usize = 8000;
/// The prefix of a hash that refers to a document in session storage.
pub const STORAGE_PREFIX: &str = "tab.";
/// The key in session storage for the name and URL of the cluster that was last unloaded.
const LAST_NAME: &str = "unloaded";

/// Saves and restores the page's session.
#[derive(Clone, Copy)]
pub struct Workspace {
    pub page: Page,
    /// The ID of this cluster among those in the tab's history.
    pub(super) name: StoredValue<String>,
    /// Whether a document is being opened, in which case there is nothing to save yet.
    pub(super) opening: RwSignal<bool>,
    /// The number of documents and new clusters that have been asked for.
    pub(super) requested: StoredValue<u32>,
    /// The callback to run once the document has opened.
    pub(super) on_opened: StoredValue<Option<OnOpened>>,
    timer: StoredValue<Option<TimeoutHandle>>,
    /// The document of the cluster that the open lesson replaced, and its view.
    pub(crate) before_lesson: StoredValue<Option<(String, Centre)>>,
    /// The name of the stress test's run that was opened last, and the document that it replaced.
    pub(crate) before_run: StoredValue<Option<(String, Option<String>)>>,
    /// Whether the user has been warned that the session cannot be saved.
    warned: StoredValue<bool>,
    pub(super) driver: StoredValue<Driver>,
}

impl Workspace {
    /// Creates a workspace with a fresh cluster name.
    pub fn new(page: Page) -> Self {
        Self {
            page,
            name: StoredValue::new(new_name()),
            opening: RwSignal::new(false),
            requested: StoredValue::new(0),
            on_opened: StoredValue::new(None),
            timer: StoredValue::new(None),
            before_lesson: StoredValue::new(None),
            before_run: StoredValue::new(None),
            warned: StoredValue::new(false),
            driver: StoredValue::new(Driver::Nobody),
        }
    }

    /// Starts saving changes automatically.
    pub fn start_autosave(self) {
        let page = self.page;
        // Save when typing stops, playback pauses or a seek completes.
        let clock = page.store.clock;
        let state = distinct(move || {
            clock.with(|clock| (clock.playing, clock.booting, clock.seeking_percent.is_some()))
        });
        Effect::new(move || {
            page.change_count.track();
            state.track();
            self.schedule_save();
        });
        // The terminal's input is a native element whose text is in no signal.
        self.listen("input", |workspace| workspace.page.change_count.update(|count| *count += 1));
        self.listen("focusout", Self::flush);
        // The address bar is about to be read.
        self.listen("blur", Self::flush);
        self.listen("visibilitychange", Self::save);
        self.listen("beforeunload", Self::remember_name);
        self.listen("pagehide", |workspace| drop(workspace.leave()));
    }

    pub(super) fn listen(self, event: &str, handler: fn(Self)) {
        let listener = window_event_listener_untyped(event, move |_| handler(self));
        on_cleanup(move || listener.remove());
    }

    /// Stores the cluster's name with the current URL. If the URL changes during a reload, Chromium
    /// loads the old one without `history.state`.
    fn remember_name(self) {
        session_storage::put(LAST_NAME, &format!("{} {}", self.name.get_value(), href()));
    }

    fn schedule_save(self) {
        self.cancel_save();
        if self.page.change_count.get_untracked() > 0 {
            let timer = set_timeout_with_handle(move || self.flush(), DEBOUNCE);
            self.timer.set_value(timer.ok());
        }
    }

    fn cancel_save(self) -> bool {
        let timer = self.timer.try_update_value(Option::take).flatten();
        timer.inspect(TimeoutHandle::clear).is_some()
    }

    fn flush(self) {
        if self.cancel_save() {
            self.save();
        }
    }

    /// Saves the session to the URL if the user has changed anything.
    fn save(self) {
        let is_seeking = self.page.store.clock.with_untracked(|it| it.seeking_percent.is_some());
        if self.page.change_count.get_untracked() > 0
            && !is_seeking
            && let Some(saved) = self.saveable_document()
        {
            self.write_url(&saved.hash);
            self.page.store_exam_attempt(&saved.hash);
        }
    }

    /// Returns whether the cluster is booting, or about to be replaced by one that is opening.
    pub fn is_in_transition(self) -> bool {
        let store = self.page.store;
        store.clock.with(|it| it.booting) || store.loading.get().is_some() || self.opening.get()
    }

    /// Returns the document to save, or `None` while booting or opening, and after a panic.
    pub fn saveable_document(self) -> Option<SavedSession> {
        (!untrack(|| self.is_in_transition()) && !panic::has_panicked()).then(|| self.document())
    }

    /// Serializes the current session and stores it for the crash page.
    pub fn document(self) -> SavedSession {
        let saved = self.document_at(OpenAt::Resume, self.page.selected.get_untracked());
        panic::remember("report", &saved.script);
        saved
    }

    /// Serializes the session so that it opens at `start_at`, with this selection.
    pub fn document_at(self, start_at: OpenAt, selected: Option<Subject>) -> SavedSession {
        let page = self.page;
        // The active file comes first.
        let mut drafts = page.files.all();
        let active = page.active_file();
        orrery_view::order::sort_by_key(&mut drafts, |draft| active.as_ref() != Some(draft));
        let drafts = drafts.into_iter().map(|(name, text)| FileView { name, text }).collect();
        let extras = document::Workspace {
            drafts,
            terminal_input: terminal_input().map(|input| input.value()).unwrap_or_default(),
            selected,
            ..document::Workspace::default()
        };
        page.with_host(|host| host.save(&extras, start_at))
    }

    /// Serializes the open lesson with the learner's name, and without unsaved text.
    pub fn hand_in(self, learner: String) -> SavedSession {
        let extras = document::Workspace { learner, ..document::Workspace::default() };
        self.page.with_host(|host| host.save(&extras, OpenAt::Current))
    }

    /// Points the URL at `document`, through session storage if it is too long.
    pub fn write_url(self, document: &str) {
        let name = self.name.get_value();
        let hash = if document.len() <= HASH_MAX {
            session_storage::clear(&name);
            document.to_string()
        } else if session_storage::put(&name, document) {
            format!("{STORAGE_PREFIX}{name}")
        } else {
            return self.warn_once();
        };
        // The document supersedes these parameters.
        url::write(&[("seed", None), ("masters", None), ("scene", None)], false);
        url::set(&format!("#{hash}"), &name.into(), false);
    }

    /// Warns, only once, that the session cannot be saved.
    fn warn_once(self) {
        if !self.warned.get_value() {
            self.warned.set_value(true);
            let page = self.page;
            let save = Arc::new(move || super::files::save(self));
            page.offer(page.lang.get_untracked().cannot_save(), Some((Lang::save_file, save)));
        }
    }

    /// Saves the cluster to session storage, since the URL of a history entry cannot be changed
    /// after leaving it. Returns its document.
    pub fn leave(self) -> Option<String> {
        self.cancel_save();
        let document = self.saveable_document()?.hash;
        if self.page.change_count.get_untracked() > 0 {
            // Without storage, the last document written to the URL remains.
            session_storage::put(&self.name.get_value(), &document);
            self.page.store_exam_attempt(&document);
            self.page.change_count.set(0);
        }
        Some(document)
    }
}

/// Takes the name of the cluster that was last unloaded, if it had the current URL.
pub fn take_last_name() -> Option<String> {
    let stored = session_storage::find(LAST_NAME)?;
    session_storage::clear(LAST_NAME);
    Some(stored.strip_suffix(&href())?.strip_suffix(' ')?.to_owned())
}

fn href() -> String {
    window().location().href().unwrap_or_default()
}

/// Returns the terminal's input element.
pub fn terminal_input() -> Option<HtmlInputElement> {
    document().get_element_by_id(terminal::INPUT)?.dyn_into().ok()
}

/// Returns a cluster name that is unique in this tab, based on the current time.
pub fn new_name() -> String {
    format!("{:x}", dom::unix_ms())
}
