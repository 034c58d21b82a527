//! hostPath volumes: keeps a machine's files in sync between logged-in users and the pods that
//! mount them.
//!
//! Models hostPath volumes. Invariant: a machine's files are created on first access, by a login or
//! by a program in a pod that mounts one of its directories.

use std::sync::Arc;

use super::config::Config;
use super::topology::{Component, Topology};
use super::{AnySink, Cluster, bootstrap};
use orrery_api::Str;
use orrery_kubelet as kubelet;
use orrery_machines as machines;
use orrery_sim::{HostId, RecordId};
use orrery_userland::files::Entry;

/// The lazily generated files of a machine as kubeadm left it.
#[derive(Debug)]
pub(crate) struct InstalledFiles {
    pub config: Arc<Config>,
    pub topology: Arc<Topology>,
    pub host: HostId,
}

impl kubelet::Untouched for InstalledFiles {
    fn files(&self) -> Vec<(Str, Entry)> {
        machines::files(&bootstrap::machine_info(&self.config, &self.topology, self.host)).collect()
    }
}

impl Cluster {
    /// Copies hostPath writes from pods to the machine's files and applies them. This is how a CNI
    /// plugin gets installed.
    pub(super) fn sync_files_from_pods(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        if self.hosts[host].kubelet.get().is_some_and(|kubelet| kubelet.runtime().disks.has_moved())
        {
            self.sync_volumes(host);
        }
        let changed = |kubelet: &kubelet::Kubelet| kubelet.runtime().disks.has_changed_machine();
        if !self.hosts[host].kubelet.get().is_some_and(changed) {
            return;
        }
        let files = self.hosts[host].kubelet.get_mut().and_then(kubelet::Kubelet::take_files);
        self.init_host_files(host);
        let host_files = Arc::make_mut(&mut self.terminal).host_files_mut(host);
        if let Some((host_files, files)) = host_files.zip(files) {
            host_files.replace(files);
            self.sync_files_of(host, record, sink);
        }
    }

    /// Syncs volume contents between a host and the cluster, so that data follows pods across
    /// nodes.
    fn sync_volumes(&mut self, host: HostId) {
        let Some(kubelet) = self.hosts[host].kubelet.get_mut() else { return };
        let (written, wanted) = kubelet.disks().take_moved();
        for id in wanted {
            if let Some(disk) = self.volumes.get(&id) {
                kubelet.disks().bring(&id, disk);
            }
        }
        for (id, disk) in written {
            let is_current = |stored: &kubelet::Disk| stored.version == disk.version;
            if self.volumes.get(&id).is_some_and(is_current) {
                continue;
            }
            for (other, slot) in self.hosts.iter_mut().map(|it| &mut it.kubelet).enumerate() {
                let has_volume =
                    |kubelet: &kubelet::Kubelet| kubelet.runtime().disks.get(&id).is_some();
                if other != usize::from(host.0) && slot.get().is_some_and(has_volume) {
                    slot.get_mut().into_iter().for_each(|it| it.disks().bring(&id, &disk));
                }
            }
            self.volumes.insert(id, disk);
        }
    }

    /// Makes changes to a machine's files visible to its pods.
    pub(super) fn sync_files_to_pods(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let files = self.terminal.host(host).map(|machine| machine.files.all().collect());
        if let Some(files) = files.filter(|_| self.is_running(Component::Kubelet(host))) {
            self.run_kubelet(host, kubelet::Input::Files(files), record, sink);
        }
    }
}
