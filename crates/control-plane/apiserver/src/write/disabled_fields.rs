//! Feature-gated fields: silently dropped while their gate is disabled.
//!
//! Models pkg/api/pod/util.go dropDisabledFields and its counterparts for other kinds. An object
//! that already uses a feature may keep using it.

use orrery_api::gates::Gates;
use orrery_api::{Resource, Value};

/// A feature gate, its default, and the paths of its fields. `*` matches every list item.
type GatedFields = (&'static str, bool, &'static [&'static str]);

/// The gated fields of a pod spec, in a Pod or a template.
const POD_SPEC_FIELDS: [GatedFields; 6] = [
    (
        "ContainerRestartRules",
        true,
        &[
            "containers.*.restartPolicy",
            "containers.*.restartPolicyRules",
            "initContainers.*.restartPolicyRules",
        ],
    ),
    (
        "ContainerStopSignals",
        false,
        &["containers.*.lifecycle.stopSignal", "initContainers.*.lifecycle.stopSignal"],
    ),
    ("GenericWorkload", false, &["schedulingGroup"]),
    ("HostnameOverride", true, &["hostnameOverride"]),
    ("MatchLabelKeysInPodTopologySpread", true, &["topologySpreadConstraints.*.matchLabelKeys"]),
    ("PodLevelResources", true, &["resources"]),
];

const OTHER_FIELDS: [(Resource, GatedFields); 3] = [
    (
        Resource::HORIZONTALPODAUTOSCALERS,
        (
            "HPAConfigurableTolerance",
            true,
            &["behavior.scaleDown.tolerance", "behavior.scaleUp.tolerance"],
        ),
    ),
    (Resource::LEASES, ("CoordinatedLeaderElection", false, &["preferredHolder", "strategy"])),
    (
        Resource::STATEFULSETS,
        ("MaxUnavailableStatefulSet", false, &["updateStrategy.rollingUpdate.maxUnavailable"]),
    ),
];

/// Drops the disabled fields of `new`. `old` is the stored object, or `Null` on create.
pub(super) fn drop_disabled_fields(
    resource: Resource,
    new: &mut Value,
    old: &Value,
    gates: &Gates,
) {
    let pod = match resource {
        Resource::PODS => Some("spec"),
        Resource::PODTEMPLATES => Some("template.spec"),
        Resource::CRONJOBS => Some("spec.jobTemplate.spec.template.spec"),
        Resource::DAEMONSETS
        | Resource::DEPLOYMENTS
        | Resource::JOBS
        | Resource::REPLICASETS
        | Resource::REPLICATIONCONTROLLERS
        | Resource::STATEFULSETS => Some("spec.template.spec"),
        _ => None,
    };
    let pod_fields =
        pod.into_iter().flat_map(|root| POD_SPEC_FIELDS.iter().map(move |it| (root, it)));
    let other_fields =
        OTHER_FIELDS.iter().filter(|(of, _)| *of == resource).map(|(_, it)| ("spec", it));
    for (root, (gate, default, paths)) in pod_fields.chain(other_fields) {
        if gates.get(gate).unwrap_or(*default) {
            continue;
        }
        let paths = || paths.iter().map(|path| root.split('.').chain(path.split('.')));
        if paths().any(|path| has(new, path)) && !paths().any(|path| has(old, path)) {
            paths().for_each(|path| remove(new, path));
        }
    }
}

fn has<'a>(value: &Value, mut path: impl Iterator<Item = &'a str> + Clone) -> bool {
    match path.next() {
        _ if value.is_null() => false,
        None => true,
        Some("*") => value.items().iter().any(|item| has(item, path.clone())),
        Some(name) => has(value.at(name), path),
    }
}

fn remove<'a>(value: &mut Value, mut path: impl Iterator<Item = &'a str> + Clone) {
    if !has(value, path.clone()) {
        return;
    }
    match (path.next().unwrap_or_default(), path.clone().next()) {
        (name, None) => _ = value.make_map().remove(name),
        ("*", _) => value.make_list().iter_mut().for_each(|item| remove(item, path.clone())),
        (name, _) => remove(value.entry(name), path),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest::parse_json;

    #[test]
    fn defaults_match_the_feature_gate_table() {
        for (gate, default, _) in
            POD_SPEC_FIELDS.iter().chain(OTHER_FIELDS.iter().map(|(_, gated)| gated))
        {
            assert_eq!(orrery_api::gates::default_of(gate), Some(*default), "{gate}");
        }
    }

    #[test]
    fn fields_stay_while_their_gate_is_on_or_they_are_in_use() {
        let text =
            r#"{"spec":{"containers":[{"name":"a"},{"lifecycle":{"stopSignal":"SIGINT"}}]}}"#;
        let pod = parse_json(text).unwrap();
        let stored = |old: &Value, gates| {
            let mut new = pod.clone();
            drop_disabled_fields(Resource::PODS, &mut new, old, &Gates::read(gates).unwrap());
            new.to_json()
        };
        let dropped = r#"{"spec":{"containers":[{"name":"a"},{"lifecycle":{}}]}}"#;
        assert_eq!(stored(&Value::Null, ""), dropped);
        assert_eq!(stored(&Value::Null, "ContainerStopSignals=true"), text);
        assert_eq!(stored(&pod, ""), text);
    }
}
