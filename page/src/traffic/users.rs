//! The controls of steady traffic and its counters. Each control runs a `traffic` command.

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Page, page};
use crate::text::{Message, StateIcon, label, t};
use crate::widgets::Segmented;
use crate::widgets::menu::{Group, Item};
use crate::widgets::segmented::Choice;
use orrery_i18n::{Lang, traffic as texts};
use orrery_view::format::grouped;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::{CONNECTIONS, RATES, StreamView, Target};
use orrery_widgets::actions::MenuAction;
use orrery_widgets::intent::Intent;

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

/// The switch. It is in the caption's bar while traffic is off, and in `UsersBar` while it is on.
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

#[component]
pub fn UsersBar() -> impl IntoView {
    let page = page();
    let stream = page.store.traffic.stream;
    let read = move |field: fn(&StreamView) -> u32| {
        memo(move || stream.with(|it| it.as_ref().map_or(0, field)))
    };
    let (rate, connections) = (read(|it| it.rate), read(|it| it.connections));
    let restart = move |rate, connections| {
        stream
            .with_untracked(|it| Some(it.as_ref()?.restart(rate, connections)))
            .unwrap_or_default()
    };
    let choose_rate = move |event: MouseEvent| {
        let lang = page.lang.get_untracked();
        let item = |to: u32| {
            let line = restart(to, connections.get_untracked());
            command_item(page, lang.requests_per_second(to), line, to == rate.get_untracked())
        };
        let groups = vec![Group { title: String::new(), items: RATES.map(item).into() }];
        page.open_menu_below(&event, lang.users_rate().to_owned(), groups);
    };
    let choice =
        |value, text: Message| Choice { value, label: label(text), hint: Signal::default() };
    let choose_connections = move |value: usize| {
        if (value == 1) != (connections.get_untracked() > 0) {
            run(page, restart(rate.get_untracked(), value as u32 * CONNECTIONS));
        }
    };
    view! {
        <div class="users">
            <UsersSwitch is_on=true/>
            <button type="button" id="users-rate" class="button" aria-haspopup="menu" on:click=choose_rate>
                {move || page.lang.get().requests_per_second(rate.get())}
                <Icon name="chevron-down"/>
            </button>
            <Segmented
                name="users-connections"
                label=label(Lang::users_connections)
                choices=vec![choice(0, Lang::new_connections), choice(1, Lang::keep_alive)]
                chosen=Signal::derive(move || usize::from(connections.get() > 0))
                on_choose=choose_connections
            />
            <div class="users__counts"><Counters/></div>
            {super::autoscalers::autoscalers(page)}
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
                data-tip=t(|lang| texts::SHOW_DEGRADED[lang as usize])
                on:click=move |_| page.show_degraded()
            >
                <Icon name="warning"/>
                <b>{number(traffic.degraded)}</b>" "{t(|lang| texts::DEGRADED[lang as usize])}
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
