//! The search for a safe way to make a change. `ports`, `labels` and `objects` find the edits
//! that fit it, `plan` orders them into releases, and `draft` writes their manifests.
//!
//! Invariant: a plan is proposed only if every seed has reached its last release without the
//! finding, without a loss of data, and without any finding that the change itself does not have.

mod draft;
mod labels;
mod objects;
mod plan;
mod ports;

use super::{Change, Versions};
use crate::cause::Cause;
use crate::table::{Executor, RunTable};
use orrery_finding_texts::stress::steps as texts;
use orrery_lang::Texts;
use orrery_report::Disruption;
use plan::Situation;

pub(crate) use plan::{Plan, Release};

/// A plan with its runs.
pub(crate) struct Rehearsal {
    pub plan: Plan,
    pub table: RunTable,
}

#[derive(Default)]
pub(crate) struct Steps {
    /// The plans that are left, the next one last.
    untried: Vec<Plan>,
    pub current: Option<Rehearsal>,
    pub safe: Option<Rehearsal>,
    /// The runs of the plans that have been tried.
    pub tried_runs: usize,
}

impl Change {
    fn plans(&self) -> Option<Vec<Plan>> {
        let Versions { old, new } = &self.versions;
        let from = &old.items[self.pair.old?];
        let to = &new.items[self.pair.new?];
        let situation = Situation { old, new, from, to, members: &self.revisions[0].objects };
        let mut plans = plan::all(situation).unwrap_or_default();
        plans.extend(plan::corrected(new, self.last().tested.as_ref()?.faults_at_rest()));
        Some(plans)
    }
}

impl Steps {
    pub(crate) fn new(change: &Change) -> Self {
        let untried = change.plans().into_iter().flatten().rev().collect();
        Self { untried, ..Self::default() }
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.untried.is_empty() && self.current.is_none()
    }

    /// Prepares the next plan, or simulates at most `runs_max` runs of the present one.
    pub(crate) fn advance(
        &mut self,
        original: &RunTable,
        cause: Cause,
        runs_max: usize,
        execute: Executor<'_>,
    ) {
        let Some(rehearsal) = &mut self.current else {
            let rehearse =
                |plan: Plan| Some(Rehearsal { table: original.by_steps(&plan.releases)?, plan });
            self.current = self.untried.pop().and_then(rehearse);
            return;
        };
        rehearsal.table.advance(runs_max, execute);
        if rehearsal.table.is_finished() {
            self.tried_runs += rehearsal.table.done;
            self.safe = self.current.take().filter(|it| it.removes(cause, original));
        }
        if self.safe.is_some() {
            self.untried.clear();
        }
    }

    /// Returns what a finding says if no plan is safe.
    pub(crate) fn advice(&self, cause: Cause) -> Texts {
        match cause {
            Cause::ApplyRefused => texts::IF_IMMUTABLE,
            Cause::DataLost => texts::COPY_DATA,
            Cause::PolicyBlocks => texts::ALLOW_FIRST,
            _ if self.tried_runs > 0 => texts::STEPS_FAIL,
            _ => texts::NO_STEPS,
        }
    }
}

impl Rehearsal {
    fn removes(&self, cause: Cause, original: &RunTable) -> bool {
        let request_paths =
            |table: &RunTable| table.change.as_ref().map(|it| it.request_paths.len());
        // Pods are replaced only after a change that is complete.
        let is_complete = self.table.row(Disruption::Restart).is_some_and(|it| it.is_ok());
        let is_known = |it: Cause| {
            ![cause, Cause::DataLost].contains(&it)
                && self.table.runs_with(it) <= original.runs_with(it)
        };
        is_complete
            && request_paths(&self.table) >= request_paths(original)
            && self.table.causes().into_iter().all(is_known)
    }
}
