//! DaemonSet pod placement: selects nodes by name, labels and taints, and pins each pod to its node
//! with node affinity.
//!
//! Models pkg/controller/daemon NodeShouldRunDaemonPod, pkg/controller/daemon/util and the parts of
//! component-helpers/scheduling/corev1 that they use.

use orrery_api::types::{
    Affinity, Node, NodeSelector, NodeSelectorRequirement, NodeSelectorTerm, PodSpec, Toleration,
};
use orrery_api::{Object, Str};

/// The key and effect of each taint that DaemonSet pods always tolerate.
const TOLERATED: [(&str, &str); 6] = [
    ("node.kubernetes.io/not-ready", "NoExecute"),
    ("node.kubernetes.io/unreachable", "NoExecute"),
    ("node.kubernetes.io/disk-pressure", "NoSchedule"),
    ("node.kubernetes.io/memory-pressure", "NoSchedule"),
    ("node.kubernetes.io/pid-pressure", "NoSchedule"),
    ("node.kubernetes.io/unschedulable", "NoSchedule"),
];
/// The additional taint that `hostNetwork` pods tolerate.
const HOST_NETWORK_TOLERATED: (&str, &str) =
    ("node.kubernetes.io/network-unavailable", "NoSchedule");

/// The node field that an unbound pod's affinity matches.
const NAME_FIELD: &str = "metadata.name";

/// Returns the spec with the default DaemonSet tolerations. Models AddOrUpdateDaemonPodTolerations.
pub(super) fn with_daemon_tolerations(spec: &PodSpec) -> PodSpec {
    let mut all: Vec<Toleration> = spec.tolerations.iter().cloned().collect();
    for (key, effect) in
        TOLERATED.into_iter().chain(spec.host_network.then_some(HOST_NETWORK_TOLERATED))
    {
        let added = Toleration {
            key: Str::new_static(key),
            operator: "Exists".into(),
            effect: Str::new_static(effect),
            ..Toleration::default()
        };
        let identity = |existing: &Toleration| {
            (
                existing.key.clone(),
                existing.operator.clone(),
                existing.effect.clone(),
                existing.value.clone(),
            )
        };
        match all.iter_mut().find(|existing| identity(existing) == identity(&added)) {
            Some(existing) => *existing = added,
            None => all.push(added),
        }
    }
    let mut spec = spec.clone();
    spec.tolerations = all.into();
    spec
}

/// Returns whether a pod should run on a node, and whether an existing pod may keep running there.
/// `spec` must include the default tolerations.
pub(super) fn should_run_on(spec: &PodSpec, object: &Object) -> (bool, bool) {
    let Some(node) = object.get::<Node>() else { return (false, false) };
    let is_named = spec.node_name.is_empty() || spec.node_name == *object.name();
    if !is_named || !spec.selects_node(object.name(), &object.meta().labels) {
        return (false, false);
    }
    let untolerated = |effects: &[&str]| {
        let taints = node.spec.taints.iter();
        taints
            .filter(|taint| effects.contains(&taint.effect.as_str()))
            .any(|taint| !spec.tolerations.iter().any(|toleration| toleration.tolerates(taint)))
    };
    match untolerated(&["NoSchedule", "NoExecute"]) {
        true => (false, !untolerated(&["NoExecute"])),
        false => (true, true),
    }
}

/// Replaces the required node affinity with one that matches only `node`. Models
/// ReplaceDaemonSetPodNodeNameNodeAffinity.
pub(super) fn pinned(affinity: Option<&Affinity>, node: &str) -> Affinity {
    let field = NodeSelectorRequirement {
        key: Str::new_static(NAME_FIELD),
        operator: "In".into(),
        values: [Str::from(node)].into(),
        ..NodeSelectorRequirement::default()
    };
    let term = NodeSelectorTerm { match_fields: [field].into(), ..NodeSelectorTerm::default() };
    let mut affinity = affinity.cloned().unwrap_or_default();
    affinity.node_affinity.get_or_insert_default().required =
        Some(NodeSelector { node_selector_terms: [term].into(), ..NodeSelector::default() });
    affinity
}

/// Returns the node that a pod is bound or pinned to. Models GetTargetNodeName.
pub(super) fn target_node_name(spec: &PodSpec) -> Option<&str> {
    if !spec.node_name.is_empty() {
        return Some(&spec.node_name);
    }
    let required = spec.affinity.as_ref()?.node_affinity.as_ref()?.required.as_ref()?;
    let mut fields = required.node_selector_terms.iter().flat_map(|term| term.match_fields.iter());
    let field = fields.find(|field| field.key == NAME_FIELD && field.operator == "In")?;
    field.values.first().map(Str::as_str)
}
