//! Editor completion for manifests: field names, enum values, kinds and API versions.
//!
//! Works from indentation and brackets, because a text being edited rarely parses. The result is a
//! pure function of the text and the cursor position.

mod outline;

#[cfg(test)]
mod tests;

use super::diagnose::{all_kinds, type_at};
use super::position::{Pos, Span};
use orrery_api::schema::{Field, Ty, Type};
use orrery_api::{Path, Resource, Step, Str};
use orrery_sim::SharedSort;
use outline::{Outline, Target};

/// The completions at a cursor position.
#[derive(Clone, PartialEq, Debug)]
pub struct Completions {
    /// The typed prefix that a completion replaces.
    pub span: Span,
    /// The candidates in display order, required fields first.
    pub items: Vec<Completion>,
}

/// A completion candidate.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Completion {
    /// The text to insert.
    pub label: Str,
    pub kind: CompletionKind,
}

/// The category of a [`Completion`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CompletionKind {
    /// A field name.
    Field {
        /// The type of its value, as `kubectl explain` names it: `[]Container`, `string`.
        ty: String,
        /// Whether the API requires the field.
        required: bool,
        /// Whether the value is an object, list or map, written on the following lines.
        nests: bool,
    },
    /// An enum value or a boolean.
    Value,
    /// A kind, with its API version.
    Kind(String),
    ApiVersion,
}

/// Returns the completions at `at` in `text`, or `None` if the context cannot be determined.
pub fn complete(text: &str, at: Pos) -> Option<Completions> {
    let outline = Outline::of(text, at)?;
    let ty = Resource::of_kind(&outline.api_version, &outline.kind).map(Resource::ty);
    let items = match &outline.target {
        Target::Key { present } => keys(ty, &outline.path, present),
        Target::Value => values(ty, &outline),
    };
    Some(Completions { span: outline.span, items })
}

fn keys(ty: Option<&'static Type>, path: &Path, present: &[Str]) -> Vec<Completion> {
    let Some(ty) = ty.and_then(|ty| struct_at(ty, path)) else {
        // Without a type, only the top-level fields common to all manifests can be offered.
        let first = if path.0.is_empty() { &["apiVersion", "kind", "metadata"][..] } else { &[] };
        let first = first.iter().filter(|name| !present.iter().any(|p| p == *name));
        return first.map(|name| common_field(name)).collect();
    };
    let is_root = path.0.is_empty();
    let absent = ty.fields.iter().filter(|field| !present.iter().any(|p| p == field.name));
    let mut items: Vec<_> = absent.map(|field| completion(field, is_root)).collect();
    items.shared_sort_by_key(|item| {
        !matches!(item.kind, CompletionKind::Field { required: true, .. })
    });
    items
}

fn completion(field: &'static Field, is_root: bool) -> Completion {
    // The API server needs `apiVersion` and `kind`, although the schema does not mark them
    // required.
    let required = field.required || (is_root && matches!(field.name, "apiVersion" | "kind"));
    let nests = matches!(field.ty, Ty::Object(_) | Ty::List(_) | Ty::Map(_));
    let kind = CompletionKind::Field { ty: type_label(&field.ty), required, nests };
    Completion { label: Str::new_static(field.name), kind }
}

fn common_field(name: &'static str) -> Completion {
    let nests = name == "metadata";
    let ty = if nests { "ObjectMeta" } else { "string" }.to_owned();
    let kind = CompletionKind::Field { ty, required: !nests, nests };
    Completion { label: Str::new_static(name), kind }
}

fn values(ty: Option<&'static Type>, outline: &Outline) -> Vec<Completion> {
    match outline.path.0.as_slice() {
        [Step::Key(key)] if key == "kind" => return kinds(&outline.api_version),
        [Step::Key(key)] if key == "apiVersion" => return api_versions(&outline.kind),
        _ => {}
    }
    let enum_values = ty.and_then(|ty| field_at(ty, &outline.path)).map_or(&[][..], |f| &f.values);
    let is_bool = matches!(ty.and_then(|ty| type_at(ty, &outline.path.0)), Some(Ty::Bool));
    let values = if is_bool { &["true", "false"][..] } else { enum_values };
    let value = |value: &&'static str| Completion {
        label: Str::new_static(value),
        kind: CompletionKind::Value,
    };
    values.iter().map(value).collect()
}

fn kinds(api_version: &str) -> Vec<Completion> {
    let is_in_version = |version: &str| api_version.is_empty() || version == api_version;
    let mut items: Vec<_> = all_kinds()
        .filter(|(version, _)| is_in_version(version))
        .map(|(version, kind)| Completion {
            label: kind.into(),
            kind: CompletionKind::Kind(version),
        })
        .collect();
    items.shared_sort_by(|a, b| a.label.cmp(&b.label));
    items
}

fn api_versions(kind: &str) -> Vec<Completion> {
    let mut versions: Vec<_> = all_kinds()
        .filter(|(_, candidate)| kind.is_empty() || *candidate == kind)
        .map(|(version, _)| version)
        .collect();
    versions.shared_sort();
    versions.dedup();
    let item = |v: String| Completion { label: v.into(), kind: CompletionKind::ApiVersion };
    versions.into_iter().map(item).collect()
}

fn struct_at(ty: &'static Type, path: &Path) -> Option<&'static Type> {
    if path.0.is_empty() {
        return Some(ty);
    }
    match type_at(ty, &path.0)? {
        Ty::Object(id) => Some(id.get()),
        _ => None,
    }
}

fn field_at(ty: &'static Type, path: &Path) -> Option<&'static Field> {
    let (last, parents) = path.0.split_last()?;
    let Step::Key(name) = last else { return None };
    struct_at(ty, &Path(parents.to_vec()))?.field(name)
}

/// Returns the name of a type as `kubectl explain` prints it.
fn type_label(ty: &Ty) -> String {
    match ty {
        Ty::Bool => "boolean".into(),
        Ty::Int32 | Ty::Int64 => "integer".into(),
        Ty::Double => "number".into(),
        Ty::Text | Ty::Bytes => "string".into(),
        Ty::Time => "Time".into(),
        Ty::MicroTime => "MicroTime".into(),
        Ty::Quantity => "Quantity".into(),
        Ty::IntOrString => "IntOrString".into(),
        Ty::Any => "Object".into(),
        Ty::Object(id) => id.get().name.into(),
        Ty::List(item) => format!("[]{}", type_label(item)),
        Ty::Map(item) => format!("map[string]{}", type_label(item)),
    }
}
