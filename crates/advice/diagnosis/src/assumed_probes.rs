//! Finds the HTTP probes that pass only because an unknown program is assumed to serve every path.

use orrery_api::types::{Container, Pod};
use orrery_api::{Object, Resource, Value};
use orrery_cluster::Cluster;
use orrery_images::assumed;
use orrery_images::behavior::Behavior;

/// Returns the distinct images that have such a probe in the pods that `selects` accepts.
pub fn images(cluster: &Cluster, selects: &dyn Fn(&Object) -> bool) -> Vec<String> {
    let mut images: Vec<String> = Vec::new();
    let pods = cluster.collection(Resource::PODS).into_iter().flat_map(|all| all.iter());
    for object in pods.filter(|it| it.namespace() != "kube-system" && selects(it)) {
        for image in images_of(cluster, object) {
            super::push_new(&mut images, image);
        }
    }
    images
}

/// Returns the images that have such a probe in a pod.
pub(crate) fn images_of(cluster: &Cluster, object: &Object) -> Vec<String> {
    let Some(pod) = object.get::<Pod>() else { return Vec::new() };
    let is_assumed = |container: &&Container| {
        let behavior = Behavior::of(container, &pod.spec, object.meta(), cluster.profiles());
        behavior.is_assumed() && behavior.stated("status").is_none()
    };
    let is_http = |probe: &Value| !probe.at("httpGet").is_null();
    let probed = pod.spec.containers.iter().filter(|it| assumed::probes(it).any(is_http));
    let own = probed.filter(|it| !assumed::is_addon(&it.image));
    own.filter(is_assumed).map(|it| it.image.to_string()).collect()
}
