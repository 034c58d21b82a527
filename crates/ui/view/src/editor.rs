//! The editor's data: open files, diagnostics, completions and examples.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::Bilingual;
use crate::interned::Label;
use crate::review::FixView;

pub use orrery_encoding::bytes::to_text;
pub use orrery_encoding::decode;

/// The severity of a diagnostic, worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Severity {
    /// The manifest cannot be applied.
    Error,
    /// The manifest can be applied, but part of it will be rejected or ignored.
    Warning,
    /// The manifest is valid, but uses a feature that is not simulated.
    Note,
}

impl Severity {
    /// Returns the severity's name in CodeMirror's linter.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Error => "error",
            Self::Warning => "warning",
            Self::Note => "info",
        }
    }
}

/// A position in a text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub struct Caret {
    /// The line, from 1.
    pub line: u32,
    /// The column in characters, from 1.
    pub col: u32,
}

/// An error, warning or note on a range of text.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Diagnostic {
    pub from: Caret,
    /// The end, exclusive.
    pub to: Caret,
    pub severity: Severity,
    /// The message in English and Korean, with names in backticks.
    pub message: Bilingual<SmolStr>,
    /// Kubernetes' own words; empty if it has none.
    pub original: String,
    /// Alternative remedies.
    pub fixes: Vec<FixView>,
}

/// The completions at a position.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Suggestions {
    /// The first column of the text that a completion replaces.
    pub column: u32,
    /// The completions, in display order.
    pub items: Vec<Suggestion>,
}

/// One completion.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Suggestion {
    /// The text shown in the list.
    pub label: SmolStr,
    /// The text to insert: the label and its suffix.
    pub text: SmolStr,
    /// A field's type, or a kind's API version.
    pub detail: SmolStr,
}

/// An open file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FileView {
    /// The file name: `deployment.yaml`.
    pub name: SmolStr,
    pub text: String,
}

/// An example manifest or lesson.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ExampleView {
    /// A stable ID for links.
    pub id: SmolStr,
    /// The file name that the example opens as.
    pub file: SmolStr,
    /// The title in English and Korean.
    pub title: Bilingual<SmolStr>,
    /// A one-sentence description in both languages; empty if the title suffices.
    pub about: Bilingual<SmolStr>,
    /// The name of the lesson to take again after failing this challenge; may be empty.
    pub review: SmolStr,
    /// The exams that may draw this challenge, each with its domain: `cka:storage ckad:design`.
    pub exams: SmolStr,
    /// The terms that this lesson explains, in both languages; may be empty.
    pub terms: Bilingual<SmolStr>,
    /// The names of the lessons that were merged into this one.
    pub merged: Vec<SmolStr>,
    pub text: String,
}

/// A group in the Examples menu.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ExampleGroup {
    /// A unique ID.
    #[serde(deserialize_with = "crate::interned::label")]
    pub id: Label,
    /// The title in English and Korean.
    pub title: Bilingual<SmolStr>,
    pub examples: Vec<ExampleView>,
}

/// Converts a position in `text` to an offset in UTF-16 code units, as browsers count.
pub fn offset(text: &str, at: Caret) -> u32 {
    let units = |text: &str| text.encode_utf16().count() as u32;
    let mut offset = 0;
    for (number, line) in (1..).zip(text.split_inclusive('\n')) {
        if number == at.line {
            let before: String = line.chars().take(at.col.saturating_sub(1) as usize).collect();
            return offset + units(&before);
        }
        offset += units(line);
    }
    offset
}

/// Returns a file name that is not in `taken`: `untitled.yaml`, `untitled-2.yaml`, …
pub fn free_name(name: &str, taken: &[SmolStr]) -> SmolStr {
    let (stem, extension) = name.rsplit_once('.').unwrap_or((name, "yaml"));
    let mut name = format!("{stem}.{extension}");
    let mut number = 2;
    while taken.iter().any(|other| *other == name) {
        name = format!("{stem}-{number}.{extension}");
        number += 1;
    }
    name.into()
}

/// Returns whether an editor file name refers to a file on a machine: `node-1:/etc/hosts`.
pub fn is_on_machine(file: &str) -> bool {
    file.contains(":/")
}

/// Replaces the image `old` wherever it is the value of `image`, and keeps all other text.
pub fn replace_image(manifest: &str, old: &str, new: &str) -> String {
    const QUOTES: [char; 2] = ['"', '\''];
    let is_delimiter = |c: char| c.is_whitespace() || "\"',{}".contains(c);
    let is_value = |at: usize| {
        let key = manifest[..at].trim_end_matches(QUOTES).trim_end().strip_suffix(':');
        let before = key.and_then(|key| key.trim_end_matches(QUOTES).strip_suffix("image"));
        before.is_some_and(|it| it.chars().next_back().is_none_or(is_delimiter))
            && manifest[at + old.len()..].chars().next().is_none_or(is_delimiter)
    };
    let mut changed = manifest.to_owned();
    for (at, _) in manifest.rmatch_indices(old).filter(|(at, _)| is_value(*at)) {
        changed.replace_range(at..at + old.len(), new);
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_values_of_image_are_replaced() {
        let manifest = |image: &str| {
            format!(
                "name: a # a\n- image: {image}\nbase-image: a\nimage: a:1\n{{\"image\":\"{image}\"}}"
            )
        };
        assert_eq!(replace_image(&manifest("a"), "a", "b:2"), manifest("b:2"));
    }

    #[test]
    fn offsets_count_utf16_units() {
        let text = "a: 1\n이름: 😀x\n";
        let check = |line, col, expected| assert_eq!(offset(text, Caret { line, col }), expected);
        check(1, 1, 0);
        check(1, 4, 3);
        check(2, 1, 5);
        check(2, 6, 11);
        check(9, 1, 13);
    }

    #[test]
    fn new_files_get_free_names() {
        let taken = ["a.yaml".into(), "a-2.yaml".into()];
        assert_eq!(free_name("a.yaml", &taken), "a-3.yaml");
        assert_eq!(free_name("b", &taken), "b.yaml");
        assert_eq!(free_name("b.env", &["b.env".into()]), "b-2.env");
    }
}
