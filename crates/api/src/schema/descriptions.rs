//! What the API reference says of types and fields.
//!
//! Generated beside the field table. A type is a line, its name and what is said of it; its fields
//! follow, a space before each. Within a text `\n` ends a line and `\\` is a backslash; `=PLACE`
//! says that the same is said of a type or field further up. Native programs hold the texts; the
//! page loads them after its first paint and [`provide`]s them. Invariant: the simulation reads
//! none of them, only what `explain` prints does, and what real clients are told.

use std::sync::OnceLock;

use super::{TYPES, Ty, Type};
use orrery_sim::VecMap;

/// The texts by place: `PodSpec`, `PodSpec.containers`.
type Texts = VecMap<String, &'static str>;

static TEXTS: OnceLock<Texts> = OnceLock::new();

#[cfg(not(target_arch = "wasm32"))]
fn texts() -> Option<&'static Texts> {
    Some(TEXTS.get_or_init(|| read(include_str!("descriptions.txt"))))
}

#[cfg(target_arch = "wasm32")]
fn texts() -> Option<&'static Texts> {
    TEXTS.get()
}

/// Takes the file of descriptions, once it has been loaded.
pub fn provide(file: String) {
    // Whoever loads it twice brings the same.
    let _ = TEXTS.set(read(file.leak()));
}

/// What is said of a type; empty where nothing is, or where the texts have not been loaded.
pub fn of_type(ty: &Type) -> String {
    text(ty.key)
}

/// What is said of a field of a type.
pub fn of_field(ty: &Type, field: &str) -> String {
    text(&format!("{}.{field}", ty.key))
}

/// What is said of the plain value that a field holds; `go_type` is what Go calls it.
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

/// What is said of a type and of its fields, by the name that OpenAPI has for it.
pub fn of_definition(name: &str) -> (String, Vec<(&'static str, String)>) {
    let (package, short) = name.rsplit_once('.').unwrap_or_default();
    let Some(ty) = TYPES.iter().find(|ty| ty.name == short && ty.package == package) else {
        return (text(short), Vec::new());
    };
    let fields = ty.fields.iter().map(|field| (field.name, of_field(ty, field.name)));
    (of_type(ty), fields.collect())
}

fn text(place: &str) -> String {
    let found = texts().and_then(|texts| texts.get(place)).copied().unwrap_or_default();
    let mut out = String::with_capacity(found.len());
    let mut signs = found.chars();
    while let Some(sign) = signs.next() {
        match sign {
            '\\' => out.extend(signs.next().map(|sign| if sign == 'n' { '\n' } else { sign })),
            _ => out.push(sign),
        }
    }
    out
}

fn read(file: &'static str) -> Texts {
    let mut texts = Texts::new();
    let mut ty = "";
    for line in file.lines() {
        let (place, text) = match line.strip_prefix(' ') {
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
        let same = text.strip_prefix('=').and_then(|place| texts.get(place));
        let text = same.copied().unwrap_or(text);
        texts.insert(place, text);
    }
    texts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::named;

    #[test]
    fn reads_every_sign() {
        let texts = read("A An a.\n b a\\n\\\\b\n c \nB =A.b\n a =A\n");
        let expected = [("A", "An a."), ("A.b", "a\\n\\\\b"), ("A.c", ""), ("B", "a\\n\\\\b")];
        assert_eq!(texts.len(), 5);
        assert!(expected.iter().all(|(place, text)| texts[*place] == *text), "{texts:?}");
        assert_eq!(texts["B.a"], "An a.");
    }

    #[test]
    fn says_what_the_reference_says() {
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
