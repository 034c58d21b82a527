//! Volume contents, and the size limits shared with a container's writable layer.
//!
//! Models the file systems that containers see. Invariant: a disk is cloned in constant time, and
//! holds no more than `FILES_MAX` files and [`BYTES_MAX`] bytes of text.

use std::fmt;
use std::sync::Arc;

use super::images::ResolvedImage;
use super::nfs::NfsAccess;
use orrery_api::Str;
use orrery_sim::{Map, Time};
use orrery_userland::files::{Entry, FileKind, FsError, check_limits, resolve_symlinks};

/// Maximum bytes of text on a disk.
const BYTES_MAX: u64 = 8 << 20;
const DISK_FULL: FsError =
    FsError::Limit("No space left on device (simulation limit exceeded: more than 8 MiB of files)");

/// A file system: entries by path relative to its root, without a leading slash.
#[derive(Clone, PartialEq, Debug)]
pub struct Disk {
    entries: Map<Str, Entry>,
    /// Size limit in bytes. Beyond it, writes fail on a tmpfs; otherwise the pod is evicted.
    pub limit: Option<u64>,
    /// True for a tmpfs.
    pub is_memory: bool,
    /// True if only the kubelet may write to it.
    pub is_fixed: bool,
    /// Incremented on every change.
    pub version: u64,
    bytes: u64,
}

/// The ID of the disk that holds the node's own file system.
pub const MACHINE: &str = "host:";

/// ID prefix of persistent disks, which outlive their pods and may be mounted on any node.
const PERSISTENT_PREFIX: &str = "pv:";

/// Returns the disk ID of a PersistentVolume.
pub fn disk_of_volume(name: &str) -> Str {
    format!("{PERSISTENT_PREFIX}{name}").into()
}

/// The source of a node's initial, unmodified files.
pub trait Untouched: fmt::Debug + Send + Sync {
    /// Returns the files by absolute path. They are generated on first access.
    fn files(&self) -> Vec<(Str, Entry)>;
}

/// A node's volume disks by ID: `POD/VOLUME`, or an ID with a colon for a disk that several pods
/// may mount.
#[derive(Clone, Default, Debug)]
pub struct Disks {
    all: Map<Str, Disk>,
    /// The node's initial files.
    pub untouched: Option<Arc<dyn Untouched>>,
    /// The version of the node's file system at the last sync with the node.
    synced_version: u64,
    /// The persistent disks that may have been written to since the last sync.
    written: Vec<Str>,
    /// The persistent disks that must be fetched to this node.
    wanted: Vec<Str>,
    /// Incremented on every mutable access to a shared disk.
    shared_version: u64,
    /// What the NFS servers allow this node, by disk.
    nfs_access: Vec<(Str, NfsAccess)>,
}

impl Disks {
    /// Returns whether several pods may mount the disk.
    pub fn is_shared(id: &str) -> bool {
        id.contains(':')
    }

    /// Returns a number that changes whenever a shared disk does.
    pub fn shared_version(&self) -> u64 {
        self.shared_version
    }

    /// Returns whether containers have written to a tmpfs.
    pub fn can_fill_memory(&self) -> bool {
        self.all.values().any(|disk| disk.is_memory && !disk.is_fixed && disk.bytes > 0)
    }

    pub fn get(&self, id: &str) -> Option<&Disk> {
        self.all.get(id)
    }

    /// Returns a disk for writing, and marks it as changed if it is shared or persistent.
    pub fn get_mut(&mut self, id: &str) -> Option<&mut Disk> {
        self.shared_version += u64::from(Self::is_shared(id));
        if id.starts_with(PERSISTENT_PREFIX) && self.written.last().is_none_or(|last| last != id) {
            self.written.push(id.into());
        }
        self.all.get_mut(id)
    }

    /// Inserts or replaces a disk.
    pub fn put(&mut self, id: Str, mut disk: Disk) {
        disk.version = self.all.get(&id).map_or(0, |old| old.version + 1);
        self.all.insert(id, disk);
    }

