//! A kustomize resource: an object and its build metadata, such as its previous IDs.
//!
//! Models kustomize/api/resource. Upstream stores this metadata in internal annotations and strips
//! them at the end; here it is held in separate fields.

use super::id::ResId;
use super::style::{SourceText, Styles};
use orrery_api::{Fields, Step, Str, Value};
use orrery_manifest as manifest;

/// An object and its build metadata.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Resource {
    /// The manifest.
    pub value: Value,
    pub styles: Styles,
    /// Its previous IDs, oldest first.
    previous: Vec<ResId>,
    /// The name prefixes and the name suffixes applied so far.
    pub affixes: [Vec<Str>; 2],
    /// The generator's `behavior` toward an existing object; `None` for an object loaded from a
    /// file.
    pub behavior: Option<Str>,
    /// True if the name is to get a content hash suffix.
    pub needs_hash_suffix: bool,
    /// The names of the `vars` that take their value from this object.
    pub variables: Vec<Str>,
    /// A key that its document repeats, which is an error once the object is printed.
    duplicate: Option<manifest::Duplicate>,
}

/// Maximum number of objects parsed from one text, including the items of nested Lists.
const MAX_OBJECTS: usize = 1000;

impl From<Value> for Resource {
    fn from(value: Value) -> Self {
        Self { value, ..Self::default() }
    }
}

impl Resource {
    /// Returns the current ID.
    pub(super) fn id(&self) -> ResId {
        ResId::of(&self.value)
    }

    /// Returns the previous IDs, oldest first, with the current group and version.
    pub(super) fn previous(&self) -> impl Iterator<Item = ResId> {
        let current = self.id().gvk;
        self.previous.iter().cloned().map(move |mut id| {
            (id.gvk.group, id.gvk.version) = (current.group.clone(), current.version.clone());
            id
        })
    }

    /// Returns the ID from before any transformation.
    pub(super) fn original(&self) -> ResId {
        self.previous().next().unwrap_or_else(|| self.id())
    }

    /// Returns the previous IDs and the current one.
    pub(super) fn ids(&self) -> impl Iterator<Item = ResId> {
        self.previous().chain([self.id()])
    }

    /// Records the current ID; call this before changing it.
    pub(super) fn store_previous_id(&mut self) {
        let id = self.id();
        let namespace = id.effective_namespace().into();
        self.previous.push(ResId { namespace, is_cluster_scoped: false, ..id });
    }

    /// Returns whether there is build metadata, in which case upstream's object has annotations.
    pub(super) fn has_build_metadata(&self) -> bool {
        !self.previous.is_empty() || self.behavior.is_some()
    }

    pub(super) fn rename(&mut self, name: impl Into<Str>) {
        *self.value.entry_path(&["metadata", "name"]) = Value::Str(name.into());
    }

    /// Prepares to replace `old`: takes its name, namespace and build metadata, and the labels and
    /// annotations not set here. Models CopyMergeMetaDataFieldsFrom.
    pub(super) fn merge_metadata_from(&mut self, old: &Self) {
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
        self.needs_hash_suffix &= old.needs_hash_suffix;
    }

    /// Adds the `data` and `binaryData` entries of `old` that are not set here.
    pub(super) fn merge_data(&mut self, old: &Self) {
        for field in ["data", "binaryData"] {
            let merged = merged(old.value.at(field), self.value.at(field));
            self.set(&[field], merged);
        }
    }

    /// Sets the field at `path`, or removes it if `value` is empty.
    fn set(&mut self, path: &[&str], value: Value) {
        let [parents @ .., last] = path else { return };
        match value.is_empty() {
            true => _ = self.value.entry_path(parents).make_map().remove(last),
            false => *self.value.entry_path(path) = value,
        }
    }

    /// Returns the object for output, with annotation values converted to strings.
    pub(super) fn into_value(mut self) -> Result<Value, String> {
        if let Some(manifest::Duplicate { key, span }) = &self.duplicate {
            return Err(format!(
                "{}: yaml: unmarshal errors:\n  line {}: mapping key {key:?} already defined",
                self.id(),
                span.from.line
            ));
        }
        let annotations = self.value.at_path(&["metadata", "annotations"]);
        let text = |(key, value): (&Str, &Value)| {
            (key.clone(), self.styles.take_annotation(key, value).into())
        };
        let annotations: Fields =
            annotations.as_map().into_iter().flat_map(Fields::iter).map(text).collect();
        self.set(&["metadata", "annotations"], annotations.into());
        self.styles.marshal(&mut self.value);
        Ok(self.value)
    }
}

