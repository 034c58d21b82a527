//! Finds what a repository deploys, for `orrery check`.
//!
//! A `walk` finds each `chart`, `kustomization` and file. The `reader` reads each as a `part`, and
//! `units` groups the parts that are deployed together. `versions` adds the old version, which may
//! be a `snapshot` from `git`, and `context` finds the units of a changed file.
//!
//! Invariant: it writes only below a `scratch` folder of its own.

pub mod author_files;
pub mod chart;
mod context;
pub mod files;
mod git;
mod gitignore;
mod kustomization;
mod part;
pub mod platform;
mod reader;
pub mod scratch;
pub mod settings;
mod snapshot;
mod units;
mod values;
mod versions;
pub mod walk;

use std::path::{Path, PathBuf};

use settings::Settings;

pub use values::{Entry, Values};
pub use versions::read;

/// What to read, as the command line and the settings name it.
pub struct Request {
    pub paths: Vec<PathBuf>,
    /// The namespace of the objects that name none.
    pub namespace: String,
    /// The paths of the old version.
    pub from: Vec<PathBuf>,
    /// The commit of the old version.
    pub since: Option<String>,
    /// Whether each named file is read with the unit that deploys it.
    pub in_context: bool,
    pub has_helm_flags: bool,
    /// The files of `-f`.
    pub values_files: Vec<PathBuf>,
    /// The files of `--set-file`.
    pub set_files: Vec<PathBuf>,
    /// The files of `--profile`.
    pub profiles: Vec<PathBuf>,
    pub settings: Settings,
    /// Returns the values in an old version's file of settings; `None` if that is invalid.
    pub read_values: fn(&Path) -> Option<Values>,
    /// Why the command line is wrong if the manifests have Nodes.
    pub error_with_nodes: Option<&'static str>,
}
