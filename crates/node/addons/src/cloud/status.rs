//! The ConfigMap `cluster-autoscaler-status`.
//!
//! Models cluster-autoscaler/clusterstate. Departure: it is written only when the status changes,
//! and has no probe times.

use crate::ReconcileContext;
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::Node;
use orrery_api::{Key, Resource, Str, Value};
use orrery_cloud::NodeGroup;

/// Renders the status. `scale_up` is the state of scale-ups, and `candidates` the number of
/// unneeded nodes.
pub(super) fn render(
    group: &NodeGroup,
    scale_up: &str,
    candidates: usize,
    work: &ReconcileContext<'_>,
) -> Str {
    let nodes: Vec<_> =
        work.caches.all(Resource::NODES).iter().filter_map(|it| it.typed::<Node>()).collect();
    let count = |number: usize| Value::Int(number as i64);
    let section = |has_all: bool| {
        let members = || {
            nodes
                .iter()
                .filter(|node| has_all || group.members.iter().any(|it| it.0 == node.name()))
        };
        let total = members().count();
        let ready = members().filter(|node| node.is_ready()).count();
        // Models `--ok-total-unready-count` and `--max-total-unready-percentage`.
        let is_healthy = total - ready <= 3 || (total - ready) * 100 <= total * 45;
        let mut health =
            Value::map([("status", if is_healthy { "Healthy" } else { "Unhealthy" }.into())]);
        *health.entry_path(&["nodeCounts", "registered"]) =
            Value::map([("total", count(total)), ("ready", count(ready))]);
        let mut scale_down = Value::map([("status", "NoCandidates".into())]);
        if candidates > 0 {
            scale_down = Value::map([
                ("status", "CandidatesPresent".into()),
                ("candidates", count(candidates)),
            ]);
        }
        Value::map([
            ("health", health),
            ("scaleUp", Value::map([("status", scale_up.into())])),
            ("scaleDown", scale_down),
        ])
    };
    let mut workers = section(false);
    let size = group.members.len();
    *workers.entry("name") = "workers".into();
    for (field, number) in [
        ("cloudProviderTarget", size),
        ("minSize", group.min_size),
        ("maxSize", size + group.available.len()),
    ] {
        *workers.entry_path(&["health", field]) = count(number);
    }
    let status = Value::map([
        ("autoscalerStatus", "Running".into()),
        ("clusterWide", section(true)),
        ("nodeGroups", vec![workers].into()),
    ]);
    orrery_manifest::to_yaml(&status).into()
}

/// Creates or updates the ConfigMap unless it holds `status`.
pub(super) fn write(key: &Key, status: &Str, work: &mut ReconcileContext<'_>) {
    let resource = Resource::CONFIGMAPS;
    let key = key.clone();
    let body = Payload::Text(Value::map([
        (
            "metadata",
            Value::map([("name", key.name().into()), ("namespace", key.namespace().into())]),
        ),
        ("data", Value::map([("status", status.clone().into())])),
    ]));
    match work.caches.get(resource, &key) {
        Some(stored) if stored.to_value().at("data").at("status").text() == status => {}
        Some(_) => work.request(Call::Update { resource, key, part: Part::Main, body }),
        None => work.request(Call::Create { resource, namespace: key.namespace().into(), body }),
    }
}
