//! The sandbox's actions on a message or a member.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::MouseEvent;

use crate::page::{Page, page};
use crate::steady::memo;
use crate::text::t;
use crate::widgets::menu::{Group, Item};
use orrery_view::intent::Intent;
use orrery_view::raft::{MemberDeed, MessageDeed, RaftDeed};
use orrery_view::subject::{MessageId, Part, Place, Subject};
use orrery_view::words::Lang;

use super::groups::open_cables;

/// The action buttons for the selection.
#[component]
pub fn Hands() -> impl IntoView {
    let page = page();
    let offered = memo(move || offered(page));
    let button = move |(deed, label): (RaftDeed, String)| {
        view! {
            <button
                type="button"
                class="button scene"
                on:click=move |_| page.send(Intent::Raft(deed.clone()))
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="raft__hands" role="group" aria-label=t(Lang::raft_hands)>
            {move || match offered.get() {
                None => view! { <p class="raft__hint">{t(Lang::raft_pick)}</p> }.into_any(),
                Some((name, deeds)) => view! {
                    <strong class="raft__picked">{name}</strong>
                    {deeds.into_iter().map(button).collect_view()}
                    <Menus/>
                }
                .into_any(),
            }}
        </div>
    }
}

/// The selection's name, and its actions with their labels.
type Offered = (String, Vec<(RaftDeed, String)>);

fn offered(page: Page) -> Option<Offered> {
    let lang = page.lang.get();
    let raft = page.board.raft;
    match page.selected.get()? {
        // A delivered message has no actions.
        Subject::Message(id @ MessageId::UnderWay(number)) => raft.with(|raft| {
            let message = raft.messages.iter().find(|message| message.id == id)?;
            let names = [message.from, message.to].map(|at| raft.members[at].name.as_str());
            let deed =
                |deed| (RaftDeed::Message(number, deed), lang.message_deed(deed).to_string());
            let name = format!("{}: {} → {}", message.label, names[0], names[1]);
            Some((name, MessageDeed::ALL.map(deed).to_vec()))
        }),
        Subject::Place(Place::Part(host, Part::Etcd)) => {
            let deed =
                |deed| (RaftDeed::Member(host.clone(), deed), lang.member_deed(deed).to_string());
            Some((host.to_string(), MemberDeed::PROCESS.map(deed).to_vec()))
        }
        _ => None,
    }
}

/// The links and disk menus of the selected member.
#[component]
fn Menus() -> impl IntoView {
    let page = page();
    let member = memo(move || match page.selected.get() {
        Some(Subject::Place(Place::Part(host, Part::Etcd))) => Some(host),
        _ => None,
    });
    let menu = move |id: &'static str, word: fn(Lang) -> &'static str, open: Opens| {
        view! {
            <button
                type="button"
                id=id
                class="button scene"
                aria-haspopup="menu"
                on:click=move |event| {
                    if let Some(name) = member.get_untracked() {
                        open(page, &event, &name);
                    }
                }
            >
                {t(word)}
            </button>
        }
    };
    view! {
        <Show when=move || member.with(Option::is_some)>
            {menu("raft-cables", Lang::raft_cables, open_cables)}
            {menu("raft-disk", Lang::raft_disk, open_disk)}
        </Show>
    }
}

/// A function that opens a menu for the named member.
type Opens = fn(Page, &MouseEvent, &SmolStr);

/// Opens the menu of disk faults for a member.
fn open_disk(page: Page, event: &MouseEvent, name: &SmolStr) {
    let lang = page.lang.get_untracked();
    let item = |deed: MemberDeed| {
        let harmful = matches!(deed, MemberDeed::CorruptSnapshot | MemberDeed::Wipe);
        let does = RaftDeed::Member(name.clone(), deed);
        Item {
            label: lang.member_deed(deed).to_string(),
            detail: String::new(),
            harmful,
            checked: false,
            on_choose: Callback::new(move |()| page.send(Intent::Raft(does.clone()))),
        }
    };
    let group = Group { title: String::new(), items: MemberDeed::DISK.map(item).into() };
    page.open_menu_below(event, lang.raft_disk().to_string(), vec![group]);
}
