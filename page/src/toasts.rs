//! Toast notifications, announced through a polite live region.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use crate::context::{Context, context};
use crate::dom;
use crate::page::Centre;
use crate::text::{label, t};
use crate::widgets::{Button, IconButton};
use orrery_i18n::{Lang, Texts, chrome, course, overview, raft, timebar, traffic};
use orrery_protocol::host::Notice;
use orrery_ui_model::intent::Intent;

const TIMEOUT: Duration = Duration::from_secs(6);
const OFFER_TIMEOUT: Duration = Duration::from_secs(20);

/// A temporary notification.
#[derive(Clone)]
pub struct Toast {
    pub id: u64,
    pub notice: Notice,
    /// An optional action button.
    pub action: Option<ToastAction>,
    /// Whether it stays until it is dismissed.
    pub is_warning: bool,
}

/// A toast's button: its label and its handler.
///
/// Not a `Callback`, which would be disposed with the component that created it, such as a dialog.
pub type ToastAction = (&'static Texts, Arc<dyn Fn() + Send + Sync>);

#[derive(Clone, Copy)]
pub struct ToastState {
    pub shown: RwSignal<Vec<Toast>>,
    next_id: StoredValue<u64>,
    lang: RwSignal<Lang>,
}

impl ToastState {
    pub fn new(lang: RwSignal<Lang>) -> Self {
        Self { shown: RwSignal::default(), next_id: StoredValue::default(), lang }
    }

    /// Shows a longer-lived toast, with an optional action button.
    pub fn offer(self, text: &str, offer: Option<ToastAction>) {
        self.show(Notice::Text(text.into()), offer, OFFER_TIMEOUT);
    }

    /// Shows a toast that stays until it is dismissed, and returns its ID.
    pub fn warn(self, text: &str, action: Option<ToastAction>) -> u64 {
        self.add(Notice::Text(text.into()), action, true)
    }

    fn show(self, notice: Notice, action: Option<ToastAction>, timeout: Duration) {
        let id = self.add(notice, action, false);
        set_timeout(move || self.dismiss(id), timeout);
    }

    fn add(self, notice: Notice, action: Option<ToastAction>, is_warning: bool) -> u64 {
        let id = self.next_id.get_value();
        self.next_id.set_value(id + 1);
        self.shown.update(|toasts| {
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
        self.shown.update(|toasts| toasts.retain(|toast| toast.id != id));
    }

    /// Copies `text` to the clipboard, and reports whether the browser allowed it.
    pub fn copy(self, text: &str) {
        dom::copy(text, move |is_copied| {
            let message = if is_copied { &chrome::COPIED } else { &chrome::COPY_DENIED };
            self.show(Notice::Text(message[self.lang.get_untracked()].into()), None, TIMEOUT);
        });
    }
}

/// Shows a toast. One with a result stays longer.
pub fn notify(cx: Context, notice: Notice) {
    let timeout = if matches!(notice, Notice::Replayed(..)) { OFFER_TIMEOUT } else { TIMEOUT };
    // The notice of a new branch arrives before the clock that is on it.
    let left = cx.store.clock.with_untracked(|clock| clock.branch);
    let compare: ToastAction =
        (&chrome::COMPARE_BRANCHES, Arc::new(move || cx.send(Intent::Compare(Some(left)))));
    let can_compare =
        matches!(notice, Notice::Branched(_)) && cx.centre.get_untracked() == Centre::Map;
    let action = match notice {
        Notice::AppliedWhilePaused => Some(play_action(cx)),
        _ => can_compare.then_some(compare),
    };
    cx.toasts.show(notice, action, timeout);
}

fn play_action(cx: Context) -> ToastAction {
    (&timebar::PLAY, Arc::new(move || cx.send(Intent::Play)))
}

/// Says that a remedy cannot take effect while time is paused, if it is.
pub fn offer_play(cx: Context) {
    let is_stepped = cx.centre.get_untracked() == Centre::Raft;
    if !cx.store.playing.get_untracked() && !is_stepped {
        let notice = Notice::Message(orrery_i18n::shells::PAUSED.map(String::from));
        cx.toasts.show(notice, Some(play_action(cx)), TIMEOUT);
    }
}

/// The visible toasts.
#[component]
pub fn Toasts() -> impl IntoView {
    let cx: Context = context();
    view! {
        <div class="toasts" role="status" aria-live="polite" aria-label=t(&chrome::NOTICES)>
            <For
                each=move || cx.toasts.shown.get()
                key=|toast| toast.id
                children=move |Toast { id, notice, action, is_warning }| view! {
                    <div class="toasts__toast" class:toasts__toast--warning=is_warning>
                        <span class="toasts__text">{move || text(cx, &notice)}</span>
                        {action.map(|(label, handler)| view! {
                            <Button on_click=move |_| {
                                cx.toasts.dismiss(id);
                                handler();
                            }>
                                {t(label)}
                            </Button>
                        })}
                        <IconButton
                            icon="close"
                            class="icon-button--small"
                            label=label(&chrome::DISMISS)
                            on_click=move |_| cx.toasts.dismiss(id)
                        />
                    </div>
                }
            />
        </div>
    }
}

fn text(cx: Context, notice: &Notice) -> String {
    let lang = cx.lang.get();
    match notice {
        Notice::Branched(branch) => {
            let branch = cx.store.branches.with(|all| all.get(branch.0 as usize).cloned());
            let name = branch.map(|it| crate::centre::branch_name(&it, lang));
            timebar::branch_started(&name.unwrap_or_default()).plain(lang)
        }
        Notice::NothingAhead
            if cx.centre.get() == Centre::Raft
                && cx.store.raft.with_untracked(|it| it.folds && it.leader().is_some()) =>
        {
            raft::ONLY_HEARTBEATS[lang].to_string()
        }
        Notice::NothingAhead => chrome::NOTHING_AHEAD[lang].to_string(),
        Notice::ContinuedFromSolution => course::PLAYER_CONTINUED[lang].to_string(),
        Notice::AppliedWhilePaused => {
            format!("{}. {}", chrome::APPLIED_PAUSED[lang], chrome::APPLIED_PAUSED_HINT[lang])
        }
        Notice::Imported(imported) => chrome::imported(*imported, lang),
        Notice::MemoryIsLow => overview::MEMORY_IS_LOW[lang].to_string(),
        Notice::Replayed(before, after) => traffic::replayed(*before, *after).text(lang),
        Notice::Message(texts) => lang.pick(texts).clone(),
        Notice::Text(text) => text.to_string(),
    }
}
