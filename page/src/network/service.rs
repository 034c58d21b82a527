//! The Service in its close-up: its sheet, and the button that tests it.

use leptos::prelude::*;

use super::NetworkContext;
use super::network_memo;
use crate::context::context;
use crate::derived::memo;
use crate::icons::Icon;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::{chrome, network as texts, traffic};
use orrery_ui_model::intent::Intent;
use orrery_view::network::{IngressPolicy, REQUEST_COUNT, ServiceSheet};
use orrery_view::subject::ObjectId;

/// The ID of the example with a Service and a client pod.
const EXAMPLE: &str = "caller";

#[component]
pub fn Service() -> impl IntoView {
    let cx: NetworkContext = context();
    let service = network_memo(cx, |view| view.service.clone());
    // An API server that runs always has the Service `kubernetes`.
    let is_unreadable =
        network_memo(cx, |view| view.services.is_empty() && !view.columns.is_empty());
    let content = move || match service.get() {
        Some(service) => sheet(cx, &service),
        None if is_unreadable.get() => view! {
            <div class="net__sheet net__sheet--none">
                <h3>{t(&texts::UNREADABLE)}</h3>
            </div>
        }
        .into_any(),
        None => view! {
            <div class="net__sheet net__sheet--none">
                <h3>{t(&texts::EMPTY)}</h3>
                <Show when=move || !cx.mode.has_lesson()>
                    <p>{t(&texts::EMPTY_HINT)}</p>
                    <Button icon="play" on_click=move |_| run_example(cx)>
                        {t(&chrome::EMPTY_CLUSTER_ACTION)}
                    </Button>
                </Show>
            </div>
        }
        .into_any(),
    };
    view! { <div class="net__service">{content}</div> }
}

fn sheet(cx: NetworkContext, service: &ServiceSheet) -> AnyView {
    let lang = cx.lang.get();
    let is_alias = service.kind == "ExternalName";
    let endpoints = texts::ready_of(service.ready, service.endpoints).text(lang);
    let facts = [
        ("DNS", format!("{}.{}.svc.cluster.local", service.id.name, service.id.namespace)),
        (if is_alias { "CNAME" } else { "Cluster IP" }, service.address.to_string()),
        (texts::EXTERNAL[lang], service.external.join("\n")),
        (texts::PORTS[lang], service.ports.join("\n")),
        (texts::SELECTOR[lang], service.selector.to_string()),
        (texts::ENDPOINTS[lang], if is_alias { String::new() } else { endpoints }),
    ];
    let facts = facts.into_iter().filter(|(_, value)| !value.is_empty());
    let facts = facts.map(|(name, value)| view! { <dt>{name}</dt><dd>{value}</dd> }).collect_view();
    let policies = (!service.policies.is_empty()).then(|| policies(cx, &service.policies));
    let color = format!("--owner:var(--owner-{})", service.slot.unwrap_or(7));
    view! {
        <div class="net__sheet" style=color>
            <h3>
                <small>{texts::SERVICE[lang]}</small>" "
                {link(cx, service.id.clone(), service.id.name.to_string())}" "
                <small>{service.kind.to_string()}</small>
            </h3>
            <dl>{facts}{policies}</dl>
            {ingresses(cx, service.id.clone())}
        </div>
    }
    .into_any()
}

/// Renders the clients that NetworkPolicies allow to reach the Service's pods.
fn policies(cx: NetworkContext, policies: &[IngressPolicy]) -> AnyView {
    let lang = cx.lang.get();
    let peers = policies.iter().flat_map(|policy| &policy.allowed_peers);
    let mut verdicts: Vec<_> = peers.map(|peer| ("check", peer.to_string())).collect();
    if policies.iter().any(|policy| policy.allows_all) {
        verdicts = vec![("check", texts::ALL_ALLOWED[lang].to_owned())];
    } else {
        let rest =
            if verdicts.is_empty() { texts::ALL_DENIED[lang] } else { texts::ALL_OTHERS[lang] };
        verdicts.push(("close", rest.to_owned()));
    }
    let verdict = |(icon, who): (&'static str, String)| {
        view! { <span data-verdict=icon><Icon name=icon/>{who}</span> }
    };
    let links = policies.iter().map(|it| link(cx, it.policy.clone(), it.policy.name.to_string()));
    view! {
        <dt>{texts::ALLOWED[lang]}</dt>
        <dd class="net__guards">
            {verdicts.into_iter().map(verdict).collect_view()}
            <span>{texts::POLICIES_LABEL[lang]}</span>
            {links.collect_view()}
        </dd>
    }
    .into_any()
}

fn link(cx: NetworkContext, id: ObjectId, text: String) -> AnyView {
    let select = move |_| cx.select(id.clone().into());
    view! { <button type="button" class="net__link" on:click=select>{text}</button> }.into_any()
}

/// Renders the Ingresses that route to a Service, each with its address.
fn ingresses(cx: NetworkContext, service: ObjectId) -> impl IntoView {
    let found = memo(move || {
        cx.store.revision.track();
        let lang = cx.lang.get();
        cx.store.picture.with_value(|picture| {
            let routing = picture.objects.values().filter(|it| it.targets.contains(&service));
            let named = routing
                .map(|it| (it.id.clone(), texts::ingress_at(&it.id.name, &it.note).plain(lang)));
            named.collect::<Vec<_>>()
        })
    });
    move || found.get().into_iter().map(|(id, text)| link(cx, id, text)).collect_view()
}

/// The button that sends the Service requests from a pod.
#[component]
pub fn SendButton() -> impl IntoView {
    let cx: NetworkContext = context();
    let only_connects = network_memo(cx, |view| Some(view.service.as_ref()?.only_connects));
    let label = move || match only_connects.get() {
        Some(true) => traffic::open_connections(REQUEST_COUNT).text(cx.lang.get()),
        _ => texts::send_test_requests(cx.lang.get()),
    };
    let send = move |_: web_sys::MouseEvent| {
        if let Some(service) = cx.store.network.with_untracked(|view| view.service.clone()) {
            cx.network.chosen.set(Some(service.id));
            cx.run_command(Intent::Run(service.send_command));
        }
    };
    view! {
        <Show when=move || only_connects.get().is_some()>
            <button type="button" class="button" on:click=send>{label}</button>
        </Show>
    }
}

/// Opens the example, applies it and starts playback.
fn run_example(cx: NetworkContext) {
    if let Some(example) = cx.store.example(EXAMPLE) {
        cx.editor.files.open(example.file.clone(), example.text.clone());
        cx.send(Intent::Apply { file: example.file, text: example.text });
        cx.send(Intent::Play);
    }
}
