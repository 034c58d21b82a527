//! The network grid: clients, each node's rules, and Services with their pods.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

use crate::dom;
use crate::page::{Page, page};
use crate::steady::memo;
use crate::telling::{Disc, now};
use crate::text::t;
use orrery_view::intent::Intent;
use orrery_view::network::{
    Column, Direction, Freshness, NetworkView, Place, Station, Way, moved, settled,
};
use orrery_view::words::Lang;

use super::card::{Cell, dom_id, place_of};
use super::rules::Reader;
use super::service::Service;

/// Maximum number of columns before the compact layout is used.
const ROOMY_MAX: usize = 4;
/// Maximum number of Services before a filter field is shown.
const UNFILTERED_MAX: usize = 6;

/// The context shared by the grid's components.
#[derive(Clone, Copy)]
pub struct Scene {
    /// The path of the selected request.
    pub way: Memo<Option<Way>>,
    /// The current step of that request's trace.
    pub now: Memo<Option<usize>>,
    /// The card that is the grid's tab stop.
    pub stop: Memo<Place>,
    /// The most recently focused card.
    pub last: RwSignal<Place>,
}

impl Scene {
    /// Returns whether the trace has reached the given step.
    pub fn is_past(self, step: impl Fn(&Way) -> Option<usize>) -> bool {
        let step = self.way.with(|way| way.as_ref().and_then(step));
        step.zip(self.now.get()).is_some_and(|(step, now)| step <= now)
    }
}

/// Returns a memo of `read` applied to the network view.
pub fn seen<T>(page: Page, read: impl Fn(&NetworkView) -> T + Send + Sync + 'static) -> Memo<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    memo(move || page.board.network.with(|view| read(view)))
}

#[component]
pub fn Grid() -> impl IntoView {
    let page = page();
    let last = RwSignal::new(Place::default());
    let scene = Scene {
        way: seen(page, |view| view.way.clone()),
        now: now(page),
        stop: seen(page, move |view| settled(view, last.get())),
        last,
    };
    provide_context(scene);
    let columns = seen(page, |view| view.columns.clone());
    let names =
        seen(page, |view| view.services.iter().map(|row| row.id.clone()).collect::<Vec<_>>());
    let filter = RwSignal::new(String::new());
    let shown = move || {
        let filter = filter.get();
        let names = names.get().into_iter().enumerate();
        names.filter(|(_, id)| id.name.contains(filter.trim())).collect::<Vec<_>>()
    };
    let is_tight = move || columns.with(Vec::len) > ROOMY_MAX;
    let reads = RwSignal::new(None);
    let head = |column| view! { <Head column=column/> };
    let callers = |column| view! { <Cell row=0 column=column/> };
    let rules = move |(at, column)| view! { <Rules at=at column=column reads=reads/> };
    view! {
        <div
            class="net"
            class:net--tight=is_tight
            style=move || style(&columns.get(), scene)
            on:keydown=move |event| move_focus(page, scene, &event)
        >
            <div class="net__row net__row--head">
                <div class="net__label">
                    <Show when=move || names.with(|names| names.len() > UNFILTERED_MAX)>
                        <input
                            class="net__filter"
                            type="search"
                            aria-label=t(Lang::network_filter)
                            placeholder=t(Lang::network_filter)
                            on:input=move |event| filter.set(event_target_value(&event))
                        />
                    </Show>
                </div>
                {move || columns.get().into_iter().map(head).collect_view()}
            </div>
            <div class="net__row net__row--callers">
                <h2 class="net__label">{t(Lang::network_callers)}</h2>
                {move || (0..columns.with(Vec::len)).map(callers).collect_view()}
            </div>
            <div class="net__row net__row--rules">
                <h2 class="net__label">
                    {t(Lang::network_rules)}
                    <small>{t(Lang::network_rules_hint)}</small>
                </h2>
                {move || columns.get().into_iter().enumerate().map(rules).collect_view()}
            </div>
            <Reader reads=reads/>
            <div class="net__row net__row--lane" aria-hidden="true"><Turn/></div>
            <For
                each=shown
                key=|row| row.clone()
                children=|(row, id)| view! { <Service row=row id=id/> }
            />
        </div>
    }
}

/// Returns the CSS variables for the column count and the selected request's progress.
fn style(columns: &[Column], scene: Scene) -> String {
    let line = |is_past| if is_past { "solid" } else { "dotted" };
    let stopped = scene.way.with(|way| way.as_ref().and_then(|way| way.stopped));
    let hue = match stopped == Some(Station::Goal) && scene.is_past(|way| way.end) {
        true => "--bad-ink",
        false => "--accent",
    };
    format!(
        "--columns:{};--first:{};--second:{};--hue:var({hue})",
        columns.len(),
        line(scene.is_past(|way| way.rules)),
        line(scene.is_past(|way| way.arrival)),
    )
}

