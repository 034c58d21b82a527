//! Test fixtures: YAML and JSON as values, and the recorded conformance cases.

use std::path::{Path, PathBuf};

use orrery_api::{Resource, Value};

/// Returns the directory of this project's own recordings of `kind`: under `$ORRERY_CONFORMANCE` if
/// it exists there, otherwise under `tests/recordings`.
pub fn recordings(kind: &str) -> PathBuf {
    third_party_data(kind).unwrap_or_else(|| checkout().join("tests/recordings").join(kind))
}

/// Returns the directory of third-party test data, which is not part of the repository.
///
/// It is below `$ORRERY_CONFORMANCE`. A test that needs it belongs in `tests/cases`, which can
/// report it as skipped.
pub fn third_party_data(kind: &str) -> Option<PathBuf> {
    let root = std::env::var_os("ORRERY_CONFORMANCE").map(PathBuf::from)?;
    Some(root.join(kind)).filter(|dir| dir.is_dir())
}

/// Returns whether `ORRERY_REWRITE` asks the tests to update their expectations.
pub fn is_rewriting() -> bool {
    std::env::var_os("ORRERY_REWRITE").is_some()
}

/// Returns the root of the checkout.
pub fn checkout() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..")
}

/// Parses all documents of a YAML stream.
pub fn documents(text: &str) -> Vec<Value> {
    use serde::Deserialize;
    let documents = serde_yaml::Deserializer::from_str(text);
    let values = documents.map_while(|document| serde_yaml::Value::deserialize(document).ok());
    values.map(from_yaml).filter(|value| !value.is_null()).collect()
}

/// Parses a single YAML document.
pub fn document(text: &str) -> Value {
    documents(text).pop().expect("a document")
}

/// Parses JSON text.
pub fn json(text: &str) -> Value {
    from_json(&serde_json::from_str(text).expect("JSON"))
}

/// Converts a `serde_json` value.
pub fn from_json(value: &serde_json::Value) -> Value {
    match value {
        serde_json::Value::Null => Value::Null,
        serde_json::Value::Bool(boolean) => Value::Bool(*boolean),
        serde_json::Value::Number(number) => match number.as_i64() {
            Some(integer) => Value::Int(integer),
            None => Value::Float(number.as_f64().expect("a number")),
        },
        serde_json::Value::String(text) => text.as_str().into(),
        serde_json::Value::Array(items) => items.iter().map(from_json).collect(),
        serde_json::Value::Object(fields) => {
            let entries = fields.iter().map(|(key, value)| (key.into(), from_json(value)));
            entries.collect::<orrery_api::Fields>().into()
        }
    }
}

fn from_yaml(value: serde_yaml::Value) -> Value {
    match value {
        serde_yaml::Value::Null => Value::Null,
        serde_yaml::Value::Bool(boolean) => Value::Bool(boolean),
        serde_yaml::Value::Number(number) => match number.as_i64() {
            Some(integer) => Value::Int(integer),
            None => Value::Float(number.as_f64().expect("a number")),
        },
        serde_yaml::Value::String(text) => text.into(),
        serde_yaml::Value::Sequence(items) => items.into_iter().map(from_yaml).collect(),
        serde_yaml::Value::Mapping(fields) => {
            let key = |key: serde_yaml::Value| match from_yaml(key) {
                Value::Str(text) => text,
                other => other.to_json().into(),
            };
            let entries = fields.into_iter().map(|(k, value)| (key(k), from_yaml(value)));
            entries.collect::<orrery_api::Fields>().into()
        }
        serde_yaml::Value::Tagged(tagged) => from_yaml(tagged.value),
    }
}

/// Returns the resource that matches an object's `apiVersion` and `kind`.
pub fn resource_of(object: &Value) -> Option<Resource> {
    Resource::of_kind(object.at("apiVersion").text(), object.at("kind").text())
}

/// One command of a recorded case, with its output.
pub struct RecordedStep {
    /// The command after the `$`.
    pub command: String,
    /// The output; `None` if it differed between two recordings.
    pub output: Option<String>,
    /// The (name, contents) of the files that existed when the command ran.
    pub files: Vec<(String, String)>,
}

/// Parses the commands of a recorded case.
pub fn steps(text: &str) -> Vec<RecordedStep> {
    let mut steps = Vec::<RecordedStep>::new();
    let mut files = Vec::new();
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        if let Some(rest) = line.strip_prefix("file ") {
            let name = rest.split(' ').next().unwrap_or("").to_owned();
            let body: Vec<_> = lines.by_ref().take_while(|line| *line != "EOF").collect();
            files.retain(|(other, _)| *other != name);
            files.push((name, body.join("\n")));
        } else if let Some(command) = line.strip_prefix("$ ") {
            let command = command.to_owned();
            let output = Some(String::new());
            steps.push(RecordedStep { command, output, files: files.clone() });
        } else if let Some(step) = steps.last_mut() {
            if line.starts_with('~') {
                step.output = None;
            } else if let (Some(output), Some(text)) = (&mut step.output, line.strip_prefix('|')) {
                output.push_str(text.strip_prefix(' ').unwrap_or(text));
                output.push('\n');
            }
        }
    }
    steps
}
