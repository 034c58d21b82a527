//! The EndpointSlice table printer.
//!
//! Models pkg/printers/internalversion/printers.go printEndpointSlice.

use super::cells::{age, column, joined, name};
use orrery_api::rpc::Column;
use orrery_api::types::{EndpointPort, EndpointSlice};
use orrery_api::{Object, Str};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] =
    &[column("Name"), column("AddressType"), column("Ports"), column("Endpoints"), column("Age")];

/// Maximum number of ports or addresses listed in a cell.
const SHOWN_MAX: usize = 3;

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let EndpointSlice { body } = object.get().cloned().unwrap_or_default();
    let ports: Vec<Str> = body.ports.iter().map(port).collect();
    let addresses = body.endpoints.iter().flat_map(|endpoint| endpoint.addresses.iter());
    vec![
        name(object),
        body.address_type.clone(),
        list_with_more(ports.iter()),
        list_with_more(addresses),
        age(object, now),
    ]
}

/// Formats a port as its number, or else its name, or else `*` for all ports.
fn port(port: &EndpointPort) -> Str {
    match (port.port, &port.name) {
        (Some(number), _) => number.to_string().into(),
        (None, Some(name)) => name.clone(),
        (None, None) => Str::new_static("*"),
    }
}

/// Models listWithMoreString.
fn list_with_more<'a>(entries: impl Iterator<Item = &'a Str> + Clone) -> Str {
    let count = entries.clone().count();
    let shown = joined(entries.take(SHOWN_MAX));
    if count > SHOWN_MAX {
        format!("{shown} + {} more...", count - SHOWN_MAX).into()
    } else if shown.is_empty() {
        Str::new_static("<unset>")
    } else {
        shown
    }
}
