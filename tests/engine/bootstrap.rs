//! Bootstrap objects: compares the objects of a new cluster with a recording of a real one. Missing
//! and extra fields both count.
//!
//! [`KNOWN_DIFFERENCES`] lists the unavoidable differences; a stale entry fails the test.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use orrery::api::Resource;
use orrery::cluster::{Config, Session};
use serde_json::Value;

use orrery_testkit::recordings;

use crate::helpers::{run, run_script};

/// Expected differences, as (object prefix, field path prefix, reason).
const KNOWN_DIFFERENCES: [(&str, &str, &str); 8] = [
    (
        "services/default/kubernetes",
        "spec.ports.0.targetPort",
        "the recorded server used another port",
    ),
    ("endpointslices/default/kubernetes", "endpoints.0.addresses", "it had another address"),
    ("endpointslices/default/kubernetes", "ports.0.port", "it used another port"),
    ("configmaps/", "data.ca.crt", "every cluster has its own CA certificate"),
    ("configmaps/kube-system/kube-apiserver-legacy", "data.since", "another start date"),
    ("leases/kube-system/apiserver-", "", "the name derives from the hostname"),
    ("leases/kube-system/kube-controller-manager", "spec.holderIdentity", "based on the hostname"),
    ("leases/kube-system/kube-scheduler", "spec.holderIdentity", "based on the hostname"),
];

/// Timestamps and identifiers that vary between runs and are not compared.
const VOLATILE_FIELDS: [&str; 7] = [
    "creationTimestamp",
    "managedFields",
    "resourceVersion",
    "uid",
    "lastTransitionTime",
    "acquireTime",
    "renewTime",
];

/// Inserts every leaf of `value` into `into`, keyed by its dotted path.
fn flatten(value: &Value, path: &str, into: &mut BTreeMap<String, String>) {
    let child_path =
        |key: &str| if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") };
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            for (key, value) in
                fields.iter().filter(|(key, _)| !VOLATILE_FIELDS.contains(&key.as_str()))
            {
                flatten(value, &child_path(key), into);
            }
        }
        Value::Array(items) if !items.is_empty() => {
            for (at, value) in items.iter().enumerate() {
                flatten(value, &child_path(&at.to_string()), into);
            }
        }
        _ => _ = into.insert(path.to_owned(), value.to_string()),
    }
}

/// Returns the leaf fields of `objects`, keyed by (`namespace/name`, path).
fn fields(objects: &[Value]) -> BTreeMap<(String, String), String> {
    let mut all = BTreeMap::new();
    for object in objects {
        let text = |field: &str| object["metadata"][field].as_str().unwrap_or_default().to_owned();
        let key = match text("namespace").as_str() {
            "" => text("name"),
            namespace => format!("{namespace}/{}", text("name")),
        };
        let mut leaves = BTreeMap::new();
        flatten(object, "", &mut leaves);
        all.extend(leaves.into_iter().map(|(path, value)| ((key.clone(), path), value)));
    }
    all
}

/// Compares a new simulated cluster with the recording. Returns (object, field, description) for
/// each difference.
fn differences(recorded: &Value) -> Vec<(String, String, String)> {
    let mut session = Session::new(Config::bare(7, 0));
    let start = session.cluster().now();
    session.play(start + Duration::from_secs(60), u64::MAX);
    let mut found = Vec::new();
    for (kind, recorded) in recorded.as_object().expect("kinds") {
        let plural = kind.split('.').next().unwrap_or_default();
        let resource = Resource::all().find(|resource| resource.info().plural == plural);
        let resource = resource.unwrap_or_else(|| panic!("an unknown kind: {kind}"));
        let ours = session.cluster().collection(resource).cloned().unwrap_or_default();
        let ours: Vec<Value> = ours
            .iter()
            .map(|object| serde_json::from_str(&object.to_value().to_json()).expect("JSON"))
            .collect();
        let recorded = fields(recorded.as_array().expect("objects"));
        let ours = fields(&ours);
        let all: BTreeSet<_> = recorded.keys().chain(ours.keys()).collect();
        let none = "nothing".to_owned();
        for at in all {
            let expected = recorded.get(at).unwrap_or(&none);
            let actual = ours.get(at).unwrap_or(&none);
            if expected != actual {
                let description = format!("{expected} was recorded, ours is {actual}");
                found.push((format!("{plural}/{}", at.0), at.1.clone(), description));
            }
        }
    }
    found
}

#[test]
fn bootstrap_objects_match_the_recording() {
    let recorded = recordings("openapi").join("bootstrap-objects.json");
    let text = std::fs::read_to_string(recorded).expect("a recording");
    let found = differences(&serde_json::from_str(&text).expect("JSON"));
    let is_known = |(object, field, _): &&(String, String, String)| {
        KNOWN_DIFFERENCES
            .iter()
            .any(|known| object.starts_with(known.0) && field.starts_with(known.1))
    };
    let new = found.iter().filter(|difference| !is_known(difference));
    let mut failures: Vec<String> = new
        .map(|(object, field, description)| format!("{object} {field}: {description}"))
        .collect();
    for (object, field, reason) in KNOWN_DIFFERENCES {
        if !found.iter().any(|found| found.0.starts_with(object) && found.1.starts_with(field)) {
            failures.push(format!("{object} {field} now matches; remove its entry ({reason})"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// A known failure: the client's rate limit delays the controller manager's watches, so its
/// EndpointSlice controller backs off for 32 s. Fixing that changes every record.
#[test]
#[should_panic(expected = "kube-dns has no endpoints")]
fn dns_has_its_endpoints_after_the_warm_up() {
    let mut session = run_script("cluster killercoda-1\n");
    let slices = run(&mut session, "kubectl get endpointslices -n kube-system");
    assert!(!slices.contains("<unset>"), "kube-dns has no endpoints:\n{slices}");
}