    /// Requests the contents of a persistent disk that this node does not have yet.
    pub fn want(&mut self, id: &Str, now: Time) {
        self.want_or_format(id, 0o777, now);
    }

    /// Like [`Self::want`], with the mode of the root directory if the disk has no contents yet.
    pub fn want_or_format(&mut self, id: &Str, mode: u16, now: Time) {
        if id.starts_with(PERSISTENT_PREFIX) && self.all.get(id).is_none() {
            self.all.insert(id.clone(), Disk::new(mode, 0, now));
            self.wanted.push(id.clone());
        }
    }

    /// Returns whether any persistent disk has been written to or requested.
    pub fn has_moved(&self) -> bool {
        !self.written.is_empty() || !self.wanted.is_empty()
    }

    /// Takes the persistent disks that may have been written to since the last call, and the IDs of
    /// the requested ones.
    pub fn take_moved(&mut self) -> (Vec<(Str, Disk)>, Vec<Str>) {
        let written = std::mem::take(&mut self.written);
        let wanted = std::mem::take(&mut self.wanted);
        let with_disk = |id: Str| self.all.get(&id).cloned().map(|disk| (id, disk));
        (written.into_iter().filter_map(with_disk).collect(), wanted)
    }

    /// Updates a disk with contents written elsewhere. Does nothing if this node lacks the disk.
    pub fn bring(&mut self, id: &Str, disk: &Disk) {
        if self.all.get(id).is_some_and(|local| local.version != disk.version) {
            self.shared_version += 1;
            self.all.insert(id.clone(), disk.clone());
        }
    }

    /// Returns what its server allows this node, if a disk is an NFS server's folder.
    pub fn nfs_access(&self, id: &str) -> Option<NfsAccess> {
        self.nfs_access.iter().find(|(disk, _)| disk.as_str() == id).map(|(_, access)| *access)
    }

    pub fn set_nfs_access(&mut self, id: &Str, access: NfsAccess) {
        self.nfs_access.retain(|(disk, _)| disk != id);
        self.nfs_access.push((id.clone(), access));
    }

    /// Generates the node's file system on first access.
    pub fn open_machine(&mut self, now: Time) {
        if self.all.get(MACHINE).is_none() {
            let files = self.untouched.iter().flat_map(|machine| machine.files());
            let disk = Disk::of_files(files, now);
            self.all.insert(Str::new_static(MACHINE), disk);
        }
    }

    /// Returns the content of one of the node's files.
    pub fn machine_file(&mut self, path: &str, now: Time) -> Option<Str> {
        self.open_machine(now);
        self.get(MACHINE)?.entry(path.trim_start_matches('/'))?.kind.text().cloned()
    }

    /// Replaces the node's file system, as its pods see it.
    pub fn replace_machine(&mut self, files: impl Iterator<Item = (Str, Entry)>, now: Time) {
        self.shared_version += 1;
        self.put(Str::new_static(MACHINE), Disk::of_files(files, now));
        self.synced_version = self.machine_version();
    }

    fn machine_version(&self) -> u64 {
        self.all.get(MACHINE).map_or(0, |disk| disk.version)
    }

    /// Returns whether pods have changed the node's files since the last sync.
    pub fn has_changed_machine(&self) -> bool {
        self.machine_version() != self.synced_version
    }

    /// Returns all of the node's files and marks them as synced.
    pub fn take_machine(&mut self) -> Vec<(Str, Entry)> {
        self.synced_version = self.machine_version();
        self.all.get(MACHINE).map(|disk| disk.files().collect()).unwrap_or_default()
    }

    /// Removes the disks whose ID starts with `prefix`, that is, those of one pod.
    pub fn forget(&mut self, prefix: &str) {
        let gone = self.all.keys().filter(|id| id.starts_with(prefix)).cloned();
        for id in gone.collect::<Vec<_>>() {
            self.all.remove(&id);
        }
    }
}

/// Returns the bytes that an entry occupies.
fn occupied_bytes(entry: &Entry) -> u64 {
    match &entry.kind {
        FileKind::Text(_) | FileKind::Pieces(_) | FileKind::Bytes(_) => entry.size(),
        FileKind::Dir | FileKind::Link(_) => 0,
    }
}

