//! What the real kube-proxy and CoreDNS wrote and answered, compared with ours.
//!
//! A recording is a folder; who has it hands in how its files are read, so that nothing here
//! touches a disk. Order that is chance in the real programs is left out of a comparison.

mod lookups;
mod rules;

use orrery_api::{Object, Resource, Value};
use orrery_manifest as manifest;
use orrery_validation::defaults;

pub use lookups::{Lookups, lookups};
pub use rules::rules;

/// Reads a file of a recording; `None` if there is none of that name.
pub type Files<'a> = &'a dyn Fn(&str) -> Option<String>;

/// A recorded text that ours differs from.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Difference {
    /// What was recorded, such as the name of its file.
    pub what: String,
    /// The first line that only the recording has.
    pub expected: Option<String>,
    /// The first that only ours has.
    pub found: Option<String>,
}

impl std::fmt::Display for Difference {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let shown = |line: &Option<String>| line.clone().unwrap_or_else(|| "(nothing)".to_owned());
        let (expected, found) = (shown(&self.expected), shown(&self.found));
        write!(f, "  {}\n    expected: {expected}\n    found:    {found}", self.what)
    }
}

/// Compares two texts, of which the lines are in an order that both have.
fn compare(what: &str, expected: &[String], found: &[String]) -> Option<Difference> {
    let lines = expected.len().max(found.len());
    let at = (0..lines).find(|at| expected.get(*at) != found.get(*at))?;
    let of = |lines: &[String]| lines.get(at).cloned();
    Some(Difference { what: what.to_owned(), expected: of(expected), found: of(found) })
}

/// The objects of a manifest as a server stores them, as far as their defaults go.
fn objects(text: &str) -> Vec<Object> {
    let (documents, _) = manifest::read(text);
    documents.into_iter().filter_map(|document| object(document.value)).collect()
}

fn object(mut value: Value) -> Option<Object> {
    let resource = Resource::of_kind(value.at("apiVersion").text(), value.at("kind").text())?;
    let namespace = value.entry_path(&["metadata", "namespace"]);
    if namespace.is_empty() && resource.info().namespaced {
        *namespace = "default".into();
    }
    defaults::apply(resource, &mut value);
    Some(Object::load(resource, &value))
}
