//! The user's writes: the stages of the last one, and the outcome of each.

use leptos::prelude::*;

use super::RaftContext;
use super::client::{ClientCommand, last_command};
use crate::console::terminal::TraceButton;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::text::t;
use orrery_i18n::{raft, raft_labels as labels};
use orrery_view::raft::RaftWrite;
use orrery_view::story::{ActivityEvent, WriteStage};

#[component]
pub fn Writes() -> impl IntoView {
    let cx: RaftContext = context();
    let command = last_command(cx);
    let current = memo(move || match cx.store.last_event.get() {
        Some(ActivityEvent::Explained(stage, _)) => stage,
        _ => None,
    });
    let stage = move |stage: WriteStage| {
        let is_current = move || (current.get() == Some(stage)).then_some("step");
        view! {
            <li aria-current=is_current>{move || raft::write_stage(stage)[cx.lang.get()]}</li>
        }
    };
    let is_done = move || command.get().is_some_and(|it| it.answer.as_deref() == Some("OK"));
    let echo = move |ClientCommand { line, answer, subject }: ClientCommand| {
        view! {
            <p class="raft__command">
                <code>{line}</code>
                {subject.map(|subject| view! { <TraceButton subject=subject/> })}
                <samp>
                    {answer}
                    {move || cx.store.busy.get().then(|| raft::NO_RESPONSE[cx.lang.get()])}
                </samp>
            </p>
        }
    };
    view! {
        <div class="raft__write">
            <p class="raft__title">{t(&raft::STAGES)}</p>
            <ol class="raft__stages" class:raft__stages--done=is_done>
                {WriteStage::ALL.map(stage).collect_view()}
            </ol>
            {move || command.get().map(echo)}
            {list(cx)}
        </div>
    }
}

fn list(cx: RaftContext) -> AnyView {
    let writes = distinct(move || cx.store.raft.with(|raft| raft.writes.clone()));
    let item = move |write: RaftWrite| {
        view! {
            <li data-outcome=write.outcome.slug()>
                <code>{write.label.to_string()}</code>" "
                {cx.lang.get().pick(&write.text).to_string()}
            </li>
        }
    };
    let label = move || *cx.lang.get().pick(&labels::WRITES);
    view! {
        <ol class="raft__writes" tabindex="0" aria-label=label>
            {move || writes.get().into_iter().rev().map(item).collect_view()}
        </ol>
    }
    .into_any()
}
