//! The file system interface that programs use, independent of the backing store.
//!
//! Models the results and errors of the file system calls, with libc's error messages.

use orrery_api::Str;
use orrery_sim::Time;

/// A file, directory or symlink with its metadata.
#[derive(Clone, PartialEq, Debug)]
pub struct Entry {
    pub kind: Kind,
    /// Permission bits, as passed to `chmod`.
    pub mode: u16,
    /// The owner's UID.
    pub owner: u32,
    /// The owning group's GID.
    pub group: u32,
    /// The time of the last write.
    pub changed: Time,
}

/// The type and content of an [`Entry`].
#[derive(Clone, PartialEq, Debug)]
pub enum Kind {
    /// A regular file with this content.
    Text(Str),
    /// A regular file of which only the size in bytes is stored.
    Bytes(u64),
    Folder,
    /// A symlink with its target.
    Link(Str),
}

/// A file system error (errno).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fault {
    Missing,
    IsFolder,
    NotFolder,
    Denied,
    NotPermitted,
    ReadOnly,
    Exists,
    NotEmpty,
    Full,
    Busy,
    Circle,
}

impl std::fmt::Display for Fault {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.text())
    }
}

impl std::error::Error for Fault {}

impl Fault {
    /// Returns the `strerror` message.
    pub fn text(self) -> &'static str {
        match self {
            Self::Missing => "No such file or directory",
            Self::IsFolder => "Is a directory",
            Self::NotFolder => "Not a directory",
            Self::Denied => "Permission denied",
            Self::NotPermitted => "Operation not permitted",
            Self::ReadOnly => "Read-only file system",
            Self::Exists => "File exists",
            Self::NotEmpty => "Directory not empty",
            Self::Full => "No space left on device",
            Self::Busy => "Device or resource busy",
            Self::Circle => "Too many levels of symbolic links",
        }
    }
}

impl Entry {
    /// Returns a regular file owned by root, with mode 0644.
    pub fn text(text: impl Into<Str>) -> Self {
        Self { kind: Kind::Text(text.into()), ..Self::folder() }.with_mode(0o644)
    }

    /// Returns a directory owned by root, with mode 0755.
    pub fn folder() -> Self {
        Self { kind: Kind::Folder, mode: 0o755, owner: 0, group: 0, changed: Time::default() }
    }

    pub fn with_mode(self, mode: u16) -> Self {
        Self { mode, ..self }
    }

    pub fn is_folder(&self) -> bool {
        self.kind == Kind::Folder
    }

    /// Returns whether a user with the given primary and supplementary groups has all the
    /// permissions in `wanted` (4 read, 2 write, 1 execute).
    pub fn allows(&self, (user, group): (u32, u32), others: &[u32], wanted: u16) -> bool {
        let is_member = self.group == group || others.contains(&self.group);
        let shift = if self.owner == user { 6 } else { 3 * u16::from(is_member) };
        user == 0 || self.mode >> shift & wanted == wanted
    }

    /// Returns the size in bytes.
    pub fn size(&self) -> u64 {
        match &self.kind {
            Kind::Text(text) | Kind::Link(text) => text.len() as u64,
            Kind::Bytes(len) => *len,
            Kind::Folder => 4096,
        }
    }
}

/// A file system, addressed by absolute paths such as `/etc/hosts`.
pub trait Files {
    /// Returns the entry at `path`, following symlinks.
    fn entry(&self, path: &str) -> Result<Entry, Fault>;

    /// Lists a directory, sorted by name, without following symlinks.
    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, Fault>;

    /// Creates a file or replaces its content.
    fn write(&mut self, path: &str, kind: Kind) -> Result<(), Fault>;

    /// Creates a directory; `path` must not exist.
    fn make_folder(&mut self, path: &str) -> Result<(), Fault>;

    /// Removes a file, a symlink or an empty directory.
    fn remove(&mut self, path: &str) -> Result<(), Fault>;

    /// Changes the permission bits (`chmod`).
    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), Fault>;

    /// Changes the owner and group (`chown`).
    fn set_owner(&mut self, path: &str, owner: u32, group: u32) -> Result<(), Fault>;

    /// Returns a number that changes whenever any file changes.
    fn version(&self) -> u64;
}

/// Files that are generated on access instead of being stored, such as container logs.
pub trait Shown: std::fmt::Debug + Send + Sync {
    /// Returns the entry at `path`, without following a symlink.
    fn entry(&self, path: &str) -> Option<Entry>;

    /// Lists a directory, sorted by name.
    fn list(&self, path: &str) -> Vec<(Str, Entry)>;
}

/// Looks up the ID of `name` in text formatted like `/etc/passwd`. A numeric name is its own ID.
pub fn account(text: &str, name: &str) -> Option<u32> {
    let line = text.lines().find(|line| line.split(':').next() == Some(name));
    line.and_then(|line| line.split(':').nth(2))
        .unwrap_or(name)
        .parse()
        .ok()
        .or((name == "root").then_some(0))
}

/// Resolves `name` against `cwd` to a normalized absolute path.
pub fn whole(here: &str, name: &str) -> String {
    let from = if name.starts_with('/') { "" } else { here };
    let mut parts = Vec::new();
    for part in from.split('/').chain(name.split('/')) {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop(),
            part => parts.push(part),
        }
    }
    format!("/{}", parts.join("/"))
}

/// Returns the parent directory of an absolute path.
pub fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("/", |(folder, _)| if folder.is_empty() { "/" } else { folder })
}

/// Resolves all symlinks in `path`. `link` returns the target of the symlink at a path.
///
/// # Errors
///
/// [`FsError::SymlinkLoop`] if symlinks form a cycle.
pub fn followed(path: &str, link: impl Fn(&str) -> Option<Str>) -> Result<String, Fault> {
    /// Maximum number of symlinks followed.
    const LINKS_MAX: u32 = 16;
    let mut path = path.to_owned();
    for _ in 0..=LINKS_MAX {
        let mut ends = path.match_indices('/').map(|(at, _)| at).skip(1).chain([path.len()]);
        let Some((end, target)) = ends.find_map(|end| Some((end, link(&path[..end])?))) else {
            return Ok(path);
        };
        let target = whole(folder_of(&path[..end]), &target);
        path = whole(&target, path[end..].trim_start_matches('/'));
    }
    Err(Fault::Circle)
}

/// Returns the target of the symlink at `path`, if it is one.
pub fn link_at(files: &dyn Files, path: &str) -> Option<Str> {
    let inside = files.list(folder_of(path)).ok()?;
    let (_, entry) = inside.into_iter().find(|(name, _)| path.rsplit('/').next() == Some(name))?;
    match entry.kind {
        Kind::Link(target) => Some(target),
        _ => None,
    }
}

/// Lists `dir` recursively in pre-order, with paths relative to `dir`.
pub fn walk(files: &dyn Files, folder: &str) -> Vec<(String, Entry)> {
    /// Maximum number of entries returned.
    const FOUND_MAX: usize = 10_000;
    let entries = |folder: &str, start: &str| {
        let inside = files.list(folder).unwrap_or_default().into_iter().rev();
        inside.map(|(name, entry)| (format!("{start}{name}"), entry)).collect::<Vec<_>>()
    };
    let (mut found, mut left) = (Vec::new(), entries(folder, ""));
    while let Some((path, entry)) = left.pop().filter(|_| found.len() < FOUND_MAX) {
        if entry.is_folder() {
            let root = folder.trim_end_matches('/');
            left.extend(entries(&format!("{root}/{path}"), &format!("{path}/")));
        }
        found.push((path, entry));
    }
    found
}
