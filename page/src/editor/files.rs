//! The editor's open files and their menu.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::EditorContext;
use crate::context::context;
use crate::icons::Icon;
use crate::panel::application::application;
use crate::text::t;
use crate::widgets::menu::{Group, Item, MenuButton};
use crate::widgets::{Button, ButtonKind};
use crate::workspace::open_items;
use orrery_i18n::{layout, panels};
use orrery_view::editor::{Caret, free_name, is_on_machine};

use super::library::examples;

/// The name of a new, empty file.
pub const UNTITLED: &str = "untitled.yaml";

#[derive(Clone)]
pub struct OpenFile {
    /// A stable ID.
    pub id: u64,
    pub name: SmolStr,
    pub text: ArcRwSignal<String>,
    /// The last text that the user would not miss, such as the one with which it was opened.
    given: String,
}

/// The open files, one of which is active.
#[derive(Clone, Copy, Default)]
pub struct Files {
    list: RwSignal<Vec<OpenFile>>,
    active: RwSignal<u64>,
    last_id: StoredValue<u64>,
}

impl Files {
    /// Opens and activates a file, closing blank files unless it is empty itself. An open file with
    /// the same name and text is reused; if only the name is taken, a number is added to it. A
    /// machine's file must keep its path, so it is replaced instead.
    pub fn open(self, name: SmolStr, text: String) {
        let is_same = |file: OpenFile| is_on_machine(&name) || file.text.with(|old| *old == text);
        if untrack(|| self.named(&name).is_some_and(is_same)) {
            return self.put(name, text);
        }
        if !text.is_empty() {
            self.list.update(|list| {
                list.retain(|file| file.text.with_untracked(|text| !text.trim().is_empty()));
            });
        }
        let names: Vec<SmolStr> =
            self.list.with_untracked(|list| list.iter().map(|file| file.name.clone()).collect());
        let id = self.last_id.get_value() + 1;
        self.last_id.set_value(id);
        let name = if names.contains(&name) { free_name(&name, &names) } else { name };
        let file = OpenFile { id, name, given: text.clone(), text: ArcRwSignal::new(text) };
        self.list.update(|list| list.push(file));
        self.active.set(id);
    }

    /// Overwrites or creates a file and activates it.
    pub fn put(self, name: SmolStr, text: String) {
        match untrack(|| self.named(&name)) {
            Some(file) => {
                file.text.set(text);
                self.active.set(file.id);
            }
            None => self.open(name, text),
        }
    }

    /// Notes that this text of a file is not the user's own work.
    pub fn set_given(self, name: &str, text: &str) {
        self.list.update_untracked(|list| {
            list.iter_mut().filter(|it| it.name == name).for_each(|it| it.given = text.to_owned());
        });
    }

    /// Notes that the user has agreed to lose a file's present text.
    pub fn discard_edits(self, name: &str) {
        self.own_text(name).into_iter().for_each(|text| self.set_given(name, &text));
    }

    /// Returns the text of a file if the user has edited it. It tracks nothing.
    pub fn own_text(self, name: &str) -> Option<String> {
        let file = untrack(|| self.named(name))?;
        Some(file.text.get_untracked()).filter(|text| *text != file.given)
    }

    /// Closes a file. Closing the last one opens an empty file.
    pub fn close(self, id: u64) {
        self.list.update(|list| list.retain(|file| file.id != id));
        if self.list.with_untracked(Vec::is_empty) {
            self.open(UNTITLED.into(), String::new());
        } else if self.active.get_untracked() == id {
            let last = self.list.with_untracked(|list| list.last().map(|file| file.id));
            self.active.set(last.unwrap_or(0));
        }
    }

    /// Closes all files, except the active one if `keep_active` is set.
    pub fn clear(self, keep_active: bool) {
        let id = self.active.get_untracked();
        self.list.update(|list| list.retain(|file| keep_active && file.id == id));
        self.close(0);
    }

    /// Returns the active file.
    pub fn active(self) -> Option<OpenFile> {
        let id = self.active.get();
        self.list.with(|list| list.iter().find(|file| file.id == id).cloned())
    }

    /// Returns the file with a name.
    pub fn named(self, name: &str) -> Option<OpenFile> {
        self.list.with(|list| list.iter().find(|file| file.name == name).cloned())
    }

    /// Subscribes the running effect to the list of files and to their texts.
    pub fn track(self) {
        self.list.with(|list| list.iter().for_each(|file| file.text.track()));
    }

    /// Returns the name and text of every file, untracked.
    pub fn all(self) -> Vec<(SmolStr, String)> {
        self.list.with_untracked(|list| {
            list.iter().map(|file| (file.name.clone(), file.text.get_untracked())).collect()
        })
    }
}

/// The active file's drop-down, the Examples menu, and the way to the application's details.
#[component]
pub fn FileBar() -> impl IntoView {
    let cx: EditorContext = context();
    let files = cx.editor.files;
    let others = move || Some(files.list.with(Vec::len).saturating_sub(1)).filter(|it| *it > 0);
    let has_application = (!cx.mode.is_embed()).then(|| application().exists);
    let show_details = move |_| cx.show_details();
    view! {
        <div class="file-bar">
            <MenuButton id="file-menu" title=&panels::FILES groups=|cx| menu(cx.to())>
                <Icon name="file"/>
                <span class="file-bar__name">{move || files.active().map(|it| it.name.to_string())}</span>
                <span class="file-bar__others">{move || others().map(|count| format!("+{count}"))}</span>
                <Icon name="chevron-down"/>
            </MenuButton>
            <MenuButton id="library" title=&panels::EXAMPLES groups=|cx| examples(cx.to())>
                {t(&panels::EXAMPLES)}
            </MenuButton>
            <Show when=move || has_application.is_some_and(|it| it.get())>
                <Button kind=ButtonKind::Quiet id="show-details" on_click=show_details>
                    {t(&layout::DETAILS)}
                </Button>
            </Show>
        </div>
    }
}

/// Returns the open files, and what can be done with files.
fn menu(cx: EditorContext) -> Vec<Group> {
    let files = cx.editor.files;
    let lang = cx.lang.get();
    let switch = |OpenFile { id, name, .. }| Item {
        checked: files.active.get() == id,
        ..Item::new(&name, move || files.active.set(id))
    };
    let close = |OpenFile { id, name, .. }| {
        Item::new(&panels::close_named(&name).plain(lang), move || files.close(id))
    };
    let mut actions = vec![Item::new(panels::NEW_FILE[lang], move || {
        files.open(UNTITLED.into(), String::new());
        cx.focus_editor(Caret { line: 1, col: 1 });
    })];
    actions.extend(files.active().map(close));
    actions.extend(
        cx.workspace.get().filter(|_| !cx.mode.is_embed()).into_iter().flat_map(open_items),
    );
    vec![
        Group::new("", files.list.get().into_iter().map(switch).collect()),
        Group::new("", actions),
    ]
}
