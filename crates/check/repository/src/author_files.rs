//! Lists the files that a tutorial may read: those of its repository that Git would track.
//!
//! Invariant: no listed path is a symbolic link, lies behind one, or is in `.git`.

use std::path::{Path, PathBuf};

use ignore::WalkBuilder;

/// The files around one page.
pub struct AuthorFiles {
    root: PathBuf,
    /// The page's folder, from the root.
    pub folder: String,
    pub paths: Vec<String>,
}

impl AuthorFiles {
    /// Lists at most `max` files. The repository is the nearest folder with `.git` that does not
    /// ignore the page, or else the working directory if the page is below it, or else its folder.
    pub fn around(page: &Path, max: usize) -> Option<Self> {
        let name = page.file_name()?.to_str()?;
        let parent = page.parent().filter(|it| !it.as_os_str().is_empty());
        let folder = parent.unwrap_or(Path::new(".")).canonicalize().ok()?;
        let of_git = folder.ancestors().find(|it| it.join(".git").exists()).map(Path::to_owned);
        let working = Path::new(".").canonicalize().ok();
        let working = working.filter(|it| page.is_relative() && folder.starts_with(it));
        let roots = of_git.into_iter().chain(working).chain([folder.clone()]);
        roots.filter_map(|root| Self::below(root, &folder, max)).find(|found| {
            found.paths.iter().any(|it| Path::new(it) == Path::new(&found.folder).join(name))
        })
    }

    fn below(root: PathBuf, folder: &Path, max: usize) -> Option<Self> {
        let relative =
            |path: &Path| Some(path.strip_prefix(&root).ok()?.to_str()?.replace('\\', "/"));
        let mut walk = WalkBuilder::new(&root);
        walk.standard_filters(false).git_ignore(true).git_exclude(true).require_git(false);
        walk.filter_entry(|entry| entry.file_name() != ".git").sort_by_file_name(Ord::cmp);
        let files =
            walk.build().flatten().filter(|it| it.file_type().is_some_and(|kind| kind.is_file()));
        let paths = files.filter_map(|entry| relative(entry.path())).take(max).collect();
        let folder = relative(folder)?;
        Some(Self { root, folder, paths })
    }

    /// Returns where a listed file is on the disk.
    pub fn locate(&self, path: &str) -> Option<PathBuf> {
        self.paths.iter().any(|it| it == path).then(|| self.root.join(path))
    }
}
