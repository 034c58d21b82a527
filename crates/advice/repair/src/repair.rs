//! Descriptions of repairs, which are cheap to make. The new text is computed on demand.

use orrery_api::Value;
use orrery_edit::Edit;
use orrery_manifest::artifacts;

use crate::indentation::{self, Reading};
use crate::{Field, paste, template, text};

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Repair {
    RemoveGutter,
    KeepManifests,
    ReplaceCharacters,
    FillTemplate,
    RestoreIndentation,
    /// Answers an ambiguous indentation with the index of a parent.
    ChooseParent(usize),
    /// Replaces the lines at these rows. An empty line removes its row.
    Lines(Vec<(usize, String)>),
    Documents(Vec<DocumentEdit>),
    /// Sets the fields of the edits to the answer of a form.
    Answer(DocumentEdit),
    /// Moves a part of [`text::split`] above an earlier one.
    MoveUp {
        part: usize,
        above: usize,
    },
}

/// Edits of one document. They name no line, so they outlast the changes of other fields.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct DocumentEdit {
    /// The index among the parts of [`text::split`].
    pub(crate) part: usize,
    /// The index within the part, which has several documents only in JSON.
    pub(crate) document: usize,
    pub(crate) changes: Vec<Edit>,
}

impl Repair {
    /// Returns the repaired text, unless that is the same.
    pub(crate) fn apply_keeping_line_ends(&self, text: &str, answers: &[Field]) -> Option<String> {
        let plain = text::normalize(text);
        let fixed = self.apply(&plain, answers).filter(|fixed| *fixed != plain)?;
        Some(if text.contains("\r\n") { fixed.replace('\n', "\r\n") } else { fixed })
    }

    fn apply(&self, text: &str, answers: &[Field]) -> Option<String> {
        match self {
            Self::RemoveGutter => paste::gutter::remove(text),
            Self::KeepManifests => Some(paste::wrapper::keep_manifests(text)),
            Self::ReplaceCharacters => Some(artifacts::replace(text, &artifacts::find(text))),
            Self::FillTemplate => template::fill(text, answers),
            Self::RestoreIndentation => match indentation::read(text) {
                Reading::Restored { text, .. } => Some(text),
                _ => None,
            },
            Self::ChooseParent(parent) => indentation::choose(text, *parent),
            Self::Lines(new) => replace_lines(text, new),
            Self::Documents(edits) => edit_documents(text, edits),
            Self::Answer(edit) => edit_documents(text, &[answered(edit, &answers.first()?.value)]),
            Self::MoveUp { part, above } => move_up(text, *part, *above),
        }
    }
}

/// Edits each document once, with all of its changes.
fn edit_documents(text: &str, edits: &[DocumentEdit]) -> Option<String> {
    let mut parts: Vec<String> = text::split(text).into_iter().map(Into::into).collect();
    for own in edits.chunk_by(|a, b| a.part == b.part && a.document == b.document) {
        let changes: Vec<Edit> = own.iter().flat_map(|it| it.changes.clone()).collect();
        let part = parts.get_mut(own[0].part)?;
        *part = orrery_edit::apply(part, own[0].document, &changes)?;
    }
    Some(parts.concat())
}

fn answered(edit: &DocumentEdit, answer: &str) -> DocumentEdit {
    let mut edit = edit.clone();
    for change in &mut edit.changes {
        if let Edit::Set(_, value) = change {
            *value = answer.parse().map_or_else(|_| answer.into(), Value::Int);
        }
    }
    edit
}

fn move_up(text: &str, part: usize, above: usize) -> Option<String> {
    let mut parts = text::split(text);
    let mut moved = text::owned(parts.get(part)?);
    parts.remove(part);
    // The first part needs no separator above it, and the one below it does.
    if !parts.get(above)?.starts_with("---") {
        moved.rotate_left(1);
    }
    Some([parts[..above].concat(), text::join(&moved), parts[above..].concat()].concat())
}

pub(crate) fn replace_lines(text: &str, new: &[(usize, String)]) -> Option<String> {
    let mut lines: Vec<Option<&str>> = text.lines().map(Some).collect();
    for (row, line) in new {
        let old = lines.get_mut(*row)?;
        *old = Some(line.as_str()).filter(|it| !it.is_empty() || *old == Some(""));
    }
    Some(lines.into_iter().flatten().flat_map(|line| [line, "\n"]).collect())
}
