//! The sandbox's side notes: Raft's safety invariants and etcd's log output.

use leptos::prelude::*;

use super::RaftContext;
use crate::context::context;
use crate::derived::distinct;
use crate::text::t;
use orrery_i18n::raft;
use orrery_view::raft::{RaftLogLine, SafetyInvariant};

/// The safety invariants, each with an indicator that turns red on a violation.
#[component]
pub fn Invariants() -> impl IntoView {
    let cx: RaftContext = context();
    let lamp = move |lamp: SafetyInvariant| {
        let holds =
            distinct(move || cx.store.raft.with(|raft| !raft.lamps.contains(&(lamp, false))));
        let state = move || (!holds.get()).then(|| raft::NEVER[cx.lang.get()]);
        view! {
            <li>
                <button
                    type="button"
                    class="lamp"
                    class:lamp--broken=move || !holds.get()
                    data-tip=move || raft::invariant_reason(lamp)[cx.lang.get()]
                >
                    <span class="lamp__light" aria-hidden="true"></span>
                    <span class="lamp__name">{move || raft::invariant(lamp)[cx.lang.get()]}</span>
                    <strong class="lamp__state">{state}</strong>
                </button>
            </li>
        }
    };
    view! {
        <div class="lamps">
            <p class="raft__title">{t(&raft::ALWAYS)}</p>
            <ul class="lamps__list">{SafetyInvariant::ALL.map(lamp).into_iter().collect_view()}</ul>
        </div>
    }
}

/// The members' latest log lines, verbatim from etcd.
#[component]
pub fn EtcdOutput() -> impl IntoView {
    let cx: RaftContext = context();
    let lines = distinct(move || cx.store.raft.with(|raft| raft.said.clone()));
    let line = move |entry: RaftLogLine| {
        let RaftLogLine { who: member, line, meaning } = entry;
        let meaning = meaning.map(|meaning| move || *cx.lang.get().pick(&meaning));
        view! {
            <li class="saying">
                <span class="saying__who">{member.to_string()}</span>
                <span class="saying__what" lang="en">{line.to_string()}</span>
                <span class="saying__means">{meaning}</span>
            </li>
        }
    };
    view! {
        <div class="sayings">
            <p class="raft__title">{t(&raft::LOG_LINES)}</p>
            <Show
                when=move || lines.with(|lines| !lines.is_empty())
                fallback=move || view! { <p class="raft__hint">{t(&raft::QUIET)}</p> }
            >
                <ul class="sayings__list">
                    {move || lines.get().into_iter().map(line).collect_view()}
                </ul>
            </Show>
        </div>
    }
}
