//! The garbage collector's graph builder: turns informer events into work queue items.
//!
//! Models pkg/controller/garbagecollector/graph_builder.go processGraphChanges.

use super::{Item, Node, ORPHAN, blocks, has_finalizer, waits_for_dependents};
use crate::Caches;
use crate::controller::Keys;
use orrery_api::Object;
use orrery_api::types::OwnerReference;
use orrery_client::Delta;

/// Handles an informer event. Returns the object if it was deleted and had dependents.
pub(super) fn on_change(
    delta: &Delta,
    caches: &Caches,
    queue: &mut Keys<'_, Item>,
) -> Option<Node> {
    match (&delta.before, &delta.after) {
        // Most updates change only the spec or status and do not affect the graph.
        (Some(before), Some(after)) if before.shares_meta_with(after) => None,
        (Some(before), Some(after)) if before.uid() == after.uid() => {
            on_updated(before, after, caches, queue);
            None
        }
        (before, after) => {
            let gone = before.as_ref().filter(|before| on_deleted(before, caches, queue));
            after.iter().for_each(|after| on_added(after, caches, queue));
            gone.map(Node::of_object)
        }
    }
}

/// Handles an added object.
pub(super) fn on_added(object: &Object, caches: &Caches, queue: &mut Keys<'_, Item>) {
    check_owners(object, caches, queue);
    if object.meta().is_deleting() {
        on_deleting(object, caches, queue);
    }
}

fn on_updated(before: &Object, after: &Object, caches: &Caches, queue: &mut Keys<'_, Item>) {
    let old = before.meta();
    let new = after.meta();
    if old.owner_references != new.owner_references {
        check_owners(after, caches, queue);
        // An owner in foreground deletion may have been blocked by this object.
        enqueue_waiting_owners(before, caches, queue);
    }
    let finalizers_changed = old.finalizers != new.finalizers;
    if new.is_deleting() && (!old.is_deleting() || finalizers_changed) {
        on_deleting(after, caches, queue);
    }
}

/// Handles a deleted object: enqueues its dependents and returns whether it had any.
fn on_deleted(object: &Object, caches: &Caches, queue: &mut Keys<'_, Item>) -> bool {
    let mut had_dependents = false;
    for dependent in caches.owned_by(object.uid()) {
        had_dependents = true;
        queue.add(Item::Delete(Node::of_object(dependent)));
    }
    enqueue_waiting_owners(object, caches, queue);
    had_dependents
}

/// Handles an object that started terminating, or whose finalizers changed while terminating.
/// Models processTransitions.
fn on_deleting(object: &Object, caches: &Caches, queue: &mut Keys<'_, Item>) {
    let node = Node::of_object(object);
    if has_finalizer(object.meta(), ORPHAN) {
        queue.add(Item::Orphan(node));
    } else if waits_for_dependents(object.meta()) {
        for dependent in caches.owned_by(object.uid()) {
            queue.add(Item::Delete(Node::of_object(dependent)));
        }
        queue.add(Item::Delete(node));
    }
}

/// Enqueues an object if one of its owners is missing or in foreground deletion.
fn check_owners(object: &Object, caches: &Caches, queue: &mut Keys<'_, Item>) {
    let is_missing_or_waiting = |owner: &OwnerReference| {
        find(object, owner, caches).is_none_or(|owner| waits_for_dependents(owner.meta()))
    };
    if object.meta().owner_references.iter().any(is_missing_or_waiting) {
        queue.add(Item::Delete(Node::of_object(object)));
    }
}

/// Enqueues the object's owners that are in foreground deletion. Skips an owner still blocked by
/// another terminating dependent, whose deletion will enqueue it.
fn enqueue_waiting_owners(object: &Object, caches: &Caches, queue: &mut Keys<'_, Item>) {
    let is_blocked = |owner: &Object| {
        let next = caches.owned_by(owner.uid()).next();
        next.is_some_and(|next| next.meta().is_deleting() && blocks(next, owner.uid()))
    };
    for reference in object.meta().owner_references.iter() {
        let owner = find(object, reference, caches);
        let owner = owner.filter(|owner| waits_for_dependents(owner.meta()) && !is_blocked(owner));
        if let Some(owner) = owner {
            queue.add(Item::Delete(Node::of_object(owner)));
        }
    }
}

fn find<'a>(object: &Object, reference: &OwnerReference, caches: &'a Caches) -> Option<&'a Object> {
    Node::of(reference, object.namespace(), caches)?.find(caches)
}
