//! A fault that shows before any disruption.

use super::Subject;
use crate::cause::Cause;
use crate::input::Place;
use crate::words::Words;
use orrery_api::Value;
use orrery_view::stress::Severity;

#[derive(Clone, Debug)]
pub(crate) struct Fault {
    pub cause: Cause,
    pub severity: Severity,
    pub evidence: Words,
    /// The object to blame.
    pub place: Option<Place>,
    pub field: String,
    /// The value that the field was plainly meant to have.
    pub correction: Option<Value>,
}

impl Subject {
    /// Returns at most one fault for each cause.
    pub(crate) fn faults_at_rest(&self) -> &[Fault] {
        &self.faults
    }

    pub(crate) fn fault_at_rest(&self, cause: Cause) -> Option<&Fault> {
        self.faults.iter().find(|it| it.cause == cause)
    }
}
