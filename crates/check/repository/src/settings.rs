//! The part of `orrery.yaml` that decides what is read.

use std::path::{Path, PathBuf};

use super::files::absolute;
use super::values::Values;
use orrery_load::Unit;
use orrery_manifest::{Document, read};
use orrery_report::Source;
use orrery_scenario::user_file;

pub const FILE: &str = "orrery.yaml";

/// Its paths start at the working directory.
#[derive(Default)]
pub struct Settings {
    pub file: Option<PathBuf>,
    /// The file of `--config`.
    pub named_file: Option<PathBuf>,
    pub excluded: Vec<String>,
    pub values: Values,
    pub units: Vec<crate::Declared>,
    /// The image profiles in the file itself.
    pub profile: Option<Source>,
}

/// Returns whether a document is neither a profile nor a manifest.
pub fn is_settings(document: &Document) -> bool {
    !document.is_profile() && ["metadata", "items"].iter().all(|it| document.value.at(it).is_null())
}

impl Settings {
    /// Returns the text of a file that is found among the manifests, without any settings.
    pub(super) fn strip(&self, path: &Path, text: String) -> String {
        let is_named = self.named_file.iter().any(|it| absolute(it) == absolute(path));
        if !is_named && !path.ends_with(FILE) {
            return text;
        }
        let (documents, error) = read(&text);
        if error.is_some() || documents.iter().any(|it| !it.is_profile() && !is_settings(it)) {
            return text;
        }
        user_file::split(&text).map(|it| it.profile).unwrap_or_default()
    }

    /// Gives the file's profiles to a unit that lacks them. The unit's own profiles win.
    pub(super) fn add_profile(&self, unit: &mut Unit) {
        let Some(profile) = &self.profile else { return };
        let path = |source: &Source| absolute(Path::new(&source.name));
        if unit.sources.iter().all(|it| path(it) != path(profile)) {
            let first = unit.sources.iter().position(|it| user_file::split(&it.text).is_some());
            unit.sources.insert(first.unwrap_or(unit.sources.len()), profile.clone());
        }
    }
}
