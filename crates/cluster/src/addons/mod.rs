//! What `kubeadm init` puts into a cluster when its control plane runs: CoreDNS with its Service,
//! kube-proxy for every node, and what kubeadm itself keeps there.
//!
//! Models cmd/kubeadm/app/phases/addons. The manifests are [`machines::objects`]. What people
//! install later is run in `programs`.

mod programs;
mod proxies;

use orrery_api::{List, Value};
use orrery_machines::{self as machines, About};
use orrery_manifest as manifest;

/// The objects, as manifests, that kubeadm made on the first master.
pub fn all(master: &About) -> List<Value> {
    let (documents, _) = manifest::read(&machines::objects(master));
    documents.into_iter().map(|document| document.value).collect()
}
