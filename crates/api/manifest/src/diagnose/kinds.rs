//! The kinds that Kubernetes v1.36 serves, and how far the simulation supports each. A manifest of
//! such a kind is valid even if the simulation ignores it.

use orrery_api::Resource;

/// The level of support for a kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum KindSupport {
    /// A simulated component acts on the objects.
    Simulated(Resource),
    /// The objects are stored, but no component acts on them.
    Stored(Resource),
    /// The kind is valid but not served here.
    NotServed,
    /// The kind does not exist.
    Unknown,
}

/// Returns the level of support for `kind` in `api_version`.
pub(super) fn support(api_version: &str, kind: &str) -> KindSupport {
    match Resource::of_kind(api_version, kind) {
        Some(resource) if is_simulated(resource) => KindSupport::Simulated(resource),
        Some(resource) => KindSupport::Stored(resource),
        None if request_kinds().any(|other| other == (api_version, kind)) => KindSupport::NotServed,
        None => KindSupport::Unknown,
    }
}

/// Returns whether a simulated component acts on objects of `resource`.
fn is_simulated(resource: Resource) -> bool {
    const STORED_ONLY: [&str; 5] = [
        "CSIStorageCapacity",
        "FlowSchema",
        "PodTemplate",
        "PriorityLevelConfiguration",
        "VolumeAttributesClass",
    ];
    !resource.api_version().starts_with("resource.k8s.io/")
        && !STORED_ONLY.contains(&resource.info().kind)
}

/// Returns every known pair of API version and kind.
pub(crate) fn all() -> impl Iterator<Item = (String, &'static str)> {
    let served = Resource::served().map(|r| (r.api_version(), r.info().kind));
    let request_kinds =
        request_kinds().filter(|(version, kind)| Resource::of_kind(version, kind).is_none());
    served.chain(request_kinds.map(|(version, kind)| (version.to_owned(), kind)))
}

fn request_kinds() -> impl Iterator<Item = (&'static str, &'static str)> {
    REQUEST_KINDS.iter().flat_map(|(version, kinds)| kinds.iter().map(|kind| (*version, *kind)))
}

/// Kinds that are requests to the server rather than stored objects. From the discovery documents
/// of a v1.36 API server.
const REQUEST_KINDS: &[(&str, &[&str])] = &[
    ("v1", &["Binding"]),
    ("authentication.k8s.io/v1", &["SelfSubjectReview", "TokenReview"]),
    (
        "authorization.k8s.io/v1",
        &[
            "LocalSubjectAccessReview",
            "SelfSubjectAccessReview",
            "SelfSubjectRulesReview",
            "SubjectAccessReview",
        ],
    ),
];
