//! Autosave: writes the session to the URL, and to session storage on leaving a cluster.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;

use super::open::Then;
use super::shelf;
use crate::console::terminal;
use crate::page::Page;
use crate::steady::steady;
use crate::{dom, panic, url};
use orrery_view::document::{self, Kept, Stand};
use orrery_view::manuscript::FileView;
use orrery_view::words::Lang;

/// The delay between the last change and saving it.
const REST: Duration = Duration::from_secs(1);
/// The time a save may take during playback. If the last save took longer, saving waits for a
/// pause.
const SHARE_MS: f64 = 4.0;
/// Maximum length of a document in the URL; many programs truncate longer URLs.
const HASH_MAX: usize = 8000;
/// The prefix of a hash that refers to a document in session storage.
pub const IN_TAB: &str = "tab.";

/// Saves and restores the page's session.
#[derive(Clone, Copy)]
pub struct Desk {
    pub page: Page,
    /// The ID of this cluster among those in the tab's history.
    pub(super) name: StoredValue<String>,
    /// Whether a document is being opened, in which case there is nothing to save yet.
    pub(super) opens: StoredValue<bool>,
    /// The callback to run once the document has opened.
    pub(super) then: StoredValue<Option<Then>>,
    waits: StoredValue<Option<TimeoutHandle>>,
    /// The duration of the last save.
    spent_ms: StoredValue<f64>,
    /// Whether the user has been warned that the session cannot be saved.
    told: StoredValue<bool>,
}

impl Desk {
    /// Creates a workspace with a fresh cluster name.
    pub fn new(page: Page) -> Self {
        Self {
            page,
            name: StoredValue::new(new_name()),
            opens: StoredValue::new(false),
            then: StoredValue::new(None),
            waits: StoredValue::new(None),
            spent_ms: StoredValue::new(0.0),
            told: StoredValue::new(false),
        }
    }

    /// Starts saving changes automatically.
    pub fn watch(self) {
        let page = self.page;
        // Save when typing stops, playback pauses or a seek completes.
        let clock = page.board.clock;
        let state = steady(move || {
            clock.with(|clock| (clock.playing, clock.booting, clock.seeking_percent.is_some()))
        });
        Effect::new(move || {
            page.done.track();
            state.track();
            self.wait();
        });
        let listen = |event: &str, act: fn(Self)| {
            let listener = window_event_listener_untyped(event, move |_| act(self));
            on_cleanup(move || listener.remove());
        };
        // The terminal's input is a native element whose text is in no signal.
        listen("input", |desk| desk.page.done.update(|count| *count += 1));
        listen("focusout", Self::write_what_waits);
        listen("visibilitychange", Self::write);
        listen("pagehide", |desk| drop(desk.leave()));
    }

    fn wait(self) {
        self.stop_waiting();
        if self.page.done.get_untracked() > 0 {
            let waits = set_timeout_with_handle(move || self.write_what_waits(), REST);
            self.waits.set_value(waits.ok());
        }
    }

    fn stop_waiting(self) -> bool {
        let waits = self.waits.try_update_value(Option::take).flatten();
        waits.inspect(TimeoutHandle::clear).is_some()
    }

    fn write_what_waits(self) {
        let plays = self.page.board.playing.get_untracked();
        if self.stop_waiting() && !(plays && self.spent_ms.get_value() > SHARE_MS) {
            self.write();
        }
    }

    /// Saves the session to the URL if the user has changed anything.
    fn write(self) {
        let start = dom::now_ms();
        if self.page.done.get_untracked() > 0
            && let Some(kept) = self.kept()
        {
            self.show(&kept.hash);
            self.spent_ms.set_value(dom::now_ms() - start);
        }
    }

    /// Returns the document to save, or `None` while booting, seeking or opening, and after a
    /// panic.
    pub fn kept(self) -> Option<Kept> {
        let page = self.page;
        let moves = page.board.clock.with_untracked(|c| c.booting || c.seeking_percent.is_some());
        if moves || self.opens.get_value() || panic::has_failed() {
            return None;
        }
        Some(self.document())
    }

    /// Serializes the current session and stores it for the crash page.
    pub fn document(self) -> Kept {
        let kept = self.document_at(Stand::Back);
        panic::remember("report", &kept.script);
        kept
    }

    /// Serializes the session so that it opens at `start_at`.
    pub fn document_at(self, stand: Stand) -> Kept {
        let page = self.page;
        // The active file comes first.
        let mut drafts = page.files.all();
        let shown = page.manuscript();
        orrery_view::order::sort_by_key(&mut drafts, |draft| shown.as_ref() != Some(draft));
        let drafts = drafts.into_iter().map(|(name, text)| FileView { name, text }).collect();
        let extras = document::Desk {
            drafts,
            typing: prompt().map(|input| input.value()).unwrap_or_default(),
            selected: page.selected.get_untracked(),
        };
        page.with_host(|host| host.keep(&extras, stand))
    }

    /// Points the URL at `document`, through session storage if it is too long.
    pub fn show(self, document: &str) {
        let name = self.name.get_value();
        let hash = if document.len() <= HASH_MAX {
            shelf::clear(&name);
            document.to_string()
        } else if shelf::put(&name, document) {
            format!("{IN_TAB}{name}")
        } else {
            return self.tell_once();
        };
        // The document supersedes these parameters.
        url::write(&[("seed", None), ("masters", None), ("scene", None)], false);
        url::show(&format!("#{hash}"), &name.into(), false);
    }

    /// Warns, only once, that the session cannot be saved.
    fn tell_once(self) {
        if !self.told.get_value() {
            self.told.set_value(true);
            let page = self.page;
            let save = Arc::new(move || super::files::save(self));
            page.offer(page.lang.get_untracked().cannot_keep(), Some((Lang::save_file, save)));
        }
    }

    /// Saves the cluster to session storage, since the URL of a history entry cannot be changed
    /// after leaving it. Returns its document.
    pub fn leave(self) -> Option<String> {
        self.stop_waiting();
        let document = self.kept()?.hash;
        if self.page.done.get_untracked() > 0 {
            // Without storage, the last document written to the URL remains.
            shelf::put(&self.name.get_value(), &document);
            self.page.done.set(0);
        }
        Some(document)
    }
}

/// Returns the terminal's input element.
pub fn prompt() -> Option<HtmlInputElement> {
    document().get_element_by_id(terminal::INPUT)?.dyn_into().ok()
}

/// Returns a cluster name that is unique in this tab, based on the current time.
pub fn new_name() -> String {
    let now = dom::call(&dom::get(&window(), "Date"), "now", &[]);
    format!("{:x}", now.and_then(|now| now.as_f64()).unwrap_or_default() as u64)
}
