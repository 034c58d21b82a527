//! Ownership of the replicas field for writes to the `scale` subresource. Models
//! apimachinery/pkg/util/managedfields scalehandler.go.

use super::conflict::{self, Conflict};
use super::set::FieldSet;
use super::{Manager, Managers, Versions};
use crate::Status;

impl Managers {
    /// Returns the managers after `manager` writes the `scale` subresource. `manager` owns the
    /// replicas field at `path` only if `sets_replicas`. No timestamp is recorded.
    ///
    /// # Errors
    ///
    /// Returns a conflict if the count `changes`, another manager owns it, and `force` is off.
    pub fn scaled(
        &self,
        versions: Versions<'_>,
        manager: &Manager,
        (path, sets_replicas): (&[&str], bool),
        changes: bool,
        force: bool,
    ) -> Result<Self, Status> {
        let mut managers = self.clone();
        if changes {
            let others = managers.0.iter_mut();
            let others =
                others.filter(|entry| !entry.is_applier(manager) && entry.fields.has(path));
            let mut conflicts = Vec::new();
            for entry in others {
                conflicts.push(Conflict::new(entry, &singleton_set(&["spec", "replicas"])));
                entry.fields = entry.fields.without(&singleton_set(path));
            }
            if !force && !conflicts.is_empty() {
                return Err(conflict::conflict_error(conflicts));
            }
        }
        let entry = managers.entry(manager, &versions.requested());
        entry.fields = if sets_replicas { singleton_set(path) } else { FieldSet::default() };
        managers.0.retain(|entry| !entry.fields.is_empty());
        Ok(managers)
    }
}

fn singleton_set(path: &[&str]) -> FieldSet {
    let mut set = FieldSet::default();
    let path: Vec<_> =
        path.iter().map(|name| super::element::Element::Field((*name).into())).collect();
    set.insert(&path);
    set
}
