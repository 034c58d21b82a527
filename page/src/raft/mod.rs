//! The Raft view: a picture of the members, their client and their logs, and a panel beside it.
//!
//! The engine computes it only while it is visible.

mod actions;
mod client;
mod experiments;
mod logs;
mod member;
mod messages;
mod notes;
mod panel;
mod partitions;
mod request;
mod ring;
mod settings;
mod timers;
mod writes;

use leptos::prelude::*;

use super::derived::{distinct, memo};
use super::keys::press;
use crate::context::{context, feature_context};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::focus::Part;

pub use panel::RaftPanel;
pub use request::request;

feature_context! {
    RaftContext {
        raft: RaftState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The settings that the picture and the panel share.
#[derive(Clone, Copy, Default)]
pub struct RaftState {
    /// Whether Play runs in real time instead of by steps.
    pub is_real_time: RwSignal<bool>,
    /// Whether the logs show the leader's match and next index for each follower.
    shows_progress: RwSignal<bool>,
}

/// The picture. Where the panel is not beside it, a toolbar has the panel's actions.
#[component]
pub fn RaftSandbox() -> impl IntoView {
    let cx: RaftContext = context();
    cx.send(Intent::Bench(true));
    save_swap(cx);
    on_cleanup(move || {
        cx.send(Intent::Bench(false));
        save_swap(cx);
        // A selection in the sandbox means nothing in the user's cluster.
        if cx.store.inspector.with_untracked(Option::is_none) {
            cx.selected.set(None);
        }
    });
    Effect::new(move || {
        let by_steps = !cx.raft.is_real_time.get();
        untrack(|| cx.send(Intent::PlayBySteps(by_steps)));
    });
    let size = distinct(move || cx.store.raft.with(|it| (it.members.len(), it.name_chars())));
    // Messages travel faster when steps follow each other faster.
    let haste = distinct(move || cx.store.clock.with(|it| (it.speed.thousandths / 1000).max(1)));
    let style = move || {
        let (members, name_chars) = size.get();
        format!("--members:{members};--name:{name_chars};--haste:{}", haste.get())
    };
    let has_lesson = memo(move || cx.mode.has_lesson());
    let has_toolbar = move || cx.mode.is_embed() || has_lesson.get() || cx.layout.is_phone.get();
    let has_logs = memo(move || has_logs(cx));
    let has_timers = memo(move || {
        !has_logs.get() && cx.store.focus.with(|it| it.stages.iter().any(|it| it == "timers"))
    });
    let has_learner =
        distinct(move || cx.store.raft.with(|it| it.members.iter().any(|it| it.is_learner)));
    view! {
        <section
            class="raft"
            class:raft--lesson=has_lesson
            class:raft--bare=move || !has_logs.get() && !has_timers.get()
            class:raft--timers=has_timers
            class:raft--stepped=move || {
                !cx.raft.is_real_time.get() && !cx.mode.is_interactive() || !cx.store.playing.get()
            }
            class:raft--many=move || { size.get().0 > 5 }
            class:raft--progress=move || cx.raft.shows_progress.get() || has_learner.get()
            data-members=move || size.get().0
            style=style
            on:keydown=move |event| press(cx.to(), Area::Bench, &event, |_| ())
        >
            <div class="raft__main">
                <ring::Ring/>
                <Show when=move || has_logs.get()>
                    <div class="raft__side">
                        {move || (!has_lesson.get()).then(|| request(cx))}
                        <logs::Logs/>
                        <writes::Writes/>
                    </div>
                </Show>
                {move || has_timers.get().then(|| timers::chart(cx))}
                <Show when=has_toolbar>
                    <panel::Toolbar/>
                </Show>
            </div>
        </section>
    }
}

/// Returns whether the logs are drawn. `show only etcd` asks for the members without them.
fn has_logs(cx: RaftContext) -> bool {
    cx.store.focus.with(|it| it.shows(Part::Log) || !it.asks_for(Part::Etcd))
}

/// Saves a session that the user has changed, since the sandbox and the cluster may have swapped.
fn save_swap(cx: RaftContext) {
    if cx.workspace.change_count.get_untracked() > 0 && !untrack(|| cx.mode.has_lesson()) {
        cx.workspace.note_change();
    }
}
