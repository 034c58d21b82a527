//! The Why tab: a one-sentence explanation, the scheduler's scores and the chain of causes.

use std::sync::Arc;

use leptos::prelude::*;

use crate::page::page;
use crate::text::{RichText, t};
use crate::walkthrough::Walkthrough;
use orrery_view::i18n::Lang;
use orrery_view::inspector::{InspectorView, StageView, WriteView};

use super::decision::DecisionTable;
use super::message::MessageFields;
use super::queues::QueuesView;

#[component]
pub fn Why(view: Arc<InspectorView>) -> impl IntoView {
    let page = page();
    let explanation = view.answer.clone().map(|explanation| {
        let sentence = move || page.lang.get().explanation(&explanation);
        view! {
            <p class="answer">{move || view! { <RichText sentence=sentence()/> }}</p>
        }
    });
    let decision =
        view.decision.clone().map(|decision| view! { <DecisionTable decision=decision/> });
    let message = view.message.clone().map(|message| view! { <MessageFields message=message/> });
    let causes = view.causes.clone();
    let none = causes.is_empty();
    view! {
        {explanation}
        {decision}
        {message}
        {view.activity.clone().map(|activity| view! { <QueuesView activity=activity/> })}
        <h3 class="section-title">{t(Lang::led_to_this)}</h3>
        {none.then(|| view! { <p class="dim">{t(Lang::no_causes)}</p> })}
        <Walkthrough steps=causes/>
        {view.write.clone().map(|write| view! { <Stages write=write/> })}
    }
}

/// The apiserver stages that the object's write request passed through, and what each did.
#[component]
fn Stages(write: WriteView) -> impl IntoView {
    let page = page();
    let stages = StageView::ALL.map(|stage| {
        let note = write.note(stage);
        let outcome = move || match note.as_str() {
            "" => page.lang.get().passed_unchanged().to_string(),
            revision if stage == StageView::Storage => page.lang.get().stored_as(revision),
            note => note.to_string(),
        };
        view! {
            <dt class="fields__key">{move || page.lang.get().stage(stage)}</dt>
            <dd class="fields__value">{outcome}</dd>
        }
    });
    view! {
        <h3 class="section-title">{t(Lang::how_it_came_in)}</h3>
        <dl class="fields">{stages.into_iter().collect_view()}</dl>
    }
}
