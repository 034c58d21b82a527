//! One line of YAML, read without its indentation.

use orrery_api::{Str, Value};
use orrery_edit::lines;

/// A line that is neither blank nor a comment.
pub(super) struct Line<'a> {
    /// The index among the lines of the file.
    pub index: usize,
    /// The number of white-space characters at its start.
    pub indent: usize,
    pub text: &'a str,
}

/// What a line holds: `key: value`, `- key: value` or `- value`.
pub(super) struct Content {
    pub is_item: bool,
    pub key: Option<Str>,
    pub value: Value,
    /// Whether nothing follows the colon, so that the value is on the next lines.
    pub opens_block: bool,
}

impl<'a> Line<'a> {
    /// Returns `None` for a blank line or a comment.
    pub(super) fn new(index: usize, line: &'a str) -> Option<Self> {
        let text = line.trim_start_matches('\u{feff}').trim();
        lines::is_content(text).then(|| Self { index, indent: lines::indent(line), text })
    }

    /// Returns the line number, from 1.
    pub(super) const fn number(&self) -> u32 {
        self.index as u32 + 1
    }

    /// Returns the text without a comment at its end.
    pub(super) fn code(&self) -> &'a str {
        lines::code(self.text)
    }

    /// Returns `None` unless the line is YAML on its own. The start of a block scalar is not: no
    /// schema says how the text in it was indented.
    pub(super) fn content(&self) -> Option<Content> {
        let item = self.text.strip_prefix("- ");
        if lines::opens_block_scalar(self.text) {
            return None;
        }
        let rest = item.unwrap_or(self.text).trim_start();
        let (documents, _) = orrery_manifest::read(&format!("- {rest}\n"));
        let parsed = documents.first()?.value.items().first()?;
        let mapping = parsed.as_map().filter(|_| !rest.starts_with('{'));
        let entry = mapping.and_then(|fields| fields.iter().next());
        let value = entry.map_or(parsed, |(_, value)| value);
        Some(Content {
            is_item: item.is_some(),
            key: entry.map(|(key, _)| key.clone()),
            value: value.clone(),
            opens_block: value.is_null() && self.code().ends_with(':'),
        })
    }

    /// Returns the text as it stands after its indentation.
    pub(super) fn normalized(&self) -> String {
        match self.text.strip_prefix("- ") {
            Some(rest) => format!("- {}", rest.trim_start()),
            None => self.text.to_owned(),
        }
    }
}
