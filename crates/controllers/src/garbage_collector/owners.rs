//! The owners of an object: which are there, which are gone, and which were never where the object
//! says.

use std::collections::VecDeque;

use super::{Item, Node, waits_for_dependents};
use crate::controller::{Ctx, Replies};
use orrery_api::Object;
use orrery_api::types::{Namespace, Uid};

/// How many absent owners are remembered. Models NewReferenceCache.
const ABSENT_MAX: usize = 500;

/// The owners of an object. Models classifyReferences.
#[derive(Default, Debug)]
pub(super) struct Owners {
    /// How many are there.
    pub(super) solid: usize,
    /// They are gone.
    pub(super) dangling: Vec<Uid>,
    /// They wait for their dependents to go first.
    pub(super) waiting: Vec<Uid>,
}

impl Owners {
    /// The owners of `live`, of which those in `asked` got these replies. The others are gone.
    pub(super) fn of(live: &Object, asked: &[Node], replies: &Replies) -> Self {
        let references = live.meta().owner_references.iter().map(|owner| owner.uid);
        let known = references.filter(|uid| !asked.iter().any(|asked| asked.uid == *uid));
        let mut owners = Self { dangling: known.collect(), ..Self::default() };
        for (owner, reply) in asked.iter().zip(replies.objects()) {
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

/// Owners that are gone, the latest last, and whether each is in another namespace. They are
/// remembered with kind and name, for a reference that is wrong in these says nothing of others to
/// the same object. Models uid_cache.go.
#[derive(Clone, Default, Debug)]
pub(super) struct Absent(VecDeque<(Node, bool)>);

impl Absent {
    /// Whether an owner that is gone is in another namespace; `None` if it may be there.
    pub(super) fn get(&self, owner: &Node) -> Option<bool> {
        let mut known = self.0.iter().rev();
        known.find(|(gone, _)| gone.uid == owner.uid && gone == owner).map(|found| found.1)
    }

    /// Remembers an owner that is gone.
    pub(super) fn add(&mut self, owner: Node, is_elsewhere: bool) {
        if self.get(&owner).is_none() {
            self.0.push_back((owner, is_elsewhere));
        }
        if self.0.len() > ABSENT_MAX {
            self.0.pop_front();
        }
    }
}

/// Warns that an owner of `dependent` is in another namespace, where it cannot own it, and says
/// whether that is so. Models reportInvalidNamespaceOwnerRef.
pub(super) fn tell_of_namespace(ctx: &mut Ctx<'_, Item>, dependent: &Object, owner: &Node) -> bool {
    let info = owner.resource.info();
    let informer = ctx.caches.find(owner.resource).filter(|_| info.namespaced);
    let is_it = |namespace: &Object| {
        let key = orrery_api::Key::new(namespace.name(), owner.key.name());
        informer.and_then(|i| i.get(&key)).is_some_and(|found| found.uid() == owner.uid)
    };
    if informer.is_none() || !ctx.caches.objects::<Namespace>().iter().any(is_it) {
        return false;
    }
    let (version, kind) = (owner.resource.api_version(), info.kind);
    let (namespace, name, uid) = (dependent.namespace(), owner.key.name(), owner.uid);
    let message = format!(
        "ownerRef [{version}/{kind}, namespace: {namespace}, name: {name}, uid: {uid}] does not \
         exist in namespace {}",
        orrery_api::quote(namespace)
    );
    ctx.warning(dependent, "OwnerRefInvalidNamespace", message);
    true
}
