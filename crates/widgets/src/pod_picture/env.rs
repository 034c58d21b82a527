//! A container's environment variables, each with its source.

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::pod_detail::{ContainerDetail, EnvSource, EnvVar};

use super::Context;
use super::element::{Element, group, text};

/// Draws the variables, if the focus asks for them.
pub(super) fn variables(cx: Context, container: &ContainerDetail) -> Option<Element> {
    if !cx.focus.asks_for(Part::Env) || container.env.is_empty() {
        return None;
    }
    let mut all = group("pod-env");
    for it in &container.env {
        let source = it.source.as_ref().map(|it| source(cx, it));
        all.push(group("pod-env__variable").with(assignment(cx, it)).with(source));
    }
    Some(all)
}

pub(super) fn assignment(cx: Context, variable: &EnvVar) -> Option<Element> {
    let value = variable.value.as_deref().unwrap_or("…");
    cx.part(Part::Env, text("pod-env__value", &format!("{}={value}", variable.name)))
}

fn source(cx: Context, source: &EnvSource) -> Element {
    let name = format!("{} {}", source.object.kind, source.object.name);
    let message = match &source.value {
        _ if !source.has_changed => texts::env_from(&name),
        Some(value) => texts::env_now(&name, value),
        None => texts::env_changed(&name),
    };
    text("pod-note", &cx.say(message)).class_if("is-warning", source.has_changed)
}
