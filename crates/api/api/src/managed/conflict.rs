//! Server-side apply conflict errors. Models apimachinery/pkg/util/managedfields conflict.go.

use super::Entry;
use super::set::FieldSet;
use crate::{Cause, Reason, Status, Value, quote};
use orrery_sim::{SharedSort, VecSet};

/// The fields of one manager that an apply would change.
#[derive(Clone, Debug)]
pub(super) struct Conflict {
    /// The manager's identifier, by which conflicts are sorted.
    identifier: String,
    /// The manager as printed in messages.
    manager: String,
    fields: Vec<String>,
}

impl Conflict {
    pub(super) fn new(entry: &Entry, fields: &FieldSet) -> Self {
        Self {
            identifier: entry.identifier(),
            manager: print_manager(entry),
            fields: fields.paths(),
        }
    }

    /// Removes the `allowed` fields. Returns `None` if no conflict remains.
    pub(super) fn without(mut self, allowed: &VecSet<String>) -> Option<Self> {
        self.fields.retain(|field| !allowed.contains(field));
        (!self.fields.is_empty()).then_some(self)
    }
}

/// Models printManager.
fn print_manager(entry: &Entry) -> String {
    let mut text = quote(&entry.manager);
    if !entry.subresource.is_empty() {
        text += &format!(" with subresource {}", quote(&entry.subresource));
    }
    if !entry.applies {
        text += &format!(" using {}", entry.api_version);
    }
    text
}

/// Builds the 409 status for `conflicts`. Models NewConflictError.
pub(super) fn conflict_error(mut conflicts: Vec<Conflict>) -> Status {
    conflicts.shared_sort_by(|a, b| a.identifier.cmp(&b.identifier));
    let cause = |manager: &str, field: &String| Cause {
        reason: "FieldManagerConflict".into(),
        message: format!("conflict with {manager}").into(),
        field: field.as_str().into(),
    };
    let causes = conflicts.iter().flat_map(|conflict| {
        conflict.fields.iter().map(move |field| cause(&conflict.manager, field))
    });
    let causes: Vec<Cause> = causes.collect();
    let message = if let ([conflict], [one]) = (&conflicts[..], &causes[..]) {
        let manager = &conflict.manager;
        format!("Apply failed with 1 conflict: conflict with {manager}: {}", one.field)
    } else {
        let one = |conflict: &Conflict| {
            let fields: String = conflict.fields.iter().map(|path| format!("\n- {path}")).collect();
            format!("conflicts with {}:{fields}", conflict.manager)
        };
        let all: Vec<_> = conflicts.iter().map(one).collect();
        format!("Apply failed with {} conflicts: {}", causes.len(), all.join("\n"))
    };
    Status { causes: causes.into(), ..Status::new(409, Reason::Conflict, message) }
}

/// Returns the JSON string that the API server uses internally to identify a manager.
pub(super) fn identifier(entry: &Entry) -> String {
    let operation = if entry.applies { "Apply" } else { "Update" };
    let mut parts = vec![("manager", &*entry.manager), ("operation", operation)];
    if !entry.applies {
        parts.push(("apiVersion", &entry.api_version));
    }
    if !entry.subresource.is_empty() {
        parts.push(("subresource", &entry.subresource));
    }
    let parts =
        parts.iter().map(|(key, text)| format!("\"{key}\":{}", Value::from(*text).to_json()));
    format!("{{{}}}", parts.collect::<Vec<_>>().join(","))
}
