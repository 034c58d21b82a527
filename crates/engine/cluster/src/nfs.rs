//! NFS volumes whose server is a machine of the cluster: answers the kubelets' mounts, and keeps
//! each mounted folder equal to the disk that pods see.
//!
//! Invariant: the server's files are the truth. A disk's ID names its server and its folder.
//!
//! Departure: a folder that is mounted stays usable when its server stops, is cut off or no longer
//! exports it.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{AnySink, Cluster};
use orrery_api::Str;
use orrery_images::{Disk, NFS_PREFIX, NfsAccess};
use orrery_kubelet::{Kubelet, NfsAnswer, NfsRequest};
use orrery_machines::nfs::{self, Server, path_within};
use orrery_machines::tools::{Service, ToolResult, Unit};
use orrery_sim::{HostId, RecordId};
use orrery_userland::files::{Entry, absolute_path};

/// Returns the server and the folder of a disk, if it is a machine's folder.
pub(super) fn folder_of(disk: &str) -> Option<(HostId, &str)> {
    let (host, dir) = disk.strip_prefix(NFS_PREFIX)?.split_once(':')?;
    Some((HostId(host.parse().ok()?), dir))
}

fn is_loopback(ip: &str) -> bool {
    ip.parse::<Ipv4Addr>().is_ok_and(|ip| ip.is_loopback())
}

impl Cluster {
    /// Returns the master or worker that has this name or address.
    #[doc(hidden)]
    pub fn machine_called(&self, name: &str) -> Option<HostId> {
        self.topology.resolve(name).filter(|host| *host < self.topology.balancer())
    }

    /// Returns the machine that `from` means by a name or an address.
    fn machine_seen_from(&self, from: HostId, name: &str) -> Option<HostId> {
        if name == "localhost" || is_loopback(name) {
            Some(from)
        } else {
            self.machine_called(name)
        }
    }

    fn reaches_machine(&self, from: HostId, to: HostId) -> bool {
        from == to || self.sim.network.is_reachable(from, None, to)
    }

    fn nfs_server(&self, host: HostId) -> Server {
        self.terminal.host(host).map_or(Server::Assumed, |machine| Server::of(&machine.files))
    }

    /// Returns the NFS server of the machine with a name or an address, if `from` reaches it.
    pub(super) fn ask_nfs_server(&self, from: HostId, name: &str) -> Option<Server> {
        let host = self.machine_seen_from(from, name)?;
        self.reaches_machine(from, host).then(|| self.nfs_server(host))
    }

    /// Returns the state of a machine's NFS service, if it is installed.
    pub(super) fn nfs_service(&self, host: HostId) -> Option<Service> {
        let unit = Unit::Nfs;
        let state = self.hosts.state(host)?;
        let changed = *state.last_transition.get(&unit).filter(|_| self.has_package(host, unit))?;
        let started = state.last_start.get(&unit).copied().unwrap_or(changed);
        let stopped = (self.nfs_server(host) == Server::Stopped).then_some(changed);
        Some(Service { unit, started, stopped, failure: None })
    }

    /// Starts or stops a machine's NFS service.
    pub(super) fn set_nfs_running(
        &mut self,
        host: HostId,
        on: bool,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let Some(machine) = self.terminal.host(host) else { return };
        let effects = nfs::set_running(on, &machine.files);
        self.apply_tool_effects(
            ToolResult { effects, ..ToolResult::default() },
            host,
            record,
            sink,
        );
        if on {
            self.record_start_result(host, Unit::Nfs, None, record);
        }
    }

    /// Answers the NFS mounts that a machine's kubelet has attempted.
    pub(super) fn answer_nfs_requests(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let requests = self.hosts[host].kubelet.get_mut().map(Kubelet::take_nfs_requests);
        for request in requests.unwrap_or_default() {
            let answer = match self.machine_seen_from(host, &request.ip) {
                Some(server) => match self.mount_nfs((host, server), &request, record, sink) {
                    Ok(disk) => NfsAnswer::Mounted(disk),
                    Err(reason) => NfsAnswer::Failed(reason),
                },
                None => NfsAnswer::NoMachine,
            };
            let now = self.sim.now;
            if let Some(kubelet) = self.hosts[host].kubelet.get_mut() {
                kubelet.answer_nfs(request, answer, now);
            }
        }
    }

