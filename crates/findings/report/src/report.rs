//! The results of a stress test, worded in one language. Names stand between backticks.
//!
//! Invariant: only [`Proposal::edited`] and [`StepFile::text`], which are the user's own files,
//! can hold a Secret's value.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Disruption, Options};

/// The result of one run, from the best to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Mark {
    /// Nothing failed.
    NoFailure,
    /// Requests failed, but only as they would with any manifest.
    Unavoidable,
    /// Some requests failed.
    Dropped,
    /// The update or the drain never ends.
    Stuck,
    /// No pod was working for some time.
    Down,
    /// The workload did not work even before the disruption.
    NeverUp,
}

impl Mark {
    /// Every mark, in the order of the legend.
    pub const ALL: [Self; 6] =
        [Self::NoFailure, Self::Dropped, Self::Down, Self::Stuck, Self::Unavoidable, Self::NeverUp];

    /// Returns its name in JSON.
    pub const fn name(self) -> &'static str {
        ["no-failure", "unavoidable", "dropped", "stuck", "down", "never-up"][self as usize]
    }

    /// Returns its character in a report as text.
    pub const fn symbol(self) -> char {
        ['.', 'u', 'x', 'S', 'D', 'N'][self as usize]
    }

    /// Returns whether the run belongs to a finding.
    pub fn is_failing(self) -> bool {
        self >= Self::Dropped
    }
}

/// The address of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RunId {
    /// The workload's index in [`Report::workloads`].
    pub workload: usize,
    /// The disruption.
    pub disruption: Disruption,
    /// The seed, from 1.
    pub seed: u32,
}

impl RunId {
    /// Creates the address of a run.
    pub const fn new(workload: usize, disruption: Disruption, seed: u32) -> Self {
        Self { workload, disruption, seed }
    }
}

/// One disruption of one workload with one seed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Run {
    /// The result.
    pub mark: Mark,
    /// The number of failed requests, unavoidable ones included.
    pub failed: u64,
    /// The number of those that would fail with any manifest.
    #[serde(default)]
    pub unavoidable: u64,
    /// The longest time in which every request failed, or without traffic, no pod was ready.
    pub outage: Duration,
}

impl Run {
    #[doc(hidden)]
    pub const fn new(mark: Mark, failed: u64, outage: Duration) -> Self {
        Self { mark, failed, unavoidable: 0, outage }
    }
}

/// Whether a row has results.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub enum RowState {
    /// Its runs have not all ended.
    #[default]
    Pending,
    /// It has a run for each seed.
    Tested,
    /// The disruption does not apply; the remark says why.
    NotTested,
}

/// The runs of one disruption of one workload.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Row {
    /// The disruption.
    pub disruption: Disruption,
    /// The workload's index in [`Report::workloads`].
    pub workload: usize,
    /// Whether it has results.
    pub state: RowState,
    /// The runs, by seed.
    pub runs: Vec<Run>,
    /// What happened, and in how many runs.
    pub verdict: String,
    /// The main cause, or what else qualifies the verdict.
    pub remark: String,
    /// The indexes of its findings in [`Report::findings`], the main one first.
    pub findings: Vec<usize>,
}

/// How much a finding matters, from the least to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Severity {
    /// The manifest plainly chose it, or no user's request depends on it.
    Info,
    /// Requests are dropped, or a lost node or zone takes the workload down.
    #[default]
    Warning,
    /// The workload does not work, or a planned operation takes it down or never ends.
    Error,
}

impl Severity {
    /// Every severity, the worst first.
    pub const ALL: [Self; 3] = [Self::Error, Self::Warning, Self::Info];

    /// Returns its name in flags and in JSON.
    pub const fn name(self) -> &'static str {
        ["info", "warning", "error"][self as usize]
    }
}

