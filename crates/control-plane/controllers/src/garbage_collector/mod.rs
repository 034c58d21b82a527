//! The garbage collector: deletes dependents after their owner (background) or before it
//! (foreground), or orphans them, depending on the owner's finalizers.
//!
//! Upstream builds an in-memory graph of all objects. Here the owner index of the shared caches is
//! that graph; only owners recently found absent are stored.
//!
//! Invariant: nothing is deleted based on cached data alone. Every deletion is preceded by an
//! uncached read of the object and of each owner not already known to be absent.
//!
//! Models pkg/controller/garbagecollector.

mod changes;
mod owners;
#[cfg(test)]
mod tests;

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::ownership::metadata_patch;
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part, Propagation};
use orrery_api::types::{ObjectMeta, OwnerReference, Uid};
use orrery_api::{Key, Object, Resource, Status};
use orrery_client::Delta;
use orrery_sim::Rng;
use owners::{AbsentOwnerCache, Owners};

/// The finalizer that keeps an owner until its dependents are deleted.
const FOREGROUND: &str = "foregroundDeletion";
/// The finalizer that orphans an owner's dependents.
const ORPHAN: &str = "orphan";

/// The garbage collector.
#[derive(Clone, Debug)]
pub(crate) struct GarbageCollector {
    absent: AbsentOwnerCache,
    /// Whether the caches have synced. Until then, an owner missing from them may not have been
    /// listed yet.
    is_synced: bool,
}

/// A work queue item.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Item {
    /// An object to attempt to delete, or whose foreground deletion may be complete.
    Delete(Node),
    /// An owner whose dependents are to be orphaned.
    Orphan(Node),
}

/// A node of the ownership graph.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Node {
    resource: Resource,
    key: Key,
    uid: Uid,
}

/// The API response that a worker is waiting for.
#[derive(Clone, Debug)]
pub(crate) enum Progress {
    /// The uncached read of the object.
    Fetching,
    /// The uncached reads of the object's owners that are not known to be absent.
    Classifying(Object, Vec<Node>),
    /// The patch that removes references to owners that are absent or waiting for their dependents.
    Detaching,
    /// The patch that clears `blockOwnerDeletion` in the object's owner references.
    Unblocking,
    /// The deletion of the object.
    Deleting,
    /// The patches that remove this owner's references from its dependents.
    Orphaning(Object),
    /// The patch that removes the owner's finalizer.
    Finalizing,
}

impl Controller for GarbageCollector {
    type Key = Item;
    type Progress = Progress;

    // Each deletion takes two requests, so upstream doubles the rate.
    const PROFILE: Profile = Profile {
        source: "garbage-collector-controller",
        workers: 20,
        rate: (40, 30),
        ..Profile::named("generic-garbage-collector")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self { absent: AbsentOwnerCache::default(), is_synced: false }
    }

    /// Returns every resource that supports delete, list and watch, except events.
    fn watches() -> Vec<Resource> {
        let deletable = |resource: &Resource| {
            let verbs = resource.info().verbs;
            *resource != Resource::EVENTS
                && ["delete", "list", "watch"].iter().all(|verb| verbs.contains(verb))
        };
        Resource::all().filter(deletable).collect()
    }

    fn on_synced(&mut self, caches: &Caches, queue: &mut Keys<'_, Item>) {
        self.is_synced = true;
        for object in caches.all().flat_map(|informer| informer.objects().iter()) {
            changes::on_added(object, caches, queue);
        }
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Item>) {
        if self.is_synced {
            let gone = changes::on_change(delta, caches, queue);
            gone.into_iter().for_each(|owner| self.absent.add(owner, false));
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        item: &Item,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        let (Item::Delete(node) | Item::Orphan(node)) = item;
        if let Some((progress, replies)) = resume {
            return self.resume(ctx, node, progress, &replies);
        }
        // An object missing from the cache was deleted, and its dependents are already enqueued.
        let Some(object) = node.find(ctx.caches).cloned() else { return Next::Done };
        let meta = object.meta();
        match item {
            Item::Orphan(_) if has_finalizer(meta, ORPHAN) => orphan(ctx, object),
            Item::Orphan(_) => Next::Done,
            Item::Delete(_) if waits_for_dependents(meta) => wait_for_dependents(ctx, &object),
            Item::Delete(_) if meta.is_deleting() => Next::Done,
            Item::Delete(node) => Next::Call(vec![node.get()], Progress::Fetching),
        }
    }

    fn subject(&self, item: &Item) -> Subject {
        let (Item::Delete(node) | Item::Orphan(node)) = item;
        Subject(node.resource, node.key.clone())
    }
}

impl GarbageCollector {
    fn resume(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        node: &Node,
        progress: Progress,
        replies: &Replies,
    ) -> Next<Progress> {
        match (progress, replies.object()) {
            (Progress::Classifying(live, requested), _) => {
                self.classify(ctx, node, live, &requested, replies)
            }
            (Progress::Orphaning(owner), _) => {
                let is_error = |status: &Status| !status.is_not_found() && status.code != 422;
                match replies.first_error(is_error) {
                    Some(status) => Next::refused(status),
                    None => remove_finalizer(&owner, ORPHAN),
                }
            }
            (Progress::Fetching, Ok(Some(live))) if live.uid() == node.uid => {
                self.fetch_owners(ctx, node, live.clone())
            }
            (Progress::Unblocking, Ok(Some(live))) => delete(ctx, live, Propagation::Foreground),
            // The object changed since it was read and may have other owners now.
            (Progress::Deleting, Err(status)) if status.code == 409 => {
                Next::Call(vec![node.get()], Progress::Fetching)
            }
            (_, Err(status)) if !status.is_not_found() => Next::refused(status),
            _ => Next::Done,
        }
    }

