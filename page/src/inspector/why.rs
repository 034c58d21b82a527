//! The Why tab: the present fault or a one-sentence explanation, the scores and the causes.

use std::sync::Arc;

use leptos::prelude::*;

use super::InspectorContext;
use crate::context::context;
use crate::derived::distinct;
use crate::dom;
use crate::panel::{TopicPanel, blocks, panel_memo};
use crate::text::{RichText, t};
use crate::walkthrough::Walkthrough;
use orrery_i18n::{panels, story};
use orrery_ui_model::panel::{Block, Panel, Topic};
use orrery_view::inspector::{InspectorView, StageView, WriteView};

use super::decision::DecisionTable;
use super::message::MessageFields;
use super::queues::QueuesView;

/// The state of the tab that outlives each view of the selection, which changes with every Event.
#[derive(Clone, Copy)]
pub struct WhyState {
    diagnosis: Memo<Panel>,
    /// Whether the scheduling decision is unfolded below a fault.
    is_unfolded: RwSignal<bool>,
}

impl WhyState {
    /// Creates the state; the diagnosis is requested only while `chosen` is this tab.
    pub fn new(cx: InspectorContext, chosen: Memo<&'static str>) -> Self {
        let topic = move || {
            let subject = cx.store.inspector.with(|view| {
                view.as_ref().filter(|it| it.walkthrough.is_none()).map(|it| it.subject.clone())
            });
            subject.filter(|_| chosen.get() == "why").map(Topic::Diagnosis)
        };
        Self { diagnosis: panel_memo(cx.to(), topic), is_unfolded: RwSignal::new(false) }
    }

    fn has_fault(self) -> bool {
        self.diagnosis.with(|panel| matches!(panel.blocks.first(), Some(Block::Headline(_))))
    }
}

/// Renders the present fault of the selection.
pub fn diagnosis(state: WhyState) -> impl IntoView {
    let cx: InspectorContext = context();
    let blocks = move || blocks::all(cx.to(), state.diagnosis.get().blocks);
    view! { <div class="info-panel diagnosis">{blocks}</div> }
}

/// Renders the scheduling decision below a fault. The fold outlives each view of the selection, so
/// that an Event takes neither its focus nor a press.
pub fn folded_decision(state: WhyState) -> impl IntoView {
    let cx: InspectorContext = context();
    let inspected = cx.store.inspector;
    let is_shown = distinct(move || {
        state.has_fault() && inspected.get().is_some_and(|it| it.decision.is_some())
    });
    let toggle = move |event: web_sys::Event| {
        let details: web_sys::Element = event_target(&event);
        state.is_unfolded.set(details.has_attribute("open"));
    };
    view! {
        <Show when=move || is_shown.get()>
            <details
                class="fold"
                open=state.is_unfolded.get_untracked()
                on:toggle=dom::while_mounted(toggle)
            >
                <summary>{t(&panels::SCHEDULING)}</summary>
                {move || inspected.get().map(|it| explanation(cx, &it))}
            </details>
        </Show>
    }
}

#[component]
pub fn Why(view: Arc<InspectorView>, state: WhyState) -> impl IntoView {
    let cx: InspectorContext = context();
    let is_diagnosed = distinct(move || state.diagnosis.with(|panel| !panel.blocks.is_empty()));
    let has_fault = distinct(move || state.has_fault());
    let shown = view.clone();
    let lead = move || {
        (!has_fault.get()).then(|| {
            let topic = Topic::Infrastructure(shown.subject.clone());
            view! { <TopicPanel topic=topic/>{explanation(cx, &shown)} }.into_any()
        })
    };
    let message = view.message.clone().map(|message| view! { <MessageFields message=message/> });
    let causes = view.causes.clone();
    let none = causes.is_empty();
    // A drill hides the causes, and an object that never existed has none.
    let is_gone = view.gone;
    let is_hidden = move || none && (is_gone || is_diagnosed.get());
    view! {
        {lead}
        {message}
        {view.activity.clone().map(|activity| view! { <QueuesView activity=activity/> })}
        <h3 class="section-title" hidden=is_hidden>{t(&panels::LED_TO_THIS)}</h3>
        {none.then(|| view! { <p class="dim" hidden=is_hidden>{t(&panels::NO_CAUSES)}</p> })}
        <Walkthrough steps=causes/>
        {view.write.clone().map(|write| view! { <Stages write=write/> })}
    }
}

/// Renders the one-sentence explanation and the scheduler's scores.
fn explanation(cx: InspectorContext, view: &InspectorView) -> AnyView {
    let sentence = view.answer.clone().map(|explanation| {
        let sentence = move || story::explanation(&explanation, cx.lang.get());
        view! { <p class="answer">{move || view! { <RichText sentence=sentence()/> }}</p> }
    });
    let decision =
        view.decision.clone().map(|decision| view! { <DecisionTable decision=decision/> });
    view! { {sentence}{decision} }.into_any()
}

/// The apiserver stages that the object's write request passed through, and what each did.
#[component]
fn Stages(write: WriteView) -> impl IntoView {
    let cx: InspectorContext = context();
    let stages = StageView::ALL.map(|stage| {
        let note = write.note(stage);
        let outcome = move || match note.as_str() {
            "" => panels::PASSED_UNCHANGED[cx.lang.get()].to_string(),
            revision if stage == StageView::Storage => {
                panels::stored_as(revision).plain(cx.lang.get())
            }
            note => note.to_string(),
        };
        view! {
            <dt class="fields__key">{move || panels::stage(stage)[cx.lang.get()]}</dt>
            <dd class="fields__value">{outcome}</dd>
        }
    });
    view! {
        <h3 class="section-title">{t(&panels::HOW_IT_CAME_IN)}</h3>
        <dl class="fields">{stages.into_iter().collect_view()}</dl>
    }
}
