//! A machine's in-memory file system, with relative paths resolved against a working directory.
//!
//! Models as much of a file system as is used alongside kubectl. Permissions are not enforced,
//! except that only root may remove system directories or give a file to another user. Invariant:
//! the parent of every entry is a directory, and there are at most `FILES_MAX` files and
//! directories holding at most [`BYTES_MAX`] bytes.

use std::sync::Arc;

use orrery_api::Str;
use orrery_sim::{Map, Time};
use orrery_userland::Files as _;
use orrery_userland::files::{
    Entry, FileKind, FsError, VirtualFiles, absolute_path, check_limits, parent_dir,
    resolve_symlinks, walk,
};

/// The user's home and initial working directory.
pub const HOME: &str = "/home/user";
/// The UID of the terminal user.
pub const USER: u32 = 1000;
/// The UID of root.
pub const ROOT: u32 = 0;

/// Directories that only [`ROOT`] may remove.
const PROTECTED_DIRS: [&str; 4] = ["/etc", "/home", HOME, "/tmp"];

/// Maximum total size of stored file contents, in bytes.
const BYTES_MAX: u64 = 64 << 20;
const DISK_FULL: FsError = FsError::Limit(
    "No space left on device (simulation limit exceeded: more than 64 MiB of files)",
);

static EMPTY: Str = Str::new_static("");

/// Returns the number of content bytes stored for an entry. A file that records only its length
/// stores none.
fn stored_bytes(entry: &Entry) -> u64 {
    entry.kind.stored_bytes()
}

/// A machine's file system.
#[derive(Clone, Debug)]
pub struct Files {
    /// Stored entries, by absolute path.
    entries: Map<Str, Entry>,
    /// Generated entries that appear alongside the stored ones.
    pub virtual_files: Option<Arc<dyn VirtualFiles>>,
    /// The working directory.
    pub cwd: Str,
    /// The current time, used as the modification time of writes.
    pub now: Time,
    /// The UID of the current user, who owns new files.
    owner: u32,
    bytes: u64,
    /// Disk capacity, in bytes.
    pub capacity: u64,
    /// Total size of all files, in bytes.
    used: u64,
    version: u64,
}

impl Default for Files {
    fn default() -> Self {
        let dirs = ["/", "/etc", "/home", HOME, "/tmp"];
        let texts = [
            ("/etc/group", "root:x:0:\nuser:x:1000:\n"),
            (
                "/etc/passwd",
                "root:x:0:0:root:/root:/bin/bash\nuser:x:1000:1000::/home/user:/bin/bash\n",
            ),
        ];
        let dirs = dirs.into_iter().map(|path| (path, Entry::dir()));
        let texts = texts.into_iter().map(|(path, text)| (path, Entry::text(text)));
        let all = dirs.chain(texts).map(|(path, entry)| (Str::new_static(path), entry));
        Self::with_entries(all, HOME, USER)
    }
}

impl Files {
    /// Creates a file system with the given entries, working directory and current user.
    pub fn with_entries(
        all: impl Iterator<Item = (Str, Entry)>,
        cwd: &'static str,
        owner: u32,
    ) -> Self {
        let cwd = Str::new_static(cwd);
        let now = Time::default();
        let entries = Map::new();
        let capacity = u64::MAX;
        let mut files = Self {
            entries,
            virtual_files: None,
            cwd,
            now,
            owner,
            bytes: 0,
            capacity,
            used: 0,
            version: 0,
        };
        files.replace(all.collect());
        Self { version: 0, ..files }
    }

    /// Returns the disk space in use, in bytes.
    pub fn used(&self) -> u64 {
        self.used.min(self.capacity)
    }

    /// Returns whether the disk is full.
    pub fn is_full(&self) -> bool {
        self.used >= self.capacity
    }

