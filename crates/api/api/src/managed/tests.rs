//! Tests of field ownership after updates and applies. All expectations were observed on a real API
//! server.

use super::element::Element;
use super::shape::{ATOMIC, Shape};
use super::*;
use crate::schema::named;
use crate::testkit::document;
use crate::{Fields, Resource};

fn config_maps() -> Versions<'static> {
    Versions::new(Resource::CONFIGMAPS, None)
}

fn config(data: &[(&str, &str)]) -> Value {
    let data: Fields =
        data.iter().map(|(key, value)| (Str::from(*key), Value::from(*value))).collect();
    Value::map([("apiVersion", Value::from("v1")), ("data", data.into())])
}

fn manager(name: &str, applies: bool) -> Manager {
    Manager { name: name.into(), applies, subresource: "" }
}

fn apply(
    managers: &Managers,
    name: &str,
    live: &Value,
    config: &Value,
    force: bool,
) -> Result<Applied, Str> {
    let apply = Apply { config, force, last_applied: None };
    let applied = managers.apply(config_maps(), &manager(name, true), live, apply, Time::default());
    applied.map_err(|status| status.message)
}

#[track_caller]
fn check(managers: &Managers, expected: &[(&str, &str)]) {
    let list = managers.to_value();
    let found: Vec<(String, String)> = list
        .items()
        .iter()
        .map(|entry| (entry.at("manager").text().into(), entry.at("fieldsV1").to_json()))
        .collect();
    let found: Vec<(&str, &str)> = found.iter().map(|(a, b)| (a.as_str(), b.as_str())).collect();
    assert_eq!(found, expected);
    assert_eq!(Managers::load(&list).map(|managers| managers.to_value()), Some(list));
}

