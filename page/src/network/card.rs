//! The pod cards in the network grid.

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::page;
use crate::text::{StateIcon, t};
use crate::walkthrough::StepBadge;
use orrery_i18n::Lang;
use orrery_view::network::{self, GridPod, GridPosition, PathHop, RequestPath};
use orrery_view::pod::PodDisplayState;
use orrery_view::stage::label::keep_ends;

use super::grid::{GridContext, network_memo};

/// Maximum number of characters of a name on a card.
const NAME_CHARS_MAX: usize = 13;
/// Maximum number of requests drawn as dots.
const DOTS_MAX: u32 = 10;

/// Returns the element ID of the card at a grid position.
pub fn dom_id((row, column, index): GridPosition) -> String {
    format!("net-{row}-{column}-{index}")
}

/// Parses an element ID from `dom_id` back into a grid position.
pub fn position_of(id: &str) -> Option<GridPosition> {
    let mut numbers = id.strip_prefix("net-")?.split('-').map_while(|number| number.parse().ok());
    Some((numbers.next()?, numbers.next()?, numbers.next()?))
}

/// The pods of one row on one node. Row 0 holds the clients; the other rows are Services.
#[component]
pub fn Cell(row: usize, column: usize) -> impl IntoView {
    let page = page();
    let grid: GridContext = expect_context();
    let cell = network_memo(page, move |view| {
        let cells = match row {
            0 => Some(&view.clients),
            row => view.services.get(row - 1).map(|service| &service.cells),
        };
        cells.and_then(|cells| cells.get(column)).cloned().unwrap_or_default()
    });
    let is_rest = network_memo(page, move |view| {
        view.columns.get(column).is_some_and(|it| it.name.is_empty())
    });
    let pods = memo(move || {
        let pods = cell
            .with(|cell| cell.pods.iter().map(|endpoint| endpoint.pod.clone()).collect::<Vec<_>>());
        pods.into_iter().enumerate().collect::<Vec<_>>()
    });
    // The request path leaves the clients' row, crosses other rows and ends in the target's.
    let line = memo(move || {
        grid.path.with(|path| {
            let path = path.as_ref()?;
            match (row, path.target) {
                (0, _) if path.from == Some(column) => Some("net__line net__line--leaves"),
                (0, _) => None,
                (row, Some(goal)) if goal.column != column || row > goal.row + 1 => None,
                (row, Some(goal)) if row <= goal.row => Some("net__line net__line--passes"),
                (_, Some(_)) if path.is_straight() => Some("net__line net__line--drops"),
                (_, Some(_)) if path.from.is_some() => Some("net__line net__line--arrives"),
                _ => None,
            }
        })
    });
    let line =
        move || line.get().map(|class| view! { <span class=class aria-hidden="true"></span> });
    let more = move || {
        let (more, lang) = (cell.with(|cell| cell.more), page.lang.get());
        let label = if is_rest.get() { lang.pods_count(more) } else { lang.more_pods(more) };
        (more > 0).then(|| view! { <span class="net__more">{label}</span> })
    };
    view! {
        <div class="net__cell">
            {line}
            <For
                each=move || pods.get()
                key=|pod| pod.clone()
                children=move |(at, _)| {
                    let endpoint = memo(move || cell.with(|cell| cell.pods.get(at).cloned()));
                    view! { <Card position=(row, column, at) endpoint=endpoint/> }
                }
            />
            {more}
        </div>
    }
}

/// A pod's card: name, state, IP and the requests it received.
#[component]
fn Card(position: GridPosition, endpoint: Memo<Option<GridPod>>) -> impl IntoView {
    let page = page();
    let grid: GridContext = expect_context();
    let Some(pod) = endpoint.get_untracked() else { return ().into_any() };
    let is_on_path = memo(move || {
        grid.path.with(|path| path.as_ref().is_some_and(|path| is_on_path(path, position)))
    });
    let field = move |read: fn(&GridPod) -> String| {
        endpoint.with(|endpoint| endpoint.as_ref().map(read).unwrap_or_default())
    };
    let state = Signal::derive(move || {
        endpoint.with(|endpoint| endpoint.as_ref().map_or(PodDisplayState::Unknown, |it| it.state))
    });
    let received = memo(move || {
        endpoint.with(|endpoint| endpoint.as_ref().map_or(0, |endpoint| endpoint.received))
    });
    let refused = move || endpoint.with(|endpoint| endpoint.as_ref()?.blocked_client.clone());
    let is_excluded = move || position.0 > 0 && state.get() != PodDisplayState::Ready;
    let (subject, name) = (pod.pod.clone(), pod.pod.name.to_string());
    let (node, short) = (pod.node.to_string(), keep_ends(&pod.short_name, NAME_CHARS_MAX));
    let tip = name.clone();
    view! {
        <button
            type="button"
            id=dom_id(position)
            class="net__card"
            class:net__card--on=is_on_path
            style=format!("--owner:var(--owner-{})", pod.slot)
            tabindex=move || if grid.tab_stop.get() == position { "0" } else { "-1" }
            data-tip=tip
            on:focus=move |_| grid.last_focused.set(position)
            on:click=move |_| page.select(subject.clone().into())
        >
            <span class="net__name" aria-hidden="true">{short}</span>
            <span class="unseen">{name}", "</span>
            <span class="net__where">
                <StateIcon state=state/>
                <span>{move || field(|endpoint| endpoint.ip.to_string())}</span>
                <span class="net__node">{node}</span>
            </span>
            {move || is_excluded().then(|| view! {
                <span class="net__note">{t(Lang::gets_no_requests)}</span>
            })}
            {move || (received.get() > 0).then(|| view! { <RequestCount count=received.get()/> })}
            {move || refused().map(|client| view! {
                <span class="net__note net__note--bad">
                    {move || page.lang.get().client_blocked(&client)}
                </span>
            })}
            {move || step_badge(grid, position)}
        </button>
    }
    .into_any()
}

/// Returns whether the request path starts or ends at this grid position. The client is last in its
/// cell.
fn is_on_path(path: &RequestPath, (row, column, index): GridPosition) -> bool {
    match row {
        0 => path.client == Some((column, index)),
        row => path.target == Some(network::TargetPod { row: row - 1, column, index }),
    }
}

/// Renders the badge of the step that happened at this card, if any.
fn step_badge(grid: GridContext, position: GridPosition) -> Option<impl IntoView> {
    let path = grid.path.get().filter(|path| is_on_path(path, position))?;
    let has_ended = grid.is_past(|path| path.end);
    let here = if position.0 == 0 { PathHop::Client } else { PathHop::Target };
    let is_stopped = path.stopped_at == Some(here);
    let step = match here {
        PathHop::Client if is_stopped => path.end,
        PathHop::Client => path.lookup,
        _ if has_ended || path.arrival.is_none() => path.end,
        _ => path.arrival,
    }?;
    let is_error = is_stopped && path.end == Some(step);
    Some(view! {
        <span class="net__disc">
            <StepBadge step=step is_error=is_error now=grid.now/>
        </span>
    })
}

/// The number of requests a pod received, as dots and a count.
#[component]
fn RequestCount(count: u32) -> impl IntoView {
    let page = page();
    let dots = (0..count.min(DOTS_MAX)).map(|at| view! { <i style=format!("--at:{at}")></i> });
    view! {
        <span class="net__got">
            <span class="net__dots" aria-hidden="true">{dots.collect_view()}</span>
            <b aria-hidden="true">{count}</b>
            <span class="unseen">{move || page.lang.get().requests_received(count)}</span>
        </span>
    }
}
