//! The files that programs find, whatever holds them.
//!
//! Models what the system calls for files tell and refuse, in the words of the C library.

use orrery_api::Str;
use orrery_sim::Time;

/// What is at a path.
#[derive(Clone, PartialEq, Debug)]
pub struct Entry {
    /// What it is.
    pub kind: Kind,
    /// Who may do what with it, as `chmod` takes it.
    pub mode: u16,
    /// Whose it is.
    pub owner: u32,
    /// Whose group it is of.
    pub group: u32,
    /// When it was written last.
    pub changed: Time,
}

/// What is at a path.
#[derive(Clone, PartialEq, Debug)]
pub enum Kind {
    /// A file with this text.
    Text(Str),
    /// A file of which only the length is known.
    Bytes(u64),
    /// A folder.
    Folder,
    /// A link to another path.
    Link(Str),
}

/// Why something cannot be done.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs)] // They are told below.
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
    /// In the words of the C library.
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
    /// A file with this text.
    pub fn text(text: impl Into<Str>) -> Self {
        Self { kind: Kind::Text(text.into()), ..Self::folder() }.with_mode(0o644)
    }

    /// A folder.
    pub fn folder() -> Self {
        Self { kind: Kind::Folder, mode: 0o755, owner: 0, group: 0, changed: Time::default() }
    }

    /// The same for others to use so.
    pub fn with_mode(self, mode: u16) -> Self {
        Self { mode, ..self }
    }

    /// Whether it is a folder.
    pub fn is_folder(&self) -> bool {
        self.kind == Kind::Folder
    }

    /// Whether a user with a group, and with others, may do with it what the bits of `wanted` say:
    /// 4 is to read, 2 to write, 1 to enter.
    pub fn allows(&self, (user, group): (u32, u32), others: &[u32], wanted: u16) -> bool {
        let is_member = self.group == group || others.contains(&self.group);
        let shift = if self.owner == user { 6 } else { 3 * u16::from(is_member) };
        user == 0 || self.mode >> shift & wanted == wanted
    }

    /// How many bytes it holds.
    pub fn size(&self) -> u64 {
        match &self.kind {
            Kind::Text(text) | Kind::Link(text) => text.len() as u64,
            Kind::Bytes(len) => *len,
            Kind::Folder => 4096,
        }
    }
}

/// Files, by whole paths such as `/etc/hosts`.
pub trait Files {
    /// What is at a path; links are followed.
    fn entry(&self, path: &str) -> Result<Entry, Fault>;

    /// What is in a folder, in the order of names; links are not followed.
    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, Fault>;

    /// Makes a file, or gives another text to one that is there.
    fn write(&mut self, path: &str, kind: Kind) -> Result<(), Fault>;

    /// Makes a folder where there is nothing.
    fn make_folder(&mut self, path: &str) -> Result<(), Fault>;

    /// Takes away a file, a link or an empty folder.
    fn remove(&mut self, path: &str) -> Result<(), Fault>;

    /// Lets others use a file otherwise.
    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), Fault>;

    /// Gives a file to a user and a group.
    fn set_owner(&mut self, path: &str, owner: u32, group: u32) -> Result<(), Fault>;

    /// A number that changes whenever any file does.
    fn version(&self) -> u64;
}

/// What is on a machine although nobody has written it down there, such as the logs of its
/// containers: it is made when somebody looks.
pub trait Shown: std::fmt::Debug + Send + Sync {
    /// What is at a path, be it a link.
    fn entry(&self, path: &str) -> Option<Entry>;

    /// What is in a folder, in the order of names.
    fn list(&self, path: &str) -> Vec<(Str, Entry)>;
}

/// The number that a name has in a file such as `/etc/passwd`. A number stands for itself.
pub fn account(text: &str, name: &str) -> Option<u32> {
    let line = text.lines().find(|line| line.split(':').next() == Some(name));
    line.and_then(|line| line.split(':').nth(2))
        .unwrap_or(name)
        .parse()
        .ok()
        .or((name == "root").then_some(0))
}

/// The whole path that `name` means to somebody who works in the folder `here`.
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

/// The folder that a whole path lies in.
pub fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("/", |(folder, _)| if folder.is_empty() { "/" } else { folder })
}

/// The whole path that another leads to, where `link` says to what a link at a path leads.
///
/// # Errors
///
/// [`Fault::Circle`] if links lead to one another.
pub fn followed(path: &str, link: impl Fn(&str) -> Option<Str>) -> Result<String, Fault> {
    /// How many links may lead to one another.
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

/// To what the link at a path leads, if there is one.
pub fn link_at(files: &dyn Files, path: &str) -> Option<Str> {
    let inside = files.list(folder_of(path)).ok()?;
    let (_, entry) = inside.into_iter().find(|(name, _)| path.rsplit('/').next() == Some(name))?;
    match entry.kind {
        Kind::Link(target) => Some(target),
        _ => None,
    }
}

/// Everything below a folder, by its path from there: what is in a folder follows it.
pub fn walk(files: &dyn Files, folder: &str) -> Vec<(String, Entry)> {
    /// Nobody looks at more.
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
