//! A write in a few of the API's words.
//!
//! Invariant: no word holds a Secret's value.

use orrery_api::rpc::Part;
use orrery_api::types::{Node, Pod};
use orrery_api::{Object, Resource, Value};
use orrery_apiserver::CompletedRequest;
use orrery_view::pod::PodDisplayState;

use super::history::Change;
use crate::map::pods::status;

/// The most characters of a value.
const VALUE_MAX: usize = 24;

/// Returns a request's verb, and what it has changed in an object that remains.
pub(super) fn words(
    request: &CompletedRequest,
    write: Option<&Change<'_>>,
) -> (&'static str, String) {
    let verb = request.what.verb;
    let is_of_pod = request.what.resource == Resource::PODS;
    let before = write.and_then(|it| it.before.as_ref());
    let after = write.and_then(|it| it.after.as_ref());
    // A record names a Binding and an Eviction by what they do to the pod.
    if verb == "delete" {
        let is_budgeted = is_of_pod && request.code == 429;
        let is_eviction =
            is_budgeted || request.user == "kubernetes-admin" && after.is_some_and(is_evicted);
        return (if is_eviction { "evict" } else { verb }, String::new());
    }
    let Some((before, after)) = before.zip(after) else { return (verb, String::new()) };
    if verb == "create" && is_of_pod {
        return ("bind", format!("→ {}", after.field("spec.nodeName").unwrap_or_default()));
    }
    let change = match (request.what.part, after.resource()) {
        (Part::Status, Resource::PODS | Resource::NODES) => news(after)
            .filter(|it| Some(it) != news(before).as_ref())
            .map(|it| format!("status: {it}")),
        (Part::Status, _) => Some("status".to_owned()),
        _ => first_change(before, after),
    };
    (verb, change.map(|it| format!("· {it}")).unwrap_or_default())
}

fn is_evicted(object: &Object) -> bool {
    let condition = object.get::<Pod>().and_then(|it| it.condition("DisruptionTarget"));
    condition.is_some_and(|it| it.reason == "EvictionByEvictionAPI")
}

/// Returns the status of a pod or a node, unless it is only on the way to another.
fn news(object: &Object) -> Option<String> {
    if let Some(node) = object.get::<Node>() {
        return Some(if node.is_ready() { "Ready" } else { "NotReady" }.to_owned());
    }
    let (look, text) =
        status(object, object.get::<Pod>().filter(|_| !object.meta().is_deleting())?);
    match look {
        PodDisplayState::Ready => Some("Ready".to_owned()),
        PodDisplayState::Failed | PodDisplayState::Succeeded => Some(text.to_string()),
        _ => None,
    }
}

fn first_change(before: &Object, after: &Object) -> Option<String> {
    if after.resource() == Resource::SECRETS && before.body_value() != after.body_value() {
        return Some("data".to_owned());
    }
    let in_body = difference("", &before.body_value(), &after.body_value());
    in_body.or_else(|| {
        let [old, new] = [before, after].map(|it| it.to_value().at("metadata").clone());
        let parts = ["labels", "finalizers", "ownerReferences", "annotations"];
        let part = parts.into_iter().find(|it| old.at(it) != new.at(it))?;
        match part {
            "labels" => difference(part, old.at(part), new.at(part)),
            _ => Some(part.to_owned()),
        }
    })
}

/// Names the first field that differs, with its new value if that is no list or map.
fn difference(name: &str, before: &Value, after: &Value) -> Option<String> {
    if before == after {
        return None;
    }
    match after {
        Value::Map(fields) => {
            let old = before.as_map().into_iter().flat_map(|it| it.iter());
            fields
                .iter()
                .chain(old)
                .find_map(|(key, _)| difference(key, before.at(key), after.at(key)))
        }
        Value::List(items) if items.len() == before.items().len() => before
            .items()
            .iter()
            .zip(items.iter())
            .find_map(|(old, new)| difference(name, old, new)),
        Value::List(_) | Value::Null => Some(name.to_owned()),
        scalar => Some(format!("{name}: {}", scalar_text(scalar))),
    }
}

/// Returns a value as YAML would have it on one line, shortened.
pub(super) fn scalar_text(value: &Value) -> String {
    let text = match value {
        Value::Null => String::new(),
        Value::Str(text) => text.split_whitespace().collect::<Vec<_>>().join(" "),
        Value::List(items) => items.iter().map(scalar_text).collect::<Vec<_>>().join(", "),
        other => other.to_json(),
    };
    orrery_i18n::shorten(&text, VALUE_MAX).to_string()
}
