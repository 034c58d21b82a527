//! The kustomize file loader: restricts a kustomization to the files in and below its directory.
//!
//! Models kustomize/api/internal/loader. Invariant: a directory is never re-entered while it is
//! being loaded, so references cannot form a cycle.

use orrery_api::{Str, quote};
use orrery_cli_runtime::files::Files;
use orrery_sim::{Printout, declined};

/// A file loader rooted at a kustomization's directory.
#[derive(Clone, Debug)]
pub(super) struct Loader<'a> {
    files: &'a Files,
    /// The absolute path of the directory.
    pub root: String,
    /// The roots of the kustomizations that led here, outermost first.
    ancestors: Vec<String>,
    /// True if files outside the root may be read (`LoadRestrictionsNone`).
    pub is_unrestricted: bool,
}

impl<'a> Loader<'a> {
    /// Creates the loader for the directory given on the command line.
    pub(super) fn open(
        files: &'a Files,
        name: &str,
        is_unrestricted: bool,
    ) -> Result<Self, Printout> {
        if is_remote(name) {
            return Err(remote_error(name));
        }
        let root = resolve_dir(files, name)?;
        Ok(Self { files, root, ancestors: Vec::new(), is_unrestricted })
    }

    /// Reads a file, enforcing the load restrictions.
    pub(super) fn read(&self, name: &str) -> Result<Str, Printout> {
        if is_remote(name) {
            return Err(remote_error(name));
        }
        let path = self.path(name);
        if let Some(error) = lstat_error(self.files, &path, &path) {
            return Err(error.into());
        }
        let real = real_path(self.files, &path);
        match self.files.get(&path) {
            _ if self.is_unrestricted && self.files.is_dir(&path) => {
                Err(format!("read {path}: is a directory").into())
            }
            None => Err(format!("'{path}' must resolve to a file").into()),
            Some(_) if !self.is_unrestricted && !is_within(&real, &self.root) => {
                Err(format!("security; file '{path}' is not in or below '{}'", self.root).into())
            }
            Some(text) => Ok(text.clone()),
        }
    }

    /// Creates the loader for a referenced directory, rejecting cycles.
    pub(super) fn enter(&self, name: &str) -> Result<Self, Printout> {
        if name.is_empty() {
            return Err("new root cannot be empty".into());
        }
        if is_remote(name) {
            return Err(remote_error(name));
        }
        if name.starts_with('/') {
            return Err(format!("new root '{name}' cannot be absolute").into());
        }
        let root = resolve_dir(self.files, &self.path(name))?;
        let visited = [&self.root].into_iter().chain(self.ancestors.iter().rev());
        if let Some(visited) = visited.into_iter().find(|visited| is_within(visited, &root)) {
            return Err(format!(
                "cycle detected: candidate root '{root}' contains visited root '{visited}'"
            )
            .into());
        }
        let ancestors = [&self.ancestors[..], std::slice::from_ref(&self.root)].concat();
        Ok(Self { root, ancestors, ..self.clone() })
    }

    /// Returns the nesting depth; 0 at the top level.
    pub(super) fn depth(&self) -> usize {
        self.ancestors.len()
    }

    fn path(&self, name: &str) -> String {
        match name.starts_with('/') {
            true => self.files.path(name),
            false => self.files.path(&format!("{}/{name}", self.root)),
        }
    }
}

/// Returns the absolute path of `name`, without symlinks.
fn real_path(files: &Files, name: &str) -> String {
    let path = files.path(name);
    files.resolve_links(&path).unwrap_or(path)
}

/// Resolves `name` to an absolute path; fails unless it is a directory.
fn resolve_dir(files: &Files, name: &str) -> Result<String, Printout> {
    const ERROR_PREFIX: &str = "must build at directory: ";
    if name.is_empty() {
        return Err(format!("{ERROR_PREFIX}directory path cannot be empty").into());
    }
    if let Some(error) = lstat_error(files, name, &files.path(name)) {
        return Err(format!("{ERROR_PREFIX}not a valid directory: {error}").into());
    }
    match files.is_dir(name) {
        true => Ok(real_path(files, name)),
        false => Err(format!("{ERROR_PREFIX}'{name}': file is not directory").into()),
    }
}

/// Returns the `lstat` error if `path` does not exist. `name` is the path as it was given.
fn lstat_error(files: &Files, name: &str, path: &str) -> Option<String> {
    let ends = path.match_indices('/').skip(1).map(|(at, _)| at).chain([path.len()]);
    let first = ends.map(|end| &path[..end]).find(|part| !files.has(part))?;
    let parent = first.rsplit_once('/').map_or("", |(parent, _)| parent);
    let error = match files.get(parent) {
        Some(_) => "not a directory",
        None => "no such file or directory",
    };
    Some(format!("evalsymlink failure on '{name}' : lstat {first}: {error}"))
}

fn is_within(path: &str, dir: &str) -> bool {
    let rest = path.strip_prefix(dir.trim_end_matches('/'));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Returns whether `name` is a URL or a Git repository.
pub(super) fn is_remote(name: &str) -> bool {
    name.contains("://")
        || ["git@", "github.com/", "github.com:"].iter().any(|s| name.starts_with(s))
}

fn remote_error(name: &str) -> Printout {
    declined!(
        "unable to read URL {}: remote resources of a kustomization are not simulated; paste the \
         files into the editor and list them by name",
        quote(name)
    )
}
