//! The scale target and the metrics of an HPA, as far as they are simulated.

use super::WORKLOADS;
use orrery_api::{Object, Resource, Value, quote};
use orrery_sim::support::{Support, Table};

const SUPPORT: &str = include_str!("hpa.support");

/// Returns the group and kind of a `scaleTargetRef`. The version does not matter.
fn group_kind(target: &Value) -> (&str, &str) {
    let group = target.at("apiVersion").text().split_once('/').unwrap_or_default().0;
    (group, target.at("kind").text())
}

/// Returns the kind of a target that is a custom resource.
fn unsimulated_kind(target: &Value) -> Option<String> {
    let (group, kind) = group_kind(target);
    let is_custom = group.contains('.') && !Resource::all().any(|it| it.info().group == group);
    let support =
        Table::of(SUPPORT, "HorizontalPodAutoscaler targets").support(&format!("{kind}.{group}"));
    (is_custom && support == Some(Support::NotSimulated))
        .then(|| format!("scaleTargetRef: {kind}.{group}"))
}

/// Returns the resource of a `scaleTargetRef`, or the error message. Models RESTMappings.
pub(super) fn resource_of(target: &Value) -> Result<Resource, String> {
    let (group, kind) = group_kind(target);
    let mapped = Resource::mapped_kind(kind);
    let is_named = |it: &Resource| (it.info().group, it.info().kind) == (group, mapped);
    WORKLOADS.into_iter().find(is_named).ok_or_else(|| match unsimulated_kind(target) {
        Some(option) => format!("{option} is not simulated"),
        None if Resource::all().any(|it| is_named(&it)) => {
            "the server could not find the requested resource".to_owned()
        }
        None => format!("no matches for kind {} in group {}", quote(kind), quote(group)),
    })
}

/// Returns the options of a HorizontalPodAutoscaler that are not simulated.
pub fn unsimulated_hpa_options(hpa: &Object) -> Vec<String> {
    let value = hpa.to_value();
    let table = Table::of(SUPPORT, "HorizontalPodAutoscaler metrics");
    let kinds = value.at("spec").at("metrics").items().iter().map(|it| it.at("type").text());
    let kinds = kinds.filter(|kind| table.support(kind) == Some(Support::NotSimulated));
    let target = unsimulated_kind(value.at("spec").at("scaleTargetRef"));
    kinds.map(|kind| format!("type: {kind}")).chain(target).collect()
}
