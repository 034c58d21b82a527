//! OpenAPI paths and operations.
//!
//! Models the parts of apiserver/pkg/endpoints/installer.go that clients use: each path's
//! operations, kinds and parameters. kubectl detects server-side field validation from these.

use super::schemas::{self, Dialect, reference};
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
pub fn of(entries: &[(Entry, Option<Resource>)], dialect: Dialect) -> Vec<String> {
    let both = |served| [false, true].map(|named| path(served, named, dialect));
    entries.iter().flat_map(both).collect()
}

fn path(served: &(Entry, Option<Resource>), named: bool, dialect: Dialect) -> String {
    let (entry, _) = served;
    let root = if entry.group.is_empty() { "/api" } else { "/apis" };
    let mut path = format!("{root}/{}", entry.group_version());
    let mut parameters: Vec<String> = Vec::new();
    let mut place = |name: &str| {
        let ty = ty("string", dialect);
        parameters.push(format!("{{\"name\":\"{name}\",\"in\":\"path\",\"required\":true,{ty}}}"));
    };
    if named {
        place("name");
    }
    if entry.namespaced {
        path += "/namespaces/{namespace}";
        place("namespace");
    }
    path += &format!("/{}", entry.plural);
    if named {
        path += "/{name}";
    }
    let verbs = VERBS.iter().filter(|(verb, .., one)| *one == named && entry.verbs.contains(verb));
    let mut members: Vec<String> = verbs.map(|verb| operation(served, verb, dialect)).collect();
    members.push(format!("\"parameters\":[{}]", parameters.join(",")));
    format!("\"{path}\":{{{}}}", members.join(","))
}

fn operation(
    (entry, resource): &(Entry, Option<Resource>),
    (verb, method, action, one): &(&str, &str, &str, bool),
    dialect: Dialect,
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
        format!("{{\"name\":\"{name}\",\"in\":\"query\",{}}}", ty(kind, dialect))
    };
    let parameters: Vec<String> = names.iter().map(parameter).collect();
    let answered = match (resource, *verb, *one) {
        (Some(resource), "list", _) => format!("{}List", schemas::name_of(*resource)),
        (Some(resource), "get" | "create" | "update" | "patch", _) => schemas::name_of(*resource),
        _ => String::new(),
    };
    let shown = match (answered.as_str(), dialect) {
        ("", _) => String::new(),
        (name, Dialect::Second) => format!(",\"schema\":{{{}}}", reference(name, dialect)),
        (name, Dialect::Third) => format!(
            ",\"content\":{{\"application/json\":{{\"schema\":{{{}}}}}}}",
            reference(name, dialect)
        ),
    };
    let group = entry.group.split('.').next().unwrap_or_default();
    format!(
        "\"{method}\":{{\"operationId\":\"{verb}{group}{}{}\",\"parameters\":[{}],\"responses\":\
         {{\"200\":{{\"description\":\"OK\"{shown}}}}},\"x-kubernetes-action\":\"{action}\",\
         \"x-kubernetes-group-version-kind\":{}}}",
        entry.version,
        entry.kind,
        parameters.join(","),
        schemas::kind(entry.group, entry.version, entry.kind)
    )
}

/// Returns a parameter's type, which v3 nests in a `schema`.
fn ty(kind: &str, dialect: Dialect) -> String {
    match dialect {
        Dialect::Second => format!("\"type\":\"{kind}\",\"uniqueItems\":true"),
        Dialect::Third => format!("\"schema\":{{\"type\":\"{kind}\",\"uniqueItems\":true}}"),
    }
}
