//! The workloads that work only while a majority of their pods do.

use orrery_api::Resource;
use orrery_images::facts::Property;
use orrery_load::input::{Input, Item, is_certain};

/// Returns whether a profile or the catalog says that a workload needs a majority.
pub(crate) fn is_needed(input: &Input, workload: &Item) -> bool {
    // The members of a well-known program find each other by their stable names.
    let has_stable_names = workload.resource == Resource::STATEFULSETS;
    input.replicas(workload) > 1
        && workload.behaviors.iter().any(|behavior| {
            behavior.needs_majority()
                || has_stable_names && is_certain(behavior, Property::NeedsMajority)
        })
}
