//! The messages of a stress test, which needs no cluster of the page's and runs in any engine.
//!
//! The page's `pool` starts the same test in several engines, and gives out its runs by `schedule`.

mod pool;
mod schedule;

use serde::{Deserialize, Serialize};

use orrery_i18n::Bilingual;
use orrery_report::{Options, Progress, Report, RunId, Source};

pub use pool::{Pool, worker_count};

/// The files of a test.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Input {
    pub files: Vec<Source>,
    /// The version before them, in a test of a change.
    pub old: Option<Vec<Source>>,
    /// Other files, which give only their image profiles.
    pub profiles: Vec<Source>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Request {
    /// Replaces the engine's test.
    Start(Input, Box<Options>),
    /// Passes on outcomes, plays a run if one is given, and advances as far as the outcomes allow.
    Work(Vec<Outcome>, Option<Task>),
    /// Asks for the results so far.
    Results,
    /// Asks for the script of a run.
    Script(RunId),
    /// Asks for the file that has a finding's workload, with an annotation that accepts it.
    Accept { files: Vec<Source>, finding: String, reason: String },
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Response {
    /// The reason why the test cannot run, in English and in Korean.
    Refused(Bilingual),
    /// The response to `Start` and `Work`, with the outcome of the task. The pool keeps it.
    Worked(Status, Option<Outcome>),
    Results(Progress, Box<Results>),
    Script(Option<String>),
    /// The files that have changed.
    Edited(Vec<Source>),
}

/// The encoded outcome of a run, which only engines read.
pub type Outcome = Vec<u8>;

/// A run to play.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Task {
    pub trial: usize,
    pub run: usize,
}

/// The runs of one version of a workload, by disruption and then by seed.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Trial {
    /// Counts from 1, in the order in which the test plays its trials.
    pub number: usize,
    pub seeds: usize,
    pub runs: usize,
    /// Whether each run of a seed continues the one before.
    pub is_chained: bool,
}

/// How far an engine has come.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Status {
    pub progress: Progress,
    /// A number that grows whenever the results change.
    pub milestones: usize,
    /// The trial whose outcomes it waits for.
    pub trial: Option<Trial>,
}

/// The results so far, in English and in Korean.
#[derive(Debug, Serialize, Deserialize)]
pub struct Results {
    pub reports: Bilingual<Report>,
    /// The reports as plain text.
    pub texts: Bilingual,
}
