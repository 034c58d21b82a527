//! The Why tab: a one-sentence explanation, the scheduler's scores and the chain of causes.

use std::sync::Arc;

use leptos::prelude::*;

use crate::page::page;
use crate::telling::Telling;
use crate::text::{Words, t};
use orrery_view::inspector::{InspectorView, StageView, WriteView};
use orrery_view::words::Lang;

use super::decision::DecisionTable;
use super::doing::DoingView;
use super::message::Message;

#[component]
pub fn Why(view: Arc<InspectorView>) -> impl IntoView {
    let page = page();
    let answer = view.answer.clone().map(|answer| {
        let sentence = move || page.lang.get().answer(&answer);
        view! {
            <p class="answer">{move || view! { <Words sentence=sentence()/> }}</p>
        }
    });
    let decision =
        view.decision.clone().map(|decision| view! { <DecisionTable decision=decision/> });
    let message = view.message.clone().map(|message| view! { <Message message=message/> });
    let causes = view.causes.clone();
    let none = causes.is_empty();
    view! {
        {answer}
        {decision}
        {message}
        {view.doing.clone().map(|doing| view! { <DoingView doing=doing/> })}
        <h3 class="section-title">{t(Lang::led_to_this)}</h3>
        {none.then(|| view! { <p class="dim">{t(Lang::no_causes)}</p> })}
        <Telling steps=causes/>
        {view.write.clone().map(|write| view! { <Stages write=write/> })}
    }
}

/// The apiserver stages that the object's write request passed through, and what each did.
#[component]
fn Stages(write: WriteView) -> impl IntoView {
    let page = page();
    let stages = StageView::ALL.map(|stage| {
        let note = write.note(stage);
        let said = move || match note.as_str() {
            "" => page.lang.get().passed_unchanged().to_string(),
            revision if stage == StageView::Storage => page.lang.get().stored_as(revision),
            note => note.to_string(),
        };
        view! {
            <dt class="fields__key">{move || page.lang.get().stage(stage)}</dt>
            <dd class="fields__value">{said}</dd>
        }
    });
    view! {
        <h3 class="section-title">{t(Lang::how_it_came_in)}</h3>
        <dl class="fields">{stages.into_iter().collect_view()}</dl>
    }
}
