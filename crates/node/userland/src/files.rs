//! The file system interface that programs use, independent of the backing store.
//!
//! Models the results and errors of the file system calls, with libc's error messages.

use std::sync::{Arc, OnceLock};

use orrery_api::Str;
use orrery_sim::budget::check_size;
use orrery_sim::{Printout, Time};

/// Maximum number of files and directories in a file system.
pub const FILES_MAX: usize = 5000;
/// Maximum path length, in bytes.
pub const PATH_MAX: usize = 4096;
/// Size in bytes up to which appending copies a file.
const COPIED_BYTES: usize = 4 << 10;
/// Size in bytes from which a piece of a file is never copied again.
const PIECE_BYTES: usize = 1 << 20;

/// A file, directory or symlink with its metadata.
#[derive(Clone, PartialEq, Debug)]
pub struct Entry {
    pub kind: FileKind,
    /// Permission bits, as passed to `chmod`.
    pub mode: u16,
    /// The owner's UID.
    pub owner: u32,
    /// The owning group's GID.
    pub group: u32,
    /// The time of the last write.
    pub modified: Time,
}

/// The type and content of an [`Entry`].
#[derive(Clone, PartialEq, Debug)]
pub enum FileKind {
    /// A regular file with this content.
    Text(Str),
    /// A regular file of which only the size in bytes is stored.
    Bytes(u64),
    Dir,
    /// A symlink with its target.
    Link(Str),
    /// A regular file that has been appended to. [`Files::entry`] and [`Files::list`] return it as
    /// [`FileKind::Text`].
    Pieces(Arc<Pieces>),
}

/// The content of a file, stored so that appending takes amortized constant time for each byte.
#[derive(Debug)]
pub struct Pieces {
    all: Vec<Str>,
    joined: OnceLock<Str>,
}

impl PartialEq for Pieces {
    fn eq(&self, other: &Self) -> bool {
        self.all == other.all
    }
}

impl FileKind {
    /// Returns the stored content of a regular file.
    pub fn text(&self) -> Option<&Str> {
        match self {
            Self::Text(text) => Some(text),
            Self::Pieces(pieces) => Some(pieces.joined.get_or_init(|| pieces.all.concat().into())),
            _ => None,
        }
    }

    /// Returns the stored content of a regular file, without joining it.
    pub fn pieces(&self) -> &[Str] {
        match self {
            Self::Text(text) => std::slice::from_ref(text),
            Self::Pieces(pieces) => &pieces.all,
            _ => &[],
        }
    }

    /// Returns the number of content bytes stored.
    pub fn stored_bytes(&self) -> u64 {
        self.pieces().iter().map(|piece| piece.len() as u64).sum()
    }

    /// Reads a regular file. One of which only the size is stored consists of zeros.
    pub fn read(&self) -> Result<Str, FsError> {
        match self {
            Self::Bytes(len) => {
                let len = usize::try_from(*len).unwrap_or(usize::MAX);
                check_size(len).map_err(|_| FsError::TOO_LARGE)?;
                Ok("\0".repeat(len).into())
            }
            Self::Dir => Err(FsError::IsDir),
            kind => kind.text().cloned().ok_or(FsError::NotFound),
        }
    }

    /// Returns a regular file with `text` added to its end.
    fn appended(&self, text: &str) -> Result<Self, FsError> {
        let mut all = match self {
            Self::Pieces(pieces) => pieces.all.clone(),
            kind => vec![kind.read()?],
        };
        // Pieces of similar size merge, so there are few, and a byte is copied only a few times.
        let mut last = text.to_owned();
        let merged_bytes = |last: &str| (2 * last.len()).clamp(COPIED_BYTES, PIECE_BYTES);
        while let Some(piece) = all.pop_if(|piece| piece.len() < merged_bytes(&last)) {
            last.insert_str(0, &piece);
        }
        if all.is_empty() {
            return Ok(Self::Text(last.into()));
        }
        all.push(last.into());
        Ok(Self::Pieces(Arc::new(Pieces { all, joined: OnceLock::new() })))
    }
}

/// Checks the limits that all file systems share, before `entry` is stored at `path` beside
/// `others` other entries.
pub fn check_limits(path: &str, entry: &Entry, others: usize) -> Result<(), FsError> {
    match () {
        () if path.len() > PATH_MAX => Err(FsError::NameTooLong),
        () if others >= FILES_MAX => Err(FsError::TOO_MANY_FILES),
        () => check_size(entry.kind.stored_bytes() as usize).map_err(|_| FsError::TOO_LARGE),
    }
}

