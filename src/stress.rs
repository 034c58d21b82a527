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

pub use orrery_load::{render_chart, render_kustomization};
pub use orrery_output::{Watch, json, markdown, sarif, text};
pub use orrery_stress::{
    Acceptance, ChangeSummary, Combined, DiffLine, Disruption, Error, Excerpt, Executor, Finding,
    Lang, Mark, Options, Progress, Proposal, ProposalStep, Range, Replacement, Report, Row,
    RowState, Run, RunId, Severity, Sigterm, Source, StepFile, StressTest, with_acceptance,
};
