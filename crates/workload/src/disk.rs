//! What volumes hold, and the changes that a container makes to its image.
//!
//! Models the file systems that containers see. Invariant: a disk is cloned in constant time, and
//! holds no more than [`FILES_MAX`] files and [`BYTES_MAX`] bytes of text.

use std::fmt;
use std::sync::Arc;

use orrery_api::Str;
use orrery_programs::files::{Entry, Fault, Kind, followed};
use orrery_sim::{Map, Time};

/// How many files a disk holds.
const FILES_MAX: usize = 5000;
/// How many bytes of text a disk holds.
const BYTES_MAX: u64 = 8 << 20;

/// Files by their paths from its root, without a slash before them.
#[derive(Clone, PartialEq, Debug)]
pub struct Disk {
    entries: Map<Str, Entry>,
    /// How many bytes there may be; with more there is no room, or the pod has to go.
    pub limit: Option<u64>,
    /// Whether it lies in memory.
    pub is_memory: bool,
    /// Whether only the kubelet writes to it.
    pub is_fixed: bool,
    /// Counts changes.
    pub version: u64,
    bytes: u64,
}

/// The name of the disk that holds the files of the machine itself.
pub const MACHINE: &str = "host:";

/// How the names of disks begin that outlive their pods and may be seen from any machine.
const OUTSIDE: &str = "pv:";

/// The name of the disk that holds a PersistentVolume.
pub fn disk_of_volume(name: &str) -> Str {
    format!("{OUTSIDE}{name}").into()
}

/// A machine that nobody has changed a file of.
pub trait Untouched: fmt::Debug + Send + Sync {
    /// Its files, by whole paths. They are made when somebody looks.
    fn files(&self) -> Vec<(Str, Entry)>;
}

/// The disks of a machine that hold volumes, by what they belong to: `POD/VOLUME`, or another name
/// with a colon of those that several pods may see.
#[derive(Clone, Default, Debug)]
pub struct Disks {
    all: Map<Str, Disk>,
    /// What the machine began with.
    pub untouched: Option<Arc<dyn Untouched>>,
    /// The version of its files that others know.
    known: u64,
    /// Disks of volumes that outlive their pods: those that programs may have written to, and those
    /// that are to be brought here.
    moved: (Vec<Str>, Vec<Str>),
    /// Counts when somebody could write to what others see.
    shared: u64,
}

impl Disks {
    /// Whether several pods may see a disk.
    pub fn is_shared(id: &str) -> bool {
        id.contains(':')
    }

    /// A number that changes when what several pods may see does.
    pub fn shared_version(&self) -> u64 {
        self.shared
    }

    /// Whether programs can write to something that lies in memory.
    pub fn can_fill_memory(&self) -> bool {
        self.all.values().any(|disk| disk.is_memory && !disk.is_fixed)
    }

    /// A disk, if it is there.
    pub fn get(&self, id: &str) -> Option<&Disk> {
        self.all.get(id)
    }

    /// A disk, to be changed.
    pub fn get_mut(&mut self, id: &str) -> Option<&mut Disk> {
        self.shared += u64::from(Self::is_shared(id));
        if id.starts_with(OUTSIDE) && self.moved.0.last().is_none_or(|last| last != id) {
            self.moved.0.push(id.into());
        }
        self.all.get_mut(id)
    }

    /// Puts a disk in, in place of another.
    pub fn put(&mut self, id: Str, mut disk: Disk) {
        disk.version = self.all.get(&id).map_or(0, |old| old.version + 1);
        self.all.insert(id, disk);
    }

    /// A pod is going to see a disk that may have been elsewhere.
    pub fn want(&mut self, id: &Str, now: Time) {
        if id.starts_with(OUTSIDE) && self.all.get(id).is_none() {
            self.all.insert(id.clone(), Disk::new(0o777, 0, now));
            self.moved.1.push(id.clone());
        }
    }

    /// Whether disks of volumes that outlive their pods have been written to or are wanted.
    pub fn has_moved(&self) -> bool {
        !self.moved.0.is_empty() || !self.moved.1.is_empty()
    }

    /// The disks of volumes that outlive their pods: those that may have been written to since this
    /// was last taken, and those that are wanted.
    pub fn take_moved(&mut self) -> (Vec<(Str, Disk)>, Vec<Str>) {
        let (written, wanted) = std::mem::take(&mut self.moved);
        let there = |id: Str| self.all.get(&id).cloned().map(|disk| (id, disk));
        (written.into_iter().filter_map(there).collect(), wanted)
    }

    /// What is on a disk now, which others have written to as well; nothing happens where nobody
    /// sees it.
    pub fn bring(&mut self, id: &Str, disk: &Disk) {
        if self.all.get(id).is_some_and(|known| known.version != disk.version) {
            self.shared += 1;
            self.all.insert(id.clone(), disk.clone());
        }
    }

    /// The files of the machine itself are looked at: from then on they are there.
    pub fn open_machine(&mut self, now: Time) {
        if self.all.get(MACHINE).is_none() {
            let files = self.untouched.iter().flat_map(|machine| machine.files());
            let disk = Disk::of_files(files, now);
            self.all.insert(Str::new_static(MACHINE), disk);
        }
    }

