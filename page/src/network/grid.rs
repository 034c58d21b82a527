//! The network grid: clients, each node's rules, and Services with their pods.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

use crate::derived::memo;
use crate::dom;
use crate::page::{Page, page};
use crate::text::t;
use crate::walkthrough::{StepBadge, now};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::network::{
    Column, Direction, GridPosition, NetworkView, PathHop, RequestPath, RulesSync, adjacent,
    tab_stop,
};
use orrery_view::node::Power;

use super::card::{Cell, dom_id, position_of};
use super::rules::RulesPanel;
use super::service::Service;

/// Maximum number of columns before the compact layout is used.
const WIDE_COLUMNS_MAX: usize = 4;
/// Maximum number of Services before a filter field is shown.
const UNFILTERED_MAX: usize = 6;

/// The context shared by the grid's components.
#[derive(Clone, Copy)]
pub struct GridContext {
    /// The path of the selected request.
    pub path: Memo<Option<RequestPath>>,
    /// The current step of that request's trace.
    pub now: Memo<Option<usize>>,
    /// The card that is the grid's tab stop.
    pub tab_stop: Memo<GridPosition>,
    /// The most recently focused card.
    pub last_focused: RwSignal<GridPosition>,
}

impl GridContext {
    /// Returns whether the trace has reached the given step.
    pub fn is_past(self, step: impl Fn(&RequestPath) -> Option<usize>) -> bool {
        let step = self.path.with(|path| path.as_ref().and_then(step));
        step.zip(self.now.get()).is_some_and(|(step, now)| step <= now)
    }

    /// Returns whether the selected request reaches the rules of the node in column `at`.
    fn reaches_rules(self, at: usize) -> bool {
        self.path.with(|path| {
            let is_here = |path: &RequestPath| {
                path.from == Some(at) && path.stopped_at != Some(PathHop::Client)
            };
            path.as_ref().is_some_and(is_here)
        })
    }
}

/// Returns a memo of `read` applied to the network view.
pub fn network_memo<T>(
    page: Page,
    read: impl Fn(&NetworkView) -> T + Send + Sync + 'static,
) -> Memo<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    memo(move || page.store.network.with(|view| read(view)))
}

#[component]
pub fn Grid() -> impl IntoView {
    let page = page();
    let last_focused = RwSignal::new(GridPosition::default());
    let grid = GridContext {
        path: network_memo(page, |view| view.path.clone()),
        now: now(page),
        tab_stop: network_memo(page, move |view| tab_stop(view, last_focused.get())),
        last_focused,
    };
    provide_context(grid);
    let columns = network_memo(page, |view| view.columns.clone());
    let names = network_memo(page, |view| {
        view.services.iter().map(|row| row.id.clone()).collect::<Vec<_>>()
    });
    let filter = RwSignal::new(String::new());
    let shown = move || {
        let filter = filter.get();
        let names = names.get().into_iter().enumerate();
        names.filter(|(_, id)| id.name.contains(filter.trim())).collect::<Vec<_>>()
    };
    let is_tight = move || columns.with(Vec::len) > WIDE_COLUMNS_MAX;
    let expanded = RwSignal::new(None);
    let head = |column| view! { <ColumnHeader column=column/> };
    let callers = |column| view! { <Cell row=0 column=column/> };
    let rules = move |(at, column)| view! { <Rules at=at column=column expanded=expanded/> };
    view! {
        <div
            class="net"
            class:net--tight=is_tight
            style=move || style(&columns.get(), grid)
            on:keydown=move |event| move_focus(page, grid, &event)
        >
            <div class="net__row net__row--head">
                <div class="net__label">
                    <Show when=move || names.with(|names| names.len() > UNFILTERED_MAX)>
                        <input
                            class="net__filter"
                            autocapitalize="off"
                            spellcheck="false"
                            {..crate::dom::no_autocorrect()}
                            type="search"
                            aria-label=t(Lang::network_filter)
                            placeholder=t(Lang::network_filter)
                            on:input=move |event| filter.set(event_target_value(&event))
                        />
                    </Show>
                </div>
                {move || columns.get().into_iter().map(head).collect_view()}
            </div>
            {super::users::clients(page)}
            <div class="net__row net__row--callers">
                <h2 class="net__label">{t(Lang::network_clients)}</h2>
                {move || (0..columns.with(Vec::len)).map(callers).collect_view()}
            </div>
            <div class="net__row net__row--rules">
                <h2 class="net__label">
                    {t(Lang::network_rules)}
                    <small>{t(Lang::network_rules_hint)}</small>
                </h2>
                {move || columns.get().into_iter().enumerate().map(rules).collect_view()}
            </div>
            <RulesPanel expanded=expanded/>
            <div class="net__row net__row--lane" aria-hidden="true"><CrossNodeSegment/></div>
            <For
                each=shown
                key=|row| row.clone()
                children=|(row, id)| view! { <Service row=row id=id/> }
            />
        </div>
    }
}

