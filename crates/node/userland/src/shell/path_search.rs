//! Finds a command in the folders of `PATH`.
//!
//! Models POSIX sh (2.9.1). The installed programs are no files: they count as being in each of the
//! usual folders.

use super::Shell;
use crate::World;
use crate::files::{FileKind, absolute_path};

/// Directories that contain the installed programs.
pub(super) const BIN_DIRS: [&str; 6] =
    ["/bin", "/sbin", "/usr/bin", "/usr/local/bin", "/usr/local/sbin", "/usr/sbin"];

impl Shell {
    /// Returns the path of the executable script that a name stands for, unless an installed
    /// program comes first.
    pub(crate) fn find_script(&self, name: &str, world: &dyn World) -> Option<String> {
        let folders = self.vars.get("PATH").filter(|_| !name.contains('/'))?;
        for folder in folders.text.split(':') {
            if BIN_DIRS.contains(&folder) && world.has_program(name) {
                return None;
            }
            let path = absolute_path(&absolute_path(&self.cwd, folder), name);
            let Ok(entry) = world.entry(&path) else { continue };
            // An image's compiled programs are files that begin like real ones.
            let is_script =
                matches!(&entry.kind, FileKind::Text(text) if !text.starts_with('\x7f'));
            if is_script && entry.mode & 0o111 != 0 {
                return Some(path);
            }
        }
        None
    }

    /// Returns the path that `which` prints for a name.
    pub(crate) fn which(&self, name: &str, world: &dyn World) -> Option<String> {
        let installed = || world.has_program(name).then(|| format!("/usr/bin/{name}"));
        self.find_script(name, world).or_else(installed)
    }
}
