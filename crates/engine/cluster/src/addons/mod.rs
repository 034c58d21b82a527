//! kubeadm add-ons: the objects that `kubeadm init` creates once the control plane runs. These are
//! CoreDNS with its Service, kube-proxy for every node, and kubeadm's own objects.
//!
//! Models cmd/kubeadm/app/phases/addons. The manifests are [`machines::objects`]. `proxies` runs
//! kube-proxy, and `programs` runs the add-ons that the user installs later. `calico` is that CNI
//! plugin's call to the API, and `cloud_manager` installs cloud-controller-manager.

mod calico;
pub(crate) mod cloud_manager;
mod programs;
mod proxies;

use std::sync::Arc;

use super::config::Config;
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
    /// Returns the manifests of the objects that the cloud provider and kubeadm created.
    pub(crate) fn all(&mut self, config: &Config, master: &MachineInfo) -> List<Value> {
        let mut text = machines::objects(master);
        if cloud_manager::is_installed(config) {
            // kubeadm's last object stays the last, because it marks that all were created.
            text = format!("{}---\n{text}", cloud_manager::MANIFEST);
        }
        for addon in &config.preinstalled {
            text = format!("{}---\n{text}", addon.manifest());
        }
        if *self.text != text {
            let (documents, _) = manifest::read(&text);
            self.objects = documents.into_iter().map(|document| document.value).collect();
            self.text = text.into();
        }
        self.objects.clone()
    }
}