/// Checks that `entry` fits at `path` within the simulator's own limits. A file with only a
/// length and no contents does not count toward the byte limit.
pub(crate) fn check_capacity<'a>(
    all: impl Iterator<Item = (&'a Str, &'a Entry)> + Clone,
    path: &str,
    entry: &Entry,
) -> Result<(), FsError> {
    let others = all.filter(|(other_path, _)| *other_path != path);
    check_limits(path, entry, others.clone().count())?;
    let bytes = entry.kind.stored_bytes();
    let total = others.fold(bytes, |total, (_, entry)| total + entry.kind.stored_bytes());
    if bytes == 0 || total <= BYTES_MAX { Ok(()) } else { Err(DISK_FULL) }
}

impl Disk {
    /// Creates an empty disk whose root directory has this mode and group.
    pub fn new(mode: u16, group: u32, now: Time) -> Self {
        let root = Entry { group, modified: now, ..Entry::dir() }.with_mode(mode);
        Self {
            entries: [(Str::default(), root)].into_iter().collect(),
            limit: None,
            is_memory: false,
            is_fixed: false,
            version: 0,
            bytes: 0,
        }
    }

    /// Creates a disk from files with absolute paths.
    fn of_files(files: impl Iterator<Item = (Str, Entry)>, now: Time) -> Self {
        let mut disk = Self::new(0o755, 0, now);
        for (path, entry) in files {
            disk.bytes = disk.bytes.saturating_add(occupied_bytes(&entry));
            disk.entries.insert(path.trim_matches('/').into(), entry);
        }
        disk
    }

