//! The binding cycles that wait for volumes, indexed so that a change wakes only those it concerns.

use super::informers::Watched;
use super::pod::PodInfo;
use orrery_api::{Key, Uid, volumes};
use orrery_client::Delta;
use orrery_sim::{Map, Set};

/// The pods whose binding waits until their claims are bound.
#[derive(Clone, Debug, Default)]
pub(crate) struct BlockedBindings {
    /// Each pod, and the claims that it uses.
    pods: Map<Uid, Vec<Key>>,
    by_claim: Set<(Key, Uid)>,
    /// The pods for which something has changed since they were last checked.
    changed: Set<Uid>,
}

impl BlockedBindings {
    /// Records the result of checking whether the binding of `pod` must wait.
    pub(crate) fn set(&mut self, pod: &PodInfo, is_blocked: bool) {
        let uid = pod.uid();
        self.changed.remove(&uid);
        for claim in self.pods.remove(&uid).unwrap_or_default() {
            self.by_claim.remove(&(claim, uid));
        }
        if is_blocked {
            let claims: Vec<Key> = volumes::claims_of(pod.object().object()).collect();
            claims.iter().for_each(|claim| _ = self.by_claim.add((claim.clone(), uid)));
            self.pods.insert(uid, claims);
        }
    }

    /// Notes which pods a change concerns.
    pub(crate) fn observe(&mut self, watched: Watched, delta: &Delta) {
        let Self { pods, by_claim, changed } = self;
        let mut note = |uid: Uid| _ = changed.add(uid);
        match watched {
            _ if pods.is_empty() => {}
            Watched::Claims => {
                let claim = delta.object().key();
                let users = by_claim.range((claim.clone(), Uid(0))..=(claim, Uid(u128::MAX)));
                users.for_each(|((_, uid), ())| note(*uid));
            }
            Watched::Pods => {
                let uids = delta.before.iter().map(|pod| pod.uid());
                uids.filter(|uid| pods.contains_key(uid)).for_each(note);
            }
            Watched::Classes => pods.keys().copied().for_each(note),
            Watched::Nodes if delta.after.is_none() => pods.keys().copied().for_each(note),
            _ => {}
        }
    }

    /// Returns the pods to check again, in the order of their UIDs.
    pub(crate) fn take_changed(&mut self) -> Set<Uid> {
        std::mem::take(&mut self.changed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{object, pod};
    use orrery_api::Resource;

    #[test]
    fn a_claim_wakes_only_the_blocked_pods_that_use_it() {
        let [a, b] = ["a", "b"].map(|name| {
            let volume = format!("{{name: v, persistentVolumeClaim: {{claimName: {name}}}}}");
            PodInfo::new(pod(&format!(
                "{{metadata: {{name: {name}}}, spec: {{volumes: [{volume}]}}}}"
            )))
        });
        let claim = "{metadata: {name: a, namespace: default}}";
        let delta =
            Delta { before: None, after: Some(object(Resource::PERSISTENTVOLUMECLAIMS, claim)) };
        let woken = |blocked: &mut BlockedBindings, watched| {
            blocked.observe(watched, &delta);
            blocked.take_changed().keys().copied().collect::<Vec<_>>()
        };
        let mut blocked = BlockedBindings::default();
        blocked.set(&a, true);
        blocked.set(&b, true);
        assert_eq!(woken(&mut blocked, Watched::Claims), [a.uid()]);
        assert_eq!(woken(&mut blocked, Watched::Classes).len(), 2);
        blocked.set(&a, false);
        assert_eq!(woken(&mut blocked, Watched::Claims), []);
    }
}
