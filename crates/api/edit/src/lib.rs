//! Edits of a manifest's text that keep its comments and layout, in YAML or JSON.
//!
//! A `source` is a parsed text. `inline` changes parts of its lines, `block` whole lines, and
//! `objects` adds documents. They all see LF line ends, which `endings` converts.
//!
//! Invariant: an edit is returned only if the new text parses to exactly the wanted documents.

mod block;
mod endings;
mod inline;
pub mod lines;
mod objects;
mod path;
mod source;
#[cfg(test)]
mod tests;

use orrery_api::{Path, Step, Value};
use source::Source;

pub use path::{has, slot, value_at};

/// A change of one document.
#[derive(Clone, PartialEq, Debug)]
pub enum Edit {
    /// Gives a field a value. Missing parents are created, and the index after the last item of a
    /// list adds an item.
    Set(Path, Value),
    /// Removes fields, and the maps that this empties.
    Remove(Vec<Path>),
    /// Moves or renames a field.
    Move(Path, Path),
}

impl Edit {
    /// Makes the change in a value. Returns `None` if a path does not fit it.
    pub fn apply_to(&self, value: &mut Value) -> Option<()> {
        match self {
            Self::Set(path, new) => *slot(value, &path.0)? = new.clone(),
            Self::Remove(paths) => {
                for field in paths {
                    path::take(value, &field.0)?;
                }
            }
            Self::Move(from, to) => {
                *slot(value, &to.0)? = value_at(value, &from.0).clone();
                path::take(value, &from.0)?;
            }
        }
        Some(())
    }

    /// Returns the same change of the object at `root`, such as an item of a List.
    pub fn below(&self, root: &[Step]) -> Self {
        let full = |path: &Path| Path([root, &path.0].concat());
        match self {
            Self::Set(path, value) => Self::Set(full(path), value.clone()),
            Self::Remove(paths) => Self::Remove(paths.iter().map(full).collect()),
            Self::Move(from, to) => Self::Move(full(from), full(to)),
        }
    }
}

/// Returns `text` with edits of its `index`th document, which are made in order.
pub fn apply(text: &str, index: usize, edits: &[Edit]) -> Option<String> {
    endings::keeping(text, &|plain| {
        let mut text = plain.to_owned();
        let mut left = edits;
        while let Some(first) = left.first() {
            let source = Source::read(&text, index)?;
            let (count, edited) = match source.replace_tokens(left) {
                Some(together) => together,
                None => (1, source.edit(first)?),
            };
            left = &left[count..];
            text = edited;
        }
        Some(text)
    })
}

/// Returns `text` with a field of its `index`th document set, as by [`Edit::Set`].
pub fn set(text: &str, index: usize, path: &[Step], value: &Value) -> Option<String> {
    apply(text, index, &[Edit::Set(Path(path.to_vec()), value.clone())])
}

/// Returns `text` without a field of its `index`th document, as by [`Edit::Remove`].
pub fn remove(text: &str, index: usize, path: &[Step]) -> Option<String> {
    apply(text, index, &[Edit::Remove(vec![Path(path.to_vec())])])
}

/// Returns `text` with a further document at its end.
pub fn append(text: &str, value: &Value) -> Option<String> {
    endings::keeping(text, &|plain| Source::read(plain, 0)?.append(value))
}

/// Adds an object to the List that the `index`th document is, or else to the text. A text of one
/// JSON document becomes a List.
pub fn add_object(text: &str, index: usize, object: &Value) -> Option<String> {
    endings::keeping(text, &|plain| Source::read(plain, index)?.add_object(object))
}
