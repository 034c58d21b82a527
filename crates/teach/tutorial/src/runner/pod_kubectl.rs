//! kubectl in a container's shell, where it has the rights of the pod and not the reader's.

use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_cluster::Cluster;
use orrery_images::ResolvedImage;
use orrery_images::behavior::Behavior;

use super::settling::objects;
use crate::text::{capture, patterns, words};

patterns! {
    WORKLOAD = r" (?:deploy|deployment|ds|daemonset|sts|statefulset|job)s?/([\w-]+)";
    CLIENT = r"(?m)^( *)(kubectl|k|helm) ";
}

/// Returns whether the pod that the command `opener` enters has kubectl.
pub(super) fn is_present(opener: &str, cluster: &Cluster) -> bool {
    let prefix = capture(&WORKLOAD, opener).map(|name| format!("{name}-"));
    let is_entered = |pod: &&Object| match &prefix {
        Some(prefix) => pod.name().starts_with(prefix),
        None => words(opener).skip(1).any(|word| word == pod.name()),
    };
    objects(cluster, Resource::PODS).filter(is_entered).any(|object| {
        let Some(pod) = object.get::<Pod>() else { return false };
        pod.spec.containers.iter().any(|container| {
            let behavior = Behavior::of(container, &pod.spec, object.meta(), cluster.profiles());
            container.image.contains("kubectl")
                || ResolvedImage::new(&container.image).has("kubectl", false)
                || behavior.stated("tools").is_some_and(|it| it.value.contains("kubectl"))
        })
    })
}

/// Keeps the terminal from running a line that begins with a client on the workstation.
pub(super) fn keep_inside(line: &str) -> String {
    let (code, data) = line.split_at(line.find("<<").unwrap_or(line.len()));
    CLIENT.replace_all(code, "${1}command $2 ").into_owned() + data
}
