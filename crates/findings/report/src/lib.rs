//! A stress test's `options` and its `report`, which the page, the command and the library share.
//!
//! Invariant: they are plain data. Nothing here runs a cluster or words a finding.

mod options;
mod recipe;
mod report;

pub use options::{Acceptance, Disruption, Options, Range, Sigterm, Source, Surroundings};
pub use recipe::{Recipe, Tool};
pub use report::{
    ChangeSummary, Combined, DiffLine, Excerpt, Finding, Mark, Progress, Proposal, ProposalStep,
    Replacement, Report, Row, RowState, Run, RunId, Severity, StepFile,
};
