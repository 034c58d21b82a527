//! API discovery: the resources that the apiserver serves.
//!
//! Models apiserver/pkg/endpoints/discovery. Clients read stored resources from the field table,
//! which never changes during a simulation. Virtual resources, which are never stored, are listed
//! here.

use super::{Fields, Resource, Value};

/// A served resource (`APIResource`).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The API group; empty for the core group.
    pub group: &'static str,
    pub version: &'static str,
    /// The resource name used in URL paths.
    pub plural: &'static str,
    pub singular: &'static str,
    pub kind: &'static str,
    pub short_names: &'static [&'static str],
    pub namespaced: bool,
    pub verbs: &'static [&'static str],
    /// The categories that include the resource, such as `all`.
    pub categories: &'static [&'static str],
    pub subresources: &'static [&'static str],
}

const CREATE: &[&str] = &["create"];

/// The virtual resources, which support only `create`: group, plural, kind, namespaced.
const VIRTUAL_RESOURCES: [(&str, &str, &str, bool); 7] = [
    ("", "bindings", "Binding", true),
    ("authentication.k8s.io", "selfsubjectreviews", "SelfSubjectReview", false),
    ("authentication.k8s.io", "tokenreviews", "TokenReview", false),
    ("authorization.k8s.io", "localsubjectaccessreviews", "LocalSubjectAccessReview", true),
    ("authorization.k8s.io", "selfsubjectaccessreviews", "SelfSubjectAccessReview", false),
    ("authorization.k8s.io", "selfsubjectrulesreviews", "SelfSubjectRulesReview", false),
    ("authorization.k8s.io", "subjectaccessreviews", "SubjectAccessReview", false),
];

/// Returns all built-in served resources.
pub fn all() -> Vec<Entry> {
    entries().collect()
}

/// Iterates over what [`all`] returns.
pub fn entries() -> impl Iterator<Item = Entry> {
    let objects = Resource::served().map(Entry::of);
    let virtual_resources =
        VIRTUAL_RESOURCES.iter().map(|(group, plural, kind, namespaced)| Entry {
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
    objects.chain(virtual_resources)
}

/// Returns a version's sort key: GA above beta above alpha, then by number. Models
/// apimachinery/pkg/version CompareKubeAwareVersionStrings.
pub fn rank(version: &str) -> (u8, u32, u32) {
    let number = |text: &str| text.parse().unwrap_or(0);
    let rest = version.trim_start_matches('v');
    match (rest.split_once("beta"), rest.split_once("alpha")) {
        (Some((major, minor)), _) => (1, number(major), number(minor)),
        (None, Some((major, minor))) => (0, number(major), number(minor)),
        (None, None) => (2, number(rest), 0),
    }
}

impl Entry {
    /// Returns the entry for `resource`. For a custom resource it has no subresources or aliases.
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

    /// Returns the group version, such as `apps/v1`, or `v1` for the core group.
    pub fn group_version(&self) -> String {
        match self.group {
            "" => self.version.to_owned(),
            group => format!("{group}/{}", self.version),
        }
    }

    /// Returns the group-qualified name, such as `deployments.apps`, or `pods` for the core group.
    pub fn qualified(&self) -> String {
        match self.group {
            "" => self.plural.to_owned(),
            group => format!("{}.{group}", self.plural),
        }
    }
}

/// Returns the `/version` response for a version such as `1.36.2`.
pub fn version(version: &str) -> Value {
    let minor = version.split('.').nth(1).unwrap_or_default();
    let previous_minor = minor.parse::<u32>().unwrap_or_default().saturating_sub(1).to_string();
    let git_version = format!("v{version}");
    let fields = [
        ("buildDate", "1970-01-01T00:00:00Z"),
        ("compiler", "gc"),
        ("emulationMajor", "1"),
        ("emulationMinor", minor),
        ("gitCommit", ""),
        ("gitTreeState", ""),
        ("gitVersion", &git_version),
        ("goVersion", "go1.26.6"),
        ("major", "1"),
        ("minCompatibilityMajor", "1"),
        ("minCompatibilityMinor", &previous_minor),
        ("minor", minor),
        ("platform", "linux/amd64"),
    ];
    fields.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect::<Fields>().into()
}
