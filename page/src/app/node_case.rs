//! What a node of the App view says about itself: its state, ports, requests and meters.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::MouseEvent;

use super::AppContext;
use crate::actions::open_context_menu;
use crate::derived::{distinct, memo};
use crate::map::meters::meters;
use orrery_i18n::{app as texts, cluster, traffic};
use orrery_view::focus;
use orrery_view::node::{ComponentState, NodeCondition, Power, WorkerView};
use orrery_view::pod::PodId;
use orrery_view::subject::{Part, Subject};
use orrery_view::traffic::NodeRate;

/// Returns the first component of a worker that does not do its work.
fn broken_part(worker: &WorkerView) -> Option<Part> {
    use ComponentState::{Hidden, Running, Starting};
    let components = worker.components.as_ref()?;
    Part::WORKER
        .into_iter()
        .find(|it| !matches!(components.state(*it), Running | Starting | Hidden))
}

/// Returns a node's state for the stylesheet, and in words. What is true of the machine comes
/// before the condition, which the cluster learns late.
fn state(cx: AppContext, name: &SmolStr, pods: &[PodId]) -> Option<(&'static str, String)> {
    let store = cx.store;
    let lang = cx.lang.get();
    let worker = store.workers.cell(name).map(|cell| cell.get());
    let (power, condition) = match &worker {
        Some(worker) => (worker.power, worker.condition),
        None => store.masters.cell(name)?.with(|it| (it.power, it.condition)),
    };
    let status = worker.as_ref().map_or(condition.label(), WorkerView::status);
    let mut cells = pods.iter().filter_map(|id| store.pods.cell(id));
    let is_silent = condition == NodeCondition::Unreachable
        || cells.any(|cell| cell.with(|pod| pod.is_last_reported));
    let (slug, fact) = match (power, worker.as_ref().and_then(broken_part)) {
        (Power::Off, _) => ("off", cluster::POWER_OFF_SHORT[lang].to_owned()),
        (Power::Starting, _) => ("unwell", cluster::POWER_STARTING[lang].to_owned()),
        (_, Some(part)) => ("unwell", texts::component_is_down(part.short()).text(lang)),
        _ if is_silent => ("unwell", texts::SILENT[lang].to_owned()),
        _ => return Some((if status == "Ready" { "ready" } else { "unwell" }, status.to_owned())),
    };
    let status = if status == "Ready" { texts::STILL_READY[lang] } else { status };
    Some((slug, format!("{fact} · {status}")))
}

pub(super) fn all(cx: AppContext, name: &SmolStr, pods: Memo<Vec<PodId>>) -> AnyView {
    let store = cx.store;
    let title = name.to_string();
    let name = StoredValue::new(name.clone());
    let subject = move || Subject::node(&name.get_value());
    let state = distinct(move || state(cx, &name.get_value(), &pods.get()).unwrap_or_default());
    let zone =
        memo(move || Some(store.workers.cell(&name.get_value())?.with(|it| it.zone.to_string())));
    let ports = memo(move || {
        let app = store.app.get();
        let ports = app.cards.iter().flat_map(|it| &it.services).flat_map(|it| &it.node_ports);
        let ports: Vec<String> = ports.map(i32::to_string).collect();
        (!ports.is_empty()).then(|| texts::node_port(&ports.join(", ")).text(cx.lang.get()))
    });
    let count = memo(move || {
        // A deleted pod may still be drawn.
        store.pods.track_keys();
        let stored = pods.get().iter().filter_map(|id| store.pods.cell(id)).count();
        texts::own_pods(stored).text(cx.lang.get())
    });
    let has_meters = move || {
        let is_asked = store.focus.with(|it| it.asks_for(focus::Part::Meters));
        is_asked && store.workers.cell(&name.get_value()).is_some()
    };
    let on_menu =
        move |event: MouseEvent| open_context_menu(*cx, &event, &subject(), &name.get_value());
    view! {
        <button
            type="button"
            class="map__chassis app-node__case"
            data-state=move || state.with(|it| it.0)
            data-tip=move || state.get().1
            on:click=move |_| cx.select(subject())
            on:contextmenu=on_menu
        >
            <b>{title}</b>" "
            <span class="app-node__state">{move || state.get().1}</span>" "
            <span class="app-node__zone">{move || zone.get()}</span>" "
            <span class="app-node__count">{count}</span>
        </button>
        <p class="app-node__head">
            <span class="app-node__port">{move || ports.get()}</span>
            {rate(cx, name.get_value())}
        </p>
        {move || has_meters().then(|| meters(cx.to(), name.get_value()))}
    }
    .into_any()
}

/// Renders the requests to a node's pods in the last second, and those that failed.
fn rate(cx: AppContext, node: SmolStr) -> AnyView {
    let stream = cx.store.traffic.stream;
    let rate = distinct(move || {
        stream.with(|it| it.as_ref()?.nodes.iter().find(|it| it.node == node).cloned())
    });
    let failures = move || {
        let NodeRate { failed, timed_out, .. } = rate.get().filter(|it| it.failed > 0)?;
        let text = match timed_out == failed {
            true => traffic::time_out_per_second(failed),
            false => traffic::fail_per_second(failed),
        };
        Some(view! { <b>{text.text(cx.lang.get())}</b> })
    };
    let sent = move || Some(traffic::per_second(&rate.get()?.sent.to_string()).text(cx.lang.get()));
    view! { {failures}" "<span class="app-node__rate">{sent}</span> }.into_any()
}
