//! The Summary tab: an object's fields under their Kubernetes names.

use leptos::prelude::*;

use super::InspectorContext;
use crate::context::context;
use crate::text::{RichText, StateIcon};
use orrery_view::inspector::{Field, Section, Value};
use orrery_view::story::TextSpan;

/// The fields, grouped into sections.
#[component]
pub fn Summary() -> impl IntoView {
    let summary = context::<InspectorContext>().store.summary;
    move || summary.get().into_iter().map(section).collect_view()
}

fn section(section: Section) -> impl IntoView {
    let title = section.title.to_string();
    view! {
        {(!title.is_empty()).then(|| view! { <h3 class="section-title">{title}</h3> })}
        <dl class="fields">{section.fields.into_iter().map(field).collect_view()}</dl>
    }
}

/// Renders a key and its value in a description list.
pub fn field(field: Field) -> impl IntoView {
    let value = match field.value {
        Value::Text(text) => text.to_string().into_any(),
        Value::State(state, status) => view! {
            <span class="with-look"><StateIcon state=Signal::stored(state)/>{status.to_string()}</span>
        }
        .into_any(),
        Value::Link(text, subject) => {
            view! { <RichText sentence=vec![TextSpan::Link(text, subject)]/> }.into_any()
        }
        Value::Chips(chips) => {
            let chip =
                |text: smol_str::SmolStr| view! { <span class="chip">{text.to_string()}</span> };
            view! { <span class="chips">{chips.into_iter().map(chip).collect_view()}</span> }
                .into_any()
        }
    };
    view! {
        <dt class="fields__key">{field.key.to_string()}</dt>
        <dd class="fields__value">{value}</dd>
    }
}
