//! Takes what Orrery cannot render out of a copy of a `chart` or a `kustomization`, so that the
//! rest is tested. `patches` deals with those whose target is then missing. A kustomization's
//! `local_chart` is replaced by its output.
//!
//! Invariant: whatever is taken out and can affect an object leaves a [`Gap`].

pub(super) mod chart;
pub(super) mod kustomization;
mod local_chart;
pub(super) mod patches;

use super::KUSTOMIZATIONS;
use orrery_api::Value;
use orrery_lang::Message;
use orrery_manifest::read;
use orrery_report::{Recipe, Source};

/// A part of a unit that was not rendered.
#[derive(Clone, PartialEq)]
pub struct Gap {
    pub reason: Message,
    /// All that decides the part, so that two versions can be compared.
    pub inputs: String,
    pub kind: GapKind,
}

/// What the test lacks because of a [`Gap`].
#[derive(Clone, PartialEq)]
pub enum GapKind {
    /// Data, for which the test has a placeholder.
    Data,
    /// The data of the file at this path, which does not exist.
    MissingFile(String),
    /// The data of a file that Git ignores, and so is absent on purpose.
    IgnoredFile,
    /// The words that differ between two runs of the unit's command.
    RandomWords,
    Objects,
    /// Edits to the objects that were rendered, and maybe further objects.
    Edits,
}

impl Gap {
    /// Returns whether the test has a placeholder for it.
    pub fn is_supplied(&self) -> bool {
        !matches!(self.kind, GapKind::Objects | GapKind::Edits)
    }
}

fn documents(text: &str) -> Vec<Value> {
    read(text).0.into_iter().map(|it| it.value).collect()
}

/// Returns the only document of a file; null if the tool would report an error there.
fn parse(file: &Source) -> Value {
    match read(&file.text) {
        (mut all, None) if all.len() == 1 => all.remove(0).value,
        _ => Value::Null,
    }
}

fn is_index(file: &Source) -> bool {
    KUSTOMIZATIONS.contains(&file.name.rsplit('/').next().unwrap_or_default())
}

/// Returns the path of a file that another names.
fn path_from(index: &Source, name: &str) -> String {
    let mut steps: Vec<&str> = index.name.split('/').collect();
    steps.pop();
    for step in name.split('/') {
        match step {
            "" | "." => {}
            ".." if steps.last().is_some_and(|it| *it != "..") => _ = steps.pop(),
            _ => steps.push(step),
        }
    }
    steps.join("/")
}

fn file_from<'a>(recipe: &'a Recipe, index: &Source, name: &str) -> Option<&'a Source> {
    let path = path_from(index, name);
    recipe.files.iter().find(|it| it.name == path)
}

/// Returns the documents of an entry that is either a path or YAML.
fn documents_of(recipe: &Recipe, index: &Source, entry: &str) -> Vec<Value> {
    documents(file_from(recipe, index, entry).map_or(entry, |it| &it.text))
}

/// Keeps some items of a list, if the map has it.
fn retain(map: &mut Value, list: &str, keep: impl FnMut(&mut Value) -> bool) {
    if !map.at(list).items().is_empty() {
        map.entry(list).make_list().retain_mut(keep);
    }
}
