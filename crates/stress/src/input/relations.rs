//! Ties the Services, budgets and autoscalers of the input to their workloads.

use super::Item;
use orrery_api::{Object, Resource};
use orrery_app::{Graph, Manifests, Sources, Workload};
use orrery_images::profile::Profiles;

/// Sets the targets of each item from the application's graph.
pub(super) fn add(items: &mut [Item]) {
    let related = items.iter().filter(|it| it.has_pods() || it.has_target());
    let objects: Manifests = related.map(|it| Object::load(it.resource, &it.value)).collect();
    let sources =
        Sources { objects: &objects, profiles: &Profiles::default(), assumes_calls: false };
    let graph = Graph::of(&sources, &|_| true);
    for item in items.iter_mut().filter(|it| it.has_target()) {
        let key = item.key();
        let is_target = |workload: &&Workload| match item.resource {
            // The Service of a single pod of a StatefulSet does not stand for the workload.
            Resource::SERVICES => {
                workload.services.contains(&key) && item.selector().matches(&workload.meta.labels)
            }
            resource => {
                workload.attachments.iter().any(|it| it.id.resource == resource && it.id.key == key)
            }
        };
        item.targets = graph.workloads.iter().filter(is_target).map(|it| it.id.clone()).collect();
    }
}
