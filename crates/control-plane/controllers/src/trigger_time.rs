//! The trigger time tracker: computes the `last-change-trigger-time` annotation of endpoints.
//!
//! Models staging/src/k8s.io/endpointslice/trigger_time_tracker.go. The Endpoints and EndpointSlice
//! controllers each have their own tracker.

use std::sync::Arc;

use orrery_api::types::{Pod, Service};
use orrery_api::{Key, Object, Str, Timestamp, Typed};
use orrery_sim::{Map, VecMap};

/// The annotation that holds the trigger time.
pub(super) const TRIGGER_TIME: &str = "endpoints.kubernetes.io/last-change-trigger-time";

/// The trigger times seen at each Service's last sync.
#[derive(Clone, Debug, Default)]
pub(super) struct TriggerTimes(Map<Key, Arc<ServiceState>>);

#[derive(Debug)]
struct ServiceState {
    service: Option<Timestamp>,
    pods: VecMap<Str, Timestamp>,
}

impl TriggerTimes {
    /// Returns the earliest Service or pod change since the last call, and records the current
    /// state. Models ComputeEndpointLastChangeTriggerTime.
    pub(super) fn compute(
        &mut self,
        service: &Typed<Service>,
        pods: &[&Object],
    ) -> Option<Timestamp> {
        let ready_since = |pod: &&Object| {
            let since = pod.get::<Pod>()?.condition("Ready")?.last_transition_time?;
            Some((pod.meta().name.clone(), since))
        };
        let pods: VecMap<Str, Timestamp> = pods.iter().filter_map(ready_since).collect();
        let created = service.meta().creation_timestamp;
        let key = service.key();
        let previous = self.0.get(&key);
        let is_new = |(name, since): &(&Str, &Timestamp)| {
            previous
                .and_then(|previous| previous.pods.get(*name))
                .is_none_or(|previous| previous < *since)
        };
        let changed = pods.iter().filter(is_new).map(|(_, since)| *since);
        let service_changed =
            created.filter(|_| previous.is_none_or(|previous| previous.service < created));
        let first = changed.chain(service_changed).min();
        self.0.insert(key, Arc::new(ServiceState { service: created, pods }));
        first
    }

    /// Forgets a deleted Service.
    pub(super) fn forget(&mut self, service: &Key) {
        self.0.remove(service);
    }
}
