//! The editor in place of `vi`, `nano` and the editor of `kubectl edit`: a program in the terminal
//! waits until the user saves or discards its file.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::EditorContext;
use crate::context::context;
use crate::dom;
use crate::text::{Message, t};
use crate::widgets::Button;
use orrery_i18n::chrome;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::latin_key;
use orrery_view::editor::{Caret, FileView, is_on_machine};
use orrery_view::vi::{ViCommand, ViState};

/// The `id` of the input after `:`.
const COMMAND_LINE: &str = "vi-command";

/// The edit that a program waits for.
#[derive(Clone, Copy)]
pub struct Vi {
    cx: EditorContext,
    state: RwSignal<ViState>,
    /// Why the last command failed.
    error: RwSignal<Option<Message>>,
    /// The file as the program opened it, and whether it had a tab before. It outlives an edit that
    /// is rewound or interrupted, so that the user's changes are there when the edit resumes.
    opened: StoredValue<Option<(FileView, bool)>>,
}

impl Vi {
    /// Starts following the terminal: the editor takes the focus for each edit and gives it back.
    pub fn new(cx: EditorContext) -> Self {
        let vi = Self {
            cx,
            state: RwSignal::new(ViState::Normal),
            error: RwSignal::new(None),
            opened: StoredValue::new(None),
        };
        Effect::new(move |was_editing: Option<bool>| {
            let editing = cx.store.editing.get();
            let is_editing = editing.is_some();
            match editing {
                Some(file) => vi.start(file),
                None if was_editing == Some(true) => {
                    cx.layout.wants_editor.set(false);
                    cx.layout.focus_terminal();
                }
                None => {}
            }
            is_editing
        });
        vi
    }

    fn start(self, file: FileView) {
        let files = self.cx.editor.files;
        let draft = files.all().into_iter().find(|(name, _)| *name == file.name);
        let resumed = self.opened.get_value().filter(|(before, _)| *before == file);
        let had_tab = resumed.as_ref().map_or(draft.is_some(), |(_, had_tab)| *had_tab);
        let unsaved = resumed.and(draft).map(|(_, text)| text).or_else(|| self.restored(&file));
        files.put(file.name.clone(), unsaved.unwrap_or_else(|| file.text.clone()));
        self.opened.set_value(Some((file, had_tab)));
        self.state.set(ViState::Normal);
        self.error.set(None);
        self.cx.focus_editor(Caret { line: 1, col: 1 });
    }

    /// Returns the draft of `file` if a session that was saved during this edit just opened.
    fn restored(self, file: &FileView) -> Option<String> {
        let is_fresh = self.cx.workspace.change_count.get_untracked() == 0;
        self.cx.workspace.opened.with_untracked(|opened| {
            let drafts = &opened.as_ref().filter(|_| is_fresh)?.files;
            Some(drafts.iter().find(|draft| draft.name == file.name)?.text.clone())
        })
    }

    /// Returns whether the active file is the one that a program waits for.
    pub fn is_active(self) -> bool {
        super::is_awaited(self.cx)
    }

    /// Saves the file and ends the edit if a program waits for it. Otherwise applies or saves it,
    /// or opens it if it is a lesson.
    pub fn apply(self) {
        if untrack(|| self.is_active()) {
            self.run(ViCommand::WriteAndQuit);
        } else {
            super::apply(self.cx);
        }
    }

    fn run(self, command: ViCommand) {
        let cx = self.cx;
        let (Some((file, text)), Some((original, had_tab))) =
            (cx.editor.active_file(), self.opened.get_value())
        else {
            return;
        };
        if command == ViCommand::Quit && text != original.text {
            return self.fail(&chrome::VI_UNSAVED);
        }
        self.opened.set_value(None);
        let saves = command == ViCommand::WriteAndQuit;
        // Every command writes the open files, so the tab must not keep discarded changes.
        if !had_tab {
            untrack(|| cx.editor.files.named(&file)).inspect(|it| cx.editor.files.close(it.id));
        } else if !saves {
            cx.editor.files.put(original.name, original.text);
        }
        cx.run_command(if saves {
            Intent::Apply { file, text }
        } else {
            Intent::Run(":q!".into())
        });
    }

    fn fail(self, error: Message) {
        self.error.set(Some(error));
        self.leave_command_line(ViState::Normal);
    }

    fn leave_command_line(self, state: ViState) {
        self.state.set(state);
        let text = document().query_selector(".cm-content, .editor__area:not(.editor__area--off)");
        if let Ok(Some(text)) = text {
            dom::call(&text, "focus", &[]);
        }
    }

    /// Handles a key before the text field does.
    pub fn on_key(self, event: &KeyboardEvent) {
        let key = latin_key(event.key(), &event.code());
        let is_active = untrack(|| self.is_active());
        let is_shortcut = event.ctrl_key() || event.meta_key();
        let on_machine =
            || self.cx.editor.active_file().is_some_and(|(name, _)| is_on_machine(&name));
        if is_shortcut && key == "s" && (is_active || on_machine()) {
            self.apply();
        } else if is_active && !is_shortcut {
            // The key that was typed counts here, because Hangul must reach the text.
            let (state, is_consumed) = self.state.get_untracked().after(&event.key());
            self.state.set(state);
            if !is_consumed {
                return;
            }
            self.error.set(None);
            if state == ViState::CommandLine {
                dom::focus(COMMAND_LINE);
            }
        } else {
            return self.start_typing();
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// Makes every key type, because a user who clicks or presses shortcuts does not use vi's keys.
    pub fn start_typing(self) {
        self.state.set(ViState::Insert);
    }
}

/// The line below the file of an edit: the keys that end it, and vi's command line.
#[component]
pub fn ViBar(vi: Vi) -> impl IntoView {
    let cx: EditorContext = context();
    let on_key = move |event: KeyboardEvent| {
        let input: web_sys::HtmlInputElement = event_target(&event);
        let line = input.value();
        match event.key().as_str() {
            "Enter" if !event.is_composing() => {
                match ViCommand::parse(line.trim_start_matches(':')) {
                    Some(command) => vi.run(command),
                    None => vi.fail(&chrome::VI_NOT_SIMULATED),
                }
            }
            // The user may have wanted a colon in the text.
            "Escape" => vi.leave_command_line(ViState::Insert),
            _ => return,
        }
        event.prevent_default();
        input.set_value("");
    };
    view! {
        <div class="vi">
            <label class="vi__command">
                ":"
                <input
                    id=COMMAND_LINE
                    aria-label=t(&chrome::VI_COMMAND)
                    autocomplete="off"
                    {..dom::no_autocorrect()}
                    on:keydown=on_key
                />
            </label>
            <p class="vi__hint" class:vi__hint--error=move || vi.error.with(Option::is_some) role="status">
                {move || vi.error.get().unwrap_or(&chrome::VI_HINT)[cx.lang.get()]}
            </p>
            <Button on_click=move |_| vi.run(ViCommand::Discard)>{t(&chrome::VI_DISCARD)}</Button>
        </div>
    }
}
