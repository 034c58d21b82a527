//! Where the pods of a DaemonSet could be: by name, labels and taints; and how a pod is tied to the
//! node that it is for.
//!
//! Models pkg/controller/daemon NodeShouldRunDaemonPod, pkg/controller/daemon/util and what they
//! take from component-helpers/scheduling/corev1.

use orrery_api::types::{
    Affinity, Node, NodeSelector, NodeSelectorRequirement, NodeSelectorTerm, PodSpec, Toleration,
};
use orrery_api::{Object, Str};

/// Taints that the pods of a DaemonSet always tolerate, key and effect.
const TOLERATED: [(&str, &str); 6] = [
    ("node.kubernetes.io/not-ready", "NoExecute"),
    ("node.kubernetes.io/unreachable", "NoExecute"),
    ("node.kubernetes.io/disk-pressure", "NoSchedule"),
    ("node.kubernetes.io/memory-pressure", "NoSchedule"),
    ("node.kubernetes.io/pid-pressure", "NoSchedule"),
    ("node.kubernetes.io/unschedulable", "NoSchedule"),
];
/// One more for those that bring their node its network.
const WITHOUT_NETWORK: (&str, &str) = ("node.kubernetes.io/network-unavailable", "NoSchedule");

/// The field by which a pod names its node before it is bound.
const NAME_FIELD: &str = "metadata.name";

/// The spec with the tolerations that every pod of a DaemonSet has.
/// Models AddOrUpdateDaemonPodTolerations.
pub fn tolerant(spec: &PodSpec) -> PodSpec {
    let mut all: Vec<Toleration> = spec.tolerations.iter().cloned().collect();
    for (key, effect) in TOLERATED.into_iter().chain(spec.host_network.then_some(WITHOUT_NETWORK)) {
        let added = Toleration {
            key: Str::new_static(key),
            operator: "Exists".into(),
            effect: Str::new_static(effect),
            ..Toleration::default()
        };
        let said = |own: &Toleration| {
            (own.key.clone(), own.operator.clone(), own.effect.clone(), own.value.clone())
        };
        match all.iter_mut().find(|own| said(own) == said(&added)) {
            Some(own) => *own = added,
            None => all.push(added),
        }
    }
    let mut spec = spec.clone();
    spec.tolerations = all.into();
    spec
}

/// Whether a pod with this spec, tolerations and all, is to be on a node, and whether one that is
/// there may stay.
pub fn places(spec: &PodSpec, object: &Object) -> (bool, bool) {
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

/// The affinity of a pod for one node: whatever else was required of nodes, this one has it.
/// Models ReplaceDaemonSetPodNodeNameNodeAffinity.
pub fn pinned(affinity: Option<&Affinity>, node: &str) -> Affinity {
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

/// The node that a pod is on, or is meant for. Models GetTargetNodeName.
pub fn target(spec: &PodSpec) -> Option<Str> {
    if !spec.node_name.is_empty() {
        return Some(spec.node_name.clone());
    }
    let required = spec.affinity.as_ref()?.node_affinity.as_ref()?.required.as_ref()?;
    let mut fields = required.node_selector_terms.iter().flat_map(|term| term.match_fields.iter());
    let field = fields.find(|field| field.key == NAME_FIELD && field.operator == "In")?;
    field.values.first().cloned()
}
