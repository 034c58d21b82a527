//! Scenario scripts: user actions and their expected results, used for lessons, tests, saved
//! sessions and links.
//!
//! Models the transcripts recorded from real kubectl, and adds what a recording cannot express:
//! faults, stepping and multiple masters. Each line holds one directive:
//!
//! ```text
//! # what it shows
//! cluster teaching             cluster setup: also masters, master, nodes, node, …
//! addon metrics-server         installs an add-on from its manifest in the library
//! cloud stop node-2            runs the `cloud` command; `cloud have NODES` starts in a cloud
//! file web.yaml <<EOF          writes a file, up to the line EOF
//! kind: Pod
//! EOF
//! $ kubectl apply -f web.yaml  runs a command and waits for it to finish
//! | pod/web created            expected output; ~ marks a line that varied between recordings
//! on master-1                  runs each following command there, as with ssh
//! wait 20s                     advances time; step 3 writes and back message move by steps
//! power off node-2             injects a fault; see `directive` for the others
//! expect no error              checks that the last output contains a text, or does not
//! ```
//!
//! A script can include lesson text for its reader: see [`LessonStep`].
//!
//! An interactive session is also saved as a script ([`write`]). Each action then has a moment: the
//! time since power-on and the event count, which hand-written scripts may omit. Such actions do
//! not wait for a running command:
//!
//! ```text
//! # Orrery 0.3.0                             the version that wrote the script
//! at 21.3s#10432 $ kubectl get pods          performs an action at this moment
//! at 65.2s#20111                             without an action: the branch ran until then
//! branch 0 30s#9000                          starts a branch that forks from branch 0
//! here 1 45s#15000 record=4722d65bb81bebd3   the current position, and the record hash there
//! select pod/default/web-0                   the selection
//! draft web.yaml                             an open file; with <<EOF, its unsaved text
//! typing kubectl get po                      a half-typed command line
//! stash <<EOF                                the script of a session that was set aside
//! ```
//!
//! If the first action is `at 0s`, the script starts at power-on. Otherwise the cluster first runs
//! for 20 s, until every component is ready.
//!
//! `undone=2` after a moment excludes the last two commands issued by then, because rewinding to a
//! moment stops before the commands issued at it. `optional` after a fault means that it may have
//! had no effect. Special characters in names and half-typed lines are percent-encoded, such as
//! `%20`. So are those in heredocs that start with `<<EOF %`, where a trailing `%` continues the
//! line. [`link`] encodes a script as a link.
//!
//! A [`Script`] is parsed once, with every error reported by line and column; a [`ScriptRunner`]
//! runs it in its own session. Invariant: a script's result depends only on its text, and whether
//! an output matches depends only on the expected and actual text.
//!
//! - `document` and `link` store sessions. `library` names large manifests by their hash.
//! - `task` runs a task's checks on a scratch copy of the session (`Evaluation`), and
//!   `check_lesson` plays every attempt against the same evaluation. `task::outcomes` compares the
//!   cluster before and after a solution, for the goals of a draft and for the attempts that the
//!   check makes up. `task::behavior` tries a draft's goals about permissions and requests.
//! - A `Question`'s answer is read from the cluster, and a `LessonStep` refers to a moment on any
//!   branch.
//! - `migration` converts a session of another version: it issues each command again by time, and
//!   replaces stale generated names. It relies on the `Context` that a session records with each
//!   command: whether the terminal was busy, and which object each name meant.
//! - `addons` has the manifests that scripts install by name. They affect the records, so they are
//!   compiled into the engine.
//! - `user_file` separates a file's image profiles from its manifests, keeping line numbers.
//! - `network` compares proxy rules and DNS responses with recordings.

mod addons;
mod cloud;
mod context;
mod control;
mod directive;
mod document;
mod external;
mod goal;
mod lesson;
mod lesson_check;
mod library;
pub mod link;
mod manifests;
mod migration;
pub mod network;
mod normalise;
mod parse;
mod question;
mod released;
mod run;
mod setup;
mod task;
mod tokens;
mod transcript;
mod translation;
pub mod user_file;

use std::time::Duration;

use orrery_cluster::{BranchId, Command, Config, Context, Moment, StepSize};

pub use addons::{addon_manifest, addon_names};
pub use control::Control;
pub use goal::{Goal, ObjectFields, ShownFields, simulation_annotations};
pub use lesson::{LessonStep, LessonText, add_translation, with_translations};
pub use lesson_check::{
    LessonReport, check_lesson, failure as step_failure, strict_errors, unchecked_values,
};
pub use orrery_bundle::from_markdown;
pub use parse::lesson_directives::text_warnings;
pub use question::Question;
pub use task::{Attempt, Check, CheckResult, Condition, Evaluation, Reading, Task, task_draft};
#[doc(hidden)]
pub use task::{FinalResult, Monitor};
#[doc(hidden)]
pub use translation::FOUND;
pub use translation::{ANSWER, ExerciseText};
#[doc(hidden)]
pub use {
    goal::WantedObject,
    task::{ChangedField, Mistake, Sign, changed_fields},
};

pub use document::{
    OpenPosition, Workspace, applied, lesson_draft, write, write_header, write_lesson, write_log,
    write_page_state, write_pending, write_position,
};
pub use manifests::{Manifests, Verdict as ManifestVerdict};
pub use normalise::{common_lines, first_difference, normalise};
pub use orrery_bundle::escape::{escape_token, unescape};
pub use orrery_encoding::decode;
pub use orrery_images::profile::diagnose as diagnose_profile;
pub use parse::Reader;
pub use run::{ScriptRunner, run};
pub use setup::{PRESETS, written as cluster};
pub use transcript::{Played, Transcript, Verdict};

