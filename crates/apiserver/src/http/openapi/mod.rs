//! OpenAPI v2 and v3 documents, generated from the field table and CRD schemas.
//!
//! Models kube-openapi, v2 and v3, and the publishing of apiextensions-apiserver. Field
//! descriptions are not part of the simulation; real clients get them from `orrery serve`. The
//! built-in documents never change, so they are generated on first use and cached.

mod paths;
mod schemas;

use std::sync::LazyLock;

use super::discovery;
use orrery_api::discovery::Entry;
use orrery_api::{Resource, Value, discovery as served};
use orrery_sim::{SharedSort, VecMap};
use schemas::OpenApiVersion;

/// A custom resource with its schema.
pub(super) type CustomSchema = (Resource, Value);

/// The built-in v3 documents, by path: `api/v1`, `apis/apps/v1`.
static V3_DOCUMENTS: LazyLock<VecMap<String, String>> = LazyLock::new(|| {
    discovery::group_versions()
        .into_iter()
        .map(|version| (path(&version), build_v3(&version, &[])))
        .collect()
});

/// The built-in paths and definitions of `/openapi/v2`.
static V2_MEMBERS: LazyLock<(String, Vec<String>)> = LazyLock::new(|| {
    let versions = discovery::group_versions();
    let paths: Vec<String> = versions
        .iter()
        .flat_map(|version| paths::build(&entries(version), OpenApiVersion::V2))
        .collect();
    (paths.join(","), schemas::build(versions.iter().map(String::as_str), &[], OpenApiVersion::V2))
});

const INFO: &str = "\"info\":{\"title\":\"Kubernetes\",\"version\":\"v1.36.2\"}";

/// Returns the v2 document, which covers all groups.
pub(super) fn v2(custom: &[CustomSchema]) -> String {
    let entries: Vec<_> = custom.iter().map(|(it, _)| (Entry::of(*it), Some(*it))).collect();
    let mut paths = paths::build(&entries, OpenApiVersion::V2);
    paths.insert(0, V2_MEMBERS.0.clone());
    let mut definitions = schemas::build([].into_iter(), custom, OpenApiVersion::V2);
    definitions.extend_from_slice(&V2_MEMBERS.1);
    definitions.shared_sort();
    definitions.dedup();
    format!(
        "{{\"swagger\":\"2.0\",{INFO},\"paths\":{{{}}},\"definitions\":{{{}}}}}",
        paths.join(","),
        definitions.join(",")
    )
}

/// Returns the `/openapi/v3` index of documents.
pub(super) fn index(custom: &[CustomSchema]) -> String {
    let mut custom_documents = VecMap::new();
    for (resource, _) in custom {
        let version = resource.api_version();
        custom_documents.entry(path(&version)).or_insert_with(|| build_v3(&version, custom));
    }
    let mut all: Vec<(&String, &String)> = V3_DOCUMENTS.iter().chain(&custom_documents).collect();
    all.shared_sort();
    let line = |(path, document): (&String, &String)| {
        let hash = discovery::hash(document);
        format!("\"{path}\":{{\"serverRelativeURL\":\"/openapi/v3/{path}?hash={hash}\"}}")
    };
    let lines: Vec<String> = all.into_iter().map(line).collect();
    format!("{{\"paths\":{{{}}}}}", lines.join(","))
}

/// Returns the v3 document of a group version by its path, such as `apis/apps/v1`.
pub(super) fn v3(path: &str, custom: &[CustomSchema]) -> Option<String> {
    if let Some(document) = V3_DOCUMENTS.get(path) {
        return Some(document.clone());
    }
    let (resource, _) =
        custom.iter().find(|(candidate, _)| self::path(&candidate.api_version()) == path)?;
    Some(build_v3(&resource.api_version(), custom))
}

fn path(group_version: &str) -> String {
    match group_version {
        "v1" => "api/v1".to_owned(),
        version => format!("apis/{version}"),
    }
}

/// Returns the built-in entries of a group version, each with its resource if it is stored.
fn entries(group_version: &str) -> Vec<(Entry, Option<Resource>)> {
    let all = served::all().into_iter().filter(|entry| entry.group_version() == group_version);
    let stored = |entry: &Entry| Resource::of_kind(group_version, entry.kind);
    all.map(|entry| (entry.clone(), stored(&entry))).collect()
}

