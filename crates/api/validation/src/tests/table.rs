//! Table-driven tests of validation errors and their messages. The tables are in `refused/`.
//!
//! A file starts with `base` and a valid manifest, which ends at an empty line; more may follow. An
//! entry is a YAML merge patch to the valid object, followed by the expected errors on `|` lines.
//! `$` creates the patched object, `>` updates the valid object to it, and `%` updates its status.
//! `at PATH` sets the path at which the following patches apply.

use crate::defaults;
use crate::testkit::{decode, prepare_for_create};
use crate::{validate_create, validate_status_update, validate_update};
use orrery_api::patch::apply_merge;
use orrery_api::{Cause, Value};
use orrery_testkit::{document, resource_of};

/// A test case, with its base manifest and patch path.
#[derive(Clone, Default)]
struct Entry {
    base: String,
    at: String,
    verb: char,
    change: String,
    expected: Vec<String>,
}

/// Parses the entries of a table file.
fn entries(text: &str) -> Vec<Entry> {
    let mut entries = Vec::<Entry>::new();
    let mut current = Entry::default();
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        let verb = line.chars().next().unwrap_or(' ');
        let rest = line.get(2..).unwrap_or("");
        match verb {
            'g' => {
                let manifest: Vec<_> = lines.by_ref().take_while(|line| !line.is_empty()).collect();
                current = Entry { base: manifest.join("\n"), ..Entry::default() };
            }
            'a' => current.at = line.strip_prefix("at").unwrap().trim().to_owned(),
            '$' | '>' | '%' => {
                let change = rest.to_owned();
                entries.push(Entry { verb, change, ..current.clone() });
            }
            '|' => entries.last_mut().unwrap().expected.push(rest.to_owned()),
            ' ' if line.is_empty() => {}
            ' ' => {
                let change = &mut entries.last_mut().unwrap().change;
                change.push('\n');
                change.push_str(rest);
            }
            _ => panic!("cannot read {line}"),
        }
    }
    entries
}

/// Returns the value at a path such as `spec.containers[0]`.
fn value_at<'a>(object: &'a mut Value, path: &str) -> &'a mut Value {
    let mut target = object;
    for part in path.split('.').filter(|part| !part.is_empty()) {
        let (key, index) = part.split_once('[').unwrap_or((part, ""));
        target = target.entry(key);
        if let Some(index) = index.strip_suffix(']') {
            target = &mut target.make_list()[index.parse::<usize>().unwrap()];
        }
    }
    target
}

/// Returns the validation errors of the patched object, line by line.
fn error_lines(entry: &Entry) -> Vec<String> {
    let causes: Vec<_> = causes(entry).iter().map(ToString::to_string).collect();
    causes.join("\n").lines().map(str::to_owned).collect()
}

fn causes(entry: &Entry) -> Vec<Cause> {
    let base = document(&entry.base);
    let resource = resource_of(&base).expect("a known kind");
    let changed = |object: &Value| {
        let mut object = object.clone();
        let target = value_at(&mut object, &entry.at);
        *target = apply_merge(target, &document(&entry.change));
        object
    };
    if entry.verb == '$' {
        return validate_create(resource, &prepare_for_create(resource, &changed(&base)));
    }
    let mut old = prepare_for_create(resource, &base);
    *old.entry_path(&["metadata", "uid"]) = "1f5e9a60-0000-4000-8000-000000000000".into();
    *old.entry_path(&["metadata", "resourceVersion"]) = "7".into();
    let mut new = decode(resource, &changed(&old));
    defaults::apply(resource, &mut new);
    if entry.verb == '>' {
        defaults::prepare_update(resource, &mut new, &old);
        validate_update(resource, &new, &old)
    } else {
        defaults::prepare_status_update(resource, &mut new, &old);
        validate_status_update(resource, &new, &old)
    }
}

/// Asserts that every entry of a file yields its expected errors.
fn check(file: &str, text: &str) {
    let entries = entries(text);
    assert!(!entries.is_empty(), "{file} has entries");
    for entry in &entries {
        let Entry { at, verb, change, expected, .. } = entry;
        assert_eq!(error_lines(entry), *expected, "{file}: at {at} {verb} {change}");
    }
}

#[test]
fn containers() {
    check("containers", include_str!("refused/containers.txt"));
}

#[test]
fn pods() {
    check("pods", include_str!("refused/pods.txt"));
}

#[test]
fn volumes() {
    check("volumes", include_str!("refused/volumes.txt"));
}

#[test]
fn scaling() {
    check("scaling", include_str!("refused/scaling.txt"));
}

#[test]
fn workloads() {
    check("workloads", include_str!("refused/workloads.txt"));
}

#[test]
fn network() {
    check("network", include_str!("refused/network.txt"));
}

#[test]
fn access() {
    check("access", include_str!("refused/access.txt"));
}

#[test]
fn cluster() {
    check("cluster", include_str!("refused/cluster.txt"));
}

#[test]
fn storage() {
    check("storage", include_str!("refused/storage.txt"));
}

#[test]
fn flowcontrol() {
    check("flowcontrol", include_str!("refused/flowcontrol.txt"));
}

#[test]
fn certificates() {
    check("certificates", include_str!("refused/certificates.txt"));
}

#[test]
fn admission() {
    check("admission", include_str!("refused/admission.txt"));
}

#[test]
fn definitions() {
    check("definitions", include_str!("refused/definitions.txt"));
}

#[test]
fn registration() {
    check("registration", include_str!("refused/registration.txt"));
}
