//! OpenAPI schemas for the types in the field table and for custom resources.
//!
//! Models kube-openapi/pkg/builder, the Kubernetes extensions for list merging, and
//! apiextensions-apiserver/pkg/controller/openapi/builder.

use super::CustomSchema;
use orrery_api::schema::{Field, ListType, Ty, Type, TypeId};
use orrery_api::{Resource, Value};
use orrery_manifest::parse_json;
use orrery_sim::{SharedSort, VecSet};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum OpenApiVersion {
    /// Swagger 2.0.
    V2,
    /// OpenAPI 3.0.
    V3,
}

const PRESERVES_UNKNOWN: &str = "x-kubernetes-preserve-unknown-fields";
const META: &str = "io.k8s.apimachinery.pkg.apis.meta.v1";

/// Types that the field table treats as primitives, with their v2 and v3 schemas.
const PRIMITIVES: [(&str, &str, &str); 11] = [
    (
        "io.k8s.apimachinery.pkg.api.resource.Quantity",
        "{\"type\":\"string\"}",
        "{\"oneOf\":[{\"type\":\"string\"},{\"type\":\"number\"}]}",
    ),
    (
        "io.k8s.apimachinery.pkg.util.intstr.IntOrString",
        "{\"type\":\"string\",\"format\":\"int-or-string\"}",
        "{\"oneOf\":[{\"type\":\"integer\"},{\"type\":\"string\"}],\"format\":\"int-or-string\"}",
    ),
    (
        "io.k8s.apimachinery.pkg.apis.meta.v1.Time",
        "{\"type\":\"string\",\"format\":\"date-time\"}",
        "{\"type\":\"string\",\"format\":\"date-time\"}",
    ),
    (
        "io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime",
        "{\"type\":\"string\",\"format\":\"date-time\"}",
        "{\"type\":\"string\",\"format\":\"date-time\"}",
    ),
    (
        "io.k8s.apimachinery.pkg.runtime.RawExtension",
        "{\"type\":\"object\"}",
        "{\"type\":\"object\"}",
    ),
    (
        "io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1",
        "{\"type\":\"object\"}",
        "{\"type\":\"object\"}",
    ),
    ("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON", "{}", "{}"),
    ("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrArray", "{}", "{}"),
    ("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrBool", "{}", "{}"),
    (
        "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrStringArray",
        "{}",
        "{}",
    ),
    (
        "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta",
        "{\"type\":\"object\",\"properties\":{\"continue\":{\"type\":\"string\"},\
         \"remainingItemCount\":{\"type\":\"integer\",\"format\":\"int64\"},\
         \"resourceVersion\":{\"type\":\"string\"},\"selfLink\":{\"type\":\"string\"}}}",
        "{\"type\":\"object\",\"properties\":{\"continue\":{\"type\":\"string\"},\
         \"remainingItemCount\":{\"type\":\"integer\",\"format\":\"int64\"},\
         \"resourceVersion\":{\"type\":\"string\"},\"selfLink\":{\"type\":\"string\"}}}",
    ),
];

/// Returns `"name":schema` entries for the kinds in `group_versions`, the types they reference, and
/// everything in `custom`.
pub(super) fn build<'a>(
    group_versions: impl Iterator<Item = &'a str>,
    custom: &[CustomSchema],
    spec: OpenApiVersion,
) -> Vec<String> {
    let group_versions: Vec<&str> = group_versions.collect();
    let is_included =
        |resource: &Resource| group_versions.contains(&resource.api_version().as_str());
    let resources: Vec<Resource> = Resource::served().filter(is_included).collect();
    let mut pending: Vec<&'static Type> = resources.iter().map(|resource| resource.ty()).collect();
    if !custom.is_empty() {
        pending
            .extend(TypeId::CUSTOM.get().fields.iter().filter_map(|field| struct_type(field.ty)));
    }
    let mut seen = VecSet::new();
    let mut lines: Vec<String> = custom.iter().map(|custom| custom_schema(custom, spec)).collect();
    lines.extend(custom.iter().map(|(resource, _)| list(*resource, spec)));
    while let Some(ty) = pending.pop() {
        if !seen.insert(name(ty)) {
            continue;
        }
        pending.extend(ty.fields.iter().filter_map(|field| struct_type(field.ty)));
        lines.push(format!("\"{}\":{}", name(ty), schema(ty, &resources, spec)));
    }
    lines.extend(resources.iter().map(|resource| list(*resource, spec)));
    lines.extend(PRIMITIVES.iter().map(|(name, v2, v3)| {
        format!("\"{name}\":{}", if spec == OpenApiVersion::V2 { v2 } else { v3 })
    }));
    lines.shared_sort();
    lines.dedup();
    lines
}

