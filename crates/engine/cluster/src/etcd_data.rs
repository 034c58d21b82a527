//! etcd's data directories: what a member starts with, and its files on the machine.
//!
//! A member's `member/snap/db` stands for its present data. Once the user copies the file, the copy
//! keeps the data of that moment, and the member's own file gets a new identity.
//!
//! Invariant: a machine that no user has logged in to has exactly one database, the one that its
//! member uses.

use std::sync::Arc;

use super::Cluster;
use super::etcd_hosts::FirstStart;
use orrery_api::Str;
use orrery_apiserver::Stored;
use orrery_etcd::Disk;
use orrery_kubelet::cri::Failure;
use orrery_machines::components;
use orrery_machines::etcd::{DATA_DIR, data_dir};
use orrery_terminal::databases::{self, DATABASE, Database, GROWTH, NEXT_WAL, SnapshotFile, WAL};
use orrery_userland::Files as _;

/// The file that holds a member's data.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct DatabaseFile {
    /// The data directory that the member was started with.
    dir: Str,
    /// The size, which identifies it.
    size: u64,
}

/// How far a member's file may be larger than its data, as after a defragmentation.
const SLACK: u64 = 4 * GROWTH;

impl Cluster {
    /// Returns whether a master's etcd member has never run. At the cluster's birth the members
    /// start together, whatever kubeadm's flags say, so they load no data directory.
    pub(super) fn is_first_start(&self, at: u8) -> bool {
        self.incarnation(crate::Component::Etcd(at)) == 0
    }

    /// Gives a master's etcd member, before it starts, the data that its flags point to.
    ///
    /// # Errors
    ///
    /// Returns the member's exit status and output if it cannot start.
    pub(super) fn load_data_dir(&mut self, at: u8) -> Result<(), Failure> {
        let n = usize::from(at);
        self.publish_database(at);
        let Some((launch, files)) = self.launch(self.topology.master(at), "etcd") else {
            return Ok(());
        };
        let dir = data_dir(&launch, files);
        let entry = |name: &str| files.entry(&format!("{}/{name}", dir.as_ref()?)).ok();
        let has_wal = entry(WAL.0).is_some();
        let file = entry(DATABASE);
        let own = self.masters[n].etcd_host.file.as_ref();
        if has_wal && own.zip(file.as_ref()).is_some_and(|(own, file)| own.size == file.size()) {
            return Ok(());
        }
        let start = match file.map(|file| self.terminal.databases().read(&file)) {
            // `etcd HOST wipe` leaves the joining to the simulation, whatever the flags say.
            None if self.masters[n].etcd_host.joins_existing => return Ok(()),
            None if !has_wal => self.start_from_flags(at, &launch.flags()),
            None => {
                Err("failed to find database snapshot file (snap: snapshot file doesn't exist)"
                    .to_owned())
            }
            Some(SnapshotFile::Intact(database)) => {
                self.start_from_database(at, &database, has_wal)
            }
            Some(_) => Err("failed to open database: invalid database".to_owned()),
        };
        let start = start.map_err(|reason| components::etcd_discovery_failure(&reason))?;
        self.replace_data(at, start);
        // The old files keep the old data.
        self.masters[n].etcd_host.file = None;
        Ok(())
    }

    fn start_from_database(
        &self,
        at: u8,
        database: &Database,
        has_wal: bool,
    ) -> Result<FirstStart, String> {
        let (id, members) = match database {
            Database::Member(disk) if has_wal => {
                let disk = Disk::clone(disk);
                return Ok(FirstStart { id: disk.id(), disk, members: self.initial_members() });
            }
            Database::Restored(_, Some(cluster)) if has_wal => self.founders_of(cluster),
            _ if self.is_etcd_lenient() => (self.member_id(at), self.initial_members()),
            _ => {
                let reason = "a database without its write-ahead log is not simulated; use etcdutl \
                     snapshot restore";
                return Err(reason.to_owned());
            }
        };
        let disk = Disk::restored(id, &members, &database.backup());
        Ok(FirstStart { id, disk: disk.map_err(|error| error.to_string())?, members })
    }