    /// Returns all stored entries with their absolute paths.
    pub fn all(&self) -> impl Iterator<Item = (Str, Entry)> + '_ {
        self.entries.iter().map(|(path, entry)| (path.clone(), entry.clone().joined()))
    }

    /// Like [`Self::all`], without joining the pieces of files that have been appended to.
    pub fn stored(&self) -> impl Iterator<Item = (Str, Entry)> + '_ {
        self.entries.iter().map(|(path, entry)| (path.clone(), entry.clone()))
    }

    /// Replaces all stored entries after an external change.
    pub fn replace(&mut self, all: Vec<(Str, Entry)>) {
        self.entries = all.into_iter().collect();
        self.bytes = self.entries.values().map(stored_bytes).sum();
        self.used = self.entries.values().map(Entry::size).fold(0, u64::saturating_add);
        self.version += 1;
    }

    /// Returns the entry at `path` without following symlinks.
    fn entry_no_follow(&self, path: &str) -> Option<Entry> {
        let generated = || self.virtual_files.as_ref()?.entry(path);
        self.entries.get(path).cloned().or_else(generated)
    }

    /// Resolves `name` to an absolute path.
    pub fn path(&self, name: &str) -> String {
        absolute_path(&self.cwd, name)
    }

    /// Resolves the symlinks in `path`.
    ///
    /// # Errors
    ///
    /// Fails if the links form a loop.
    pub fn resolve_links(&self, path: &str) -> Result<String, FsError> {
        resolve_symlinks(path, |path| match self.entry_no_follow(path)?.kind {
            FileKind::Link(target) => Some(target),
            _ => None,
        })
    }

    /// Returns the stored entry at `path`, following symlinks.
    fn stored_entry(&self, path: &str) -> Option<&Entry> {
        self.entries.get(self.resolve_links(path).ok()?.as_str())
    }

    /// Returns the contents of a text file.
    pub fn get(&self, name: &str) -> Option<&Str> {
        if name == "/dev/null" {
            return Some(&EMPTY);
        }
        self.stored_entry(&self.path(name)).filter(|_| !name.ends_with('/'))?.kind.text()
    }

    /// Returns whether `name` is a directory.
    pub fn is_dir(&self, name: &str) -> bool {
        !name.is_empty() && self.stored_entry(&self.path(name)).is_some_and(Entry::is_dir)
    }

    /// Returns whether `name` is a text file or a directory.
    pub fn has(&self, name: &str) -> bool {
        self.get(name).is_some() || self.is_dir(name)
    }

    /// Returns the size of each file.
    pub fn sizes(&self) -> impl Iterator<Item = u64> {
        self.entries.values().filter(|entry| !entry.is_dir()).map(Entry::size)
    }

    /// Returns the contents of all text files.
    pub fn texts(&self) -> impl Iterator<Item = &Str> {
        self.entries.values().filter_map(|entry| entry.kind.text())
    }

    /// Returns the text files under a directory, recursively, with paths relative to it.
    pub fn read_recursive(&self, name: &str) -> Vec<(String, Str)> {
        let all = walk(self, &self.path(name)).into_iter();
        let text = |(path, entry): (String, Entry)| match entry.kind {
            FileKind::Text(text) => Some((path, text)),
            _ => None,
        };
        all.filter_map(text).collect()
    }

    /// Like [`Self::read_recursive`], and follows symlinks.
    ///
    /// # Errors
    ///
    /// Fails with the path of a link that leads nowhere, or into a loop.
    pub fn read_through_links(&self, name: &str) -> Result<Vec<(String, Str)>, String> {
        const LINKS_MAX: usize = 40;
        let root = self.path(name);
        let mut all = Vec::new();
        let mut dirs = vec![String::new()];
        let mut links = 0;
        while let Some(dir) = dirs.pop() {
            let resolved = self.resolve_links(format!("{root}/{dir}").trim_end_matches('/'));
            for (path, entry) in walk(self, &resolved.unwrap_or_default()) {
                let full = format!("{root}/{dir}{path}");
                let path = format!("{dir}{path}");
                match (entry.kind, self.get(&full)) {
                    (_, Some(text)) => all.push((path, text.clone())),
                    (FileKind::Link(_), _) if links < LINKS_MAX && self.is_dir(&full) => {
                        links += 1;
                        dirs.push(path + "/");
                    }
                    (FileKind::Link(_), _) => return Err(full),
                    _ => {}
                }
            }
        }
        orrery_sim::SharedSort::shared_sort_by(&mut all[..], |a, b| {
            a.0.split('/').cmp(b.0.split('/'))
        });
        Ok(all)
    }

    /// Writes a file, creating missing parent directories.
    ///
    /// # Errors
    ///
    /// Fails if a parent directory cannot be created or the file cannot be written.
    pub fn put(&mut self, name: &str, text: Str) -> Result<(), FsError> {
        let path = self.path(name);
        for (stored_entry, _) in path.match_indices('/').skip(1) {
            match self.create_dir(&path[..stored_entry]) {
                Ok(()) | Err(FsError::Exists) => {}
                Err(error) => return Err(error),
            }
        }
        self.write(&path, FileKind::Text(text))
    }

    /// Inserts an entry at an absolute path, creating missing parent directories.
    ///
    /// # Errors
    ///
    /// Fails if a parent directory cannot be created or the entry cannot be stored.
    pub fn insert_with_parents(&mut self, path: &str, entry: Entry) -> Result<(), FsError> {
        for (stored_entry, _) in path.match_indices('/').skip(1) {
            match self.create_dir(&path[..stored_entry]) {
                Ok(()) | Err(FsError::Exists) => {}
                Err(error) => return Err(error),
            }
        }
        // An existing directory is left unchanged.
        match entry.is_dir() && self.entries.contains_key(path) {
            true => Ok(()),
            false => self.insert(path, entry),
        }
    }

    /// Recursively removes an absolute path, ignoring errors.
    pub fn remove_all(&mut self, path: &str) {
        let start = format!("{path}/");
        let read_recursive = self.entries.range::<_, Str>(Str::from(start.as_str())..);
        let inside =
            read_recursive.map(|(path, _)| path.clone()).take_while(|it| it.starts_with(&start));
        for path in inside.collect::<Vec<_>>().iter().rev() {
            _ = self.remove(path);
        }
        _ = self.remove(path);
    }

    /// Returns completion candidates: all entries in the directory part of `typed`. Directories end
    /// with a slash.
    pub fn completions(&self, typed: &str) -> Vec<String> {
        let start = &typed[..typed.rfind('/').map_or(0, |stored_entry| stored_entry + 1)];
        let inside = self.list(&self.path(start)).unwrap_or_default().into_iter();
        let slash = |entry: &Entry| if entry.is_dir() { "/" } else { "" };
        inside.map(|(name, entry)| format!("{start}{name}{}", slash(&entry))).collect()
    }

    /// Inserts an entry whose parent directory exists.
    fn insert(&mut self, path: &str, entry: Entry) -> Result<(), FsError> {
        let dir = self.entry(parent_dir(path))?;
        let before = self.entries.get(path);
        let bytes =
            (self.bytes - before.map_or(0, stored_bytes)).saturating_add(stored_bytes(&entry));
        if !dir.is_dir() {
            return Err(FsError::NotDir);
        }
        check_limits(path, &entry, self.entries.len() - usize::from(before.is_some()))?;
        if bytes > BYTES_MAX {
            return Err(DISK_FULL);
        }
        let others = self.used.saturating_sub(before.map_or(0, Entry::size));
        let free = self.capacity.saturating_sub(others);
        let (owner, group) = before.map_or((self.owner, self.owner), |it| (it.owner, it.group));
        let mut entry = Entry { owner, group, modified: self.now, ..entry };
        let fits = entry.size() <= free;
        match entry.kind {
            _ if fits => {}
            // The write is truncated to the free space.
            FileKind::Bytes(_) => entry.kind = FileKind::Bytes(free),
            _ => return Err(FsError::NoSpace),
        }
        self.version += 1;
        (self.bytes, self.used) = (bytes, others + entry.size());
        self.entries.insert(path.into(), entry);
        if fits { Ok(()) } else { Err(FsError::NoSpace) }
    }
}

