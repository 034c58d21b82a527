//! The watch cache: all objects as of one revision, and the latest changes.
//!
//! Models staging/src/k8s.io/apiserver/pkg/storage/cacher. Fed by one watch of the store; lists and
//! watches are answered from here.

use std::sync::{Arc, OnceLock};

use super::rbac::Bindings;
use super::storage::{Stored, change_of, object_at};
use orrery_api::types::Pod;
use orrery_api::{Change, Collection, Key, Object, Resource, Str};
use orrery_etcd::mvcc::{Event, KeyValue};
use orrery_sim::{Log, Set, VecMap};

/// Changes remembered for watches that begin in the past, all resources together.
/// Upstream keeps up to 100 Ki of each resource, and at least 75 s' worth.
const HISTORY_MAX: usize = 16 * 1024;

/// So many changes later, every cache that follows is expected to have followed.
const FOLLOWERS_LAG_MAX: u64 = 512;

/// All objects, by resource, and the latest changes.
#[derive(Clone, Debug, Default)]
pub struct WatchCache {
    /// The server's flags: whoever judges a request by the objects here needs them too.
    pub options: Arc<super::Options>,
    collections: VecMap<Resource, Collection>,
    changes: Log<Arc<Change>>,
    revision: u64,
    /// Changes up to and including this revision are not in the history.
    forgotten: u64,
    /// Which pods are on which node: worked out when it is first asked for, and kept up from then
    /// on. Most clusters are never asked.
    bound: OnceLock<Set<(Str, Key)>>,
    /// Which bindings name whom, likewise: administrators and most components need no role.
    bindings: OnceLock<Bindings>,
}

/// The place of a pod in the list of those on nodes, if it is on one.
fn place(object: &Object) -> Option<(Str, Key)> {
    let node = &object.get::<Pod>()?.spec.node_name;
    (!node.is_empty()).then(|| (node.clone(), object.key()))
}

impl WatchCache {
    /// The resources of which there are objects, or have been.
    pub fn resources(&self) -> impl Iterator<Item = Resource> {
        self.collections.keys().copied()
    }
    /// The cache of everything that was in the store at `revision`.
    pub fn load(kvs: &[Arc<KeyValue<Stored>>], revision: u64) -> Self {
        let mut cache = Self { revision, forgotten: revision, ..Self::default() };
        for object in kvs.iter().filter_map(|kv| object_at(kv)) {
            cache.collections.entry(object.resource()).or_default().insert(object);
        }
        cache
    }

    /// Holds an object besides.
    #[cfg(test)]
    pub fn hold(&mut self, object: Object) {
        self.collections.entry(object.resource()).or_default().insert(object);
    }

    /// The revision up to which it knows everything.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// All objects of a resource.
    pub fn collection(&self, resource: Resource) -> Option<&Collection> {
        self.collections.get(&resource)
    }

    /// One object.
    pub fn get(&self, resource: Resource, key: &Key) -> Option<&Object> {
        self.collections.get(&resource)?.get(key)
    }

    /// The pods on a node.
    pub fn pods_on(&self, node: &str) -> impl Iterator<Item = &Object> {
        let pods = self.collection(Resource::PODS);
        let bound = self.bound.get_or_init(|| {
            let places = pods.into_iter().flat_map(Collection::iter).filter_map(place);
            places.map(|place| (place, ())).collect()
        });
        let node = Str::from(node);
        let on_node = bound.range((node.clone(), Key::default())..);
        let on_node = on_node.take_while(move |((on, _), ())| *on == node);
        on_node.filter_map(move |((_, key), ())| pods?.get(key))
    }

    /// The bindings of roles by whom they name.
    pub fn bindings(&self) -> &Bindings {
        self.bindings.get_or_init(|| Bindings::of(self))
    }

    /// Takes in what the store did, up to `revision`, and returns it as changes of objects.
    pub fn follow(&mut self, events: &[Arc<Event<Stored>>], revision: u64) -> Vec<Arc<Change>> {
        let mut changes = Vec::with_capacity(events.len());
        for change in events.iter().filter_map(|event| change_of(event)) {
            let resource = change.object().resource();
            if let Some(bound) = self.bound.get_mut()
                && resource == Resource::PODS
            {
                let place = |object: &Option<Object>| object.as_ref().and_then(place);
                let (before, after) = (place(&change.before), place(&change.after));
                if before != after {
                    before.into_iter().for_each(|place| _ = bound.remove(&place));
                    after.into_iter().for_each(|place| _ = bound.add(place));
                }
            }
            if let Some(bindings) = self.bindings.get_mut() {
                bindings.follow(&change);
            }
            self.collections.entry(resource).or_default().follow(&change);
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
            self.forgotten = self.changes.get(cut - 1).map_or(self.forgotten, |c| c.revision);
            self.changes.cut_front(cut);
        }
        changes
    }

    /// The changes after `revision`, oldest first; `None` when they have been forgotten.
    pub fn since(&self, revision: u64) -> Option<impl Iterator<Item = &Arc<Change>>> {
        if revision < self.forgotten {
            return None;
        }
        let from = self.changes.partition_point(|change| change.revision <= revision);
        Some(self.changes.range(from..self.changes.end()))
    }

    /// The oldest revision from which watches can begin.
    pub fn oldest(&self) -> u64 {
        self.forgotten
    }
}
