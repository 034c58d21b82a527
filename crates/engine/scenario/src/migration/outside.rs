//! Before version 0.9.4, an assumed call to a name that matched no Service was taken to work. A
//! session that relied on this gets a profile that says so.

use std::collections::BTreeSet;

use orrery_app::{Call, Graph, Workload};
use orrery_cluster::{Cluster, Command};
use orrery_images::facts::Property;
use orrery_images::profile;

const FILE: &str = "outside-names.yaml";

pub(super) fn takes_names_as_outside(version: &str) -> bool {
    let numbers: Vec<u32> = version.split('.').map_while(|it| it.parse().ok()).collect();
    numbers.as_slice() < [0, 9, 4].as_slice()
}

/// Returns the command that keeps such calls working, if any of them would now fail.
pub(super) fn profile(cluster: &Cluster) -> Option<Command> {
    let sources = cluster.app_sources();
    let graph = Graph::of(&sources, &|namespace| namespace != "kube-system");
    let would_fail = |workload: &Workload, call: &Call| {
        let missing = call.missing_service(workload.id.key.namespace());
        missing.is_some_and(|it| sources.objects.deleted_service(&it).is_none())
            && call.is_assumed()
            && call.is_required
            && !call.is_made_by_program
    };
    let mut images = BTreeSet::new();
    let mut is_needed = false;
    for workload in &graph.workloads {
        for container in workload.spec.containers.iter().chain(workload.spec.init_containers.iter())
        {
            let mut own = workload.calls.iter().filter(|it| it.container == container.name);
            let has_profile = cluster.profiles().files_for(&container.image).contains(&FILE);
            let fails = !has_profile && own.any(|call| would_fail(workload, call));
            is_needed |= fails;
            if fails || has_profile {
                images.insert(container.image.as_str());
            }
        }
    }
    let images: Vec<&str> = images.into_iter().collect();
    let text = || profile::from_annotations(&images, &[(Property::ResolvesOutside.key(), "true")]);
    is_needed.then(|| Command::Profile { name: FILE.to_owned(), text: text() })
}
