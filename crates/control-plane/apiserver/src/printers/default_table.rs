//! The default table printer: name and creation time, for kinds without their own columns.
//!
//! Models apiserver/pkg/registry/rest/table.go defaultTableConvertor.

use super::Printer;
use super::cells::{column, name};
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const PRINTER: Printer =
    Printer { columns: &[column("Name"), column("Created At")], cells };

fn cells(object: &Object, _now: Time) -> Vec<Str> {
    let created = object.meta().creation_timestamp.unwrap_or_default();
    vec![name(object), created.to_string().into()]
}