/// Returns the `$ref` member for a type, without braces, so that callers can add siblings.
pub(super) fn reference(name: &str, spec: OpenApiVersion) -> String {
    match spec {
        OpenApiVersion::V2 => format!("\"$ref\":\"#/definitions/{name}\""),
        OpenApiVersion::V3 => format!("\"$ref\":\"#/components/schemas/{name}\""),
    }
}

/// Returns the schema name of a resource's kind.
pub(super) fn name_of(resource: Resource) -> String {
    if !resource.is_custom() {
        return name(resource.ty());
    }
    let info = resource.info();
    let group: Vec<&str> = info.group.rsplit('.').collect();
    format!("{}.{}.{}", group.join("."), info.version, info.kind)
}

/// Returns one group-version-kind: `{"group":"apps","kind":"Deployment","version":"v1"}`.
pub(super) fn kind(group: &str, version: &str, kind: &str) -> String {
    format!("{{\"group\":\"{group}\",\"kind\":\"{kind}\",\"version\":\"{version}\"}}")
}

fn name(ty: &Type) -> String {
    format!("{}.{}", ty.package, ty.name)
}

/// Returns the struct type that a field holds, directly or in a list or map.
fn struct_type(ty: Ty) -> Option<&'static Type> {
    match ty {
        Ty::Object(id) => Some(id.get()),
        Ty::List(item) | Ty::Map(item) => struct_type(*item),
        _ => None,
    }
}

fn schema(ty: &'static Type, resources: &[Resource], spec: OpenApiVersion) -> String {
    let mut out = "{\"type\":\"object\"".to_owned();
    let required: Value =
        ty.fields.iter().filter(|field| field.required).map(|field| field.name.into()).collect();
    if !required.is_empty() {
        out += &format!(",\"required\":{}", required.to_json());
    }
    let properties: Vec<String> = ty
        .fields
        .iter()
        .map(|field| format!("\"{}\":{}", field.name, property(field, spec)))
        .collect();
    if !properties.is_empty() {
        out += &format!(",\"properties\":{{{}}}", properties.join(","));
    }
    let kinds = resources.iter().filter(|resource| std::ptr::eq(resource.ty(), ty));
    let kinds: Vec<String> = kinds
        .map(|resource| {
            let info = resource.info();
            kind(info.group, info.version, info.kind)
        })
        .collect();
    if !kinds.is_empty() {
        out += &format!(",\"x-kubernetes-group-version-kind\":[{}]", kinds.join(","));
    }
    out + "}"
}

/// Returns a CRD's schema with the fields common to all objects added.
fn custom_schema((resource, schema): &CustomSchema, spec: OpenApiVersion) -> String {
    let mut schema = schema.clone();
    let is_free_form = spec == OpenApiVersion::V2 && is_true(&schema, PRESERVES_UNKNOWN);
    if is_free_form {
        schema = Value::map([("type", "object".into())]);
    } else if spec == OpenApiVersion::V2 {
        reduce_to_v2(&mut schema);
    }
    let common = TypeId::CUSTOM.get().fields.iter().filter(|_| !is_free_form);
    for field in common {
        let property = parse_json(&property(field, spec)).expect("generated JSON is valid");
        *schema.entry_path(&["properties", field.name]) = property;
    }
    let info = resource.info();
    let kind = parse_json(&kind(info.group, info.version, info.kind));
    let kinds = vec![kind.expect("generated JSON is valid")];
    *schema.entry("x-kubernetes-group-version-kind") = kinds.into();
    format!("\"{}\":{}", name_of(*resource), schema.to_json())
}

fn is_true(schema: &Value, key: &str) -> bool {
    schema.at(key).as_bool() == Some(true)
}

/// Removes what Swagger 2.0 cannot express, or what would make kubectl reject valid objects. Models
/// ToStructuralOpenAPIV2.
fn reduce_to_v2(schema: &mut Value) {
    let is_open = is_true(schema, "nullable") || is_true(schema, PRESERVES_UNKNOWN);
    let is_untyped =
        is_true(schema, "nullable") || matches!(schema.at("type").text(), "array" | "object");
    let properties = schema.at("properties").clone();
    schema.make_map().retain(|key, value| match key {
        "allOf" | "oneOf" | "anyOf" | "not" | "nullable" => false,
        "type" => !(is_open && is_untyped),
        "items" | "properties" if is_open => false,
        "properties" => {
            value.make_map().iter_mut().for_each(|(_, property)| reduce_to_v2(property));
            true
        }
        "items" | "additionalProperties" if value.as_map().is_some() => {
            reduce_to_v2(value);
            true
        }
        "required" => {
            value.make_list().retain(|name| !is_true(properties.at(name.text()), "nullable"));
            !value.is_empty()
        }
        _ => true,
    });
}

