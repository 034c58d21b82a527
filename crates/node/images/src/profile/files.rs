//! The files that a profile says a program writes.

use crate::template::Context;
use crate::view::View;
use orrery_sim::wrap;
use orrery_userland::files::{Entry, FileKind, Files, FsError};

impl View<'_> {
    /// Writes the files of the current container's profile, and logs each write that fails.
    pub(crate) fn write_profile_files(&mut self) {
        let Some(files) = self.container().described().map(|it| it.files.clone()) else { return };
        let now = self.now;
        for (path, template) in files.iter() {
            let text = Context::new(self.container(), now).fill(template);
            if let Err(error) = self.write_with_parents(path, &text) {
                self.container_mut()
                    .log_error(now, &wrap!(error, "cannot write {path}: {error}\n"));
            }
        }
    }

    fn write_with_parents(&mut self, path: &str, text: &str) -> Result<(), FsError> {
        for (end, _) in path.match_indices('/').skip(1) {
            if self.stat(&path[..end]).is_err() {
                self.create_as_program(&path[..end], Entry::dir())?;
            }
        }
        self.create_as_program(path, Entry::text(text))
    }

    /// Creates an entry. An image is built for its program, so permissions count only on volumes.
    fn create_as_program(&mut self, path: &str, entry: Entry) -> Result<(), FsError> {
        let result = match entry.kind.clone() {
            FileKind::Dir => self.create_dir(path),
            kind => self.write(path, kind),
        };
        if result != Err(FsError::PermissionDenied) || self.is_mounted(path) {
            return result;
        }
        let owner = self.container().config.place.uid;
        self.put(path, Some(Entry { owner, modified: self.now, ..entry }))
    }
}
