//! An object on its way through a kustomization, with the names it has had.
//!
//! Models kustomize/api/resource. Upstream keeps what it notes in annotations of the object, which
//! it takes away at the end; here that stands beside the object.

use super::id::Id;
use orrery_api::{Fields, Str, Value};
use orrery_manifest as manifest;

/// An object, and what is remembered of it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Resource {
    /// The object.
    pub value: Value,
    /// What it was called before, the oldest name first.
    previous: Vec<Id>,
    /// What was put before its name, and behind it.
    pub affixes: [Vec<Str>; 2],
    /// What a generator says about an object that is there already; nothing of one from a file.
    pub behavior: Option<Str>,
    /// Whether its name is to end with a hash of its data.
    pub is_hashed: bool,
    /// The variables whose values are in it.
    pub variables: Vec<Str>,
}

/// Lists may hold lists: no more than so many objects come of a text.
const OBJECTS_MAX: usize = 1000;

impl From<Value> for Resource {
    fn from(value: Value) -> Self {
        Self { value, ..Self::default() }
    }
}

impl Resource {
    /// What it is called.
    pub fn id(&self) -> Id {
        Id::of(&self.value)
    }

    /// What it was called before.
    pub fn previous(&self) -> impl Iterator<Item = Id> {
        let now = self.id().gvk;
        self.previous.iter().cloned().map(move |mut id| {
            (id.gvk.group, id.gvk.version) = (now.group.clone(), now.version.clone());
            id
        })
    }

    /// What it was called at first.
    pub fn original(&self) -> Id {
        self.previous().next().unwrap_or_else(|| self.id())
    }

    /// Everything that it is and was called.
    pub fn ids(&self) -> impl Iterator<Item = Id> {
        self.previous().chain([self.id()])
    }

    /// Remembers what it is called, before that changes.
    pub fn remember(&mut self) {
        let id = self.id();
        let namespace = id.place().into();
        self.previous.push(Id { namespace, is_global: false, ..id });
    }

    /// Whether anything is remembered of it. Upstream such an object has annotations.
    pub fn is_noted(&self) -> bool {
        !self.previous.is_empty() || self.behavior.is_some()
    }

    /// Gives it another name.
    pub fn rename(&mut self, name: impl Into<Str>) {
        *self.value.entry_path(&["metadata", "name"]) = Value::Str(name.into());
    }

    /// Takes over from `old`, in whose place it comes, what it does not say itself. Models
    /// CopyMergeMetaDataFieldsFrom.
    pub fn succeed(&mut self, old: &Self) {
        for field in ["labels", "annotations"] {
            let path = ["metadata", field];
            let merged = merged(old.value.at_path(&path), self.value.at_path(&path));
            self.set(&path, merged);
        }
        self.rename(old.id().name);
        self.set(&["metadata", "namespace"], old.value.at_path(&["metadata", "namespace"]).clone());
        self.previous.clone_from(&old.previous);
        self.affixes.clone_from(&old.affixes);
        self.variables.clone_from(&old.variables);
        self.behavior.clone_from(&old.behavior);
        self.is_hashed &= old.is_hashed;
    }

    /// Adds the data of `old` that it has not itself.
    pub fn merge_data(&mut self, old: &Self) {
        for field in ["data", "binaryData"] {
            let merged = merged(old.value.at(field), self.value.at(field));
            self.set(&[field], merged);
        }
    }

    /// Puts `value` at a path; nothing takes away what is there.
    fn set(&mut self, path: &[&str], value: Value) {
        let [above @ .., last] = path else { return };
        match value.is_empty() {
            true => _ = self.value.entry_path(above).make_map().remove(last),
            false => *self.value.entry_path(path) = value,
        }
    }

    /// The object as it leaves: its annotations are text, whatever they were written as.
    pub fn finished(mut self) -> Value {
        let annotations = self.value.at_path(&["metadata", "annotations"]);
        let text = |(key, value): (&Str, &Value)| (key.clone(), Value::from(scalar(value)));
        let annotations: Fields =
            annotations.as_map().into_iter().flat_map(Fields::iter).map(text).collect();
        self.set(&["metadata", "annotations"], annotations.into());
        self.value
    }
}

/// The text of a scalar; nothing of what is none.
pub fn scalar(value: &Value) -> Str {
    match value {
        Value::Str(text) => text.clone(),
        Value::Null | Value::List(_) | Value::Map(_) => Str::default(),
        other => other.to_json().into(),
    }
}

/// The entries of both, as text; those of `new` count.
fn merged(old: &Value, new: &Value) -> Value {
    let all = [old, new].into_iter().filter_map(Value::as_map).flat_map(Fields::iter);
    all.map(|(key, value)| (key.clone(), scalar(value).into())).collect::<Fields>().into()
}

/// The objects that `text` describes; the items of lists stand behind all others. Models
/// SliceFromBytes.
pub fn read(text: &str) -> Result<Vec<Resource>, String> {
    let (documents, error) = manifest::read_with_words(text);
    if let Some(error) = error {
        return Err(format!("MalformedYAMLError: {}", problem(&error)));
    }
    let mut left: Vec<Value> = documents.into_iter().map(|document| document.value).collect();
    let (mut resources, mut next) = (Vec::new(), 0);
    while let Some(value) = left.get(next).cloned() {
        next += 1;
        if matches!(&value, Value::Null) || value.as_map().is_some_and(Fields::is_empty) {
            continue;
        }
        check(&value)?;
        if left.len() > OBJECTS_MAX {
            return Err(format!("more than {OBJECTS_MAX} objects are too many"));
        }
        let is_list = value.at("kind").text().ends_with("List");
        match value.as_map().and_then(|fields| fields.get("items")).filter(|_| is_list) {
            None => resources.push(value.into()),
            Some(Value::List(items)) => left.extend(items.iter().cloned()),
            Some(Value::Null) => {}
            Some(_) => {
                let kind = value.at("kind").text();
                return Err(format!("expected array in {kind}/items, but found another value"));
            }
        }
    }
    Ok(resources)
}

/// What is wrong with a text, without what kubectl puts before it.
pub fn problem(error: &manifest::SyntaxError) -> &str {
    error.message.strip_prefix("error converting YAML to JSON: ").unwrap_or(&error.message)
}

/// Refuses what is no object. Models GetValidatedMetadata.
fn check(value: &Value) -> Result<(), String> {
    let meta = value.at("metadata");
    let is_there = |value: &Value| !value.is_empty();
    if !is_there(value.at("apiVersion")) && !is_there(value.at("kind")) && !is_there(meta) {
        return Err("missing Resource metadata".to_owned());
    }
    let [version, kind] = ["apiVersion", "kind"].map(|field| scalar(value.at(field)));
    let [name, namespace] = ["name", "namespace"].map(|field| scalar(meta.at(field)));
    let missing = match () {
        () if kind.is_empty() => "kind",
        () if name.is_empty() && !kind.ends_with("List") => "metadata.name",
        () => return Ok(()),
    };
    let map = |field| match meta.at(field) {
        Value::Null => "map[]".to_owned(),
        value => orrery_api::patch::printed(value),
    };
    let (labels, annotations) = (map("labels"), map("annotations"));
    Err(format!(
        "missing {missing} in object {{{{{version} {kind}}} {{{{{name} {namespace}}} {labels} \
         {annotations}}}}}"
    ))
}
