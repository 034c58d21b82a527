//! The ServiceAccount table printer.
//!
//! Models pkg/printers/internalversion/printers.go printServiceAccount.

use super::cells::{age, column, name};
use orrery_api::rpc::Column;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = &[column("Name"), column("Age")];

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    vec![name(object), age(object, now)]
}
