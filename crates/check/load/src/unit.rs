//! The units of a repository, each of which is tested by itself.

use crate::Gap;
use orrery_lang::Message;
use orrery_report::{Options, Source, Surroundings};

/// The most workloads that one test takes.
pub const WORKLOADS_MAX: usize = 50;

/// What is deployed together: a chart, an overlay, or the manifests of an environment.
#[derive(Clone, Default)]
pub struct Unit {
    /// Its path.
    pub name: String,
    pub sources: Vec<Source>,
    /// The names of the sources whose workloads another unit tests.
    pub companions: Vec<String>,
    /// The files that may belong to it, but have an error.
    pub refused: Vec<Source>,
    /// The namespace that the settings, Argo CD or Flux give to it.
    pub namespace: Option<String>,
    /// The parts that were not rendered.
    pub gaps: Vec<Gap>,
    pub surroundings: Surroundings,
    /// Whether it belongs to the old version, and the new one lacks its files.
    pub is_deleted: bool,
    /// What makes it one of several alternatives in its folder.
    pub duplicate: Option<Duplicate>,
}

/// An object that two files of one folder define differently.
#[derive(Clone)]
pub struct Duplicate {
    pub folder: String,
    pub sentence: Message,
}

impl Unit {
    pub fn has_texts_of(&self, other: &Self) -> bool {
        self.sources.iter().map(|it| &it.text).eq(other.sources.iter().map(|it| &it.text))
    }

    /// Adds another unit of the same cluster.
    #[must_use]
    pub fn join(mut self, other: Self) -> Self {
        other.sources.into_iter().for_each(|it| crate::words::push_new(&mut self.sources, it));
        self.companions.extend(other.companions);
        self.refused.extend(other.refused);
        self.gaps.extend(other.gaps);
        self.is_deleted &= other.is_deleted;
        self.surroundings.objects.extend(other.surroundings.objects);
        self.surroundings.has_unknown_objects |= other.surroundings.has_unknown_objects;
        self.surroundings.has_substitutions |= other.surroundings.has_substitutions;
        self.surroundings.has_unknown_edits |= other.surroundings.has_unknown_edits;
        self
    }

    /// Returns the options of its own test.
    pub fn options(&self, shared: &Options) -> Options {
        let mut options = shared.clone();
        options.namespace = self.namespace.clone().unwrap_or(options.namespace);
        options.surroundings = self.surroundings.clone();
        options
    }
}

/// What was found below the paths of a test.
#[derive(Default)]
pub struct Repository {
    /// The path, if the test has only one.
    pub root: String,
    pub units: Vec<Unit>,
    /// The parts that could not be read, each with the reason.
    pub unread: Vec<Message>,
    /// The charts, kustomizations and files among them.
    pub unread_paths: Vec<String>,
    /// What was passed over, which is only listed.
    pub skipped: Vec<Message>,
    /// The values of `--exclude` that are paths, and so need not name a workload.
    pub excluded_paths: Vec<String>,
    /// The old version, if a change is tested.
    pub old: Option<Box<Self>>,
    /// The number of units that were not read, because both versions have the same files.
    pub unchanged: u32,
    /// What qualifies the comparison as a whole.
    pub caveats: Vec<Message>,
    /// Whether it has further units, which need no test.
    pub is_partial: bool,
}

impl Repository {
    /// Returns a path as it is named from the root.
    pub fn below_root<'a>(&self, path: &'a str) -> &'a str {
        let path = path.trim_start_matches("./");
        match path.strip_prefix(&self.root) {
            Some("") => "",
            rest => rest.and_then(|it| it.strip_prefix('/')).unwrap_or(path),
        }
    }
}
