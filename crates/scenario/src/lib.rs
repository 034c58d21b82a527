//! Scripts of what a person does and what comes of it: lessons, tests, whole sessions and links.
//!
//! Models the transcripts that were recorded of real kubectl, and adds what a recording cannot do:
//! faults, steps, several masters. One thing stands in a line:
//!
//! ```text
//! # what it shows
//! cluster teaching             what the cluster is made of: also masters, master, nodes, node, …
//! addon metrics-server         installs a program by its manifest, from the library
//! cloud stop node-2            a line of the command `cloud`; `cloud have NODES` begins in one
//! file web.yaml <<EOF          a file, up to the line EOF
//! kind: Pod
//! EOF
//! $ kubectl apply -f web.yaml  types a line and waits until it has run
//! | pod/web created            what it should print; with ~ instead, that differed once
//! on master-1                  the lines that follow are typed there, each as with ssh
//! wait 20s                     lets time pass; step 3 writes and back message move by steps
//! power off node-2             a fault; others are in `directive`
//! expect no error              something that the last output has in it, or has not
//! ```
//!
//! A script may tell whoever reads it what they see: [`Beat`] says how.
//!
//! A session that somebody played is kept as a script as well ([`write`]). It says when each thing
//! was done, as the time since the machines were switched on and the number of events by then,
//! which may be left out by hand. Nobody waits then for what is running:
//!
//! ```text
//! # Orrery 0.1.0                             the version that wrote it
//! at 21.3s#10432 $ kubectl get pods          does something at this moment
//! at 65.2s#20111                             alone: this branch was played until then
//! branch 0 30s#9000                          what follows is done on a branch that leaves branch 0
//! here 1 45s#15000 record=4722d65bb81bebd3   where one stood, and the hash of the record there
//! select pod/default/web-0                   what was selected
//! draft web.yaml                             a file that was open; <<EOF: with a text of its own
//! typing kubectl get po                      a half-typed line
//! aside <<EOF                                the script of a session that was put aside
//! ```
//!
//! `at 0s` as the first thing that is done begins when the machines are switched on. Otherwise a
//! cluster is left alone for 20 s first, until everybody is ready.
//!
//! `undone=2` behind a moment says that the last two of the commands given by then do not count:
//! who goes back to a moment stands before what was done there. `anyway` behind a fault says that
//! it may have had no effect. Odd characters in names and half-typed lines are written as in an
//! address, such as `%20`, and so they are in texts behind `<<EOF %`, where a `%` at the end of a
//! line says that the line goes on. [`link`] says how a script becomes a link.
//!
//! A [`Script`] is read once, with every mistake told by line and column; a [`Runner`] plays it on
//! a session of its own. Invariant: what a script comes to depends on its text alone, and whether
//! an output is as expected on the two texts alone.

mod addons;
mod beat;
mod cloud;
mod directive;
mod document;
mod goal;
pub mod link;
mod manifests;
pub mod network;
mod normalise;
mod outside;
mod parse;
mod run;
mod setup;
mod transcript;
mod words;

use std::time::Duration;

use orrery_cluster::{BranchId, Command, Config, Grain, Moment};

pub use beat::{Beat, Words, with_words};
pub use goal::Goal;

pub use document::{Desk, Place, applied, told, write};
pub use manifests::{Manifests, Verdict as ManifestVerdict};
pub use normalise::{common_lines, first_difference, normalise};
pub use orrery_bundle::escape::{plain, word};
pub use parse::Reader;
pub use run::{Runner, run};
pub use setup::written as cluster;
pub use transcript::{Played, Transcript, Verdict};

/// A script, ready to be played.
#[derive(Clone, Debug)]
pub struct Script {
    /// What it shows: its first line, when that is a comment.
    pub title: String,
    /// The same in English and in Korean, where it tells of it in both.
    pub titles: [String; 2],
    /// The cluster it is played on.
    pub config: Config,
    /// What is done, in order.
    pub steps: Vec<Step>,
    /// What it tells whoever reads it.
    pub beats: Vec<Beat>,
    /// What lay on the desk of whoever wrote it.
    pub desk: Desk,
}

