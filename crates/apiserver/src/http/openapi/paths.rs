//! OpenAPI paths and operations.
//!
//! Models the parts of apiserver/pkg/endpoints/installer.go that clients use: each path's
//! operations, kinds and parameters. kubectl detects server-side field validation from these.

use super::schemas::{self, OpenApiVersion, reference};
use orrery_api::Resource;
use orrery_api::discovery::Entry;

/// Each verb with its HTTP method, its `x-kubernetes-action`, and whether it targets a named
/// object.
const VERBS: [(&str, &str, &str, bool); 7] = [
    ("get", "get", "get", true),
    ("list", "get", "list", false),
    ("create", "post", "post", false),
    ("update", "put", "put", true),
    ("patch", "patch", "patch", true),
    ("delete", "delete", "delete", true),
    ("deletecollection", "delete", "deletecollection", false),
];

/// Returns the collection and object path items of each entry.
pub(super) fn build(entries: &[(Entry, Option<Resource>)], spec: OpenApiVersion) -> Vec<String> {
    let both = |served| [false, true].map(|named| path(served, named, spec));
    entries.iter().flat_map(both).collect()
}

fn path(served: &(Entry, Option<Resource>), named: bool, spec: OpenApiVersion) -> String {
    let (entry, _) = served;
    let root = if entry.group.is_empty() { "/api" } else { "/apis" };
    let mut path = format!("{root}/{}", entry.group_version());
    let mut parameters: Vec<String> = Vec::new();
    let mut add_path_parameter = |name: &str| {
        let ty = ty("string", spec);
        parameters.push(format!("{{\"name\":\"{name}\",\"in\":\"path\",\"required\":true,{ty}}}"));
    };
    if named {
        add_path_parameter("name");
    }
    if entry.namespaced {
        path += "/namespaces/{namespace}";
        add_path_parameter("namespace");
    }
    path += &format!("/{}", entry.plural);
    if named {
        path += "/{name}";
    }
    let verbs = VERBS
        .iter()
        .filter(|(verb, .., is_named)| *is_named == named && entry.verbs.contains(verb));
    let mut members: Vec<String> = verbs.map(|verb| operation(served, verb, spec)).collect();
    members.push(format!("\"parameters\":[{}]", parameters.join(",")));
    format!("\"{path}\":{{{}}}", members.join(","))
}

fn operation(
    (entry, resource): &(Entry, Option<Resource>),
    (verb, method, action, is_named): &(&str, &str, &str, bool),
    spec: OpenApiVersion,
) -> String {
    let names: &[&str] = match *verb {
        "create" | "update" => &["dryRun", "fieldManager", "fieldValidation"],
        "patch" => &["dryRun", "fieldManager", "fieldValidation", "force"],
        "delete" => &["dryRun", "gracePeriodSeconds", "propagationPolicy"],
        "list" => &[
            "allowWatchBookmarks",
            "continue",
            "fieldSelector",
            "labelSelector",
            "limit",
            "resourceVersion",
            "resourceVersionMatch",
            "sendInitialEvents",
            "timeoutSeconds",
            "watch",
        ],
        _ => &[],
    };
    let parameter = |name: &&str| {
        let kind = match *name {
            "allowWatchBookmarks" | "force" | "sendInitialEvents" | "watch" => "boolean",
            "gracePeriodSeconds" | "limit" | "timeoutSeconds" => "integer",
            _ => "string",
        };
        format!("{{\"name\":\"{name}\",\"in\":\"query\",{}}}", ty(kind, spec))
    };
    let parameters: Vec<String> = names.iter().map(parameter).collect();
    let response_type = match (resource, *verb, *is_named) {
        (Some(resource), "list", _) => format!("{}List", schemas::name_of(*resource)),
        (Some(resource), "get" | "create" | "update" | "patch", _) => schemas::name_of(*resource),
        _ => String::new(),
    };
    let content = match (response_type.as_str(), spec) {
        ("", _) => String::new(),
        (name, OpenApiVersion::V2) => format!(",\"schema\":{{{}}}", reference(name, spec)),
        (name, OpenApiVersion::V3) => format!(
            ",\"content\":{{\"application/json\":{{\"schema\":{{{}}}}}}}",
            reference(name, spec)
        ),
    };
    let group = entry.group.split('.').next().unwrap_or_default();
    format!(
        "\"{method}\":{{\"operationId\":\"{verb}{group}{}{}\",\"parameters\":[{}],\"responses\":\
         {{\"200\":{{\"description\":\"OK\"{content}}}}},\"x-kubernetes-action\":\"{action}\",\
         \"x-kubernetes-group-version-kind\":{}}}",
        entry.version,
        entry.kind,
        parameters.join(","),
        schemas::kind(entry.group, entry.version, entry.kind)
    )
}

/// Returns a parameter's type, which v3 nests in a `schema`.
fn ty(kind: &str, spec: OpenApiVersion) -> String {
    match spec {
        OpenApiVersion::V2 => format!("\"type\":\"{kind}\",\"uniqueItems\":true"),
        OpenApiVersion::V3 => format!("\"schema\":{{\"type\":\"{kind}\",\"uniqueItems\":true}}"),
    }
}
