//! Keeps a reader's work in an embed across a reload, in the tab's storage.
//!
//! Invariant: a cluster that the host page drives is not kept, because the host would repeat its
//! commands on it.

use std::sync::Arc;

use leptos::prelude::*;

use super::Workspace;
use crate::storage::{TAB, new_session};
use crate::url;
use orrery_i18n::embed as texts;
use orrery_view::player::Outcome;

/// Who has acted on an embed's cluster. A later variant overrides an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Driver {
    Nobody,
    Reader,
    Host,
}

/// Returns the embed's name in the storage. `embed/poster.js` computes the same.
fn storage_name() -> String {
    let settings = ["view", "seed", "masters", "members", "scene"].map(url::param).join(" ");
    let hash = window().location().hash().unwrap_or_default();
    format!("embed {settings} {hash}")
}

impl Workspace {
    pub fn note_driver(self, driver: Driver) {
        self.driver.update_value(|known| *known = driver.max(*known));
        if driver == Driver::Host {
            TAB.remove(&self.embed_name.get_value());
        }
    }

    /// Opens the stored work, or else the document in the URL, and stores the work on leaving.
    pub(super) fn open_embed(self) {
        // A tutorial's script stores its cluster.
        if url::param("resume") == "0" || url::param("tutorial") == "1" {
            return self.open_link();
        }
        self.embed_name.set_value(storage_name());
        let stored = TAB.find(&self.embed_name.get_value()).unwrap_or_default();
        // If the document cannot be opened, the next reload starts afresh.
        TAB.remove(&self.embed_name.get_value());
        match stored.split_once(' ') {
            Some((_, document)) => {
                self.open(
                    new_session(document.to_owned()),
                    Some(Box::new(move || self.offer_start_over())),
                );
            }
            None => self.open_link(),
        }
        for event in ["pointerup", "keyup"] {
            self.listen(event, |workspace| workspace.note_driver(Driver::Reader));
        }
        for event in ["beforeunload", "pagehide", "visibilitychange"] {
            self.listen(event, Self::store_work);
        }
    }

    fn open_link(self) {
        url::document().into_iter().for_each(|document| self.open(new_session(document), None));
    }

    fn store_work(self) {
        if self.driver.get_value() != Driver::Reader {
            return;
        }
        let Some(saved) = self.saveable_document() else { return };
        let outcome = self.page.store.player.with_untracked(|view| view.as_ref()?.outcome);
        let state = if outcome == Some(Outcome::Solved) { "solved" } else { "begun" };
        TAB.put(&self.embed_name.get_value(), &format!("{state} {}", saved.hash));
    }

    fn offer_start_over(self) {
        self.note_driver(Driver::Reader);
        let start_over = Arc::new(move || {
            // Only a reader's cluster is kept.
            self.note_driver(Driver::Host);
            _ = window().location().reload();
        });
        let text = self.page.lang.get_untracked().pick(&texts::RESUMED);
        self.page.toasts.offer(text, Some((&texts::START_OVER, start_over)));
    }
}
