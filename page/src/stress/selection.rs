//! The row or the finding whose details are shown.
//!
//! Invariant: a selection keeps its finding when a running test sorts a worse one before it.

use leptos::prelude::*;

use super::StressContext;
use super::with_report;
use crate::dom;
use orrery_report::{Finding, Report};

#[derive(Clone, PartialEq, Eq)]
struct FindingId {
    workload: usize,
    cause: String,
}

impl FindingId {
    fn of(finding: &Finding) -> Self {
        Self { workload: finding.worst.workload, cause: finding.cause.clone() }
    }
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Selection {
    /// The row in which it was chosen; `None` for the list of findings.
    pub row: Option<usize>,
    finding: Option<FindingId>,
}

/// The indexes of a selection in one report. A finding at rest may have no row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Position {
    pub row: Option<usize>,
    pub finding: Option<usize>,
}

impl Selection {
    pub(super) fn new(report: &Report, position: Position) -> Self {
        let finding = position.finding.and_then(|at| report.findings.get(at));
        Self { row: position.row, finding: finding.map(FindingId::of) }
    }

    /// Returns `None` once its finding has been merged into another, unless it has a row.
    pub(super) fn position(&self, report: &Report) -> Option<Position> {
        let finding = report.findings.iter().position(|it| Some(FindingId::of(it)) == self.finding);
        if self.row.is_some() {
            return Some(Position { row: self.row, finding });
        }
        let at = finding?;
        let worst = report.findings[at].worst.disruption;
        let row =
            report.rows.iter().position(|it| it.disruption == worst && it.findings.contains(&at));
        Some(Position { row, finding })
    }
}

/// Shows the details of a row or a finding, and moves the focus to them.
pub(super) fn select(cx: StressContext, position: Position) {
    let selection = untrack(|| with_report(cx, |it| Some(Selection::new(it, position))));
    cx.stress.selected.set(selection);
    dom::focus_soon("stress-details");
}
