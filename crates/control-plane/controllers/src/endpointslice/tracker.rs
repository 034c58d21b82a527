//! The EndpointSlice tracker: records the controller's writes, which the informer cache must
//! reflect before the next write.
//!
//! Models staging/src/k8s.io/endpointslice/util/endpointslice_tracker.go.

use super::{MANAGED_BY, MANAGER, SERVICE_NAME};
use orrery_api::types::{EndpointSlice, Uid};
use orrery_api::{Key, Object, Typed};
use orrery_client::Delta;
use orrery_sim::Map;

/// The etcd revision of each written slice, by Service; `None` for a deleted slice.
#[derive(Clone, Default, Debug)]
pub(super) struct Tracker(Map<Key, Map<Uid, Option<u64>>>);

impl Tracker {
    /// Records the latest write of a slice.
    pub(super) fn record(&mut self, service: &Key, slice: Uid, revision: Option<u64>) {
        self.0.entry_or(service.clone(), Map::new).insert(slice, revision);
    }

    /// Removes the entries of a deleted Service.
    pub(super) fn forget(&mut self, service: &Key) {
        self.0.remove(service);
    }

    /// Returns whether the cached slices do not yet reflect a write. Models StaleSlices.
    pub(super) fn is_cache_stale(&self, service: &Key, slices: &[Typed<EndpointSlice>]) -> bool {
        let Some(written) = self.0.get(service) else { return false };
        let is_old = |slice: &Typed<EndpointSlice>| {
            let written = written.get(&slice.uid());
            written.is_some_and(|written| written.is_none_or(|w| slice.object().revision < w))
        };
        let is_missing = |(uid, written): (&Uid, &Option<u64>)| {
            written.is_some() && !slices.iter().any(|slice| slice.uid() == *uid)
        };
        slices.iter().any(is_old) || written.iter().any(is_missing)
    }

    /// Returns the Services to sync because another client changed one of their slices. Models
    /// onEndpointSliceUpdate and the related handlers.
    pub(super) fn externally_changed(&mut self, delta: &Delta) -> Vec<Key> {
        let is_managed = |slice: &Object| slice.meta().label(MANAGED_BY) == Some(MANAGER);
        let before = delta.before.as_ref();
        let after = delta.after.as_ref();
        let needs_sync = match (before, after) {
            (Some(before), Some(after)) if service_of(before) != service_of(after) => {
                return [after, before].into_iter().filter_map(service_of).collect();
            }
            (Some(before), Some(after)) if is_managed(before) != is_managed(after) => true,
            (_, Some(after)) => is_managed(after) && self.should_sync(after),
            (Some(before), None) => is_managed(before) && self.handle_deletion(before),
            (None, None) => false,
        };
        service_of(delta.object()).into_iter().filter(|_| needs_sync).collect()
    }

    /// Returns whether a slice is untracked or newer than the last write. Models ShouldSync.
    fn should_sync(&self, slice: &Object) -> bool {
        let written = service_of(slice).and_then(|service| self.0.get(&service));
        let written = written.and_then(|written| written.get(&slice.uid()));
        written.is_none_or(|written| written.is_some_and(|written| slice.revision > written))
    }

    /// Stops tracking a deleted slice and returns whether the deletion was unexpected. Models
    /// HandleDeletion.
    fn handle_deletion(&mut self, slice: &Object) -> bool {
        let Some(service) = service_of(slice) else { return false };
        let Some(written) = self.0.get_mut(&service) else { return false };
        let is_unexpected = written.remove(&slice.uid()).is_some_and(|written| written.is_some());
        if written.is_empty() {
            self.0.remove(&service);
        }
        is_unexpected
    }
}

fn service_of(slice: &Object) -> Option<Key> {
    slice.meta().label(SERVICE_NAME).map(|service| Key::new(slice.namespace(), service))
}
