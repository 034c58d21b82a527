//! Edits of a version's text, which give the manifests of a step.

use std::sync::Arc;

use crate::input::{Input, Item, Place, is_dumped};
use crate::transition::diff::item_of;
use orrery_api::{Path, Value};
use orrery_cluster::portable::stripped;
use orrery_edit::value_at;
use orrery_manifest::read;

#[derive(Clone)]
pub(super) enum Edit {
    /// Gives a field a value. The place is `None` for an object that the user did not write.
    Set { place: Option<Place>, path: Path, value: Value },
    /// Adds an object to the file of this name, or else to the first one.
    Add { file: String, object: Value },
}

impl Edit {
    pub(super) fn set(item: &Item, field: &str, value: impl Into<Value>) -> Self {
        let path = Path::parse(field);
        Self::Set { place: item.place_of(&path.0).cloned(), path, value: value.into() }
    }

    /// Carries an object of the old version over.
    pub(super) fn keep(old: &Input, item: &Item) -> Option<Self> {
        let place = item.place.as_ref()?;
        let written = old.written(place);
        let object =
            if is_dumped(written) { stripped(item.resource, written) } else { written.clone() };
        Some(Self::Add { file: old.sources[place.source].name.clone(), object })
    }
}

/// Returns a version with edits; `None` if its text does not take them, as with a YAML alias.
/// Every object keeps its place.
pub(super) fn edited<'a>(
    version: &Arc<Input>,
    edits: impl IntoIterator<Item = &'a Edit>,
) -> Option<Arc<Input>> {
    let mut sources = version.sources.clone();
    for edit in edits {
        match edit {
            Edit::Set { place, path, value } => {
                let place = place.as_ref()?;
                let text = &mut sources[place.source].text;
                let path = Path([&place.prefix[..], &path.0].concat());
                let documents = read(text).0;
                let present = value_at(&documents.get(place.document)?.value, &path.0);
                rewrite(text, place.document, &path, [present, value])?;
            }
            Edit::Add { file, object } => {
                let used = || version.items.iter().filter_map(|it| Some(it.place.as_ref()?.source));
                let at = used().find(|it| sources[*it].name == *file).or(used().next())?;
                sources[at].text = orrery_edit::append(&sources[at].text, object)?;
            }
        }
    }
    if sources.iter().zip(&version.sources).all(|(new, old)| new.text == old.text) {
        return Some(version.clone());
    }
    Input::load_with(sources, &version.namespace, version.placeholders.clone()).ok().map(Arc::new)
}

/// Changes only the parts of a field that differ, so that its comments stay.
fn rewrite(text: &mut String, document: usize, path: &Path, [old, new]: [&Value; 2]) -> Option<()> {
    match (old, new) {
        _ if old == new => {}
        (_, Value::Null) => *text = orrery_edit::remove(text, document, &path.0)?,
        (Value::Map(old), Value::Map(new)) => {
            let removed = old.iter().filter(|(key, _)| !new.contains_key(key));
            for (key, _) in new.iter().chain(removed) {
                rewrite(text, document, &path.key(key.clone()), [old.at(key), new.at(key)])?;
            }
        }
        (Value::List(old), Value::List(new)) if old.len() <= new.len() => {
            for (at, item) in new.iter().enumerate() {
                let present = old.get(at).unwrap_or(Value::null());
                rewrite(text, document, &item_of(path, at), [present, item])?;
            }
        }
        _ => *text = orrery_edit::set(text, document, &path.0, new)?,
    }
    Some(())
}
