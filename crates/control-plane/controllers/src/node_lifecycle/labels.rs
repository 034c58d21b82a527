//! Node label reconciliation: keeps the deprecated beta OS and architecture labels equal to the
//! stable ones.
//!
//! Models pkg/controller/nodelifecycle/node_lifecycle_controller.go reconcileNodeLabels.

use super::Progress;
use crate::controller::Next;
use crate::ownership::metadata_patch;
use orrery_api::types::Node;
use orrery_api::{Str, Typed};

/// Returns the beta labels that are missing or outdated, with their correct values.
pub(super) fn missing_labels(node: &Typed<Node>) -> impl Iterator<Item = (&'static str, Str)> {
    let pairs = [
        ("kubernetes.io/os", "beta.kubernetes.io/os"),
        ("kubernetes.io/arch", "beta.kubernetes.io/arch"),
    ];
    pairs.into_iter().filter_map(|(primary, secondary)| {
        let labels = &node.meta().labels;
        let value = labels.get(primary)?;
        (labels.get(secondary) != Some(value)).then(|| (secondary, value.clone()))
    })
}

/// Patches a node's missing or outdated beta labels.
pub(super) fn reconcile_labels(node: &Typed<Node>) -> Next<Progress> {
    let missing: Vec<_> = missing_labels(node).collect();
    if missing.is_empty() {
        return Next::Done;
    }
    let call = metadata_patch(node.object(), |meta| {
        for (key, value) in missing {
            meta.labels = meta.labels.with(key, value);
        }
    });
    Next::Call(vec![call], Progress::Labeling)
}
