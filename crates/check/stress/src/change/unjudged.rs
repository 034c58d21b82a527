//! The changed custom resources that act on the application in a way that Orrery does not know.

use super::diff;
use orrery_api::{Resource, Value};
use orrery_app::{custom_routes, generated};
use orrery_finding_texts::stress::since as texts;
use orrery_lang::Message;
use orrery_load::input::{Input, Item};
use orrery_rules::references::has_field;

/// The API groups whose objects the test reads, or that only watch an application.
const KNOWN_GROUPS: [&str; 5] =
    ["gateway.networking.k8s.io", "argoproj.io", "keda.sh", "fluxcd.io", "monitoring.coreos.com"];

fn is_unknown(object: &Value) -> bool {
    let [group, kind, ..] = diff::id(object);
    Resource::of_kind(object.at("apiVersion").text(), kind).is_none()
        && !KNOWN_GROUPS.iter().any(|it| group.ends_with(it))
        && generated::secrets(object).is_empty()
        && custom_routes::backends(object).is_empty()
}

/// Returns whether a field names a Service or a workload, or selects the workload's pods.
fn points_to(item: &Item, key: &str, value: &Value) -> bool {
    let is_name = |it: &Value| {
        let host =
            it.as_str().unwrap_or(it.at("name").text()).split(':').next().unwrap_or_default();
        host == item.name() || host.starts_with(&format!("{}.{}", item.name(), item.namespace()))
    };
    let is_service = item.resource == Resource::SERVICES;
    let key = key.to_ascii_lowercase();
    if key.ends_with("selector") {
        let pairs = [value.at("matchLabels"), value.at("labels"), value]
            .into_iter()
            .find_map(Value::as_map);
        let labels = item.template().at("metadata").at("labels");
        return item.is_workload()
            && pairs.is_some_and(|it| it.iter().all(|(key, it)| labels.at(key) == it));
    }
    let is_for_service = key == "host"
        || key.contains("service") && !key.contains("account")
        || key.contains("backend");
    let mut named = [value].into_iter().chain(value.items()).filter(|it| is_name(it));
    (is_service || item.is_workload())
        && named.any(|it| is_service && is_for_service || it.at("kind").text() == item.kind())
}

/// Names a ConfigMap from which Flux fills in a unit that comes from Git.
fn of_variables(object: &Value, input: &Input) -> Option<Message> {
    let [_, kind @ "ConfigMap", _, name] = diff::id(object) else { return None };
    let user = input.custom.iter().find(|custom| {
        let spec = custom.value.at("spec");
        let lists = [spec.at("valuesFrom"), spec.at("postBuild").at("substituteFrom")];
        lists.iter().flat_map(|it| it.items()).any(|it| it.at("name").text() == name)
            && has_field(spec, &|key, it| key == "kind" && it.text() == "GitRepository")
    })?;
    Some(texts::unread_variables(
        &format!("{kind} {name}"),
        &format!("{} {}", user.kind(), user.name()),
    ))
}

/// Returns a sentence for each one that refers to a Service or a workload of the new version.
pub(crate) fn custom_resources(old: &Input, new: &Input) -> Vec<Message> {
    let diff = diff::of(old, new);
    let edited = diff.iter().filter(|it| it.old.is_some());
    let mut sentences: Vec<_> = edited.filter_map(|it| of_variables(it.value(), new)).collect();
    for changed in diff.iter().filter(|it| is_unknown(it.value())) {
        let [_, kind, namespace, name] = diff::id(changed.value());
        let specs = [changed.old, changed.new].map(|it| Some(it?.value.at("spec")));
        let is_target = |item: &&Item| {
            let names_it = |spec: &Value| has_field(spec, &|key, it| points_to(item, key, it));
            item.namespace() == namespace && specs.into_iter().flatten().any(names_it)
        };
        if let Some(target) = new.items.iter().find(is_target).filter(|_| specs[0] != specs[1]) {
            sentences.push(texts::unjudged_custom(&format!("{kind} {name}"), &target.label()));
        }
    }
    sentences
}
