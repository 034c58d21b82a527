//! The Deployment table printer.
//!
//! Models pkg/printers/internalversion/printers.go printDeployment.

use super::cells::{age, column, containers, fraction, name, number, wide};
use orrery_api::labels::Selector;
use orrery_api::rpc::Column;
use orrery_api::types::Deployment;
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = &[
    column("Name"),
    column("Ready"),
    column("Up-to-date"),
    column("Available"),
    column("Age"),
    wide("Containers"),
    wide("Images"),
    wide("Selector"),
];

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let Deployment { spec, status } = object.get().cloned().unwrap_or_default();
    let [containers, images] = containers(&spec.template.spec.containers);
    vec![
        name(object),
        fraction(status.ready_replicas, spec.replicas.unwrap_or_default()),
        number(status.updated_replicas),
        number(status.available_replicas),
        age(object, now),
        containers,
        images,
        // Unlike for other kinds, an empty selector is not shown as `<none>`.
        Selector::from(&spec.selector).to_string().into(),
    ]
}
