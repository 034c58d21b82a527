//! The files of Helm values that `orrery.yaml` gives to charts, in the new version and in the old.

use std::path::{Path, PathBuf};

use crate::files::identity;

#[derive(Clone)]
pub struct Entry {
    /// `None` for every chart.
    pub chart: Option<PathBuf>,
    pub files: Vec<PathBuf>,
}

/// The first entry for a chart wins.
#[derive(Clone, Default)]
pub struct Values(pub Vec<Entry>);

impl Values {
    /// Returns the files for a chart; `None` if the settings say nothing of it.
    pub(crate) fn of(&self, chart: &Path) -> Option<&[PathBuf]> {
        let is_meant = |it: &&Entry| it.chart.iter().all(|it| identity(it) == identity(chart));
        self.0.iter().find(is_meant).map(|it| &it.files[..])
    }

    pub(crate) fn files(&self) -> impl Iterator<Item = &PathBuf> {
        self.0.iter().flat_map(|it| &it.files)
    }

    /// Returns the entries with the paths of an old version, and without what that lacks.
    pub(crate) fn moved(&self, mut old_path: impl FnMut(&Path) -> Option<PathBuf>) -> Self {
        let moved = |entry: &Entry| {
            let chart = match &entry.chart {
                Some(chart) => Some(old_path(chart)?),
                None => None,
            };
            Some(Entry { chart, files: entry.files.iter().filter_map(|it| old_path(it)).collect() })
        };
        Self(self.0.iter().filter_map(moved).collect())
    }

    /// Lets an old version's own values win.
    pub(crate) fn overridden_by(self, own: Self) -> Self {
        Self([own.0, self.0].concat())
    }
}
