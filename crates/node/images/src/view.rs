//! A container's file system, as its processes see it.
//!
//! Models mounts, image layers and file permissions.

use super::call::OutboundCalls;
use super::capabilities::{CHOWN, DAC_OVERRIDE, FOWNER};
use super::container::{ContainerInstance, ExecOutput};
use super::container_config::Mount;
use super::disk::{Disks, check_capacity};
use super::images;
use super::mounts;
use super::throttling::{CPU_STAT, cpu_stat};
use orrery_api::Str;
use orrery_sim::{Printout, SharedSort, Time};
use orrery_userland::files::{
    Entry, FileKind, Files, FsError, absolute_path, parent_dir, resolve_symlinks,
};
use orrery_userland::{self as userland, Attachment, ProcessEntry, ProcessEnv, Stream, World};

const UNKNOWN_IN_PROC: FsError = FsError::Limit("this part of /proc is not simulated");
/// The directories of every image.
const STANDARD_DIRS: [&str; 26] = [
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
const OS_RELEASE: &str = "/etc/os-release";
/// The device files of every container.
const DEVICES: [&str; 5] =
    ["/dev/null", "/dev/stderr", "/dev/stdout", "/dev/termination-log", "/dev/zero"];

/// A pod as seen by the processes of one of its containers.
pub struct View<'a> {
    pub(super) containers: &'a mut [Option<ContainerInstance>],
    pub(super) disks: &'a mut Disks,
    pub(super) output: &'a mut Vec<ExecOutput>,
    pub(super) now: Time,
    pub(super) attachment: Attachment,
    /// Counts changes outside of volumes.
    pub(super) version: &'a mut u64,
    pub(super) calls: &'a mut OutboundCalls,
    /// The processes of all containers when the view was created.
    pub(super) processes: Vec<ProcessEntry>,
    /// The path and the error of the latest file operation, if it has failed.
    pub(super) failed_file: std::cell::Cell<Option<(Str, FsError)>>,
}

/// The storage behind a path.
enum Backing<'a> {
    /// A volume: the disk ID, the path on the disk, and whether the mount is read-only.
    Disk(&'a str, String, bool),
    /// The image with its writable layer.
    Rootfs,
}

/// Returns a number that changes whenever a file visible in the pod does. `rootfs_version` counts
/// changes outside of volumes.
pub(crate) fn version_of(
    containers: &[Option<ContainerInstance>],
    disks: &Disks,
    rootfs_version: u64,
) -> u64 {
    let mounts = containers.iter().flatten().flat_map(|container| container.config.mounts.iter());
    let versions = mounts.filter_map(|mount| disks.get(&mount.disk)).map(|disk| disk.version);
    versions.fold(rootfs_version, u64::wrapping_add)
}

