//! The messages of a stress test, which needs no cluster of the page's and runs in any engine.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use orrery_view::stress::{Options, Progress, Report, RunId, Source};

/// The files of a test.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Input {
    pub files: Vec<Source>,
    /// The version before them, if the change is tested.
    pub old: Option<Vec<Source>>,
    /// Files that give only their image profiles, to both versions.
    pub profiles: Vec<Source>,
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Replaces the engine's test.
    Start(Input, Box<Options>),
    /// Asks for the file that has a finding's workload, with an annotation that accepts it.
    Accept { files: Vec<Source>, finding: String, reason: String },
    /// Plays runs for this long, and at least one.
    Advance(Duration),
    /// Asks for the script of a run.
    Script(RunId),
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Response {
    /// The reason why the test cannot run, in English and in Korean.
    Refused([String; 2]),
    /// The progress, with the results if they may have changed.
    Progress(Progress, Option<Box<Results>>),
    Script(Option<String>),
    /// The files that have changed.
    Edited(Vec<Source>),
}

/// The results so far, in English and in Korean.
#[derive(Debug, Serialize, Deserialize)]
pub struct Results {
    pub reports: [Report; 2],
    /// The reports as plain text.
    pub texts: [String; 2],
}
