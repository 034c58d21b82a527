//! The dialog in which a teacher unticks goals of the draft that the editor has just opened.

use leptos::prelude::*;

use super::TeachingContext;
use super::modal;
use crate::dom;
use crate::page::Dialog;
use crate::player::{button, label};
use orrery_i18n::teaching as texts;
use orrery_view::draft::{goals, with_goals};
use orrery_view::editor::{Caret, FileView};

/// Opens a draft in the editor, and the dialog above it if there is a goal to spare.
pub fn open_draft(cx: TeachingContext, draft: FileView) {
    let has_choice = goals(&draft.text).len() > 1;
    cx.workspace.follow_files(|| cx.editor.files.open(draft.name, draft.text));
    if has_choice {
        cx.dialog.set(Some(Dialog::Goals));
    }
}

pub fn goals_dialog(cx: TeachingContext) -> Option<AnyView> {
    let lang = cx.lang.get_untracked();
    let (name, draft) = cx.editor.active_file()?;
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
        cx.editor.files.put(name.clone(), text);
    });
    let done = move || {
        cx.dialog.set(None);
        request_animation_frame(move || cx.focus_editor(Caret { line: 1, col: 1 }));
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
