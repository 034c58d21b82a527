//! ServiceAccounts: that they are there.
//!
//! Models pkg/printers/internalversion/printers.go printServiceAccount.

use super::cells::{age, column, name};
use orrery_api::rpc::Column;
use orrery_api::{Object, Str};
use orrery_sim::Time;

/// The columns of ServiceAccounts.
pub const COLUMNS: &[Column] = &[column("Name"), column("Age")];

/// The cells of a ServiceAccount.
pub fn cells(object: &Object, now: Time) -> Vec<Str> {
    vec![name(object), age(object, now)]
}
