//! Object serialization: full objects, lists, Tables and PartialObjectMetadata as JSON.
//!
//! Models apiserver/pkg/endpoints/handlers/response.go doTransformObject and apimachinery's
//! metav1.Table.

use super::write;
use orrery_api::rpc::{Column, ListMeta, Row, Table};
use orrery_api::{Fields, Object, Resource, Value, convert};

/// The `includeObject` parameter: what each table row includes besides its cells.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum IncludeObject {
    /// Nothing (`includeObject=None`).
    Bare,
    /// The object's metadata.
    #[default]
    Metadata,
    /// The full object.
    Full,
}

/// The fields written first in a document.
const LEADING_FIELDS: [&str; 3] = ["kind", "apiVersion", "metadata"];

/// Converts a stored object to the requested resource's version.
pub(super) fn to_version(requested: Resource, object: &Object) -> Value {
    let value = object.to_value();
    if requested == object.resource() { value } else { convert::from_stored(requested, value) }
}

/// Serializes a top-level object.
pub(super) fn value(value: &Value) -> String {
    fields(value, &[])
}

/// Serializes a list item, omitting `kind` and `apiVersion`, which the list implies.
pub(super) fn item(value: &Value) -> String {
    fields(value, &LEADING_FIELDS[..2])
}

/// Serializes an object as PartialObjectMetadata.
pub(super) fn metadata(value: &Value) -> String {
    let metadata = value.at("metadata").clone();
    let kind = ("kind", Value::from("PartialObjectMetadata"));
    fields(
        &Value::map([kind, ("apiVersion", "meta.k8s.io/v1".into()), ("metadata", metadata)]),
        &[],
    )
}

/// Builds a list from already serialized items.
pub(super) fn list(kind: &str, version: &str, meta: &ListMeta, items: &[String]) -> String {
    format!(
        "{{\"kind\":\"{kind}\",\"apiVersion\":\"{version}\",\"metadata\":{},\"items\":[{}]}}",
        list_metadata(meta),
        items.join(",")
    )
}

fn list_metadata(meta: &ListMeta) -> String {
    let mut out = format!("{{\"resourceVersion\":\"{}\"", meta.revision);
    if !meta.continuation.is_empty() {
        out += &format!(",\"continue\":{}", Value::Str(meta.continuation.clone()).to_json());
    }
    if let Some(remaining) = meta.remaining {
        out += &format!(",\"remainingItemCount\":{remaining}");
    }
    out + "}"
}

/// Serializes a Table, converting embedded objects to `requested`.
pub(super) fn table(requested: Resource, table: &Table, rows: IncludeObject) -> String {
    let resource = table.resource;
    let definitions: Vec<String> =
        table.columns.iter().map(|column| column_definition(resource, column)).collect();
    let row = |row: &Row| {
        let cells = table.columns.iter().zip(&row.cells);
        let cells: Vec<String> = cells.map(|(column, text)| cell(resource, column, text)).collect();
        let object = match rows {
            IncludeObject::Bare => "null".to_owned(),
            IncludeObject::Metadata => metadata(&to_version(requested, &row.object)),
            IncludeObject::Full => value(&to_version(requested, &row.object)),
        };
        format!("{{\"cells\":[{}],\"object\":{object}}}", cells.join(","))
    };
    let rows: Vec<String> = table.rows.iter().map(row).collect();
    format!(
        "{{\"kind\":\"Table\",\"apiVersion\":\"meta.k8s.io/v1\",\"metadata\":{},\
         \"columnDefinitions\":[{}],\"rows\":[{}]}}",
        list_metadata(&table.meta),
        definitions.join(","),
        rows.join(",")
    )
}

fn fields(value: &Value, without: &[&str]) -> String {
    let mut out = String::new();
    let none = Fields::new();
    let first = if without.is_empty() { &LEADING_FIELDS[..] } else { &LEADING_FIELDS[2..] };
    write::ordered(value.as_map().unwrap_or(&none), first, without, &mut out);
    out
}

/// Returns whether upstream's printer declares this column an integer.
fn is_number(resource: Resource, column: &Column) -> bool {
    const COUNTED: [Resource; 3] =
        [Resource::REPLICASETS, Resource::REPLICATIONCONTROLLERS, Resource::DAEMONSETS];
    const COLUMNS: [&str; 5] = ["Desired", "Current", "Ready", "Up-to-date", "Available"];
    COUNTED.contains(&resource) && COLUMNS.contains(&column.name.as_str())
}

fn column_definition(resource: Resource, column: &Column) -> String {
    let Column { name, priority } = column;
    let kind = if is_number(resource, column) { "integer" } else { "string" };
    // kubectl uses this format to find the column to prefix with the kind.
    let format = if name == "Name" { "name" } else { "" };
    format!(
        "{{\"name\":{},\"type\":\"{kind}\",\"format\":\"{format}\",\"description\":\"\",\
         \"priority\":{priority}}}",
        Value::Str(name.clone()).to_json()
    )
}

fn cell(resource: Resource, column: &Column, text: &str) -> String {
    match text.parse::<i64>() {
        Ok(number) if is_number(resource, column) => number.to_string(),
        _ => Value::from(text).to_json(),
    }
}
