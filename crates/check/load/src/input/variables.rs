//! Fills in the variables that a pipeline or Flux would, such as `${DOMAIN}` in an Ingress's host.

use orrery_api::Value;

/// The fields in which a variable is valid, and may be meant for a shell or a program. `images`
/// supplies an image.
const FREE_TEXT: [&str; 9] = [
    "annotations",
    "args",
    "binaryData",
    "command",
    "data",
    "image",
    "stringData",
    "subPathExpr",
    "value",
];
/// The fields in which every value is a text, even if it has only digits.
const TEXT_MAPS: [&str; 4] = ["labels", "matchLabels", "nodeSelector", "selector"];
/// The most bytes of a variable with its default, which bounds the search for its end.
const VARIABLE_MAX: usize = 256;
/// What opens a variable, and what closes it.
const DELIMITERS: [(&str, &str); 3] = [("${", "}"), ("{{", "}}"), ("$", "")];

fn is_in_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

/// Returns what stands for the variable at the start of a text, and the text after the variable.
fn replacement(text: &str) -> Option<(String, &str)> {
    let (open, close) = DELIMITERS.into_iter().find(|(open, _)| text.starts_with(open))?;
    let text = &text[open.len()..];
    let (inner, rest) = match close {
        "" => text.split_at(text.find(|it| !is_in_name(it)).unwrap_or(text.len())),
        _ => text[..text.floor_char_boundary(VARIABLE_MAX)]
            .find(close)
            .map(|at| (&text[..at], &text[at + close.len()..]))?,
    };
    let (name, default) = inner.split_once(":=").or(inner.split_once(":-")).unwrap_or((inner, ""));
    let name = name.trim();
    if !name.starts_with(char::is_alphabetic) || !name.chars().all(is_in_name) {
        return None;
    }
    let sample = name.to_ascii_lowercase().replace('_', "-");
    Some((if default.is_empty() { sample } else { default.to_owned() }, rest))
}

fn filled(mut text: &str) -> String {
    let mut result = String::new();
    while let Some(at) = text.find(['$', '{']) {
        result += &text[..at];
        let (own, rest) = text[at..].split_at(1);
        let (own, rest) = replacement(&text[at..]).unwrap_or((own.to_owned(), rest));
        result += &own;
        text = rest;
    }
    result + text
}

/// Gives each variable its default, or else its own name in lower case.
pub fn fill(object: &mut Value) {
    fill_fields(object, false);
}

fn fill_fields(value: &mut Value, is_text: bool) {
    match value {
        Value::Map(_) => {
            for (key, field) in value.make_map().iter_mut() {
                if !FREE_TEXT.contains(&key.as_str()) {
                    fill_fields(field, is_text || TEXT_MAPS.contains(&key.as_str()));
                }
            }
        }
        Value::List(_) => value.make_list().iter_mut().for_each(|it| fill_fields(it, is_text)),
        Value::Str(text) if text.contains(['$', '{']) => {
            let text = filled(text);
            let number = text.parse::<i64>().ok().filter(|_| !is_text);
            *value = number.map_or_else(|| text.as_str().into(), Value::from);
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variable_gets_its_default_or_its_name() {
        for (text, expected) in [
            ("shop.${BASE_DOMAIN}", "shop.base-domain"),
            ("a-{{ ZONE }}.{{PROJECT}}", "a-zone.project"),
            ("$BRANCH.example.com", "branch.example.com"),
            ("${REPLICAS:=2}", "2"),
            ("/api(/|$)/$2/{id}/${", "/api(/|$)/$2/{id}/${"),
            ("{{ .Values.host }}", "{{ .Values.host }}"),
        ] {
            assert_eq!(filled(text), expected);
        }
    }

    #[test]
    fn digits_become_a_number_except_in_a_label() {
        let labels = Value::map([("version", "${V:=2}".into())]);
        let mut object = Value::map([("labels", labels), ("replicas", "${N:=2}".into())]);
        fill(&mut object);
        assert_eq!(object.to_json(), r#"{"labels":{"version":"2"},"replicas":2}"#);
    }
}