/// Returns the schema of a resource's list kind.
fn list(resource: Resource, spec: OpenApiVersion) -> String {
    let info = resource.info();
    let name = name_of(resource);
    let kinds = kind(info.group, info.version, &format!("{}List", info.kind));
    let item = reference(&name, spec);
    let metadata = reference(&format!("{META}.ListMeta"), spec);
    format!(
        "\"{name}List\":{{\"type\":\"object\",\"required\":[\"items\"],\"properties\":{{\
         \"apiVersion\":{{\"type\":\"string\"}},\"items\":{{\"type\":\"array\",\"items\":{{{item}}}}},\
         \"kind\":{{\"type\":\"string\"}},\"metadata\":{{{metadata}}}}},\
         \"x-kubernetes-group-version-kind\":[{kinds}]}}"
    )
}

/// Returns a field's schema, with its merge extensions.
fn property(field: &Field, spec: OpenApiVersion) -> String {
    let mut out = ty(field.ty, field.go_type, spec);
    if !field.values.is_empty() {
        let values: Value = field.values.iter().map(|value| Value::from(*value)).collect();
        out += &format!(",\"enum\":{}", values.to_json());
    }
    let merge = &field.merge;
    let is_list = matches!(field.ty, Ty::List(_));
    match &merge.list {
        ListType::Atomic if is_list && merge.patch_key.is_none() => {
            out += ",\"x-kubernetes-list-type\":\"atomic\"";
        }
        ListType::Atomic => {}
        ListType::Set => out += ",\"x-kubernetes-list-type\":\"set\"",
        ListType::Map(keys) => {
            let keys: Value = keys.iter().map(|key| Value::from(*key)).collect();
            out += &format!(
                ",\"x-kubernetes-list-map-keys\":{},\"x-kubernetes-list-type\":\"map\"",
                keys.to_json()
            );
        }
    }
    if merge.atomic_map {
        out += ",\"x-kubernetes-map-type\":\"atomic\"";
    }
    if let Some(key) = merge.patch_key.filter(|key| !key.is_empty()) {
        out += &format!(",\"x-kubernetes-patch-merge-key\":\"{key}\"");
    }
    match (merge.patch_key.is_some(), merge.retain_keys) {
        (true, true) => out += ",\"x-kubernetes-patch-strategy\":\"merge,retainKeys\"",
        (true, false) => out += ",\"x-kubernetes-patch-strategy\":\"merge\"",
        (false, true) => out += ",\"x-kubernetes-patch-strategy\":\"retainKeys\"",
        (false, false) => {}
    }
    format!("{{{out}}}")
}

/// Returns a type's schema without the braces. `go_type` is the Go name of a non-primitive type.
fn ty(build: Ty, go_type: Option<&str>, spec: OpenApiVersion) -> String {
    let named = |name: &str| match spec {
        OpenApiVersion::V2 => reference(name, spec),
        // In v3, siblings of `$ref` are ignored unless it is wrapped in `allOf`.
        OpenApiVersion::V3 => format!("\"allOf\":[{{{}}}]", reference(name, spec)),
    };
    let scalar = |name: &str, format: &str| match format {
        "" => format!("\"type\":\"{name}\""),
        format => format!("\"type\":\"{name}\",\"format\":\"{format}\""),
    };
    match build {
        Ty::Bool => scalar("boolean", ""),
        Ty::Int32 => scalar("integer", "int32"),
        Ty::Int64 => scalar("integer", "int64"),
        Ty::Double => scalar("number", "double"),
        Ty::Text => scalar("string", ""),
        Ty::Bytes => scalar("string", "byte"),
        Ty::Quantity => named(PRIMITIVES[0].0),
        Ty::IntOrString => named(PRIMITIVES[1].0),
        Ty::Time => named(PRIMITIVES[2].0),
        Ty::MicroTime => named(PRIMITIVES[3].0),
        Ty::Any => {
            let name = go_type.and_then(|name| name.rsplit('.').next());
            let has_name = |known: &str| known.rsplit('.').next() == name;
            named(PRIMITIVES.iter().find(|(known, ..)| has_name(known)).unwrap_or(&PRIMITIVES[4]).0)
        }
        Ty::Object(id) => named(&name(id.get())),
        Ty::List(item) => {
            format!("\"type\":\"array\",\"items\":{{{}}}", ty(*item, go_type, spec))
        }
        Ty::Map(item) => {
            format!("\"type\":\"object\",\"additionalProperties\":{{{}}}", ty(*item, go_type, spec))
        }
    }
}
