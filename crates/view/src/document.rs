//! The session as a document: what is kept of it, what is opened, and what may be wrong with that.
//!
//! A document is a script (`scenario`), or the hash of an address with a script in it. The page
//! never reads one itself: it hands texts over and gets plain values back. Invariant: whatever a
//! person had stays until what is opened has been read to its end.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::manuscript::{Caret, FileView};
use super::subject::Subject;
use crate::interned::Label;

/// What the page adds to what the engine knows.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Desk {
    /// The files in the editor, in order.
    pub drafts: Vec<FileView>,
    /// The half-typed line of the terminal.
    pub typing: String,
    /// What is selected.
    pub selected: Option<Subject>,
}

/// Where whoever opens it will stand.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Stand {
    /// At the moment that is shown.
    #[default]
    Here,
    /// There as well, for the person who keeps it: with their own cluster, if that was put aside
    /// for others on the Raft bench.
    Back,
    /// Before the first thing that was done.
    Start,
}

/// A session as a document.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Kept {
    /// As text, to be saved as a file or read.
    pub script: String,
    /// As the hash of an address, without `#`.
    pub hash: String,
    /// How many commands are in it.
    pub commands: usize,
    /// How many files.
    pub files: usize,
    /// Whether there are Secrets in it, which whoever gets it can read.
    pub secrets: bool,
}

/// Another cluster to begin with.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Make {
    /// How many masters: 1, 3 or 5.
    pub masters: u8,
    /// How many workers: up to [`Make::WORKERS_MAX`].
    pub workers: u16,
    /// The processors of each, such as `2`.
    pub cpu: SmolStr,
    /// The memory of each, such as `4Gi`.
    pub memory: SmolStr,
    /// Over how many zones they are spread.
    pub zones: u8,
    /// Whether the network of its pods is installed.
    pub has_network: bool,
    /// Where its luck comes from; none for where it comes from now.
    pub seed: Option<u64>,
    /// What its machines are.
    pub machines: Machines,
    /// What runs the containers of its workers: one of [`Make::RUNTIMES`].
    #[serde(deserialize_with = "crate::interned::label")]
    pub runtime: Label,
}

/// What the machines of a new cluster are.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Machines {
    /// The person's own, as kubeadm leaves them.
    Kubeadm,
    /// Rented in a cloud, with metrics-server, a storage driver and a class.
    Cloud,
    /// Machines that wait for `kubeadm init`.
    Empty,
    /// Machines whose control plane is services of systemd.
    ByHand,
}

impl Make {
    /// The container runtimes.
    pub const RUNTIMES: [&str; 3] = ["containerd", "cri-o", "docker"];
    /// As many workers as a page can show.
    pub const WORKERS_MAX: u16 = 500;
    /// As many zones as letters.
    pub const ZONES_MAX: u8 = 26;
}

impl Default for Make {
    fn default() -> Self {
        let (cpu, memory) = (SmolStr::new_static("2"), SmolStr::new_static("4Gi"));
        Self {
            masters: 3,
            workers: 3,
            cpu,
            memory,
            zones: 1,
            has_network: true,
            seed: None,
            machines: Machines::Kubeadm,
            runtime: Self::RUNTIMES[0],
        }
    }
}

/// What came of opening a document.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Opened {
    /// Whether the cluster is now that of the document. If not it is what it was, and so should be
    /// what the person wrote.
    pub is_there: bool,
    /// Its texts, for the editor: all of them, or those that could be read.
    pub files: Vec<FileView>,
    /// The half-typed line, for the terminal.
    pub typing: String,
    /// What went wrong.
    pub trouble: Option<Trouble>,
}

/// What can go wrong when a document is opened.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Trouble {
    /// The script has mistakes; the first of them, in order.
    Mistakes(Vec<Mistake>),
    /// The end of the link is missing: only so many lines could be read.
    Cut(usize),
    /// The link is damaged, or no link at all.
    Damaged,
    /// The link was written in this form, by a newer version.
    Newer(SmolStr),
    /// There is no example of this name.
    NoExample(SmolStr),
    /// More is in it than can be opened.
    TooLong,
    /// It is open, but this version comes to another record than the version that wrote it.
    OtherRecord(SmolStr),
    /// There is no such cluster: what was asked for, and what there is.
    NoSuchCluster(SmolStr),
    /// It took long, and the person stopped it.
    Stopped,
}

/// A mistake in a script.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Mistake {
    /// The file beside the script in which it is; empty for the script itself.
    pub file: SmolStr,
    /// Where.
    pub at: Caret,
    /// What is wrong, and what would be right.
    pub message: SmolStr,
}

impl From<Trouble> for Opened {
    fn from(trouble: Trouble) -> Self {
        Self { trouble: Some(trouble), ..Self::default() }
    }
}
