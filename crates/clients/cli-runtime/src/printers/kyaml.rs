//! `-o kyaml`: flow-style YAML that resembles JSON, with trailing commas and unquoted keys.
//!
//! Models sigs.k8s.io/yaml/kyaml. Invariant: the output parses back to the same value.

use orrery_api::{Value, quote};
use orrery_sim::SharedSort;

/// Keys that other YAML parsers would not read as strings.
const AMBIGUOUS: [&str; 12] =
    ["y", "n", "yes", "no", "on", "off", "true", "false", "null", "~", ".inf", ".nan"];

/// Prints `value` as a document. The keys in `first` come before all others, in that order.
pub fn print(value: &Value, first: &[&str]) -> String {
    let mut text = "---\n".to_owned();
    write(&mut text, value, first, 0);
    text + "\n"
}

fn write(out: &mut String, value: &Value, first: &[&str], depth: usize) {
    match value {
        Value::Str(text) if text.contains('\n') => write_lines(out, text, depth),
        Value::List(items) if !items.is_empty() => {
            let cuddles = items.iter().all(|item| matches!(item, Value::Map(_) | Value::List(_)));
            out.push('[');
            for (at, item) in items.iter().enumerate() {
                match cuddles {
                    true => out.push_str(if at > 0 { ", " } else { "" }),
                    false => indent(out, depth + 1),
                }
                write(out, item, first, if cuddles { depth } else { depth + 1 });
                out.push_str(if cuddles { "" } else { "," });
            }
            if !cuddles {
                indent(out, depth);
            }
            out.push(']');
        }
        Value::Map(fields) if !fields.is_empty() => {
            out.push('{');
            let rank = |key: &str| first.iter().position(|candidate| *candidate == key);
            let mut entries: Vec<_> = fields.iter().collect();
            entries.shared_sort_by_key(|(key, _)| rank(key).unwrap_or(usize::MAX));
            for (key, item) in entries {
                indent(out, depth + 1);
                match is_plain(key) {
                    true => out.push_str(key),
                    false => out.push_str(&quote(key)),
                }
                out.push_str(": ");
                write(out, item, first, depth + 1);
                out.push(',');
            }
            indent(out, depth);
            out.push('}');
        }
        other => out.push_str(&other.to_json()),
    }
}

fn indent(out: &mut String, depth: usize) {
    out.push('\n');
    out.extend(std::iter::repeat_n("  ", depth));
}

/// Writes a multi-line string, one output line per line.
fn write_lines(out: &mut String, text: &str, depth: usize) {
    out.push_str("\"\\");
    for line in text.split_inclusive('\n') {
        indent(out, depth);
        let (line, end) = match line.strip_suffix('\n') {
            Some(line) => (line, "\\n\\"),
            None => (line, "\\"),
        };
        let json = Value::from(line).to_json();
        out.push_str("   ");
        out.push_str(&json[1..json.len() - 1]);
        out.push_str(end);
    }
    indent(out, depth);
    out.push_str("  \"");
}

/// Returns whether a key can be left unquoted.
fn is_plain(key: &str) -> bool {
    let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | '/');
    let is_number = key.parse::<f64>().is_ok();
    let is_ambiguous = AMBIGUOUS.contains(&key.to_lowercase().as_str())
        // Single letters that could be read as booleans.
        || matches!(key, "t" | "T" | "f" | "F");
    !key.is_empty() && key.chars().all(allowed) && !is_number && !is_ambiguous
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest::parse_json;

    #[test]
    fn prints_maps_lists_and_strings() {
        let check = |json: &str, expected: &str| {
            let value = parse_json(json).expect("a value");
            assert_eq!(print(&value, &["kind"]), expected);
        };
        check("{}", "---\n{}\n");
        check(
            r#"{"a":[{"b":1},{"c":"x"}],"kind":"K","on":["u",""]}"#,
            "---\n{\n  kind: \"K\",\n  a: [{\n    b: 1,\n  }, {\n    c: \"x\",\n  }],\n  \
             \"on\": [\n    \"u\",\n    \"\",\n  ],\n}\n",
        );
        check(
            r#"{"m":{"f.txt":"A\nB"}}"#,
            "---\n{\n  m: {\n    f.txt: \"\\\n       A\\n\\\n       B\\\n      \",\n  },\n}\n",
        );
    }
}
