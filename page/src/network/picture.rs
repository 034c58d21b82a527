//! The picture in a Service's close-up.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::{NetworkContext, network_memo};
use crate::close_up::film;
use crate::derived::memo;
use crate::panel::TopicPanel;
use orrery_i18n::network as texts;
use orrery_ui_model::close_up::service;
use orrery_ui_model::drawing::film::Screen;
use orrery_ui_model::panel::Topic;
use orrery_view::walkthrough::{HopStep, StepContent};

/// Renders the picture. `expanded` is the node whose rules are listed beside it.
pub fn picture(cx: NetworkContext, expanded: RwSignal<Option<SmolStr>>) -> AnyView {
    let has_sheet = memo(move || crate::embed::is_figure() && cx.mode.has_lesson());
    let draw = move |screen: Screen<'_>| {
        cx.store.network.with(|view| service::film(view, has_sheet.get(), screen))
    };
    let toggle = move |node: SmolStr| {
        expanded.set(Some(node).filter(|it| expanded.get_untracked().as_ref() != Some(it)));
    };
    let source = film::Source {
        event: network_memo(cx, |view| view.journey.as_ref().map_or(0, |it| it.id)),
        stages: memo(move || {
            of_request(cx).unwrap_or_else(|| cx.store.focus.with(|it| it.stages.clone()))
        }),
        draw: Box::new(draw),
        on_rules: Callback::new(toggle),
    };
    view! { <div class="net">{film::screen(cx.to(), source)}{no_endpoints(cx)}</div> }.into_any()
}

/// Returns the stages of the hop to which the user has stepped in a selected request.
fn of_request(cx: NetworkContext) -> Option<Vec<SmolStr>> {
    let step = cx.store.clock.with(|clock| clock.step)?;
    let inspector = cx.store.inspector.get()?;
    let StepContent::Hop(hop) = &inspector.walkthrough.as_ref()?.steps.get(step)?.content else {
        return None;
    };
    let stages: &[&str] = match hop {
        HopStep::Resolved(..) => &["lookup"],
        HopStep::Forwarded(..) | HopStep::Delivered(..) | HopStep::RouteChosen(_) => {
            &["send", "forward"]
        }
        HopStep::Responded(..) | HopStep::NoResponse(_) => &["reply"],
    };
    Some(stages.iter().map(SmolStr::new).collect())
}

/// Renders why the Service has no endpoints, with the labels that nearly match its selector.
fn no_endpoints(cx: NetworkContext) -> impl IntoView {
    let found = network_memo(cx, |view| {
        let service = view.service.as_ref()?;
        Some((service.id.clone(), service.no_endpoints.clone()?))
    });
    move || {
        let (id, reason) = found.get()?;
        Some(view! {
            <div class="net__deserted">
                <p>{move || texts::no_endpoints(&reason).text(cx.lang.get())}</p>
                <TopicPanel topic=Topic::NearMatches(id)/>
            </div>
        })
    }
}
