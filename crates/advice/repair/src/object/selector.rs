//! A workload whose selector and pod labels are missing or disagree.

use orrery_api::{Cause, Path, Status, Value};
use orrery_edit::Edit;
use orrery_finding_texts::repair as say;

use super::{Object, entries, shown};
use crate::{Finding, Server, TextFinding};

/// Returns the path of the `metadata` and `spec` of an object's pods.
pub(super) fn pod_template(object: &Object) -> Option<Path> {
    Some(Path::parse(match object.resource?.info().kind {
        "Pod" => "",
        "CronJob" => "spec.jobTemplate.spec.template",
        "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet" => "spec.template",
        "Job" | "ReplicationController" => "spec.template",
        _ => return None,
    }))
}

/// Returns whether a selector has labels, all of which are among `labels`.
fn selects(selector: &Value, labels: &Value) -> bool {
    let wanted = selector.as_map().filter(|it| !it.is_empty());
    wanted.is_some_and(|it| it.iter().all(|(key, value)| labels.at(key) == value))
}

/// Returns a selector for `labels`, with the old keys if possible, and the changes that set it.
fn retarget(path: &Path, selector: &Value, labels: &Value) -> (Value, Vec<Edit>) {
    let mut new = Value::Null;
    let mut changes = Vec::new();
    for (key, old) in entries(selector) {
        let label = labels.at(key);
        if label.is_null() {
            return (labels.clone(), vec![Edit::Set(path.clone(), labels.clone())]);
        }
        *new.entry(key) = label.clone();
        if label != old {
            changes.push(Edit::Set(path.key(key), label.clone()));
        }
    }
    (new, changes)
}

pub(super) fn is_about_selector(cause: &Cause) -> bool {
    matches!(cause.field.as_str(), "spec.selector" | "spec.template.metadata.labels")
}

pub(super) fn check(
    object: &Object,
    all: &[Object],
    status: &Status,
    server: &dyn Server,
) -> Option<Finding> {
    let cause = status.causes.iter().find(|it| is_about_selector(it))?;
    let selector_path = Path::parse(match object.resource?.info().kind {
        "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet" => "spec.selector.matchLabels",
        "ReplicationController" => "spec.selector",
        _ => return None,
    });
    let labels_path = Path::parse("spec.template.metadata.labels");
    let selector = object.at(&selector_path);
    let labels = object.at(&labels_path);
    let has_expressions = !object.get("spec.selector.matchExpressions").is_empty();
    if selects(selector, labels) || selector.is_empty() && has_expressions {
        return None;
    }
    let error = |path: &Path, sentence| Finding::error(object.span(path), sentence).quoting(cause);
    if selector.is_empty() {
        let by_name = Value::map([("app", object.name().into())]);
        let written = [labels, object.get("metadata.labels")].into_iter().find(|it| !it.is_empty());
        let new = written.unwrap_or(&by_name);
        let mut changes = vec![Edit::Set(selector_path.clone(), new.clone())];
        if labels.is_empty() {
            changes.insert(0, Edit::Set(labels_path, new.clone()));
        }
        let fix = object.fix(say::select(&shown(new)), changes);
        let sentence =
            if labels.is_empty() { say::no_selector_or_labels } else { say::no_selector };
        let finding = error(&selector_path, sentence(object.kind()));
        return Some(finding.with(fix.certain_if(!labels.is_empty())));
    }
    let mut lacking = entries(selector);
    lacking.retain(|(key, value)| labels.at(key) != *value);
    let changes = lacking.iter().map(|(key, it)| Edit::Set(labels_path.key(*key), (*it).clone()));
    let relabel = object.fix(say::label_pods(&shown(selector)), changes.collect());
    let Some((key, _)) = lacking.iter().find(|(key, _)| !labels.at(key).is_null()) else {
        return Some(error(&labels_path, say::no_labels(&shown(selector))).with(relabel));
    };
    // The side that the cluster or a Service agrees with is the right one. Names only suggest one.
    let support = |side: &Value| {
        let is_served =
            |it: &Object| it.kind() == "Service" && it.get("spec.selector").at(key) == side.at(key);
        [
            server.has_pods(object.namespace(), side),
            all.iter().any(is_served),
            object.get("metadata.labels").at(key) == side.at(key),
            object.name() == side.at(key).text(),
            object.name().split('-').any(|word| word == side.at(key).text()),
        ]
    };
    let (new, changes) = retarget(&selector_path, selector, labels);
    let reselect = object.fix(say::select(&shown(&new)), changes);
    let sentence = say::selector_mismatch(&shown(selector), &shown(labels));
    let of_selector = support(selector);
    let of_labels = support(labels);
    let is_certain = of_selector[..2] != of_labels[..2];
    let (path, first, second) = match of_selector < of_labels {
        true => (selector_path, reselect, relabel),
        false => (labels_path, relabel, reselect),
    };
    let finding = error(&path.key(*key), sentence);
    Some(finding.with(first.certain_if(is_certain)).with(second.uncertain()))
}
