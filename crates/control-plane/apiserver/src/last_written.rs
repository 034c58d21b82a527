//! Recently written objects. The next one is often similar, and shares their equal parts to save
//! memory.

use orrery_api::Object;
use orrery_api::registry::ResourceMap;
use orrery_api::rpc::Call;
use orrery_sim::{Fingerprint, VecMap};

/// The number of bound pods that are kept. Binding adds the node's zone to a pod's labels, so
/// consecutive pods differ even if they have the same template.
const BOUND_PODS: u64 = 64;

/// The last object per resource, verb, whether it was created and, for bindings, hash of labels.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastWritten(ResourceMap<VecMap<(bool, u64, &'static str), Object>>);

impl LastWritten {
    /// Shares the parts of `object`, which `call` writes, with the last similar object.
    pub(crate) fn share(&mut self, call: &Call, creates: bool, object: &mut Object) {
        let mut variant = 0;
        if matches!(call, Call::Bind { .. }) {
            let mut hash = Fingerprint::new();
            object.meta().labels.iter().for_each(|(_, value)| hash.str(value));
            variant = 1 + hash.finish() % BOUND_PODS;
        }
        let all = self.0.get_or_default(call.resource());
        let key = (creates, variant, call.verb());
        let Some(last) = all.get_mut(&key) else {
            all.insert(key, object.clone());
            return;
        };
        object.share_with(last);
        *last = object.clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::types::{ObjectMeta, Pod};
    use orrery_api::{Key, StrMap, Uid};

    #[test]
    fn pods_bound_to_alternating_zones_share_their_labels() {
        let call = Call::Bind { key: Key::default(), uid: Uid::default(), node: "node".into() };
        let mut written = LastWritten::default();
        let [first, _, third] = ["zone-a", "zone-b", "zone-a"].map(|zone| {
            let labels = StrMap::from([("zone", zone)]);
            let mut pod =
                Object::new(ObjectMeta { labels, ..ObjectMeta::default() }, Pod::default());
            written.share(&call, false, &mut pod);
            pod
        });
        assert!(first.meta().labels.same(&third.meta().labels));
    }
}
