//! OpenAPI schemas of custom resources.
//!
//! Models apiextensions-apiserver/pkg/controller/openapi/builder.

use super::schemas::{KINDS, built_in, kind, reference, typed};
use super::{CustomSchema, OpenApiVersion};
use orrery_api::{Served, Value};

const PRESERVES_UNKNOWN: &str = "x-kubernetes-preserve-unknown-fields";
const CONVENTIONS: &str =
    "https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md";

/// Returns the name of the definition of `kind`, in the group and version of `served`.
pub(super) fn name(served: &Served, kind: &str) -> String {
    let info = served.resource.info();
    let group: Vec<&str> = info.group.rsplit('.').collect();
    format!("{}.{}.{kind}", group.join("."), info.version)
}

/// Returns the definitions of each resource's kind and list kind, with their names.
pub(super) fn definitions(custom: &[CustomSchema], spec: OpenApiVersion) -> Vec<(String, Value)> {
    // What all objects and all lists have in common is taken from those of pods.
    let pod = built_in("io.k8s.api.core.v1.Pod", spec).unwrap_or_default();
    let pod_list = built_in("io.k8s.api.core.v1.PodList", spec).unwrap_or_default();
    let mut all = Vec::new();
    for (served, schema) in custom {
        let info = served.resource.info();
        let object = of_object(schema, &pod, spec);
        let list = of_list(served, &pod_list, spec);
        for (declared, mut schema) in [(info.kind, object), (served.list_kind.as_str(), list)] {
            *schema.entry(KINDS) = vec![kind(info.group, info.version, declared)].into();
            all.push((name(served, declared), schema));
        }
    }
    all
}

/// Returns a CRD's schema with the fields common to all objects added.
fn of_object(schema: &Value, pod: &Value, spec: OpenApiVersion) -> Value {
    let mut schema = schema.clone();
    if spec == OpenApiVersion::V2 {
        if is_true(&schema, PRESERVES_UNKNOWN) {
            return typed("object");
        }
        reduce_to_v2(&mut schema);
    }
    for field in ["apiVersion", "kind", "metadata"] {
        let path = ["properties", field];
        *schema.entry_path(&path) = pod.at_path(&path).clone();
    }
    schema
}

fn of_list(served: &Served, pod_list: &Value, spec: OpenApiVersion) -> Value {
    let info = served.resource.info();
    let description = format!("{} is a list of {}", served.list_kind, info.kind);
    let mut schema = pod_list.clone();
    *schema.entry("description") = description.into();
    let items = schema.entry_path(&["properties", "items"]);
    let description = format!("List of {}. More info: {CONVENTIONS}", info.plural);
    *items.entry("description") = description.into();
    *items.entry("items") = reference(&name(served, info.kind), spec);
    schema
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
