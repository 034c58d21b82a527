//! Who manages the number of replicas, as far as the `scale` of a workload is applied.
//! Models apimachinery/pkg/util/managedfields scalehandler.go.

use super::conflict::{self, Conflict};
use super::set::FieldSet;
use super::{Manager, Managers, Versions};
use crate::Status;

impl Managers {
    /// Lets `by` write the number at `path` of the workload, if it says one, and tells who manages
    /// it then. Since when is not noted.
    ///
    /// # Errors
    ///
    /// That others manage the number and it would change.
    pub fn scaled(
        &self,
        versions: Versions<'_>,
        by: &Manager,
        (path, says): (&[&str], bool),
        changes: bool,
        force: bool,
    ) -> Result<Self, Status> {
        let mut managers = self.clone();
        if changes {
            let others = managers.0.iter_mut();
            let others = others.filter(|entry| !entry.is_applier(by) && entry.fields.has(path));
            let mut conflicts = Vec::new();
            for entry in others {
                conflicts.push(Conflict::new(entry, &field(&["spec", "replicas"])));
                entry.fields = entry.fields.without(&field(path));
            }
            if !force && !conflicts.is_empty() {
                return Err(conflict::refusal(conflicts));
            }
        }
        let entry = managers.entry(by, &versions.asked());
        entry.fields = if says { field(path) } else { FieldSet::default() };
        managers.0.retain(|entry| !entry.fields.is_empty());
        Ok(managers)
    }
}

fn field(path: &[&str]) -> FieldSet {
    let mut set = FieldSet::default();
    let path: Vec<_> =
        path.iter().map(|name| super::element::Element::Field((*name).into())).collect();
    set.insert(&path);
    set
}
