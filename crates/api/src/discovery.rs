//! What the server serves, as discovery tells it.
//!
//! Models apiserver/pkg/endpoints/discovery. Clients know it from the field table, which is the
//! same at every moment of the simulation; what is served without being stored is listed here.

use super::{Fields, Resource, Value};

/// A resource that is served.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The API group; empty for the core.
    pub group: &'static str,
    /// The version.
    pub version: &'static str,
    /// Its name in paths.
    pub plural: &'static str,
    /// Its name for one object.
    pub singular: &'static str,
    /// The kind of its objects.
    pub kind: &'static str,
    /// Abbreviations.
    pub short_names: &'static [&'static str],
    /// Whether its objects live in namespaces.
    pub namespaced: bool,
    /// What can be done with it.
    pub verbs: &'static [&'static str],
    /// Groups of resources it is in.
    pub categories: &'static [&'static str],
    /// Its parts.
    pub subresources: &'static [&'static str],
}

const CREATE: &[&str] = &["create"];

/// What is only ever asked, by creating it: group, plural, kind, whether namespaced.
const QUESTIONS: [(&str, &str, &str, bool); 7] = [
    ("", "bindings", "Binding", true),
    ("authentication.k8s.io", "selfsubjectreviews", "SelfSubjectReview", false),
    ("authentication.k8s.io", "tokenreviews", "TokenReview", false),
    ("authorization.k8s.io", "localsubjectaccessreviews", "LocalSubjectAccessReview", true),
    ("authorization.k8s.io", "selfsubjectaccessreviews", "SelfSubjectAccessReview", false),
    ("authorization.k8s.io", "selfsubjectrulesreviews", "SelfSubjectRulesReview", false),
    ("authorization.k8s.io", "subjectaccessreviews", "SubjectAccessReview", false),
];

/// Everything that is served.
pub fn all() -> Vec<Entry> {
    let objects = Resource::served().map(Entry::of);
    let questions = QUESTIONS.iter().map(|(group, plural, kind, namespaced)| Entry {
        group,
        version: "v1",
        plural,
        singular: plural.trim_end_matches('s'),
        kind,
        short_names: &[],
        namespaced: *namespaced,
        verbs: CREATE,
        categories: &[],
        subresources: &[],
    });
    objects.chain(questions).collect()
}

impl Entry {
    /// What is known of a resource by itself: of a custom one neither parts nor other names.
    pub fn of(resource: Resource) -> Self {
        let info = resource.info();
        Self {
            group: info.group,
            version: info.version,
            plural: info.plural,
            singular: info.singular,
            kind: info.kind,
            short_names: info.short_names,
            namespaced: info.namespaced,
            verbs: info.verbs,
            categories: info.categories,
            subresources: info.subresources,
        }
    }

    /// `apps/v1`, or `v1` for the core.
    pub fn group_version(&self) -> String {
        match self.group {
            "" => self.version.to_owned(),
            group => format!("{group}/{}", self.version),
        }
    }

    /// `deployments.apps`, or `pods` for the core.
    pub fn qualified(&self) -> String {
        match self.group {
            "" => self.plural.to_owned(),
            group => format!("{}.{group}", self.plural),
        }
    }
}

/// What `/version` says of a program of this version, such as `1.36.2`.
pub fn version(version: &str) -> Value {
    let minor = version.split('.').nth(1).unwrap_or_default();
    let before = minor.parse::<u32>().unwrap_or_default().saturating_sub(1).to_string();
    let whole = format!("v{version}");
    let fields = [
        ("buildDate", "1970-01-01T00:00:00Z"),
        ("compiler", "gc"),
        ("emulationMajor", "1"),
        ("emulationMinor", minor),
        ("gitCommit", ""),
        ("gitTreeState", ""),
        ("gitVersion", &whole),
        ("goVersion", "go1.26.6"),
        ("major", "1"),
        ("minCompatibilityMajor", "1"),
        ("minCompatibilityMinor", &before),
        ("minor", minor),
        ("platform", "linux/amd64"),
    ];
    fields.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect::<Fields>().into()
}
