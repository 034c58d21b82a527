//! Edits of a version's text, which give the manifests of a step.

use std::sync::Arc;

use orrery_api::{Path, Value};
use orrery_cluster::portable::stripped;
use orrery_edit::value_at;
use orrery_load::input::{Input, Item, Place, is_dumped};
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
                *text = match value {
                    _ if present == value => continue,
                    Value::Null => orrery_edit::remove(text, place.document, &path.0)?,
                    _ => orrery_edit::set(text, place.document, &path.0, value)?,
                };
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
    version.with_sources(sources).ok().map(Arc::new)
}
