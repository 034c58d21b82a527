//! Reads files within bounds, and names them as a report does.

use std::fs::{self, File};
use std::io::{Read, stdin};
use std::path::{Path, PathBuf};

use crate::platform::Platform;
use orrery_report::{Recipe, Source, Tool};
use orrery_sim::SharedSort;
use orrery_userland::files::FILES_MAX;

/// The most bytes of a file, and of all files of a chart or a kustomization.
pub(crate) const BYTES_MAX: usize = 32 << 20;
/// The first line of a file that stands for an object of Git LFS.
pub(crate) const LFS_POINTER: &str = "version https://git-lfs.github.com/spec/v1";

/// Returns a path with forward slashes and without detours.
pub fn name(path: &Path) -> String {
    let name = Platform::HOST.normalize(&path.to_string_lossy());
    if name.is_empty() { ".".to_owned() } else { name }
}

pub fn absolute(path: &Path) -> PathBuf {
    name(&std::path::absolute(path).unwrap_or_else(|_| path.to_owned())).into()
}

/// Returns a path as it is named from the working directory.
pub(super) fn relative(path: &Path) -> PathBuf {
    relative_to(Path::new("."), path)
}

pub fn relative_to(folder: &Path, path: &Path) -> PathBuf {
    let folder = absolute(folder);
    let path = absolute(path);
    let shared = folder.iter().zip(&path).take_while(|(a, b)| a == b).count();
    let up = folder.iter().skip(shared).map(|_| "..".as_ref());
    name(&up.chain(path.iter().skip(shared)).collect::<PathBuf>()).into()
}

/// Returns the working directory as a recipe names it.
pub(super) fn working_directory() -> String {
    Platform::HOST.without_root(&absolute(Path::new(".")).to_string_lossy())
}

/// Returns what all paths of one file have in common.
pub fn identity(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| path.to_owned())
}

pub fn is_stdin(path: &Path) -> bool {
    path == Path::new("-")
}

pub fn is_manifest(file: &Path) -> bool {
    let extension = file.extension().unwrap_or_default();
    ["yaml", "yml", "json"].iter().any(|known| extension.eq_ignore_ascii_case(known))
}

/// Returns the entries of a folder, sorted and without Git's own.
pub(super) fn list(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let entries = fs::read_dir(folder).and_then(|all| all.map(|it| Ok(it?.path())).collect());
    let mut paths: Vec<PathBuf> = entries.map_err(|error| error.to_string())?;
    paths.retain(|it| !it.ends_with(".git"));
    paths.shared_sort();
    Ok(paths)
}

/// Reads at most `length` bytes of a file or of standard input.
pub(super) fn head(path: &Path, length: usize) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let read = match is_stdin(path) {
        true => stdin().take(length as u64).read_to_end(&mut bytes),
        false => File::open(path).and_then(|it| it.take(length as u64).read_to_end(&mut bytes)),
    };
    read.map(|_| bytes).map_err(|error| error.to_string())
}

pub fn bytes(path: &Path) -> Result<Vec<u8>, String> {
    let bytes = head(path, BYTES_MAX + 1)?;
    if bytes.len() > BYTES_MAX {
        return Err(format!(
            "a file may have at most {} MiB; leave pods and ReplicaSets out of a dump",
            BYTES_MAX >> 20
        ));
    }
    Ok(bytes)
}

/// Reads a manifest in any encoding that kubectl accepts.
pub fn text(path: &Path) -> Result<String, String> {
    let text = orrery_scenario::decode(&bytes(path)?, &|_| None);
    text.ok_or_else(|| "not UTF-8 or UTF-16 text".to_owned())
}

/// Reads a file for Helm or kustomize, which decode it themselves.
pub fn raw(path: &Path) -> Result<Source, String> {
    let bytes = bytes(path).map_err(|error| format!("{}: {error}", name(path)))?;
    Ok(Source::new(name(path), orrery_api::bytes::to_text(&bytes)))
}

/// The files of one chart or kustomization.
#[derive(Default)]
pub(super) struct Collected {
    pub files: Vec<Source>,
    entries: usize,
    bytes: usize,
}

impl Collected {
    /// Counts a file or a folder, which also ends a maze of symbolic links.
    pub(super) fn count(&mut self) -> Result<(), String> {
        self.entries += 1;
        match self.entries > FILES_MAX {
            true => Err(format!("it has more than {FILES_MAX} files")),
            false => Ok(()),
        }
    }

    /// Adds a file, and returns its text.
    pub(super) fn add(&mut self, path: &Path) -> Result<&str, String> {
        self.push(raw(path)?)
    }

    pub(super) fn push(&mut self, file: Source) -> Result<&str, String> {
        self.count()?;

        self.bytes += file.text.len();
        if self.bytes > BYTES_MAX {
            return Err(format!("its files have more than {} MiB", BYTES_MAX >> 20));
        }
        Ok(&self.files.push_mut(file).text)
    }

    /// Returns the recipe of the files, with the values and the flags of `given`.
    pub(super) fn recipe(self, tool: Tool, path: &Path, given: Recipe) -> Recipe {
        Recipe {
            tool,
            directory: name(path),
            files: self.files,
            working_directory: working_directory(),
            ..given
        }
    }
}

/// Renders a recipe, as far as that is possible here.
pub(super) fn render(recipe: Recipe) -> Result<orrery_load::Rendered, String> {
    let mut archives = recipe.files.iter().filter(|it| crate::chart::is_archive(it.name.as_ref()));
    if let Some(pointer) = archives.find(|it| it.text.starts_with(LFS_POINTER)) {
        return Err(format!("{} is in Git LFS, and the clone lacks its object", pointer.name));
    }
    orrery_load::render_partly(recipe).map_err(|error| error.to_string())
}
