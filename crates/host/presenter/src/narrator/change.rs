//! Names what a write did, from the object before and after it.

use smol_str::SmolStr;

use orrery_api::types::{Node, Pod};
use orrery_api::{Object, Resource, Value};
use orrery_view::story::StateChange;

use super::act::Action;
use crate::inspector::updates;

/// Returns the action of a write. An object that was created has no `before`, and one that is gone
/// has no `after`.
pub(super) fn action(before: Option<&Object>, after: Option<&Object>) -> Action {
    let Some(object) = after.or(before) else { return Action::Status };
    if object.resource() == Resource::ENDPOINTSLICES {
        return of_slice(object, before, after);
    }
    let is_deleting = |it: &Object| it.meta().deletion_timestamp.is_some();
    match (before, after) {
        (None, _) => Action::Created,
        (Some(old), None) if is_deleting(old) => Action::Removed,
        (Some(old), None) => deletion(old),
        (Some(old), Some(new)) if is_deleting(new) && !is_deleting(old) => deletion(new),
        (Some(_), Some(new)) if is_deleting(new) => Action::Status,
        (Some(old), Some(new)) => update(old, new),
    }
}

fn deletion(object: &Object) -> Action {
    let disruption = object.get::<Pod>().and_then(|pod| pod.condition("DisruptionTarget"));
    if disruption.is_some_and(|it| it.status == "True") { Action::Evicted } else { Action::Deleted }
}

fn update(old: &Object, new: &Object) -> Action {
    match (of_body(old, new), old.meta(), new.meta()) {
        (Action::Status, old, new) if old.labels != new.labels => Action::Relabeled,
        (Action::Status, old, new) => match (old.controller(), new.controller()) {
            (Some(_), None) => Action::Released,
            (None, Some(_)) => Action::Adopted,
            _ => Action::Status,
        },
        (action, ..) => action,
    }
}

fn of_body(old: &Object, new: &Object) -> Action {
    if let Some((old, new)) = old.get::<Pod>().zip(new.get::<Pod>()) {
        return of_pod(old, new);
    }
    if let Some((old, new)) = old.get::<Node>().zip(new.get::<Node>()) {
        return of_node(old, new);
    }
    let bodies = [old, new].map(Object::body_value);
    let spec = bodies.each_ref().map(|it| it.at("spec"));
    let status = bodies.each_ref().map(|it| it.at("status"));
    of_workload(spec)
        .or_else(|| of_status(status, spec[1], new.resource()))
        .unwrap_or(if spec[0] == spec[1] { Action::Status } else { Action::Updated })
}

fn of_pod(old: &Pod, new: &Pod) -> Action {
    let has_new_phase = |phase: &str| new.status.phase == phase && old.status.phase != phase;
    if new.is_assigned() && !old.is_assigned() {
        Action::Scheduled(new.spec.node_name.clone())
    } else if has_new_phase("Succeeded") {
        Action::Completed
    } else if has_new_phase("Failed") {
        let reason = Some(new.status.reason.clone()).filter(|it| !it.is_empty());
        Action::Failed(reason.unwrap_or_else(|| "Error".into()))
    } else if new.is_ready() && !old.is_ready() {
        Action::Ready
    } else if old.is_ready() && !new.is_ready() {
        Action::NotReady
    } else {
        Action::Status
    }
}

fn of_node(old: &Node, new: &Node) -> Action {
    match updates::of_node(old, new) {
        _ if new.is_ready() && !old.is_ready() => Action::Ready,
        Some(StateChange::NotReady) => Action::NotReady,
        Some(StateChange::Cordoned) => Action::Cordoned,
        Some(StateChange::Uncordoned) => Action::Uncordoned,
        Some(StateChange::Tainted(taint)) => Action::Tainted(taint),
        Some(StateChange::Untainted(taint)) => Action::Untainted(taint),
        Some(StateChange::Evicted | StateChange::Terminating) | None => Action::Status,
    }
}

fn of_workload([old, new]: [&Value; 2]) -> Option<Action> {
    if old.at("template") != new.at("template") {
        let images = |spec: &Value| -> Vec<SmolStr> {
            let containers = spec.at("template").at("spec").at("containers").items();
            containers.iter().map(|it| it.at("image").text().into()).collect()
        };
        let known = images(old);
        return Some(Action::NewTemplate(images(new).into_iter().find(|it| !known.contains(it))));
    }
    let from = count(old.at("replicas"));
    let to = count(new.at("replicas"));
    (from != to).then_some(Action::Scaled { from, to })
}

fn of_status([old, new]: [&Value; 2], spec: &Value, resource: Resource) -> Option<Action> {
    let gained = |kind: &str| condition(new, kind).filter(|_| condition(old, kind).is_none());
    match resource {
        Resource::PERSISTENTVOLUMECLAIMS => {
            let is_bound = |status: &Value| status.at("phase").text() == "Bound";
            let volume = spec.at("volumeName").text();
            (is_bound(new) && !is_bound(old)).then(|| Action::Bound(volume.into()))
        }
        Resource::JOBS => match gained("Failed") {
            Some(failed) => Some(Action::Failed(failed.at("reason").text().into())),
            None => gained("Complete").map(|_| Action::Completed),
        },
        _ => {
            let ready = count(new.at("readyReplicas"));
            (ready != count(old.at("readyReplicas"))).then_some(Action::ReadyReplicas(ready))
        }
    }
}

/// Returns the condition of a status that has this type, if it is true.
fn condition<'a>(status: &'a Value, kind: &str) -> Option<&'a Value> {
    let mut all = status.at("conditions").items().iter();
    all.find(|it| it.at("type").text() == kind && it.at("status").text() == "True")
}

fn of_slice(slice: &Object, before: Option<&Object>, after: Option<&Object>) -> Action {
    let ready = |slice: Option<&Object>| -> u32 {
        let Some(slice) = slice else { return 0 };
        let body = slice.body_value();
        let endpoints = body.at("endpoints");
        let is_ready = |it: &&Value| it.at("conditions").at("ready").as_bool() != Some(false);
        endpoints.items().iter().filter(is_ready).count() as u32
    };
    let from = ready(before);
    let to = ready(after);
    match slice.meta().labels.get("kubernetes.io/service-name") {
        Some(service) if from != to => Action::Endpoints { service: service.clone(), from, to },
        _ => Action::Status,
    }
}

pub(super) fn count(value: &Value) -> u32 {
    value.as_int().and_then(|it| it.try_into().ok()).unwrap_or(0)
}
