//! The page's menu, in which each of its actions can be found.

use leptos::prelude::*;

use crate::dom;
use orrery_i18n::sessions;

use super::HeaderContext;
use super::break_menu;
use crate::actions::actions_for;
use crate::context::Context;
use crate::icons::Icon;
use crate::page::{Centre, Dialog, LayoutPanel};
use crate::text::{Message, t};
use crate::widgets::menu::{Group, Item, MenuButton};
use crate::{centre, editor, manual, stress, traffic, workspace};
use orrery_i18n::traffic::{SEND_USERS, STOP_USERS};
use orrery_i18n::{
    Lang, chrome, layout as texts, panels, raft, share, stress::page as stress_texts,
    workspace as workspace_texts,
};
use orrery_ui_model::console::LineKind;
use orrery_view::subject::Subject;

/// The `id` of the button that opens the menu.
pub const BUTTON: &str = "main-menu";

/// Renders that button. An embed has `groups` of its own.
pub fn button(groups: fn(Context) -> Vec<Group>) -> impl IntoView {
    let title: Message = &texts::MENU;
    view! {
        <MenuButton id=BUTTON title=title groups=groups>
            <Icon name="menu"/>
            <span class="unseen">{t(title)}</span>
        </MenuButton>
    }
}

pub(super) fn groups(cx: HeaderContext) -> Vec<Group> {
    let lang = cx.lang.get();
    let mut groups = vec![cluster(cx, lang)];
    // Learn covers what these act on.
    if !cx.learn.is_open.get() {
        groups.push(application(cx, lang));
        groups.extend(operations(cx));
        groups.push(view(cx, lang));
        groups.extend(time(cx));
    }
    groups.extend(cx.workspace.get().into_iter().flat_map(workspace::menu));
    groups.push(help(cx, lang));
    groups
}

fn dialog(cx: HeaderContext, label: &str, dialog: Dialog) -> Item {
    Item::new(label, move || cx.dialog.set(Some(dialog.clone())))
}

/// Returns the actions on the whole cluster, under its version, size and seed.
fn cluster(cx: HeaderContext, lang: Lang) -> Group {
    let store = cx.store;
    if !cx.workspace.is_started() {
        return Group::new("", Vec::new());
    }
    let size = match store.has_only_etcd() {
        true => store.raft.with(|raft| raft::summary(raft.voters, raft.quorum()).text(lang)),
        false => {
            chrome::cluster_summary(store.masters.len(), store.workers_count(), store.seed.get())
                .text(lang)
        }
    };
    let faults = move || break_menu::groups(cx, BUTTON);
    let mut items = vec![dialog(cx, workspace_texts::NEW_CLUSTER_MENU[lang], Dialog::NewCluster)];
    if !cx.learn.is_open.get() {
        items.push(Item::submenu(*cx, chrome::BREAK_SOMETHING[lang], BUTTON, faults));
    }
    items.push(dialog(cx, share::SHARE[lang], Dialog::Share));
    Group::new(&format!("{}\n{size}", chrome::KUBERNETES_VERSION[lang]), items)
}

fn application(cx: HeaderContext, lang: Lang) -> Group {
    let mut items =
        vec![Item::submenu(*cx, panels::EXAMPLES[lang], BUTTON, move || editor::examples(cx.to()))];
    if editor::has_manifest(cx.to()) && !cx.store.has_only_etcd() {
        items.push(Item::new(panels::APPLY[lang], move || editor::apply(cx.to())));
        items.push(Item::new(stress_texts::STRESS_TEST[lang], move || {
            stress::test_active_file(cx.to())
        }));
    }
    items.push(Item::new(texts::DETAILS[lang], move || cx.show_details()));
    if cx.store.traffic.is_on.get() {
        items.push(Item::new(STOP_USERS[lang], move || traffic::stop_users(cx.to())));
    } else if cx.store.traffic.targets.with(|all| !all.is_empty()) {
        items.push(Item::new(SEND_USERS[lang], move || traffic::send_users(cx.to(), None)));
    }
    items.extend(trace(cx, lang));
    Group::new(texts::APPLICATION[lang], items)
}

/// Returns the item that opens the story of what has just happened, or else of the last command.
fn trace(cx: HeaderContext, lang: Lang) -> Option<Item> {
    let latest = cx.store.narration.with(|it| Some(it.as_ref()?.subject.clone()));
    let command = cx.store.lines.with(|lines| {
        let mut commands = lines.iter().rev().filter(|it| it.1.kind == LineKind::Prompt);
        commands.find_map(|(_, line)| line.pieces.first()?.link.clone())
    });
    let command = latest.or(command)?;
    Some(Item::new(chrome::TRACE[lang], move || cx.select(command.clone())))
}

/// Returns the actions on the selected object, or else on the first workload.
fn operations(cx: HeaderContext) -> Option<Group> {
    let selected = cx.selected.get().filter(|it| it.object().is_some());
    let first = || cx.store.workloads().into_iter().find(|it| !it.is_system());
    let subject = selected.or_else(|| first().map(Subject::Object))?;
    let items = actions_for(*cx, &subject).into_iter().flat_map(|group| group.items);
    let items = items.map(|item| Item { detail: String::new(), ..item }).collect();
    Some(Group::new(&subject.label(), items))
}

pub fn view(cx: HeaderContext, lang: Lang) -> Group {
    let switch = |state: RwSignal<bool>, turn_on: &str, turn_off: &str| {
        let is_on = state.get();
        Item::new(if is_on { turn_off } else { turn_on }, move || state.set(!is_on))
    };
    let mut items = Vec::new();
    if matches!(cx.centre.get(), Centre::Map | Centre::App) {
        items.push(switch(cx.layout.as_table, texts::AS_TABLE[lang], texts::AS_PICTURE[lang]));
    }
    if cx.centre.get() == Centre::Map {
        let state = cx.store.wants_system_pods;
        items.push(switch(state, texts::SHOW_SYSTEM_PODS[lang], texts::HIDE_SYSTEM_PODS[lang]));
    }
    items.push(Item::new(panels::TERMINAL[lang], move || cx.layout.focus_terminal()));
    items.push(Item::new(panels::RECORD[lang], move || cx.layout.panel.set(LayoutPanel::Activity)));
    Group::new(texts::VIEW[lang], items)
}

fn time(cx: HeaderContext) -> Vec<Group> {
    [crate::timebar::menu_groups(cx.to(), BUTTON), centre::branch_menu(cx.to())].concat()
}

fn help(cx: HeaderContext, lang: Lang) -> Group {
    let is_dark = cx.dark.get();
    let theme = if is_dark { chrome::THEME_TO_LIGHT[lang] } else { chrome::THEME_TO_DARK[lang] };
    let items = vec![
        Item::new(theme, move || cx.dark.set(!is_dark)),
        dialog(cx, chrome::HELP[lang], Dialog::Help),
        Item::new(orrery_i18n::manual::OPEN[lang], move || manual::open(*cx)),
    ];
    // `index.html` keeps this state.
    let offline = match dom::get(&dom::get(&window(), "orrery"), "offline").as_string().as_deref() {
        Some("saving") => sessions::OFFLINE_SAVING[lang],
        Some("ready") => sessions::OFFLINE_READY[lang],
        Some("failed") => sessions::OFFLINE_FAILED[lang],
        _ => "",
    };
    Group::new(format!("{}\n{offline}", chrome::APP_NAME[lang]).trim_end(), items)
}
