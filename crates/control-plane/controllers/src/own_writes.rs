//! Read-your-writes consistency: tracks controller writes that the caches may not reflect yet.
//!
//! A controller that reconciles a key before its cache has observed its own writes acts on stale
//! data. Controllers that set `Profile::awaits` wait for the cache instead.
//!
//! Models pkg/controller/util/consistency.

use super::Caches;
use orrery_api::Resource;
use orrery_api::rpc::{Call, Response, ResponseBody};
use orrery_sim::VecMap;

/// Per key, the latest revision written to each resource. An entry is kept until the key is next
/// reconciled.
#[derive(Clone, Debug)]
pub(super) struct OwnWrites<K>(VecMap<K, Vec<(Resource, u64)>>);

/// Returns whether `call` is a write whose response contains the written object.
pub(super) const fn is_write(call: &Call) -> bool {
    matches!(call, Call::Create { .. } | Call::Update { .. } | Call::Patch { .. })
}

impl<K: Ord + Clone> OwnWrites<K> {
    pub(super) const fn new() -> Self {
        Self(VecMap::new())
    }

    /// Records a write made for `key`, if its resource is in `awaited`.
    pub(super) fn record(&mut self, key: &K, response: &Response, awaited: &[Resource]) {
        let Ok(ResponseBody::Object(object)) = &response.result else { return };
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

    /// Returns whether the caches reflect all writes made for `key`, and if so clears its entry.
    pub(super) fn are_observed(&mut self, key: &K, caches: &Caches) -> bool {
        let written = self.0.get(key).map(Vec::as_slice).unwrap_or_default();
        let seen = written.iter().all(|(of, revision)| caches.of(*of).revision() >= *revision);
        if seen {
            self.0.remove(key);
        }
        seen
    }
}
