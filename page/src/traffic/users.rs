//! The controls of steady traffic and its counters. Each control runs a `traffic` command.

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Page, page};
use crate::text::{StateIcon, t};
use crate::widgets::menu::{Group, Item};
use orrery_i18n::{Lang, traffic as texts};
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_view::focus::Part;
use orrery_view::format::grouped;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::{CONNECTIONS, RATES, Target};

const SWITCH: &str = "users-switch";

pub(super) fn run(page: Page, line: String) {
    page.act(MenuAction::Send(Intent::Run(line)));
}

fn command_item(page: Page, label: String, line: String, checked: bool) -> Item {
    let detail = line.clone();
    let on_choose = Callback::new(move |()| run(page, line.clone()));
    Item { label, detail, harmful: false, checked, on_choose }
}

/// Starts traffic to the only Service, or else asks what to call.
fn start(page: Page, event: &MouseEvent) {
    let (targets, lang) = (page.store.traffic.targets.get_untracked(), page.lang.get_untracked());
    if let [Target { start, needs_service: false, .. }] = &targets[..] {
        return run(page, start.clone());
    }
    let group = |title: &str, needs_service: bool| {
        let targets = targets.iter().filter(|it| it.needs_service == needs_service);
        let item = |it: &Target| {
            let label = match it.only_connects {
                true => texts::only_connects(&it.id.slash()).text(lang),
                false => it.id.slash(),
            };
            command_item(page, label, it.start.clone(), false)
        };
        Group { title: title.to_owned(), items: targets.map(item).collect() }
    };
    let groups = vec![group(lang.users_target(), false), group(lang.users_need_service(), true)];
    page.open_menu_below(event, lang.users_target().to_owned(), groups);
}

/// The switch. It is in `UsersBar` while traffic is drawn, and else in the caption's bar.
#[component]
pub fn UsersSwitch(is_on: bool) -> impl IntoView {
    let page = page();
    on_cleanup(|| {
        if document().active_element().is_some_and(|it| it.id() == SWITCH) {
            dom::focus_soon(SWITCH);
        }
    });
    let toggle = move |event: MouseEvent| match is_on {
        true => run(page, "traffic stop".to_owned()),
        false => start(page, &event),
    };
    view! {
        <button
            type="button"
            id=SWITCH
            class="users__switch"
            role="switch"
            aria-checked=is_on.to_string()
            data-tip=t(Lang::users_hint)
            on:click=toggle
        >
            <span class="users__track"></span>
            {t(Lang::users)}
        </button>
    }
}

/// Opens the menu of the rates and the kinds of connection.
fn choose_load(page: Page, event: &MouseEvent) {
    let Some(stream) = page.store.traffic.stream.get_untracked() else { return };
    let lang = page.lang.get_untracked();
    let rate = |rate: u32| {
        let line = stream.restart(rate, stream.connections);
        command_item(page, lang.requests_per_second(rate), line, rate == stream.rate)
    };
    let kind = |label: &str, connections: u32| {
        let is_chosen = (connections > 0) == (stream.connections > 0);
        command_item(page, label.to_owned(), stream.restart(stream.rate, connections), is_chosen)
    };
    let rates = RATES.into_iter().chain([stream.rate_max]).map(rate).collect();
    let kinds = vec![kind(lang.new_connections(), 0), kind(lang.keep_alive(), CONNECTIONS)];
    let groups = vec![
        Group { title: String::new(), items: rates },
        Group { title: lang.users_connections().to_owned(), items: kinds },
    ];
    page.open_menu_below(event, lang.users_rate().to_owned(), groups);
}

#[component]
pub fn UsersBar() -> impl IntoView {
    let page = page();
    let stream = page.store.traffic.stream;
    let is_about_cpu = move || page.store.focus.with(|it| it.highlights(Part::Cpu));
    let is_running = memo(move || stream.with(|it| it.as_ref().is_none_or(|it| it.is_running)));
    let load = memo(move || {
        let lang = page.lang.get();
        stream.with(|stream| {
            let stream = stream.as_ref()?;
            let rate = lang.requests_per_second(stream.rate);
            Some(if stream.connections > 0 {
                format!("{rate} · {}", lang.keep_alive())
            } else {
                rate
            })
        })
    });
    let truncated = memo(move || {
        let count = stream.with(|it| Some(it.as_ref()?.truncated)).filter(|count| *count > 0)?;
        Some(texts::truncated(count).text(page.lang.get()))
    });
    view! {
        <div class="users" class:users--latency=is_about_cpu>
            <div class="users__row">
                <div class="users__controls">
                    {move || view! { <UsersSwitch is_on=is_running.get()/> }}
                    <button
                        type="button"
                        id="users-rate"
                        class="button"
                        aria-haspopup="menu"
                        on:click=move |event| choose_load(page, &event)
                    >
                        <span>{move || load.get()}</span>
                        <Icon name="chevron-down"/>
                    </button>
                    {super::operations::buttons(page)}
                </div>
                <div class="users__results">
                    {super::plots::plots(page)}
                    <div class="users__counts"><Counters/></div>
                </div>
            </div>
            {super::autoscalers::autoscalers(page)}
            {move || truncated.get().map(|text| view! { <p class="users__note">{text}</p> })}
        </div>
    }
}

#[component]
fn Counters() -> impl IntoView {
    let page = page();
    let traffic = page.store.traffic;
    let number = |count: RwSignal<u64>| move || grouped(count.get().try_into().unwrap_or(u32::MAX));
    let has_degraded = memo(move || traffic.degraded.get() > 0);
    view! {
        <span class="users__count users__count--answered">
            <b>{number(traffic.answered)}</b>" "{t(Lang::answered)}
        </span>
        {move || has_degraded.get().then(|| view! {
            <button
                type="button"
                class="users__count users__count--degraded"
                data-tip=t(|lang| texts::SHOW_DEGRADED[lang])
                on:click=move |_| page.show_degraded()
            >
                <Icon name="warning"/>
                <b>{number(traffic.degraded)}</b>" "{t(|lang| texts::DEGRADED[lang])}
            </button>
        })}
        <button
            type="button"
            class="users__count users__count--failed"
            disabled=move || traffic.failed.get() == 0
            data-tip=t(Lang::show_last_failure)
            on:click=move |_| page.show_failure(traffic.last_failure.get_untracked())
        >
            <StateIcon state=PodDisplayState::Failed/>
            <b>{number(traffic.failed)}</b>" "{t(Lang::failed)}
        </button>
    }
}
