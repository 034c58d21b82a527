//! The pods that each owner controls and selects, kept current from the informer's events.
//!
//! Without this list, every sync would match the selector against all of an owner's pods again.
//!
//! Invariant: a listed owner controls no pod that its selector does not match.

use std::sync::Arc;

use super::{Owner, selector};
use crate::Caches;
use crate::ownership::Claims;
use orrery_api::labels::Selector;
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Uid};
use orrery_client::Delta;
use orrery_sim::Map;

/// The pods of the owners that had no pod to release, by the owner's UID.
#[derive(Clone, Debug, Default)]
pub(super) struct OwnedPods(Map<Uid, Owned>);

#[derive(Clone, Debug)]
struct Owned {
    selector: Selector,
    /// Sorted by key.
    pods: Arc<Vec<Object>>,
}

impl OwnedPods {
    /// Returns the pods of `owner`, or its claims if there may be pods to adopt or release.
    pub(super) fn list<A: Owner>(
        &mut self,
        caches: &Caches,
        owner: &Object,
    ) -> Result<Arc<Vec<Object>>, Claims> {
        let selector = selector(owner).unwrap_or_else(Selector::nothing);
        if let Some(owned) = self.0.get(&owner.uid()).filter(|owned| owned.selector == selector) {
            debug_assert!(is_same_list(&owned.pods, &claims::<A>(caches, owner).owned));
            let orphans = Claims::of(owner, &selector, [].into_iter(), orphans::<A>(caches, owner));
            if orphans.adoptable.is_empty() {
                return Ok(owned.pods.clone());
            }
        }
        let claims = claims_by::<A>(caches, owner, &selector);
        // A terminating owner releases nothing, so it may control pods that it does not select.
        if !claims.adoptable.is_empty()
            || !claims.to_release.is_empty()
            || owner.meta().is_deleting()
        {
            return Err(claims);
        }
        let pods = Arc::new(claims.owned);
        self.0.insert(owner.uid(), Owned { selector, pods: pods.clone() });
        Ok(pods)
    }

    pub(super) fn forget(&mut self, owner: Uid) {
        self.0.remove(&owner);
    }

    /// Applies the change of a pod to the lists of its old and its new controller.
    pub(super) fn observe(&mut self, delta: &Delta) {
        if self.0.is_empty() {
            return;
        }
        let controller = |pod: &Option<Object>| Some(pod.as_ref()?.meta().controller()?.uid);
        let old = controller(&delta.before);
        let new = controller(&delta.after);
        let pod = delta.object();
        if let Some(owned) = old.filter(|_| old != new).and_then(|old| self.0.get_mut(&old))
            && let Ok(at) = owned.position(pod)
        {
            Arc::make_mut(&mut owned.pods).remove(at);
        }
        let Some(owner) = new else { return };
        let Some(owned) = self.0.get_mut(&owner) else { return };
        match owned.position(pod) {
            _ if !owned.selector.matches(&pod.meta().labels) => self.forget(owner),
            Ok(at) => Arc::make_mut(&mut owned.pods)[at] = pod.clone(),
            Err(at) => Arc::make_mut(&mut owned.pods).insert(at, pod.clone()),
        }
    }
}

impl Owned {
    fn position(&self, pod: &Object) -> Result<usize, usize> {
        let key = pod.key();
        self.pods.binary_search_by(|other| other.key().cmp(&key))
    }
}

/// Classifies the pods that `owner` controls or may adopt.
pub(super) fn claims<A: Owner>(caches: &Caches, owner: &Object) -> Claims {
    claims_by::<A>(caches, owner, &selector(owner).unwrap_or_else(Selector::nothing))
}

fn claims_by<A: Owner>(caches: &Caches, owner: &Object, selector: &Selector) -> Claims {
    let controlled = caches.controlled_by(Resource::PODS, owner.uid());
    Claims::of(owner, selector, controlled, orphans::<A>(caches, owner))
}

/// Returns the pods without a controller that `owner` adopts if it selects them.
fn orphans<'a, A: Owner>(
    caches: &'a Caches,
    owner: &'a Object,
) -> impl Iterator<Item = &'a Object> {
    let is_active = |pod: &Object| pod.get::<Pod>().is_some_and(|pod| !pod.is_terminal());
    let orphans = caches.of(Resource::PODS).orphans_in(owner.namespace());
    orphans.filter(move |pod| is_active(pod) && A::can_adopt(owner, pod))
}

fn is_same_list(a: &[Object], b: &[Object]) -> bool {
    a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.same(b) && a.revision == b.revision)
}
