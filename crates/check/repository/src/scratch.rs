//! A temporary folder, and a visit to another working directory.

use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::{env, fs};

/// A new folder that only the user can read. It is removed when it is dropped.
pub struct Scratch(pub PathBuf);

impl Scratch {
    pub fn new() -> Result<Self, String> {
        let name = format!("orrery-{:x}", RandomState::new().hash_one(std::process::id()));
        let path = super::files::identity(&env::temp_dir()).join(name);
        let builder = &mut fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(builder, 0o700);
        builder.create(&path).map_err(|error| format!("{}: {error}", path.display()))?;
        Ok(Self(path))
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        _ = fs::remove_dir_all(&self.0);
    }
}

/// Calls `work` with a folder as the working directory. No other thread may be running.
pub(super) fn inside<T>(
    folder: &Path,
    work: impl FnOnce() -> Result<T, String>,
) -> Result<T, String> {
    let enter = |path: &Path| {
        env::set_current_dir(path).map_err(|error| format!("{}: {error}", path.display()))
    };
    let home = env::current_dir().map_err(|error| error.to_string())?;
    enter(folder)?;
    let result = work();
    enter(&home)?;
    result
}