    /// Mounts a server's folder on a client. Returns its disk, or the message of `mount.nfs`.
    fn mount_nfs(
        &mut self,
        (client, host): (HostId, HostId),
        request: &NfsRequest,
        record: RecordId,
        sink: &mut AnySink,
    ) -> Result<Str, String> {
        if !self.sim.network.is_up(host) {
            return Err("No route to host".to_owned());
        }
        if !self.reaches_machine(client, host) {
            return Err("Connection timed out".to_owned());
        }
        self.init_host_files(host);
        self.sync_host_paths(host, record, sink);
        let now = self.sim.now;
        let server = self.nfs_server(host);
        let caller = match is_loopback(&request.ip) {
            true => ("localhost", request.ip.as_str()),
            false => (self.topology.name(client).as_str(), self.topology.ip(client).as_str()),
        };
        let missing = || nfs::missing_folder(&request.server, &request.path);
        let files = Arc::make_mut(&mut self.terminal).host_files_mut(host).ok_or_else(missing)?;
        let source = (request.server.as_str(), request.path.as_str());
        let dir = server.folder(source, caller, &*files)?;
        let access = server.access(&dir, caller).unwrap_or_default();
        let dir = files.resolve_links(&dir).map_err(|_| missing())?;
        if !files.has(&dir) {
            // Only an assumed server gets here. It is assumed to have the folder, open to everyone.
            files.now = now;
            _ = files.insert_with_parents(&dir, Entry::dir().with_mode(0o777));
        }
        if !files.is_dir(&dir) {
            return Err(missing());
        }
        let id = Str::from(format!("{NFS_PREFIX}{}:{dir}", host.0));
        if !self.volumes.contains_key(&id) {
            self.volumes.insert(id.clone(), Disk::new(0o777, 0, now));
        }
        if let Some(kubelet) = self.hosts[client].kubelet.get_mut() {
            kubelet.disks().set_nfs_access(&id, access);
        }
        self.apply_server_files(host, record, sink);
        Ok(id)
    }

    /// Copies what pods have written to a disk into the server's folder.
    pub(super) fn write_to_server(
        &mut self,
        (host, dir): (HostId, &str),
        disk: &Disk,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let Some(files) = Arc::make_mut(&mut self.terminal).host_files_mut(host) else { return };
        let outside = files.stored().filter(|(path, _)| path_within(dir, path).is_none());
        let mut all: Vec<(Str, Entry)> = outside.collect();
        for (path, entry) in disk.entries() {
            all.push((absolute_path(dir, path).into(), entry.clone()));
        }
        files.replace(all);
        self.apply_server_files(host, record, sink);
    }

    /// Applies what NFS clients have changed to the server, to its own pods and to the other disks.
    fn apply_server_files(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        let now = self.sim.now;
        // The kubelet is not run, because pods that react to each other's writes would recurse.
        let kubelet = self.hosts[host].kubelet.get_mut();
        if let Some((machine, kubelet)) = self.terminal.host(host).zip(kubelet) {
            kubelet.disks().replace_machine(machine.files.stored(), now);
        }
        self.refresh_nfs_disks(host);
        self.sync_files_of(host, record, sink);
    }

    /// Updates the disks of a server's mounted folders from its files and its exports.
    pub(super) fn refresh_nfs_disks(&mut self, host: HostId) {
        let is_served = |id: &&Str| folder_of(id).is_some_and(|(server, _)| server == host);
        let ids: Vec<Str> = self.volumes.keys().filter(is_served).cloned().collect();
        for id in ids {
            let Some((machine, (_, dir))) = self.terminal.host(host).zip(folder_of(&id)) else {
                continue;
            };
            let inside = |(path, entry): (Str, Entry)| {
                path_within(dir, &path).map(|rest| (Str::from(rest), entry))
            };
            // A folder that has been removed leaves a disk without even a root.
            let exists = machine.files.is_dir(dir);
            let entries = machine.files.stored().filter(|_| exists).filter_map(inside).collect();
            let Some(mut disk) = self.volumes.get(&id).cloned() else { continue };
            if disk.replace(entries) {
                self.publish_volume(&id, &disk);
            }
            self.refresh_nfs_access(&id, host, dir);
        }
    }

    /// Applies a server's present options to the nodes that have mounted one of its folders.
    fn refresh_nfs_access(&mut self, id: &Str, host: HostId, dir: &str) {
        let server = self.nfs_server(host);
        let changed = |client: HostId| {
            let old = self.hosts.last_kubelet(client)?.runtime().disks.nfs_access(id)?;
            let caller = (self.topology.name(client).as_str(), self.topology.ip(client).as_str());
            server.access(dir, caller).filter(|new| *new != old).map(|new| (client, new))
        };
        let all: Vec<(HostId, NfsAccess)> = self.topology.hosts().filter_map(changed).collect();
        for (client, access) in all {
            if let Some(kubelet) = self.hosts.last_kubelet_mut(client) {
                kubelet.disks().set_nfs_access(id, access);
            }
        }
    }
}
