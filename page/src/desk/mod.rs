//! Nothing is lost: what a person does is kept, and opened again.
//!
//! The hash of the address holds the document, so that reload, Back and a tab that crashed lead to
//! the same cluster, moment and half-typed text. All of this is loaded with the engine.
//!
//! - `keep`: when the address is written, and what is put away when a cluster is left.
//! - `open`: what the address and the history ask for, and what came of opening it.
//! - `shelf`: the storage of this tab, where there is some.
//! - `files`: files that are saved, chosen and dropped; `begin`: another cluster.
//!
//! Invariant: a cluster that gives way to another is a step back in the history. An embed keeps
//! nothing.

mod begin;
mod files;
mod keep;
mod open;
mod shelf;

use std::sync::Arc;

use leptos::prelude::*;

use super::compare::Compare;
use super::dialogs;
use super::embed::embed;
use super::inspector;
use super::network::Network;
use super::page::{Dialog, Page};
use super::sheet::{Dashboard, Dock};
use super::telling::{MadeSoFar, TellingFoot};
use super::timebar::Steps;
use super::widgets::menu::{Group, Item};
use orrery::view::inspector::InspectorView;
use orrery::view::words::Lang;

pub use begin::Begin;
pub use files::save_script;
pub use keep::Desk;

/// What of the page is loaded with the engine, so that the page comes sooner.
#[derive(Clone, Copy)]
pub struct Later {
    /// Keeps what a person does.
    pub desk: Desk,
    /// What can be done with the cluster as a whole.
    pub menu: fn(Desk) -> Group,
    /// A dialog, but for the key sheet.
    pub dialog: fn(Desk, Dialog) -> AnyView,
    /// The page as it is within another.
    pub embed: fn(Desk) -> AnyView,
    /// A panel of the inspector, by the name of its tab.
    pub inspect: fn(&str, Arc<InspectorView>) -> AnyView,
    /// The buttons that go through steps.
    pub walk: fn() -> AnyView,
    /// The objects, their use and their logs.
    pub objects: fn() -> AnyView,
    /// What stands below the views: what a followed command has become, a drill, a machine.
    pub below: fn() -> AnyView,
    /// The steps of a story as a lane.
    pub steps: fn() -> AnyView,
    /// Two branches side by side.
    pub compare: fn() -> AnyView,
    /// Who asks whom.
    pub network: fn() -> AnyView,
}

/// Opens what the address holds, and keeps what a person does from now on.
pub fn start(page: Page) {
    let desk = Desk::new(page);
    page.later.set(Some(Later {
        desk,
        menu,
        dialog: dialogs::later,
        embed,
        inspect: inspector::panel,
        walk: || view! { <TellingFoot/> }.into_any(),
        objects: || view! { <Dashboard/> }.into_any(),
        below: || view! { <MadeSoFar/><Dock/> }.into_any(),
        steps: || view! { <Steps/> }.into_any(),
        compare: || view! { <Compare/> }.into_any(),
        network: || view! { <Network/> }.into_any(),
    }));
    desk.show_opened();
    desk.open_first();
    if !page.embed {
        desk.watch();
        desk.follow_history();
        files::take_dropped(desk);
    }
}

/// What can be done with the cluster as a whole.
fn menu(desk: Desk) -> Group {
    let lang = desk.page.lang.get_untracked();
    let item = |word: fn(Lang) -> &'static str, act: Callback<()>| Item {
        label: word(lang).to_string(),
        detail: String::new(),
        harmful: false,
        checked: false,
        on_choose: act,
    };
    let begin = Callback::new(move |()| desk.page.dialog.set(Some(Dialog::Begin)));
    let items = vec![
        item(Lang::begin_menu, begin),
        item(Lang::open_files, Callback::new(move |()| files::choose(desk))),
        item(Lang::save_file, Callback::new(move |()| files::save(desk))),
        item(Lang::save_told, Callback::new(move |()| files::save_told(desk))),
    ];
    Group { title: lang.panel_stage().to_string(), items }
}