impl orrery_userland::Files for Files {
    fn stat(&self, path: &str) -> Result<Entry, FsError> {
        if path == "/dev/null" {
            return Ok(Entry::text(EMPTY.clone()).with_mode(0o666));
        }
        let path = self.resolve_links(path)?;
        let is_file =
            || self.stored_entry(parent_dir(&path)).is_some_and(|parent| !parent.is_dir());
        let missing = || if is_file() { FsError::NotDir } else { FsError::NotFound };
        self.entry_no_follow(&path).ok_or_else(missing)
    }

    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, FsError> {
        if !self.entry(path)?.is_dir() {
            return Err(FsError::NotDir);
        }
        let dir = self.resolve_links(path)?;
        let start = format!("{}/", dir.trim_end_matches('/'));
        let read_recursive = self.entries.range::<_, Str>(Str::from(start.as_str())..);
        let inside = read_recursive.take_while(|(path, _)| path.starts_with(&start));
        let inside = inside.map(|(path, entry)| (&path[start.len()..], entry));
        let direct = inside.filter(|(name, _)| !name.is_empty() && !name.contains('/'));
        let mut all: Map<Str, Entry> =
            self.virtual_files.iter().flat_map(|files| files.list(&dir)).collect();
        direct.for_each(|(name, entry)| _ = all.insert(name.into(), entry.clone().joined()));
        Ok(all.iter().map(|(name, entry)| (name.clone(), entry.clone())).collect())
    }

