//! Compares validation errors on update with the messages recorded from real API servers.

use crate::defaults;
use crate::testkit::{decode, format_invalid_error, prepare_for_create};
use crate::{validate_create, validate_update};
use orrery_api::patch::{apply_json, apply_merge, apply_strategic};
use orrery_api::{Resource, Value};
use orrery_sim::SharedSort;
use orrery_testkit::{documents, json, recordings, resource_of, steps};

/// A minimal object store to run updates against.
#[derive(Default)]
struct Store(Vec<(Resource, Value)>);

impl Store {
    fn create(&mut self, object: &Value) {
        let Some(resource) = resource_of(object) else {
            return;
        };
        let mut object = prepare_for_create(resource, object);
        if !validate_create(resource, &object).is_empty() || self.find(resource, &object).is_some()
        {
            return;
        }
        *object.entry_path(&["metadata", "uid"]) = "1f5e9a60-0000-4000-8000-000000000000".into();
        *object.entry_path(&["metadata", "resourceVersion"]) = "7".into();
        match resource {
            Resource::PODS if object.at_path(&["spec", "schedulingGates"]).is_empty() => {
                let node = object.entry_path(&["spec", "nodeName"]);
                if node.is_empty() {
                    *node = "node-1".into();
                }
            }
            Resource::SERVICES if object.at_path(&["spec", "clusterIP"]).is_empty() => {
                *object.entry_path(&["spec", "clusterIP"]) = "10.96.0.77".into();
                *object.entry_path(&["spec", "clusterIPs"]) = vec!["10.96.0.77".into()].into();
                *object.entry_path(&["spec", "ipFamilies"]) = vec!["IPv4".into()].into();
                *object.entry_path(&["spec", "ipFamilyPolicy"]) = "SingleStack".into();
            }
            _ => {}
        }
        self.0.push((resource, object));
    }

    fn find(&self, resource: Resource, key: &Value) -> Option<usize> {
        let name = |object: &Value| object.at_path(&["metadata", "name"]).clone();
        self.0.iter().position(|(other, object)| *other == resource && name(object) == name(key))
    }

    /// Applies an update and returns the error as kubectl prints it, or an empty string on success.
    fn update(&mut self, resource: Resource, at: usize, changed: &Value) -> String {
        let old = self.0[at].1.clone();
        let mut new = decode(resource, changed);
        defaults::apply(resource, &mut new);
        defaults::prepare_update(resource, &mut new, &old);
        let causes = validate_update(resource, &new, &old);
        if causes.is_empty() {
            self.0[at].1 = new;
        }
        format_invalid_error(resource, old.at_path(&["metadata", "name"]).text(), &causes)
    }
}

/// Splits a command line into arguments and removes quotes.
fn split_args(command: &str) -> Vec<String> {
    let mut args = Vec::new();
    let mut arg = String::new();
    let mut quoted = None;
    for c in command.chars() {
        match (quoted, c) {
            (None, ' ') if !arg.is_empty() => args.push(std::mem::take(&mut arg)),
            (None, ' ') => {}
            (None, '\'' | '"') => quoted = Some(c),
            (Some(open), close) if open == close => quoted = None,
            (_, other) => arg.push(other),
        }
    }
    args.push(arg);
    args
}

/// Builds a Deployment like `kubectl create deployment`.
fn deployment(name: &str, image: &str) -> Value {
    let repository = image.rsplit('/').next().unwrap().split([':', '@']).next().unwrap();
    json(&format!(
        r#"{{"apiVersion":"apps/v1","kind":"Deployment","metadata":{{"name":"{name}"}},"spec":{{
        "replicas":1,"selector":{{"matchLabels":{{"app":"{name}"}}}},"template":{{"metadata":{{
        "labels":{{"app":"{name}"}}}},"spec":{{"containers":[{{"name":"{repository}","image":
        "{image}"}}]}}}}}}}}"#
    ))
}

