//! Access and token reviews: queries about a user's identity and permissions.
//!
//! Models the kinds of authorization.k8s.io and authentication.k8s.io, which are evaluated on
//! creation and never stored.

use super::{List, Str};

/// An authentication or authorization query.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Review {
    /// A SubjectAccessReview: checks whether the subject may perform an action.
    Access(Subject, Access),
    /// A SelfSubjectRulesReview: lists the subject's rules in a namespace.
    Rules(Subject, Str),
    /// A SelfSubjectReview: returns the subject's user name and all its groups.
    Who(Subject),
    /// A TokenReview: authenticates a bearer token.
    Token(Str),
}

/// A user and groups, as claimed by the client.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Subject {
    /// The user name.
    pub user: Str,
    /// The groups claimed for the user.
    pub groups: List<Str>,
}

/// The attributes of an action to authorize.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Access {
    pub verb: Str,
    pub group: Str,
    /// The plural resource name.
    pub resource: Str,
    /// The subresource; empty for the main resource.
    pub subresource: Str,
    /// The object name; empty for any object.
    pub name: Str,
    /// The namespace; empty for all namespaces or a cluster-scoped resource.
    pub namespace: Str,
    /// The URL path of a non-resource request.
    pub path: Str,
}
