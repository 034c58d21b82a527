//! kubeadm add-ons: the objects that `kubeadm init` creates once the control plane runs. These are
//! CoreDNS with its Service, kube-proxy for every node, and kubeadm's own objects.
//!
//! Models cmd/kubeadm/app/phases/addons. The manifests are [`machines::objects`]. `proxies` runs
//! kube-proxy, and `programs` runs the add-ons that the user installs later.

mod programs;
mod proxies;

use orrery_api::{List, Value};
use orrery_machines::{self as machines, MachineInfo};
use orrery_manifest as manifest;

/// Returns the manifests of the objects that kubeadm created on the first master.
pub(crate) fn all(master: &MachineInfo) -> List<Value> {
    let (documents, _) = manifest::read(&machines::objects(master));
    documents.into_iter().map(|document| document.value).collect()
}
