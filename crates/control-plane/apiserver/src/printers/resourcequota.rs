//! The ResourceQuota table printer.
//!
//! Models pkg/printers/internalversion/printers.go printResourceQuota.

use super::cells::{age, column, name};
use orrery_api::rpc::Column;
use orrery_api::types::ResourceQuota;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] =
    &[column("Name"), column("Request"), column("Limit"), column("Age")];

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let ResourceQuota { status, .. } = object.get().cloned().unwrap_or_default();
    let mut requests = Vec::new();
    let mut limits = Vec::new();
    for (resource, hard) in status.hard.iter() {
        let used = status.used.get(resource).unwrap_or_default();
        let column = if resource.starts_with("limits.") { &mut limits } else { &mut requests };
        column.push(format!("{resource}: {used}/{hard}"));
    }
    vec![name(object), requests.join(", ").into(), limits.join(", ").into(), age(object, now)]
}
