//! The Lease table printer.
//!
//! Models pkg/printers/internalversion/printers.go printLease.

use super::cells::{age, column, name};
use orrery_api::rpc::Column;
use orrery_api::types::Lease;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = &[column("Name"), column("Holder"), column("Age")];

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let holder = object.get::<Lease>().and_then(|lease| lease.spec.holder_identity.clone());
    vec![name(object), holder.unwrap_or_default(), age(object, now)]
}
