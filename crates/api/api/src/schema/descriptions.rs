//! OpenAPI descriptions of types and fields, for `kubectl explain` and the OpenAPI documents.
//!
//! Generated with the field table. Each type is a line with its name and description, followed by
//! one line per field, indented by a space. Lists and the types of the supplement have the names of
//! their definitions. In a description, `\n` is a newline and `\\` a backslash; `=KEY` reuses the
//! description of an earlier type or field. Native builds embed the file; the page fetches it on
//! demand and calls [`provide`].
//!
//! Invariant: no component acts on descriptions; only `explain` and the OpenAPI documents print
//! them.

use std::sync::OnceLock;

use super::{Ty, Type, defined_as};
use crate::Value;
use orrery_sim::VecMap;

/// The descriptions by key: `PodSpec`, `PodSpec.containers`.
type Descriptions = VecMap<String, &'static str>;

static DESCRIPTIONS: OnceLock<Descriptions> = OnceLock::new();

#[cfg(not(target_arch = "wasm32"))]
fn texts() -> Option<&'static Descriptions> {
    Some(DESCRIPTIONS.get_or_init(|| parse(include_str!("descriptions.txt"))))
}

#[cfg(target_arch = "wasm32")]
fn texts() -> Option<&'static Descriptions> {
    DESCRIPTIONS.get()
}

/// Installs the descriptions file after it has been fetched.
pub fn provide(file: String) {
    // A second call has the same content, so it can be ignored.
    let _ = DESCRIPTIONS.set(parse(file.leak()));
}

/// Returns the description of a type; empty if it has none or the descriptions are not loaded.
pub fn of_type(ty: &Type) -> String {
    text(ty.key)
}

/// Returns the description of a field.
pub fn of_field(ty: &Type, field: &str) -> String {
    text(&format!("{}.{field}", ty.key))
}

/// Returns the description of a non-struct type such as `Time` or `Quantity`. `go_type` identifies
/// a `Ty::Any`.
pub fn of_plain(ty: Ty, go_type: Option<&str>) -> String {
    match ty {
        Ty::Time => text("Time"),
        Ty::MicroTime => text("MicroTime"),
        Ty::Quantity => text("Quantity"),
        Ty::IntOrString => text("IntOrString"),
        Ty::Any => text(go_type.and_then(|name| name.rsplit('.').next()).unwrap_or_default()),
        _ => String::new(),
    }
}

/// Returns the descriptions of a type and its fields, given its OpenAPI definition name.
pub fn of_definition(name: &str) -> (String, Vec<(&'static str, String)>) {
    let Some(ty) = defined_as(name) else { return (text(key_of(name)), Vec::new()) };
    let fields = ty.fields.iter().map(|field| (field.name, of_field(ty, field.name)));
    (of_type(ty), fields.collect())
}

/// Returns the description of a property, given the name of its definition.
pub fn of_property(definition: &str, property: &str) -> String {
    text(&format!("{}.{property}", key_of(definition)))
}

/// Adds the descriptions to the OpenAPI schema of a built-in definition, and to its properties.
pub fn describe(definition: &str, schema: &mut Value) {
    let set = |schema: &mut Value, key: &str| {
        let description = text(key);
        if !description.is_empty() {
            *schema.entry("description") = description.into();
        }
    };
    let key = key_of(definition);
    set(schema, key);
    let Some(properties) = schema.make_map().get_mut("properties") else { return };
    for (name, property) in properties.make_map().iter_mut() {
        set(property, &format!("{key}.{name}"));
    }
}

/// Returns the name under which the file lists a definition. Scalars such as `Time` have no package
/// there.
fn key_of(definition: &str) -> &str {
    match defined_as(definition) {
        Some(ty) => ty.key,
        None if texts().is_some_and(|texts| texts.contains_key(definition)) => definition,
        None => definition.rsplit('.').next().unwrap_or(definition),
    }
}

fn text(key: &str) -> String {
    let found = texts().and_then(|texts| texts.get(key)).copied().unwrap_or_default();
    let mut out = String::with_capacity(found.len());
    let mut chars = found.chars();
    while let Some(ch) = chars.next() {
        match ch {
            '\\' => out.extend(chars.next().map(|ch| if ch == 'n' { '\n' } else { ch })),
            _ => out.push(ch),
        }
    }
    out
}

fn parse(file: &'static str) -> Descriptions {
    let mut texts = Descriptions::new();
    let mut ty = "";
    for line in file.lines() {
        let (key, text) = match line.strip_prefix(' ') {
            Some(line) => {
                let (field, text) = line.split_once(' ').unwrap_or((line, ""));
                (format!("{ty}.{field}"), text)
            }
            None => {
                let (name, text) = line.split_once(' ').unwrap_or((line, ""));
                ty = name;
                (name.to_owned(), text)
            }
        };
        let referenced = text.strip_prefix('=').and_then(|key| texts.get(key));
        let text = referenced.copied().unwrap_or(text);
        texts.insert(key, text);
    }
    texts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::named;

    #[test]
    fn parses_all_syntax() {
        let texts = parse("A An a.\n b a\\n\\\\b\n c \nB =A.b\n a =A\n");
        let expected = [("A", "An a."), ("A.b", "a\\n\\\\b"), ("A.c", ""), ("B", "a\\n\\\\b")];
        assert_eq!(texts.len(), 5);
        assert!(expected.iter().all(|(key, text)| texts[*key] == *text), "{texts:?}");
        assert_eq!(texts["B.a"], "An a.");
    }

    #[test]
    fn descriptions_match_the_api_reference() {
        let pod = named("PodSpec").unwrap();
        assert_eq!(of_type(pod), "PodSpec is a description of a pod.");
        let policy = of_field(pod, "restartPolicy");
        assert!(policy.contains("\n\nPossible enum values:\n - `\"Always\"`\n"), "{policy}");
        assert!(of_plain(Ty::Quantity, None).starts_with("Quantity is a fixed-point"));
        assert!(of_plain(Ty::Any, Some("v1.JSON")).starts_with("JSON represents any valid JSON"));
        let (text, fields) = of_definition("io.k8s.api.core.v1.PodSpec");
        assert_eq!((text, fields.len()), (of_type(pod), pod.fields.len()));
        assert_eq!(of_definition("io.example.Nope"), (String::new(), Vec::new()));
    }
}
