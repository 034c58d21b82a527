//! The close-up of a component, as a tree of [`Element`]s that `style/close-up-component.css`
//! lays out.

mod apiserver;
mod controllers;
mod etcd;
mod kubelet;
mod scheduler;

use orrery_i18n::{Lang, Message, close_up as texts};
use orrery_view::close_up::{ComponentView, Inside, Progress};

use crate::pod_card::element::{group, icon, prose, text};
use crate::pod_card::{Content, Context, Element};

/// Returns the name of a close-up.
pub fn title(view: &ComponentView, lang: Lang) -> String {
    let title: Message = match &view.inside {
        Inside::Apiserver(..) => texts::INSIDE_API_SERVER.into(),
        Inside::Scheduler(..) => texts::INSIDE_SCHEDULER.into(),
        Inside::ReplicaSet(_) => texts::INSIDE_REPLICA_SETS.into(),
        Inside::Nodes(_) => texts::INSIDE_NODES.into(),
        Inside::Etcd(_) => texts::INSIDE_ETCD.into(),
        Inside::Kubelet(node, _) => texts::inside_kubelet(node),
    };
    title.brief(lang)
}

/// Returns the sentence that says what the picture shows. Backticks enclose names.
pub fn sentence(view: &ComponentView, lang: Lang) -> String {
    let message: Message = match &view.inside {
        Inside::Scheduler(..) | Inside::ReplicaSet(_) | Inside::Nodes(_) if !view.is_working => {
            texts::NO_LEADER.into()
        }
        Inside::Etcd(None) => texts::NOT_RUNNING.into(),
        _ if !view.is_working => texts::NOT_RUNNING.into(),
        Inside::Apiserver(request, _) => apiserver::sentence(request.as_ref(), lang),
        Inside::Scheduler(_, placement) => scheduler::sentence(placement.as_ref()),
        Inside::ReplicaSet(replicas) => controllers::replicas_sentence(replicas.as_ref()),
        Inside::Nodes(heartbeats) => controllers::nodes_sentence(heartbeats),
        Inside::Etcd(Some(database)) => texts::holds(database.keys, database.revision),
        Inside::Kubelet(_, start) => kubelet::sentence(start.as_ref(), lang),
    };
    message.brief(lang)
}

/// Draws the title and the sentence.
pub fn headline(cx: Context<'_>, view: &ComponentView) -> Element {
    let title = text("close-up__lead", &format!("{} ", title(view, cx.lang)));
    group("").with(title).with(prose("", &sentence(view, cx.lang)))
}

pub fn picture(cx: Context<'_>, view: &ComponentView) -> Element {
    let picture = match &view.inside {
        Inside::Apiserver(request, watchers) => apiserver::picture(cx, request.as_ref(), watchers),
        Inside::Scheduler(queue, placement) => scheduler::picture(cx, queue, placement.as_ref()),
        Inside::ReplicaSet(it) => controllers::replicas(cx, it.as_ref(), view.is_working),
        Inside::Nodes(heartbeats) => controllers::nodes(cx, heartbeats),
        Inside::Etcd(database) => etcd::picture(cx, database.as_ref()),
        Inside::Kubelet(_, start) => kubelet::picture(cx, start.as_ref()),
    };
    group("inside").class_if("inside--down", !view.is_working).with(picture)
}

/// Returns a group that has the colors of a stage's progress.
fn stage(class: &str, progress: Progress) -> Element {
    let tone = match progress {
        Progress::Passed => "inside--passed",
        Progress::Failed => "inside--failed",
        Progress::Running => "inside--running",
        Progress::NotReached | Progress::Skipped | Progress::Unknown => "inside--idle",
    };
    group(class).class_if(tone, true)
}

/// Returns the disc with a tick or a cross.
fn mark(progress: Progress) -> Element {
    let symbol = match progress {
        Progress::Passed => Some("check"),
        Progress::Failed => Some("close"),
        Progress::Running => Some("more"),
        Progress::Skipped => Some("minus"),
        Progress::NotReached | Progress::Unknown => None,
    };
    group("inside__mark").with(symbol.map(icon))
}

/// Returns the symbol by which the map shows a program.
fn glyph(name: &str) -> Element {
    let symbol = Content::Symbol { href: format!("#g-{name}"), view_box: "0 0 24 24" };
    group("inside__disc").with(Element::new("map__glyph", symbol))
}
