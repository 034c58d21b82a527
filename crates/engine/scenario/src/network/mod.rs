//! Conformance checks of kube-proxy and CoreDNS: compares simulated rules and DNS responses with
//! real recordings.
//!
//! A recording is a directory. The caller supplies a function that reads its files, so this module
//! does no I/O. Order that is nondeterministic in the real programs is ignored.

mod lookups;
mod rules;

use orrery_api::{Object, Resource, Value};
use orrery_manifest as manifest;
use orrery_validation::defaults;

pub use lookups::{Lookups, lookups};
pub use rules::rules;

/// A function that reads a file of a recording; `None` if it does not exist.
pub type Files<'a> = &'a dyn Fn(&str) -> Option<String>;

/// A mismatch between a recording and the simulation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Difference {
    /// A label for the recorded item, such as its file name.
    pub what: String,
    /// The recorded line at the first mismatch.
    pub expected: Option<String>,
    /// The simulated line at the first mismatch.
    pub found: Option<String>,
}

impl std::fmt::Display for Difference {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let display =
            |line: &Option<String>| line.clone().unwrap_or_else(|| "(nothing)".to_owned());
        let expected = display(&self.expected);
        let found = display(&self.found);
        write!(f, "  {}\n    expected: {expected}\n    found:    {found}", self.what)
    }
}

/// Returns the first difference between two identically ordered lists of lines.
fn compare(what: &str, expected: &[String], found: &[String]) -> Option<Difference> {
    let lines = expected.len().max(found.len());
    let at = (0..lines).find(|at| expected.get(*at) != found.get(*at))?;
    let line_in = |lines: &[String]| lines.get(at).cloned();
    Some(Difference { what: what.to_owned(), expected: line_in(expected), found: line_in(found) })
}

/// Parses the objects of a manifest and applies the apiserver's defaults.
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