    /// Other files are on the machine now: its pods see them.
    pub fn replace_machine(&mut self, files: impl Iterator<Item = (Str, Entry)>, now: Time) {
        self.shared += 1;
        self.put(Str::new_static(MACHINE), Disk::of_files(files, now));
        self.known = self.machine_version();
    }

    fn machine_version(&self) -> u64 {
        self.all.get(MACHINE).map_or(0, |disk| disk.version)
    }

    /// Whether pods have changed files of the machine itself that nobody has taken.
    pub fn has_changed_machine(&self) -> bool {
        self.machine_version() != self.known
    }

    /// All files of the machine itself.
    pub fn take_machine(&mut self) -> Vec<(Str, Entry)> {
        self.known = self.machine_version();
        self.all.get(MACHINE).map(|disk| disk.files().collect()).unwrap_or_default()
    }

    /// Takes away what belongs to a pod.
    pub fn forget(&mut self, start: &str) {
        let gone = self.all.keys().filter(|id| id.starts_with(start)).cloned();
        for id in gone.collect::<Vec<_>>() {
            self.all.remove(&id);
        }
    }
}

/// How many bytes of a disk a file takes.
fn held(entry: &Entry) -> u64 {
    match &entry.kind {
        Kind::Text(_) | Kind::Bytes(_) => entry.size(),
        Kind::Folder | Kind::Link(_) => 0,
    }
}

/// Whether what is at these paths leaves room for something at another, as this page holds it. A
/// file of which only the length is known takes no room there.
pub fn has_room<'a>(
    all: impl Iterator<Item = (&'a Str, &'a Entry)> + Clone,
    path: &str,
    entry: &Entry,
) -> bool {
    let text =
        |entry: &Entry| if let Kind::Text(text) = &entry.kind { text.len() as u64 } else { 0 };
    let others = all.filter(|(known, _)| *known != path);
    let texts = others.clone().map(|(_, entry)| text(entry)).sum::<u64>();
    others.count() < FILES_MAX && (text(entry) == 0 || texts + text(entry) <= BYTES_MAX)
}

impl Disk {
    /// An empty disk whose root may be used so.
    pub fn new(mode: u16, group: u32, now: Time) -> Self {
        let root = Entry { group, changed: now, ..Entry::folder() }.with_mode(mode);
        Self {
            entries: [(Str::default(), root)].into_iter().collect(),
            limit: None,
            is_memory: false,
            is_fixed: false,
            version: 0,
            bytes: 0,
        }
    }

    /// A disk with files that are known by their whole paths.
    fn of_files(files: impl Iterator<Item = (Str, Entry)>, now: Time) -> Self {
        let mut disk = Self::new(0o755, 0, now);
        for (path, entry) in files {
            disk.bytes = disk.bytes.saturating_add(held(&entry));
            disk.entries.insert(path.trim_matches('/').into(), entry);
        }
        disk
    }

