//! The ReplicationController table printer.
//!
//! Models pkg/printers/internalversion/printers.go printReplicationController.

use super::cells::{age, containers, labels, name, number};
use orrery_api::rpc::Column;
use orrery_api::types::ReplicationController;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = super::replicaset::COLUMNS;

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let ReplicationController { spec, status } = object.get().cloned().unwrap_or_default();
    let template = spec.template.as_ref();
    let [containers, images] = containers(template.map_or(&[], |it| &it.spec.containers));
    vec![
        name(object),
        number(spec.replicas.unwrap_or_default()),
        number(status.replicas),
        number(status.ready_replicas),
        age(object, now),
        containers,
        images,
        labels(&spec.selector),
    ]
}