    fn write(&mut self, path: &str, kind: FileKind) -> Result<(), FsError> {
        let path = &self.resolve_links(path)?;
        match self.stat(path) {
            _ if path == "/dev/null" => Ok(()),
            Ok(entry) if entry.is_dir() => Err(FsError::IsDir),
            Ok(entry) => self.insert(path, Entry { kind, ..entry }),
            Err(FsError::NotFound) => self.insert(path, Entry { kind, ..Entry::text("") }),
            Err(error) => Err(error),
        }
    }

    fn create_dir(&mut self, path: &str) -> Result<(), FsError> {
        let path = &self.resolve_links(path)?;
        match self.entry(path) {
            Ok(_) => Err(FsError::Exists),
            Err(FsError::NotFound) => self.insert(path, Entry::dir()),
            Err(error) => Err(error),
        }
    }

    fn remove(&mut self, path: &str) -> Result<(), FsError> {
        // A symlink is removed itself; its target stays.
        let path = &absolute_path(
            &self.resolve_links(parent_dir(path))?,
            path.rsplit('/').next().unwrap_or(""),
        );
        let Some(entry) = self.entries.get(path.as_str()) else {
            // Generated entries cannot be removed.
            return Err(self.entry_no_follow(path).map_or(FsError::NotFound, |_| FsError::Busy));
        };
        let is_dir = entry.is_dir();
        if path == "/" || self.owner != ROOT && PROTECTED_DIRS.contains(&path.as_str()) {
            return Err(FsError::PermissionDenied);
        }
        if is_dir && !self.list(path)?.is_empty() {
            return Err(FsError::NotEmpty);
        }
        self.bytes -= stored_bytes(entry);
        self.used = self.used.saturating_sub(entry.size());
        self.version += 1;
        self.entries.remove(path.as_str());
        Ok(())
    }

    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), FsError> {
        let entry = self.entry(path)?;
        self.insert(&self.resolve_links(path)?, entry.with_mode(mode))
    }

    fn set_owner(&mut self, path: &str, owner: u32, group: u32) -> Result<(), FsError> {
        self.entry(path)?;
        let path = self.resolve_links(path)?;
        let is_allowed = self.owner == ROOT || owner == self.owner;
        let entry = self
            .entries
            .get_mut(path.as_str())
            .filter(|_| is_allowed)
            .ok_or(FsError::NotPermitted)?;
        (entry.owner, entry.group) = (owner, group);
        self.version += 1;
        Ok(())
    }

    fn version(&self) -> u64 {
        self.version
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_userland::files::{FILES_MAX, PATH_MAX};
    use orrery_userland::shell::expand_glob;

    fn files(names: &[&str]) -> Files {
        let mut files = Files::default();
        names.iter().for_each(|name| files.put(name, (*name).into()).expect("the file fits"));
        files
    }

    #[test]
    fn relative_paths_resolve_against_cwd() {
        let mut files = files(&["a", "base/b", "/tmp/c", "base/deep/d"]);
        files.cwd = files.path("base/deep/..").into();
        assert_eq!(files.cwd, "/home/user/base");
        let check = |name: &str, text: Option<&str>| {
            assert_eq!(files.get(name).map(Str::as_str), text, "{name}");
        };
        check("b", Some("base/b"));
        check("./deep//d", Some("base/deep/d"));
        check("../a", Some("a"));
        check("/home/user/a", Some("a"));
        check("../../../tmp/c", Some("/tmp/c"));
        check("a", None);
        check("b/", None);
        check("/dev/null", Some(""));
        let write = |name: &str| files.clone().write(&files.path(name), FileKind::Text("".into()));
        assert_eq!(write("x/y"), Err(FsError::NotFound));
        assert_eq!(write("b/y"), Err(FsError::NotDir));
        assert_eq!(write("deep"), Err(FsError::IsDir));
        assert_eq!(write("deep/e"), Ok(()));
    }

    #[test]
    fn directories_are_listed_walked_and_globbed() {
        let files = files(&["b.yaml", "a-b", "a/x.yaml", "a/y/z.yaml", ".hidden"]);
        let names = |dir: &str| {
            let all = files.list(&files.path(dir)).unwrap().into_iter();
            all.map(|(name, _)| name.to_string()).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(names("."), ".hidden a a-b b.yaml");
        assert_eq!(names("a"), "x.yaml y");
        assert_eq!(names("/"), "etc home tmp");
        assert_eq!(names("/home"), "user");
        let walked: Vec<String> = walk(&files, HOME).into_iter().map(|(path, _)| path).collect();
        assert_eq!(walked.join(" "), ".hidden a a/x.yaml a/y a/y/z.yaml a-b b.yaml");
        let check = |pattern: &str, found: &str| {
            assert_eq!(expand_glob(&files, HOME, pattern).unwrap().join(" "), found, "{pattern}");
        };
        check("*", "a a-b b.yaml");
        check("*/*.yaml", "a/x.yaml");
        check("./a/*", "./a/x.yaml ./a/y");
        check("*/nope", "");
        check(&"*/../".repeat(20), &"a/../".repeat(20));
    }

    #[test]
    fn entry_count_and_total_size_are_bounded() {
        let mut files = Files::default();
        assert!(files.clone().put(&"a/".repeat(PATH_MAX), "".into()).is_err());
        assert!(DISK_FULL.printout().as_str().contains(&format!(" {} MiB", BYTES_MAX >> 20)));
        (0..2 * FILES_MAX).for_each(|at| _ = files.put(&format!("/tmp/{at}"), "".into()));
        assert!(files.entries.len() <= FILES_MAX);
        let large = Str::from("x".repeat(4 << 20));
        (0..100)
            .for_each(|at| _ = files.write(&format!("/tmp/{at}"), FileKind::Text(large.clone())));
        assert!(files.bytes <= BYTES_MAX);
        assert_eq!(files.remove("/tmp/7"), Ok(()));
        assert!(files.get("/tmp/7").is_none() && files.get("/tmp/8").is_some());
        assert_eq!((files.remove("/tmp/7"), files.remove(HOME)), {
            (Err(FsError::NotFound), Err(FsError::PermissionDenied))
        });
    }
}
