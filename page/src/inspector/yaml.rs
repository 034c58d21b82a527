//! The YAML tab: the object as `kubectl get -o yaml` prints it.

use std::sync::Arc;

use leptos::prelude::*;

use super::InspectorContext;
use crate::context::context;
use crate::text::t;
use crate::widgets::IconButton;
use orrery_i18n::panels;
use orrery_view::highlight::yaml_line;
use orrery_view::inspector::InspectorView;

/// Highlighted YAML with a copy button.
#[component]
pub fn Yaml(view: Arc<InspectorView>) -> impl IntoView {
    let cx: InspectorContext = context();
    if view.yaml.is_empty() {
        return view! { <p class="dim">{t(&panels::NO_YAML)}</p> }.into_any();
    }
    let copy = t(&panels::COPY_YAML);
    let line = |line: &str| {
        let pieces = yaml_line(line).into_iter().map(|(token, text)| {
            view! { <span class=format!("yaml__{}", token.slug())>{text.to_string()}</span> }
        });
        view! { <span class="yaml__line">{pieces.collect_view()}"\n"</span> }
    };
    let lines = view.yaml.lines().map(line).collect_view();
    let text = view.yaml.clone();
    view! {
        <div class="yaml">
            <div class="yaml__tools">
                <IconButton
                    icon="copy"
                    class="icon-button--framed"
                    label=Signal::derive(move || copy().to_string())
                    on_click=move |_| cx.toasts.copy(&text)
                />
            </div>
            <pre class="yaml__text" tabindex="0">{lines}</pre>
        </div>
    }
    .into_any()
}
