//! Nothing is lost: what a person does is kept, and opened again.
//!
//! The hash of the address holds the document, so that reload, Back and a tab that crashed lead to
//! the same cluster, moment and half-typed text. It starts once the engine has loaded.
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

use leptos::prelude::*;

use super::page::{Dialog, Page};
use super::widgets::menu::{Group, Item};
use orrery_view::words::Lang;

pub use begin::Begin;
pub use files::save_script;
pub use keep::Desk;

/// Opens what the address holds, and keeps what a person does from now on.
pub fn start(page: Page) {
    let desk = Desk::new(page);
    page.desk.set(Some(desk));
    desk.show_opened();
    desk.open_first();
    if !page.embed {
        desk.watch();
        desk.follow_history();
        files::take_dropped(desk);
    }
}

/// What can be done with the cluster as a whole.
pub fn menu(desk: Desk) -> Group {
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
