//! Finds objects: `served` as the API server has them, and `stored` as etcd has them.

use orrery_api::{Collection, Key, Object, Resource};
use orrery_apiserver::key_of;
use orrery_cluster::Cluster;
use orrery_view::subject::ObjectId;

use crate::map::picture::Keys;
use crate::names::{key, resource_of};

pub(crate) fn all_served(cluster: &Cluster, resource: Resource) -> impl Iterator<Item = &Object> {
    cluster.collection(resource).into_iter().flat_map(|all| all.iter())
}

pub(crate) fn served<'a>(cluster: &'a Cluster, id: &ObjectId) -> Option<&'a Object> {
    cluster.collection(resource_of(&id.kind)?)?.get(&key(id))
}

pub(crate) fn stored<'a>(keys: &'a Keys, resource: Resource, key: &Key) -> Option<&'a Object> {
    keys.get(&key_of(resource, key))?.value.object()
}

/// Stores the versions of some collections. Returns whether they have changed.
pub(crate) fn have_changed(
    known: &mut Vec<Option<u64>>,
    cluster: &Cluster,
    resources: &[Resource],
) -> bool {
    let version = |resource: &Resource| cluster.collection(*resource).map(Collection::version);
    let versions: Vec<_> = resources.iter().map(version).collect();
    // While no apiserver is running, the last known state stays.
    versions.iter().any(Option::is_some) && std::mem::replace(known, versions) != *known
}
