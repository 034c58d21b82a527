//! The dialog in which a teacher unticks goals of the draft that the editor has just opened.

use leptos::prelude::*;

use super::modal;
use crate::dom;
use crate::page::{Dialog, Page};
use crate::player::{button, label};
use orrery_i18n::teaching as texts;
use orrery_view::draft::{goals, with_goals};
use orrery_view::editor::{Caret, FileView};

/// Opens a draft in the editor, and the dialog above it if there is a goal to spare.
pub fn open_draft(page: Page, draft: FileView) {
    let has_choice = goals(&draft.text).len() > 1;
    page.workspace.follow_files(|| page.editor.files.open(draft.name, draft.text));
    if has_choice {
        page.dialog.set(Some(Dialog::Goals));
    }
}

pub fn goals_dialog(page: Page) -> Option<AnyView> {
    let lang = page.lang.get_untracked();
    let (name, draft) = page.editor.active_file()?;
    let sentences = goals(&draft);
    let ticked = RwSignal::new(vec![true; sentences.len()]);
    let item = |(at, sentence): (usize, &&str)| {
        // A task needs a goal.
        let is_last =
            move || ticked.with(|all| all[at] && all.iter().filter(|it| **it).count() == 1);
        let toggle = move |event| ticked.update(|all| all[at] = event_target_checked(&event));
        view! {
            <label class="teaching__goal">
                <input
                    type="checkbox"
                    checked
                    disabled=is_last
                    on:change=dom::while_mounted(toggle)
                />
                <span>{label(sentence)}</span>
            </label>
        }
    };
    let items = sentences.iter().enumerate().map(item).collect_view();
    Effect::new(move || {
        let text = ticked.with(|ticked| with_goals(&draft, ticked));
        page.editor.files.put(name.clone(), text);
    });
    let done = move || {
        page.dialog.set(None);
        request_animation_frame(move || page.focus_editor(Caret { line: 1, col: 1 }));
    };
    let body = view! {
        <div class="teaching">
            <p>{texts::GOALS_NOTE[lang]}</p>
            <div class="teaching__findings">{items}</div>
            <div>{button(texts::GOALS_DONE[lang], true, done)}</div>
        </div>
    };
    Some(modal(texts::GOALS_TITLE[lang].to_owned(), body.into_any()))
}
