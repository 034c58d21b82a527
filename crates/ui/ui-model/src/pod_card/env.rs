//! A container's environment variables, each with its source.

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::pod_card::{ContainerDetail, EnvSource, EnvVar};

use super::Context;
use super::element::{Element, excerpt, group, text};

/// Draws at most `room` variables with their sources, if the focus asks for them.
pub(super) fn variables(cx: Context, container: &ContainerDetail, room: usize) -> Option<Element> {
    let variable = |it: &EnvVar| {
        let source = it.source.as_ref().map(|it| source(cx, it));
        Some(group("pod-env__variable").with(assignment(cx, it)?).with(source))
    };
    let env = &container.env;
    excerpt(env.first.iter().take(room).filter_map(variable).collect(), env.count)
}

/// Draws the first variable in one line, if the focus asks for it.
pub(super) fn first(cx: Context, container: &ContainerDetail) -> Option<Element> {
    excerpt(vec![assignment(cx, container.env.first.first()?)?], container.env.count)
}

pub(super) fn assignment(cx: Context, variable: &EnvVar) -> Option<Element> {
    if !cx.focus.asks_for(Part::Env) {
        return None;
    }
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