    /// Returns the directory that a master's member keeps its data in, if it is on the machine.
    fn current_data_dir(&self, at: u8) -> Option<Str> {
        let host = self.topology.master(at);
        self.terminal.host(host)?;
        let last = self.masters[usize::from(at)].etcd_host.file.as_ref();
        match self.launch(host, "etcd") {
            Some((launch, files)) => data_dir(&launch, files).map(Str::from),
            None => Some(last.map_or(Str::new_static(DATA_DIR), |file| file.dir.clone())),
        }
    }

    /// Writes the files of a master's member into the data directory of its flags.
    pub(super) fn write_data_dir(&mut self, at: u8) {
        if let Some(dir) = self.current_data_dir(at) {
            self.write_database(at, dir);
        }
    }

    /// Deletes the files of a master's member.
    pub(super) fn wipe_data_dir(&mut self, at: u8) {
        let dir = self.current_data_dir(at);
        self.masters[usize::from(at)].etcd_host.file = None;
        if let Some((dir, files)) = dir.zip(self.files_of_mut(self.topology.master(at))) {
            files.remove_all(&format!("{dir}/member"));
        }
    }

    /// Gives the data of a master's member a file of its own in `dir`.
    fn write_database(&mut self, at: u8, dir: Str) {
        let Some(disk) = self.copy_of_data(at) else { return };
        let terminal = Arc::make_mut(&mut self.terminal);
        let size = terminal.databases_mut().insert(Database::Member(disk.into()));
        if let Some(files) = terminal.host_files_mut(self.topology.master(at)) {
            for (name, size) in [(DATABASE, size), WAL, NEXT_WAL] {
                _ = files.insert_with_parents(&format!("{dir}/{name}"), databases::file(size));
            }
        }
        terminal.prune_databases();
        self.masters[usize::from(at)].etcd_host.file = Some(DatabaseFile { dir, size });
    }

    fn copy_of_data(&self, at: u8) -> Option<Disk<Stored>> {
        self.etcd(at).map(|member| member.copy_disk()).or_else(|| self.etcd_disk(at).cloned())
    }

    /// Makes the file of a master's member hold its present data.
    fn publish_database(&mut self, at: u8) {
        let Some(file) = &self.masters[usize::from(at)].etcd_host.file else { return };
        let running = self.etcd(at).map(|it| (it.cluster(), it.state().applied));
        let progress = |disk: &Disk<Stored>| (disk.cluster(), disk.state().applied);
        let present = running.or_else(|| self.etcd_disk(at).map(progress));
        if let Some(Database::Member(published)) = self.terminal.databases().get(file.size)
            && Some(progress(published)) == present
        {
            return;
        }
        let size = file.size;
        if let Some(disk) = self.copy_of_data(at) {
            let databases = Arc::make_mut(&mut self.terminal).databases_mut();
            databases.update(size, Database::Member(disk.into()));
        }
    }

    /// Brings the members' files up to date, and parts them from the copies that have been made.
    pub(super) fn sync_databases(&mut self) {
        if self.masters.iter().all(|master| master.etcd_host.file.is_none()) {
            return;
        }
        let have_files_changed = self.files_version != self.terminal.files_version();
        for at in 0..self.topology.masters() {
            self.publish_database(at);
            self.sync_database(at, have_files_changed);
        }
        self.files_version = self.terminal.files_version();
    }

    fn sync_database(&mut self, at: u8, have_files_changed: bool) {
        let etcd_host = &self.masters[usize::from(at)].etcd_host;
        let Some(DatabaseFile { dir, size }) = etcd_host.file.clone() else { return };
        let Some(Database::Member(disk)) = self.terminal.databases().get(size) else { return };
        let fits = (disk.db_bytes()..disk.db_bytes() + SLACK).contains(&size);
        let count = if have_files_changed { self.terminal.count_files_of(size) } else { 1 };
        if count == 1 && fits {
            return;
        }
        let files = self.files_of(self.topology.master(at));
        let file = files.and_then(|files| files.entry(&format!("{dir}/{DATABASE}")).ok());
        match file.is_some_and(|file| file.size() == size) {
            true => self.write_database(at, dir),
            // A file that was only moved stays the member's, which has it open.
            false if count == 1 => {}
            false => self.masters[usize::from(at)].etcd_host.file = None,
        }
    }
}
