//! Showing and dismissing toasts.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use crate::dom;
use crate::page::{Centre, Page, Toast, ToastAction};
use orrery_i18n::Lang;
use orrery_protocol::host::Notice;
use orrery_ui_model::intent::Intent;

const OFFER_TIMEOUT: Duration = Duration::from_secs(20);

impl Page {
    /// Shows a toast. One with a result stays longer.
    pub fn notify(self, notice: Notice) {
        let seconds = if matches!(notice, Notice::Replayed(..)) { 20 } else { 6 };
        // The notice of a new branch arrives before the clock that is on it.
        let left = self.store.clock.with_untracked(|clock| clock.branch);
        let compare: ToastAction =
            (Lang::compare_branches, Arc::new(move || self.send(Intent::Compare(Some(left)))));
        let can_compare =
            matches!(notice, Notice::Branched(_)) && self.centre.get_untracked() == Centre::Cluster;
        let action = match notice {
            Notice::AppliedWhilePaused => Some(self.play_action()),
            _ => can_compare.then_some(compare),
        };
        self.toast(notice, action, Duration::from_secs(seconds));
    }

    fn play_action(self) -> ToastAction {
        (Lang::play, Arc::new(move || self.send(Intent::Play)))
    }

    /// Says that a remedy cannot take effect while time is paused, if it is.
    pub fn offer_play(self) {
        let is_stepped = self.centre.get_untracked() == Centre::Raft;
        if !self.store.playing.get_untracked() && !is_stepped {
            let notice = Notice::Message(orrery_i18n::shells::PAUSED.map(String::from));
            self.toast(notice, Some(self.play_action()), Duration::from_secs(6));
        }
    }

    /// Shows a longer-lived toast, with an optional action button.
    pub fn offer(self, text: &str, offer: Option<ToastAction>) {
        self.toast(Notice::Text(text.into()), offer, OFFER_TIMEOUT);
    }

    /// Shows a toast that stays until it is dismissed, and returns its ID.
    pub fn warn(self, text: &str, action: ToastAction) -> u64 {
        self.add_toast(Notice::Text(text.into()), Some(action), true)
    }

    fn toast(self, notice: Notice, action: Option<ToastAction>, timeout: Duration) {
        let id = self.add_toast(notice, action, false);
        set_timeout(move || self.dismiss(id), timeout);
    }

    fn add_toast(self, notice: Notice, action: Option<ToastAction>, is_warning: bool) -> u64 {
        let id = self.next_toast.get_value();
        self.next_toast.set_value(id + 1);
        self.toasts.update(|toasts| {
            toasts.retain(|toast| toast.notice != notice);
            let oldest = toasts.iter().position(|toast| !toast.is_warning);
            if let Some(oldest) = oldest.filter(|_| toasts.len() >= 2) {
                toasts.remove(oldest);
            }
            toasts.push(Toast { id, notice, action, is_warning });
        });
        id
    }

    /// Removes a toast.
    pub fn dismiss(self, id: u64) {
        self.toasts.update(|toasts| toasts.retain(|toast| toast.id != id));
    }

    /// Copies `text` to the clipboard, and reports whether the browser allowed it.
    pub fn copy(self, text: &str) {
        let copied = dom::copy(text);
        leptos::task::spawn_local(async move {
            let message = if copied.await { Lang::copied } else { Lang::copy_denied };
            self.notify(Notice::Text(message(self.lang.get_untracked()).into()));
        });
    }
}
