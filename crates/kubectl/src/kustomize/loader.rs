//! The files that a kustomization may read: those in its own folder and below it.
//!
//! Models kustomize/api/internal/loader. Invariant: no folder is read again while what it leads to
//! is being read, so that folders cannot lead in circles.

use orrery_api::{Str, quote};
use orrery_cli_runtime::files::Files;

/// The folder of a kustomization.
#[derive(Clone, Debug)]
pub struct Loader<'a> {
    files: &'a Files,
    /// Its path.
    pub root: String,
    /// The folders whose kustomizations led to it.
    above: Vec<String>,
    /// Whether files elsewhere may be read.
    pub is_free: bool,
}

impl<'a> Loader<'a> {
    /// The folder that a person names.
    pub fn open(files: &'a Files, name: &str, is_free: bool) -> Result<Self, String> {
        if is_remote(name) {
            return Err(unreachable(name));
        }
        let root = folder(files, name)?;
        Ok(Self { files, root, above: Vec::new(), is_free })
    }

    /// The text of a file.
    pub fn read(&self, name: &str) -> Result<Str, String> {
        if is_remote(name) {
            return Err(unreachable(name));
        }
        let path = self.path(name);
        if let Some(why) = missing(self.files, &path, &path) {
            return Err(why);
        }
        match self.files.get(&path) {
            _ if self.is_free && self.files.is_folder(&path) => {
                Err(format!("read {path}: is a directory"))
            }
            None => Err(format!("'{path}' must resolve to a file")),
            Some(_) if !self.is_free && !is_within(&path, &self.root) => {
                Err(format!("security; file '{path}' is not in or below '{}'", self.root))
            }
            Some(text) => Ok(text.clone()),
        }
    }

    /// Another folder with a kustomization.
    pub fn enter(&self, name: &str) -> Result<Self, String> {
        if name.is_empty() {
            return Err("new root cannot be empty".to_owned());
        }
        if is_remote(name) {
            return Err(unreachable(name));
        }
        if name.starts_with('/') {
            return Err(format!("new root '{name}' cannot be absolute"));
        }
        let root = folder(self.files, &self.path(name))?;
        let visited = [&self.root].into_iter().chain(self.above.iter().rev());
        if let Some(visited) = visited.into_iter().find(|visited| is_within(visited, &root)) {
            return Err(format!(
                "cycle detected: candidate root '{root}' contains visited root '{visited}'"
            ));
        }
        let above = [&self.above[..], std::slice::from_ref(&self.root)].concat();
        Ok(Self { root, above, ..self.clone() })
    }

    /// How many folders led to it.
    pub fn depth(&self) -> usize {
        self.above.len()
    }

    fn path(&self, name: &str) -> String {
        match name.starts_with('/') {
            true => self.files.path(name),
            false => self.files.path(&format!("{}/{name}", self.root)),
        }
    }
}

/// The path of the folder `name`, or why there is none.
fn folder(files: &Files, name: &str) -> Result<String, String> {
    const BUILD: &str = "must build at directory: ";
    if name.is_empty() {
        return Err(format!("{BUILD}directory path cannot be empty"));
    }
    if let Some(why) = missing(files, name, &files.path(name)) {
        return Err(format!("{BUILD}not a valid directory: {why}"));
    }
    match files.is_folder(name) {
        true => Ok(files.path(name)),
        false => Err(format!("{BUILD}'{name}': file is not directory")),
    }
}

/// What the system says of a path that leads nowhere; `name` is how it was asked for.
fn missing(files: &Files, name: &str, path: &str) -> Option<String> {
    let ends = path.match_indices('/').skip(1).map(|(at, _)| at).chain([path.len()]);
    let first = ends.map(|end| &path[..end]).find(|part| !files.has(part))?;
    let above = first.rsplit_once('/').map_or("", |(above, _)| above);
    let why = match files.get(above) {
        Some(_) => "not a directory",
        None => "no such file or directory",
    };
    Some(format!("evalsymlink failure on '{name}' : lstat {first}: {why}"))
}

fn is_within(path: &str, folder: &str) -> bool {
    let rest = path.strip_prefix(folder.trim_end_matches('/'));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Whether a name is a URL, or a repository of git.
pub fn is_remote(name: &str) -> bool {
    name.contains("://")
        || ["git@", "github.com/", "github.com:"].iter().any(|s| name.starts_with(s))
}

fn unreachable(name: &str) -> String {
    format!("unable to read URL {}, the simulation has no internet", quote(name))
}
