//! The four things to try in the Raft view.

use leptos::prelude::*;

use super::RaftContext;
use crate::context::context;
use crate::derived::distinct;
use crate::icons::Icon;
use crate::text::{Message, t};
use orrery_i18n::{Texts, raft, raft_labels as labels};
use orrery_ui_model::intent::Intent;
use orrery_view::raft::{MemberAction, RaftAction, RaftView};
use orrery_view::story::Fault;

struct Experiment {
    icon: &'static str,
    label: Message,
    hint: Texts,
    /// Whether playback starts. A split waits, so that the user can write to the old leader.
    plays: bool,
    /// Returns what to send, if the experiment is possible now.
    intent: fn(&RaftView) -> Option<Intent>,
}

const EXPERIMENTS: [Experiment; 4] = [
    Experiment {
        icon: "plus",
        label: &raft::WRITE,
        hint: labels::WRITE_HINT,
        plays: false,
        intent: |_| Some(Intent::Raft(RaftAction::Write)),
    },
    Experiment {
        icon: "break",
        label: &raft::CRASH_LEADER,
        hint: labels::CRASH_HINT,
        plays: true,
        intent: |raft| {
            Some(Intent::Raft(RaftAction::Member(raft.leader()?.name.clone(), MemberAction::Crash)))
        },
    },
    Experiment {
        icon: "cut",
        label: &raft::SPLIT_LABEL,
        hint: labels::SPLIT_HINT,
        plays: false,
        intent: |raft| {
            let groups = Some(raft.split()).filter(|[minority, _]| !minority.is_empty())?;
            Some(Intent::Raft(RaftAction::Groups(groups.into())))
        },
    },
    Experiment {
        icon: "check",
        label: &labels::REPAIR,
        hint: labels::REPAIR_HINT,
        plays: true,
        intent: |_| Some(Intent::Fault(Fault::HealAll)),
    },
];

#[component]
pub fn Experiments() -> impl IntoView {
    let cx: RaftContext = context();
    let button = move |Experiment { icon, label, hint, plays, intent }: Experiment| {
        let intent = distinct(move || cx.store.raft.with(|raft| intent(raft)));
        let run = move |_| {
            let Some(intent) = intent.get_untracked() else { return };
            // Play comes first, so that the command's caption is shown for a whole step.
            if plays && !untrack(|| cx.mode.has_lesson()) {
                cx.send(Intent::Play);
            }
            cx.send(intent);
        };
        // `disabled` would take the focus away, and the keys with it.
        view! {
            <button
                type="button"
                class="button"
                aria-disabled=move || intent.with(Option::is_none).then_some("true")
                on:click=run
            >
                <Icon name=icon/>
                <span>{t(label)}</span>" "
                <small>{move || hint[cx.lang.get()]}</small>
            </button>
        }
    };
    view! { <div class="raft__experiments">{EXPERIMENTS.map(button).collect_view()}</div> }
}
