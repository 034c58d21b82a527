//! Finds what a repository deploys, for `orrery check`.
//!
//! A `walk` finds each `chart`, `kustomization` and file. The `reader` reads each as a `part`, and
//! `units` groups the parts that are deployed together. `versions` adds the old version, which may
//! be a `snapshot` from `git`, and `context` finds the units of a changed file.
//!
//! The settings and `gitops` objects say how a `declared` unit is rendered, which may take a
//! `renderer` of the user's. `surroundings` tells each unit what the others deploy. `survey` lists
//! the units for `orrery init`, and `author_files` what `orrery tutorial check` may read.
//!
//! `dependents` joins the units between which a change alters a dependency. `pipeline` finds the
//! values that a team's CI passes.
//!
//! Invariant: it writes only below a `scratch` folder of its own.

pub mod author_files;
pub mod chart;
mod context;
mod declared;
mod dependents;
mod failure;
pub mod files;
mod git;
mod gitignore;
mod gitops;
mod kustomization;
mod part;
mod pipeline;
pub mod platform;
mod random_words;
mod reader;
mod renderer;
pub mod scratch;
pub mod settings;
mod snapshot;
mod surroundings;
mod survey;
mod units;
mod values;
mod versions;
pub mod walk;

use std::path::{Path, PathBuf};

use settings::Settings;

pub use declared::Declared;
pub use git::default_branch;
pub use renderer::Renderer;
pub use survey::{Survey, survey};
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
    /// Reads an old version's file of settings; `None` if that is invalid.
    pub read_settings: fn(&Path) -> Option<Settings>,
    /// Whether the commands of the settings may run.
    pub allows_commands: bool,
    /// Why the command line is wrong if the manifests have Nodes.
    pub error_with_nodes: Option<&'static str>,
}