/// The failures of one workload that have one cause.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Finding {
    /// Its name for an acceptance, such as `stops-early:default/web`, which does not depend on
    /// other namespaces.
    #[serde(default)]
    pub name: String,
    /// The name of the cause, such as `stops-early`.
    pub cause: String,
    /// How much it matters.
    #[serde(default)]
    pub severity: Severity,
    /// Whether something does not work, never ends or loses data, or the change causes an outage.
    #[serde(default)]
    pub is_broken: bool,
    /// The field or the object that a fragile workload lacks; it may be empty.
    #[serde(default)]
    pub missing: String,
    /// The units that have it, if several have it from one base or chart.
    #[serde(default)]
    pub environments: Vec<String>,
    /// The disruptions that have such failures.
    pub disruptions: Vec<Disruption>,
    /// The number of runs that have them.
    pub runs: u32,
    /// The worst of those runs, which also names the workload.
    pub worst: RunId,
    /// The file of the field concerned.
    pub file: String,
    /// The line of that field, from 1.
    pub line: u32,
    /// Whether the line is one of Helm's or kustomize's output.
    pub is_rendered: bool,
    /// What the tested change does to that field, in one sentence; it may be empty.
    #[serde(default)]
    pub changed: String,
    /// That line, after those that lead to it.
    #[serde(default)]
    pub excerpt: Option<Excerpt>,
    /// The cause in a few words.
    pub title: String,
    /// How the cause leads to the failures.
    pub explanation: String,
    /// What the cluster reported in the worst run; it may be empty.
    pub evidence: String,
    /// The seed of the worst run, and the times that it assumed.
    pub drawn: String,
    /// Whether the options or an annotation accept it, so that it does not count.
    pub is_accepted: bool,
    /// The user's reason for accepting it; it may be empty.
    #[serde(default)]
    pub reason: String,
    /// Whether the old version has it too, in a milder form.
    #[serde(default)]
    pub is_worse: bool,
    /// A change that helped when it was tested.
    pub proposal: Option<Proposal>,
    /// What to do, or why there is no proposal; empty if there is one.
    pub advice: String,
}

impl Finding {
    /// Returns whether its workload works, and only lacks what would protect it in a disruption.
    pub fn is_fragile(&self) -> bool {
        !self.missing.is_empty()
    }
}

/// New text for whole lines of a file.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Replacement {
    /// The first line, from 1, in the file as it is.
    pub line: u32,
    /// The number of lines to remove. With 0, the text goes before the line.
    pub removed: u32,
    /// The new lines, with their line ends.
    pub text: String,
}

/// Plain manifests with several proposals applied, which have not been run together.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Combined {
    /// The files that change. Like [`Proposal::edited`], they can hold a Secret's value.
    pub files: Vec<super::Source>,
    /// The number of proposals that they have.
    pub applied: u32,
    /// The number of proposals that conflict with those, or are for rendered manifests.
    pub left: u32,
}

/// Lines of a file, the last of which is a finding's.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Excerpt {
    /// The number of the first line, from 1.
    pub first_line: u32,
    /// The lines without their comments. `…` stands for any text that could hold a password.
    pub lines: Vec<String>,
    /// The columns that the last line fills in the file, from 1 and in UTF-16 code units.
    pub columns: std::ops::Range<u32>,
}

/// A line of a proposed change.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DiffLine {
    /// `+`, `-` or a space.
    pub sign: char,
    /// The line, without its line break.
    pub text: String,
}

/// A change to one file, and its results on the same seeds.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Proposal {
    /// The change in one sentence.
    pub summary: String,
    /// The file that it changes.
    pub file: String,
    /// The first line that changes, from 1.
    pub line: u32,
    /// The changed lines.
    pub diff: Vec<DiffLine>,
    /// The whole file with the change.
    pub edited: String,
    /// The change as a unified diff. It is empty for rendered text, or if it may show a password.
    #[serde(default)]
    pub patch: String,
    /// The change as replacements of lines, which are empty for the same reasons.
    #[serde(default)]
    pub replacements: Vec<Replacement>,
    /// Whether it edits a plain manifest and needs no knowledge of the program.
    #[serde(default)]
    pub is_automatic: bool,
    /// The result of the worst run's row without the change.
    #[serde(default)]
    pub before: String,
    /// The result of that row with the change, in the same unit.
    #[serde(default)]
    pub after: String,
    /// The workload's rows with the change.
    pub rows: Vec<Row>,
    /// The number of runs that still have the finding.
    pub runs: u32,
    /// How that number compares with the one before.
    pub effect: String,
    /// How the rows change, other than that of the worst run.
    pub also: String,
    /// What the change costs.
    pub cost: String,
    /// What still fails with it.
    pub remains: String,
    /// The releases that lead from the old version to the new one, if one edit does not do.
    /// [`Self::diff`] and [`Self::edited`] are empty then.
    #[serde(default)]
    pub steps: Vec<ProposalStep>,
}

