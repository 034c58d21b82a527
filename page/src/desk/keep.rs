//! When the address is written, and what is put away when a cluster is left.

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

/// So long after the last thing that was done it is kept.
const REST: Duration = Duration::from_secs(1);
/// What keeping may take between two frames while time runs. Where it takes longer it waits until
/// time is held.
const SHARE_MS: f64 = 4.0;
/// The longest document that goes into the address; many a program cuts longer ones.
const HASH_MAX: usize = 8000;
/// How the hash begins that leads to a document of this tab's storage.
pub const IN_TAB: &str = "tab.";

/// What keeps the cluster of a page.
#[derive(Clone, Copy)]
pub struct Desk {
    /// The page.
    pub page: Page,
    /// Which cluster this is, among those that the history of this tab leads to.
    pub(super) name: StoredValue<String>,
    /// Whether a document is being opened, so that there is nothing to keep yet.
    pub(super) opens: StoredValue<bool>,
    /// What follows when it is there.
    pub(super) then: StoredValue<Option<Then>>,
    waits: StoredValue<Option<TimeoutHandle>>,
    /// How long it took to keep what there is.
    spent_ms: StoredValue<f64>,
    /// Whether the person knows that it cannot be kept.
    told: StoredValue<bool>,
}

impl Desk {
    /// A desk for a cluster that has no name yet.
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

    /// Keeps what is done from now on.
    pub fn watch(self) {
        let page = self.page;
        // A text rests, time is held, a seek has arrived.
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
        // The line of the terminal is the browser's own.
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

    /// Writes the address, if anything has been done.
    fn write(self) {
        let start = dom::now_ms();
        if self.page.done.get_untracked() > 0
            && let Some(kept) = self.kept()
        {
            self.show(&kept.hash);
            self.spent_ms.set_value(dom::now_ms() - start);
        }
    }

    /// The document to keep; none while there is nothing that could be kept.
    pub fn kept(self) -> Option<Kept> {
        let page = self.page;
        let moves = page.board.clock.with_untracked(|c| c.booting || c.seeking_percent.is_some());
        if moves || self.opens.get_value() || panic::has_failed() {
            return None;
        }
        Some(self.document())
    }

    /// Everything there is at this moment, as a document.
    pub fn document(self) -> Kept {
        let kept = self.document_at(Stand::Back);
        panic::remember("report", &kept.script);
        kept
    }

    /// The same for whoever is to stand there.
    pub fn document_at(self, stand: Stand) -> Kept {
        let page = self.page;
        // The one that is shown comes first.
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

    /// Has the address lead to a document.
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
        // What they said is in the document.
        url::write(&[("seed", None), ("masters", None), ("scene", None)], false);
        url::show(&format!("#{hash}"), &name.into(), false);
    }

    /// Says once that a cluster cannot be kept.
    fn tell_once(self) {
        if !self.told.get_value() {
            self.told.set_value(true);
            let page = self.page;
            let save = Arc::new(move || super::files::save(self));
            page.offer(page.lang.get_untracked().cannot_keep(), Some((Lang::save_file, save)));
        }
    }

    /// Puts the cluster away as it is at this moment, for an address that is left can no longer be
    /// written. Gives its document.
    pub fn leave(self) -> Option<String> {
        self.stop_waiting();
        let document = self.kept()?.hash;
        if self.page.done.get_untracked() > 0 {
            // Without storage there is what the address said last.
            shelf::put(&self.name.get_value(), &document);
            self.page.done.set(0);
        }
        Some(document)
    }
}

/// The line of the terminal.
pub fn prompt() -> Option<HtmlInputElement> {
    document().get_element_by_id(terminal::INPUT)?.dyn_into().ok()
}

/// A name that no other cluster of this tab has.
pub fn new_name() -> String {
    let now = dom::call(&dom::get(&window(), "Date"), "now", &[]);
    format!("{:x}", now.and_then(|now| now.as_f64()).unwrap_or_default() as u64)
}
