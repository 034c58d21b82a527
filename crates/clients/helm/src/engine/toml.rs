//! `toToml`. Models the encoder of BurntSushi/toml.

use crate::values::entries;
use orrery_api::Value;
use orrery_cli_runtime::printers::go_template::go_printed;
use orrery_sim::budget::{Exceeded, check_size};

pub(super) fn encode(value: &Value) -> Result<String, Exceeded> {
    let mut out = String::new();
    match value {
        Value::Map(_) | Value::Null => table(value, "", "", &mut out)?,
        other => out = inline(other),
    }
    Ok(out)
}

/// Returns the tables of a value that is one, or a list of nothing else.
fn tables(value: &Value) -> &[Value] {
    match value {
        Value::Map(_) => std::slice::from_ref(value),
        _ if value.items().iter().all(|it| it.as_map().is_some()) => value.items(),
        _ => &[],
    }
}

/// Writes the plain members of a table, and then the tables in it, whose names get `prefix`.
fn table(value: &Value, prefix: &str, indent: &str, out: &mut String) -> Result<(), Exceeded> {
    for (name, member) in entries(value).filter(|(_, it)| !it.is_null() && tables(it).is_empty()) {
        *out += &format!("{indent}{} = {}\n", key(name), inline(member));
    }
    for (name, member) in entries(value) {
        let is_list = member.as_map().is_none();
        for inner in tables(member) {
            check_size(out.len())?;
            if !out.is_empty() && (is_list || prefix.is_empty()) {
                out.push('\n');
            }
            let path = format!("{prefix}{}", key(name));
            *out += indent;
            *out += &if is_list { format!("[[{path}]]\n") } else { format!("[{path}]\n") };
            table(inner, &format!("{path}."), &format!("{indent}  "), out)?;
        }
    }
    Ok(())
}

fn inline(value: &Value) -> String {
    match value {
        Value::Str(text) => string(text),
        Value::List(all) => format!("[{}]", all.iter().map(inline).collect::<Vec<_>>().join(", ")),
        Value::Map(_) => {
            let all = entries(value).filter(|(_, it)| !it.is_null());
            let all = all.map(|(name, it)| format!("{} = {}", key(name), inline(it)));
            format!("{{{}}}", all.collect::<Vec<_>>().join(", "))
        }
        Value::Float(_) if !go_printed(value).contains(['.', 'e']) => go_printed(value) + ".0",
        _ => go_printed(value),
    }
}

fn key(name: &str) -> String {
    let is_bare = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_' || c == '-');
    if is_bare && !name.is_empty() { name.to_owned() } else { string(name) }
}

fn string(text: &str) -> String {
    let mut out = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' | '\n' | '\r' | '\t' => out.extend(c.escape_default()),
            _ if c.is_ascii_control() => out += &format!("\\u{:04x}", u32::from(c)),
            _ => out.push(c),
        }
    }
    out + "\""
}
