//! The ReplicaSet table printer.
//!
//! Models pkg/printers/internalversion/printers.go printReplicaSet.

use super::cells::{age, column, containers, name, number, selector, wide};
use orrery_api::rpc::Column;
use orrery_api::types::ReplicaSet;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = &[
    column("Name"),
    column("Desired"),
    column("Current"),
    column("Ready"),
    column("Age"),
    wide("Containers"),
    wide("Images"),
    wide("Selector"),
];

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let ReplicaSet { spec, status } = object.get().cloned().unwrap_or_default();
    let [containers, images] = containers(&spec.template.spec.containers);
    vec![
        name(object),
        number(spec.replicas.unwrap_or_default()),
        number(status.replicas),
        number(status.ready_replicas),
        age(object, now),
        containers,
        images,
        selector(&spec.selector),
    ]
}