    /// All there is on it, by whole paths.
    fn files(&self) -> impl Iterator<Item = (Str, Entry)> + '_ {
        self.entries.iter().map(|(path, entry)| (format!("/{path}").into(), entry.clone()))
    }

    /// A disk with texts, as the kubelet writes those of config maps and secrets: in a folder that
    /// is replaced as a whole, with a link to each. Models pkg/volume/util/atomic_writer.go.
    pub fn of_texts(texts: &[(String, Str)], mode: u16, now: Time) -> Self {
        let mut disk = Self { is_fixed: true, ..Self::new(0o1777, 0, now) };
        let time = orrery_api::Timestamp::at(now).to_string();
        let digits: String = time.trim_end_matches('Z').replace(['-', 'T', ':'], "_");
        let folder = format!("..{digits}.{:010}", now.as_micros() % 10_000_000_000);
        let mut put = |path: &str, entry: Entry| {
            disk.entries.insert(path.into(), Entry { changed: now, ..entry });
        };
        put(&folder, Entry::folder());
        let link = |target: &str| Entry { kind: Kind::Link(target.into()), ..Entry::folder() };
        put("..data", link(&folder).with_mode(0o777));
        for (path, text) in texts {
            for (at, _) in path.match_indices('/') {
                put(&format!("{folder}/{}", &path[..at]), Entry::folder());
            }
            put(&format!("{folder}/{path}"), Entry::text(text.clone()).with_mode(mode));
            let first = path.split('/').next().unwrap_or_default();
            put(first, link(&format!("..data/{first}")).with_mode(0o777));
        }
        disk
    }

    /// Whether these texts are all that is in its files.
    pub fn has_texts(&self, texts: &[(String, Str)]) -> bool {
        let is_text = |entry: &&Entry| matches!(entry.kind, Kind::Text(_));
        let is_there = |(path, text): &(String, Str)| {
            self.entry(path).is_some_and(|entry| entry.kind == Kind::Text(text.clone()))
        };
        self.entries.values().filter(is_text).count() == texts.len() && texts.iter().all(is_there)
    }

    /// How many bytes are in its files.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// The path that another leads to, as far as that is on this disk.
    fn follow(&self, path: &str) -> String {
        let link = |path: &str| match &self.entries.get(&path[1..])?.kind {
            Kind::Link(target) if !target.starts_with('/') => Some(target.clone()),
            _ => None,
        };
        let found = followed(&format!("/{path}"), link);
        found.map_or_else(|_| path.to_owned(), |path| path[1..].to_owned())
    }

    /// The same, where what is at the path itself is meant, be it a link.
    fn follow_folder(&self, path: &str) -> String {
        match path.rsplit_once('/') {
            Some((folder, name)) => format!("{}/{name}", self.follow(folder)),
            None => path.to_owned(),
        }
    }

    /// What is at a path, be it a link.
    pub fn entry_itself(&self, path: &str) -> Option<&Entry> {
        self.entries.get(self.follow_folder(path).as_str())
    }

    /// What is at a path. Links are followed, but for one that leads away from the disk.
    pub fn entry(&self, path: &str) -> Option<&Entry> {
        self.entries.get(self.follow(path).as_str())
    }

    /// What is in a folder.
    pub fn list(&self, path: &str) -> Vec<(Str, Entry)> {
        let folder = self.follow(path);
        let start = if folder.is_empty() { folder } else { folder + "/" };
        let from = Str::from(start.as_str());
        let below =
            self.entries.range::<_, Str>(from..).take_while(|(path, _)| path.starts_with(&start));
        let inside = below.filter_map(|(path, entry)| {
            let name = &path[start.len()..];
            (!name.is_empty() && !name.contains('/')).then(|| (name.into(), entry.clone()))
        });
        inside.collect()
    }

    /// Puts something at a path whose folder is there.
    pub fn put(&mut self, path: &str, entry: Entry) -> Result<(), Fault> {
        let path = self.follow(path);
        let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
        match self.entries.get(folder) {
            Some(entry) if entry.is_folder() => {}
            Some(_) => return Err(Fault::NotFolder),
            None => return Err(Fault::Missing),
        }
        let others = self.bytes - self.entries.get(path.as_str()).map_or(0, held);
        let room = self.limit.filter(|_| self.is_memory).map(|limit| limit.saturating_sub(others));
        if !has_room(self.entries.iter(), &path, &entry) {
            return Err(Fault::Full);
        }
        self.version += 1;
        let (entry, written) = match room {
            // What fits is there all the same.
            Some(room) if held(&entry) > room => {
                (Entry { kind: Kind::Bytes(room), ..entry }, Err(Fault::Full))
            }
            _ => (entry, Ok(())),
        };
        self.bytes = others.saturating_add(held(&entry));
        self.entries.insert(path.into(), entry);
        written
    }

    /// Takes away what is at a path.
    pub fn remove(&mut self, path: &str) -> Result<(), Fault> {
        if path.is_empty() {
            return Err(Fault::Busy);
        }
        let path = &self.follow_folder(path);
        let entry = self.entries.get(path.as_str()).ok_or(Fault::Missing)?;
        if entry.is_folder() && !self.list(path).is_empty() {
            return Err(Fault::NotEmpty);
        }
        self.bytes = self.bytes.saturating_sub(held(entry));
        self.version += 1;
        self.entries.remove(path.as_str());
        Ok(())
    }

    /// Lets others use a file otherwise.
    pub fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), Fault> {
        let path = self.follow(path);
        self.version += 1;
        self.entries.get_mut(path.as_str()).map(|entry| entry.mode = mode).ok_or(Fault::Missing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_replaced_as_a_whole() {
        let texts = [("colour".to_owned(), Str::from("blue")), ("a/b".to_owned(), "x".into())];
        let disk = Disk::of_texts(&texts, 0o644, Time::from_secs(1_767_603_600));
        let names = |path| disk.list(path).into_iter().map(|(name, _)| name).collect::<Vec<_>>();
        assert_eq!(names(""), ["..2026_01_05_09_00_00.3600000000", "..data", "a", "colour"]);
        assert_eq!(names("a"), ["b"]);
        assert_eq!(disk.entry("colour").map(|entry| &entry.kind), Some(&Kind::Text("blue".into())));
        assert_eq!(disk.entry("a/b").map(|entry| &entry.kind), Some(&Kind::Text("x".into())));
        assert!(disk.entry("nope").is_none());
    }

    #[test]
    fn a_disk_in_memory_is_full_at_its_limit() {
        let mut disk =
            Disk { limit: Some(8), is_memory: true, ..Disk::new(0o777, 0, Time::default()) };
        let zeros = |len| Entry { kind: Kind::Bytes(len), ..Entry::text("") };
        assert_eq!(disk.put("x", zeros(10)), Err(Fault::Full));
        assert_eq!(disk.bytes(), 8);
        assert_eq!(disk.remove("x"), Ok(()));
        assert_eq!((disk.put("x", zeros(5)), disk.bytes()), (Ok(()), 5));
        assert_eq!(disk.put("a/b", zeros(1)), Err(Fault::Missing));
    }
}
