//! The stress test: runs manifests through rollouts, drains and outages under traffic.
//!
//! ```
//! use orrery::stress::{Disruption, Lang, Options, Source, StressTest};
//!
//! let manifest = "
//! apiVersion: apps/v1
//! kind: Deployment
//! metadata: {name: web}
//! spec:
//!   selector: {matchLabels: {app: web}}
//!   template:
//!     metadata: {labels: {app: web}}
//!     spec: {containers: [{name: web, image: nginx}]}
//! ---
//! apiVersion: v1
//! kind: Service
//! metadata: {name: web}
//! spec: {selector: {app: web}, ports: [{port: 80}]}
//! ";
//! let mut options = Options::default();
//! (options.disruptions, options.seeds) = (vec![Disruption::NodeLoss], 2);
//! let mut test = StressTest::new(vec![Source::new("web.yaml", manifest)], options)?;
//! test.finish();
//!
//! let report = test.report(Lang::En);
//! assert_eq!(report.findings[0].cause, "single-replica");
//! let proposal = report.findings[0].proposal.as_ref().expect("nginx allows a second replica");
//! assert!(proposal.edited.contains("replicas: 2"));
//! # Ok::<(), orrery::stress::Error>(())
//! ```

use std::fmt;

pub use orrery_output::{Watch, json};
pub use orrery_report::{
    Acceptance, ChangeSummary, Combined, DiffLine, Disruption, Excerpt, Finding, Mark, Options,
    Progress, Proposal, ProposalStep, Range, Replacement, Report, Row, RowState, Run, RunId,
    Severity, Sigterm, Source, StepFile,
};
pub use orrery_stress::{Executor, with_acceptance};

// Each item below forwards to an internal one, and converts this `Lang`.
pub use crate::compat::lang::Lang;

/// A stress test in progress. Its results do not depend on how its runs are scheduled.
pub struct StressTest(orrery_stress::StressTest);

impl StressTest {
    /// Reads the manifests and offers them to an API server. No run is simulated yet.
    ///
    /// # Errors
    ///
    /// Fails if an option is invalid, or the input is empty, refused or beyond a limit.
    pub fn new(sources: Vec<Source>, options: Options) -> Result<Self, Error> {
        orrery_stress::StressTest::new(sources, options).map(Self).map_err(Error)
    }

    /// Reads two versions of the manifests, to test the change from the old one to the new one on
    /// each workload that it touches. Both versions also meet the disruptions of the options, and
    /// only a new or worse finding is reported. No run is simulated yet.
    ///
    /// # Errors
    ///
    /// Fails if an option is invalid, or a version is unreadable or beyond a limit.
    pub fn of_change(old: Vec<Source>, new: Vec<Source>, options: Options) -> Result<Self, Error> {
        orrery_stress::StressTest::of_change(old, new, options).map(Self).map_err(Error)
    }

    /// Simulates every run that is left, on this thread.
    pub fn finish(&mut self) {
        self.0.finish();
    }

    /// Does the next piece of work, which has at most `runs_max` runs.
    pub fn advance(&mut self, runs_max: usize, execute: Executor<'_>) -> Progress {
        self.0.advance(runs_max, execute)
    }

    /// Returns how far the test has come.
    pub fn progress(&self) -> Progress {
        self.0.progress()
    }

    /// Returns a number that grows whenever the report gets a row, a note or a proposal.
    pub fn milestones(&self) -> usize {
        self.0.milestones()
    }

    /// Returns the results so far.
    pub fn report(&self, lang: Lang) -> Report {
        self.0.report(lang.internal())
    }

    /// Returns the script of a run, which opens at its first failure; `None` for no such run.
    pub fn script(&self, run: RunId) -> Option<String> {
        self.0.script(run)
    }
}

/// The reason why a stress test cannot run. It displays in English.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Error(orrery_stress::Error);

impl Error {
    /// Returns the message in a language.
    pub fn message(&self, lang: Lang) -> &str {
        self.0.message(lang.internal())
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for Error {}

/// Formats the whole of a report as text, without source lines.
pub fn text(report: &Report, lang: Lang, watch: Watch<'_>) -> String {
    orrery_output::text(report, lang.internal(), watch)
}

/// Formats a report as Markdown. `watch` returns links.
pub fn markdown(report: &Report, lang: Lang, watch: Watch<'_>) -> String {
    orrery_output::markdown(report, lang.internal(), watch)
}

/// Formats the findings that are not accepted as SARIF.
pub fn sarif(report: &Report, lang: Lang) -> String {
    orrery_output::sarif(report, lang.internal())
}

/// Returns the output of `kubectl kustomize DIRECTORY`, named after the kustomization's file.
/// `files` are all that it reads, with relative paths.
///
/// # Errors
///
/// Fails with kubectl's message.
pub fn render_kustomization(files: &[Source], directory: &str) -> Result<Source, Error> {
    orrery_load::render_kustomization(files, directory).map_err(Error)
}

/// Returns what `helm install RELEASE DIRECTORY FLAGS…` renders on the test's cluster, as one
/// source for each template. `files` are all that it reads, with relative paths.
///
/// # Errors
///
/// Fails with Helm's message.
pub fn render_chart(
    files: &[Source],
    release: &str,
    directory: &str,
    flags: &[&str],
) -> Result<Vec<Source>, Error> {
    orrery_load::render_chart(files, release, directory, flags).map_err(Error)
}
