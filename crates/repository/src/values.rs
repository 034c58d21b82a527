//! The files of Helm values that `orrery.yaml` gives to charts, in the new version and in the old.

use std::path::{Path, PathBuf};

use crate::Request;
use crate::files::{identity, name};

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

    /// Lets an old version's own settings win. Invalid ones are passed over, because the change may
    /// be the one that corrects them.
    pub(crate) fn overridden_by(self, settings: Option<PathBuf>, request: &Request) -> Self {
        let own = settings.and_then(|it| (request.read_values)(&it)).unwrap_or_default();
        Self([own.0, self.0].concat())
    }
}

impl Request {
    /// Returns the values for the paths of `--from`. Each of those stands for one of the new paths,
    /// or for the folder of the settings.
    pub(crate) fn values_from(&self, new: &[PathBuf]) -> Values {
        let old = &self.from;
        let Some(file) = &self.settings.file else { return Values::default() };
        let folder = PathBuf::from(name(&file.join("..")));
        let counterpart = |path: &Path| {
            let pairs = new.iter().zip(old).filter(|_| new.len() == old.len());
            let mut pairs = old.iter().map(|it| (&folder, it)).chain(pairs);
            pairs.find_map(|(new, old)| {
                let moved = old.join(identity(path).strip_prefix(identity(new)).ok()?);
                Some(PathBuf::from(name(&moved))).filter(|it| it.exists())
            })
        };
        let values =
            self.settings.values.moved(|it| counterpart(it).or_else(|| Some(it.to_owned())));
        values.overridden_by(counterpart(file), self)
    }
}
