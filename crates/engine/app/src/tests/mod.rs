//! Tests on plain manifests. The expectations are model-labelled.

mod calls;
mod graph;

use orrery_api::{Object, Resource, Value};
use orrery_images::profile::Profiles;
use orrery_testkit::{documents, resource_of};

use crate::{Graph, Manifests, Sources};

fn load(mut value: Value) -> Object {
    if value.at("metadata").at("namespace").is_null() {
        *value.entry_path(&["metadata", "namespace"]) = "shop".into();
    }
    let resource = resource_of(&value).unwrap_or_else(|| {
        let api = value.at("apiVersion").text().split_once('/').unwrap();
        let kind = value.at("kind").text();
        Resource::custom(api, (kind, &format!("{}s", kind.to_lowercase())), true)
    });
    Object::load(resource, &value)
}

fn manifests(objects: &[String]) -> Manifests {
    documents(&objects.join("\n---\n")).into_iter().map(load).collect()
}

fn graph_of(objects: &[String]) -> Graph {
    let objects = &manifests(objects);
    Graph::of(&Sources { objects, profiles: &Profiles::default(), assumes_calls: true }, &|_| true)
}

/// Returns a manifest. `meta` is the name, and any further fields of the metadata.
fn object(kind: &str, meta: &str, body: &str) -> String {
    let built_in = Resource::all().find(|it| it.info().kind == kind);
    let version = built_in.map_or("gateway.networking.k8s.io/v1".into(), Resource::api_version);
    format!("{{apiVersion: {version}, kind: {kind}, metadata: {{name: {meta}}}, {body}}}")
}

fn service(name: &str, port: u16) -> String {
    object(
        "Service",
        name,
        &format!("spec: {{selector: {{app: {name}}}, ports: [{{port: {port}}}]}}"),
    )
}
