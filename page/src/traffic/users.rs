//! The controls of steady traffic and its counters. Each control runs a `traffic` command.

use std::sync::Arc;

use leptos::prelude::*;
use web_sys::MouseEvent;

use super::TrafficContext;
use super::{show_degraded, show_failure};
use crate::context::context;
use crate::derived::memo;
use crate::icons::Icon;
use crate::page::Centre;
use crate::text::{StateIcon, t};
use crate::widgets::menu::{Group, Item};
use orrery_i18n::{Lang, app, traffic as texts};
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_view::focus::Part;
use orrery_view::format::grouped;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::ObjectId;
use orrery_view::traffic::{CONNECTIONS, RATES, StreamView, Target};

fn run(cx: TrafficContext, line: String) {
    cx.act(MenuAction::Send(Intent::Run(line)));
}

fn command_item(cx: TrafficContext, label: String, line: String, checked: bool) -> Item {
    let detail = line.clone();
    let on_choose = Arc::new(move || run(cx, line.clone()));
    Item { label, detail, harmful: false, checked, on_choose }
}

/// Returns what the users are calling.
fn called(cx: TrafficContext) -> Option<ObjectId> {
    let stream = cx.store.traffic.stream;
    stream.with(|it| it.as_ref().filter(|it| it.is_running).map(|it| it.target.clone()))
}

/// Starts users, and opens App. They call `workload`, which may also be a Service or an Ingress, or
/// else the likeliest front of the application. A workload without a Service gets one first.
pub fn send_users(cx: TrafficContext, workload: Option<ObjectId>) {
    let mut targets = cx.store.traffic.targets.get_untracked();
    if let Some(id) = &workload {
        targets.retain(|target| target.id == *id || target.workloads.contains(id));
        if targets.is_empty() {
            return cx
                .toasts
                .offer(&app::cannot_call(&id.slash()).text(cx.lang.get_untracked()), None);
        }
    }
    let called = untrack(|| called(cx));
    let is_called = targets.iter().any(|target| Some(&target.id) == called.as_ref());
    if let Some(target) = targets.first().filter(|_| !is_called) {
        run(cx, target.start.clone());
    }
    // In an embed, the address lists the panes and must stay.
    match cx.mode.is_embed() {
        true => cx.centre.set(Centre::App),
        false => cx.show_view(Centre::App),
    }
}

pub fn stop_users(cx: TrafficContext) {
    run(cx, "traffic stop".to_owned());
}

fn target_groups(cx: TrafficContext, lang: Lang) -> [Group; 2] {
    let targets = cx.store.traffic.targets.get_untracked();
    let called = untrack(|| called(cx));
    let item = |target: &Target| {
        let label = match target.only_connects {
            true => texts::only_connects(&target.id.slash()).text(lang),
            false => target.id.slash(),
        };
        let stop = if called.is_some() { "traffic stop; " } else { "" };
        let is_called = called.as_ref() == Some(&target.id);
        command_item(cx, label, format!("{stop}{}", target.start), is_called)
    };
    let group = |title: &str, needs_service: bool| {
        let targets = targets.iter().filter(|it| it.needs_service == needs_service);
        Group { title: title.to_owned(), items: targets.map(item).collect() }
    };
    [group(texts::USERS_TARGET[lang], false), group(texts::USERS_NEED_SERVICE[lang], true)]
}

/// Returns the rates, with one that crosses an autoscaler's target, and the kinds of connection.
fn load_groups(cx: TrafficContext, stream: &StreamView, lang: Lang) -> [Group; 2] {
    let item = |label: String, rate: u32| {
        command_item(cx, label, stream.restart(rate, stream.connections), rate == stream.rate)
    };
    let kind = |label: &str, connections: u32| {
        let is_chosen = (connections > 0) == (stream.connections > 0);
        command_item(cx, label.to_owned(), stream.restart(stream.rate, connections), is_chosen)
    };
    let crossing = stream.autoscalers.iter().filter_map(|it| it.crossing_rate);
    let crossing = crossing.filter(|rate| *rate <= stream.rate_max);
    let crossing = crossing.map(|rate| item(texts::cross_target(rate).text(lang), rate));
    let rates = RATES.into_iter().chain([stream.rate_max]);
    let rates = rates.map(|rate| item(texts::requests_per_second(rate).text(lang), rate));
    let kinds =
        vec![kind(texts::NEW_CONNECTIONS[lang], 0), kind(texts::KEEP_ALIVE[lang], CONNECTIONS)];
    [
        Group { title: String::new(), items: crossing.chain(rates).collect() },
        Group { title: texts::USERS_CONNECTIONS[lang].to_owned(), items: kinds },
    ]
}

