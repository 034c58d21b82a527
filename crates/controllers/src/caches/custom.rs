//! Caches of custom resources: one for each definition, as long as it serves its objects. They
//! tell whoever watches definitions.
//!
//! Upstream's garbage collector and quota controller ask discovery for all resources every 30 s and
//! watch what is new. Here definitions are watched anyway, and what they serve is followed as soon
//! as one says so, so that a cluster at rest asks nothing.
//!
//! Models GarbageCollector.Sync of pkg/controller/garbagecollector and its REST mapper.

use super::{Caches, Shared, indexes};
use crate::manager::Out;
use orrery_api::rpc::Selection;
use orrery_api::{Key, Object, Resource, Value};
use orrery_client::{Delta, Informer};

/// What serves custom resources.
pub(super) const DEFINITIONS: Resource = Resource::CUSTOMRESOURCEDEFINITIONS;

impl Caches {
    /// The caches of custom resources.
    pub(super) fn custom(&self) -> impl Iterator<Item = &Informer> {
        let first = self.shared.partition_point(|shared| !shared.resource.is_custom());
        self.shared[first..].iter().map(|shared| &shared.informer)
    }

    /// The resource whose objects are of `kind` in `api_version`, in the form in which they are
    /// stored; `None` if nobody serves it.
    pub fn resource_of(&self, api_version: &str, kind: &str) -> Option<Resource> {
        if let Some(resource) = Resource::of_kind(api_version, kind) {
            return Some(resource.stored());
        }
        let (group, version) = api_version.split_once('/')?;
        let is_it = |resource: &Resource| {
            let info = resource.info();
            (info.group, info.kind) == (group, kind)
        };
        let resource = self.custom().map(Informer::resource).find(is_it)?;
        let definition = self.of(DEFINITIONS).get(&Key::new("", &resource.qualified()))?;
        served(&definition.to_value())
            .any(|own| own.at("name").text() == version)
            .then_some(resource)
    }

    /// Definitions have changed: follows the resources that they serve now. Says whether any was
    /// given up, which nobody has to wait for any longer.
    pub(super) fn follow(&mut self, deltas: &[Delta], out: &mut Out) -> bool {
        let mut given_up = false;
        for delta in deltas {
            let [before, after] =
                [&delta.before, &delta.after].map(|o| o.as_ref().and_then(stored));
            if before == after {
                continue;
            }
            if let Some(resource) = before {
                self.shared.retain(|shared| shared.resource != resource);
                self.client.abandon(out, |token| *token == resource);
                given_up = true;
            }
            if let Some(resource) = after {
                self.begin(resource, out);
            }
        }
        given_up
    }

    fn begin(&mut self, resource: Resource, out: &mut Out) {
        let place = |of: Resource| self.shared.binary_search_by_key(&of, |shared| shared.resource);
        let (Err(at), Ok(definitions)) = (place(resource), place(DEFINITIONS)) else { return };
        let watchers = self.shared[definitions].watchers.clone();
        let mut informer = Informer::new(Selection::all(resource), indexes(resource));
        informer.start(&mut self.client, out, resource);
        self.shared.insert(at, Shared { resource, informer, watchers });
    }
}

/// The versions that a definition serves; none before it is established.
fn served(definition: &Value) -> impl Iterator<Item = &Value> {
    let conditions = definition.at_path(&["status", "conditions"]).items();
    let is_established = conditions
        .iter()
        .any(|c| c.at("type").text() == "Established" && c.at("status").text() == "True");
    let versions = definition.at_path(&["spec", "versions"]).items().iter();
    versions.filter(move |version| is_established && version.at("served").as_bool() == Some(true))
}

/// The resource in whose form the objects of a definition are stored, if that is served.
fn stored(definition: &Object) -> Option<Resource> {
    let value = definition.to_value();
    let version = served(&value).find(|version| version.at("storage").as_bool() == Some(true))?;
    Some(Resource::defined(&value, version.at("name").text()))
}
