//! kubeadm add-ons: the objects that `kubeadm init` creates once the control plane runs. These are
//! CoreDNS with its Service, kube-proxy for every node, and kubeadm's own objects.
//!
//! Models cmd/kubeadm/app/phases/addons. The manifests are [`machines::objects`]. `proxies` runs
//! kube-proxy, and `programs` runs the add-ons that the user installs later.

mod programs;
mod proxies;

use std::sync::Arc;

use orrery_api::{List, Value};
use orrery_machines::{self as machines, MachineInfo};
use orrery_manifest as manifest;

/// The add-ons' manifests as they were last parsed. All apiservers start with the same ones.
#[derive(Clone, Debug, Default)]
pub(crate) struct AddonCache {
    text: Arc<str>,
    objects: List<Value>,
}

impl AddonCache {
    /// Returns the manifests of the objects that kubeadm created on the first master.
    pub(crate) fn all(&mut self, master: &MachineInfo) -> List<Value> {
        let text = machines::objects(master);
        if *self.text != text {
            let (documents, _) = manifest::read(&text);
            self.objects = documents.into_iter().map(|document| document.value).collect();
            self.text = text.into();
        }
        self.objects.clone()
    }
}