/// One release of a change that is made in steps. Its rollout ends before the next step.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ProposalStep {
    /// The step in one sentence.
    pub summary: String,
    /// A command to run once the files are written, before they are applied; it may be empty.
    pub command: String,
    /// Each file that differs from the step before or from the new version.
    pub files: Vec<StepFile>,
}

/// A file as one step releases it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StepFile {
    /// Its path.
    pub name: String,
    /// The whole file.
    pub text: String,
    /// Whether the text is Helm's or kustomize's output, which must not replace the file.
    pub is_rendered: bool,
    /// The lines that differ from the step before.
    pub diff: Vec<DiffLine>,
}

/// How far a test has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Progress {
    /// The runs that have ended.
    pub done: u32,
    /// The runs that are planned. Those of proposals are added once the findings are known.
    pub total: u32,
    /// Whether every row has its results, so that only proposals are left.
    pub has_rows: bool,
    /// Whether the test has ended.
    pub is_finished: bool,
}

/// What the test of a change does not count. Findings are named as `CAUSE:WORKLOAD`.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ChangeSummary {
    /// The findings of the new version that are no worse than in the old one.
    pub old: Vec<String>,
    /// The findings that only the old version has.
    pub fixed: Vec<String>,
    /// The number of units whose objects are the same in both versions.
    pub unchanged_units: u32,
    /// The number of workloads in the other units that the change does not touch.
    pub untouched_workloads: u32,
    /// All of that, on one line.
    pub summary: String,
}

/// The results of a test so far.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Report {
    /// The options of the test.
    pub options: Options,
    /// How far it has come.
    pub progress: Progress,
    /// The number of runs and the cluster, in one or two sentences.
    pub setup: String,
    /// The assumptions, on one line.
    pub assumptions: String,
    /// The names of the tested workloads, and of other objects that have a finding.
    pub workloads: Vec<String>,
    /// The rows, by disruption and then by workload.
    pub rows: Vec<Row>,
    /// The findings, accepted ones included, the most severe first.
    pub findings: Vec<Finding>,
    /// The files with all proposals, once the test of a single unit has ended with any.
    #[serde(default)]
    pub combined: Option<Combined>,
    /// `None` unless a change was tested. Then `findings` has only what is new or worse.
    #[serde(default)]
    pub change: Option<ChangeSummary>,
    /// The whole workloads and units that could not be tested, each with the reason.
    #[serde(default)]
    pub not_tested: Vec<String>,
    /// A sentence for each acceptance that matched no finding.
    #[serde(default)]
    pub unused_acceptances: Vec<String>,
    /// What the test added to the input, or changed in its own copy.
    pub added: Vec<String>,
    /// The notes of `not_covered` that rest on a guess, each with its override.
    #[serde(default)]
    pub guesses: Vec<String>,
    /// What the input has that the result does not cover.
    pub not_covered: Vec<String>,
    /// The number of rows of each kind, in one sentence.
    pub summary: String,
}

impl Report {
    /// Returns the number of findings that are not accepted.
    pub fn open_findings(&self) -> usize {
        self.findings.iter().filter(|finding| !finding.is_accepted).count()
    }

    /// Returns whether a finding that is not accepted has at least this severity.
    pub fn fails_on(&self, severity: Severity) -> bool {
        self.findings.iter().any(|it| !it.is_accepted && it.severity >= severity)
    }

    /// Returns whether a finding that is not accepted is a broken one.
    pub fn is_broken(&self) -> bool {
        self.findings.iter().any(|it| !it.is_accepted && it.is_broken)
    }

    /// Returns the row of a run.
    pub fn row_of(&self, run: RunId) -> Option<&Row> {
        self.rows
            .iter()
            .find(|row| (row.workload, row.disruption) == (run.workload, run.disruption))
    }
}
