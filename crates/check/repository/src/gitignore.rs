//! The `.gitignore` files that apply to a folder.
//!
//! A user's global rules are not read, so that every checkout gives the same report.

use std::path::Path;

use super::files::absolute;
use ignore::gitignore::Gitignore;

/// The rules of each folder, from the outermost to the current one.
pub(super) struct Rules(Vec<Gitignore>);

impl Rules {
    /// Reads the rules of the folders above a path, up to the root of its Git repository.
    pub(super) fn above(path: &Path) -> Self {
        let path = absolute(path);
        let depth = path.ancestors().position(|it| it.join(".git").exists()).unwrap_or(0);
        let folders: Vec<&Path> = path.ancestors().skip(1).take(depth).collect();
        let mut rules = Self(Vec::new());
        folders.into_iter().rev().for_each(|it| rules.enter(it));
        rules
    }

    pub(super) fn enter(&mut self, folder: &Path) {
        let file = absolute(folder).join(".gitignore");
        // Like Git, this passes over an invalid line.
        self.0.push(if file.is_file() { Gitignore::new(file).0 } else { Gitignore::empty() });
    }

    pub(super) fn leave(&mut self) {
        self.0.pop();
    }

    pub(super) fn ignores(&self, path: &Path, is_dir: bool) -> bool {
        let path = absolute(path);
        let mut verdicts = self.0.iter().rev().map(|it| it.matched(&path, is_dir));
        verdicts.find(|it| !it.is_none()).is_some_and(|it| it.is_ignore())
    }
}

/// Returns whether Git ignores a file or a folder around it. Neither has to exist.
pub(super) fn is_ignored(file: &Path) -> bool {
    let file = absolute(file);
    let mut paths = file.ancestors().take_while(|it| !it.join(".git").exists());
    paths.any(|it| Rules::above(it).ignores(it, it != file))
}
