//! JSON text whose members keep their order, as those of Go's structs do.
//!
//! An empty text stands for a value that `omitempty` leaves out.

use orrery_api::Value;

/// Returns an object of `members`, whose values are JSON. Omits those that are empty.
pub(super) fn object(members: &[(&str, &str)]) -> String {
    let mut out = "{".to_owned();
    for (key, value) in members.iter().filter(|(_, value)| !value.is_empty()) {
        if out.len() > 1 {
            out.push(',');
        }
        Value::from(*key).write_json(&mut out);
        out.push(':');
        out.push_str(value);
    }
    out.push('}');
    out
}

/// Does what [`object`] does, for members that were computed.
pub(super) fn object_of(members: &[(&str, String)]) -> String {
    let members: Vec<_> = members.iter().map(|(key, value)| (*key, value.as_str())).collect();
    object(&members)
}

/// Returns an array of `items`, which are JSON; empty if there are none.
pub(super) fn array(items: &[String]) -> String {
    if items.is_empty() { String::new() } else { format!("[{}]", items.join(",")) }
}

/// Returns a string; empty if `text` is.
pub(super) fn string(text: &str) -> String {
    if text.is_empty() { String::new() } else { Value::from(text).to_json() }
}

/// Returns an array of strings; empty if there are none.
pub(super) fn strings(texts: &[&str]) -> String {
    let items: Vec<String> = texts.iter().map(|text| string(text)).collect();
    array(&items)
}
