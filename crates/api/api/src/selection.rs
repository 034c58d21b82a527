//! List options: the objects that a list, watch or deletecollection request selects.
//!
//! Models the selecting fields of apimachinery/pkg/apis/meta/v1 ListOptions.

use super::labels::{FieldSelector, Selector};
use super::paging::Version;
use super::{Object, Resource, Str};

/// A resource with a namespace, selectors and pagination options.
#[derive(Clone, PartialEq, Debug)]
pub struct Selection {
    pub resource: Resource,
    /// The namespace; empty for all namespaces.
    pub namespace: Str,
    pub labels: Selector,
    pub fields: FieldSelector,
    /// The `resourceVersion` to read at.
    pub version: Version,
    /// The maximum number of objects; 0 for no limit.
    pub limit: u64,
    /// The `continue` token from the previous page; empty for the first page.
    pub continuation: Str,
}

impl Selection {
    /// Selects every object of `resource`.
    pub fn all(resource: Resource) -> Self {
        Self {
            resource,
            namespace: Str::default(),
            labels: Selector::everything(),
            fields: FieldSelector::default(),
            version: Version::Newest,
            limit: 0,
            continuation: Str::default(),
        }
    }

    /// Returns whether `object`, which must be of this resource, is selected.
    pub fn matches(&self, object: &Object) -> bool {
        (self.namespace.is_empty() || object.namespace() == self.namespace)
            && self.labels.matches(&object.meta().labels)
            && self.fields.matches(object)
    }

    /// Returns whether every object of the resource is selected.
    pub fn is_everything(&self) -> bool {
        self.namespace.is_empty() && self.labels.is_everything() && self.fields.is_everything()
    }
}
