//! The pods in a Service's close-up, each with its address and the requests that it received.

use leptos::prelude::*;

use super::NetworkContext;
use super::{Trace, network_memo};
use crate::context::context;
use crate::derived::memo;
use crate::pod_card::PodCard;
use orrery_i18n::{cluster, network};
use orrery_view::network::{GridPod, PathHop};
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::CardSize;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Row {
    Clients,
    Endpoints,
}

/// The pods of one row on one node.
#[component]
pub fn Pods(row: Row, column: usize) -> impl IntoView {
    let cx: NetworkContext = context();
    let cell = network_memo(cx, move |view| {
        let cells = if row == Row::Clients { &view.clients } else { &view.endpoints };
        cells.get(column).cloned().unwrap_or_default()
    });
    let more = move || {
        let lang = cx.lang.get();
        cell.with(|cell| match cell.more {
            0 => None,
            more if cell.pods.is_empty() => Some(cluster::pods_count(more).text(lang)),
            more => Some(network::more_pods(more).text(lang)),
        })
    };
    let draw = move |(index, first): (usize, GridPod)| {
        let current = memo(move || {
            cell.with(|it| it.pods.iter().find(|it| it.pod.id == first.pod.id).cloned())
                .unwrap_or_else(|| first.clone())
        });
        pod(cx, row, (column, index), current)
    };
    view! {
        <div class="net__pods" class:net__pods--endpoints={row == Row::Endpoints}>
            <For
                each=move || cell.get().pods.into_iter().enumerate()
                key=|it| (it.0, it.1.pod.id.clone())
                children=draw
            />
            {move || more().map(|text| view! { <span class="net__more">{text}</span> })}
        </div>
    }
}

fn pod(cx: NetworkContext, row: Row, position: (usize, usize), shown: Memo<GridPod>) -> AnyView {
    let trace: Trace = expect_context();
    let mark = move || match row {
        Row::Clients => trace.mark(PathHop::Client, |path| path.client == Some(position)),
        Row::Endpoints => trace.mark(PathHop::Target, |path| path.target == Some(position)),
    };
    let pod = memo(move || shown.with(|it| it.pod.clone()));
    // Clients belong to various workloads, which the end of a name does not tell apart.
    let name = move || match row {
        Row::Clients => pod.with(|pod| pod.name.to_string()),
        Row::Endpoints => shown.with(|it| it.pod.short_name().to_string()),
    };
    let note = move || {
        shown.with(|it| match (&it.blocked_client, it.pod.look) {
            (Some(client), _) => Some(network::client_blocked(client).plain(cx.lang.get())),
            (None, PodDisplayState::Ready | PodDisplayState::Succeeded) => None,
            (None, PodDisplayState::NotReady) => Some("NotReady".to_owned()),
            (None, _) => Some(it.pod.status.to_string()),
        })
    };
    let received = move || {
        let count = Some(shown.with(|it| it.received)).filter(|count| *count > 0)?;
        let label = network::requests_received(count).text(cx.lang.get());
        let tip = label.clone();
        Some(view! { <b class="net__got" role="img" aria-label=label data-tip=tip>{count}</b> })
    };
    view! {
        <div class="net__pod" data-hop=mark>
            <div class="net__cube">
                <PodCard pod=pod size=Signal::stored(CardSize::Tile) is_tab_stop=true/>
                {received}
            </div>
            <strong aria-hidden="true">{name}</strong>
            <span class="net__ip">{move || shown.with(|it| it.pod.ip.to_string())}</span>
            <span class="net__note">{note}</span>
        </div>
    }
    .into_any()
}
