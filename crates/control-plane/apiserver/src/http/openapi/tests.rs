//! The OpenAPI documents are valid and complete, with and without custom resources.

use super::*;
use orrery_api::{Fields, List, Resource, Str};
use orrery_sim::VecSet;

fn tabs(schema: &str) -> [CustomSchema; 1] {
    let served = Served {
        resource: Resource::custom(("example.com", "v1"), ("Tab", "tabs"), true),
        singular: "tab".into(),
        short_names: List::default(),
        categories: List::default(),
        subresources: ["status", "scale"].into_iter().map(Str::new_static).collect(),
        list_kind: "TabRow".into(),
    };
    [(served, parse_json(schema).unwrap())]
}

fn members(value: &Value) -> impl Iterator<Item = (&Str, &Value)> {
    value.as_map().into_iter().flat_map(Fields::iter)
}

/// Returns what a reference such as `#/definitions/NAME` points to.
fn resolve<'a>(document: &'a Value, reference: &str) -> &'a Value {
    document.at_path(&reference.split('/').skip(1).collect::<Vec<_>>())
}

/// Checks that references resolve, IDs are unique, and paths declare the parameters in them.
fn assert_valid(text: &str) {
    let document = parse_json(text).unwrap();
    for part in text.split("\"$ref\":\"").skip(1) {
        let reference = part.split('"').next().unwrap();
        assert!(resolve(&document, reference).as_map().is_some(), "{reference}");
    }
    let mut ids = VecSet::new();
    for (path, item) in members(document.at("paths")) {
        for (_, operation) in members(item).filter(|(key, _)| key.as_str() != "parameters") {
            let id = operation.at("operationId").text();
            assert!(ids.insert(id), "{id}");
        }
        let mut declared = 0;
        for parameter in item.at("parameters").items() {
            let shared = parameter.at("$ref").as_str().map(|it| resolve(&document, it));
            let parameter = shared.unwrap_or(parameter);
            if parameter.at("in").text() == "path" {
                assert!(path.contains(&format!("{{{}}}", parameter.at("name").text())), "{path}");
                declared += 1;
            }
        }
        assert_eq!(path.matches('{').count(), declared, "{path}");
    }
}

#[test]
fn every_document_is_valid() {
    let custom = tabs(r#"{"type":"object"}"#);
    assert_valid(&v2(&custom));
    let listed = parse_json(&index(&custom)).unwrap();
    for (path, _) in members(listed.at("paths")) {
        assert_valid(&v3(path, &custom).unwrap());
    }
    assert!(v3("apis/nope/v1", &custom).is_none());
}

#[test]
fn v2_has_every_path_and_definition() {
    let document = parse_json(&v2(&[])).unwrap();
    let count = |key: &str| members(document.at(key)).count();
    assert_eq!([count("paths"), count("definitions"), count("parameters")], [408, 584, 47]);
    let log = document.at_path(&["paths", "/api/v1/namespaces/{namespace}/pods/{name}/log"]);
    assert_eq!(log.at_path(&["get", "operationId"]).text(), "readCoreV1NamespacedPodLog");
    assert_eq!(log.at("parameters").items()[1].at("$ref").text(), "#/parameters/follow-9OIXh_2R");
    let pod = document.at_path(&["definitions", "io.k8s.api.core.v1.Pod"]);
    assert!(pod.at("description").text().starts_with("Pod is a collection of containers"));
}

#[test]
fn v3_matches_the_field_table() {
    let document = parse_json(&v3("apis/apps/v1", &[]).unwrap()).unwrap();
    let schemas = document.at_path(&["components", "schemas"]);
    let field = |ty: &str, field: &str| schemas.at(ty).at("properties").at(field).clone();
    let replicas = field("io.k8s.api.apps.v1.DeploymentSpec", "replicas");
    assert_eq!(replicas.at("format").text(), "int32");
    assert!(replicas.at("description").text().starts_with("Number of desired pods."));
    let containers = field("io.k8s.api.core.v1.PodSpec", "containers");
    assert_eq!(containers.at("x-kubernetes-patch-merge-key").text(), "name");
    assert_eq!(containers.at("x-kubernetes-list-map-keys").to_json(), r#"["name"]"#);
    let kinds = schemas.at("io.k8s.api.apps.v1.Deployment").at("x-kubernetes-group-version-kind");
    assert_eq!(kinds.to_json(), r#"[{"group":"apps","kind":"Deployment","version":"v1"}]"#);
}

#[test]
fn custom_resources_are_published() {
    let custom = tabs(r#"{"type":"object","properties":{"spec":{"type":"string"}}}"#);
    assert!(index(&custom).contains(r#""apis/example.com/v1":{"serverRelativeURL""#));
    assert_ne!(index(&custom), index(&tabs(r#"{"type":"object"}"#)));
    assert!(!index(&[]).contains("example.com"));
    let document = parse_json(&v3("apis/example.com/v1", &custom).unwrap()).unwrap();
    let schemas = document.at_path(&["components", "schemas"]);
    let tab = schemas.at("com.example.v1.Tab");
    assert_eq!(tab.at_path(&["properties", "spec", "type"]).text(), "string");
    assert!(!tab.at_path(&["properties", "metadata", "allOf"]).is_null());
    let list = schemas.at("com.example.v1.TabRow");
    assert_eq!(list.at("description").text(), "TabRow is a list of Tab");
    assert_eq!(members(document.at("paths")).count(), 5);
    let path = "/apis/example.com/v1/namespaces/{namespace}/tabs/{name}/scale";
    let get = document.at_path(&["paths", path, "get"]);
    assert_eq!(get.at("operationId").text(), "readExampleComV1NamespacedTabScale");
    assert_eq!(get.at("tags").to_json(), r#"["exampleCom_v1"]"#);
    assert_eq!(get.at_path(&["x-kubernetes-group-version-kind", "kind"]).text(), "Tab");
}

#[test]
fn v2_omits_what_swagger_cannot_express() {
    let schema = r#"{"type":"object","properties":{"spec":{"type":"object","oneOf":[{}],
        "required":["a","b"],"properties":{"a":{"type":"string","nullable":true},
        "b":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}}}"#;
    let document = parse_json(&v2(&tabs(schema))).unwrap();
    let spec = document.at_path(&["definitions", "com.example.v1.Tab", "properties", "spec"]);
    let expected = r#"{"type":"object","required":["b"],
        "properties":{"a":{},"b":{"x-kubernetes-preserve-unknown-fields":true}}}"#;
    assert_eq!(*spec, parse_json(expected).unwrap());
    let path = "/apis/example.com/v1/namespaces/{namespace}/tabs";
    assert!(!document.at_path(&["paths", path]).is_null());
}