fn build_v3(group_version: &str, custom: &[CustomSchema]) -> String {
    let matching = custom.iter().filter(|(resource, _)| resource.api_version() == group_version);
    let matching: Vec<CustomSchema> = matching.cloned().collect();
    let mut entries = entries(group_version);
    entries.extend(matching.iter().map(|(resource, _)| (Entry::of(*resource), Some(*resource))));
    let paths = paths::build(&entries, OpenApiVersion::V3);
    let schemas = schemas::build([group_version].into_iter(), &matching, OpenApiVersion::V3);
    format!(
        "{{\"openapi\":\"3.0.0\",{INFO},\"paths\":{{{}}},\"components\":{{\"schemas\":{{{}}}}}}}",
        paths.join(","),
        schemas.join(",")
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest::parse_json;

    #[test]
    fn documents_match_the_field_table() {
        let document = parse_json(&v3("apis/apps/v1", &[]).unwrap()).unwrap();
        let schemas = document.at_path(&["components", "schemas"]);
        let field = |ty: &str, field: &str| schemas.at(ty).at("properties").at(field).clone();
        let replicas = field("io.k8s.api.apps.v1.DeploymentSpec", "replicas");
        assert_eq!(replicas.to_json(), r#"{"format":"int32","type":"integer"}"#);
        let containers = field("io.k8s.api.core.v1.PodSpec", "containers");
        assert_eq!(containers.at("x-kubernetes-patch-merge-key").text(), "name");
        assert_eq!(containers.at("x-kubernetes-list-map-keys").to_json(), r#"["name"]"#);
        let kind = schemas.at("io.k8s.api.apps.v1.Deployment");
        let kinds = kind.at("x-kubernetes-group-version-kind").to_json();
        assert_eq!(kinds, r#"[{"group":"apps","kind":"Deployment","version":"v1"}]"#);
        let v2_document = parse_json(&v2(&[])).unwrap();
        assert!(v2_document.at("definitions").as_map().unwrap().len() > 500);
        assert!(v3("apis/nope/v1", &[]).is_none());
    }

    #[test]
    fn every_reference_resolves() {
        for (path, text) in V3_DOCUMENTS.iter() {
            let document = parse_json(text).unwrap();
            let schemas = document.at_path(&["components", "schemas"]).as_map().unwrap();
            for part in text.split("\"#/components/schemas/").skip(1) {
                let name = part.split('"').next().unwrap();
                assert!(schemas.contains_key(name), "{path}: {name}");
            }
        }
    }
    #[test]
    fn custom_resources_are_published() {
        let resource = Resource::custom(("example.com", "v1"), ("Tab", "tabs"), true);
        let schema = r#"{"type":"object","properties":{"spec":{"type":"string"}}}"#;
        let custom = [(resource, parse_json(schema).unwrap())];
        assert!(index(&custom).contains(r#""apis/example.com/v1":{"serverRelativeURL""#));
        assert!(!index(&[]).contains("example.com"));
        let document = parse_json(&v3("apis/example.com/v1", &custom).unwrap()).unwrap();
        let schemas = document.at_path(&["components", "schemas"]);
        let tab = schemas.at("com.example.v1.Tab");
        assert_eq!(tab.at_path(&["properties", "spec", "type"]).text(), "string");
        assert!(!tab.at_path(&["properties", "metadata", "allOf"]).is_null());
        assert!(!schemas.at("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta").is_null());
        let path = "/apis/example.com/v1/namespaces/{namespace}/tabs/{name}";
        let kind = document.at("paths").at(path).at("get").at("x-kubernetes-group-version-kind");
        assert_eq!(kind.at("kind").text(), "Tab");
    }

    #[test]
    fn v2_omits_what_swagger_cannot_express() {
        let resource = Resource::custom(("example.com", "v1"), ("Tab", "tabs"), true);
        let schema = r#"{"type":"object","properties":{"spec":{"type":"object","oneOf":[{}],
            "required":["a","b"],"properties":{"a":{"type":"string","nullable":true},
            "b":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}}}"#;
        let document = parse_json(&v2(&[(resource, parse_json(schema).unwrap())])).unwrap();
        let spec = document.at_path(&["definitions", "com.example.v1.Tab", "properties", "spec"]);
        let expected = r#"{"type":"object","required":["b"],
            "properties":{"a":{},"b":{"x-kubernetes-preserve-unknown-fields":true}}}"#;
        assert_eq!(*spec, parse_json(expected).unwrap());
        let path = "/apis/example.com/v1/namespaces/{namespace}/tabs";
        assert!(!document.at_path(&["paths", path]).is_null());
    }
}
