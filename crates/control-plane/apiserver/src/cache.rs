//! The watch cache: all objects at one revision, and a history of recent changes.
//!
//! Models staging/src/k8s.io/apiserver/pkg/storage/cacher. A single etcd watch feeds it; lists and
//! watches are served from it.

use std::sync::{Arc, OnceLock};

use super::custom::is_version_of;
use super::rbac::BindingIndex;
use super::storage::{Stored, change_of, object_at};
use orrery_api::registry::ResourceMap;
use orrery_api::types::Pod;
use orrery_api::{Change, Collection, Key, Object, Resource, Str};
use orrery_etcd::mvcc::{Event, KeyValue};
use orrery_sim::{Log, Set};

/// Maximum number of changes kept for watches that start in the past, across all resources.
/// Upstream keeps up to 100 Ki per resource, and at least 75 s' worth.
const HISTORY_MAX: usize = 16 * 1024;

/// The number of changes after which every downstream cache is expected to have applied a change.
const FOLLOWERS_LAG_MAX: u64 = 512;

/// All objects by resource, and the recent changes.
#[derive(Clone, Debug, Default)]
pub(crate) struct WatchCache {
    /// The objects that were loaded and cannot be decrypted, each with the reason.
    pub undecryptable: Arc<[(Object, &'static str)]>,
    /// The server's flags, kept here because authorization and admission need them with the
    /// objects.
    pub options: Arc<super::Options>,
    collections: ResourceMap<Collection>,
    changes: Log<Arc<Change>>,
    revision: u64,
    /// The newest revision that is no longer in the history.
    trimmed_revision: u64,
    /// An index of pods by node, built on first use and maintained from then on. Most clusters
    /// never need it.
    pods_by_node: OnceLock<Set<(Str, Key)>>,
    /// An index of role bindings by subject, also lazy: administrators and most components need no
    /// role.
    bindings: OnceLock<BindingIndex>,
}

/// Returns a pod's entry in the by-node index, or `None` if it is not bound.
fn node_index_entry(object: &Object) -> Option<(Str, Key)> {
    let node = &object.get::<Pod>()?.spec.node_name;
    (!node.is_empty()).then(|| (node.clone(), object.key()))
}

impl WatchCache {
    /// Returns the resources that have, or have had, objects.
    pub(crate) fn resources(&self) -> impl Iterator<Item = Resource> {
        self.collections.iter().map(|(resource, _)| resource)
    }

    /// Builds the cache from the contents of etcd at `revision`.
    pub(crate) fn load(kvs: &[Arc<KeyValue<Stored>>], revision: u64) -> Self {
        let mut cache = Self { revision, trimmed_revision: revision, ..Self::default() };
        for object in kvs.iter().filter_map(|kv| object_at(kv)) {
            cache.collections.get_or_default(object.resource()).insert(object);
        }
        cache
    }

    /// Adds an object that etcd does not have, to a copy of the cache.
    pub(crate) fn insert(&mut self, object: Object) {
        self.pods_by_node.take();
        self.bindings.take();
        self.collections.get_or_default(object.resource()).insert(object);
    }

    /// Returns the revision that the cache is synced to.
    pub(crate) fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns all objects of a resource.
    pub(crate) fn collection(&self, resource: Resource) -> Option<&Collection> {
        self.collections.get(resource)
    }

    pub(crate) fn get(&self, resource: Resource, key: &Key) -> Option<&Object> {
        self.collections.get(resource)?.get(key)
    }

    /// Returns all objects of a resource, in whichever version each is stored.
    pub(crate) fn in_all_versions(&self, resource: Resource) -> Collection {
        if !resource.is_custom() {
            return self.collection(resource).cloned().unwrap_or_default();
        }
        self.versions_of(resource).flat_map(Collection::iter).cloned().collect()
    }

    /// Returns an object, in whichever version it is stored.
    pub(crate) fn in_any_version(&self, resource: Resource, key: &Key) -> Option<&Object> {
        match resource.is_custom() {
            true => self.versions_of(resource).find_map(|all| all.get(key)),
            false => self.get(resource, key),
        }
    }

    fn versions_of(&self, resource: Resource) -> impl Iterator<Item = &Collection> {
        let all = self.collections.iter();
        all.filter(move |(other, _)| is_version_of(*other, resource)).map(|(_, all)| all)
    }

    /// Returns the pods bound to a node.
    pub(crate) fn pods_on(&self, node: &str) -> impl Iterator<Item = &Object> {
        let pods = self.collection(Resource::PODS);
        let pods_by_node = self.pods_by_node.get_or_init(|| {
            let entries = pods.into_iter().flat_map(Collection::iter).filter_map(node_index_entry);
            entries.map(|entry| (entry, ())).collect()
        });
        let node = Str::from(node);
        let on_node = pods_by_node.range((node.clone(), Key::default())..);
        let on_node = on_node.take_while(move |((bound_node, _), ())| *bound_node == node);
        on_node.filter_map(move |((_, key), ())| pods?.get(key))
    }

    /// Returns the index of role bindings by subject.
    pub(crate) fn bindings(&self) -> &BindingIndex {
        self.bindings.get_or_init(|| BindingIndex::of(self))
    }

    /// Applies etcd events up to `revision` and returns them as object changes.
    pub(crate) fn apply_events(
        &mut self,
        events: &[Arc<Event<Stored>>],
        revision: u64,
    ) -> Vec<Arc<Change>> {
        let mut changes = Vec::with_capacity(events.len());
        for change in events.iter().filter_map(|event| change_of(event)) {
            let resource = change.object().resource();
            if let Some(pods_by_node) = self.pods_by_node.get_mut()
                && resource == Resource::PODS
            {
                let entry = |object: &Option<Object>| object.as_ref().and_then(node_index_entry);
                let before = entry(&change.before);
                let after = entry(&change.after);
                if before != after {
                    before.into_iter().for_each(|entry| _ = pods_by_node.remove(&entry));
                    after.into_iter().for_each(|entry| _ = pods_by_node.add(entry));
                }
            }
            if let Some(bindings) = self.bindings.get_mut() {
                bindings.apply_change(&change);
            }
            if resource.is_custom()
                && let Some(before) = change.before.as_ref().filter(|it| it.resource() != resource)
            {
                self.collections.get_or_default(before.resource()).remove(&before.key());
            }
            self.collections.get_or_default(resource).follow(&change);
            let at = self.changes.push(change.clone());
            if let Some(old) = at.checked_sub(FOLLOWERS_LAG_MAX).and_then(|at| self.changes.get(at))
            {
                old.forget_followed();
            }
            changes.push(change);
        }
        self.revision = self.revision.max(revision);
        if self.changes.len() > HISTORY_MAX + HISTORY_MAX / 8 {
            let cut = self.changes.end() - HISTORY_MAX as u64;
            self.trimmed_revision =
                self.changes.get(cut - 1).map_or(self.trimmed_revision, |c| c.revision);
            self.changes.cut_front(cut);
        }
        changes
    }

    /// Returns the changes after `revision`, oldest first, or `None` if the history no longer
    /// reaches back that far.
    pub(crate) fn since(&self, revision: u64) -> Option<impl Iterator<Item = &Arc<Change>>> {
        if revision < self.trimmed_revision {
            return None;
        }
        let from = self.changes.partition_point(|change| change.revision <= revision);
        Some(self.changes.range(from..self.changes.end()))
    }

    /// Returns the oldest revision from which a watch can start.
    pub(crate) fn oldest(&self) -> u64 {
        self.trimmed_revision
    }
}