    /// Fetches the owners that are not known to be absent. Models attemptToDeleteItem.
    fn fetch_owners(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        node: &Node,
        live: Object,
    ) -> Next<Progress> {
        let mut requested = Vec::new();
        for reference in live.meta().owner_references.iter() {
            let Some(owner) = Node::of(reference, node.key.namespace(), ctx.caches) else {
                let version = &reference.api_version;
                let kind = &reference.kind;
                // The owner's kind may be served later, so the item is retried.
                let error = format!("unable to get REST mapping for {version}/{kind}.");
                return Next::Failed(error.into());
            };
            if owner.has_invalid_scope(node) {
                owners::report_invalid_namespace(ctx, &live, &owner);
                return Next::Done;
            }
            match self.absent.get(&owner) {
                Some(true) => _ = owners::report_invalid_namespace(ctx, &live, &owner),
                Some(false) => {}
                None => requested.push(owner),
            }
        }
        if live.meta().owner_references.is_empty() {
            return Next::Done;
        }
        if requested.is_empty() {
            return self.classify(ctx, node, live, &[], &Replies::default());
        }
        let calls = requested.iter().map(Node::get).collect();
        Next::Call(calls, Progress::Classifying(live, requested))
    }

    /// Classifies the fetched owners and acts on the object.
    fn classify(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        node: &Node,
        live: Object,
        requested: &[Node],
        replies: &Replies,
    ) -> Next<Progress> {
        if let Some(status) = replies.first_error(|status| !status.is_not_found()) {
            return Next::refused(status);
        }
        let owners = Owners::of(&live, requested, replies);
        for gone in requested.iter().filter(|owner| owners.dangling.contains(&owner.uid)) {
            let in_other_namespace = owners::report_invalid_namespace(ctx, &live, gone);
            self.absent.add(gone.clone(), in_other_namespace);
        }
        decide(ctx, node, live, &owners)
    }
}

impl Node {
    fn of_object(object: &Object) -> Self {
        Self { resource: object.resource(), key: object.key(), uid: object.uid() }
    }

    /// Resolves an owner reference of an object in `namespace`; `None` for an unknown kind.
    fn of(reference: &OwnerReference, namespace: &str, caches: &Caches) -> Option<Self> {
        let resource = caches.resource_of(&reference.api_version, &reference.kind)?;
        let namespace = if resource.info().namespaced { namespace } else { "" };
        Some(Self { resource, key: Key::new(namespace, &reference.name), uid: reference.uid })
    }

    /// Returns whether this owner is namespaced while `dependent` is cluster-scoped. Such a
    /// reference is invalid and never causes a deletion.
    fn has_invalid_scope(&self, dependent: &Self) -> bool {
        self.resource.info().namespaced && dependent.key.namespace().is_empty()
    }

    /// Returns the cached object, if its UID matches.
    fn find<'a>(&self, caches: &'a Caches) -> Option<&'a Object> {
        caches.find(self.resource)?.get(&self.key).filter(|object| object.uid() == self.uid)
    }

    fn get(&self) -> Call {
        Call::Get { resource: self.resource, key: self.key.clone(), part: Part::Main }
    }
}

