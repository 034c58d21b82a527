//! OpenAPI schemas of the built-in types, from the field table, its supplement and its
//! descriptions.
//!
//! Models kube-openapi/pkg/builder, and the Kubernetes extensions for list merging.

use super::json::object_of;
use super::paths::Operation;
use super::{CustomSchema, OpenApiVersion, SUPPLEMENT, custom};
use orrery_api::schema::{Field, ListType, Ty, Type, defined_as, descriptions};
use orrery_api::{Fields, Resource, Value};
use orrery_sim::SharedSort;

pub(super) const META: &str = "io.k8s.apimachinery.pkg.apis.meta.v1";
pub(super) const DELETE_OPTIONS: &str = "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions";
pub(super) const PATCH: &str = "io.k8s.apimachinery.pkg.apis.meta.v1.Patch";
const QUANTITY: &str = "io.k8s.apimachinery.pkg.api.resource.Quantity";
const INT_OR_STRING: &str = "io.k8s.apimachinery.pkg.util.intstr.IntOrString";
const APIEXTENSIONS: &str = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1";

/// The extension that lists the kinds of a schema.
pub(super) const KINDS: &str = "x-kubernetes-group-version-kind";

/// The keys that a schema begins with, in the order of Go's struct.
const FIRST_KEYS: [&str; 6] = ["description", "type", "format", "enum", "required", "items"];

/// Returns the definitions of `custom`, and of every type that they or `operations` refer to.
pub(super) fn write(
    operations: &[Operation],
    custom: &[CustomSchema],
    spec: OpenApiVersion,
) -> String {
    let bodies = operations.iter().flat_map(|it| it.body.iter().chain(&it.response));
    let mut pending: Vec<String> = bodies.cloned().collect();
    let mut definitions = Fields::new();
    for (name, schema) in custom::definitions(custom, spec) {
        collect_references(&schema, spec, &mut pending);
        definitions.insert(name, schema);
    }
    while let Some(name) = pending.pop() {
        if !definitions.contains_key(&name) {
            let Some(schema) = built_in(&name, spec) else { continue };
            collect_references(&schema, spec, &mut pending);
            definitions.insert(name, schema);
        }
    }
    named_to_json(&definitions)
}

/// Returns the schema of a built-in type, by the name of its definition.
pub(super) fn built_in(name: &str, spec: OpenApiVersion) -> Option<Value> {
    let item = name.strip_suffix("List").and_then(defined_as);
    let mut schema = match (defined_as(name), item) {
        (Some(ty), _) => of_type(ty),
        (None, Some(item)) => of_list(item),
        (None, None) if SUPPLEMENT.at(name).is_null() => return None,
        (None, None) => Value::from(Fields::new()),
    };
    merge(&mut schema, SUPPLEMENT.at(name));
    descriptions::describe(name, &mut schema);
    if spec == OpenApiVersion::V3 {
        convert_references_to_v3(&mut schema);
        // Only v3 can say that a value has one of two types.
        let types = match name {
            QUANTITY => ["string", "number"],
            INT_OR_STRING => ["integer", "string"],
            _ => return Some(schema),
        };
        schema.make_map().remove("type");
        *schema.entry("oneOf") = types.into_iter().map(typed).collect();
    }
    Some(schema)
}

/// Returns a schema that refers to the definition `name`.
pub(super) fn reference(name: &str, spec: OpenApiVersion) -> Value {
    Value::map([("$ref", format!("{}{name}", reference_prefix(spec)).into())])
}

/// Returns the name of the definition of a built-in kind.
pub(super) fn name_of_kind(group: &str, version: &str, kind: &str) -> String {
    let is_same = |resource: &Resource| {
        let info = resource.info();
        info.kind == kind && info.group == group && info.version == version
    };
    if let Some(resource) = Resource::served().find(is_same) {
        return name(resource.ty());
    }
    let package = group.split('.').next().filter(|it| !it.is_empty()).unwrap_or("core");
    format!("io.k8s.api.{package}.{version}.{kind}")
}

/// Returns one group-version-kind: `{"group":"apps","kind":"Deployment","version":"v1"}`.
pub(super) fn kind(group: &str, version: &str, kind: &str) -> Value {
    Value::map([("group", group.into()), ("kind", kind.into()), ("version", version.into())])
}

/// Returns a schema that has only a `type`.
pub(super) fn typed(ty: &str) -> Value {
    Value::map([("type", ty.into())])
}

fn name(ty: &Type) -> String {
    format!("{}.{}", ty.package, ty.name)
}

fn reference_prefix(spec: OpenApiVersion) -> &'static str {
    match spec {
        OpenApiVersion::V2 => "#/definitions/",
        OpenApiVersion::V3 => "#/components/schemas/",
    }
}

/// Returns the name of the definition that a schema refers to.
fn referenced(schema: &Value, spec: OpenApiVersion) -> Option<&str> {
    schema.at("$ref").text().strip_prefix(reference_prefix(spec))
}

fn collect_references(value: &Value, spec: OpenApiVersion, names: &mut Vec<String>) {
    names.extend(referenced(value, spec).map(str::to_owned));
    let members = value.as_map().into_iter().flat_map(Fields::iter).map(|(_, inner)| inner);
    for inner in members.chain(value.items()) {
        collect_references(inner, spec, names);
    }
}

fn convert_references_to_v3(value: &mut Value) {
    if value.as_map().is_none() {
        return;
    }
    value.make_map().iter_mut().for_each(|(_, inner)| convert_references_to_v3(inner));
    let Some(name) = referenced(value, OpenApiVersion::V2) else { return };
    let converted = reference(name, OpenApiVersion::V3);
    value.make_map().remove("$ref");
    if value.is_empty() {
        *value = converted;
    } else {
        // The siblings of `$ref` are ignored unless it is wrapped in `allOf`.
        *value.entry("allOf") = vec![converted].into();
    }
}

