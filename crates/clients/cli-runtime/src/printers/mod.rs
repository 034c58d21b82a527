//! Printers: format API responses as human-readable or machine-readable output.
//!
//! Models cli-runtime/pkg/printers and kubectl/pkg/cmd/get. All functions here are pure. Invariant:
//! stored data cannot move the cursor or change the terminal's colors.

pub mod custom_columns;
pub mod go_template;
pub mod jsonpath;
pub mod kyaml;
pub mod sort;
pub mod table;
pub mod tabwriter;

use orrery_api::Value;

/// Escapes the terminal control characters ESC and CR. Models WriteEscaped.
pub fn escaped(text: &str) -> std::borrow::Cow<'_, str> {
    if text.contains(['\u{1b}', '\r']) {
        return text.replace('\u{1b}', "^[").replace('\r', "\\r").into();
    }
    text.into()
}

/// Estimates the printed size of a value, in bytes.
fn printed_size(value: &Value) -> usize {
    2 + match value {
        Value::List(items) => items.iter().map(printed_size).sum(),
        Value::Map(fields) => fields.iter().map(|(key, it)| key.len() + printed_size(it)).sum(),
        scalar => scalar.text().len(),
    }
}

/// Formats a character for an error message, like Go's `%#U`.
fn code_point(c: char) -> String {
    let number = u32::from(c);
    if c.is_control() { format!("U+{number:04X}") } else { format!("U+{number:04X} '{c}'") }
}