/// A column header: the node and its readiness.
#[component]
fn Head(column: Column) -> impl IntoView {
    let page = page();
    let look = if column.is_ready { "#look-ready" } else { "#look-unknown" };
    let state = if column.is_ready { "Ready" } else { "NotReady" };
    view! {
        <div class="net__head">
            <strong>{move || page.lang.get().network_column(&column)}</strong>
            <svg class="look" viewBox="0 0 10 10" aria-hidden="true"><use_ href=look></use_></svg>
            <span class="net__state">{state}</span>
        </div>
    }
}

/// A node's rules: whether they are up to date, or the endpoint they pick for the selected request.
#[component]
fn Rules(
    /// The column index.
    at: usize,
    column: Column,
    /// The node whose rules are expanded.
    reads: RwSignal<Option<String>>,
) -> impl IntoView {
    let page = page();
    let scene: Scene = expect_context();
    if column.name.is_empty() {
        return view! { <div class="net__cell"></div> }.into_any();
    }
    let (node, rules) = (column.name.to_string(), column.rules);
    let is_on = memo(move || {
        scene.way.with(|way| {
            let is_here = |way: &Way| way.from == Some(at) && way.stopped != Some(Station::Caller);
            way.as_ref().is_some_and(is_here)
        })
    });
    let is_deaf = memo(move || {
        let stopped = scene.way.with(|way| way.as_ref().and_then(|way| way.stopped));
        is_on.get() && stopped == Some(Station::Rules)
    });
    let word = move || {
        let lang = page.lang.get();
        let picks =
            scene.way.with(|way| way.as_ref().map(|way| way.picks.clone()).unwrap_or_default());
        match is_on.get() {
            true if is_deaf.get() => lang.no_rule_leads_on().to_string(),
            true if !picks.is_empty() && scene.is_past(|way| way.rules) => lang.rules_pick(&picks),
            _ => lang.rules_freshness(rules),
        }
    };
    let name = {
        let node = node.clone();
        move || format!("{}: ", page.lang.get().rules_of_node(&node))
    };
    let is_read = {
        let node = node.clone();
        memo(move || reads.with(|reads| reads.as_ref() == Some(&node)))
    };
    let disc = move || {
        let way = scene.way.get().filter(|_| is_on.get())?;
        let step = if is_deaf.get() { way.end } else { way.rules }?;
        Some(view! { <Disc step=step is_trouble=is_deaf.get() now=scene.now/> })
    };
    view! {
        <div class="net__cell" class:net__cell--on=is_on>
            <button
                type="button"
                class="net__rules"
                class:net__rules--on=is_on
                class:net__rules--bad=is_deaf
                class:net__rules--old=!matches!(rules, Freshness::Same)
                aria-expanded=move || is_read.get().to_string()
                on:click=move |_| {
                    let node = (!is_read.get_untracked()).then(|| node.clone());
                    page.send(Intent::Rules(node.as_deref().map(Into::into)));
                    reads.set(node);
                }
            >
                <span class="unseen">{name}</span>
                {disc}
                <span>{word}</span>
            </button>
        </div>
    }
    .into_any()
}

/// The path segment from the client's node to the target pod's node.
#[component]
fn Turn() -> impl IntoView {
    let scene: Scene = expect_context();
    move || {
        let way = scene.way.get()?;
        let (from, to) = (way.from?, way.goal?.column);
        let side = match to > from {
            _ if way.is_straight() => "net__turn net__turn--down",
            true => "net__turn net__turn--right",
            false => "net__turn net__turn--left",
        };
        Some(view! { <span class=side style=format!("--from:{from};--to:{to}")></span> })
    }
}

/// Moves the focus between pod cards with the arrow keys.
fn move_focus(page: Page, scene: Scene, event: &KeyboardEvent) {
    let direction = match event.key().as_str() {
        _ if event.ctrl_key() || event.alt_key() || event.meta_key() => return,
        "ArrowLeft" => Direction::Left,
        "ArrowRight" => Direction::Right,
        "ArrowUp" => Direction::Up,
        "ArrowDown" => Direction::Down,
        _ => return,
    };
    let element = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let Some(from) = element.and_then(|element| place_of(&element.id())) else { return };
    event.prevent_default();
    event.stop_propagation();
    let to = page.board.network.with_untracked(|view| moved(view, from, direction));
    scene.last.set(to);
    dom::focus(&dom_id(to));
}
