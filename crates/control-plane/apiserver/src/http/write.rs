//! JSON and YAML output.
//!
//! Documents are built as single-line JSON. Field order follows Go's where users notice it: `kind`
//! and `apiVersion`, `metadata`, then the rest by name.

use orrery_api::{Fields, Value};
use orrery_manifest as manifest;

/// The metadata fields, in Go struct order.
const METADATA: [&str; 16] = [
    "name",
    "generateName",
    "namespace",
    "selfLink",
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
    "labels",
    "annotations",
    "ownerReferences",
    "finalizers",
    "managedFields",
    "continue",
];

/// Writes `fields` as a JSON object, starting with those in `first` and omitting those in
/// `without`.
pub(super) fn ordered(fields: &Fields, first: &[&str], without: &[&str], out: &mut String) {
    out.push('{');
    let start = out.len();
    let mut put = |key: &str, value: &Value| {
        if out.len() > start {
            out.push(',');
        }
        Value::from(key).write_json(out);
        out.push(':');
        match (key, value.as_map()) {
            ("metadata", Some(metadata)) => ordered(metadata, &METADATA, &[], out),
            _ => value.write_json(out),
        }
    };
    for key in first {
        if let Some(value) = fields.get(key) {
            put(key, value);
        }
    }
    let rest = fields
        .iter()
        .filter(|(key, _)| !first.contains(&key.as_str()) && !without.contains(&key.as_str()));
    rest.for_each(|(key, value)| put(key, value));
    out.push('}');
}

/// Indents JSON by two spaces per level, as Go's encoder does.
pub(super) fn indented(json: &str) -> String {
    let mut out = String::with_capacity(json.len() * 2);
    let mut depth = 0;
    let mut in_string = false;
    let mut escaped = false;
    let mut chars = json.chars().peekable();
    let line = |out: &mut String, depth: usize| {
        out.push('\n');
        out.extend(std::iter::repeat_n(' ', 2 * depth));
    };
    while let Some(char) = chars.next() {
        if in_string {
            out.push(char);
            in_string = escaped || char != '"';
            escaped = char == '\\' && !escaped;
            continue;
        }
        match char {
            '{' | '[' => {
                out.push(char);
                match chars.peek() {
                    Some('}' | ']') => out.extend(chars.next()),
                    _ => {
                        depth += 1;
                        line(&mut out, depth);
                    }
                }
            }
            '}' | ']' => {
                depth = depth.saturating_sub(1);
                line(&mut out, depth);
                out.push(char);
            }
            ',' => {
                out.push(char);
                line(&mut out, depth);
            }
            ':' => out.push_str(": "),
            char => {
                in_string = char == '"';
                out.push(char);
            }
        }
    }
    out
}

/// Converts JSON to YAML.
pub(super) fn yaml(json: &str) -> String {
    match manifest::parse_json(json) {
        Ok(value) => manifest::to_yaml(&value),
        // The document is nested too deeply to parse, but JSON is valid YAML.
        Err(_) => json.to_owned() + "\n",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_indented() {
        let json = r#"{"a":{},"b":[1,{"c":"x,\"{\\"}],"d":[]}"#;
        let expected = "{\n  \"a\": {},\n  \"b\": [\n    1,\n    {\n      \"c\": \"x,\\\"{\\\\\"\n    \
                        }\n  ],\n  \"d\": []\n}";
        assert_eq!(indented(json), expected);
        assert_eq!(yaml(r#"{"b":1,"a":["x"]}"#), "a:\n- x\nb: 1\n");
    }
}