    /// Returns all entries by absolute path.
    fn files(&self) -> impl Iterator<Item = (Str, Entry)> + '_ {
        self.entries.iter().map(|(path, entry)| (format!("/{path}").into(), entry.clone()))
    }

    /// Returns all entries by their paths on the disk.
    pub fn entries(&self) -> impl Iterator<Item = (&Str, &Entry)> {
        self.entries.iter()
    }

    /// Replaces all entries, given by their paths on the disk. Returns whether any has changed.
    pub fn replace(&mut self, entries: Vec<(Str, Entry)>) -> bool {
        let entries: Map<Str, Entry> = entries.into_iter().collect();
        if entries == self.entries {
            return false;
        }
        self.bytes = entries.values().map(occupied_bytes).fold(0, u64::saturating_add);
        self.entries = entries;
        self.version += 1;
        true
    }

    /// Creates a ConfigMap or Secret volume as the kubelet writes it: a timestamped directory that
    /// is swapped atomically, with a symlink for each key. Models pkg/volume/util/atomic_writer.go.
    pub fn of_texts(texts: &[(String, Str)], mode: u16, now: Time) -> Self {
        let mut disk = Self { is_fixed: true, ..Self::new(0o1777, 0, now) };
        let time = orrery_api::Timestamp::at(now).to_string();
        let digits: String = time.trim_end_matches('Z').replace(['-', 'T', ':'], "_");
        let dir = format!("..{digits}.{:010}", now.as_micros() % 10_000_000_000);
        let mut put = |path: &str, entry: Entry| {
            disk.entries.insert(path.into(), Entry { modified: now, ..entry });
        };
        put(&dir, Entry::dir());
        let link = |target: &str| Entry { kind: FileKind::Link(target.into()), ..Entry::dir() };
        put("..data", link(&dir).with_mode(0o777));
        for (path, text) in texts {
            for (at, _) in path.match_indices('/') {
                put(&format!("{dir}/{}", &path[..at]), Entry::dir());
            }
            put(&format!("{dir}/{path}"), Entry::text(text.clone()).with_mode(mode));
            let first = path.split('/').next().unwrap_or_default();
            put(first, link(&format!("..data/{first}")).with_mode(0o777));
        }
        disk
    }

    /// Returns whether the disk holds exactly these text files.
    pub fn has_texts(&self, texts: &[(String, Str)]) -> bool {
        let is_text = |entry: &&Entry| matches!(entry.kind, FileKind::Text(_));
        let is_present = |(path, text): &(String, Str)| {
            self.entry(path).is_some_and(|entry| entry.kind == FileKind::Text(text.clone()))
        };
        self.entries.values().filter(is_text).count() == texts.len() && texts.iter().all(is_present)
    }

    /// Returns the total size of the files.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Resolves the symlinks in a path that stay on this disk.
    fn resolve(&self, path: &str) -> String {
        let link = |path: &str| match &self.entries.get(&path[1..])?.kind {
            FileKind::Link(target) if !target.starts_with('/') => Some(target.clone()),
            _ => None,
        };
        let found = resolve_symlinks(&format!("/{path}"), link);
        found.map_or_else(|_| path.to_owned(), |path| path[1..].to_owned())
    }

    /// Resolves symlinks in all but the last path component.
    fn resolve_parent(&self, path: &str) -> String {
        match path.rsplit_once('/') {
            Some((dir, name)) => format!("{}/{name}", self.resolve(dir)),
            None => path.to_owned(),
        }
    }

    /// Returns the entry at a path without following a final symlink, like `lstat`.
    pub fn entry_itself(&self, path: &str) -> Option<&Entry> {
        self.entries.get(self.resolve_parent(path).as_str())
    }

    /// Returns the entry at a path, following symlinks except those that leave the disk.
    pub fn entry(&self, path: &str) -> Option<&Entry> {
        self.entries.get(self.resolve(path).as_str())
    }

    /// Lists a directory.
    pub fn list(&self, path: &str) -> Vec<(Str, Entry)> {
        let dir = self.resolve(path);
        let start = if dir.is_empty() { dir } else { dir + "/" };
        let from = Str::from(start.as_str());
        let below =
            self.entries.range::<_, Str>(from..).take_while(|(path, _)| path.starts_with(&start));
        let children = below.filter_map(|(path, entry)| {
            let name = &path[start.len()..];
            (!name.is_empty() && !name.contains('/')).then(|| (name.into(), entry.clone().joined()))
        });
        children.collect()
    }

    /// Writes an entry. Its parent directory must exist.
    pub fn put(&mut self, path: &str, entry: Entry) -> Result<(), FsError> {
        let path = self.resolve(path);
        let dir = path.rsplit_once('/').map_or("", |(dir, _)| dir);
        match self.entries.get(dir) {
            Some(entry) if entry.is_dir() => {}
            Some(_) => return Err(FsError::NotDir),
            None => return Err(FsError::NotFound),
        }
        let others = self.bytes - self.entries.get(path.as_str()).map_or(0, occupied_bytes);
        let capacity =
            self.limit.filter(|_| self.is_memory).map(|limit| limit.saturating_sub(others));
        check_capacity(self.entries.iter(), &path, &entry)?;
        self.version += 1;
        let (entry, written) = match capacity {
            // The part that fits is still written.
            Some(capacity) if occupied_bytes(&entry) > capacity => {
                (Entry { kind: FileKind::Bytes(capacity), ..entry }, Err(FsError::NoSpace))
            }
            _ => (entry, Ok(())),
        };
        self.bytes = others.saturating_add(occupied_bytes(&entry));
        self.entries.insert(path.into(), entry);
        written
    }

    /// Removes a file, a symlink or an empty directory.
    pub fn remove(&mut self, path: &str) -> Result<(), FsError> {
        if path.is_empty() {
            return Err(FsError::Busy);
        }
        let path = &self.resolve_parent(path);
        let entry = self.entries.get(path.as_str()).ok_or(FsError::NotFound)?;
        if entry.is_dir() && !self.list(path).is_empty() {
            return Err(FsError::NotEmpty);
        }
        self.bytes = self.bytes.saturating_sub(occupied_bytes(entry));
        self.version += 1;
        self.entries.remove(path.as_str());
        Ok(())
    }

    /// Sets an entry's owner, if it exists.
    pub fn set_owner(&mut self, path: &str, owner: u32) {
        if let Some(entry) = self.entries.get_mut(self.resolve(path).as_str()) {
            entry.owner = owner;
        }
    }

    /// Gives a pod's `fsGroup` read access to everything. Models pkg/volume/volume_linux.go.
    pub fn share_with_group(&mut self, group: u32) {
        let shared = self.entries.iter().map(|(path, entry)| {
            let mask = if entry.is_dir() { 0o2550 } else { 0o440 };
            (path.clone(), Entry { group, mode: entry.mode | mask, ..entry.clone() })
        });
        self.entries = shared.collect();
    }

    /// Gives a pod's `fsGroup` write access to a directory and everything below it. With
    /// `only_on_mismatch`, it does nothing if the group already has the directory.
    pub fn hand_to_group(&mut self, dir: &str, group: u32, only_on_mismatch: bool) {
        let shared = |entry: &Entry| {
            let mask = if entry.is_dir() { 0o2770 } else { 0o660 };
            Entry { group, mode: entry.mode | mask, ..entry.clone() }
        };
        let is_inside = |path: &str| {
            let rest = path.strip_prefix(dir);
            rest.is_some_and(|rest| dir.is_empty() || rest.is_empty() || rest.starts_with('/'))
        };
        if only_on_mismatch && self.entry(dir).is_some_and(|root| *root == shared(root)) {
            return;
        }
        for (path, entry) in self.entries.clone().iter().filter(|(path, _)| is_inside(path)) {
            let new = shared(entry);
            self.version += u64::from(new != *entry);
            self.entries.insert(path.clone(), new);
        }
    }

    /// Creates a read-only disk with the known files of an image, for an image volume.
    pub fn of_image(image: &ResolvedImage, now: Time) -> Self {
        let os_release = image.os_release().filter(|_| image.base().is_some());
        let files =
            image.files().iter().copied().chain(os_release.map(|it| ("/etc/os-release", it)));
        let mut all = Vec::new();
        for (path, text) in files {
            all.extend(path.match_indices('/').map(|(at, _)| (path[..at].into(), Entry::dir())));
            all.push((path.into(), Entry::text(text)));
        }
        Self { is_fixed: true, ..Self::of_files(all.into_iter(), now) }
    }

    /// Sets an entry's permission bits.
    pub fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), FsError> {
        let path = self.resolve(path);
        self.version += 1;
        self.entries.get_mut(path.as_str()).map(|entry| entry.mode = mode).ok_or(FsError::NotFound)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn projected_files_use_the_atomic_writer_layout() {
        let texts = [("colour".to_owned(), Str::from("blue")), ("a/b".to_owned(), "x".into())];
        let disk = Disk::of_texts(&texts, 0o644, Time::from_secs(1_767_603_600));
        let names = |path| disk.list(path).into_iter().map(|(name, _)| name).collect::<Vec<_>>();
        assert_eq!(names(""), ["..2026_01_05_09_00_00.3600000000", "..data", "a", "colour"]);
        assert_eq!(names("a"), ["b"]);
        assert_eq!(
            disk.entry("colour").map(|entry| &entry.kind),
            Some(&FileKind::Text("blue".into()))
        );
        assert_eq!(disk.entry("a/b").map(|entry| &entry.kind), Some(&FileKind::Text("x".into())));
        assert!(disk.entry("nope").is_none());
    }

    #[test]
    fn the_message_names_the_limit() {
        assert!(DISK_FULL.printout().as_str().contains(&format!(" {} MiB", BYTES_MAX >> 20)));
    }

    #[test]
    fn tmpfs_is_full_at_its_limit() {
        let mut disk =
            Disk { limit: Some(8), is_memory: true, ..Disk::new(0o777, 0, Time::default()) };
        let zeros = |len| Entry { kind: FileKind::Bytes(len), ..Entry::text("") };
        assert_eq!(disk.put("x", zeros(10)), Err(FsError::NoSpace));
        assert_eq!(disk.bytes(), 8);
        assert_eq!(disk.remove("x"), Ok(()));
        assert_eq!((disk.put("x", zeros(5)), disk.bytes()), (Ok(()), 5));
        assert_eq!(disk.put("a/b", zeros(1)), Err(FsError::NotFound));
    }
}
