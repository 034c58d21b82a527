//! Supplies a tutorial with local files, in place of a cloned repository and of downloads.

use std::fs;
use std::path::{Component, Path, PathBuf};

use orrery::sim::SharedSort;
use orrery_bundle::escape;
use orrery_repository::author_files::AuthorFiles;
use orrery_view::tutorial::TEXT_BYTES_MAX;

use crate::read_text;

/// The limits of `--files`, which leave room in the terminal for the tutorial's own files.
const FILES_MAX: usize = 2000;
const FILE_BYTES_MAX: u64 = 3 << 20;
const TOTAL_BYTES_MAX: usize = 32 << 20;

/// A value of `--download`.
#[derive(Clone)]
pub(super) struct Download {
    url: String,
    path: PathBuf,
}

impl Download {
    pub(super) fn parse(value: &str) -> Result<Self, String> {
        let parts = value.rsplit_once('=').filter(|(url, _)| url.contains("://"));
        let (url, path) = parts.ok_or("expected URL=PATH")?;
        fs::metadata(path).map_err(|error| format!("{path}: {error}"))?;
        Ok(Self { url: url.trim_end_matches('/').to_owned(), path: path.into() })
    }

    /// Returns the file that answers `url`. An address cannot climb out of the directory.
    fn file(&self, url: &str) -> Option<PathBuf> {
        let rest = url.trim_end_matches('/').strip_prefix(&self.url)?;
        if rest.is_empty() {
            return Some(self.path.clone());
        }
        let below = escape::unescape(rest.strip_prefix('/')?.split(['?', '#']).next()?);
        let is_inside = Path::new(&below).components().all(|it| matches!(it, Component::Normal(_)));
        is_inside.then(|| self.path.join(below))
    }
}

/// Returns the text that one of `downloads` supplies for `url`.
pub(super) fn download(downloads: &[Download], url: &str) -> Option<String> {
    let file = downloads.iter().filter_map(|it| it.file(url)).find(|file| file.is_file());
    read_text(&file?).ok()
}

/// Returns the text of one of the author's files.
pub(super) fn read(files: &AuthorFiles, path: &str) -> Option<String> {
    let file = files.locate(path)?;
    let fits = fs::metadata(&file).ok()?.len() <= TEXT_BYTES_MAX as u64;
    fits.then(|| read_text(&file).ok())?
}

/// Returns the path that a raw address of GitHub has in its repository, if it lies in a folder.
pub(super) fn path_in_repository(url: &str) -> Option<String> {
    let rest =
        url.strip_prefix("https://raw.githubusercontent.com/")?.replacen("/refs/heads/", "/", 1);
    rest.splitn(4, '/').nth(3).filter(|path| path.contains('/')).map(escape::unescape)
}

/// Returns a script's `file` directive for each text file below `dir`.
pub(super) fn file_directives(dir: &Path) -> Result<String, String> {
    let mut script = String::new();
    let mut count = 0;
    let mut pending = vec![String::new()];
    while let Some(prefix) = pending.pop() {
        for path in entries(&dir.join(&prefix))? {
            let own_name = path.file_name().unwrap_or_default().to_string_lossy();
            let name = format!("{prefix}{own_name}");
            let with_path = |error| format!("{}: {error}", path.display());
            let metadata = fs::symlink_metadata(&path).map_err(with_path)?;
            if metadata.is_dir() && !own_name.starts_with('.') && own_name != "node_modules" {
                pending.push(format!("{name}/"));
            } else if metadata.is_file()
                && metadata.len() <= FILE_BYTES_MAX
                && let Ok(text) = read_text(&path)
            {
                script +=
                    &format!("file {} {}\n", escape::escape_token(&name), escape::text(&text));
                count += 1;
            }
            if count > FILES_MAX || script.len() > TOTAL_BYTES_MAX {
                let limits = format!("{FILES_MAX} text files and {} MiB", TOTAL_BYTES_MAX >> 20);
                return Err(format!("{}: --files takes at most {limits}", dir.display()));
            }
        }
    }
    Ok(script)
}

fn entries(dir: &Path) -> Result<Vec<PathBuf>, String> {
    let paths = fs::read_dir(dir).and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
    let mut paths: Vec<PathBuf> = paths.map_err(|error| format!("{}: {error}", dir.display()))?;
    paths.shared_sort();
    Ok(paths)
}
