//! A container's file system and environment, as its processes see them.
//!
//! Models mounts, image layers and file permissions.

use super::call::Calls;
use super::disk::{Disks, has_room};
use super::images;
use super::known;
use super::room::{Room, Told};
use super::scene::Mount;
use orrery_api::Str;
use orrery_programs::files::{Entry, Fault, Files, Kind, folder_of, followed, whole};
use orrery_programs::shell::Shell;
use orrery_programs::{self as programs, Place, Seat, Start, Stream, World};
use orrery_sim::{SharedSort, Time};

/// The directories of every image.
const FOLDERS: [&str; 26] = [
    "/bin",
    "/dev",
    "/etc",
    "/home",
    "/lib",
    "/mnt",
    "/opt",
    "/proc",
    "/root",
    "/run",
    "/sbin",
    "/srv",
    "/sys",
    "/tmp",
    "/usr",
    "/usr/bin",
    "/usr/lib",
    "/usr/local",
    "/usr/local/bin",
    "/usr/sbin",
    "/usr/share",
    "/var",
    "/var/cache",
    "/var/lib",
    "/var/log",
    "/var/run",
];
/// The device files of every container.
const DEVICES: [&str; 5] =
    ["/dev/null", "/dev/stderr", "/dev/stdout", "/dev/termination-log", "/dev/zero"];

/// A pod as seen by the processes of one of its containers.
pub struct View<'a> {
    pub(super) rooms: &'a mut [Option<Room>],
    pub(super) disks: &'a mut Disks,
    pub(super) told: &'a mut Vec<Told>,
    pub(super) now: Time,
    pub(super) seat: Seat,
    /// Counts changes outside of volumes.
    pub(super) version: &'a mut u64,
    pub(super) calls: &'a mut Calls,
    /// Container index, ID and command of each process when the view was created.
    pub(super) processes: Vec<(u16, u32, Str)>,
}

/// The storage behind a path.
enum Spot<'a> {
    /// A volume: the disk ID, the path on the disk, and whether the mount is read-only.
    Disk(&'a str, String, bool),
    /// The image with its writable layer.
    Own,
}

/// Returns a number that changes whenever a file visible in the pod does. `rootfs_version` counts
/// changes outside of volumes.
pub fn version_of(rooms: &[Option<Room>], disks: &Disks, own: u64) -> u64 {
    let mounts = rooms.iter().flatten().flat_map(|room| room.scene.mounts.iter());
    let versions = mounts.filter_map(|mount| disks.get(&mount.disk)).map(|disk| disk.version);
    versions.fold(own, u64::wrapping_add)
}

