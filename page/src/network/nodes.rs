//! The nodes in a Service's close-up: clients, kube-proxy and endpoints, and their wires.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::NetworkContext;
use super::pods::{Pods, Row};
use super::{Trace, network_memo, rules};
use crate::context::context;
use crate::derived::memo;
use crate::map::glyph;
use crate::panel::TopicPanel;
use crate::text::t;
use orrery_i18n::{cluster, network as texts, traffic};
use orrery_ui_model::panel::Topic;
use orrery_view::network::{NetworkView, PathHop, RulesSync, Wires};
use orrery_view::node::Power;

#[component]
pub fn Nodes(
    /// The node whose rules are expanded.
    expanded: RwSignal<Option<SmolStr>>,
) -> impl IntoView {
    let cx: NetworkContext = context();
    let names = network_memo(cx, |view| {
        view.columns.iter().map(|it| it.name.clone()).enumerate().collect::<Vec<_>>()
    });
    let has_service = network_memo(cx, |view| view.service.is_some());
    let targets = move || if has_service.get() { texts::ENDPOINTS } else { texts::PODS };
    view! {
        <div class="net" style=move || format!("--columns:{}", names.with(Vec::len).max(1))>
            {outside(cx)}
            <p class="net__label net__label--clients">{t(&texts::CLIENTS)}</p>
            <p class="net__label net__label--rules">{t(&texts::RULES)}</p>
            <p class="net__label net__label--endpoints">{move || targets()[cx.lang.get()]}</p>
            <For
                each=move || names.get()
                key=|column| column.clone()
                children=move |(at, name)| view! { <Node at=at name=name expanded=expanded/> }
            />
            {wires(cx, PathHop::Client, Wires::from_clients)}
            {wires(cx, PathHop::Target, Wires::to_endpoints)}
            {no_endpoints(cx)}
        </div>
    }
}

/// Renders where the clients of a Service's node ports are, with its load balancer.
fn outside(cx: NetworkContext) -> AnyView {
    let addresses = network_memo(cx, |view| {
        Some(view.service.as_ref().filter(|it| !it.node_ports.is_empty())?.external.join(", "))
    });
    let draw = |addresses: String| {
        let balancer = (!addresses.is_empty())
            .then(|| view! { <b class="net__port">{t(&texts::LOAD_BALANCER)}" "{addresses}</b> });
        view! { <p class="net__outside">{t(&texts::OUTSIDE)}" "{balancer}</p> }
    };
    (move || addresses.get().map(draw)).into_any()
}

/// Renders a node's first node port, on the way from outside to its rules. The sheet lists all.
fn node_port(cx: NetworkContext) -> AnyView {
    let port = network_memo(cx, |view| view.service.as_ref()?.node_ports.first().copied());
    let draw = |port: u16| view! { <p class="net__door"><b class="net__port">":"{port}</b></p> };
    (move || port.get().map(draw)).into_any()
}

/// Renders the wires between the rules and the pods at one end of a request.
fn wires(cx: NetworkContext, end: PathHop, read: fn(&NetworkView) -> Wires) -> AnyView {
    let trace: Trace = expect_context();
    let wires = network_memo(cx, read);
    let view_box = network_memo(cx, |view| format!("0 0 {} 100", view.columns.len() * 100));
    let class = if end == PathHop::Client { "net__wires" } else { "net__wires net__wires--out" };
    view! {
        <svg class=class viewBox=view_box preserveAspectRatio="none" aria-hidden="true">
            <path d=move || wires.get().all/>
            <path d=move || wires.get().taken data-hop=move || trace.mark(end, |_| true)/>
        </svg>
    }
    .into_any()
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

#[component]
fn Node(
    /// The column's index.
    at: usize,
    /// The node's name; empty for the column of all remaining nodes.
    name: SmolStr,
    expanded: RwSignal<Option<SmolStr>>,
) -> impl IntoView {
    let cx: NetworkContext = context();
    let column = network_memo(cx, move |view| view.columns.get(at).cloned());
    let title = memo(move || column.get().map(|it| texts::column(&it, cx.lang.get())));
    let worker = cx.store.workers.cell(&name);
    let is_off =
        memo(move || worker.as_ref().is_some_and(|it| it.with(|it| it.power == Power::Off)));
    let is_ready = memo(move || column.get().is_some_and(|it| it.is_ready));
    let state = move || match is_ready.get() {
        _ if is_off.get() => cluster::POWER_OFF_SHORT[cx.lang.get()],
        true => "Ready",
        false => "NotReady",
    };
    view! {
        <div
            class="net__node"
            role="group"
            aria-label=move || title.get()
            style=format!("grid-column:{}", at + 2)
        >
            {node_port(cx)}
            <Pods row=Row::Clients column=at/>
            <Proxy at=at node=name expanded=expanded/>
            <Pods row=Row::Endpoints column=at/>
            <p class="map__chassis net__chassis" data-unwell=move || is_off.get() || !is_ready.get()>
                <strong>{move || title.get()}</strong>" "<span>{state}</span>
            </p>
        </div>
    }
}

/// A node's kube-proxy: whether its rules are up to date, or what they pick for a request.
#[component]
fn Proxy(at: usize, node: SmolStr, expanded: RwSignal<Option<SmolStr>>) -> impl IntoView {
    let cx: NetworkContext = context();
    let trace: Trace = expect_context();
    let sync = network_memo(cx, move |view| {
        view.columns.get(at).map_or(RulesSync::Missing, |column| column.rules)
    });
    let mark = memo(move || trace.mark(PathHop::Rules, |path| path.from == Some(at)));
    let state = move || {
        let lang = cx.lang.get();
        match trace.path.get().filter(|_| mark.get().is_some()) {
            Some(path) if !path.chosen_address.is_empty() => {
                texts::rules_pick(&path.chosen_address).plain(lang)
            }
            Some(path) if path.rules.is_none() => texts::NO_DESTINATION[lang].to_owned(),
            _ => texts::rules_sync(sync.get()).text(lang),
        }
    };
    let lacks_proxy =
        network_memo(cx, move |view| view.columns.get(at).is_some_and(|it| it.lacks_proxy));
    let absence = move || lacks_proxy.get().then(|| texts::NO_PROXY[cx.lang.get()]);
    let id = rules::button_id(&node);
    let is_rest = node.is_empty();
    let node = StoredValue::new(node);
    let is_expanded = move || expanded.get() == Some(node.get_value());
    view! {
        <button
            type="button"
            id=id
            class="net__proxy"
            disabled=is_rest
            data-hop=move || mark.get()
            data-stale=move || sync.get() != RulesSync::UpToDate
            aria-expanded=move || is_expanded().to_string()
            on:click=move |_| expanded.set((!is_expanded()).then(|| node.get_value()))
        >
            <span class="map__disc net__disc">{glyph("kube-proxy")}</span>
            <strong>{t(&traffic::PROXY_RULES)}</strong>" "
            <span>{state}</span>
            <span class="net__note">{absence}</span>
        </button>
    }
}
