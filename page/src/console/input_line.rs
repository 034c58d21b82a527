//! The terminal's input line: readline keys, pasted blocks and the saved history.

use leptos::html;
use leptos::prelude::*;
use web_sys::{Event, KeyboardEvent};

use super::ConsoleContext;
use super::shells::intent;
use crate::dom::pasted_text;
use crate::storage::TAB;
use orrery_ui_model::console::{History, edit_line};
use orrery_ui_model::shells::ShellInput;

/// The name of the history in the tab's storage.
pub const HISTORY: &str = "history";
/// A paste of more lines than this runs as one script, because each line is a command of the
/// session.
const LINES_MAX: usize = 300;

/// Returns the text before the selection and the text after it.
fn around_selection(node: NodeRef<html::Input>) -> Option<(String, String)> {
    let input = node.get_untracked()?;
    let units: Vec<u16> = input.value().encode_utf16().collect();
    let start = input.selection_start().ok()??;
    let end = input.selection_end().ok()??;
    let before = units.get(..start as usize)?;
    let after = units.get(end as usize..)?;
    Some((String::from_utf16_lossy(before), String::from_utf16_lossy(after)))
}

/// Replaces the input's text, and puts the caret between `before` and `after`.
pub fn set_input(node: NodeRef<html::Input>, before: &str, after: &str) {
    if let Some(input) = node.get_untracked() {
        input.set_value(&[before, after].concat());
        let caret = before.encode_utf16().count() as u32;
        let _ = input.set_selection_range(caret, caret);
    }
}

/// Applies a readline key, and returns whether `key` is one.
pub fn edit(node: NodeRef<html::Input>, event: &KeyboardEvent, key: &str) -> bool {
    // AltGr reports Ctrl and Alt together, and types a character.
    let has_modifier =
        (event.alt_key(), event.ctrl_key()) == (key == "Backspace", key != "Backspace");
    let Some(input) = node.get_untracked().filter(|_| has_modifier) else { return false };
    // These keys ignore a selection, so its text must not be lost.
    let caret = input.selection_start().ok().flatten().unwrap_or(0);
    if edit_line(key, "", "").is_none() || input.set_selection_range(caret, caret).is_err() {
        return false;
    }
    let edited = around_selection(node).and_then(|(before, after)| edit_line(key, &before, &after));
    edited.map(|(before, after)| set_input(node, &before, &after)).is_some()
}

/// Runs a line and adds it to the history.
pub fn submit(cx: ConsoleContext, shell: u8, history: StoredValue<History>, line: String) {
    history.update_value(|history| {
        history.push(&line);
        TAB.put(HISTORY, &history.to_text());
    });
    cx.layout.open_terminal();
    cx.run_command(intent(cx, shell, ShellInput::Type(line)));
}

/// Runs the complete lines of a pasted block one by one. The rest stays in the input.
pub fn on_paste(
    cx: ConsoleContext,
    shell: u8,
    history: StoredValue<History>,
    node: NodeRef<html::Input>,
    event: &Event,
) {
    let text = pasted_text(event);
    // A single line is only inserted, even with its line break, so that it can be edited first.
    if !text.trim_end().contains('\n') {
        return;
    }
    let Some((before, after)) = around_selection(node) else { return };
    event.prevent_default();
    cx.layout.open_terminal();
    let text = before + &text.replace("\r\n", "\n");
    let (complete, rest) = text.rsplit_once('\n').unwrap_or_default();
    match complete.lines().count() {
        0..=LINES_MAX => {
            complete.split('\n').for_each(|line| submit(cx, shell, history, line.to_owned()))
        }
        _ => cx.run_command(intent(cx, shell, ShellInput::Type(complete.to_owned()))),
    }
    set_input(node, rest, &after);
}
