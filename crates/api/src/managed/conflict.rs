//! What is said when something is applied that others manage.
//! Models apimachinery/pkg/util/managedfields conflict.go.

use super::Entry;
use super::set::FieldSet;
use crate::{Cause, Reason, Status, Value, quote};
use orrery_sim::{SharedSort, VecSet};

/// Fields of one manager that would change.
#[derive(Clone, Debug)]
pub(super) struct Conflict {
    /// What tells the manager from others; conflicts are in this order.
    identity: String,
    /// How messages call it.
    manager: String,
    fields: Vec<String>,
}

impl Conflict {
    /// The conflict about these fields of a manager.
    pub fn new(entry: &Entry, fields: &FieldSet) -> Self {
        Self { identity: entry.identity(), manager: described(entry), fields: fields.paths() }
    }

    /// The conflict without what is allowed to change; `None` when that is all of it.
    pub fn without(mut self, allowed: &VecSet<String>) -> Option<Self> {
        self.fields.retain(|field| !allowed.contains(field));
        (!self.fields.is_empty()).then_some(self)
    }
}

/// Models printManager.
fn described(entry: &Entry) -> String {
    let mut text = quote(&entry.manager);
    if !entry.subresource.is_empty() {
        text += &format!(" with subresource {}", quote(&entry.subresource));
    }
    if !entry.applies {
        text += &format!(" using {}", entry.api_version);
    }
    text
}

/// The refusal for these conflicts. Models NewConflictError.
pub(super) fn refusal(mut conflicts: Vec<Conflict>) -> Status {
    conflicts.shared_sort_by(|a, b| a.identity.cmp(&b.identity));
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

/// What tells one manager of an object from another, as the server writes it to itself.
pub(super) fn identity(entry: &Entry) -> String {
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
