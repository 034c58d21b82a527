//! The PodTopologyLabels admission plugin: copies a node's zone and region labels to its pods.
//! Models plugin/pkg/admission/podtopologylabels/admission.go.

use crate::plan::WriteContext;
use orrery_api::{Key, Resource, Str, Value};

/// The labels copied from the node.
const COPIED: [&str; 2] = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"];

/// Returns the topology labels of `node`; none if the node does not exist.
pub(super) fn topology_labels<'a>(
    node: &str,
    ctx: &'a WriteContext<'_>,
) -> impl Iterator<Item = (&'a Str, &'a Str)> {
    let node = ctx.cache.get(Resource::NODES, &Key::new("", node));
    let labels = node.into_iter().flat_map(|node| node.meta().labels.iter());
    labels.filter(|(key, _)| COPIED.contains(&key.as_str()))
}

/// Labels a pod created with `spec.nodeName`, overwriting its own values for those labels.
pub(super) fn admit(pod: &mut Value, ctx: &WriteContext<'_>) {
    let node = pod.at_path(&["spec", "nodeName"]).text().to_owned();
    if node.is_empty() {
        return;
    }
    for (key, value) in topology_labels(&node, ctx) {
        *pod.entry_path(&["metadata", "labels", key]) = value.as_str().into();
    }
}
