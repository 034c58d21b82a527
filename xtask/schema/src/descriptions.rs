//! Generates the API reference descriptions from the same OpenAPI document as the field table.
//!
//! They total half a megabyte, so they go in a separate file that the page loads when idle. The
//! format is documented with its parser, in crates/api/src/schema/descriptions.rs.

use std::collections::BTreeMap;

use serde_json::Value;

/// Returns the descriptions file for `types`, given as (definition, name).
pub fn table<'a>(definitions: &Value, types: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let mut said = BTreeMap::new();
    let mut out = String::new();
    for (definition, name) in types {
        let definition = &definitions[definition];
        out += &line(name, name, definition, &mut said);
        let properties: BTreeMap<_, _> =
            definition["properties"].as_object().into_iter().flatten().collect();
        for (field, property) in properties {
            let place = format!("{name}.{field}");
            out += &line(&format!(" {field}"), &place, property, &mut said);
        }
    }
    out
}

/// Returns the line for `path`: its description, or a reference to an identical earlier one.
fn line(start: &str, place: &str, schema: &Value, said: &mut BTreeMap<String, String>) -> String {
    let text = schema["description"].as_str().unwrap_or_default();
    let text = text.replace('\\', "\\\\").replace('\n', "\\n");
    let text = match said.get(&text) {
        Some(first) if first.len() < text.len() => format!("={first}"),
        _ => {
            said.insert(text.clone(), place.to_owned());
            text
        }
    };
    format!("{start} {text}\n")
}
