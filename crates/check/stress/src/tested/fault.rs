//! A fault that shows before any disruption.

use super::{TestedWorkload, calls};
use crate::cause::Cause;
use orrery_api::{Path, Value};
use orrery_app::Breakage;
use orrery_lang::Message;
use orrery_load::input::{Place, RuleFinding};
use orrery_load::words::{Words, both, push_new};
use orrery_report::Severity;

/// The length from which the evidence of a fault takes no further sentence.
const EVIDENCE_MAX: usize = 1000;

#[derive(Clone, Debug)]
pub(crate) struct Fault {
    pub cause: Cause,
    pub severity: Severity,
    /// Whether its severity rests on the guess that a program uses one of its settings.
    pub is_guessed: bool,
    pub evidence: Words,
    /// The object to blame.
    pub place: Option<Place>,
    pub field: String,
    /// The value that the field was plainly meant to have.
    pub correction: Option<Value>,
    /// The number of faults with its cause that it stands for.
    pub count: usize,
}

impl Fault {
    /// Creates an error without a correction.
    pub(super) fn new(cause: Cause, place: &Option<Place>, field: &str, evidence: Message) -> Self {
        Self {
            cause,
            severity: Severity::Error,
            is_guessed: false,
            evidence: both(evidence),
            place: place.clone(),
            field: field.to_owned(),
            correction: None,
            count: 1,
        }
    }
}

impl TestedWorkload {
    /// Adds the findings of the rules that this workload reports.
    pub(super) fn add_rule_findings(&mut self) {
        let input = self.input.clone();
        let workload = &input.items[self.index];
        for RuleFinding { found, place, evidence, .. } in input.findings_of(workload) {
            let cause = match found.lack {
                // The report of a missing key is that of any pod that does not start.
                Some(Breakage::MissingKey(..))
                    if workload.place_of(&found.at.field.0) == Some(place) =>
                {
                    Cause::NeverUp
                }
                _ => Cause::of_rule(found.rule),
            };

            let correction = match &found.fixes[..] {
                [only] if only.field == found.at.field => Some(only.value.clone()),
                _ => None,
            };
            let mut own = input.calls_of(workload).iter();
            let call = own.find(|it| it.source.location.path == found.at.field);
            self.add_fault(Fault {
                cause,
                severity: found.severity,
                is_guessed: call.is_some_and(calls::is_need_guessed),
                evidence: evidence.clone(),
                place: Some(place.clone()),
                field: found.at.field.to_string(),
                correction,
                count: 1,
            });
        }
    }

    /// Adds a fault that a run has shown. If a rule knows it too, it gets the rule's words.
    pub(super) fn add_observed(&mut self, mut fault: Fault) {
        let field = Path::parse(&fault.field);
        let known = fault.place.as_ref().and_then(|it| self.input.finding_at(it, &field));
        if let Some(known) = known.filter(|it| it.found.rule == fault.cause.name()) {
            fault.evidence.clone_from(&known.evidence);
        }
        self.add_fault(fault);
    }

    /// Returns at most one fault for each cause.
    pub(crate) fn faults_at_rest(&self) -> &[Fault] {
        &self.faults
    }

    pub(crate) fn fault_at_rest(&self, cause: Cause) -> Option<&Fault> {
        self.faults.iter().find(|it| it.cause == cause)
    }

    /// Adds a fault. Of two with one cause, the worse gets the other's evidence.
    pub(super) fn add_fault(&mut self, mut fault: Fault) {
        let Some(known) = self.faults.iter_mut().find(|it| it.cause == fault.cause) else {
            return self.faults.push(fault);
        };
        if (fault.severity, !fault.is_guessed) > (known.severity, !known.is_guessed) {
            std::mem::swap(known, &mut fault);
        }
        let is_repeated = known.evidence[0].contains(&fault.evidence[0]);
        known.count += fault.count - usize::from(is_repeated);
        if known.evidence[0].len() < EVIDENCE_MAX && !is_repeated {
            for (all, more) in known.evidence.iter_mut().zip(fault.evidence) {
                *all = format!("{all} {more}");
            }
        }
    }

    pub(super) fn add_guess(&mut self, message: Message) {
        push_new(&mut self.guesses, both(message));
    }

    /// Notes something that the workload's result does not cover.
    pub(super) fn add_gap(&mut self, message: Message) {
        push_new(&mut self.gaps, both(message));
    }
}
