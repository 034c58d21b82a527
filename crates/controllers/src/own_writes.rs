//! What controllers have written and their caches may not show yet.
//!
//! A controller that looks at an object again before its cache has seen its own last writes decides
//! from the past. Those that say so in their profile wait instead.
//!
//! Models pkg/controller/util/consistency.

use super::Caches;
use orrery_api::Resource;
use orrery_api::rpc::{Answer, Call, Response};
use orrery_sim::VecMap;

/// The latest revision of each resource that was written while working on a key. A key is here
/// until it is worked on again.
#[derive(Clone, Debug)]
pub(super) struct OwnWrites<K>(VecMap<K, Vec<(Resource, u64)>>);

/// Whether the answer to `call` tells what it wrote.
pub(super) const fn writes(call: &Call) -> bool {
    matches!(call, Call::Create { .. } | Call::Update { .. } | Call::Patch { .. })
}

impl<K: Ord + Clone> OwnWrites<K> {
    pub(super) const fn new() -> Self {
        Self(VecMap::new())
    }

    /// Remembers what was written for `key`, if it is of a resource that is `awaited`.
    pub(super) fn note(&mut self, key: &K, response: &Response, awaited: &[Resource]) {
        let Ok(Answer::Object(object)) = &response.result else { return };
        let resource = object.resource();
        if !awaited.contains(&resource) {
            return;
        }
        let written = self.0.entry(key.clone()).or_default();
        match written.iter_mut().find(|(of, _)| *of == resource) {
            Some((_, revision)) => *revision = object.revision.max(*revision),
            None => written.push((resource, object.revision)),
        }
    }

    /// Whether the caches show what was written for `key`, which is forgotten then.
    pub(super) fn are_seen(&mut self, key: &K, caches: &Caches) -> bool {
        let written = self.0.get(key).map(Vec::as_slice).unwrap_or_default();
        let seen = written.iter().all(|(of, revision)| caches.of(*of).revision() >= *revision);
        if seen {
            self.0.remove(key);
        }
        seen
    }
}
