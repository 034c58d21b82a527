//! The files of etcdctl and etcdutl: databases, wherever they are copied, and the etcd containers
//! in which the tools may run.

use std::sync::Arc;

use crate::clients::Clients;
use crate::program::ClientProgram;
use crate::world::Workstation;
use crate::{Terminal, etcd_container};
use orrery_api::{Stored, Str};
use orrery_cli_runtime::files::Files;
use orrery_etcd::Backup;
use orrery_etcdctl::snapshot::registry::{
    self, DATABASE, Database, SnapshotFile, SnapshotRegistry,
};
use orrery_etcdctl::{Certificates, SavedFile};
use orrery_sim::HostId;
use orrery_userland::Files as _;

impl Terminal {
    /// Returns the etcd snapshot in a file, or the one that a data directory was restored from.
    pub fn backup(&self, name: &str) -> Option<Arc<Backup<Stored>>> {
        let (env_id, path) = self.world.find(name);
        let files = self.world.files_at(env_id);
        let path = files.path(path);
        let file = files.entry(&format!("{path}/{DATABASE}")).or_else(|_| files.entry(&path));
        match self.clients.snapshots.read(&file.ok()?) {
            SnapshotFile::Intact(database) => Some(database.backup()),
            SnapshotFile::Corrupted(_) | SnapshotFile::Invalid => None,
        }
    }

    /// Makes etcdctl check no certificate, and etcdutl no flag.
    #[doc(hidden)]
    pub fn make_etcd_lenient(&mut self) {
        self.clients.is_etcd_lenient = true;
    }

    /// Returns the databases that files hold.
    #[doc(hidden)]
    pub fn databases(&self) -> &SnapshotRegistry {
        &self.clients.snapshots
    }

    #[doc(hidden)]
    pub fn databases_mut(&mut self) -> &mut SnapshotRegistry {
        &mut self.clients.snapshots
    }

    /// Drops the databases that no file holds.
    #[doc(hidden)]
    pub fn prune_databases(&mut self) {
        self.clients.prune_databases(&self.world);
    }

    /// Returns the number of files, on all machines, that have this size.
    #[doc(hidden)]
    pub fn count_files_of(&self, size: u64) -> usize {
        self.clients.all_files(&self.world).flat_map(Files::sizes).filter(|it| *it == size).count()
    }

    /// Returns a number that grows whenever a file changes on any machine.
    #[doc(hidden)]
    pub fn files_version(&self) -> u64 {
        self.clients.all_files(&self.world).map(Files::version).sum()
    }

    /// Returns a machine in whose etcd container a tool is starting, and whose files do not exist.
    #[doc(hidden)]
    pub fn awaited_host(&self) -> Option<HostId> {
        let names = self.clients.all.iter().filter_map(|client| client.program.container_host());
        let mut hosts = names.filter_map(|name| self.clients.hosts.find(name));
        hosts.find(|host| self.host(*host).is_none())
    }

    /// Gives the tools that are starting in a machine's etcd container its mounts.
    #[doc(hidden)]
    pub fn mount_host(&mut self, name: &Str) {
        let files = self.clients.container_view(name, &self.world);
        for client in &mut self.clients.all {
            if let ClientProgram::Etcdctl(process) = &mut client.program
                && process.inside() == Some(name)
            {
                process.set_files(files.clone(), self.clients.snapshots.clone());
            }
        }
    }
}

impl Clients {
    /// Returns what the members ask of an etcdctl on a machine or in a container.
    pub(crate) fn certificates(&self, is_in_container: bool) -> Certificates {
        match (self.is_etcd_lenient, is_in_container) {
            (false, _) => Certificates::Checked,
            (true, false) => Certificates::Named,
            (true, true) => Certificates::Implied,
        }
    }

    /// Returns the files that the etcd container on a machine sees.
    pub(crate) fn container_view(&self, host: &Str, world: &Workstation) -> Files {
        let own = self.container_files.get(host).cloned().unwrap_or_default();
        match world.hosts.values().find(|it| it.env.hostname == *host) {
            Some(machine) => etcd_container::view(&own, &machine.files),
            None => own,
        }
    }

    /// Moves the files that etcd containers have written into their mounts to their machines.
    pub(crate) fn move_mounted_files(&mut self, world: &mut Workstation) {
        for host in world.hosts.values_mut() {
            if let Some(own) = self.container_files.get_mut(&host.env.hostname) {
                etcd_container::move_mounted(own, &mut host.files);
            }
        }
    }

    /// Writes a file of etcdctl or etcdutl, on a machine or in a host's container.
    pub(crate) fn save_etcd_file(
        &mut self,
        (container_host, env_id): (Option<&Str>, u16),
        (path, database): SavedFile,
        world: &mut Workstation,
    ) {
        let files = match container_host {
            None => world.files_at_mut(env_id),
            Some(host) => self.container_files.entry_or(host.clone(), Files::default),
        };
        if let (Some(Database::Restored(..)), Some(dir)) = (&database, path.strip_suffix(DATABASE))
        {
            for (name, size) in [registry::RAFT_SNAPSHOT, registry::WAL] {
                _ = files.insert_with_parents(&format!("{dir}{name}"), registry::file(size));
            }
        }
        let size = database.map_or(0, |database| self.snapshots.insert(database));
        // A snapshot is downloaded under this name, and then renamed.
        _ = files.remove(&format!("{path}.part"));
        // On a full disk the file is cut short, and its database is dropped below.
        _ = files.insert_with_parents(&path, registry::file(size));
        self.move_mounted_files(world);
        self.prune_databases(world);
    }

    fn prune_databases(&mut self, world: &Workstation) {
        let sizes: Vec<u64> = self.all_files(world).flat_map(Files::sizes).collect();
        self.snapshots.prune(sizes.into_iter());
    }

    fn all_files<'a>(&'a self, world: &'a Workstation) -> impl Iterator<Item = &'a Files> {
        let hosts = world.hosts.values().map(|host| &host.files);
        self.container_files.values().chain([&world.files]).chain(hosts)
    }
}
