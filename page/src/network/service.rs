//! A Service's row in the network grid: its address, allowed clients, and pods on each node.

use leptos::prelude::*;

use crate::derived::memo;
use crate::icons::Icon;
use crate::page::{Page, page};
use crate::panel::TopicPanel;
use crate::text::t;
use orrery_i18n::{Lang, traffic};
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::network::{IngressPolicy, REQUEST_COUNT, ServiceRow};
use orrery_view::subject::ObjectId;

use super::card::Cell;
use super::grid::{GridContext, network_memo};

#[component]
pub fn Service(
    /// The Service's index.
    row: usize,
    id: ObjectId,
) -> impl IntoView {
    let page = page();
    let grid: GridContext = expect_context();
    let field = move |read: fn(&ServiceRow) -> String| {
        let value =
            network_memo(page, move |view| view.services.get(row).map(read).unwrap_or_default());
        move || value.get()
    };
    let slot =
        network_memo(page, move |view| view.services.get(row).and_then(|it| it.slot).unwrap_or(7));
    let no_endpoints = network_memo(page, move |view| {
        view.services.get(row).and_then(|it| it.no_endpoints.clone())
    });
    let columns = network_memo(page, |view| view.columns.len());
    let is_on = move || {
        grid.path
            .with(|path| path.as_ref().and_then(|path| path.target).is_some_and(|it| it.row == row))
    };
    let node_port =
        field(|row| row.node_port.map(|it| format!("NodePort {it}")).unwrap_or_default());
    let only_connects =
        network_memo(page, move |view| view.services.get(row).is_some_and(|it| it.only_connects));
    let send_label = move || match only_connects.get() {
        true => traffic::open_connections(REQUEST_COUNT).text(page.lang.get()),
        false => page.lang.get().send_test_requests(),
    };
    let name = short_name(&id);
    let ingresses = ingresses(page, id.clone());
    let near_matches = Topic::NearMatches(id.clone());
    let send = move |_| {
        let line = page
            .store
            .network
            .with_untracked(|view| view.services.get(row).map(|it| it.send_command.clone()));
        if let Some(line) = line {
            page.act(MenuAction::Send(Intent::Run(line)));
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
                <span class="net__address">{field(|row| row.address.to_string())}</span>
                <span class="net__address">{node_port}</span>
                {ingresses}
                <Show when=move || no_endpoints.with(Option::is_none)><Policies row=row/></Show>
                <button type="button" class="button net__send" on:click=send>
                    {send_label}
                </button>
            </div>
            {move || match no_endpoints.get() {
                Some(reason) => view! {
                    <div class="net__deserted">
                        <p>{move || page.lang.get().no_endpoints(&reason)}</p>
                        <TopicPanel topic=near_matches.clone()/>
                    </div>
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
fn Policies(
    /// The Service's index.
    row: usize,
) -> impl IntoView {
    let page = page();
    let policies = network_memo(page, move |view| {
        view.services.get(row).map(|service| service.policies.clone()).unwrap_or_default()
    });
    move || {
        let policies = policies.get();
        let is_open = policies.is_empty() || policies.iter().any(|entry| entry.allows_all);
        let allowed = policies.iter().flat_map(|entry| &entry.allowed_peers);
        let allowed: Vec<String> = allowed.map(ToString::to_string).collect();
        let rest = match () {
            () if is_open => None,
            () if allowed.is_empty() => Some(Lang::all_denied as fn(Lang) -> &'static str),
            () => Some(Lang::all_others as fn(Lang) -> &'static str),
        };
        view! {
            <ul class="net__guards">
                {is_open.then(|| view! { <li><Icon name="check"/>{t(Lang::all_allowed)}</li> })}
                {(!is_open).then(|| allowed.into_iter().map(|peer| view! {
                    <li><Icon name="check"/><span class="mono">{peer}</span></li>
                }).collect_view())}
                {rest.map(|rest| view! {
                    <li class="net__closed"><Icon name="close"/>{t(rest)}</li>
                })}
                {policies.into_iter().map(|entry| policy_link(page, entry)).collect_view()}
            </ul>
        }
    }
}

/// Renders a link to a NetworkPolicy.
fn policy_link(page: Page, entry: IngressPolicy) -> impl IntoView {
    let name = entry.policy.name.to_string();
    view! {
        <li>
            <button
                type="button"
                class="sentence__link"
                on:click=move |_| page.select(entry.policy.clone().into())
            >
                {name}
            </button>
        </li>
    }
}

/// Renders the Ingresses that route to a Service, each with its address.
fn ingresses(page: Page, service: ObjectId) -> impl IntoView {
    let found = memo(move || {
        page.store.revision.track();
        page.store.picture.with_value(|picture| {
            let routing = picture.objects.values().filter(|it| it.targets.contains(&service));
            routing.map(|it| (it.id.clone(), it.note.to_string())).collect::<Vec<_>>()
        })
    });
    let link = move |(id, address): (ObjectId, String)| {
        let text = page.lang.get().ingress_at(&id.name, &address);
        let select = move |_| page.select(id.clone().into());
        view! { <button type="button" class="net__ingress" on:click=select>{text}</button> }
    };
    move || found.get().into_iter().map(link).collect_view()
}

/// Returns the shortest name under which a pod in `default` finds a Service.
fn short_name(id: &ObjectId) -> String {
    match id.namespace.as_str() {
        "default" => id.name.to_string(),
        namespace => format!("{}.{namespace}", id.name),
    }
}
