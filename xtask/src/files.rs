//! File operations whose errors name the path.

use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::io;
use std::path::{Path, PathBuf};

use crate::Result;

/// Returns a function that adds `path` to an I/O error.
pub fn with_path(path: &Path) -> impl Fn(io::Error) -> String + Copy {
    move |error| format!("{}: {error}", path.display())
}

/// Reads a text file.
pub fn read(file: &Path) -> Result<String> {
    fs::read_to_string(file).map_err(with_path(file))
}

/// Writes a file, creating its directory.
pub fn write(file: &Path, content: impl AsRef<[u8]>) -> Result<()> {
    create_parent(file)?;
    fs::write(file, content).map_err(with_path(file))
}

/// Copies a file, creating the target's directory.
pub fn copy(from: &Path, to: &Path) -> Result<()> {
    create_parent(to)?;
    fs::copy(from, to).map(drop).map_err(with_path(from))
}

/// Copies every file below `from` to the same path below `to`.
pub fn copy_directory(from: &Path, to: &Path) -> Result<()> {
    for file in files_below(from)? {
        copy(&file, &to.join(file.strip_prefix(from).expect("files_below stays below")))?;
    }
    Ok(())
}

/// Removes a directory with its content, if it exists.
pub fn remove_directory(directory: &Path) -> Result<()> {
    if directory.exists() {
        fs::remove_dir_all(directory).map_err(with_path(directory))
    } else {
        Ok(())
    }
}

/// Returns a content hash for a file name, so that the file can be cached indefinitely.
pub fn digest(content: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(content);
    format!("{:016x}", hasher.finish())
}

/// Lists all files below a directory, sorted by path. Installed npm packages are left out.
pub fn files_below(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).map_err(with_path(directory))? {
        let path = entry.map_err(with_path(directory))?.path();
        if path.ends_with("node_modules") {
            continue;
        }
        if path.is_dir() {
            files.extend(files_below(&path)?);
        } else {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

fn create_parent(file: &Path) -> Result<()> {
    file.parent().map_or(Ok(()), |parent| fs::create_dir_all(parent).map_err(with_path(parent)))
}
