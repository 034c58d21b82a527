//! The stages of the handler chain, and the trace of a request through them.
//!
//! Models the filters and the admission chain of apiserver/pkg/server/config.go, outermost first.
//! No trace is stored for a write that passes unchanged.

use std::sync::Arc;

use orrery_api::List;

/// A stage of the handler chain.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Stage {
    /// Identifies the user.
    #[default]
    Authentication,
    /// Writes the audit log line.
    Audit,
    /// API Priority and Fairness: limits concurrent requests.
    Fairness,
    /// Checks the user's permissions.
    Authorization,
    /// Mutates the object.
    MutatingAdmission,
    /// Validates the object against the rules of its kind.
    Validation,
    /// Accepts or rejects the valid object.
    ValidatingAdmission,
    /// Writes to etcd with optimistic concurrency.
    Storage,
}

/// The trace of a request through the handler chain.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Stages {
    /// The last stage reached.
    pub reached: Stage,
    /// The mutating admission plugins that changed the object, in order.
    pub changed_by: List<&'static str>,
}

impl Stage {
    /// All stages, in order.
    pub const ALL: [Self; 8] = [
        Self::Authentication,
        Self::Audit,
        Self::Fairness,
        Self::Authorization,
        Self::MutatingAdmission,
        Self::Validation,
        Self::ValidatingAdmission,
        Self::Storage,
    ];
}

impl Stages {
    /// Returns the trace to record, or `None` if the request passed unchanged.
    pub fn trace(&self, refused: bool) -> Option<Arc<Self>> {
        (refused || !self.changed_by.is_empty()).then(|| Arc::new(self.clone()))
    }
}
