//! The units of a repository, each of which is tested by itself.

use orrery_i18n::Message;
use orrery_view::stress::Source;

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
    /// The manifests that belong to no unit, and that the other version does not have as they are.
    pub changed_unrelated: Vec<String>,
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
