//! Custom resource informers: one per CustomResourceDefinition while it is served. Their changes go
//! to the controllers that watch CustomResourceDefinitions.
//!
//! Upstream's garbage collector and quota controller poll discovery every 30 s and watch any new
//! resources. Here the definitions are watched anyway, so an informer starts as soon as its
//! resource is served, and an idle cluster sends no requests.
//!
//! Models GarbageCollector.Sync of pkg/controller/garbagecollector and its REST mapper.

use super::{Caches, SharedInformer, indexes};
use crate::manager::Out;
use orrery_api::rpc::Selection;
use orrery_api::{Key, Object, Resource, Value};
use orrery_client::{Delta, Informer};

pub(super) const CRDS: Resource = Resource::CUSTOMRESOURCEDEFINITIONS;

impl Caches {
    /// Returns the informers of custom resources.
    pub(super) fn custom(&self) -> impl Iterator<Item = &Informer> {
        let first = self.shared.partition_point(|shared| !shared.resource.is_custom());
        self.shared[first..].iter().map(|shared| &*shared.informer)
    }

    /// Returns the resource for `kind` in `api_version`, in its storage version; `None` if it is
    /// not served.
    pub fn resource_of(&self, api_version: &str, kind: &str) -> Option<Resource> {
        if let Some(resource) = Resource::of_kind(api_version, kind) {
            return Some(resource.stored());
        }
        let (group, version) = api_version.split_once('/')?;
        let has_kind = |resource: &Resource| {
            let info = resource.info();
            (info.group, info.kind) == (group, kind)
        };
        let resource = self.custom().map(Informer::resource).find(has_kind)?;
        let definition = self.of(CRDS).get(&Key::new("", &resource.qualified()))?;
        served_versions(&definition.to_value())
            .any(|entry| entry.at("name").text() == version)
            .then_some(resource)
    }

    /// Starts and stops informers after definitions have changed. Returns whether any was removed,
    /// which may unblock controllers that wait for it to sync.
    pub(super) fn sync_custom_informers(&mut self, deltas: &[Delta], out: &mut Out) -> bool {
        let mut removed_any = false;
        for delta in deltas {
            let [before, after] =
                [&delta.before, &delta.after].map(|o| o.as_ref().and_then(storage_resource));
            if before == after {
                continue;
            }
            if let Some(resource) = before {
                self.shared.retain(|shared| shared.resource != resource);
                self.client.abandon(out, |token| *token == resource);
                removed_any = true;
            }
            if let Some(resource) = after {
                self.start_custom_informer(resource, out);
            }
        }
        removed_any
    }

    fn start_custom_informer(&mut self, resource: Resource, out: &mut Out) {
        let position =
            |of: Resource| self.shared.binary_search_by_key(&of, |shared| shared.resource);
        let (Err(at), Ok(definitions)) = (position(resource), position(CRDS)) else { return };
        let watchers = self.shared[definitions].watchers.clone();
        let mut informer = Informer::new(Selection::all(resource), indexes(resource));
        informer.start(&mut self.client, out, resource);
        self.shared.insert(at, SharedInformer { resource, informer: informer.into(), watchers });
    }
}

/// Returns the versions that a definition serves; none until it is established.
fn served_versions(definition: &Value) -> impl Iterator<Item = &Value> {
    let conditions = definition.at_path(&["status", "conditions"]).items();
    let is_established = conditions
        .iter()
        .any(|c| c.at("type").text() == "Established" && c.at("status").text() == "True");
    let versions = definition.at_path(&["spec", "versions"]).items().iter();
    versions.filter(move |version| is_established && version.at("served").as_bool() == Some(true))
}

/// Returns a definition's resource in its storage version, if that version is served.
fn storage_resource(definition: &Object) -> Option<Resource> {
    let value = definition.to_value();
    let version =
        served_versions(&value).find(|version| version.at("storage").as_bool() == Some(true))?;
    Some(Resource::defined(&value, version.at("name").text()))
}
