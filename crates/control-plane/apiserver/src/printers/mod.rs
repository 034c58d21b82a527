//! Table printers: the server-side columns and cells that `kubectl get` shows.
//!
//! The server computes all cells, including wide ones, and kubectl lays them out. Each kind with a
//! typed struct has its own file; the others are described declaratively by field paths. Models
//! pkg/printers/internalversion/printers.go. A row has exactly one cell per column.

mod cells;
mod computed_cells;
mod configmap;
mod default_table;
mod deployment;
mod endpointslice;
mod event;
mod layout;
mod lease;
mod namespace;
mod node;
mod pod;
mod replicaset;
mod replicationcontroller;
mod resourcequota;
mod scale;
mod service;
mod serviceaccount;
#[cfg(test)]
mod tests;

use orrery_api::rpc::{Column, ListMeta, Row, Table};
use orrery_api::{Object, Resource, Str};
use orrery_sim::Time;

/// The columns of a resource and the function that computes its cells.
#[derive(Clone, Copy)]
struct Printer {
    columns: &'static [Column],
    cells: fn(&Object, Time) -> Vec<Str>,
}

/// Registers the kinds that have their own printer module.
macro_rules! printers {
    ($($resource:ident $kind:ident,)*) => {
        const PRINTERS: &[(Resource, Printer)] = &[
            $((Resource::$resource, Printer { columns: $kind::COLUMNS, cells: $kind::cells }),)*
        ];
    };
}

printers! {
    CONFIGMAPS configmap,
    DEPLOYMENTS deployment,
    ENDPOINTSLICES endpointslice,
    EVENTS event,
    LEASES lease,
    NAMESPACES namespace,
    NODES node,
    PODS pod,
    REPLICASETS replicaset,
    REPLICATIONCONTROLLERS replicationcontroller,
    RESOURCEQUOTAS resourcequota,
    SERVICES service,
    SERVICEACCOUNTS serviceaccount,
}

pub use scale::table as scale;

/// Returns the table columns of a resource.
pub fn columns(resource: Resource) -> &'static [Column] {
    printer(resource).columns
}

/// Returns the row for `object`, with ages relative to `now`.
pub fn row(object: &Object, now: Time) -> Row {
    printer(object.resource()).row(object, now)
}

/// Returns the table for `objects` of `resource`, in the given order, with ages relative to `now`.
pub fn table<'a>(
    resource: Resource,
    objects: impl IntoIterator<Item = &'a Object>,
    now: Time,
) -> Table {
    let printer = printer(resource);
    let rows = objects.into_iter().map(|object| printer.row(object, now)).collect();
    Table { resource, columns: printer.columns.into(), rows, meta: ListMeta::default() }
}

impl Printer {
    fn row(&self, object: &Object, now: Time) -> Row {
        let cells = (self.cells)(object, now);
        debug_assert_eq!(cells.len(), self.columns.len(), "one cell for every column");
        Row { cells, object: object.clone() }
    }
}

fn printer(resource: Resource) -> Printer {
    if let Some((_, printer)) = PRINTERS.iter().find(|(of, _)| *of == resource) {
        return *printer;
    }
    match layout::of(resource) {
        Some(layout) => Printer { columns: layout.columns, cells: layout::cells },
        None => default_table::PRINTER,
    }
}
