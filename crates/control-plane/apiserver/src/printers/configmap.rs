//! The ConfigMap table printer.
//!
//! Models pkg/printers/internalversion/printers.go printConfigMap.

use super::cells::{age, column, name, number};
use orrery_api::rpc::Column;
use orrery_api::types::ConfigMap;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = &[column("Name"), column("Data"), column("Age")];

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let entries = object
        .get::<ConfigMap>()
        .map_or(0, |ConfigMap { body }| body.data.len() + body.binary_data.len());
    vec![name(object), number(entries as i64), age(object, now)]
}
