//! Command lines for the terminal, with the user's names quoted.

use orrery_api::{Object, Value};

pub use orrery_cluster::shell_word as word;

/// Returns the flag that selects a namespace, with a leading space; empty for the default one.
pub fn namespace_flag(namespace: &str) -> String {
    match namespace {
        "" | "default" => String::new(),
        other => format!(" -n {}", word(other)),
    }
}

/// Returns a kubectl command on an object. `rest` must already be quoted.
pub fn kubectl(verb: &str, object: &Object, rest: &str) -> String {
    let target = word(&format!("{}/{}", object.resource().info().singular, object.name()));
    let line = format!("kubectl {verb} {target}{} {rest}", namespace_flag(object.namespace()));
    line.trim_end().to_owned()
}

/// Returns the command that applies one operation of JSON Patch to some fields, each named by a
/// path such as `spec.volumes[0]`.
pub(crate) fn patch_fields(object: &Object, op: &str, changes: Vec<(String, Value)>) -> String {
    let operation = |(path, value): (String, Value)| {
        let pointer = format!("/{}", path.replace(['.', '['], "/").replace(']', ""));
        Value::map([("op", op.into()), ("path", pointer.into()), ("value", value)])
    };
    let patch: Value = changes.into_iter().map(operation).collect();
    kubectl("patch", object, &format!("--type=json -p {}", word(&patch.to_json())))
}

/// Returns the command that sets a field of the `spec` of a document's object.
pub(crate) fn set_in_spec(document: &Value, field: &'static str, value: &str) -> String {
    let meta = document.at("metadata");
    let kind = document.at("kind").text().to_ascii_lowercase();
    let target = word(&format!("{kind}/{}", meta.at("name").text()));
    let namespace = namespace_flag(meta.at("namespace").text());
    let patch = Value::map([("spec", Value::map([(field, value.into())]))]);
    format!("kubectl patch {target}{namespace} --type=merge -p {}", word(&patch.to_json()))
}

/// Returns the command that creates an object for which kubectl has no subcommand. It has one
/// field besides its metadata.
pub(crate) fn create(
    (version, kind): (&str, &str),
    namespace: &str,
    name: &str,
    field: (&str, Value),
) -> String {
    let metadata = ("metadata", Value::map([("name", name.into())]));
    let object =
        Value::map([("apiVersion", version.into()), ("kind", kind.into()), metadata, field]);
    let json = word(&object.to_json());
    format!("printf %s {json} | kubectl create -f -{}", namespace_flag(namespace))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_quoted_if_the_shell_would_interpret_them() {
        assert_eq!(word("--from-literal=a.b=c"), "--from-literal=a.b=c");
        assert_eq!(word("a; echo $(b)"), "'a; echo $(b)'");
        assert_eq!(word("it's"), r"'it'\''s'");
        assert_eq!(word(""), "''");
    }
}