/// A file system error (errno).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FsError {
    NotFound,
    IsDir,
    NotDir,
    PermissionDenied,
    NotPermitted,
    ReadOnly,
    Exists,
    NotEmpty,
    NoSpace,
    Busy,
    SymlinkLoop,
    NameTooLong,
    /// A limit of the simulation, with the message that names it.
    Limit(&'static str),
}

impl From<FsError> for Printout {
    fn from(error: FsError) -> Self {
        error.printout()
    }
}

impl FsError {
    const TOO_LARGE: Self =
        Self::Limit("File too large (simulation limit exceeded: more than 32 MiB of data)");
    const TOO_MANY_FILES: Self =
        Self::Limit("No space left on device (simulation limit exceeded: more than 5000 files)");

    /// Returns the `strerror` message.
    pub fn printout(self) -> Printout {
        let message = match self {
            Self::NotFound => "No such file or directory",
            Self::IsDir => "Is a directory",
            Self::NotDir => "Not a directory",
            Self::PermissionDenied => "Permission denied",
            Self::NotPermitted => "Operation not permitted",
            Self::ReadOnly => "Read-only file system",
            Self::Exists => "File exists",
            Self::NotEmpty => "Directory not empty",
            Self::NoSpace => "No space left on device",
            Self::Busy => "Device or resource busy",
            Self::SymlinkLoop => "Too many levels of symbolic links",
            Self::NameTooLong => "File name too long",
            Self::Limit(message) => return Printout::declined(message),
        };
        message.into()
    }
}

impl Entry {
    /// Returns a regular file owned by root, with mode 0644.
    pub fn text(text: impl Into<Str>) -> Self {
        Self { kind: FileKind::Text(text.into()), ..Self::dir() }.with_mode(0o644)
    }

    /// Returns a directory owned by root, with mode 0755.
    pub fn dir() -> Self {
        Self { kind: FileKind::Dir, mode: 0o755, owner: 0, group: 0, modified: Time::default() }
    }

    pub fn with_mode(self, mode: u16) -> Self {
        Self { mode, ..self }
    }

    /// Converts [`FileKind::Pieces`] to [`FileKind::Text`].
    pub fn joined(self) -> Self {
        Self { kind: self.kind.text().cloned().map_or(self.kind, FileKind::Text), ..self }
    }

    pub fn is_dir(&self) -> bool {
        self.kind == FileKind::Dir
    }

    /// Returns whether a user with the given primary and supplementary groups has all the
    /// permissions in `wanted` (4 read, 2 write, 1 execute).
    pub fn allows(&self, (user, group): (u32, u32), groups: &[u32], wanted: u16) -> bool {
        let is_member = self.group == group || groups.contains(&self.group);
        let shift = if self.owner == user { 6 } else { 3 * u16::from(is_member) };
        user == 0 || self.mode >> shift & wanted == wanted
    }

    /// Returns the size in bytes.
    pub fn size(&self) -> u64 {
        match &self.kind {
            FileKind::Text(text) | FileKind::Link(text) => orrery_api::bytes::len(text) as u64,
            FileKind::Bytes(len) => *len,
            FileKind::Pieces(_) => self.kind.stored_bytes(),
            FileKind::Dir => 4096,
        }
    }
}

/// A file system, addressed by absolute paths such as `/etc/hosts`.
pub trait Files {
    /// Returns the entry at `path` as it is stored, following symlinks.
    fn stat(&self, path: &str) -> Result<Entry, FsError>;

    /// Returns the entry at `path`, following symlinks.
    fn entry(&self, path: &str) -> Result<Entry, FsError> {
        self.stat(path).map(Entry::joined)
    }

    /// Appends to a file, which is created if it does not exist.
    fn append(&mut self, path: &str, text: &str) -> Result<(), FsError> {
        let before = self.stat(path).map_or(FileKind::Text(Str::default()), |entry| entry.kind);
        self.write(path, before.appended(text)?)
    }

    /// Lists a directory, sorted by name, without following symlinks.
    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, FsError>;

    /// Creates a file or replaces its content.
    fn write(&mut self, path: &str, kind: FileKind) -> Result<(), FsError>;

    /// Creates a directory; `path` must not exist.
    fn create_dir(&mut self, path: &str) -> Result<(), FsError>;

    /// Removes a file, a symlink or an empty directory.
    fn remove(&mut self, path: &str) -> Result<(), FsError>;

    /// Changes the permission bits (`chmod`).
    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), FsError>;

    /// Changes the owner and group (`chown`).
    fn set_owner(&mut self, path: &str, owner: u32, group: u32) -> Result<(), FsError>;

    /// Returns a number that changes whenever any file changes.
    fn version(&self) -> u64;
}

