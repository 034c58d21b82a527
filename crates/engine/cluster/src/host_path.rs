//! hostPath volumes: keeps a machine's files in sync between logged-in users and the pods that
//! mount them.
//!
//! Models hostPath volumes. Invariant: a machine's files are created on first access, by a login or
//! by a program in a pod that mounts one of its directories.

use std::sync::Arc;

use super::config::Config;
use super::topology::{Component, Topology};
use super::{AnySink, Cluster, bootstrap, nfs};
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
    /// Passes on what a machine's pods have mounted and written.
    pub(super) fn sync_files_from_pods(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let Some(kubelet) = self.hosts[host].kubelet.get() else { return };
        let has_requests = kubelet.has_nfs_requests();
        if kubelet.runtime().disks.has_moved() {
            self.sync_volumes(host, record, sink);
        }
        self.sync_host_paths(host, record, sink);
        if has_requests {
            self.answer_nfs_requests(host, record, sink);
        }
    }

    /// Copies hostPath writes from pods to the machine's files and applies them. This is how a CNI
    /// plugin gets installed.
    pub(super) fn sync_host_paths(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        let changed = |kubelet: &kubelet::Kubelet| kubelet.runtime().disks.has_changed_machine();
        if !self.hosts[host].kubelet.get().is_some_and(changed) {
            return;
        }
        let files = self.hosts[host].kubelet.get_mut().and_then(kubelet::Kubelet::take_files);
        self.init_host_files(host);
        let host_files = Arc::make_mut(&mut self.terminal).host_files_mut(host);
        if let Some((host_files, files)) = host_files.zip(files) {
            host_files.replace(files);
            self.refresh_nfs_disks(host);
            self.sync_files_of(host, record, sink);
        }
    }

    /// Syncs volume contents between a host and the cluster, so that data follows pods across
    /// nodes.
    fn sync_volumes(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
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
            let folder = nfs::folder_of(&id);
            if let Some((server, _)) = folder {
                // The server's files are about to replace what its own pods see.
                self.sync_host_paths(server, record, sink);
            }
            self.publish_volume(&id, &disk);
            if let Some(folder) = folder {
                self.write_to_server(folder, &disk, record, sink);
            }
        }
    }

    /// Stores a volume's contents, and gives them to the nodes that have mounted it.
    pub(super) fn publish_volume(&mut self, id: &Str, disk: &kubelet::Disk) {
        let is_stale = |kubelet: &kubelet::Kubelet| {
            kubelet.runtime().disks.get(id).is_some_and(|local| local.version != disk.version)
        };
        for node in self.hosts.iter_mut() {
            if node.kubelet.get().is_some_and(is_stale) {
                node.kubelet.get_mut().into_iter().for_each(|it| it.disks().bring(id, disk));
            }
            if let Some(stopped) = node.stopped_kubelet.as_mut().filter(|it| is_stale(&it.kubelet))
            {
                Arc::make_mut(&mut stopped.kubelet).disks().bring(id, disk);
            }
        }
        self.volumes.insert(id.clone(), disk.clone());
    }

    /// Makes changes to a machine's files visible to its pods and its NFS clients.
    pub(super) fn sync_files_to_pods(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        self.refresh_nfs_disks(host);
        let files = self.terminal.host(host).map(|machine| machine.files.all().collect());
        if let Some(files) = files.filter(|_| self.is_running(Component::Kubelet(host))) {
            self.run_kubelet(host, kubelet::Input::Files(files), record, sink);
        }
    }
}
