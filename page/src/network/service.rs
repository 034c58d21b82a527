//! A Service's row in the network grid: its address, allowed clients, and pods on each node.

use leptos::prelude::*;

use crate::icons::Icon;
use crate::page::{Page, page};
use crate::text::t;
use orrery_view::hands::Act;
use orrery_view::intent::Intent;
use orrery_view::network::{Guard, ServiceRow};
use orrery_view::subject::ObjectId;
use orrery_view::words::Lang;

use super::card::Cell;
use super::grid::{Scene, seen};

#[component]
pub fn Service(
    /// The Service's index.
    row: usize,
    id: ObjectId,
) -> impl IntoView {
    let page = page();
    let scene: Scene = expect_context();
    let of = move |read: fn(&ServiceRow) -> String| {
        let seen = seen(page, move |view| view.services.get(row).map(read).unwrap_or_default());
        move || seen.get()
    };
    let slot = seen(page, move |view| view.services.get(row).and_then(|it| it.slot).unwrap_or(7));
    let deserted =
        seen(page, move |view| view.services.get(row).and_then(|it| it.deserted.clone()));
    let columns = seen(page, |view| view.columns.len());
    let is_on = move || {
        scene.way.with(|way| way.as_ref().and_then(|way| way.goal).is_some_and(|it| it.row == row))
    };
    let name = match id.namespace.as_str() {
        "default" => id.name.to_string(),
        space => format!("{}.{space}", id.name),
    };
    let send = move |_| {
        let line = page
            .board
            .network
            .with_untracked(|view| view.services.get(row).map(|it| it.line.clone()));
        if let Some(line) = line {
            page.act(Act::Send(Intent::Run(line)));
        }
    };
    view! {
        <section
            class="net__row net__row--service"
            class:net__row--on=is_on
            style=move || format!("--owner:var(--owner-{})", slot.get())
        >
            <div class="net__label net__service">
                <h3>
                    <button type="button" on:click=move |_| page.select(id.clone().into())>
                        {name}
                    </button>
                </h3>
                <span class="net__address">{of(|row| row.address.to_string())}</span>
                <Show when=move || deserted.with(Option::is_none)><Guards row=row/></Show>
                <button type="button" class="button net__send" on:click=send>
                    {move || page.lang.get().send_some()}
                </button>
            </div>
            {move || match deserted.get() {
                Some(why) => view! {
                    <p class="net__deserted">{move || page.lang.get().deserted(&why)}</p>
                }
                .into_any(),
                None => (0..columns.get())
                    .map(|column| view! { <Cell row=row + 1 column=column/> })
                    .collect_view()
                    .into_any(),
            }}
        </section>
    }
}

/// The clients that NetworkPolicies allow to reach a Service's pods.
#[component]
fn Guards(
    /// The Service's index.
    row: usize,
) -> impl IntoView {
    let page = page();
    let guards = seen(page, move |view| {
        view.services.get(row).map(|service| service.guards.clone()).unwrap_or_default()
    });
    move || {
        let guards = guards.get();
        let is_open = guards.is_empty() || guards.iter().any(|guard| guard.is_open);
        let lets_in = guards.iter().flat_map(|guard| &guard.lets_in);
        let lets_in: Vec<String> = lets_in.map(ToString::to_string).collect();
        let rest = match () {
            () if is_open => None,
            () if lets_in.is_empty() => Some(Lang::nobody_may_call as fn(Lang) -> &'static str),
            () => Some(Lang::everyone_else as fn(Lang) -> &'static str),
        };
        view! {
            <ul class="net__guards">
                {is_open.then(|| view! { <li><Icon name="check"/>{t(Lang::anyone_may_call)}</li> })}
                {(!is_open).then(|| lets_in.into_iter().map(|who| view! {
                    <li><Icon name="check"/><span class="mono">{who}</span></li>
                }).collect_view())}
                {rest.map(|rest| view! {
                    <li class="net__closed"><Icon name="close"/>{t(rest)}</li>
                })}
                {guards.into_iter().map(|guard| policy(page, guard)).collect_view()}
            </ul>
        }
    }
}

/// Renders a link to a NetworkPolicy.
fn policy(page: Page, guard: Guard) -> impl IntoView {
    let name = guard.policy.name.to_string();
    view! {
        <li>
            <button
                type="button"
                class="sentence__link"
                on:click=move |_| page.select(guard.policy.clone().into())
            >
                {name}
            </button>
        </li>
    }
}