/// Adds the members of `from` to `into`, at every depth.
fn merge(into: &mut Value, from: &Value) {
    for (key, value) in from.as_map().into_iter().flat_map(Fields::iter) {
        let target = into.entry(key);
        if target.as_map().is_some() {
            merge(target, value);
        } else {
            *target = value.clone();
        }
    }
}

fn of_type(ty: &Type) -> Value {
    let mut schema = typed("object");
    for field in &ty.fields {
        *schema.entry_path(&["properties", field.name]) = of_field(field);
        if field.required {
            schema.entry("required").make_list().push(field.name.into());
        }
    }
    add_kind(&mut schema, ty, "");
    schema
}

fn of_list(item: &Type) -> Value {
    let mut items = typed("array");
    *items.entry("items") = reference(&name(item), OpenApiVersion::V2);
    let mut schema = typed("object");
    *schema.entry("required") = strings(&["items"]);
    *schema.entry("properties") = Value::map([
        ("apiVersion", typed("string")),
        ("items", items),
        ("kind", typed("string")),
        ("metadata", reference(&format!("{META}.ListMeta"), OpenApiVersion::V2)),
    ]);
    add_kind(&mut schema, item, "List");
    schema
}

/// Adds the kind of the resource whose type is `ty`, if there is one, with `suffix` appended.
fn add_kind(schema: &mut Value, ty: &Type, suffix: &str) {
    if let Some(resource) = Resource::served().find(|it| std::ptr::eq(it.ty(), ty)) {
        let info = resource.info();
        let name = format!("{}{suffix}", info.kind);
        *schema.entry(KINDS) = vec![kind(info.group, info.version, &name)].into();
    }
}

/// Returns a field's schema, with its merge extensions.
fn of_field(field: &Field) -> Value {
    let mut schema = of_value(field.ty, field.go_type);
    if !field.values.is_empty() {
        *schema.entry("enum") = strings(&field.values);
    }
    let merge = &field.merge;
    let list_type = match &merge.list {
        ListType::Atomic if matches!(field.ty, Ty::List(_)) => "atomic",
        ListType::Atomic => "",
        ListType::Set => "set",
        ListType::Map(keys) => {
            *schema.entry("x-kubernetes-list-map-keys") = strings(keys);
            "map"
        }
    };
    let strategy = match (merge.patch_key.is_some(), merge.retain_keys) {
        (true, true) => "merge,retainKeys",
        (true, false) => "merge",
        (false, true) => "retainKeys",
        (false, false) => "",
    };
    for (extension, value) in [
        ("x-kubernetes-list-type", list_type),
        ("x-kubernetes-map-type", if merge.atomic_map { "atomic" } else { "" }),
        ("x-kubernetes-patch-merge-key", merge.patch_key.unwrap_or_default()),
        ("x-kubernetes-patch-strategy", strategy),
    ] {
        if !value.is_empty() {
            *schema.entry(extension) = value.into();
        }
    }
    schema
}

/// Returns the schema of a value. `go_type` is the Go name of a non-primitive type.
fn of_value(ty: Ty, go_type: Option<&str>) -> Value {
    let named = |name: &str| reference(name, OpenApiVersion::V2);
    let with = |ty: &str, key: &str, value: Value| Value::map([("type", ty.into()), (key, value)]);
    match ty {
        Ty::Bool => typed("boolean"),
        Ty::Int32 => with("integer", "format", "int32".into()),
        Ty::Int64 => with("integer", "format", "int64".into()),
        Ty::Double => with("number", "format", "double".into()),
        Ty::Text => typed("string"),
        Ty::Bytes => with("string", "format", "byte".into()),
        Ty::Quantity => named(QUANTITY),
        Ty::IntOrString => named(INT_OR_STRING),
        Ty::Time => named(&format!("{META}.Time")),
        Ty::MicroTime => named(&format!("{META}.MicroTime")),
        Ty::Any => match go_type.and_then(|name| name.rsplit('.').next()) {
            Some("FieldsV1") => named(&format!("{META}.FieldsV1")),
            Some(name) if name.starts_with("JSON") => named(&format!("{APIEXTENSIONS}.{name}")),
            _ => named("io.k8s.apimachinery.pkg.runtime.RawExtension"),
        },
        Ty::Object(id) => named(&name(id.get())),
        Ty::List(item) => with("array", "items", of_value(*item, go_type)),
        Ty::Map(item) => with("object", "additionalProperties", of_value(*item, go_type)),
    }
}

fn strings(texts: &[&str]) -> Value {
    texts.iter().map(|text| Value::from(*text)).collect()
}

/// Returns the JSON of schemas by name, such as `definitions` or `properties`.
fn named_to_json(schemas: &Fields) -> String {
    let members = schemas.iter().map(|(name, schema)| (name.as_str(), schema_to_json(schema)));
    object_of(&members.collect::<Vec<_>>())
}

fn schema_to_json(schema: &Value) -> String {
    let Some(fields) = schema.as_map() else { return schema.to_json() };
    let mut members = Vec::new();
    for (key, value) in fields.iter() {
        let json = match (key.as_str(), value.as_map()) {
            ("properties", Some(properties)) => named_to_json(properties),
            ("items" | "additionalProperties", _) => schema_to_json(value),
            _ => value.to_json(),
        };
        members.push((key.as_str(), json));
    }
    let rank = |key: &str| FIRST_KEYS.iter().position(|first| *first == key);
    members.shared_sort_by_key(|(key, _)| rank(key).unwrap_or(FIRST_KEYS.len()));
    object_of(&members)
}
