//! Tests against recordings of real kubectl: its YAML output must parse and print back byte for
//! byte, and decoding errors must match.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use libtest_mimic::Trial;
use orrery::api::decode::{cannot_be_handled, decode};
use orrery::api::{Resource, Value};
use orrery::manifest::{parse_json, read, to_yaml};

use orrery::sim::SharedSort;
use orrery_testkit::{documents, recordings, resource_of, third_party_data};
use orrery_validation::defaults;

use crate::trials::{test, with_data};

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        with_data(
            "manifests::prints_defaulted_manifests_byte_for_byte",
            "manifests",
            prints_defaulted_manifests_byte_for_byte,
        ),
        with_data("manifests::reads_every_manifest", "manifests", reads_every_manifest),
        with_data(
            "manifests::decode_errors_match_the_api_server",
            "manifests",
            decode_errors_match_the_api_server,
        ),
        with_data(
            "manifests::decoding_keeps_defaulted_manifests",
            "manifests",
            decoding_keeps_defaulted_manifests,
        ),
        with_data("manifests::defaulting_is_idempotent", "manifests", defaulting_is_idempotent),
        test("manifests::prints_recorded_yaml_byte_for_byte", prints_recorded_yaml_byte_for_byte),
    ]
}

/// Returns all of kubectl's recordings, or without third-party data those in the repository.
fn kubectl_recordings() -> PathBuf {
    third_party_data("kubectl").unwrap_or_else(|| recordings("kubectl"))
}