/// Files that are generated on access instead of being stored, such as container logs.
pub trait VirtualFiles: Send + Sync {
    /// Returns the entry at `path`, without following a symlink.
    fn entry(&self, path: &str) -> Option<Entry>;

    /// Lists a directory, sorted by name.
    fn list(&self, path: &str) -> Vec<(Str, Entry)>;
}

// A supertrait would keep the `Debug` code of every implementation in the engine.
impl std::fmt::Debug for dyn VirtualFiles {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("VirtualFiles")
    }
}

/// Looks up the ID of `name` in text formatted like `/etc/passwd`. A numeric name is its own ID.
pub fn lookup_id(text: &str, name: &str) -> Option<u32> {
    let line = text.lines().find(|line| line.split(':').next() == Some(name));
    line.and_then(|line| line.split(':').nth(2))
        .unwrap_or(name)
        .parse()
        .ok()
        .or((name == "root").then_some(0))
}

/// Resolves `name` against `cwd` to a normalized absolute path.
pub fn absolute_path(cwd: &str, name: &str) -> String {
    let from = if name.starts_with('/') { "" } else { cwd };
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

/// Returns the entry that a command names from `cwd`. A final slash asks for a directory.
pub fn entry_named(files: &dyn Files, cwd: &str, name: &str) -> Result<Entry, FsError> {
    let entry = files.entry(&absolute_path(cwd, name))?;
    if name.ends_with('/') && !entry.is_dir() { Err(FsError::NotDir) } else { Ok(entry) }
}

/// Returns the parent directory of an absolute path.
pub fn parent_dir(path: &str) -> &str {
    path.rsplit_once('/').map_or("/", |(dir, _)| if dir.is_empty() { "/" } else { dir })
}

/// Resolves all symlinks in `path`. `link` returns the target of the symlink at a path.
///
/// # Errors
///
/// [`FsError::SymlinkLoop`] if symlinks form a cycle.
pub fn resolve_symlinks(path: &str, link: impl Fn(&str) -> Option<Str>) -> Result<String, FsError> {
    /// Maximum number of symlinks followed.
    const LINKS_MAX: u32 = 16;
    let mut path = path.to_owned();
    for _ in 0..=LINKS_MAX {
        let mut ends = path.match_indices('/').map(|(at, _)| at).skip(1).chain([path.len()]);
        let Some((end, target)) = ends.find_map(|end| Some((end, link(&path[..end])?))) else {
            return Ok(path);
        };
        let target = absolute_path(parent_dir(&path[..end]), &target);
        path = absolute_path(&target, path[end..].trim_start_matches('/'));
    }
    Err(FsError::SymlinkLoop)
}

/// Returns the target of the symlink at `path`, if it is one.
pub fn read_link(files: &dyn Files, path: &str) -> Option<Str> {
    let children = files.list(parent_dir(path)).ok()?;
    let (_, entry) =
        children.into_iter().find(|(name, _)| path.rsplit('/').next() == Some(name))?;
    match entry.kind {
        FileKind::Link(target) => Some(target),
        _ => None,
    }
}

/// Lists `dir` recursively in pre-order, with paths relative to `dir`.
pub fn walk(files: &dyn Files, dir: &str) -> Vec<(String, Entry)> {
    let entries = |dir: &str, start: &str| {
        let children = files.list(dir).unwrap_or_default().into_iter().rev();
        children.map(|(name, entry)| (format!("{start}{name}"), entry)).collect::<Vec<_>>()
    };
    let mut found = Vec::new();
    let mut stack = entries(dir, "");
    while let Some((path, entry)) = stack.pop() {
        if entry.is_dir() {
            let root = dir.trim_end_matches('/');
            stack.extend(entries(&format!("{root}/{path}"), &format!("{path}/")));
        }
        found.push((path, entry));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::budget::Exceeded;

    #[test]
    fn appending_keeps_few_pieces_and_shares_the_large_ones() {
        let mut kind = FileKind::Text(Str::default());
        let mut expected = String::new();
        for line in (0..30_000).map(|at| format!("{at:099}\n")) {
            let next = kind.appended(&line).unwrap();
            if let Some(first) = kind.pieces().first().filter(|it| it.len() >= PIECE_BYTES) {
                assert_eq!(first.as_ptr(), next.pieces()[0].as_ptr());
            }
            assert!(next.pieces().len() < 20);
            kind = next;
            expected += &line;
        }
        assert!(kind.read().unwrap() == expected);
    }

    #[test]
    fn messages_name_the_limits() {
        let limit = Exceeded::Bytes.to_string();
        assert!(FsError::TOO_LARGE.printout().as_str().contains(&limit));
        assert!(
            FsError::TOO_MANY_FILES.printout().as_str().contains(&format!(" {FILES_MAX} files"))
        );
    }
}