impl View<'_> {
    /// Returns the current container.
    pub fn container(&self) -> &ContainerInstance {
        self.containers[usize::from(self.attachment.env_id)]
            .as_ref()
            .expect("the container has started")
    }

    /// Writes to the stderr log of the named container, as its main process would.
    pub fn print_in(&mut self, name: &str, text: &str) {
        let mut containers = self.containers.iter_mut().flatten();
        if let Some(container) = containers.find(|container| container.config.name == name) {
            container.log(self.now, Stream::Err, text);
        }
    }

    /// Prints on stderr for a program that keeps running.
    pub(crate) fn warn(&mut self, text: &Printout) {
        if let Some(line) = text.declining_line() {
            self.on_declined(line);
        }
        self.print(Stream::Err, text.as_str());
    }

    pub fn container_mut(&mut self) -> &mut ContainerInstance {
        self.containers[usize::from(self.attachment.env_id)]
            .as_mut()
            .expect("the container has started")
    }

    /// Returns the innermost mount that contains `path`, and the path on its disk.
    pub(super) fn mount_at(&self, path: &str) -> Option<(&Mount, String)> {
        let mounts = self.container().config.mounts.iter();
        let found = mounts.filter_map(|mount| Some((mount, mount.within(path)?)));
        found.max_by_key(|(mount, _)| mount.at.len())
    }

    /// Returns whether `path` is on a volume.
    pub(super) fn is_mounted(&self, path: &str) -> bool {
        self.mount_at(path).is_some()
    }

    fn backing(&self, path: &str) -> Backing<'_> {
        match self.mount_at(path) {
            Some((mount, path)) => {
                let access = self.disks.nfs_access(&mount.disk).unwrap_or_default();
                Backing::Disk(&mount.disk, path, mount.is_read_only || access.is_read_only)
            }
            None => Backing::Rootfs,
        }
    }

    /// Returns the entry at `path` in the image, ignoring the writable layer.
    pub(super) fn in_image(&self, path: &str) -> Option<Entry> {
        let config = &self.container().config;
        let text = |text: &str| Entry { modified: config.started, ..Entry::text(text) };
        let known = config.files.iter().find(|(known, _)| known == path).map(|(_, it)| it.as_str());
        let users = images::account_files(config.place.flavour);
        let find = |all: &[(&'static str, &'static str)]| {
            all.iter().find(|(known, _)| *known == path).map(|(_, text)| *text)
        };
        let os_release = config.image.os_release().filter(|_| path == OS_RELEASE);
        if let Some(found) = known.or(find(config.image.files())).or(find(&users)).or(os_release) {
            return Some(text(found));
        }
        if mounts::TABLES.contains(&path) {
            return Some(text(&mounts::table(self)).with_mode(0o444));
        }
        if path == CPU_STAT {
            return Some(text(&cpu_stat(self.container(), self.now)).with_mode(0o444));
        }
        if DEVICES.contains(&path) {
            return Some(text("").with_mode(0o666));
        }
        let dir = Entry { modified: config.started, ..Entry::dir() };
        if path == "/tmp" || path == "/dev" {
            return Some(dir.with_mode(0o1777));
        }
        let is_above = |inner: &str| inner.strip_prefix(path).is_some_and(|it| it.starts_with('/'));
        let is_dir = path == "/"
            || STANDARD_DIRS.contains(&path)
            || config.image.dirs().contains(&path)
            || config.image.files().iter().any(|(inner, _)| is_above(inner))
            || config.files.iter().any(|(inner, _)| is_above(inner))
            || config.mounts.iter().any(|mount| is_above(&mount.at))
            || *config.directory == *path;
        if is_dir {
            // An unknown image is built for its user.
            let is_own = config.image.is_assumed() && path != "/" && *config.directory == *path;
            return Some(Entry { owner: if is_own { config.place.uid } else { 0 }, ..dir });
        }
        let program = path.strip_prefix("/bin/").or(path.strip_prefix("/usr/bin/"))?;
        config.image.has(program, false).then(|| text(images::BINARY).with_mode(0o755))
    }

    fn rootfs_entry(&self, path: &str) -> Option<Entry> {
        match self.container().writable_layer.get(path) {
            Some(changed) => changed.clone(),
            None => self.in_image(path),
        }
    }

    /// Returns whether the container's user has this permission bit on the entry.
    pub(super) fn is_permitted(&self, entry: &Entry, bit: u16) -> bool {
        let config = &self.container().config;
        let ProcessEnv { uid: user, gid: group, groups, .. } = &config.place;
        if *user == 0 && !config.is_capable(DAC_OVERRIDE) {
            // Without the capability, root is checked like any other user.
            let as_other = Entry { owner: u32::from(entry.owner == 0), ..entry.clone() };
            return as_other.allows((1, *group), groups, bit);
        }
        entry.allows((*user, *group), groups, bit)
    }

    /// Returns the UID and GID that the NFS server behind `path` uses in place of the user's.
    fn squashed_user(&self, path: &str) -> Option<(u32, u32)> {
        let (mount, _) = self.mount_at(path)?;
        self.disks.nfs_access(&mount.disk)?.squash(self.container().config.place.uid)
    }

    /// Returns whether the user may write to an entry of the file system that has `path`.
    fn may_write(&self, path: &str, entry: &Entry) -> bool {
        match self.squashed_user(path) {
            Some(ids) => entry.allows(ids, &[], 2),
            None => self.is_permitted(entry, 2),
        }
    }

    /// Returns the entry at a path without following a final symlink, like `lstat`.
    fn lstat(&self, path: &str) -> Result<Entry, FsError> {
        let found = match self.backing(path) {
            Backing::Disk(id, path, _) => {
                self.disks.get(id).and_then(|disk| disk.entry_itself(&path)).cloned()
            }
            Backing::Rootfs => self.rootfs_entry(path),
        };
        found.ok_or(FsError::NotFound)
    }

    /// Resolves symlinks. A disk resolves those that stay on it by itself.
    fn resolve(&self, path: &str) -> Result<String, FsError> {
        let in_process = path.strip_prefix("/proc/").and_then(|rest| rest.split('/').nth(1));
        if matches!(in_process, Some("root" | "cwd" | "environ" | "cmdline")) {
            return Err(UNKNOWN_IN_PROC);
        }
        resolve_symlinks(path, |path| {
            let entry = match self.backing(path) {
                Backing::Disk(id, path, _) => self.disks.get(id)?.entry(&path),
                Backing::Rootfs => self.container().writable_layer.get(path)?.as_ref(),
            };
            match &entry?.kind {
                FileKind::Link(target) => Some(target.clone()),
                _ => None,
            }
        })
    }

    /// Returns the parent directory of `path` if the user may write to it.
    fn writable_parent(&self, path: &str) -> Result<Entry, FsError> {
        let entry = self.entry(parent_dir(path))?;
        let is_read_only = || match self.backing(path) {
            Backing::Disk(_, _, is_read_only) => is_read_only,
            Backing::Rootfs => self.container().config.is_read_only && !path.starts_with("/dev/"),
        };
        match () {
            () if !entry.is_dir() => Err(FsError::NotDir),
            // Linux asks the mount before it looks at permissions.
            () if is_read_only() => Err(FsError::ReadOnly),
            () if !self.may_write(path, &entry) => Err(FsError::PermissionDenied),
            () => Ok(entry),
        }
    }

    /// Writes the entry at `path`, or removes it for `None`.
    pub(super) fn put(&mut self, path: &str, entry: Option<Entry>) -> Result<(), FsError> {
        match self.backing(path) {
            Backing::Disk(_, _, true) => Err(FsError::ReadOnly),
            Backing::Disk(id, path, false) => {
                let id = id.to_owned();
                let disk = self.disks.get_mut(&id).ok_or(FsError::NotFound)?;
                let before = disk.bytes();
                let result = match entry {
                    _ if disk.is_fixed => Err(FsError::ReadOnly),
                    Some(entry) => disk.put(&path, entry),
                    None => disk.remove(&path),
                };
                if disk.is_memory {
                    let after = disk.bytes();
                    let now = self.now;
                    self.container_mut().charge_tmpfs((before, after), now);
                }
                result
            }
            Backing::Rootfs => {
                let is_device = path.starts_with("/dev/");
                let is_of_image = self.in_image(path).is_some();
                let container = self.container_mut();
                if container.config.is_read_only && !is_device {
                    return Err(FsError::ReadOnly);
                }
                let changed = container
                    .writable_layer
                    .iter()
                    .filter_map(|(path, it)| Some((path, it.as_ref()?)));
                if let Some(entry) = &entry {
                    check_capacity(changed, path, entry)?;
                }
                match entry {
                    // Only files of the image need a whiteout.
                    None if !is_of_image => _ = container.writable_layer.remove(path),
                    entry => _ = container.writable_layer.insert(path.into(), entry),
                }
                *self.version += 1;
                Ok(())
            }
        }
    }

    fn new_entry(&self, path: &str, kind: FileKind, mode: u16, dir: &Entry) -> Entry {
        let ProcessEnv { uid, gid, .. } = &self.container().config.place;
        let (owner, group) = self.squashed_user(path).unwrap_or((*uid, *gid));
        // A new entry in a setgid directory inherits the directory's group.
        let group = if dir.mode & 0o2000 != 0 { dir.group } else { group };
        Entry { kind, mode, owner, group, modified: self.now }
    }
}

