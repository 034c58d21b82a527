//! Owner reference classification (solid, dangling, waiting), the absent owner cache, and the
//! warning for cross-namespace references.

use std::collections::VecDeque;

use super::{Item, Node, waits_for_dependents};
use crate::controller::{Ctx, Replies};
use orrery_api::Object;
use orrery_api::types::{Namespace, Uid};

/// Capacity of the absent owner cache. Models NewReferenceCache.
const ABSENT_MAX: usize = 500;

/// The classified owners of an object. Models classifyReferences.
#[derive(Default, Debug)]
pub(super) struct Owners {
    /// The number of owners that exist and are not in foreground deletion.
    pub(super) solid: usize,
    /// The owners that do not exist.
    pub(super) dangling: Vec<Uid>,
    /// The owners in foreground deletion.
    pub(super) waiting: Vec<Uid>,
}

impl Owners {
    /// Classifies the owners of `live` from the responses for `requested`. All others are dangling.
    pub(super) fn of(live: &Object, requested: &[Node], replies: &Replies) -> Self {
        let references = live.meta().owner_references.iter().map(|owner| owner.uid);
        let absent =
            references.filter(|uid| !requested.iter().any(|requested| requested.uid == *uid));
        let mut owners = Self { dangling: absent.collect(), ..Self::default() };
        for (owner, reply) in requested.iter().zip(replies.objects()) {
            match reply {
                Ok(Some(found)) if found.uid() == owner.uid => {
                    if waits_for_dependents(found.meta()) {
                        owners.waiting.push(owner.uid);
                    } else {
                        owners.solid += 1;
                    }
                }
                _ => owners.dangling.push(owner.uid),
            }
        }
        owners
    }
}

/// Owners known to be absent, newest last, each with whether it exists in another namespace.
/// Entries include kind and name, because a reference with a wrong kind or name implies nothing
/// about other references to the same UID. Models uid_cache.go.
#[derive(Clone, Default, Debug)]
pub(super) struct AbsentOwnerCache(VecDeque<(Node, bool)>);

impl AbsentOwnerCache {
    /// Returns whether an absent owner exists in another namespace; `None` if it is not known to be
    /// absent.
    pub(super) fn get(&self, owner: &Node) -> Option<bool> {
        let mut entries = self.0.iter().rev();
        entries.find(|(gone, _)| gone.uid == owner.uid && gone == owner).map(|found| found.1)
    }

    /// Records an absent owner, evicting the oldest entry when full.
    pub(super) fn add(&mut self, owner: Node, in_other_namespace: bool) {
        if self.get(&owner).is_none() {
            self.0.push_back((owner, in_other_namespace));
        }
        if self.0.len() > ABSENT_MAX {
            self.0.pop_front();
        }
    }
}

/// Emits a warning event and returns true if `owner` exists in a namespace from which it cannot own
/// `dependent`. Models reportInvalidNamespaceOwnerRef.
pub(super) fn report_invalid_namespace(
    ctx: &mut Ctx<'_, Item>,
    dependent: &Object,
    owner: &Node,
) -> bool {
    let info = owner.resource.info();
    let informer = ctx.caches.find(owner.resource).filter(|_| info.namespaced);
    let contains_owner = |namespace: &Object| {
        let key = orrery_api::Key::new(namespace.name(), owner.key.name());
        informer.and_then(|i| i.get(&key)).is_some_and(|found| found.uid() == owner.uid)
    };
    if informer.is_none() || !ctx.caches.objects::<Namespace>().iter().any(contains_owner) {
        return false;
    }
    let version = owner.resource.api_version();
    let kind = info.kind;
    let namespace = dependent.namespace();
    let name = owner.key.name();
    let uid = owner.uid;
    let message = format!(
        "ownerRef [{version}/{kind}, namespace: {namespace}, name: {name}, uid: {uid}] does not \
         exist in namespace {}",
        orrery_api::quote(namespace)
    );
    ctx.warning(dependent, "OwnerRefInvalidNamespace", message);
    true
}
