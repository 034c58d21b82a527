//! etcd data directories: selects the data a member starts with, from its manifest and its
//! machine's files.
//!
//! Models pointing the etcd manifest at another directory: a restored snapshot, an empty one, or
//! the old one again. Invariant: a machine that no user has logged in to has exactly one database,
//! the one its member uses.

use std::sync::Arc;

use super::place::Component;
use super::{Cluster, Sink};
use orrery_apiserver::Stored;
use orrery_etcd::{self as etcd, Disk};
use orrery_kubelet::cri::Failure;
use orrery_machines::components;
use orrery_machines::etcd::{Held, folder, held, write};
use orrery_sim::{RecordId, VecMap};

/// Databases that members used earlier and that are still on disk, keyed by master and database
/// number.
pub type Left = VecMap<(u8, u16), Arc<Disk<Stored>>>;

impl Cluster {
    /// Switches a master's etcd member, before it starts, to the data directory in its manifest.
    /// Returns whether the data changed.
    ///
    /// # Errors
    ///
    /// Returns the member's exit status and output if it cannot start.
    pub(super) fn change_data(&mut self, at: u8) -> Result<bool, Failure> {
        let host = self.places.master(at);
        let Some((launch, files)) = self.launch(host, "etcd") else { return Ok(false) };
        let Some(folder) = folder(&launch.pod, files) else { return Ok(false) };
        let (n, found) = (usize::from(at), held(&folder, files));
        let before = self.stores[n].database;
        if found == Held::Database(before) {
            return Ok(false);
        }
        // Members with different histories refuse to talk to each other.
        let others = (0..self.places.masters()).filter(|other| *other != at);
        if others.map(Component::Etcd).any(|other| self.is_running(other)) {
            return Err(components::unverified("cluster ID mismatch"));
        }
        let founders = self.founders();
        let id = founders.get(n).map_or(self.member_id(at), |member| member.id);
        let disk = match found {
            Held::Database(number) => {
                self.left_data.remove(&(at, number)).map(Arc::unwrap_or_clone)
            }
            Held::Copy => {
                let path = format!("{}:{folder}", self.places.name(host));
                let backup = self.terminal.backup(&path);
                backup.and_then(|backup| Disk::restored(id, &founders, &backup).ok())
            }
            Held::Nothing => None,
        };
        let next = 1 + self.left_data.keys().map(|(_, number)| *number).max().unwrap_or(before);
        let number = match found {
            Held::Database(number) => number,
            _ => next.max(before + 1),
        };
        if let Some(old) = self.disks[n].take() {
            self.left_data.insert((at, before), Arc::from(old));
        }
        let revision = disk.as_ref().map_or(1, |disk| disk.state().store.revision());
        self.told = etcd::Told { revision, index: 0 };
        self.disks[n] = disk.map(Box::new);
        (self.stores[n].database, self.stores[n].joins) = (number, false);
        if let Some(files) = Arc::make_mut(&mut self.terminal).files_of(host) {
            write(&folder, number, files);
        }
        Ok(true)
    }

    /// Restarts the apiservers after etcd starts with different data. An apiserver that cached the
    /// old history stops responding until its kubelet kills it.
    pub(super) fn forget_history(&mut self, record: RecordId, sink: &mut impl Sink) {
        for at in 0..self.places.masters() {
            let component = Component::Apiserver(at);
            let started = self.container_since(component, "kube-apiserver");
            if let Some(started) = started.filter(|_| self.is_running(component)) {
                let after = self.now.since(started);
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
    use orrery_machines::etcd::{Held, held, write};
    use orrery_terminal::{Files, ROOT, ROOT_HOME};

    #[test]
    fn a_database_is_known_wherever_it_lies() {
        let root = [("/".into(), orrery_programs::files::Entry::folder())];
        let mut files = Files::of(root.into_iter(), ROOT_HOME, ROOT);
        assert_eq!(held("/a", &files), Held::Nothing);
        for number in [0, 7] {
            write("/a", number, &mut files);
            assert_eq!(held("/a", &files), Held::Database(number));
        }
        files.put("/b/member/snap/db", "a copy".into()).expect("disk has space");
        assert_eq!(held("/b", &files), Held::Copy);
    }
}
