//! Session persistence: saves the user's work and restores it.
//!
//! The URL hash holds the document, so a reload, Back or a crashed tab returns to the same cluster,
//! time and half-typed text. Persistence starts once the engine has loaded.
//!
//! - `persist`: when the URL is written, and what is stored on leaving a cluster.
//! - `open`: opens the document in the URL or history entry and applies the result.
//! - `session_storage`: this tab's storage, where available.
//! - `files`: saving, picking and dropping files; `new_cluster`: the New cluster dialog.
//!
//! Invariant: a cluster that is replaced by another stays one step back in the browser history. An
//! embed persists nothing.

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

/// Opens the document in the URL and starts persisting the user's changes.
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

/// Returns the cluster menu: new cluster, open and save.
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
