//! The Namespace table printer.
//!
//! Models pkg/printers/internalversion/printers.go printNamespace.

use super::cells::{age, column, name};
use orrery_api::rpc::Column;
use orrery_api::types::Namespace;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = &[column("Name"), column("Status"), column("Age")];

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let phase = object.get::<Namespace>().map(|namespace| namespace.status.phase.clone());
    vec![name(object), phase.unwrap_or_default(), age(object, now)]
}
