//! The Scale table printer.
//!
//! Models pkg/printers/internalversion/printers.go printScale.

use super::cells::{age, column, name, number};
use orrery_api::rpc::{Column, ListMeta, Row, Table};
use orrery_api::{Object, Value};
use orrery_sim::Time;

const COLUMNS: &[Column] = &[column("Name"), column("Desired"), column("Available"), column("Age")];

/// Returns the table for an object's `scale` subresource, with its age relative to `now`.
pub fn table(object: &Object, scale: &Value, now: Time) -> Table {
    let replicas = |part: &str| number(scale.at(part).at("replicas").as_int().unwrap_or(0));
    let cells = vec![name(object), replicas("spec"), replicas("status"), age(object, now)];
    let rows = vec![Row { cells, object: object.clone() }];
    Table { resource: object.resource(), columns: COLUMNS.into(), rows, meta: ListMeta::default() }
}