/// One thing that is done, or said.
#[derive(Clone, PartialEq, Debug)]
pub struct Step {
    /// Where it stands, counted from 1; 0 for what belongs to its cluster.
    pub line: usize,
    /// As it is written, without the output that is expected of it.
    pub source: String,
    /// What is done.
    pub action: Action,
}

/// What a step does.
#[derive(Clone, PartialEq, Debug)]
pub enum Action {
    /// Nothing: words for the reader, or what the cluster is made of.
    Tell,
    /// Types a line into the terminal and waits until it has run.
    Run {
        /// The line.
        line: String,
        /// What it should print; `None` where nothing is said of it.
        expected: Option<String>,
        /// The lines of that which do not differ from time to time.
        lines: String,
    },
    /// Does something else a person can do.
    Do(Command),
    /// Does something at this moment of the last branch, whatever is still running; alone, it says
    /// how far that branch goes.
    At {
        /// When. Where the number of events was left out, it is the largest there is.
        moment: Moment,
        /// What.
        command: Option<Command>,
    },
    /// From here on: another branch.
    Branch {
        /// The one it leaves.
        parent: BranchId,
        /// When.
        moment: Moment,
        /// How many of the commands given there by then are not given on it.
        undone: usize,
    },
    /// Goes to where whoever wrote it stood.
    Stand {
        /// On which branch.
        branch: BranchId,
        /// When.
        moment: Moment,
        /// How many of the commands given there by then are not given yet.
        undone: usize,
        /// The hash of the record there.
        record: Option<u64>,
    },
    /// Lets time pass.
    Wait(Duration),
    /// Goes on, or back, by steps of a grain.
    Go {
        /// Whether back.
        back: bool,
        /// How many steps.
        count: u32,
        /// How far one goes.
        grain: Grain,
    },
    /// A beat begins, which comes to this: nothing of it may be so already.
    Beat(Vec<Goal>),
    /// Goes back to where this beat ended, counted from 1. What is done then starts a branch.
    Return(usize),
    /// Lets time pass until this has come about.
    Await(Goal),
    /// Asks whether the last output has a text in it.
    Expect {
        /// The text.
        text: String,
        /// Whether it should be there.
        present: bool,
    },
}

/// A mistake in a script.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Problem {
    /// The file beside the script in which it is; empty for the script itself.
    pub file: String,
    /// Where, counted from 1.
    pub line: usize,
    /// Where in the line, in characters, counted from 1.
    pub column: usize,
    /// What is wrong, and what would be right.
    pub message: String,
}

impl std::fmt::Display for Problem {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if !self.file.is_empty() {
            write!(f, "{}:", self.file)?;
        }
        write!(f, "{}:{}: {}", self.line, self.column, self.message)
    }
}

impl std::error::Error for Problem {}

impl Action {
    /// Whether it does nothing to the cluster: words, or a file that can be written down before the
    /// machines are.
    pub(crate) const fn prepares(&self) -> bool {
        matches!(self, Self::Tell | Self::Beat(_) | Self::Do(Command::Write { .. }))
    }
}

impl Script {
    /// Reads a script. With problems, what could be read of it is there all the same.
    pub fn parse(text: &str) -> (Self, Vec<Problem>) {
        parse::parse(text)
    }

    /// About how much simulated time it takes.
    pub fn length(&self) -> Duration {
        let start = self.config.start;
        let before = if self.is_timed() { Duration::ZERO } else { run::WARM_UP };
        self.steps.iter().fold(before, |so_far, step| match &step.action {
            Action::Wait(duration) => so_far + *duration,
            Action::At { moment, .. } => so_far.max(moment.time.since(start)),
            Action::Stand { moment, .. } => moment.time.since(start),
            _ => so_far,
        })
    }

    /// Whether it says of everything when it is done, from the moment on at which the machines are
    /// switched on.
    pub fn is_timed(&self) -> bool {
        let first = self.steps.iter().map(|step| &step.action).find(|action| !action.prepares());
        first.is_some_and(|action| {
            matches!(action, Action::At { .. } | Action::Branch { .. } | Action::Stand { .. })
        })
    }
}