impl View<'_> {
    /// Returns the current container.
    pub fn room(&self) -> &Room {
        self.rooms[usize::from(self.seat.place)].as_ref().expect("the container has started")
    }

    /// Writes to the stderr log of the named container, as its main process would.
    pub fn print_in(&mut self, container: &str, text: &str) {
        let mut rooms = self.rooms.iter_mut().flatten();
        if let Some(room) = rooms.find(|room| room.scene.name == container) {
            room.log(self.now, Stream::Err, text);
        }
    }

    pub fn room_mut(&mut self) -> &mut Room {
        self.rooms[usize::from(self.seat.place)].as_mut().expect("the container has started")
    }

    /// Returns the innermost mount that contains `path`, and the path on its disk.
    fn mount_at(&self, path: &str) -> Option<(&Mount, String)> {
        let mounts = self.room().scene.mounts.iter();
        let found = mounts.filter_map(|mount| Some((mount, mount.within(path)?)));
        found.max_by_key(|(mount, _)| mount.at.len())
    }

    fn spot(&self, path: &str) -> Spot<'_> {
        match self.mount_at(path) {
            Some((mount, path)) => Spot::Disk(&mount.disk, path, mount.is_read_only),
            None => Spot::Own,
        }
    }

    /// Returns the entry at `path` in the image, ignoring the writable layer.
    pub(super) fn in_image(&self, path: &str) -> Option<Entry> {
        let scene = &self.room().scene;
        let text = |text: &str| Entry { changed: scene.started, ..Entry::text(text) };
        let known = scene.files.iter().find(|(known, _)| known == path).map(|(_, it)| it.as_str());
        let users = images::users(scene.place.flavour);
        let find = |all: &[(&'static str, &'static str)]| {
            all.iter().find(|(known, _)| *known == path).map(|(_, text)| *text)
        };
        if let Some(found) = known.or(find(&users)).or(find(scene.image.files())) {
            return Some(text(found));
        }
        if DEVICES.contains(&path) {
            return Some(text("").with_mode(0o666));
        }
        let folder = Entry { changed: scene.started, ..Entry::folder() };
        if path == "/tmp" || path == "/dev" {
            return Some(folder.with_mode(0o1777));
        }
        let is_above = |inner: &str| inner.strip_prefix(path).is_some_and(|it| it.starts_with('/'));
        let is_folder = path == "/"
            || FOLDERS.contains(&path)
            || scene.image.folders().contains(&path)
            || scene.image.files().iter().any(|(inner, _)| is_above(inner))
            || scene.mounts.iter().any(|mount| is_above(&mount.at))
            || *scene.directory == *path;
        if is_folder {
            return Some(folder);
        }
        let program = path.strip_prefix("/bin/").or(path.strip_prefix("/usr/bin/"))?;
        scene.image.has(program, false).then(|| text("\u{7f}ELF").with_mode(0o755))
    }

    fn own(&self, path: &str) -> Option<Entry> {
        match self.room().own.get(path) {
            Some(changed) => changed.clone(),
            None => self.in_image(path),
        }
    }

    /// Returns whether the container's user has this permission bit on the entry.
    fn may(&self, entry: &Entry, bit: u16) -> bool {
        let Place { user, group, groups, .. } = &self.room().scene.place;
        entry.allows((*user, *group), groups, bit)
    }

    /// Returns the entry at a path without following a final symlink, like `lstat`.
    fn entry_itself(&self, path: &str) -> Result<Entry, Fault> {
        let found = match self.spot(path) {
            Spot::Disk(id, path, _) => {
                self.disks.get(id).and_then(|disk| disk.entry_itself(&path)).cloned()
            }
            Spot::Own => self.own(path),
        };
        found.ok_or(Fault::Missing)
    }

    /// Resolves symlinks. A disk resolves those that stay on it by itself.
    fn follow(&self, path: &str) -> Result<String, Fault> {
        followed(path, |path| {
            let entry = match self.spot(path) {
                Spot::Disk(id, path, _) => self.disks.get(id)?.entry(&path),
                Spot::Own => self.room().own.get(path)?.as_ref(),
            };
            match &entry?.kind {
                Kind::Link(target) => Some(target.clone()),
                _ => None,
            }
        })
    }

    /// Returns the parent directory of `path` if the user may write to it.
    fn folder_for(&self, path: &str) -> Result<Entry, Fault> {
        let entry = self.entry(folder_of(path))?;
        match () {
            () if !entry.is_folder() => Err(Fault::NotFolder),
            () if !self.may(&entry, 2) => Err(Fault::Denied),
            () => Ok(entry),
        }
    }

    /// Writes the entry at `path`, or removes it for `None`.
    fn put(&mut self, path: &str, entry: Option<Entry>) -> Result<(), Fault> {
        match self.spot(path) {
            Spot::Disk(_, _, true) => Err(Fault::ReadOnly),
            Spot::Disk(id, path, false) => {
                let id = id.to_owned();
                let disk = self.disks.get_mut(&id).ok_or(Fault::Missing)?;
                match entry {
                    _ if disk.is_fixed => Err(Fault::ReadOnly),
                    Some(entry) => disk.put(&path, entry),
                    None => disk.remove(&path),
                }
            }
            Spot::Own => {
                let is_device = path.starts_with("/dev/");
                let is_of_image = self.in_image(path).is_some();
                let room = self.room_mut();
                if room.scene.is_read_only && !is_device {
                    return Err(Fault::ReadOnly);
                }
                let changed = room.own.iter().filter_map(|(path, it)| Some((path, it.as_ref()?)));
                if entry.as_ref().is_some_and(|entry| !has_room(changed, path, entry)) {
                    return Err(Fault::Full);
                }
                match entry {
                    // Only files of the image need a whiteout.
                    None if !is_of_image => _ = room.own.remove(path),
                    entry => _ = room.own.insert(path.into(), entry),
                }
                *self.version += 1;
                Ok(())
            }
        }
    }

    fn made(&self, kind: Kind, mode: u16, folder: &Entry) -> Entry {
        let Place { user, group, .. } = &self.room().scene.place;
        // A new entry in a setgid directory inherits the directory's group.
        let group = if folder.mode & 0o2000 != 0 { folder.group } else { *group };
        Entry { kind, mode, owner: *user, group, changed: self.now }
    }
}