/// The menu of the load and the target. Without users and without a choice, it is a sentence.
#[component]
fn Settings() -> impl IntoView {
    let cx: TrafficContext = context();
    let traffic = cx.store.traffic;
    let has_choice = memo(move || traffic.targets.with(|all| all.len() > 1));
    let load =
        memo(move || traffic.stream.with(|it| it.as_ref().map(|it| (it.rate, it.connections))));
    let text = move || {
        let lang = cx.lang.get();
        traffic.targets.with(|targets| match (load.get(), targets.first()) {
            (Some((rate, 0)), _) => texts::requests_per_second(rate).text(lang),
            (Some((rate, _)), _) => {
                format!(
                    "{} · {}",
                    texts::requests_per_second(rate).text(lang),
                    texts::KEEP_ALIVE[lang]
                )
            }
            (None, Some(it)) if it.needs_service => app::would_expose(&it.id.slash()).text(lang),
            (None, Some(it)) => app::would_call(&it.id.slash()).text(lang),
            (None, None) => app::NO_TARGET[lang].to_owned(),
        })
    };
    let open = move |event: MouseEvent| {
        let lang = cx.lang.get_untracked();
        let stream = traffic.stream.get_untracked();
        let mut groups: Vec<Group> =
            stream.iter().flat_map(|it| load_groups(cx, it, lang)).collect();
        if has_choice.get_untracked() {
            groups.extend(target_groups(cx, lang));
        }
        cx.menu.open_below(&event, texts::USERS[lang].to_owned(), groups);
    };
    view! {
        <Show
            when=move || has_choice.get() || traffic.is_on.get()
            fallback=move || view! { <span class="app__hint">{text}</span> }
        >
            <button type="button" id="users-rate" aria-haspopup="menu" on:click=open>
                <span>{text}</span>
                <Icon name="chevron-down"/>
            </button>
        </Show>
    }
}

/// The row of App's controls and counters. It keeps its height while users are off.
#[component]
pub fn UsersBar() -> impl IntoView {
    let cx: TrafficContext = context();
    let traffic = cx.store.traffic;
    let is_about_cpu = move || cx.store.focus.with(|it| it.highlights(Part::Cpu));
    let is_running = memo(move || called(cx).is_some());
    let action = t(&texts::SEND_USERS);
    let toggle = move |_| match is_running.get_untracked() {
        true => stop_users(cx),
        false => send_users(cx, None),
    };
    view! {
        <div class="users" class:users--latency=is_about_cpu class:users--on=traffic.is_on>
            <button
                type="button"
                id="users-switch"
                class="users__switch"
                aria-pressed=move || is_running.get().to_string()
                disabled=move || !is_running.get() && traffic.targets.with(Vec::is_empty)
                aria-label=action
                on:click=toggle
            >
                <i class="users__track"></i>
                <span>{action}</span>
            </button>
            <Settings/>
            <Show when=move || traffic.is_on.get()>
                {super::plots::plots(cx)}
                <div class="users__counts"><Counters/></div>
            </Show>
        </div>
    }
}

#[component]
fn Counters() -> impl IntoView {
    let cx: TrafficContext = context();
    let traffic = cx.store.traffic;
    let number = |count: RwSignal<u64>| move || grouped(count.get().try_into().unwrap_or(u32::MAX));
    let has_degraded = memo(move || traffic.degraded.get() > 0);
    view! {
        <span class="users__count users__count--answered">
            <b>{number(traffic.answered)}</b>" "<span>{t(&texts::ANSWERED)}</span>
        </span>
        {move || has_degraded.get().then(|| view! {
            <button
                type="button"
                class="users__count users__count--degraded"
                data-tip=t(&texts::SHOW_DEGRADED)
                on:click=move |_| show_degraded(cx)
            >
                <Icon name="warning"/>
                <b>{number(traffic.degraded)}</b>" "<span>{t(&texts::DEGRADED)}</span>
            </button>
        })}
        <button
            type="button"
            class="users__count users__count--failed"
            disabled=move || traffic.failed.get() == 0
            data-tip=t(&texts::SHOW_LAST_FAILURE)
            on:click=move |_| show_failure(cx, traffic.last_failure.get_untracked())
        >
            <StateIcon state=PodDisplayState::Failed/>
            <b>{number(traffic.failed)}</b>" "{t(&texts::FAILED)}
        </button>
    }
}
