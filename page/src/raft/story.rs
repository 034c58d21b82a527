//! The Raft view's main controls: stepping, the four things to try, and the progress of a write.

use leptos::prelude::*;

use crate::console::terminal::TraceButton;
use crate::derived::{distinct, memo};
use crate::icons::Icon;
use crate::page::page;
use crate::text::{Message, t};
use orrery_i18n::Lang;
use orrery_ui_model::console::LineKind;
use orrery_ui_model::intent::Intent;
use orrery_view::raft::{MemberAction, RaftAction, RaftView};
use orrery_view::story::{ActivityEvent, Fault, WriteStage};

/// A thing to try: its element ID, icon and label, and its intent if it is possible now.
type Experiment = (&'static str, &'static str, Message, fn(&RaftView) -> Option<Intent>);

const SPLIT: &str = "raft-split";
const EXPERIMENTS: [Experiment; 4] = [
    ("raft-write", "plus", Lang::raft_write, |_| Some(Intent::Raft(RaftAction::Write))),
    ("raft-crash", "break", Lang::raft_crash_leader, |raft| {
        Some(Intent::Raft(RaftAction::Member(raft.leader()?.name.clone(), MemberAction::Crash)))
    }),
    (SPLIT, "cut", Lang::raft_split_label, |raft| {
        let groups = Some(raft.split()).filter(|[minority, _]| !minority.is_empty())?;
        Some(Intent::Raft(RaftAction::Groups(groups.into())))
    }),
    ("raft-repair", "check", Lang::raft_heal, |_| Some(Intent::Fault(Fault::HealAll))),
];

#[component]
pub fn Experiments() -> impl IntoView {
    let page = page();
    let raft = page.store.raft;
    let sides = distinct(move || raft.with(|raft| raft.split().map(|side| side.len())));
    let ratio = move || format!("{}:{}", sides.get()[0], sides.get()[1]);
    let button = move |(id, icon, label, intent): Experiment| {
        let intent = memo(move || raft.with(|raft| intent(raft)));
        // `disabled` would take the focus away, and the keys with it.
        view! {
            <button
                type="button"
                id=id
                class="button"
                data-tip=move || (id == SPLIT).then(|| page.lang.get().raft_split_hint())
                aria-disabled=move || intent.with(Option::is_none).then_some("true")
                on:click=move |_| intent.get_untracked().into_iter().for_each(|it| page.send(it))
            >
                <Icon name=icon/>
                {t(label)}
                {(id == SPLIT).then(|| view! { <small>{ratio}</small> })}
            </button>
        }
    };
    view! { <div class="raft__experiments">{EXPERIMENTS.map(button).collect_view()}</div> }
}

/// The buttons that step, each with its key.
#[component]
pub fn Stepper() -> impl IntoView {
    let page = page();
    let step = move |back: bool| {
        page.send(Intent::Step { grain: page.store.clock.with_untracked(|it| it.grain), back });
    };
    view! {
        <div class="raft__stepper">
            <button type="button" id="raft-back" class="button" on:click=move |_| step(true)>
                {t(Lang::step_before)}<kbd>","</kbd>
            </button>
            <button
                type="button"
                id="raft-next"
                class="button button--primary"
                on:click=move |_| step(false)
            >
                {t(Lang::raft_next)}<kbd>"."</kbd>
            </button>
        </div>
    }
}

/// The last etcdctl command with its result and the stages of a write, or else what to press.
#[component]
pub fn LastWrite() -> impl IntoView {
    let page = page();
    let command = memo(move || {
        page.store.lines.with(|lines| {
            let at = lines.iter().rposition(|(_, line)| line.kind == LineKind::Prompt)?;
            let typed = lines[at].1.pieces.first().filter(|it| it.text.starts_with("etcdctl"))?;
            let mut output = lines[at + 1..].iter().map(|(_, line)| line);
            let result = output.rfind(|it| !matches!(it.kind, LineKind::Hint(_)));
            Some((typed.clone(), result.map(|it| it.text())))
        })
    });
    let current = memo(move || match page.store.last_event.get() {
        Some(ActivityEvent::Explained(stage, _)) => stage,
        _ => None,
    });
    let stage = move |stage: WriteStage| {
        let is_current = move || (current.get() == Some(stage)).then_some("step");
        view! { <li aria-current=is_current>{move || page.lang.get().write_stage(stage)}</li> }
    };
    let content = move || {
        match command.get() {
        None => view! { <p class="raft__guide">{t(Lang::raft_guide)}</p> }.into_any(),
        Some((typed, result)) => view! {
            <ol class="raft__stages" class:raft__stages--done={result.as_deref() == Some("OK")} aria-label=t(Lang::raft_stages)>
                {WriteStage::ALL.map(stage).collect_view()}
            </ol>
            <p class="raft__command">
                <span class="raft__hint">{t(Lang::raft_last_command)}</span>
                <code>{typed.text.to_string()}</code>
                <samp>{result}</samp>
                {move || page.store.busy.get().then(|| view! {
                    <span class="raft__waiting">{t(Lang::raft_no_response)}</span>
                })}
                {typed.link.map(|subject| view! { <TraceButton subject=subject/> })}
            </p>
        }
        .into_any(),
    }
    };
    view! { <div class="raft__write">{content}{super::writes::list(page)}</div> }
}