/// The engine's version. It changes whenever the same script would give another record.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// A parsed script.
#[derive(Clone, Debug)]
pub struct Script {
    /// The first line, if it is a comment.
    pub title: String,
    /// The title in English and Korean, taken from the lesson text if there is one.
    pub titles: [String; 2],
    /// The cluster to run on.
    pub config: Config,
    pub steps: Vec<Step>,
    /// The lesson steps.
    pub beats: Vec<LessonStep>,
    /// The author's workspace state.
    pub desk: Workspace,
    /// The recorded contexts of `at` steps, by line number in ascending order.
    pub contexts: Vec<(usize, Context)>,
}

/// One directive or comment of a script.
#[derive(Clone, PartialEq, Debug)]
pub struct Step {
    /// The 1-based line number; 0 for steps generated by the cluster setup.
    pub line: usize,
    /// The source text, without the expected output.
    pub source: String,
    pub action: Action,
}

/// The action of a step.
#[derive(Clone, PartialEq, Debug)]
pub enum Action {
    /// No action: a comment, lesson text or cluster setup.
    Tell,
    /// Runs a command in the terminal and waits for it to finish.
    Run {
        /// The command line.
        line: String,
        /// The expected output; `None` if it is not checked.
        expected: Option<String>,
        /// The expected lines that do not vary between runs.
        lines: String,
    },
    /// Performs any other user action.
    Do(Command),
    /// Performs an action at a moment of the last branch, without waiting for a running command.
    /// Without an action, marks how far that branch ran.
    At {
        /// The moment; its event count is `u64::MAX` if omitted.
        moment: Moment,
        command: Option<Command>,
    },
    /// Starts a new branch.
    Branch {
        /// The branch that it forks from.
        parent: BranchId,
        /// The moment of the fork.
        moment: Moment,
        /// Number of the parent's commands up to that moment that the new branch excludes.
        undone: usize,
    },
    /// Seeks to the author's position.
    Stand {
        branch: BranchId,
        moment: Moment,
        /// Number of the branch's commands up to that moment that count as not yet issued.
        undone: usize,
        /// The expected record hash at that position.
        record: Option<u64>,
    },
    /// Advances simulated time.
    Wait(Duration),
    /// Steps forward or backward.
    Go {
        /// Whether to step backward.
        back: bool,
        /// Number of steps.
        count: u32,
        grain: StepSize,
    },
    /// Starts a lesson step with these goals, none of which may be met yet.
    Beat(Vec<Goal>),
    /// Rewinds to the end of this lesson step (1-based). Later actions start a new branch.
    Return(usize),
    /// Advances time until the goal is met.
    Await(Goal),
    /// Advances time until the command of this task's one check succeeds.
    AwaitCheck(Task),
    /// Ends a lesson step: waits until its task is solved, or reads the answer to its question.
    Conclude,
    /// Checks whether the last output contains a text.
    Expect {
        text: String,
        /// Whether the text must be present rather than absent.
        present: bool,
    },
    /// Reads what the last command of the selected shell has printed so far.
    #[doc(hidden)]
    Output { expected: Option<String> },
}

/// A parse error in a script.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScriptError {
    /// The companion file that contains the error; empty for the script itself.
    pub file: String,
    /// The 1-based line number.
    pub line: usize,
    /// The 1-based column, in characters.
    pub column: usize,
    /// A description of the error and of what was expected.
    pub message: String,
}

impl std::fmt::Display for ScriptError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if !self.file.is_empty() {
            write!(f, "{}:", self.file)?;
        }
        write!(f, "{}:{}: {}", self.line, self.column, self.message)
    }
}

impl std::error::Error for ScriptError {}

impl Action {
    /// Returns whether the action needs no running cluster: lesson text, setup, or a file.
    pub(crate) const fn is_preparation(&self) -> bool {
        matches!(
            self,
            Self::Tell
                | Self::Beat(_)
                | Self::Do(
                    Command::Write { .. } | Command::Download { .. } | Command::Profile { .. }
                )
        )
    }
}

impl Script {
    /// Parses a script. If there are errors, the valid part is still returned.
    pub fn parse(text: &str) -> (Self, Vec<ScriptError>) {
        parse::parse(text)
    }

    /// Returns the version that saved this session, unless it is this version or none is named.
    pub fn other_version(&self) -> Option<&str> {
        let is_version = |text: &&str| text.starts_with(|c: char| c.is_ascii_digit());
        self.title.strip_prefix("Orrery ").filter(is_version).filter(|it| *it != VERSION)
    }

    /// Returns the approximate simulated duration.
    pub fn length(&self) -> Duration {
        let start = self.config.start;
        let warm_up = if self.is_timed() { Duration::ZERO } else { run::WARM_UP };
        self.steps.iter().fold(warm_up, |so_far, step| match &step.action {
            Action::Wait(duration) => so_far + *duration,
            Action::At { moment, .. } => so_far.max(moment.time.since(start)),
            Action::Stand { moment, .. } => moment.time.since(start),
            _ => so_far,
        })
    }

    /// Returns whether the script gives every action a moment, counted from power-on.
    pub fn is_timed(&self) -> bool {
        let first =
            self.steps.iter().map(|step| &step.action).find(|action| !action.is_preparation());
        first.is_some_and(|action| {
            matches!(action, Action::At { .. } | Action::Branch { .. } | Action::Stand { .. })
        })
    }
}