/// Runs a command against the store. Returns the server's response if the command patches a stored
/// object.
fn run_command(store: &mut Store, command: &str, files: &[(String, String)]) -> Option<String> {
    let args = split_args(command);
    let flag = |name: &str| {
        let at = args.iter().position(|arg| arg == name);
        let after = at.and_then(|at| args.get(at + 1)).map(String::as_str);
        after.or_else(|| args.iter().find_map(|arg| arg.strip_prefix(&format!("{name}="))))
    };
    let arg = |at: usize| args.get(at).map(String::as_str).unwrap_or("");
    match (arg(1), arg(2)) {
        ("create", "deployment") => {
            store.create(&deployment(arg(3), flag("--image")?));
            None
        }
        ("create", "service") => {
            store.create(&json(&format!(
                r#"{{"apiVersion":"v1","kind":"Service","metadata":{{"name":"{}"}},"spec":{{
                "ports":[{{"name":"80","port":80}}],"selector":{{"app":"{}"}}}}}}"#,
                arg(4),
                arg(4)
            )));
            None
        }
        ("create", "configmap") => {
            store.create(&json(&format!(
                r#"{{"apiVersion":"v1","kind":"ConfigMap","metadata":{{"name":"{}"}},
                "data":{{"a":"1"}}}}"#,
                arg(3)
            )));
            None
        }
        ("create" | "apply", _) => {
            let (_, manifest) = files.iter().find(|(name, _)| Some(name.as_str()) == flag("-f"))?;
            documents(manifest).iter().for_each(|object| store.create(object));
            None
        }
        ("patch", kind) => {
            let resource = Resource::named(kind)?;
            let key = Value::map([("metadata", Value::map([("name", Value::from(arg(3)))]))]);
            let at = store.find(resource, &key)?;
            let patch = serde_json::from_str(flag("-p")?).ok()?;
            let patch = orrery_testkit::from_json(&patch);
            let old = store.0[at].1.clone();
            let changed = match flag("--type") {
                Some("json") => apply_json(&old, &patch),
                Some("merge") => Ok(apply_merge(&old, &patch)),
                _ => apply_strategic(resource, &old, &patch),
            };
            Some(store.update(resource, at, &changed.ok()?))
        }
        ("delete", kind) => {
            let resource = Resource::named(kind)?;
            let key = Value::map([("metadata", Value::map([("name", Value::from(arg(3)))]))]);
            let at = store.find(resource, &key)?;
            let metadata = store.0[at].1.entry("metadata");
            if metadata.at("finalizers").is_empty() {
                store.0.remove(at);
            } else {
                *metadata.entry("deletionTimestamp") = "2026-01-01T00:00:00Z".into();
            }
            None
        }
        _ => None,
    }
}

/// Replaces the UIDs and cluster IPs that vary between runs, and trims line ends.
fn normalize(text: &str) -> String {
    let mut out = text.replace("\"00000000-0000-0000-0000-000000000000\"", "\"UID\"");
    while let Some(start) = out.find("10.96.") {
        let is_part = |c: char| c.is_ascii_digit() || c == '.';
        let end = out[start..].find(|c| !is_part(c)).map_or(out.len(), |length| start + length);
        out.replace_range(start..end, "CLUSTER_IP");
    }
    let lines: Vec<_> = out.lines().map(str::trim_end).collect();
    lines.join("\n")
}

#[test]
fn update_errors_match_recordings() {
    let dir = recordings("kubectl");
    let mut matched = 0;
    let mut total = 0;
    let mut mismatches = Vec::new();
    let mut cases: Vec<_> = std::fs::read_dir(dir).unwrap().map(|e| e.unwrap().path()).collect();
    cases.shared_sort();
    for path in cases {
        let mut store = Store::default();
        for step in steps(&std::fs::read_to_string(&path).unwrap()) {
            let response = run_command(&mut store, &step.command, &step.files);
            let (Some(ours), Some(output)) = (response, &step.output) else {
                continue;
            };
            // These errors come from stages before or after validation.
            let unrelated = ["Error from server", "The request is invalid", "already allocated"];
            if unrelated.iter().any(|part| output.contains(part)) {
                continue;
            }
            total += 1;
            let theirs =
                if output.contains(" is invalid: ") { normalize(output) } else { String::new() };
            if normalize(&ours) == theirs {
                matched += 1;
            } else {
                let case = path.file_stem().unwrap().to_string_lossy();
                let command = &step.command;
                mismatches.push(format!("{case}: {command}\n-- ours\n{ours}\n-- theirs\n{theirs}"));
            }
        }
    }
    println!("{matched} of {total} updates match");
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}
