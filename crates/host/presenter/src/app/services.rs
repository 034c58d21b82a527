//! What the App view shows of a Service that has wires to its pods.

use smol_str::ToSmolStr;

use orrery_api::Object;
use orrery_api::labels::Selector;
use orrery_api::types::Service;
use orrery_cluster::Cluster;
use orrery_view::app::ServiceView;
use orrery_view::focus::Part;

use crate::names::id_of;

pub(super) fn view(cluster: &Cluster, object: &Object) -> Option<ServiceView> {
    let spec = &object.get::<Service>()?.spec;
    let ports = spec.ports.iter().map(|it| format!("{} → {}", it.port, it.target_port));
    let mut parts = vec![
        (Part::Address, spec.cluster_ip.to_string()),
        (Part::Labels, Selector::from_map(&spec.selector).to_string()),
        (Part::Ports, ports.collect::<Vec<_>>().join(", ")),
    ];
    parts.retain(|(_, text)| !text.is_empty());
    let endpoints = cluster.ready_endpoints(&object.key());
    Some(ServiceView {
        id: id_of(object),
        parts,
        node_ports: spec.ports.iter().map(|it| it.node_port).filter(|port| *port > 0).collect(),
        endpoints: endpoints.iter().map(ToSmolStr::to_smolstr).collect(),
    })
}