/// The operations of [`Files`], which `cause` wraps.
impl View<'_> {
    pub(super) fn stat_path(&self, path: &str) -> Result<Entry, FsError> {
        let path = self.resolve(path)?;
        let found = match self.backing(&path) {
            Backing::Disk(id, path, _) => {
                self.disks.get(id).and_then(|disk| disk.entry(&path)).cloned()
            }
            Backing::Rootfs => self.rootfs_entry(&path),
        };
        // The kernel has many more files than the simulation, and `sysctl` knows its own.
        let is_kernels = path.starts_with("/proc/") && !path.starts_with("/proc/sys/");
        found.ok_or(if is_kernels { UNKNOWN_IN_PROC } else { FsError::NotFound })
    }

    pub(super) fn list_path(&self, path: &str) -> Result<Vec<(Str, Entry)>, FsError> {
        let path = self.resolve(path)?;
        let path = path.as_str();
        if !self.entry(path)?.is_dir() {
            return Err(FsError::NotDir);
        }
        let start = format!("{}/", path.trim_end_matches('/'));
        let first = |inner: &str| {
            let rest = inner.strip_prefix(&start)?;
            rest.split('/').next().filter(|name| !name.is_empty()).map(Str::from)
        };
        let mut names: Vec<Str> = Vec::new();
        let config = &self.container().config;
        names.extend(config.mounts.iter().filter_map(|mount| first(&mount.at)));
        if let Backing::Disk(id, path, _) = self.backing(path) {
            let mut children = self.disks.get(id).map(|disk| disk.list(&path)).unwrap_or_default();
            for name in names {
                if !children.iter().any(|(known, _)| *known == name) {
                    let entry = self.entry(&format!("{start}{name}"))?;
                    children.push((name, entry));
                }
            }
            children.shared_sort_by(|a, b| a.0.cmp(&b.0));
            return Ok(children);
        }
        names.extend(
            STANDARD_DIRS
                .iter()
                .chain(&DEVICES)
                .chain(&[OS_RELEASE, CPU_STAT])
                .chain(&mounts::TABLES)
                .filter_map(|inner| first(inner)),
        );
        names.extend(config.image.dirs().iter().filter_map(|inner| first(inner)));
        names.extend(config.image.files().iter().filter_map(|(inner, _)| first(inner)));
        names.extend(
            images::account_files(config.place.flavour)
                .iter()
                .filter_map(|(inner, _)| first(inner)),
        );
        names.extend(config.files.iter().filter_map(|(inner, _)| first(inner)));
        names.extend(self.container().writable_layer.keys().filter_map(|inner| first(inner)));
        if matches!(path, "/bin" | "/usr/bin") {
            let common = userland::names().filter(|name| config.image.has(name, false));
            names.extend(common.map(Str::new_static));
        }
        names.shared_sort();
        names.dedup();
        let found = names.into_iter().filter_map(|name| {
            let path = format!("{start}{name}");
            let entry = match self.backing(&path) {
                Backing::Rootfs => self.rootfs_entry(&path)?,
                Backing::Disk(..) => self.entry(&path).ok()?,
            };
            Some((name, entry.joined()))
        });
        Ok(found.collect())
    }

    pub(super) fn write_path(&mut self, path: &str, kind: FileKind) -> Result<(), FsError> {
        let path = &self.resolve(path)?;
        let entry = match self.stat(path) {
            Ok(entry) if entry.is_dir() => return Err(FsError::IsDir),
            Ok(entry) if !self.may_write(path, &entry) => return Err(FsError::PermissionDenied),
            Ok(entry) => Entry { kind, modified: self.now, ..entry },
            Err(_) => {
                let dir = self.writable_parent(path)?;
                self.new_entry(path, kind, 0o644, &dir)
            }
        };
        self.put(path, Some(entry))
    }

    pub(super) fn create_dir_path(&mut self, path: &str) -> Result<(), FsError> {
        let path = &self.resolve(path)?;
        if self.entry(path).is_ok() {
            return Err(FsError::Exists);
        }
        let dir = self.writable_parent(path)?;
        let created = self.new_entry(path, FileKind::Dir, 0o755 | dir.mode & 0o2000, &dir);
        self.put(path, Some(created))
    }

    pub(super) fn remove_path(&mut self, path: &str) -> Result<(), FsError> {
        // The symlink itself is removed, not its target.
        let path =
            &absolute_path(&self.resolve(parent_dir(path))?, path.rsplit('/').next().unwrap_or(""));
        let entry = self.lstat(path)?;
        self.writable_parent(path)?;
        let mounts = &self.container().config.mounts;
        match () {
            () if mounts.iter().any(|mount| *mount.at == *path) => Err(FsError::Busy),
            () if entry.is_dir() && !self.list(path)?.is_empty() => Err(FsError::NotEmpty),
            () => self.put(path, None),
        }
    }

    pub(super) fn set_mode_path(&mut self, path: &str, mode: u16) -> Result<(), FsError> {
        let path = &self.resolve(path)?;
        let entry = self.entry(path)?;
        let config = &self.container().config;
        match self.squashed_user(path) {
            Some((user, _)) if user != 0 && entry.owner != user => Err(FsError::NotPermitted),
            None if !config.is_capable(FOWNER) && entry.owner != config.place.uid => {
                Err(FsError::PermissionDenied)
            }
            _ => self.put(path, Some(Entry { mode, ..entry })),
        }
    }

    pub(super) fn set_owner_path(
        &mut self,
        path: &str,
        owner: u32,
        group: u32,
    ) -> Result<(), FsError> {
        let path = &self.resolve(path)?;
        let entry = self.entry(path)?;
        let config = &self.container().config;
        let squashed = self.squashed_user(path).map(|(user, _)| user);
        let user = squashed.unwrap_or(config.place.uid);
        let is_capable = squashed.map_or(config.is_capable(CHOWN), |user| user == 0);
        if !is_capable && (entry.owner, owner) != (user, user) {
            return Err(FsError::NotPermitted);
        }
        self.put(path, Some(Entry { owner, group, ..entry }))
    }
}
