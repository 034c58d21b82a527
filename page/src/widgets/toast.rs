//! Toast notifications, announced through a polite live region.

use leptos::prelude::*;

use crate::page::{Centre, Toast, page};
use crate::text::t;
use orrery_i18n::Lang;
use orrery_protocol::host::Notice;

use super::{Button, IconButton};

/// The visible toasts.
#[component]
pub fn Toasts() -> impl IntoView {
    let page = page();
    let dismiss = t(Lang::dismiss);
    let text = move |notice: &Notice| match notice {
        Notice::Branched(branch) => {
            let lang = page.lang.get();
            let name = page
                .store
                .branches
                .with(|all| Some(crate::centre::branch_name(all.get(branch.0 as usize)?, lang)));
            lang.branch_started(&name.unwrap_or_default())
        }
        Notice::NothingAhead
            if page.centre.get() == Centre::Raft
                && page.store.raft.with_untracked(|it| it.folds && it.leader().is_some()) =>
        {
            page.lang.get().raft_only_heartbeats().to_string()
        }
        Notice::NothingAhead => page.lang.get().nothing_ahead().to_string(),
        Notice::ContinuedFromSolution => page.lang.get().player_continued().to_string(),
        Notice::AppliedWhilePaused => {
            let lang = page.lang.get();
            format!("{}. {}", lang.applied_paused(), lang.applied_paused_hint())
        }
        Notice::Imported(imported) => page.lang.get().imported(*imported),
        Notice::MemoryIsLow => page.lang.get().memory_is_low().to_string(),
        Notice::Replayed(before, after) => page.lang.get().replayed(*before, *after),

        Notice::Message(texts) => page.lang.get().pick(texts).clone(),
        Notice::Text(text) => text.to_string(),
    };
    view! {
        <div class="toasts" role="status" aria-live="polite" aria-label=t(Lang::notices)>
            <For
                each=move || page.toasts.get()
                key=|toast| toast.id
                children=move |Toast { id, notice, action, is_warning }| view! {
                    <div class="toasts__toast" class:toasts__toast--warning=is_warning>
                        <span class="toasts__text">{move || text(&notice)}</span>
                        {action.map(|(label, handler)| view! {
                            <Button on_click=move |_| {
                                page.dismiss(id);
                                handler();
                            }>
                                {t(label)}
                            </Button>
                        })}
                        <IconButton
                            icon="close"
                            class="icon-button--small"
                            label=Signal::derive(move || dismiss().to_string())
                            on_click=move |_| page.dismiss(id)
                        />
                    </div>
                }
            />
        </div>
    }
}
