//! Session persistence: saves the user's work and restores it.
//!
//! The URL hash holds the document, so a reload, Back or a crashed tab returns to the same cluster,
//! time and half-typed text. Persistence starts once the engine has loaded.
//!
//! - `persist`: when the URL is written, and what is stored on leaving a cluster.
//! - `open`: opens the document in the URL or history entry and applies the result.
//! - `resume`: what an embed keeps across a reload.
//! - `session_storage`: this tab's storage, where available.
//! - `files`: saving, picking and dropping files; `new_cluster`: the New cluster dialog.
//!
//! Invariant: a cluster that is replaced by another stays one step back in the browser history. An
//! embed leaves the history alone.

mod files;
mod new_cluster;
mod open;
mod persist;
mod resume;
pub mod session_storage;

use leptos::prelude::*;

use super::page::{Dialog, Page};
use super::widgets::menu::{Group, Item};
use orrery_i18n::{Lang, teaching};

pub use files::{pick, save_script};
pub use new_cluster::NewClusterDialog;
pub use persist::Workspace;
pub use resume::Driver;

/// Opens the document in the URL and starts persisting the user's changes.
pub fn start(page: Page) {
    let workspace = Workspace::new(page);
    page.workspace.set(Some(workspace));
    workspace.apply_opened();
    if page.embed {
        workspace.open_embed();
    } else {
        workspace.open_initial();
        workspace.start_autosave();
        workspace.follow_history();
        files::handle_drops(workspace);
    }
}

/// Returns the File menu.
pub fn menu(workspace: Workspace) -> Group {
    let lang = workspace.page.lang.get_untracked();
    let item = |label: fn(Lang) -> &'static str, on_choose: Callback<()>| Item {
        label: label(lang).to_string(),
        detail: String::new(),
        harmful: false,
        checked: false,
        on_choose,
    };
    let dialog =
        |dialog: Dialog| Callback::new(move |()| workspace.page.dialog.set(Some(dialog.clone())));
    let grade = Callback::new(move |()| workspace.page.open_grades(Vec::new()));
    let items = vec![
        item(Lang::new_cluster_menu, dialog(Dialog::NewCluster)),
        item(Lang::open_files, Callback::new(move |()| files::pick(workspace))),
        item(Lang::save_file, Callback::new(move |()| files::save(workspace))),
        item(Lang::portable, dialog(Dialog::ExportImport)),
        item(Lang::make_lesson, Callback::new(move |()| files::make_lesson(workspace))),
        item(|lang| teaching::SCORM_MENU[lang as usize], dialog(Dialog::Scorm)),
        item(|lang| teaching::GRADE_MENU[lang as usize], grade),
    ];
    Group { title: String::new(), items }
}
