//! Finds the workloads that a selector may match, without looking at the others.

use orrery_api::{Key, StrMap};
use orrery_sim::Map;

/// The indexes of workloads, by namespace and by each of their labels.
#[derive(Default)]
pub(super) struct LabelIndex(Map<Key, Vec<usize>>);

impl LabelIndex {
    /// Adds labels of a workload. Workloads must be added in order.
    pub(super) fn add(&mut self, namespace: &str, labels: &StrMap, workload: usize) {
        for key in keys(namespace, labels) {
            let all = self.0.entry_or(key, Vec::new);
            if all.last() != Some(&workload) {
                all.push(workload);
            }
        }
    }

    /// Returns the workloads that have the rarest of `labels`. A label that none has is ignored,
    /// because a controller may add it to pods that do not exist yet.
    pub(super) fn candidates(&self, namespace: &str, labels: &StrMap) -> &[usize] {
        let lists = keys(namespace, labels).filter_map(|key| self.0.get(&key));
        lists.min_by_key(|it| it.len()).map_or(&[], Vec::as_slice)
    }
}

/// Returns a key for each label, and one for the whole namespace.
fn keys(namespace: &str, labels: &StrMap) -> impl Iterator<Item = Key> {
    let pairs = labels.iter().map(|(key, value)| format!("{key}={value}"));
    pairs.chain([String::new()]).map(move |pair| Key::new(namespace, &pair))
}
