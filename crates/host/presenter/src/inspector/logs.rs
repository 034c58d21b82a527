//! A pod's container logs, as `kubectl logs` prints them.

use crate::map::picture::PictureTracker;
use crate::names::key;
use orrery_api::Body;
use orrery_cluster::Cluster;
use orrery_view::subject::{Location, Subject};

/// Number of trailing lines shown per container.
const TAIL: i64 = 200;

/// Returns the tail of a pod's logs, with a header per container if there are several.
pub(crate) fn of(pictures: &PictureTracker, cluster: &Cluster, subject: &Subject) -> String {
    let id = match subject {
        Subject::Object(id) => id.clone(),
        Subject::Place(Location::Part(host, part)) => {
            super::component::object_of(pictures, host, *part)
        }
        _ => return String::new(),
    };
    let object = pictures.stored(&id).map(|(_, object)| object);
    let Some(Body::Pod(pod)) = object.as_ref().map(|object| object.body()) else {
        return String::new();
    };
    let host = cluster.topology().host(&pod.spec.node_name);
    let Some(kubelet) = host.and_then(|host| cluster.kubelet(host)) else { return String::new() };
    let log =
        |name: &orrery_api::Str| kubelet.glance((key(&id), name.clone()), TAIL, cluster.now());
    let spec = &pod.spec;
    let names: Vec<_> =
        spec.init_containers.iter().chain(spec.containers.iter()).map(|it| &it.name).collect();
    match &names[..] {
        [only] => log(only),
        all => all.iter().map(|name| format!("==> {name} <==\n{}\n", log(name))).collect(),
    }
}