/// Keeps the object, removes its stale owner references, or deletes it.
fn decide(ctx: &mut Ctx<'_, Item>, node: &Node, live: Object, owners: &Owners) -> Next<Progress> {
    if owners.solid > 0 {
        if owners.dangling.is_empty() && owners.waiting.is_empty() {
            return Next::Done;
        }
        let gone = |owner: &OwnerReference| {
            owners.dangling.contains(&owner.uid) || owners.waiting.contains(&owner.uid)
        };
        let call = metadata_patch(&live, |meta| {
            let solid = meta.owner_references.iter().filter(|owner| !gone(owner)).cloned();
            meta.owner_references = solid.collect();
        });
        return Next::Call(vec![call], Progress::Detaching);
    }
    let mut dependents = ctx.caches.owned_by(node.uid).peekable();
    if owners.waiting.is_empty() || dependents.peek().is_none() {
        let finalizer = |name| has_finalizer(live.meta(), name);
        let propagation = match (finalizer(ORPHAN), finalizer(FOREGROUND)) {
            (true, _) => Propagation::Orphan,
            (_, true) => Propagation::Foreground,
            _ => Propagation::Background,
        };
        return delete(ctx, &live, propagation);
    }
    // An owner waits for this object, so it is deleted in the foreground too. If one of its
    // dependents is also waiting, there may be a cycle; unblocking this object's owners breaks it.
    if dependents.any(|dependent| waits_for_dependents(dependent.meta())) {
        let call = metadata_patch(&live, |meta| {
            let unblock = |owner: &OwnerReference| {
                let blocks = owner.block_owner_deletion.map(|_| false);
                OwnerReference { block_owner_deletion: blocks, ..owner.clone() }
            };
            meta.owner_references = meta.owner_references.iter().map(unblock).collect();
        });
        return Next::Call(vec![call], Progress::Unblocking);
    }
    delete(ctx, &live, Propagation::Foreground)
}

/// Deletes an object, with the UID and resource version that were read as preconditions.
fn delete(ctx: &mut Ctx<'_, Item>, live: &Object, propagation: Propagation) -> Next<Progress> {
    let owners = live.meta().owner_references.len();
    ctx.log(live, "Deleting item", &[("owners", owners as i64)]);
    let options = DeleteOptions {
        propagation: Some(propagation),
        uid: Some(live.uid()),
        revision: Some(live.revision),
        ..DeleteOptions::default()
    };
    let call = Call::Delete { resource: live.resource(), key: live.key(), options };
    Next::Call(vec![call], Progress::Deleting)
}

/// Removes the foreground finalizer once no dependent blocks the owner; until then, enqueues the
/// blocking dependents. Models processDeletingDependentsItem.
fn wait_for_dependents(ctx: &mut Ctx<'_, Item>, owner: &Object) -> Next<Progress> {
    let dependents = ctx.caches.owned_by(owner.uid());
    let blocking: Vec<&Object> =
        dependents.filter(|dependent| blocks(dependent, owner.uid())).collect();
    if blocking.is_empty() {
        return remove_finalizer(owner, FOREGROUND);
    }
    for dependent in blocking.iter().filter(|dependent| !dependent.meta().is_deleting()) {
        ctx.add(Item::Delete(Node::of_object(dependent)));
    }
    Next::Done
}

/// Removes the references to an owner from its dependents. Models orphanDependents.
fn orphan(ctx: &Ctx<'_, Item>, owner: Object) -> Next<Progress> {
    let detach = |dependent: &Object| {
        metadata_patch(dependent, |meta| {
            let others = meta.owner_references.iter().filter(|o| o.uid != owner.uid()).cloned();
            meta.owner_references = others.collect();
        })
    };
    let calls: Vec<Call> = ctx.caches.owned_by(owner.uid()).map(detach).collect();
    if calls.is_empty() {
        return remove_finalizer(&owner, ORPHAN);
    }
    Next::Call(calls, Progress::Orphaning(owner))
}

fn remove_finalizer(owner: &Object, finalizer: &str) -> Next<Progress> {
    let call = metadata_patch(owner, |meta| {
        let others = meta.finalizers.iter().filter(|other| *other != finalizer).cloned();
        meta.finalizers = others.collect();
    });
    Next::Call(vec![call], Progress::Finalizing)
}

fn has_finalizer(meta: &ObjectMeta, finalizer: &str) -> bool {
    meta.finalizers.iter().any(|other| other == finalizer)
}

/// Returns whether `dependent` blocks the foreground deletion of `owner`.
fn blocks(dependent: &Object, owner: Uid) -> bool {
    let mut references = dependent.meta().owner_references.iter();
    references.any(|o| o.uid == owner && o.block_owner_deletion == Some(true))
}

/// Returns whether an object is in foreground deletion.
fn waits_for_dependents(meta: &ObjectMeta) -> bool {
    meta.is_deleting() && has_finalizer(meta, FOREGROUND)
}