/// Returns the CSS variables for the column count and the selected request's progress.
fn style(columns: &[Column], grid: GridContext) -> String {
    let line = |is_past| if is_past { "solid" } else { "dotted" };
    let stopped = grid.path.with(|path| path.as_ref().and_then(|path| path.stopped_at));
    let hue = match stopped == Some(PathHop::Target) && grid.is_past(|path| path.end) {
        true => "--bad-ink",
        false => "--accent",
    };
    format!(
        "--columns:{};--first:{};--second:{};--hue:var({hue})",
        columns.len(),
        line(grid.is_past(|path| path.rules)),
        line(grid.is_past(|path| path.arrival)),
    )
}

/// A column header: the node and its readiness.
#[component]
fn ColumnHeader(column: Column) -> impl IntoView {
    let page = page();
    let symbol = if column.is_ready { "#look-ready" } else { "#look-unknown" };
    let state = if column.is_ready { "Ready" } else { "NotReady" };
    let worker = page.store.workers.cell(&column.name);
    let is_off = move || worker.as_ref().is_some_and(|it| it.with(|it| it.power == Power::Off));
    view! {
        <div class="net__head">
            <strong>{move || page.lang.get().network_column(&column)}</strong>
            <Show when=is_off>
                <span class="badge badge--off">{t(Lang::power_off_short)}</span>
            </Show>
            <svg class="look" viewBox="0 0 10 10" aria-hidden="true"><use_ href=symbol></use_></svg>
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
    expanded: RwSignal<Option<String>>,
) -> impl IntoView {
    let page = page();
    let grid: GridContext = expect_context();
    if column.name.is_empty() {
        return view! { <div class="net__cell"></div> }.into_any();
    }
    let (node, rules) = (column.name.to_string(), column.rules);
    let is_on = memo(move || grid.reaches_rules(at));
    let is_dead_end = memo(move || {
        let stopped = grid.path.with(|path| path.as_ref().and_then(|path| path.stopped_at));
        is_on.get() && stopped == Some(PathHop::Rules)
    });
    let label = move || {
        let lang = page.lang.get();
        let picks = grid
            .path
            .with(|path| path.as_ref().map(|path| path.chosen_address.clone()).unwrap_or_default());
        match is_on.get() {
            true if is_dead_end.get() => lang.no_destination().to_string(),
            true if !picks.is_empty() && grid.is_past(|path| path.rules) => lang.rules_pick(&picks),
            _ => lang.rules_sync(rules),
        }
    };
    let name = {
        let node = node.clone();
        move || format!("{}: ", page.lang.get().rules_of_node(&node))
    };
    let is_expanded = {
        let node = node.clone();
        memo(move || expanded.with(|expanded| expanded.as_ref() == Some(&node)))
    };
    let badge = move || {
        let path = grid.path.get().filter(|_| is_on.get())?;
        let step = if is_dead_end.get() { path.end } else { path.rules }?;
        Some(view! { <StepBadge step=step is_error=is_dead_end.get() now=grid.now/> })
    };
    view! {
        <div class="net__cell" class:net__cell--on=is_on>
            <button
                type="button"
                class="net__rules"
                class:net__rules--on=is_on
                class:net__rules--bad=is_dead_end
                class:net__rules--old=!matches!(rules, RulesSync::UpToDate)
                aria-expanded=move || is_expanded.get().to_string()
                on:click=move |_| {
                    let node = (!is_expanded.get_untracked()).then(|| node.clone());
                    page.send(Intent::Rules(node.as_deref().map(Into::into)));
                    expanded.set(node);
                }
            >
                <span class="unseen">{name}</span>
                {badge}
                <span>{label}</span>
            </button>
        </div>
    }
    .into_any()
}

/// The path segment from the client's node to the target pod's node.
#[component]
fn CrossNodeSegment() -> impl IntoView {
    let grid: GridContext = expect_context();
    move || {
        let path = grid.path.get()?;
        let (from, to) = (path.from?, path.target?.column);
        let side = match to > from {
            _ if path.is_straight() => "net__turn net__turn--down",
            true => "net__turn net__turn--right",
            false => "net__turn net__turn--left",
        };
        Some(view! { <span class=side style=format!("--from:{from};--to:{to}")></span> })
    }
}

/// Moves the focus between pod cards with the arrow keys.
fn move_focus(page: Page, grid: GridContext, event: &KeyboardEvent) {
    let direction = match event.key().as_str() {
        _ if event.ctrl_key() || event.alt_key() || event.meta_key() => return,
        "ArrowLeft" => Direction::Left,
        "ArrowRight" => Direction::Right,
        "ArrowUp" => Direction::Up,
        "ArrowDown" => Direction::Down,
        _ => return,
    };
    let element = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let Some(from) = element.and_then(|element| position_of(&element.id())) else { return };
    event.prevent_default();
    event.stop_propagation();
    let to = page.store.network.with_untracked(|view| adjacent(view, from, direction));
    grid.last_focused.set(to);
    dom::focus(&dom_id(to));
}