/// Returns a scalar as a string; empty for null, lists and maps.
pub(super) fn scalar(value: &Value) -> Str {
    match value {
        Value::Str(text) => text.clone(),
        Value::Null | Value::List(_) | Value::Map(_) => Str::default(),
        other => other.to_json().into(),
    }
}

/// Merges two maps, converting values to strings. Entries of `new` win.
fn merged(old: &Value, new: &Value) -> Value {
    let all = [old, new].into_iter().filter_map(Value::as_map).flat_map(Fields::iter);
    all.map(|(key, value)| (key.clone(), scalar(value).into())).collect::<Fields>().into()
}

/// Parses the objects in `text`. Items of Lists come after all other objects. Models
/// SliceFromBytes.
pub(super) fn read(text: &str) -> Result<Vec<Resource>, String> {
    let (mut documents, error) = manifest::read_as(text, manifest::Dialect::KYAML);
    // kustomize looks for `---` before it decodes.
    let decoded = orrery_api::bytes::from_utf16(text);
    if decoded.is_some() {
        documents.truncate(1);
    }
    if let Some(error) = error {
        return Err(format!("MalformedYAMLError: {}", yaml_error_message(&error)));
    }
    let source = SourceText::new(decoded.as_deref().unwrap_or(text));
    let mut queue: Vec<Value> = documents.iter().map(|it| it.value.clone()).collect();
    let mut resources = Vec::new();
    let mut next = 0;
    while let Some(value) = queue.get(next).cloned() {
        let duplicate = documents.get(next).and_then(repeated_key);
        let index = next;
        next += 1;
        if matches!(&value, Value::Null) || value.as_map().is_some_and(Fields::is_empty) {
            continue;
        }
        validate_metadata(&value)?;
        if queue.len() > MAX_OBJECTS {
            return Err(format!("too many objects: the limit is {MAX_OBJECTS}"));
        }
        let is_list = value.at("kind").text().ends_with("List");
        match value.as_map().and_then(|fields| fields.get("items")).filter(|_| is_list) {
            None => {
                let styles = styles(&source, &documents, index, &value);
                resources.push(Resource { styles, duplicate, ..value.into() });
            }
            Some(Value::List(items)) => queue.extend(items.iter().cloned()),
            Some(Value::Null) => {}
            Some(_) => {
                let kind = value.at("kind").text();
                return Err(format!("expected array in {kind}/items, but found another value"));
            }
        }
    }
    Ok(resources)
}

/// Returns the styles of the object at `index`, where the items of Lists follow the documents.
/// Upstream converts those items to JSON, unless a `List` is the only document.
fn styles(
    source: &SourceText,
    documents: &[manifest::Document],
    index: usize,
    object: &Value,
) -> Styles {
    if let Some(document) = documents.get(index) {
        return source.styles(document, &[], object);
    }
    match documents {
        [list] if list.value.at("kind").text() == "List" => {
            source.styles(list, &[Step::Key("items".into()), Step::Index(index - 1)], object)
        }
        _ => Styles::json(),
    }
}

/// Returns a repeated key outside the annotations, which upstream writes anew.
fn repeated_key(document: &manifest::Document) -> Option<manifest::Duplicate> {
    let annotations = document.value.at_path(&["metadata", "annotations"]);
    let mut all = document.duplicates.iter();
    all.find(|it| it.key != "annotations" && annotations.at(&it.key).is_null()).cloned()
}

/// Returns a syntax error's message without kubectl's prefix.
pub(super) fn yaml_error_message(error: &manifest::SyntaxError) -> &str {
    error.message.strip_prefix("error converting YAML to JSON: ").unwrap_or(&error.message)
}

/// Checks that `value` has a kind and, unless it is a List, a name. Models GetValidatedMetadata.
fn validate_metadata(value: &Value) -> Result<(), String> {
    let meta = value.at("metadata");
    let is_set = |value: &Value| !value.is_empty();
    if !is_set(value.at("apiVersion")) && !is_set(value.at("kind")) && !is_set(meta) {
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
    let labels = map("labels");
    let annotations = map("annotations");
    Err(format!(
        "missing {missing} in object {{{{{version} {kind}}} {{{{{name} {namespace}}} {labels} \
         {annotations}}}}}"
    ))
}