impl Files for View<'_> {
    fn entry(&self, path: &str) -> Result<Entry, Fault> {
        let path = self.follow(path)?;
        let found = match self.spot(&path) {
            Spot::Disk(id, path, _) => {
                self.disks.get(id).and_then(|disk| disk.entry(&path)).cloned()
            }
            Spot::Own => self.own(&path),
        };
        found.ok_or(Fault::Missing)
    }

    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, Fault> {
        let path = self.follow(path)?;
        let path = path.as_str();
        if !self.entry(path)?.is_folder() {
            return Err(Fault::NotFolder);
        }
        let start = format!("{}/", path.trim_end_matches('/'));
        let first = |inner: &str| {
            let rest = inner.strip_prefix(&start)?;
            rest.split('/').next().filter(|name| !name.is_empty()).map(Str::from)
        };
        let mut names: Vec<Str> = Vec::new();
        let scene = &self.room().scene;
        names.extend(scene.mounts.iter().filter_map(|mount| first(&mount.at)));
        if let Spot::Disk(id, path, _) = self.spot(path) {
            let mut inside = self.disks.get(id).map(|disk| disk.list(&path)).unwrap_or_default();
            for name in names {
                if !inside.iter().any(|(known, _)| *known == name) {
                    let entry = self.entry(&format!("{start}{name}"))?;
                    inside.push((name, entry));
                }
            }
            inside.shared_sort_by(|a, b| a.0.cmp(&b.0));
            return Ok(inside);
        }
        names.extend(FOLDERS.iter().chain(&DEVICES).filter_map(|inner| first(inner)));
        names.extend(scene.image.folders().iter().filter_map(|inner| first(inner)));
        names.extend(scene.image.files().iter().filter_map(|(inner, _)| first(inner)));
        names.extend(
            images::users(scene.place.flavour).iter().filter_map(|(inner, _)| first(inner)),
        );
        names.extend(scene.files.iter().filter_map(|(inner, _)| first(inner)));
        names.extend(self.room().own.keys().filter_map(|inner| first(inner)));
        if matches!(path, "/bin" | "/usr/bin") {
            let common = programs::names().filter(|name| scene.image.has(name, false));
            names.extend(common.map(Str::new_static));
        }
        names.shared_sort();
        names.dedup();
        let found = names.into_iter().filter_map(|name| {
            let path = format!("{start}{name}");
            let entry = match self.spot(&path) {
                Spot::Own => self.own(&path)?,
                Spot::Disk(..) => self.entry(&path).ok()?,
            };
            Some((name, entry))
        });
        Ok(found.collect())
    }

    fn write(&mut self, path: &str, kind: Kind) -> Result<(), Fault> {
        let path = &self.follow(path)?;
        let entry = match self.entry(path) {
            Ok(entry) if entry.is_folder() => return Err(Fault::IsFolder),
            Ok(entry) if !self.may(&entry, 2) => return Err(Fault::Denied),
            Ok(entry) => Entry { kind, changed: self.now, ..entry },
            Err(_) => {
                let folder = self.folder_for(path)?;
                self.made(kind, 0o644, &folder)
            }
        };
        self.put(path, Some(entry))
    }

    fn make_folder(&mut self, path: &str) -> Result<(), Fault> {
        let path = &self.follow(path)?;
        if self.entry(path).is_ok() {
            return Err(Fault::Exists);
        }
        let folder = self.folder_for(path)?;
        let made = self.made(Kind::Folder, 0o755 | folder.mode & 0o2000, &folder);
        self.put(path, Some(made))
    }

    fn remove(&mut self, path: &str) -> Result<(), Fault> {
        // The symlink itself is removed, not its target.
        let path = &whole(&self.follow(folder_of(path))?, path.rsplit('/').next().unwrap_or(""));
        let entry = self.entry_itself(path)?;
        self.folder_for(path)?;
        let mounts = &self.room().scene.mounts;
        match () {
            () if mounts.iter().any(|mount| *mount.at == *path) => Err(Fault::Busy),
            () if entry.is_folder() && !self.list(path)?.is_empty() => Err(Fault::NotEmpty),
            () => self.put(path, None),
        }
    }

    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), Fault> {
        let path = &self.follow(path)?;
        let entry = self.entry(path)?;
        if !matches!(self.room().scene.place.user, 0) && entry.owner != self.room().scene.place.user
        {
            return Err(Fault::Denied);
        }
        self.put(path, Some(Entry { mode, ..entry }))
    }

    fn set_owner(&mut self, path: &str, owner: u32, group: u32) -> Result<(), Fault> {
        let path = &self.follow(path)?;
        let (entry, user) = (self.entry(path)?, self.room().scene.place.user);
        if user != 0 && (entry.owner, owner) != (user, user) {
            return Err(Fault::NotPermitted);
        }
        self.put(path, Some(Entry { owner, group, ..entry }))
    }

    fn version(&self) -> u64 {
        version_of(self.rooms, self.disks, *self.version)
    }
}

