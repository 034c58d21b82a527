//! The sandbox's actions on a message or a member.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::MouseEvent;

use super::RaftContext;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::text::{label, t};
use crate::widgets::menu::{Group, Item};
use crate::widgets::{Button, IconButton};
use orrery_i18n::{Texts, chrome, panels, raft, timebar};
use orrery_ui_model::intent::Intent;
use orrery_view::raft::{MemberAction, MessageAction, RaftAction, RaftMember};
use orrery_view::subject::{Location, MessageId, Part, Subject};

use super::partitions::open_links_menu;

/// The action buttons for the selection.
#[component]
pub fn Actions(
    /// A unique prefix for element IDs.
    name: &'static str,
) -> impl IntoView {
    let cx: RaftContext = context();
    let available = distinct(move || available_actions(cx));
    let button = move |(action, label): (RaftAction, String)| {
        view! { <Button on_click=move |_| cx.send(Intent::Raft(action.clone()))>{label}</Button> }
    };
    view! {
        <div class="raft__hands" role="group" aria-label=t(&raft::ACTIONS)>
            {move || match available.get() {
                None => view! { <p class="raft__hint">{t(&raft::PICK)}</p> }.into_any(),
                Some((title, actions)) => view! {
                    <strong class="raft__picked">{title}</strong>
                    <IconButton
                        icon="close"
                        label=label(&chrome::CLOSE)
                        on_click=move |_| {
                            cx.send(Intent::Select(None));
                            crate::dom::focus("centre");
                        }
                    />
                    {actions.into_iter().map(button).collect_view()}
                    <Menus name=name/>
                    <Show when=move || !cx.mode.is_embed()>
                        <Button on_click=move |_| cx.show_details()>
                            {t(&panels::INSPECTOR)}
                        </Button>
                    </Show>
                }
                .into_any(),
            }}
        </div>
    }
}

/// The selection's name, and its actions with their labels.
type AvailableActions = (String, Vec<(RaftAction, String)>);

fn available_actions(cx: RaftContext) -> Option<AvailableActions> {
    let lang = cx.lang.get();
    let raft = cx.store.raft;
    match cx.selected.get()? {
        // A delivered message has only its details.
        Subject::Message(MessageId::Arrived(_)) => {
            Some((timebar::STEP_MESSAGE[lang].into(), Vec::new()))
        }
        Subject::Message(id @ MessageId::UnderWay(number)) => raft.with(|raft| {
            let message = raft.messages.iter().find(|message| message.id == id)?;
            let names = [message.from, message.to].map(|at| raft.members[at].name.as_str());
            let action = |action| {
                (
                    RaftAction::Message(number, action),
                    raft::message_action(action)[lang].to_string(),
                )
            };
            let name =
                format!("{}: {} → {}", raft::label(&message.label, lang), names[0], names[1]);
            Some((name, MessageAction::ALL.map(action).to_vec()))
        }),
        Subject::Place(Location::Part(host, Part::Etcd)) => {
            let action = |action| {
                (
                    RaftAction::Member(host.clone(), action),
                    raft::member_action(action)[lang].to_string(),
                )
            };
            let actions = raft.with(|raft| {
                raft.members.iter().find(|member| member.name == host).map(RaftMember::actions)
            });
            Some((host.to_string(), actions?.into_iter().map(action).collect()))
        }
        _ => None,
    }
}

/// The links and disk menus of the selected member.
#[component]
fn Menus(name: &'static str) -> impl IntoView {
    let cx: RaftContext = context();
    let member = memo(move || match cx.selected.get() {
        Some(Subject::Place(Location::Part(host, Part::Etcd))) => Some(host),
        _ => None,
    });
    let menu = move |id: &'static str, label: &'static Texts, open: OpenMenuFn| {
        view! {
            <button
                type="button"
                id=format!("{name}-{id}")
                class="button"
                aria-haspopup="menu"
                on:click=move |event| {
                    if let Some(name) = member.get_untracked() {
                        open(cx, &event, &name);
                    }
                }
            >
                {t(label)}
            </button>
        }
    };
    view! {
        <Show when=move || member.with(Option::is_some)>
            {menu("cables", &raft::CABLES, open_links_menu)}
            {menu("disk", &raft::DISK, open_disk_menu)}
        </Show>
    }
}

/// A function that opens a menu for the named member.
type OpenMenuFn = fn(RaftContext, &MouseEvent, &SmolStr);

/// Opens the menu of disk faults for a member.
fn open_disk_menu(cx: RaftContext, event: &MouseEvent, name: &SmolStr) {
    let lang = cx.lang.get_untracked();
    let item = |action: MemberAction| {
        let harmful = matches!(action, MemberAction::CorruptSnapshot | MemberAction::Wipe);
        let raft_action = RaftAction::Member(name.clone(), action);
        let choose = move || cx.send(Intent::Raft(raft_action.clone()));
        Item { harmful, ..Item::new(raft::member_action(action)[lang], choose) }
    };
    let group = Group { title: String::new(), items: MemberAction::DISK.map(item).into() };
    cx.menu.open_below(event, raft::DISK[lang].to_string(), vec![group]);
}
