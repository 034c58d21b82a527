//! Differential test of the YAML parser against libyaml on random input. Both must produce the same
//! value, or the same error at the same position.

use orrery::api::Value;
use orrery::manifest::{Pos, read};
use proptest::prelude::*;

/// Parses `text` with libyaml, returning the value or the full error message.
fn libyaml(text: &str) -> Result<serde_yaml::Value, String> {
    serde_yaml::from_str(text).map_err(|error| error.to_string())
}

/// Returns whether the values are equal, ignoring differences between the YAML dialects.
fn agrees(ours: &Value, theirs: &serde_yaml::Value) -> bool {
    use serde_yaml::Value as Theirs;
    match (ours, theirs) {
        (Value::Null, Theirs::Null) => true,
        (Value::Bool(a), Theirs::Bool(b)) => a == b,
        (Value::Str(a), Theirs::String(b)) => a == b,
        (Value::Int(a), Theirs::Number(b)) => b.as_f64() == Some(*a as f64),
        (Value::Float(a), Theirs::Number(b)) => b.as_f64() == Some(*a),
        // YAML 1.1 has more spellings of booleans and numbers.
        (Value::Bool(_) | Value::Int(_) | Value::Float(_), Theirs::String(_)) => true,
        // go-yaml reads a scalar with an unknown tag as a string.
        (Value::Str(_), Theirs::Tagged(_)) => true,
        (_, Theirs::Tagged(tagged)) => agrees(ours, &tagged.value),
        (Value::List(a), Theirs::Sequence(b)) => {
            a.len() == b.len() && a.iter().zip(b).all(|(a, b)| agrees(a, b))
        }
        // The two parsers treat non-string keys, merge keys and tagged keys differently.
        (Value::Map(_), Theirs::Mapping(b)) if !b.keys().all(is_plain_key) => true,
        (Value::Map(a), Theirs::Mapping(b)) => {
            a.len() == b.len()
                && b.iter().all(|(key, b)| {
                    let key = key.as_str().unwrap_or_default();
                    a.get(key).is_some_and(|a| agrees(a, b))
                })
        }
        _ => false,
    }
}

fn is_plain_key(key: &serde_yaml::Value) -> bool {
    let is_text = |key: &str| read(key).0.first().is_some_and(|key| key.value.as_str().is_some());
    matches!(key, serde_yaml::Value::String(key) if key != "<<" && is_text(key))
}

/// Returns whether `message` is an error that only one of the two parsers raises.
fn is_known_divergence(message: &str) -> bool {
    [
        "exceeded max depth",
        "found unexpected ':'",
        "invalid map key",
        "unsupported map key",
        "unsupported value",
        "cannot decode",
        "map merge",
        "invalid base64",
        "unknown anchor",
        "contains itself",
        "recursion limit",
        "repetition limit",
        "duplicate entry",
        "invalid value",
        "invalid type",
        "more than one document",
        "document separator",
        "excessive aliasing",
        "json:",
        "unexpected EOF",
    ]
    .iter()
    .any(|known| message.contains(known))
}

/// YAML fragments from which inputs are built, including the error-prone ones.
#[rustfmt::skip]
const PIECES: &[&str] = &[
    "a", "b: ", "c:", ":", "- ", "-", "  ", "    ", " ", "\n", "\n", "\n  ", "\n    ", "\n- ",
    "[", "]", "{", "}", ", ", ",", "'", "\"", "'x'", "\"y\"", "#", " # z", "|\n", ">-\n", "|2\n",
    "&x ", "*x", "!!str ", "! ", "!t ", "? ", "%", "@", "`", "\t", "\\", "\\n", "~", "yes", "1",
    "0x1f", "1.5", "...\n", "é", "한글", "\r\n", "<<: ", "key: value\n", "list:\n- 1\n- 2\n",
    "text: |\n  one\n  two\n", "\u{2028}", "\u{85}",
];

fn pieces() -> impl Strategy<Value = String> {
    prop::collection::vec(prop::sample::select(PIECES), 0..14).prop_map(|pieces| pieces.concat())
}

proptest! {
    #![proptest_config(super::random())]

    #[test]
    fn agrees_with_libyaml(text in pieces()) {
        // The two parsers split a stream into documents differently.
        prop_assume!(!text.contains("---") && !text.trim_start().starts_with('{'));
        // Only go-yaml ends a plain scalar at `?` inside a flow collection and accepts the `\'`
        // escape.
        prop_assume!(!text.contains("\\'"));
        prop_assume!(!(text.contains('?') && text.contains(['[', '{'])));
        compare(&text)?;
    }
}

fn compare(text: &str) -> Result<(), TestCaseError> {
    let (documents, error) = read(text);
    let first = documents.first();
    match (error, libyaml(&format!("{text}\n"))) {
        (None, Ok(theirs)) => {
            let ours = first.map(|document| document.value.clone()).unwrap_or_default();
            prop_assert!(agrees(&ours, &theirs), "{text:?}: {ours:?} is not {theirs:?}");
        }
        (Some(ours), Err(theirs)) => {
            let problem = ours.problem.as_str();
            let diverges = is_known_divergence(problem) || is_known_divergence(&theirs);
            prop_assert!(
                theirs.contains(problem) || diverges,
                "{text:?}: {ours:?} is not {theirs:?}"
            );
            let Pos { line, column } = ours.at.from;
            let expected_prefix = format!("{problem} at line {line} column {column}");
            // Without a final newline, our error position stays inside the text, so the last line
            // is not compared.
            let last = text.matches('\n').count() as u32 + 1;
            let has_position = theirs.starts_with(&format!("{problem} at line")) && line < last;
            prop_assert!(
                !has_position || theirs.starts_with(&expected_prefix),
                "{text:?}: {expected_prefix} not {theirs}"
            );
        }
        (None, Err(theirs)) => {
            let unread = first.is_some_and(|document| document.rest.is_some());
            let diverges = is_known_divergence(&theirs) || unread;
            prop_assert!(diverges, "{text:?}: only libyaml rejects: {theirs}");
        }
        (Some(ours), Ok(theirs)) => {
            let diverges = is_known_divergence(&ours.message);
            prop_assert!(diverges, "{text:?}: only we reject: {ours:?} {theirs:?}");
        }
    }
    Ok(())
}
