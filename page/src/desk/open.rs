//! Opening documents from the URL and the browser history, and applying the result.

use std::sync::Arc;

use leptos::prelude::*;

use super::keep::{Desk, IN_TAB, new_name, prompt};
use super::shelf;
use crate::page::Offer;
use crate::url;
use orrery_view::document::Make;
use orrery_view::intent::Intent;
use orrery_view::manuscript::FileView;
use orrery_view::words::Lang;

/// A localized message.
type Word = fn(Lang) -> &'static str;

/// A callback to run once a document has opened.
pub type Then = Box<dyn FnOnce() + Send + Sync>;

impl Desk {
    /// Opens the document in the URL on page load.
    pub fn open_first(self) {
        match url::state().as_string() {
            Some(name) => self.name.set_value(name),
            None => self.name_entry(),
        }
        if let Some(document) = self.asked() {
            if prompt().is_some_and(|prompt| !prompt.value().is_empty()) {
                self.page.done.update(|count| *count += 1);
            }
            self.open(document, None);
        }
    }

    /// Applies the result of each open: restores the files and the half-typed line, and reports
    /// errors.
    pub fn show_opened(self) {
        let page = self.page;
        Effect::new(move || {
            let Some(mut opened) = page.opened.get() else {
                return;
            };
            self.opens.set_value(false);
            let then = self.then.try_update_value(Option::take).flatten();
            if opened.is_there {
                // Keep whatever the user typed while the document was loading.
                let is_typed = page.done.get_untracked() > 0;
                page.files.clear(is_typed);
                if let Some(prompt) = prompt()
                    && (!is_typed || prompt.value().is_empty())
                {
                    prompt.set_value(&opened.typing);
                }
            }
            let is_empty = page.manuscript().is_none_or(|(_, text)| text.is_empty());
            if opened.files.is_empty() && is_empty {
                opened.files.extend(page.first_file.get_value());
            }
            // Open in reverse, so that the first file ends up active.
            for FileView { name, text } in opened.files.into_iter().rev() {
                page.files.open(name, text);
            }
            match then {
                Some(then) if opened.is_there => then(),
                // The open failed, so the current cluster must be saved again.
                Some(_) => page.done.update(|count| *count += 1),
                None => {}
            }
            if let Some(trouble) = opened.trouble {
                page.offer(&page.lang.get_untracked().trouble(&trouble), None);
            }
        });
    }

    /// Listens for browser history navigation.
    pub fn follow_history(self) {
        let listener = window_event_listener_untyped("popstate", move |_| self.arrive());
        on_cleanup(move || listener.remove());
    }

    /// Handles navigation to a history entry, or to a link pasted into the address bar.
    fn arrive(self) {
        let page = self.page;
        let address = url::read();
        page.centre.set(address.centre);
        page.as_table.set(address.table);
        let name = url::state().as_string();
        if name == Some(self.name.get_value()) {
            // This is another view of the same cluster, whose entry lacks the latest changes.
            return page.done.update(|count| *count += 1);
        }
        let is_mine = page.done.get_untracked() > 0;
        let mine = self.leave();
        match name {
            Some(name) => {
                self.name.set_value(name);
                match self.asked() {
                    Some(document) => self.open(document, None),
                    // The entry has no document because the user changed nothing there.
                    None => drop(window().location().reload()),
                }
            }
            None => {
                self.name.set_value(new_name());
                self.name_entry();
                if let Some(document) = self.asked() {
                    let offer = move || self.offer(Lang::link_opened, Lang::back_to_mine, mine);
                    self.open(document, is_mine.then(|| Box::new(offer) as Then));
                }
            }
        }
    }

    /// Stores the cluster's name in the current history entry.
    fn name_entry(self) {
        let hash = window().location().hash().unwrap_or_default();
        if !self.page.embed {
            url::show(&hash, &self.name.get_value().into(), false);
        }
    }

    /// Returns the document of the current history entry. Session storage, written on leaving the
    /// entry, is newer than the URL and takes precedence.
    fn asked(self) -> Option<String> {
        let hash = url::document();
        if self.page.embed {
            return hash;
        }
        if let Some(document) = shelf::find(&self.name.get_value()) {
            self.show(&document);
            return Some(document);
        }
        let elsewhere = hash.as_ref()?.strip_prefix(IN_TAB).map(shelf::find);
        match elsewhere {
            Some(None) => {
                let said = self.page.lang.get_untracked().kept_elsewhere();
                self.page.offer(said, None);
                None
            }
            Some(found) => found,
            None => hash,
        }
    }

    /// Opens a document and calls `on_opened` if that succeeds.
    fn open(self, document: String, then: Option<Then>) {
        self.opens.set_value(true);
        self.then.set_value(then);
        self.page.send(Intent::Open(document));
    }

    /// Replaces the cluster with the one that `script` describes.
    pub fn open_script(self, script: String) {
        self.open_beside(script, Lang::file_opened, Lang::undo);
    }

    /// Replaces the cluster with that of a lesson from the library.
    pub fn open_lesson(self, script: String) {
        self.open_beside(script, Lang::lesson_opened, Lang::leave_lesson);
    }

    fn open_beside(self, script: String, said: Word, back: Word) {
        let mine = self.leave();
        let then = move || {
            self.add_entry();
            self.offer(said, back, mine);
        };
        self.open(script, Some(Box::new(then)));
    }

    /// Replaces the cluster with a new one.
    pub fn begin(self, make: Make) {
        let mine = self.leave();
        self.add_entry();
        // Starting a new cluster also cancels an open in progress.
        self.opens.set_value(false);
        self.page.send(Intent::Begin(make));
        self.offer(Lang::has_begun, Lang::undo, mine);
    }

    /// Imports objects from a real cluster. If they include nodes, the cluster is replaced.
    pub fn import(self, text: String) {
        let mine = self.leave();
        let then: Then = Box::new(move || {
            self.add_entry();
            self.offer(Lang::has_begun, Lang::undo, mine);
        });
        self.then.set_value(Some(then));
        self.page.send(Intent::Import(text));
    }

    /// Pushes a new history entry for the current cluster.
    fn add_entry(self) {
        let location = window().location();
        let path = location.pathname().unwrap_or_default();
        let query = location.search().unwrap_or_default();
        self.name.set_value(new_name());
        url::show(&format!("{path}{query}"), &self.name.get_value().into(), true);
        url::write(&[("scene", None)], false);
        // The new entry's URL has no document yet, so trigger a save.
        self.page.done.update(|count| *count += 1);
    }

    /// Shows `message` in a toast, with a button that reopens the replaced `document`.
    fn offer(self, said: Word, back: Word, document: Option<String>) {
        let offer = |document: String| -> Offer {
            let open = move || {
                self.leave();
                self.open(document.clone(), Some(Box::new(move || self.add_entry())));
            };
            (back, Arc::new(open))
        };
        self.page.offer(said(self.page.lang.get_untracked()), document.map(offer));
    }
}
