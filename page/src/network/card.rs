//! The pod cards in the network grid.

use leptos::prelude::*;

use crate::page::page;
use crate::steady::memo;
use crate::telling::Disc;
use crate::text::{Look, t};
use orrery_view::network::{self, Place, Spot, Station, Way};
use orrery_view::pod::PodLook;
use orrery_view::stage::label::keep_ends;
use orrery_view::words::Lang;

use super::grid::{Scene, seen};

/// Maximum number of characters of a name on a card.
const LETTERS: usize = 13;
/// Maximum number of requests drawn as dots.
const DOTS_MAX: u32 = 10;

/// Returns the element ID of the card at a grid position.
pub fn dom_id((row, column, place): Place) -> String {
    format!("net-{row}-{column}-{place}")
}

/// Parses an element ID from `dom_id` back into a grid position.
pub fn place_of(id: &str) -> Option<Place> {
    let mut numbers = id.strip_prefix("net-")?.split('-').map_while(|number| number.parse().ok());
    Some((numbers.next()?, numbers.next()?, numbers.next()?))
}

/// The pods of one row on one node. Row 0 holds the clients; the other rows are Services.
#[component]
pub fn Cell(row: usize, column: usize) -> impl IntoView {
    let page = page();
    let scene: Scene = expect_context();
    let cell = seen(page, move |view| {
        let cells = match row {
            0 => Some(&view.callers),
            row => view.services.get(row - 1).map(|service| &service.cells),
        };
        cells.and_then(|cells| cells.get(column)).cloned().unwrap_or_default()
    });
    let is_rest =
        seen(page, move |view| view.columns.get(column).is_some_and(|it| it.name.is_empty()));
    let pods = memo(move || {
        let pods =
            cell.with(|cell| cell.pods.iter().map(|spot| spot.pod.clone()).collect::<Vec<_>>());
        pods.into_iter().enumerate().collect::<Vec<_>>()
    });
    // The request path leaves the clients' row, crosses other rows and ends in the target's.
    let line = memo(move || {
        scene.way.with(|way| {
            let way = way.as_ref()?;
            match (row, way.goal) {
                (0, _) if way.from == Some(column) => Some("net__line net__line--leaves"),
                (0, _) => None,
                (row, Some(goal)) if goal.column != column || row > goal.row + 1 => None,
                (row, Some(goal)) if row <= goal.row => Some("net__line net__line--passes"),
                (_, Some(_)) if way.is_straight() => Some("net__line net__line--drops"),
                (_, Some(_)) if way.from.is_some() => Some("net__line net__line--arrives"),
                _ => None,
            }
        })
    });
    let line =
        move || line.get().map(|class| view! { <span class=class aria-hidden="true"></span> });
    let more = move || {
        let (more, lang) = (cell.with(|cell| cell.more), page.lang.get());
        let word = if is_rest.get() { lang.pods_count(more) } else { lang.more_pods(more) };
        (more > 0).then(|| view! { <span class="net__more">{word}</span> })
    };
    view! {
        <div class="net__cell">
            {line}
            <For
                each=move || pods.get()
                key=|pod| pod.clone()
                children=move |(at, _)| {
                    let spot = memo(move || cell.with(|cell| cell.pods.get(at).cloned()));
                    view! { <Card place=(row, column, at) spot=spot/> }
                }
            />
            {more}
        </div>
    }
}

/// A pod's card: name, state, IP and the requests it received.
#[component]
fn Card(place: Place, spot: Memo<Option<Spot>>) -> impl IntoView {
    let page = page();
    let scene: Scene = expect_context();
    let Some(pod) = spot.get_untracked() else { return ().into_any() };
    let is_on =
        memo(move || scene.way.with(|way| way.as_ref().is_some_and(|way| is_on(way, place))));
    let of = move |read: fn(&Spot) -> String| {
        spot.with(|spot| spot.as_ref().map(read).unwrap_or_default())
    };
    let look = Signal::derive(move || {
        spot.with(|spot| spot.as_ref().map_or(PodLook::Unknown, |it| it.look))
    });
    let got = memo(move || spot.with(|spot| spot.as_ref().map_or(0, |spot| spot.got)));
    let refused = move || spot.with(|spot| spot.as_ref()?.refused.clone());
    let is_left_out = move || place.0 > 0 && look.get() != PodLook::Ready;
    let (subject, name) = (pod.pod.clone(), pod.pod.name.to_string());
    let (node, short) = (pod.node.to_string(), keep_ends(&pod.short, LETTERS));
    let tip = name.clone();
    view! {
        <button
            type="button"
            id=dom_id(place)
            class="net__card"
            class:net__card--on=is_on
            style=format!("--owner:var(--owner-{})", pod.slot)
            tabindex=move || if scene.stop.get() == place { "0" } else { "-1" }
            data-tip=tip
            on:focus=move |_| scene.last.set(place)
            on:click=move |_| page.select(subject.clone().into())
        >
            <span class="net__name" aria-hidden="true">{short}</span>
            <span class="unseen">{name}", "</span>
            <span class="net__where">
                <Look look=look/>
                <span>{move || of(|spot| spot.ip.to_string())}</span>
                <span class="net__node">{node}</span>
            </span>
            {move || is_left_out().then(|| view! {
                <span class="net__note">{t(Lang::gets_no_requests)}</span>
            })}
            {move || (got.get() > 0).then(|| view! { <Got count=got.get()/> })}
            {move || refused().map(|who| view! {
                <span class="net__note net__note--bad">
                    {move || page.lang.get().turned_away(&who)}
                </span>
            })}
            {move || disc(scene, place)}
        </button>
    }
    .into_any()
}

/// Returns whether the request path starts or ends at this grid position. The client is last in its
/// cell.
fn is_on(way: &Way, (row, column, place): Place) -> bool {
    match row {
        0 => way.caller == Some((column, place)),
        row => way.goal == Some(network::Goal { row: row - 1, column, place }),
    }
}

/// Renders the badge of the step that happened at this card, if any.
fn disc(scene: Scene, place: Place) -> Option<impl IntoView> {
    let way = scene.way.get().filter(|way| is_on(way, place))?;
    let has_ended = scene.is_past(|way| way.end);
    let here = if place.0 == 0 { Station::Caller } else { Station::Goal };
    let is_stopped = way.stopped == Some(here);
    let step = match here {
        Station::Caller if is_stopped => way.end,
        Station::Caller => way.lookup,
        _ if has_ended || way.arrival.is_none() => way.end,
        _ => way.arrival,
    }?;
    let is_trouble = is_stopped && way.end == Some(step);
    Some(view! {
        <span class="net__disc">
            <Disc step=step is_trouble=is_trouble now=scene.now/>
        </span>
    })
}

/// The number of requests a pod received, as dots and a count.
#[component]
fn Got(count: u32) -> impl IntoView {
    let page = page();
    let dots = (0..count.min(DOTS_MAX)).map(|at| view! { <i style=format!("--at:{at}")></i> });
    view! {
        <span class="net__got">
            <span class="net__dots" aria-hidden="true">{dots.collect_view()}</span>
            <b aria-hidden="true">{count}</b>
            <span class="unseen">{move || page.lang.get().got_requests(count)}</span>
        </span>
    }
}
