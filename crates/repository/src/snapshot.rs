//! A copy of a commit's manifests, in a temporary folder that stands for the root of the disk.
//! A relative path therefore names the same file in both versions.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::files::{self, absolute, identity, name};
use super::git::{Commit, Entry};
use super::scratch::Scratch;
use super::{chart, kustomization};
use crate::platform::Platform;
use orrery_load::KUSTOMIZATIONS;

pub(super) struct Snapshot {
    commit: Commit,
    scratch: Scratch,
    /// The files that git does not track, for which both versions use the work tree's.
    pub borrowed: BTreeSet<String>,
}

impl Snapshot {
    /// Copies the `named` files, and all that a walk, a chart or a kustomization can read.
    pub(super) fn new(commit: Commit, named: &[PathBuf]) -> Result<Self, String> {
        let mut snapshot = Self { commit, scratch: Scratch::new()?, borrowed: BTreeSet::new() };
        let named: Vec<PathBuf> = named.iter().map(|it| identity(it)).collect();
        for folder in snapshot.copy(&snapshot.commit, &named)? {
            snapshot.borrow_for(&folder);
        }
        Ok(snapshot)
    }

    /// Returns the copy of the working directory.
    pub(super) fn working_directory(&self) -> Result<PathBuf, String> {
        let folder = self.copy_of(&identity(Path::new(".")));
        fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        Ok(folder)
    }

    /// Returns whether a path is in the commit's repository.
    pub(super) fn covers(&self, path: &Path) -> bool {
        identity(path).starts_with(&self.commit.root)
    }

    pub(super) fn is_tracked(&self, path: &Path) -> bool {
        self.commit.is_tracked(&identity(path))
    }

    /// Returns the relative path that a file or a folder has in the commit; `None` if it is new.
    pub(super) fn old_path(&self, path: &Path) -> Option<PathBuf> {
        let root = &self.commit.root;
        // A symbolic link may have led elsewhere in the commit, so it is tried first.
        let kept =
            [absolute(path), identity(path)].into_iter().find(|it| self.copy_of(it).exists());
        let old = kept.or_else(|| {
            Some(root.join(self.commit.moved_from(identity(path).strip_prefix(root).ok()?)?))
        })?;
        let path = files::relative(&old);
        (self.copy_of(&old).exists() && path.is_relative()).then_some(path)
    }

    /// Returns where the copy of a path is.
    pub(super) fn copy_of(&self, path: &Path) -> PathBuf {
        self.disk().join(Platform::HOST.without_root(&absolute(path).to_string_lossy()))
    }

    fn disk(&self) -> PathBuf {
        self.scratch.0.join("disk")
    }

    /// Returns the folders of the charts and the kustomizations.
    fn copy(&self, commit: &Commit, named: &[PathBuf]) -> Result<Vec<PathBuf>, String> {
        let target = self.copy_of(&commit.root);
        // The rules of `.gitignore` end at this folder.
        fs::create_dir_all(target.join(".git")).map_err(|error| error.to_string())?;
        let mut left = commit.entries()?;
        let indexes = left.iter().filter(|it| is_index(&it.path));
        let mut wanted: BTreeSet<PathBuf> =
            indexes.filter_map(|it| it.path.parent().map(Path::to_owned)).collect();
        let mut folders: Vec<PathBuf> = wanted.iter().map(|it| commit.root.join(it)).collect();
        let named_files = named.iter().filter(|it| it.is_file());
        wanted.extend(named_files.flat_map(|it| it.strip_prefix(&commit.root).map(Path::to_owned)));
        for entry in left.extract_if(.., |it| it.submodule.is_some()) {
            let root = commit.root.join(&entry.path);
            if let Some(id) = entry.submodule.filter(|_| root.join(".git").exists()) {
                let copied = self.copy(&Commit { root, id }, named);
                folders.extend(copied.map_err(|error| {
                    format!("--since cannot read the submodule {}\n{error}", name(&entry.path))
                })?);
            }
        }
        // Each further round copies what the symbolic links of the last one lead to.
        loop {
            let batch: Vec<Entry> = left.extract_if(.., |it| is_read(it, &wanted)).collect();
            if batch.is_empty() {
                return Ok(folders);
            }
            let paths: Vec<&Path> = batch.iter().map(|it| it.path.as_path()).collect();
            commit.write(&paths, &target, &target.join(".git/index"))?;
            for path in paths {
                let destination = target.join(path).read_link().ok();
                wanted.extend(destination.map(|it| name(&path.join("..").join(it)).into()));
            }
        }
    }

    /// Supplies what a chart or a kustomization needs and git does not track: the archives of `helm
    /// dependency build`, or a file of secrets.
    fn borrow_for(&mut self, folder: &Path) {
        let old = self.copy_of(folder);
        let mut needed = Vec::new();
        let mut lists = chart::dependencies(&old).into_iter().zip(chart::dependencies(folder));
        if chart::is_chart(&old) && lists.all(|(old, new)| old.is_none() || old == new) {
            needed = files::list(&folder.join("charts")).unwrap_or_default();
            needed.retain(|it| chart::is_archive(it));
        }
        let included = kustomization::included(&old);
        needed
            .extend(included.iter().flat_map(|it| it.strip_prefix(&old)).map(|it| folder.join(it)));
        for file in needed {
            let copy = self.copy_of(&file);
            // Nothing is written through a symbolic link, which may lead out of the copy.
            let is_free = !copy.exists() && !copy.ancestors().any(Path::is_symlink);
            if is_free && file.is_file() && !self.is_tracked(&file) {
                // If this fails, rendering reports the missing file.
                _ = copy.parent().map(fs::create_dir_all);
                _ = fs::copy(&file, copy);
                self.borrowed.insert(name(&files::relative(&file)));
            }
        }
    }
}

fn is_index(path: &Path) -> bool {
    KUSTOMIZATIONS.iter().chain([&chart::INDEX]).any(|it| path.ends_with(it))
}

fn is_read(entry: &Entry, wanted: &BTreeSet<PathBuf>) -> bool {
    let path = &entry.path;
    entry.is_link
        || files::is_manifest(path)
        || chart::is_archive(path)
        || path.ends_with(".gitignore")
        || path.ancestors().any(|it| wanted.contains(it))
}
