//! What an update changed, from the object before and after it in etcd's history.

use orrery_api::types::{Node, Pod};
use orrery_api::{Body, Object};
use orrery_cluster::{Cluster, Record};
use orrery_etcd as etcd;
use orrery_view::story::{ActivityEvent, Actor, StateChange};
use orrery_view::subject::ObjectId;

/// Returns the event for an update by `actor`. It says only "updated" if the change has no name, or
/// if etcd has compacted its revision.
pub(super) fn event(
    write: &Record,
    actor: Actor,
    id: ObjectId,
    cluster: &Cluster,
) -> ActivityEvent {
    if let Some(change) = state_change(write, cluster) {
        return ActivityEvent::Changed(actor, id, change);
    }
    match both_versions(write, cluster)
        .and_then(|(old, new)| Some((replicas(old)?, replicas(new)?)))
    {
        Some((from, to)) if from != to => ActivityEvent::Scaled(actor, id, from, to),
        _ => ActivityEvent::Updated(actor, id),
    }
}

/// Returns what a write did to a node or a pod, or that it began an object's deletion.
pub(super) fn state_change(write: &Record, cluster: &Cluster) -> Option<StateChange> {
    let (old, new) = both_versions(write, cluster)?;
    match (old.body(), new.body()) {
        _ if old.get::<Pod>().is_some() => of_pod(old, new),
        _ if begins_deletion(old, new) => Some(StateChange::Terminating),
        (Body::Node(old), Body::Node(new)) => of_node(old, new),
        _ => None,
    }
}

fn begins_deletion(old: &Object, new: &Object) -> bool {
    !old.meta().is_deleting() && new.meta().is_deleting()
}

/// Returns the object before and after an update.
fn both_versions<'a>(write: &Record, cluster: &'a Cluster) -> Option<(&'a Object, &'a Object)> {
    let (before, after) = versions(write, cluster)?;
    before.zip(after)
}

/// Returns the object before and after a write, where it exists; `None` if etcd has compacted that.
pub(crate) fn versions<'a>(
    write: &Record,
    cluster: &'a Cluster,
) -> Option<(Option<&'a Object>, Option<&'a Object>)> {
    let Record::Etcd(_, etcd::Record::Written { revision, key, .. }) = write else { return None };
    let events = cluster.store()?.since(revision.checked_sub(1)?).ok()?.next()?;
    let event = events.iter().find(|event| event.key() == key)?;
    let [before, after] = [&event.before, &event.now].map(|it| it.as_ref()?.value.object());
    Some((before, after))
}

fn replicas(object: &Object) -> Option<u32> {
    object.to_value().at("spec").at("replicas").as_int()?.try_into().ok()
}

pub(crate) fn of_node(old: &Node, new: &Node) -> Option<StateChange> {
    let only_on = |one: &Node, other: &Node| {
        let others = || other.spec.taints.iter().map(orrery_diagnosis::taint);
        let own = one.spec.taints.iter().map(orrery_diagnosis::taint);
        // Of several, the one that evicts pods matters most.
        own.filter(|taint| others().all(|it| it != *taint))
            .max_by_key(|it| it.ends_with("NoExecute"))
    };
    match (old.spec.unschedulable, new.spec.unschedulable) {
        _ if old.is_ready() && !new.is_ready() => Some(StateChange::NotReady),
        (false, true) => Some(StateChange::Cordoned),
        (true, false) => Some(StateChange::Uncordoned),
        _ => (only_on(new, old).map(StateChange::Tainted))
            .or_else(|| only_on(old, new).map(StateChange::Untainted)),
    }
}

fn of_pod(old: &Object, new: &Object) -> Option<StateChange> {
    let before = old.get::<Pod>()?;
    let after = new.get::<Pod>()?;
    let is_disrupted =
        |pod: &Pod| pod.condition("DisruptionTarget").is_some_and(|it| it.status == "True");
    let is_deleted = begins_deletion(old, new);
    if is_disrupted(after) && (is_deleted || !is_disrupted(before)) {
        Some(StateChange::Evicted)
    } else if is_deleted {
        Some(StateChange::Terminating)
    } else {
        (before.is_ready() && !after.is_ready()).then_some(StateChange::NotReady)
    }
}
