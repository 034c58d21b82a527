//! Tells the user of a failed write, and follows the edits of other tabs.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::WorkspaceContext;
use super::{Workspace, address, files};
use crate::derived::memo;
use crate::storage::{Conflict, StorageError, new_session};
use crate::toasts::ToastAction;
use crate::url;
use orrery_i18n::{sessions as texts, workspace};

/// The parameter with which Clear all reports across its reload that the database did not open.
pub const UNCLEARED: &str = "uncleared";

/// Says why a stored session was not found.
pub fn report_missing(cx: WorkspaceContext) {
    let text = match cx.sessions.error.get_untracked() {
        Some(StorageError::Blocked) => texts::BLOCKED,
        _ => texts::NOT_ON_THIS_DEVICE,
    };
    cx.toasts.offer(text[cx.lang.get_untracked()], None);
}

impl Workspace {
    pub(super) fn start_alerts(self) {
        let cx = self.cx;
        if url::param(UNCLEARED) == "1" {
            url::write(&[(UNCLEARED, None)], false);
            cx.toasts.warn(texts::CLEAR_INCOMPLETE[cx.lang.get_untracked()], None);
        }
        let warning = memo(move || self.storage_warning());
        Effect::new(move |shown: Option<Option<u64>>| {
            shown.flatten().into_iter().for_each(|toast| cx.toasts.dismiss(toast));
            let (text, _) = warning.get()?;
            let save: ToastAction = (&workspace::SAVE_FILE, Arc::new(move || self.save_unsaved()));
            Some(cx.toasts.warn(text, Some(save)))
        });
        Effect::new(move || {
            let Some(conflict) = cx.sessions.last_conflict.get() else { return };
            let swap = Arc::new(move || self.use_copy(conflict.clone()));
            let swap: ToastAction = (&texts::USE_COPY, swap);
            cx.toasts.warn(texts::CONFLICT[cx.lang.get_untracked()], Some(swap));
        });
    }

    /// Returns the warning about unsaved work, and a number that changes when it is due again.
    fn storage_warning(self) -> Option<(&'static str, usize)> {
        let sessions = self.cx.sessions;
        let lang = self.cx.lang.get();
        let error = sessions.error.get()?;
        sessions.entries.track();
        let unsaved = sessions.unsaved();
        match error {
            _ if unsaved.is_empty() => None,
            StorageError::Failed => Some((texts::WRITE_FAILED[lang], unsaved.len())),
            _ if unsaved.iter().all(address::fits) => Some((texts::BLOCKED[lang], 0)),
            _ => Some((workspace::CANNOT_SAVE[lang], 0)),
        }
    }

    /// Downloads a file for each session that the store lacks.
    fn save_unsaved(self) {
        for session in self.cx.sessions.unsaved() {
            match session.entry.id == self.id() {
                true => files::save(self),
                false => files::save_script(&session.document),
            }
        }
    }

    /// Opens the stored state of the session on screen, if another tab has edited it.
    pub(super) fn follow_store(self) {
        let cx = self.cx;
        let Some(own) = self.entry.try_get_untracked() else { return };
        let Some(stored) = untrack(|| cx.sessions.entry(&own.id)) else { return };
        if own.version.includes(&stored.version) {
            return self.entry.update(|entry| {
                entry.was_stored = stored.was_stored && stored.version == own.version;
                entry.name = stored.name;
            });
        }
        // A hidden tab catches up when it is shown.
        if document().hidden() || self.opening.get_untracked() || self.leave().is_none() {
            return;
        }
        let has_conflict = self.entry.with_untracked(|own| !stored.version.includes(&own.version));
        // If the stored state does not open, this tab goes on as a session of its own.
        self.adopt(new_session(String::new()).entry);
        self.read_stored(own.id, move |session| {
            let notify = move || {
                if !has_conflict {
                    cx.toasts.offer(texts::CAUGHT_UP[cx.lang.get_untracked()], None);
                }
            };
            self.open_in_place(session, Some(Box::new(notify)));
        });
    }

    /// Goes on with the work that a conflict has set aside.
    fn use_copy(self, conflict: Conflict) {
        let stored = untrack(|| self.cx.sessions.entry(&conflict.id));
        if stored.is_none_or(|it| it.is_exam && !self.cx.learn.is_running_attempt(&it)) {
            // An attempt does not change after its exam has ended.
            return self.open_stored(conflict.copy_id);
        }
        self.leave();
        let is_current = self.begin_request();
        spawn_local(async move {
            match self.cx.sessions.swap(&conflict).await {
                _ if !is_current() => {}
                Some(session) => self.open_in_new_entry(session),
                None => self.cancel_request(),
            }
        });
    }
}
