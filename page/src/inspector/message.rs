//! The fields of a Raft message, each with an explanation.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::InspectorContext;
use crate::context::context;
use crate::text::t;
use orrery_i18n::{Texts, raft};
use orrery_view::raft::MessageView;

#[component]
pub fn MessageFields(message: MessageView) -> impl IntoView {
    let cx: InspectorContext = context();
    let field = move |(name, value, meaning): (&'static str, SmolStr, Texts)| {
        view! {
            <div class="message__field">
                <dt class="message__name" lang="en">{name}</dt>
                <dd class="message__value">
                    <code lang="en">{value.to_string()}</code>
                    <span class="message__means">{move || *cx.lang.get().pick(&meaning)}</span>
                </dd>
            </div>
        }
    };
    view! {
        <h3 class="section-title">{t(&raft::MESSAGE)}</h3>
        <dl class="message">{message.fields.into_iter().map(field).collect_view()}</dl>
    }
}
