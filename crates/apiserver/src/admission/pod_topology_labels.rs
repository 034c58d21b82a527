//! A pod is labelled with the zone and the region of its node.
//! Models plugin/pkg/admission/podtopologylabels/admission.go.

use crate::plan::Ctx;
use orrery_api::{Key, Resource, Str, Value};

/// The labels that are taken over from the node.
const COPIED: [&str; 2] = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"];

/// The labels of `node` that its pods get. Of a node that nobody knows there are none.
pub fn of<'a>(node: &str, ctx: &'a Ctx<'_>) -> impl Iterator<Item = (&'a Str, &'a Str)> {
    let node = ctx.cache.get(Resource::NODES, &Key::new("", node));
    let labels = node.into_iter().flat_map(|node| node.meta().labels.iter());
    labels.filter(|(key, _)| COPIED.contains(&key.as_str()))
}

/// Labels a pod that is created on a node. What it says itself of its place does not count.
pub fn admit(pod: &mut Value, ctx: &Ctx<'_>) {
    let node = pod.at_path(&["spec", "nodeName"]).text().to_owned();
    if node.is_empty() {
        return;
    }
    for (key, value) in of(&node, ctx) {
        *pod.entry_path(&["metadata", "labels", key]) = value.as_str().into();
    }
}