#[test]
fn appliers_conflict_share_and_release_fields() {
    let first = config(&[("color", "blue"), ("size", "1")]);
    let one = apply(&Managers::default(), "a", &config(&[]), &first, false).unwrap();
    check(&one.managers, &[("a", r#"{"f:data":{"f:color":{},"f:size":{}}}"#)]);
    let other = config(&[("color", "red"), ("shape", "round")]);
    assert_eq!(
        apply(&one.managers, "b", &one.object, &other, false).unwrap_err(),
        "Apply failed with 1 conflict: conflict with \"a\": .data.color"
    );
    let two = apply(&one.managers, "b", &one.object, &other, true).unwrap();
    assert_eq!(two.object, config(&[("color", "red"), ("shape", "round"), ("size", "1")]));
    check(
        &two.managers,
        &[("a", r#"{"f:data":{"f:size":{}}}"#), ("b", r#"{"f:data":{"f:color":{},"f:shape":{}}}"#)],
    );
    let less = apply(&two.managers, "b", &two.object, &config(&[("size", "1")]), false).unwrap();
    assert_eq!(less.object, config(&[("size", "1")]));
    check(
        &less.managers,
        &[("a", r#"{"f:data":{"f:size":{}}}"#), ("b", r#"{"f:data":{"f:size":{}}}"#)],
    );
}

#[test]
fn updates_take_ownership() {
    let old = config(&[("a", "1"), ("b", "2")]);
    let mut managers =
        apply(&Managers::default(), "x", &config(&[]), &old, false).unwrap().managers;
    let new = config(&[("a", "9"), ("c", "3")]);
    managers.update(config_maps(), &manager("y", false), (&old, &new), Time::default());
    check(&managers, &[("y", r#"{"f:data":{"f:a":{},"f:c":{}}}"#)]);
    let both = config(&[("a", "1"), ("c", "1")]);
    assert_eq!(
        apply(&managers, "x", &new, &both, false).unwrap_err(),
        "Apply failed with 2 conflicts: conflicts with \"y\" using v1:\n- .data.a\n- .data.c"
    );
}

#[test]
fn scaling_takes_ownership_of_replicas() {
    let versions = Versions::new(Resource::DEPLOYMENTS, None);
    let scaler = |name: &str, applies| Manager { subresource: "scale", ..manager(name, applies) };
    let path = &["spec", "replicas"][..];
    let scaled = |managers: &Managers, manager: &Manager, sets_replicas, force| {
        managers.scaled(versions, manager, (path, sets_replicas), true, force)
    };
    const REPLICAS: &str = r#"{"f:spec":{"f:replicas":{}}}"#;
    let one = scaled(&Managers::default(), &scaler("a", false), true, true).unwrap();
    check(&one, &[("a", REPLICAS)]);
    assert_eq!(
        scaled(&one, &scaler("b", true), true, false).unwrap_err().message,
        "Apply failed with 1 conflict: conflict with \"a\" with subresource \"scale\" using apps/v1: \
         .spec.replicas"
    );
    check(&scaled(&one, &scaler("b", true), true, true).unwrap(), &[("b", REPLICAS)]);
    // A Scale omits `replicas` when it is zero.
    check(&scaled(&one, &scaler("b", false), false, true).unwrap(), &[]);
}

#[test]
fn oldest_updaters_are_merged() {
    let mut managers = Managers::default();
    let mut data = Vec::new();
    let names: Vec<String> = (0..12).map(|n| format!("m{n:02}")).collect();
    for name in &names {
        let old = config(&data);
        data.push((name, "1"));
        managers.update(
            config_maps(),
            &manager(name, false),
            (&old, &config(&data)),
            Time::default(),
        );
    }
    let list = managers.to_value();
    let found: Vec<&str> = list.items().iter().map(|entry| entry.at("manager").text()).collect();
    let expected: Vec<&str> =
        std::iter::once("ancient-changes").chain(names[3..].iter().map(String::as_str)).collect();
    assert_eq!(found, expected);
    let ancient = r#"{"f:data":{"f:m00":{},"f:m01":{},"f:m02":{}}}"#;
    assert_eq!(list.items()[0].at("fieldsV1").to_json(), ancient);
}

#[test]
fn malformed_managed_fields_are_rejected() {
    let load = |text: &str| Managers::load(&document(text)).map(|managers| managers.0.len());
    const GOOD: &str = "operation: Update, apiVersion: v1, fieldsType: FieldsV1";
    assert_eq!(load(&format!("[{{{GOOD}, fieldsV1: {{'f:a': {{}}}}}}, {{{GOOD}}}]")), Some(1));
    assert_eq!(load(&format!("[{{{GOOD}, fieldsV1: {{'f:a': {{}}, 'z:b': 1}}}}]")), Some(1));
    assert_eq!(load(&format!("[{{{GOOD}, fieldsV1: {{a: {{}}}}}}]")), None);
    assert_eq!(load(&format!("[{{{GOOD}, fieldsV1: {{'f:a': 1}}}}]")), None);
    assert_eq!(load("[{operation: Update, apiVersion: v1}]"), None);
    assert_eq!(load("[{operation: Nope, apiVersion: v1, fieldsType: FieldsV1}]"), None);
}

/// Returns a pod with the given container.
fn pod(container: &str) -> Value {
    document(&format!("{{apiVersion: v1, spec: {{containers: [{container}]}}}}"))
}

#[test]
fn list_items_are_managed_by_key() {
    let shape = Shape::object(Resource::PODS.ty());
    let one = pod("{name: c, image: a, ports: [{containerPort: 443}, {containerPort: 80}]}");
    assert_eq!(
        walk::to_field_set(&one, shape).paths(),
        [
            ".apiVersion",
            ".spec.containers[name=\"c\"]",
            ".spec.containers[name=\"c\"].image",
            ".spec.containers[name=\"c\"].name",
            ".spec.containers[name=\"c\"].ports[containerPort=80,protocol=\"TCP\"]",
            ".spec.containers[name=\"c\"].ports[containerPort=443,protocol=\"TCP\"]",
            ".spec.containers[name=\"c\"].ports[containerPort=80,protocol=\"TCP\"].containerPort",
            ".spec.containers[name=\"c\"].ports[containerPort=443,protocol=\"TCP\"].containerPort",
        ]
    );
    let changes = walk::compare(&pod("{name: c, image: a}"), &pod("{name: c, image: b}"), shape);
    assert_eq!(changes.modified.paths(), [".spec.containers[name=\"c\"].image"]);
    assert!(changes.added.is_empty() && changes.removed.is_empty());
}

/// Returns a CRD schema with every list type and map type.
fn schema() -> Value {
    document(
        "type: object
properties:
  spec:
    type: object
    properties:
      set: {type: array, x-kubernetes-list-type: set, items: {type: string}}
      whole: {type: array, items: {type: string}}
      atomic: {type: object, x-kubernetes-map-type: atomic, additionalProperties: {type: string}}
      map: {type: object, additionalProperties: {type: string}}
      free: {type: object, x-kubernetes-preserve-unknown-fields: true}
      either: {x-kubernetes-int-or-string: true}
      keyed:
        type: array
        x-kubernetes-list-type: map
        x-kubernetes-list-map-keys: [port, protocol]
        items:
          type: object
          properties:
            port: {type: integer}
            protocol: {type: string, default: TCP}
            n: {type: integer}
",
    )
}

#[test]
fn merge_follows_list_and_map_types() {
    let schema = schema();
    let shape = Shape::custom(&schema, false);
    let check = |live: &str, config: &str, expected: &str| {
        let spec = |text: &str| document(&format!("{{spec: {{{text}}}}}"));
        let merged = merge::merged(&spec(live), &spec(config), shape);
        assert_eq!(merged.to_json(), spec(expected).to_json(), "{live} with {config}");
    };
    check("set: [a, b]", "set: [c, b]", "set: [a, c, b]");
    check("set: [a, x, b]", "set: [b, a]", "set: [x, b, a]");
    check("set: [a, b, c]", "set: [d]", "set: [a, b, c, d]");
    check("set: [a]", "set: null", "set: [a]");
    check("set: [a]", "set: []", "set: [a]");
    check("whole: [a, b]", "whole: [c]", "whole: [c]");
    check("atomic: {a: '1'}", "atomic: {b: '2'}", "atomic: {b: '2'}");
    check("map: {a: '1', c: '1'}", "map: {b: '2', c: '2'}", "map: {a: '1', b: '2', c: '2'}");
    check(
        "free: {a: {b: 1}, l: [1]}",
        "free: {a: {c: 2}, l: [2]}",
        "free: {a: {b: 1, c: 2}, l: [2]}",
    );
    check("either: 1", "either: 50%", "either: 50%");
    check(
        "keyed: [{port: 1, protocol: TCP, n: 1}, {port: 1, protocol: UDP}]",
        "keyed: [{port: 2}, {port: 1, n: 2}]",
        "keyed: [{port: 2}, {port: 1, protocol: TCP, n: 2}, {port: 1, protocol: UDP}]",
    );
}

#[test]
fn invalid_configurations_are_rejected() {
    let schema = schema();
    let custom = Shape::custom(&schema, false);
    let check = |shape: Shape<'_>, text: &str, expected: Option<&str>| {
        let error = validate::validation_error(&document(text), shape);
        assert_eq!(error.as_deref(), expected, "{text}");
    };
    check(custom, "{metadata: {name: a}, spec: {free: {a: [1]}, either: 1}}", None);
    check(custom, "{spec: {other: 1}}", Some(".spec.other: field not declared in schema"));
    check(custom, "{spec: {set: [a, a]}}", Some(".spec.set: duplicate entries for key [=\"a\"]"));
    check(custom, "{spec: {whole: [a, a]}}", None);
    check(
        custom,
        "{spec: {keyed: [{port: 80}, {port: 80, protocol: TCP}]}}",
        Some(".spec.keyed: duplicate entries for key [port=80,protocol=\"TCP\"]"),
    );
    let config_map = Shape::object(Resource::CONFIGMAPS.ty());
    check(
        config_map,
        "{data: {a: true, b: x, c: [1]}}",
        Some(
            "errors:\n  .data.a: expected string, got &value.valueUnstructured{Value:true}\n  \
             .data.c: expected string, got &value.valueUnstructured{Value:[]interface {}{1}}",
        ),
    );
    check(config_map, "{immutable: x}", Some(".immutable: expected boolean, got &{x}"));
    check(config_map, "{data: x}", Some(".data: expected map, got &{x}"));
    check(
        config_map,
        "{metadata: {finalizers: x}}",
        Some(".metadata.finalizers: expected list, got &{x}"),
    );
    check(
        config_map,
        "{metadata: {finalizers: [{a: 1}]}}",
        Some(
            ".metadata.finalizers: element 0: associative list without keys has an element that's \
             a map type",
        ),
    );
    check(
        Shape::object(Resource::DEPLOYMENTS.ty()),
        "{spec: {replicas: two}}",
        Some(".spec.replicas: expected numeric (int or float), got string"),
    );
}

#[test]
fn newly_atomic_fields_are_collapsed() {
    let schema = schema();
    let set = document("{'f:spec': {'f:whole': {'v:\"a\"': {}}, 'f:map': {'f:a': {}}}}");
    let set = FieldSet::load(&set).unwrap().reconciled(Shape::custom(&schema, false));
    assert_eq!(set.dump().to_json(), r#"{"f:spec":{"f:map":{"f:a":{}},"f:whole":{}}}"#);
}

#[test]
fn client_side_apply_fields_are_upgraded() {
    let mut managers = Managers::default();
    let object = config(&[("a", "1")]);
    managers.update(
        config_maps(),
        &manager("old", false),
        (&config(&[]), &object),
        Time::default(),
    );
    let list = upgraded(&managers.to_value(), "old", "new").unwrap();
    assert_eq!(list.items()[0].at("operation").text(), "Apply");
    assert_eq!(list.items()[0].at("manager").text(), "new");
    assert_eq!(upgraded(&list, "old", "new"), None);
}

#[test]
fn atomic_types_match_openapi() {
    assert!(ATOMIC.is_sorted());
    let element = Element::parse("k:{\"name\":\"a\"}").unwrap().unwrap();
    let containers = Shape::object(Resource::PODS.ty()).field("spec").unwrap().field("containers");
    assert!(containers.unwrap().child(&element).declares_field("image"));
    let atomic = include_str!("../../../../../tests/recordings/openapi/atomic-types.txt").lines();
    let listed = ATOMIC.iter().map(|key| {
        let ty = named(key).unwrap();
        format!("{}.{}", ty.package, ty.name)
    });
    let listed: VecSet<String> = listed.collect();
    assert_eq!(listed, atomic.map(str::to_owned).collect());
}
