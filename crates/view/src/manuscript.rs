//! The person's text: files, what is wrong with them, and the examples to start from.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::interned::Label;

/// How bad a diagnostic is.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Severity {
    /// The text cannot be applied.
    Error,
    /// It can, but a part of it will be refused or ignored.
    Warning,
    /// It is right, but not simulated here.
    Note,
}

impl Severity {
    /// The word CodeMirror's linter uses.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Error => "error",
            Self::Warning => "warning",
            Self::Note => "info",
        }
    }
}

/// A place in a text: line from 1, column in characters from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub struct Caret {
    /// Line, from 1.
    pub line: u32,
    /// Column, from 1.
    pub col: u32,
}

/// Something wrong at a place.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Diagnostic {
    /// Where it begins.
    pub from: Caret,
    /// Where it ends, exclusive.
    pub to: Caret,
    /// How bad it is.
    pub severity: Severity,
    /// What is wrong, in English and in Korean; in Kubernetes' words where it has any.
    pub message: [SmolStr; 2],
}

/// The worst of `diagnostics`, and how many there are of it.
pub fn worst(diagnostics: &[Diagnostic]) -> Option<(Severity, usize)> {
    let worst = diagnostics.iter().map(|d| d.severity).min()?;
    let count = diagnostics.iter().filter(|d| d.severity == worst).count();
    Some((worst, count))
}

/// What may be written at a place.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Suggestions {
    /// The column where what they take the place of begins.
    pub column: u32,
    /// All of them, in the order to be shown.
    pub items: Vec<Suggestion>,
}

/// One thing that may be written.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Suggestion {
    /// The word.
    pub label: SmolStr,
    /// The word and what stands after it.
    pub text: SmolStr,
    /// What it is: the type of a field, the API version of a kind.
    pub detail: SmolStr,
}

/// One open file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FileView {
    /// Its name: `deployment.yaml`.
    pub name: SmolStr,
    /// Its text.
    pub text: String,
}

/// One example.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ExampleView {
    /// A stable name for links.
    pub id: SmolStr,
    /// The file it opens as.
    pub file: SmolStr,
    /// What it shows, in English and in Korean.
    pub title: [SmolStr; 2],
    /// The same in a sentence; empty where the title says it all.
    pub about: [SmolStr; 2],
    /// Its text.
    pub text: String,
}

/// Examples that belong together.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ExampleGroup {
    /// Its name, which no other has.
    #[serde(deserialize_with = "crate::interned::label")]
    pub id: Label,
    /// The title of the group, in English and in Korean.
    pub title: [SmolStr; 2],
    /// Its examples.
    pub examples: Vec<ExampleView>,
}

/// Where a place is in `text`, counted as browsers count: in UTF-16 units from the start.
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

/// A name for a new file that no file of `taken` has: `untitled.yaml`, `untitled-2.yaml`, …
pub fn free_name(name: &str, taken: &[SmolStr]) -> SmolStr {
    let (stem, ending) = name.rsplit_once('.').unwrap_or((name, "yaml"));
    let mut name = format!("{stem}.{ending}");
    let mut number = 2;
    while taken.iter().any(|other| *other == name) {
        name = format!("{stem}-{number}.{ending}");
        number += 1;
    }
    name.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_worst_diagnostics_are_counted() {
        let at = |severity| Diagnostic {
            from: Caret::default(),
            to: Caret::default(),
            severity,
            message: Default::default(),
        };
        assert_eq!(worst(&[]), None);
        let mixed = [Severity::Note, Severity::Warning, Severity::Warning].map(at);
        assert_eq!(worst(&mixed), Some((Severity::Warning, 2)));
    }

    #[test]
    fn places_are_counted_as_browsers_do() {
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
