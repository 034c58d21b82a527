//! Lets an observer outside the cluster read the watch cache, without a request or a record.

use std::sync::Arc;

use orrery_api::{Change, Collection, Resource};

use super::{Apiserver, custom};

#[doc(hidden)]
impl Apiserver {
    /// Returns the built-in or custom resource that kubectl knows by this name.
    pub fn resource_named(&self, name: &str) -> Option<Resource> {
        Resource::named(name).or_else(|| {
            let served = custom::served(&self.cache);
            served.iter().find(|it| it.is_called(name)).map(|it| it.resource)
        })
    }

    /// Returns all objects of a resource, each in the version in which it is stored.
    pub fn objects(&self, resource: Resource) -> Collection {
        self.cache.in_all_versions(resource)
    }

    /// Returns the changes to a resource after `revision`, oldest first, or `None` if the history
    /// does not reach back that far.
    pub fn changes_since(&self, resource: Resource, revision: u64) -> Option<Vec<Arc<Change>>> {
        let is_wanted = |other: Resource| {
            other == resource || resource.is_custom() && custom::is_version_of(other, resource)
        };
        let changes = self.cache.since(revision)?;
        Some(changes.filter(|it| is_wanted(it.object().resource())).cloned().collect())
    }
}
