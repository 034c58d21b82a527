//! The stress test: runs manifests through rollouts, drains and outages under traffic.
//!
//! ```
//! use orrery::stress::{Disruption, Lang, Options, Source, StressTest};
//!
//! let manifest = "
//! apiVersion: apps/v1
//! kind: Deployment
//! metadata: {name: worker}
//! spec:
//!   selector: {matchLabels: {app: worker}}
//!   template:
//!     metadata: {labels: {app: worker}}
//!     spec: {containers: [{name: worker, image: acme/worker:1}]}
//! ";
//! let mut options = Options::default();
//! (options.disruptions, options.seeds) = (vec![Disruption::NodeLoss], 2);
//! let mut test = StressTest::new(vec![Source::new("worker.yaml", manifest)], options)?;
//! test.finish();
//!
//! let report = test.report(Lang::En);
//! assert_eq!(report.findings[0].cause, "single-replica");
//! let proposal = report.findings[0].proposal.as_ref().expect("a second replica helps");
//! assert!(proposal.edited.contains("replicas: 2"));
//! # Ok::<(), orrery::stress::Error>(())
//! ```

pub use orrery_load::{render_chart, render_kustomization};
pub use orrery_output::{Watch, json, markdown, sarif, text};
pub use orrery_stress::{
    Acceptance, ChangeSummary, Combined, DiffLine, Disruption, Error, Excerpt, Executor, Finding,
    Lang, Mark, Options, Progress, Proposal, ProposalStep, Range, Replacement, Report, Row,
    RowState, Run, RunId, Severity, Sigterm, Source, StepFile, StressTest, with_acceptance,
};
