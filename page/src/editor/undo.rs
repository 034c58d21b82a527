//! Applies fixes to the active file, and takes them back.

use leptos::prelude::*;

use super::EditorContext;
use super::type_text;
use orrery_view::editor::Caret;
use orrery_view::review::FixPreview;
use std::sync::Arc;

/// Maximum number of fixes that can be undone.
const FIXES_MAX: usize = 20;

/// The fixes that were applied, oldest first.
#[derive(Clone, Copy, Default)]
pub struct FixHistory(RwSignal<Vec<Arc<FixPreview>>>);

impl FixHistory {
    /// Applies a fix, unless the file has changed since the fix was computed.
    pub fn apply(self, cx: EditorContext, fix: Arc<FixPreview>) {
        let old = &fix.request.file;
        let is_current = cx
            .editor
            .active_file()
            .is_some_and(|(name, text)| name == old.name && text == old.text);
        let Some(text) = fix.text.clone().filter(|_| is_current) else { return };
        replace_text(cx, text, fix.line);
        self.0.update(|all| {
            if all.len() == FIXES_MAX {
                all.remove(0);
            }
            all.push(fix);
        });
    }

    /// Returns the fix that gave the active file its present text, so that undoing loses no typing.
    fn last(self, cx: EditorContext) -> Option<usize> {
        let file = cx.editor.files.active()?;
        let is_last = |fix: &Arc<FixPreview>| {
            fix.request.file.name == file.name && file.text.with(|it| fix.text.as_ref() == Some(it))
        };
        self.0.with(|all| all.iter().rposition(is_last))
    }

    pub fn can_undo(self, cx: EditorContext) -> bool {
        self.last(cx).is_some()
    }

    pub fn undo(self, cx: EditorContext) {
        let last = untrack(|| self.last(cx));
        if let Some(fix) = last.and_then(|at| self.0.try_update(|all| all.remove(at))) {
            replace_text(cx, fix.request.file.text.clone(), fix.line);
        }
    }
}

fn replace_text(cx: EditorContext, text: String, line: u32) {
    type_text(cx, text);
    // The button disappears. The text can take the focus only once a dialog has gone too.
    request_animation_frame(move || {
        // On a touch screen, the keyboard would cover the problems that remain.
        if crate::dom::media("(pointer: coarse)") {
            crate::dom::focus("problems");
        } else {
            cx.editor.reveal.set(Some(Caret { line, col: 1 }));
        }
    });
}