fn file(dir: &Path, name: &str) -> String {
    let path = dir.join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

/// Replaces the recordings' placeholders, which would print unquoted, with realistic values.
fn denormalized(text: &str) -> String {
    text.replace("\"TIME\"", "\"2026-01-02T03:04:05Z\"").replace("\"RV\"", "\"123\"")
}

#[track_caller]
fn assert_round_trips(name: &str, text: &str) {
    let text = denormalized(text);
    let (documents, error) = read(&text);
    assert_eq!(error, None, "{name}");
    let printed: Vec<_> = documents.iter().map(|document| to_yaml(&document.value)).collect();
    assert_eq!(printed.join("---\n"), text, "{name}");
    for document in &documents {
        assert_eq!(document.duplicates, [], "{name}");
        assert_eq!(document.rest, None, "{name}");
    }
}

fn prints_defaulted_manifests_byte_for_byte(dir: &Path) {
    let all = parse_json(&file(dir, "defaulted.json")).unwrap();
    let all = all.as_map().unwrap();
    for (name, text) in all.iter() {
        assert_round_trips(name, text.text());
    }
    assert!(all.len() >= 198, "{}", all.len());
}

fn prints_recorded_yaml_byte_for_byte() {
    let mut cases: Vec<_> = std::fs::read_dir(kubectl_recordings())
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    cases.shared_sort();
    let mut count = 0;
    for case in cases {
        let text = std::fs::read_to_string(&case).unwrap();
        for (command, output) in commands(&text) {
            let args: Vec<_> = command.split_whitespace().collect();
            let is_yaml = args.windows(2).any(|w| w == ["-o", "yaml"])
                || args.iter().any(|w| matches!(*w, "-oyaml" | "--output=yaml" | "-o=yaml"));
            if is_yaml && output.starts_with("apiVersion") {
                assert_round_trips(&format!("{}: {command}", case.display()), &output);
                count += 1;
            }
        }
    }
    println!("{count} outputs");
    let floor = if third_party_data("kubectl").is_some() { 20 } else { 19 };
    assert!(count >= floor, "{count}");
}

/// Returns each command of a `.case` file with its output.
fn commands(case: &str) -> Vec<(String, String)> {
    let mut found: Vec<(String, String)> = Vec::new();
    for line in case.lines() {
        if let Some(command) = line.strip_prefix("$ ") {
            found.push((command.into(), String::new()));
        } else if let Some(output) = line.strip_prefix('|')
            && let Some((_, all)) = found.last_mut()
        {
            all.push_str(output.strip_prefix(' ').unwrap_or(output));
            all.push('\n');
        }
    }
    found
}

fn reads_every_manifest(dir: &Path) {
    let verdicts = parse_json(&file(dir, "verdicts.json")).unwrap();
    for (name, verdict) in verdicts.as_map().unwrap().iter() {
        let (_, error) = read(&file(dir, name));
        let recorded = verdict.at("output").text();
        let parsing = format!("error: error parsing {name}: ");
        match error {
            Some(error) => assert_eq!(format!("{parsing}{}\n", error.message), recorded),
            None => assert!(!recorded.contains("error parsing"), "{name}: {recorded}"),
        }
        assert_ne!(*verdict, Value::Null);
    }
}

/// Returns the API server's strict decoding error for a document, or `None` if the document is
/// valid or its kind is not served.
fn decode_error(value: &Value) -> Option<String> {
    let resource = Resource::of_kind(value.at("apiVersion").text(), value.at("kind").text())?;
    match decode(resource, value) {
        Ok(decoded) => Some(cannot_be_handled(resource, &decoded.strict()?).into()),
        Err(text) => Some(text.into()),
    }
}

fn decode_errors_match_the_api_server(dir: &Path) {
    let verdicts = parse_json(&file(dir, "verdicts.json")).unwrap();
    let mut rejected = 0;
    for (name, verdict) in verdicts.as_map().unwrap().iter() {
        let recorded = verdict.at("output").text();
        for document in read(&file(dir, name)).0 {
            if let Some(text) = decode_error(&document.value) {
                assert!(recorded.contains(&text), "{name}: {text:?} is not in {recorded:?}");
                rejected += 1;
            }
        }
    }
    for entry in std::fs::read_dir(kubectl_recordings()).unwrap() {
        rejected += check_case(&entry.unwrap().path());
    }
    println!("{rejected} rejected");
    assert!(rejected >= 15, "{rejected}");
}

/// Checks each `create -f FILE` and `apply -f FILE` of a case, and returns the number of rejected
/// documents.
fn check_case(case: &Path) -> usize {
    let text = std::fs::read_to_string(case).unwrap();
    let mut files = BTreeMap::new();
    let mut rejected = 0;
    let mut rest = text.as_str();
    while let Some((line, after)) = rest.split_once('\n') {
        rest = after;
        if let Some(name) = line.strip_prefix("file ").and_then(|l| l.strip_suffix(" <<EOF")) {
            let (content, after) = rest.split_once("\nEOF\n").unwrap_or(("", rest));
            files.insert(name, read(content).0);
            rest = after;
        }
        let args: Vec<_> = line.split(' ').collect();
        let ["$", "kubectl", "create" | "apply", "-f", name] = args[..] else { continue };
        let Some(documents) = files.get(name) else { continue };
        let output = &rest[..rest.find("\n$ ").unwrap_or(rest.len())];
        let errors = documents.iter().filter_map(|document| decode_error(&document.value));
        let mut all_known = true;
        for document in documents {
            let version = document.value.at("apiVersion");
            let kind = document.value.at("kind");
            all_known &= Resource::of_kind(version.text(), kind.text()).is_some();
        }
        let mut matched = 0;
        for text in errors {
            let line = format!("error when creating \"{name}\": {text}");
            assert!(output.contains(&line), "{}: {line:?} is not in {output:?}", case.display());
            matched += 1;
        }
        let recorded = output.matches("cannot be handled as").count();
        assert!(!all_known || recorded == matched, "{}: {output}", case.display());
        rejected += matched;
    }
    rejected
}

fn decoding_keeps_defaulted_manifests(dir: &Path) {
    let all = parse_json(&file(dir, "defaulted.json")).unwrap();
    let mut count = 0;
    for (name, text) in all.as_map().unwrap().iter() {
        for document in read(&denormalized(text.text())).0 {
            let value = document.value;
            let is_list = value.at("kind").text() == "List";
            let one = std::slice::from_ref(&value);
            for value in if is_list { value.at("items").items() } else { one } {
                let api_version = value.at("apiVersion").text();
                let kind = value.at("kind").text();
                let Some(resource) = Resource::of_kind(api_version, kind) else { continue };
                let decoded = decode(resource, value).unwrap();
                assert_eq!(decoded.unknown, [], "{name}");
                assert_eq!(to_yaml(&decoded.value), to_yaml(value), "{name}");
                count += 1;
            }
        }
    }
    println!("{count} objects");
    assert!(count >= 100, "{count}");
}

/// Replaces each `List` object with its items.
fn flatten(objects: Vec<Value>) -> Vec<Value> {
    let parts = objects.into_iter().flat_map(|object| match object.at("items") {
        Value::List(items) if object.at("kind").text() == "List" => items.to_vec(),
        _ => vec![object],
    });
    parts.collect()
}

fn defaulting_is_idempotent(dir: &Path) {
    for entry in std::fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_none_or(|extension| extension != "yaml") {
            continue;
        }
        for object in flatten(documents(&std::fs::read_to_string(&path).unwrap())) {
            let Some(resource) = resource_of(&object) else {
                continue;
            };
            let mut once = decode(resource, &object).map_or(object, |decoded| decoded.value);
            defaults::apply(resource, &mut once);
            let mut twice = once.clone();
            defaults::apply(resource, &mut twice);
            assert_eq!(once, twice, "{}", path.display());
        }
    }
}
