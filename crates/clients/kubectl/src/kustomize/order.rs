//! `sortOptions`: orders the output, by default with dependencies first.
//!
//! Models kustomize/api/internal/builtins/SortOrderTransformer.

use super::id::{Gvk, ResId};
use super::resmap::ResMap;
use orrery_api::{Str, Value};
use orrery_sim::SharedSort;

const ORDER_FIRST: [&str; 22] = [
    "Namespace",
    "ResourceQuota",
    "StorageClass",
    "CustomResourceDefinition",
    "ServiceAccount",
    "PodSecurityPolicy",
    "Role",
    "ClusterRole",
    "RoleBinding",
    "ClusterRoleBinding",
    "ConfigMap",
    "Secret",
    "Endpoints",
    "Service",
    "LimitRange",
    "PriorityClass",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "Deployment",
    "StatefulSet",
    "CronJob",
    "PodDisruptionBudget",
];
const ORDER_LAST: [&str; 2] = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

/// Sorts the resources according to `sortOptions`.
pub(super) fn sort(resources: &mut ResMap, options: &Value) -> Result<(), String> {
    let lists = options.at("legacySortOptions");
    match options.at("order").text() {
        _ if options.is_null() => {}
        "legacy" => {}
        "fifo" if lists.is_null() => return Ok(()),
        "fifo" => {
            return Err("the field 'sortOptions.legacySortOptions' is set but the selected sort \
                        order is 'fifo', not 'legacy'"
                .to_owned());
        }
        _ => return Err("the field 'sortOptions.order' must be one of [fifo, legacy]".to_owned()),
    }
    let kinds = |field: &str, default: &[&str]| match lists {
        Value::Null => default.iter().map(|kind| Str::from(*kind)).collect::<Vec<_>>(),
        lists => lists.at(field).items().iter().map(|kind| kind.text().into()).collect(),
    };
    let first = kinds("orderFirst", &ORDER_FIRST);
    let last = kinds("orderLast", &ORDER_LAST);
    let rank = |kind: &Str| match first.iter().rposition(|first| first == kind) {
        _ if last.contains(kind) => {
            last.iter().rposition(|last| last == kind).map_or(0, |at| 1 + at as i64)
        }
        Some(at) => at as i64 - first.len() as i64,
        None => 0,
    };
    resources.0.shared_sort_by_cached_key(|resource| {
        let ResId { gvk, name, namespace, .. } = resource.id();
        let or_placeholder =
            |text: &Str, other: &str| if text.is_empty() { other.into() } else { text.clone() };
        let kind = gvk_sort_key(&gvk);
        (
            rank(&gvk.kind),
            kind,
            format!("{}|{}", or_placeholder(&namespace, "~X"), or_placeholder(&name, "~N")),
        )
    });
    Ok(())
}

/// Returns the sort key of a GVK. The empty (core) group sorts last.
fn gvk_sort_key(gvk: &Gvk) -> String {
    let group = if gvk.group.is_empty() { "~G" } else { &gvk.group };
    format!("{group}_{}_{}", gvk.version, gvk.kind)
}
