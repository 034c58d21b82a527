//! etcd data directories: selects the data a member starts with, from its manifest and its
//! machine's files.
//!
//! Models pointing the etcd manifest at another directory: a restored snapshot, an empty one, or
//! the old one again. Invariant: a machine that no user has logged in to has exactly one database,
//! the one its member uses.

use std::sync::Arc;

use super::topology::Component;
use super::{AnySink, Cluster};
use orrery_apiserver::Stored;
use orrery_etcd::{self as etcd, Disk};
use orrery_kubelet::cri::Failure;
use orrery_machines::components;
use orrery_machines::etcd::{DataDirState, data_dir, data_dir_state, write};
use orrery_sim::{RecordId, VecMap};

/// Databases that members used earlier and that are still on disk, keyed by master and database
/// number.
pub(crate) type InactiveDatabases = VecMap<(u8, u16), Arc<Disk<Stored>>>;

/// The number of a database inside a container, which no later container sees.
const UNMOUNTED: u16 = u16::MAX;

impl Cluster {
    /// Switches a master's etcd member, before it starts, to the data directory in its manifest.
    /// Returns whether the data changed.
    ///
    /// # Errors
    ///
    /// Returns the member's exit status and output if it cannot start.
    pub(super) fn switch_data_dir(&mut self, at: u8) -> Result<bool, Failure> {
        let host = self.topology.master(at);
        let Some((launch, files)) = self.launch(host, "etcd") else { return Ok(false) };
        let n = usize::from(at);
        let dir = data_dir(&launch.pod, files);
        let found = dir.as_ref().map_or(DataDirState::Empty, |dir| data_dir_state(dir, files));
        let before = self.masters[n].etcd_host.database;
        if found == DataDirState::Database(before) {
            return Ok(false);
        }
        // Members with different histories refuse to talk to each other.
        let others = (0..self.topology.masters()).filter(|other| *other != at);
        if others.map(Component::Etcd).any(|other| self.is_running(other)) {
            return Err(components::etcd_invalid_flags("cluster ID mismatch"));
        }
        let initial_members = self.initial_members();
        let id = initial_members.get(n).map_or(self.member_id(at), |member| member.id);
        let disk = match found {
            DataDirState::Database(number) => {
                self.inactive_databases.remove(&(at, number)).map(Arc::unwrap_or_clone)
            }
            DataDirState::RestoredSnapshot => {
                let path = format!("{}:{}", self.topology.name(host), dir.as_deref().unwrap_or(""));
                let backup = self.terminal.backup(&path);
                backup.and_then(|backup| Disk::restored(id, &initial_members, &backup).ok())
            }
            DataDirState::Empty => None,
        };
        let known = self.inactive_databases.keys().map(|(_, number)| *number).chain([before]);
        let newest = known.filter(|number| *number != UNMOUNTED).max().unwrap_or_default();
        let number = match found {
            DataDirState::Database(number) => number,
            _ if dir.is_none() => UNMOUNTED,
            _ => newest + 1,
        };
        if let Some(old) = self.masters[n].etcd_disk.take() {
            self.inactive_databases.insert((at, before), Arc::from(old));
        }
        let revision = disk.as_ref().map_or(1, |disk| disk.state().store.revision());
        self.etcd_writes = Default::default();
        self.last_recorded = etcd::RecordWatermark { revision, index: 0 };
        self.masters[n].etcd_disk = disk.map(Box::new);
        (self.masters[n].etcd_host.database, self.masters[n].etcd_host.joins_existing) =
            (number, false);
        if let Some((dir, files)) = dir.zip(self.files_of_mut(host)) {
            write(&dir, number, files);
        }
        Ok(true)
    }

    /// Restarts the apiservers after etcd starts with different data. An apiserver that cached the
    /// old history stops responding until its kubelet kills it.
    pub(super) fn restart_apiservers(&mut self, record: RecordId, sink: &mut AnySink) {
        for at in 0..self.topology.masters() {
            let component = Component::Apiserver(at);
            let started = self.container_start_time(component, "kube-apiserver");
            if let Some(started) = started.filter(|_| self.is_running(component)) {
                let after = self.sim.now.since(started);
                let failure = Failure { after, code: 137, lines: Vec::new() };
                self.fail_container(component, failure, record, sink);
            } else if self.is_running(component) && self.unit_of(component).is_some() {
                self.stop(component, record, sink);
                self.start_service(component, record, sink);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use orrery_machines::etcd::{DataDirState, data_dir_state, write};
    use orrery_terminal::{Files, ROOT, ROOT_HOME};

    #[test]
    fn database_is_recognized_in_any_directory() {
        let root = [("/".into(), orrery_userland::files::Entry::dir())];
        let mut files = Files::with_entries(root.into_iter(), ROOT_HOME, ROOT);
        assert_eq!(data_dir_state("/a", &files), DataDirState::Empty);
        for number in [0, 7] {
            write("/a", number, &mut files);
            assert_eq!(data_dir_state("/a", &files), DataDirState::Database(number));
        }
        files.put("/b/member/snap/db", "a copy".into()).expect("disk has space");
        assert_eq!(data_dir_state("/b", &files), DataDirState::RestoredSnapshot);
    }
}