impl World for View<'_> {
    fn now(&self) -> Time {
        self.now
    }

    fn place(&self) -> &Place {
        &self.room().place
    }

    fn enter(&mut self, seat: Seat) {
        self.seat = seat;
        let room = self.room_mut();
        room.place.has_terminal = room.terminals.contains(&seat.channel);
    }

    fn print(&mut self, stream: Stream, text: &str) {
        let (now, channel) = (self.now, self.seat.channel);
        match channel {
            0 => self.room_mut().log(now, stream, text),
            _ => self.told.push(Told { channel, stream, text: text.into() }),
        }
    }

    fn has(&self, program: &str) -> bool {
        self.room().scene.image.has(program, false)
    }

    fn start(&mut self, id: u32, words: &[Str], input: Option<&str>, shell: &Shell) -> Start {
        known::start(self, id, words, input, shell)
    }

    fn start_typed(&mut self, id: u32, words: &[Str], shell: &Shell) -> Start {
        known::start_typed(self, id, words, shell)
    }

    fn answer(&mut self, id: u32, line: Option<&str>) -> Start {
        let client = self.calls.clients.remove(&id);
        client.map_or(Start::Missing, |client| client.read_line(self, id, line))
    }

    fn processes(&self) -> Vec<(u32, Str)> {
        let first = self.room().first;
        let here = self.processes.iter().filter(|(place, ..)| *place == self.seat.place);
        here.map(|(_, id, command)| (id.saturating_sub(first) + 1, command.clone())).collect()
    }

    fn device(&self, path: &str) -> (Str, u64, u64, Str) {
        const DISK: (u64, u64) = (61_255_492, 18_482_284);
        let Some((mount, _)) = self.mount_at(path) else {
            return ("overlay".into(), DISK.0, DISK.1, "/".into());
        };
        let disk = self.disks.get(&mount.disk);
        match disk.filter(|disk| disk.is_memory) {
            Some(disk) => {
                let size = disk.limit.unwrap_or(2 << 30) / 1024;
                ("tmpfs".into(), size, disk.bytes().div_ceil(1024), mount.at.clone())
            }
            None => ("/dev/sda1".into(), DISK.0, DISK.1, mount.at.clone()),
        }
    }
}
