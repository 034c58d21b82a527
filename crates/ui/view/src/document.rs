//! Saving and opening sessions.
//!
//! A document is a script (`scenario`), or a URL fragment that encodes one. The page never parses
//! one itself: it passes text to the engine and gets plain values back.
//!
//! Invariant: the user's current session is kept until the new document has been read completely.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::editor::{Caret, FileView};
use super::subject::Subject;
use crate::interned::Label;

/// The start of a fragment that names a session in the store.
pub const STORED_PREFIX: &str = "saved.";
/// The start of a fragment with which versions up to 0.9.2 named a document in the tab's storage.
pub const TAB_PREFIX: &str = "tab.";

/// The page state that is saved along with the engine's.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Workspace {
    /// The files open in the editor, in order.
    pub drafts: Vec<FileView>,
    /// The unfinished line in the terminal.
    pub terminal_input: String,
    pub selected: Option<Subject>,
    /// The name under which a lesson is handed in; empty for any other document.
    #[doc(hidden)]
    pub learner: String,
}

/// The point in the history at which a saved document opens.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum OpenAt {
    /// The moment currently shown.
    #[default]
    Current,
    /// Like `Current`, but for autosave: also includes the user's own cluster while the Raft
    /// sandbox has set it aside.
    Resume,
    /// Before the first command.
    Start,
}

/// A saved session.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct SavedSession {
    /// The script, for saving as a file.
    pub script: String,
    /// The URL fragment, without `#`.
    pub hash: String,
    /// The number of commands.
    pub commands: usize,
    /// The number of files.
    pub files: usize,
    /// Whether the document contains Secrets, which any recipient can read.
    pub has_secrets: bool,
}

/// The settings of the "New cluster" dialog.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct NewCluster {
    /// The number of masters: 1, 3 or 5.
    pub masters: u8,
    /// The number of workers, up to [`NewCluster::WORKERS_MAX`].
    pub workers: u16,
    /// CPUs per worker, such as `2`.
    pub cpu: SmolStr,
    /// Memory per worker, such as `4Gi`.
    pub memory: SmolStr,
    /// The number of zones that the workers are spread over.
    pub zones: u8,
    /// Whether a pod network (CNI) is installed.
    pub has_network: bool,
    /// The random seed; `None` keeps the current one.
    pub seed: Option<u64>,
    pub machines: Provisioning,
    /// The workers' container runtime: one of [`NewCluster::RUNTIMES`].
    #[serde(deserialize_with = "crate::interned::label")]
    pub runtime: Label,
}

/// The way a new cluster's machines are provisioned.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Provisioning {
    /// The user's own machines, set up by kubeadm.
    Kubeadm,
    /// Cloud instances, with metrics-server, a CSI driver and a StorageClass.
    Cloud,
    /// Machines on which `kubeadm init` has yet to run.
    Empty,
    /// Machines whose control plane runs as systemd services.
    Manual,
}

/// The clusters that courses and labs are written for: the name in a script, and the one shown.
pub const PRESETS: [(&str, &str); 4] = [
    ("killercoda-1", "Killercoda ×1"),
    ("killercoda-2", "Killercoda ×2"),
    ("docker-desktop", "Docker Desktop"),
    ("m-k8s", "m-k8s"),
];

/// Returns the script of the preset that a link's fragment `cluster=NAME` names.
pub fn preset_script(fragment: &str) -> Option<String> {
    let name = fragment.trim_start_matches('#').strip_prefix("cluster=")?;
    PRESETS.iter().any(|it| it.0 == name).then(|| format!("cluster {name}\n"))
}

impl NewCluster {
    pub const RUNTIMES: [&str; 3] = ["containerd", "cri-o", "docker"];
    /// Maximum number of workers: the documented limit of Kubernetes.
    pub const WORKERS_MAX: u16 = 5000;
    /// Maximum number of workers with full kubelets. More get stand-ins.
    pub const KUBELETS_MAX: u16 = 500;
    /// The engine's memory for a worker and 30 pods, in kB.
    pub const WORKER_KILOBYTES: u32 = 250;
    /// Maximum number of zones: one per letter.
    pub const ZONES_MAX: u8 = 26;
}

impl Default for NewCluster {
    fn default() -> Self {
        let cpu = SmolStr::new_static("2");
        let memory = SmolStr::new_static("4Gi");
        Self {
            masters: 3,
            workers: 3,
            cpu,
            memory,
            zones: 1,
            has_network: true,
            seed: None,
            machines: Provisioning::Kubeadm,
            runtime: Self::RUNTIMES[0],
        }
    }
}

/// The result of opening a document.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct OpenResult {
    /// Whether the document's cluster replaced the current one. If not, the page should keep the
    /// user's files too.
    pub is_loaded: bool,
    /// The document's files for the editor: all of them, or those that could be read.
    pub files: Vec<FileView>,
    /// The unfinished line for the terminal.
    pub terminal_input: String,
    pub error: Option<OpenError>,
}

/// An error or warning from opening a document.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum OpenError {
    /// The script has errors; holds the first few, in order.
    Script(Vec<ScriptDiagnostic>),
    /// The link is truncated; holds the number of lines that could be read.
    Truncated(usize),
    /// The link is corrupt, or not a link at all.
    Damaged,
    /// The link uses this format, from a newer version.
    NewerFormat(SmolStr),
    /// No example has this name.
    UnknownExample(SmolStr),
    /// The document exceeds the size limit.
    TooLong,
    /// The document opened, but its replay differs from that of this version, which saved it.
    ReplayDiffers(SmolStr),
    /// The same, and that version did not record which fault its random drill injected.
    DrillMayDiffer(SmolStr),
    /// The requested cluster is invalid; holds the reason.
    InvalidCluster(SmolStr),
    /// The user interrupted a slow open.
    Interrupted,
}

/// An error in a script.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ScriptDiagnostic {
    /// The script's companion file that has the error; empty for the script itself.
    pub file: SmolStr,
    pub at: Caret,
    /// The problem, and what was expected.
    pub message: SmolStr,
}

impl From<OpenError> for OpenResult {
    fn from(error: OpenError) -> Self {
        Self { error: Some(error), ..Self::default() }
    }
}

/// A summary of an import from a real cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Imported {
    /// The number of nodes in the new cluster, if the input had any.
    pub nodes: usize,
    /// The number of objects applied.
    pub objects: usize,
    /// The number of objects skipped because their controllers recreate them.
    pub owned: usize,
    /// The number of objects skipped because every cluster has them.
    pub other: usize,
    /// The number of custom resources skipped for lack of their CRDs.
    pub unknown: usize,
    /// Whether the workers have stand-in kubelets.
    pub has_stand_ins: bool,
}
