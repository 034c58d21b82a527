//! The text of a paste: its parts, its lines and their spans. Rows count from 0.

use orrery_manifest::{Pos, Span};

pub(crate) use orrery_edit::lines::*;

/// Returns a text without carriage returns or a byte order mark.
pub(crate) fn normalize(text: &str) -> String {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n")
}

/// Splits a text before each `---` line.
pub(crate) fn split(text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    for (at, _) in text.match_indices("\n---") {
        parts.push(&text[start..=at]);
        start = at + 1;
    }
    parts.push(&text[start..]);
    parts
}

/// Returns the ASCII word with which a value starts, without a remark that follows it.
pub(crate) fn first_word(value: &str) -> &str {
    let mut words = value.split(|c: char| !c.is_ascii_alphanumeric() && !"-_.".contains(c));
    words.next().unwrap_or_default().trim_matches(['-', '_', '.'])
}

/// Returns the span of the content of a line.
pub(crate) fn row_span(text: &str, row: usize) -> Span {
    let content = text.lines().nth(row).unwrap_or_default().trim_end();
    let at = |column: usize| Pos { line: row as u32 + 1, column: column as u32 + 1 };
    Span { from: at(indent(content)), to: at(content.chars().count().max(1)) }
}
