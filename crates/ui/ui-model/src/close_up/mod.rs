//! Draws the close-ups of the components and of a Service as films, and words their sentences.
//!
//! Each module has one close-up. A film plays what is new since the view that was shown before it.
//!
//! Invariant: what has no room is left out, and counted in a note.

mod apiserver;
mod controller;
pub mod diagram;
mod etcd;
mod kubelet;
mod nodes;
mod rollout;
mod scheduler;
pub mod service;
mod telemetry;

use orrery_i18n::story::kind_name;
use orrery_i18n::{Lang, Message, close_up as texts};
use orrery_view::close_up::{Component, ComponentView, Inside};
use orrery_view::subject::Part;

use crate::drawing::film::{Canvas, Film, Screen, shoot};
use crate::drawing::shapes::{Icon, at, program};

/// Returns the name of a close-up.
pub fn title(view: &ComponentView, lang: Lang) -> String {
    let title: Message = match (&view.component, &view.inside) {
        (Component::Apiserver, _) => texts::INSIDE_API_SERVER.into(),
        (Component::Scheduler, _) => texts::INSIDE_SCHEDULER.into(),
        (Component::Controller(id), _) if id.kind == "Service" => {
            texts::inside_controller("EndpointSlice")
        }
        (Component::Controller(id), _) => texts::inside_controller(kind_name(&id.kind, lang)),
        (Component::NodeController, _) => texts::INSIDE_NODES.into(),
        (Component::Etcd, _) => texts::INSIDE_ETCD.into(),
        (Component::Kubelet(_), Inside::Kubelet(start)) => texts::inside_kubelet(&start.node),
        (Component::Kubelet(node), _) if !node.is_empty() => texts::inside_kubelet(node),
        (Component::Kubelet(_), _) => texts::INSIDE_KUBELET.into(),
        (Component::Telemetry, _) => texts::TELEMETRY.into(),
        (Component::Diagram(it), _) => diagram::title(it.kind).into(),
    };
    title.brief(lang)
}

/// Returns the name of the symbol by which the map shows a component.
pub const fn symbol(component: &Component) -> &'static str {
    if let Component::Diagram(it) = component {
        return diagram::symbol(it.kind);
    }
    match component.part() {
        Part::Apiserver => "apiserver",
        Part::Scheduler => "scheduler",
        Part::Controllers => "controllers",
        Part::Etcd => "etcd",
        _ => "kubelet",
    }
}

/// Returns the sentence that says what the picture shows. Backticks enclose names.
pub fn sentence(view: &ComponentView, lang: Lang) -> String {
    let is_elected = matches!(view.component.part(), Part::Scheduler | Part::Controllers);
    let message: Message = match &view.inside {
        _ if !view.is_working && is_elected => texts::NO_LEADER.into(),
        _ if !view.is_working => texts::NOT_RUNNING.into(),
        Inside::Idle => invitation(&view.component, lang),
        Inside::Apiserver(request) => apiserver::sentence(request, lang),
        Inside::Scheduler(placement) => scheduler::sentence(placement, lang),
        Inside::Controller(it) => controller::sentence(it, lang),
        Inside::Deployment(it) => rollout::sentence(it),
        Inside::Nodes(heartbeats) => nodes::sentence(heartbeats),
        Inside::Etcd(database) => etcd::sentence(database, lang),
        Inside::Kubelet(start) => kubelet::sentence(start, lang),
        Inside::Telemetry(it) => telemetry::sentence(it),
        Inside::Timeline(it) => diagram::timeline::sentence(it),
        Inside::Sequence(it) => diagram::sequence::sentence(it),
        Inside::Objects(it) => diagram::objects::sentence(it, lang),
        Inside::Machines(it) => diagram::machines::sentence(it),
    };
    message.brief(lang)
}

fn invitation(component: &Component, lang: Lang) -> Message {
    match component {
        Component::Apiserver => texts::apiserver::NO_REQUEST.into(),
        Component::Scheduler => texts::scheduler::NO_DECISION.into(),
        Component::Controller(id) => texts::controller::no_object(kind_name(&id.kind, lang)),
        Component::NodeController => texts::nodes::NO_NODE.into(),
        Component::Etcd => texts::NOT_RUNNING.into(),
        Component::Kubelet(_) => texts::kubelet::NO_POD.into(),
        Component::Telemetry => texts::telemetry::NO_POD.into(),
        Component::Diagram(it) => diagram::invitation(it.kind).into(),
    }
}

/// Draws a close-up. `before` is the view that was shown until this one's record.
pub fn film(view: &ComponentView, before: Option<&ComponentView>, screen: Screen<'_>) -> Film {
    // After a rewind or a choice, nothing follows from what was shown.
    let before = before.filter(|it| it.component == view.component && it.record <= view.record);
    let since = before.map(|it| it.record);
    let before = before.map(|it| &it.inside);
    shoot(screen, &|canvas| match &view.inside {
        Inside::Idle => idle(canvas, &view.component),
        Inside::Apiserver(request) => apiserver::draw(canvas, request),
        Inside::Scheduler(placement) => scheduler::draw(canvas, placement),
        Inside::Controller(it) => controller::draw(canvas, it),
        Inside::Deployment(it) => rollout::draw(canvas, it, before),
        Inside::Nodes(heartbeats) => nodes::draw(canvas, heartbeats, before),
        Inside::Etcd(database) => etcd::draw(canvas, database, since),
        Inside::Kubelet(start) => kubelet::draw(canvas, start, before),
        Inside::Telemetry(it) => telemetry::draw(canvas, it),
        Inside::Timeline(it) => diagram::timeline::draw(canvas, it),
        Inside::Sequence(it) => diagram::sequence::draw(canvas, it, since),
        Inside::Objects(it) => diagram::objects::draw(canvas, it),
        Inside::Machines(it) => diagram::machines::draw(canvas, it),
    })
}

fn idle(canvas: &mut Canvas<'_>, component: &Component) {
    let center = at(canvas.w / 2.0, canvas.h / 2.0);
    program(&mut canvas.front, Icon::Program(symbol(component)), center, 48.0, false);
}
