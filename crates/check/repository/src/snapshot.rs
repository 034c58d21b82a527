//! A copy of a commit's manifests, in a temporary folder that stands for the root of the disk.
//! A relative path therefore names the same file in both versions.
//!
//! Invariant: what git calls unchanged is copied from the work tree, so that line ends, filters and
//! a sparse checkout make no difference.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::files::{self, absolute, identity, name};
use super::git::{Commit, Entry};
use super::scratch::Scratch;
use super::{chart, kustomization};
use crate::platform::Platform;
use orrery_load::KUSTOMIZATIONS;

/// The most bytes of a pointer of Git LFS.
const POINTER_MAX: usize = 1024;

pub(super) struct Snapshot {
    commit: Commit,
    scratch: Scratch,
    /// The files that git does not track, for which both versions use the work tree's.
    pub borrowed: BTreeSet<String>,
    /// The absolute paths that differ in the work tree.
    pub changed: BTreeSet<PathBuf>,
    /// The files that a sparse checkout lacks.
    pub sparse: BTreeSet<PathBuf>,
    /// The submodules of which the clone lacks a version.
    pub unknown_submodules: BTreeSet<PathBuf>,
    /// Whether it has every file, as a unit's command may need.
    is_whole: bool,
}

impl Snapshot {
    /// Copies the `named` files, and all that a walk, a chart or a kustomization can read.
    pub(super) fn new(commit: Commit, named: &[PathBuf], is_whole: bool) -> Result<Self, String> {
        let mut snapshot = Self {
            commit: commit.clone(),
            scratch: Scratch::new()?,
            borrowed: BTreeSet::new(),
            changed: BTreeSet::new(),
            sparse: BTreeSet::new(),
            unknown_submodules: BTreeSet::new(),
            is_whole,
        };
        let named: Vec<PathBuf> = named.iter().map(|it| identity(it)).collect();
        for folder in snapshot.copy(&commit, &named)? {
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
    fn copy(&mut self, commit: &Commit, named: &[PathBuf]) -> Result<Vec<PathBuf>, String> {
        let target = self.copy_of(&commit.root);
        // The rules of `.gitignore` end at this folder.
        fs::create_dir_all(target.join(".git")).map_err(|error| error.to_string())?;
        let mut left = commit.entries()?;
        self.changed.extend(commit.changed_paths()?.iter().map(|it| commit.root.join(it)));
        self.sparse.extend(commit.sparse_paths()?.iter().map(|it| commit.root.join(it)));
        left.retain(|it| !self.sparse.contains(&commit.root.join(&it.path)));
        // Git lists a folder only if it is a submodule. An empty one is not checked out.
        let is_empty = |it: &&PathBuf| files::list(it).is_ok_and(|it| it.is_empty());
        self.unknown_submodules.extend(self.changed.iter().filter(is_empty).cloned());
        let indexes = left.iter().filter(|it| is_index(&it.path));
        let mut wanted: BTreeSet<PathBuf> =
            indexes.filter_map(|it| it.path.parent().map(Path::to_owned)).collect();
        let mut folders: Vec<PathBuf> = wanted.iter().map(|it| commit.root.join(it)).collect();
        let named_files = named.iter().filter(|it| it.is_file());
        wanted.extend(named_files.flat_map(|it| it.strip_prefix(&commit.root).map(Path::to_owned)));
        for entry in left.extract_if(.., |it| it.submodule.is_some()) {
            let root = commit.root.join(&entry.path);
            if let Some(id) = entry.submodule {
                folders.extend(self.copy_submodule(Commit { root, id }, named));
            }
        }
        // Each further round copies what the symbolic links of the last one lead to.
        loop {
            let batch: Vec<Entry> = left
                .extract_if(.., |it| {
                    self.is_whole
                        || self.changed.contains(&commit.root.join(&it.path))
                            && is_template(&it.path)
                        || is_read(it, &wanted)
                })
                .collect();
            if batch.is_empty() {
                return Ok(folders);
            }
            self.write(commit, &batch)?;
            for link in batch.iter().filter(|it| it.is_link) {
                let destination = self.follow(&target.join(&link.path));
                wanted.extend(destination.map(|it| files::relative_to(&target, &it)));
            }
        }
    }

    fn copy_submodule(&mut self, commit: Commit, named: &[PathBuf]) -> Vec<PathBuf> {
        if !commit.root.join(".git").exists() {
            _ = fs::create_dir_all(self.copy_of(&commit.root));
            self.unknown_submodules.insert(commit.root);
            return Vec::new();
        }
        self.copy(&commit, named).unwrap_or_else(|_| {
            // Its present version keeps the other units testable.
            self.unknown_submodules.insert(commit.root.clone());
            self.copy(&Commit { id: "HEAD".to_owned(), ..commit }, named).unwrap_or_default()
        })
    }

    fn write(&self, commit: &Commit, entries: &[Entry]) -> Result<(), String> {
        let target = self.copy_of(&commit.root);
        let mut paths = Vec::new();
        for Entry { path, is_link, .. } in entries {
            let present = commit.root.join(path);
            let copy = target.join(path);
            let is_copied = !is_link
                && !self.changed.contains(&present)
                && copy.parent().is_some_and(|it| fs::create_dir_all(it).is_ok())
                && fs::copy(present, copy).is_ok();
            if !is_copied {
                paths.push(path.as_path());
            }
        }
        commit.write(&paths, &target, &target.join(".git/index"))?;
        for copy in paths.iter().map(|it| target.join(it)).filter(|it| !it.is_symlink()) {
            let start = files::head(&copy, POINTER_MAX).unwrap_or_default();
            if let Some(object) = commit.lfs_object(&String::from_utf8_lossy(&start)) {
                // If this fails, rendering reports the pointer.
                _ = fs::copy(object, copy);
            }
        }
        Ok(())
    }

    /// Returns where a symbolic link of the copy leads. One into the work tree is first turned to
    /// the copy, or both versions would read the same file.
    fn follow(&self, link: &Path) -> Option<PathBuf> {
        let destination = link.read_link().ok()?;
        #[cfg(unix)]
        if destination.is_absolute() && self.covers(&destination) {
            let copy = self.copy_of(&identity(&destination));
            fs::remove_file(link).and_then(|()| std::os::unix::fs::symlink(&copy, link)).ok()?;
            return Some(copy);
        }
        Some(link.parent()?.join(destination))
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

pub(super) fn is_template(path: &Path) -> bool {
    let own = path.file_name().unwrap_or_default().to_string_lossy();
    crate::walk::TEMPLATES.iter().any(|it| own.contains(it)) || own.ends_with(".tpl")
}

pub(super) fn is_index(path: &Path) -> bool {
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
