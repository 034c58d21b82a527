//! Finds the HTTP probes that pass only because an unknown program is assumed to serve every path.

use orrery_api::types::{Container, Pod};
use orrery_api::{Object, Resource};
use orrery_cluster::Cluster;
use orrery_images::assumed;
use orrery_images::behavior::Behavior;

/// Returns the distinct images that have such a probe in the pods that `selects` accepts.
pub fn images(cluster: &Cluster, selects: &dyn Fn(&Object) -> bool) -> Vec<String> {
    let mut images: Vec<String> = Vec::new();
    let pods = cluster.collection(Resource::PODS).into_iter().flat_map(|all| all.iter());
    for object in pods.filter(|it| it.namespace() != "kube-system" && selects(it)) {
        let Some(pod) = object.get::<Pod>() else { continue };
        for container in pod.spec.containers.iter().filter(|it| has_http_probe(it)) {
            let image = container.image.as_str();
            if assumed::is_addon(image) || images.iter().any(|it| it == image) {
                continue;
            }
            let behavior = Behavior::of(container, &pod.spec, object.meta(), cluster.profiles());
            if behavior.is_assumed() && behavior.stated("status").is_none() {
                images.push(image.to_owned());
            }
        }
    }
    images
}

fn has_http_probe(container: &Container) -> bool {
    assumed::probes(container).any(|probe| !probe.at("httpGet").is_null())
}
