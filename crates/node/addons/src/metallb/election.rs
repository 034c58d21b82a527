//! Layer 2 leader election: every speaker independently computes the same announcing node for an
//! address.
//!
//! Models speaker/layer2_controller.go.

use std::net::Ipv4Addr;

use sha2::{Digest, Sha256};

use super::pools::{Pool, selectors};
use crate::Caches;
use orrery_api::labels::Selector;
use orrery_api::types::{EndpointSlice, Node, Pod, Service};
use orrery_api::{Key, Object, Resource, Str, Typed, Uid};
use orrery_sim::VecSet;

/// An L2Advertisement: the pools to announce, from which nodes and for which Services.
#[derive(Clone, Debug)]
pub(super) struct Advertisement {
    pools: Vec<Str>,
    pool_selectors: Vec<Selector>,
    node_selectors: Vec<Selector>,
    service_selectors: Vec<Selector>,
}

impl Advertisement {
    /// Parses all cached L2Advertisements.
    pub(super) fn all(caches: &Caches) -> Vec<Self> {
        caches.all(super::advertisements()).iter().map(Self::read).collect()
    }

    fn read(object: &Object) -> Self {
        let value = object.to_value();
        let spec = value.at("spec");
        Self {
            pools: spec.at("ipAddressPools").items().iter().map(|it| it.text().into()).collect(),
            pool_selectors: selectors(spec.at("ipAddressPoolSelectors")),
            node_selectors: selectors(spec.at("nodeSelectors")),
            service_selectors: selectors(spec.at("serviceSelectors")),
        }
    }

    fn applies_to(&self, pool: &Pool, service: &Typed<Service>) -> bool {
        let any = |all: &[Selector], labels| all.iter().any(|selector| selector.matches(labels));
        let selects_all = self.pools.is_empty() && self.pool_selectors.is_empty();
        let matches_pool = selects_all
            || self.pools.contains(&pool.name)
            || any(&self.pool_selectors, &pool.labels);
        let labels = &service.meta().labels;
        matches_pool && (self.service_selectors.is_empty() || any(&self.service_selectors, labels))
    }

    fn matches_node(&self, node: &Object) -> bool {
        let labels = &node.meta().labels;
        self.node_selectors.is_empty()
            || self.node_selectors.iter().any(|selector| selector.matches(labels))
    }
}

/// Returns the nodes with a ready speaker, that is, a ready pod whose controller has the UID
/// `speakers`.
///
/// Departure: upstream's speakers gossip and detect a failed peer within seconds. Here they learn
/// from the API that its pod is not ready.
fn speaker_nodes(caches: &Caches, speakers: Uid) -> VecSet<Str> {
    let pods = caches.all(Resource::PODS).iter();
    let owned = pods.filter(|pod| pod.meta().controller().is_some_and(|it| it.uid == speakers));
    let ready = owned.filter_map(|pod| pod.get::<Pod>()).filter(|pod| pod.is_ready());
    ready.map(|pod| pod.spec.node_name.clone()).collect()
}

/// Returns whether a node can receive external traffic.
fn takes_traffic(node: &Object, ignores_exclusion: bool) -> bool {
    const EXCLUDED: &str = "node.kubernetes.io/exclude-from-external-load-balancers";
    let conditions = node.get::<Node>().map(|node| &node.status.conditions[..]).unwrap_or_default();
    let is_unavailable =
        conditions.iter().any(|it| it.kind == "NetworkUnavailable" && it.status == "True");
    !is_unavailable && (ignores_exclusion || !node.meta().labels.contains_key(EXCLUDED))
}

/// Returns the nodes that have a serving endpoint of a Service.
fn endpoint_nodes(caches: &Caches, service: &Key) -> Vec<Str> {
    let endpoints = |slice: &'_ EndpointSlice| slice.body.endpoints.to_vec();
    let all = caches.slices(service).flat_map(endpoints);
    let serve = all.filter(|it| it.conditions.serving.or(it.conditions.ready) != Some(false));
    serve.map(|endpoint| endpoint.node_name.unwrap_or_default()).collect()
}

/// Returns the node that announces a Service's address, if any.
pub(super) fn elected(
    (service, ip): (&Typed<Service>, Ipv4Addr),
    (pools, advertisements): (&[Pool], &[Advertisement]),
    (speaker_owner, ignores_exclusion): (Uid, bool),
    caches: &Caches,
) -> Option<Str> {
    let pool = pools.iter().find(|pool| pool.contains(ip))?;
    let with_endpoints = endpoint_nodes(caches, &service.key());
    if with_endpoints.is_empty() {
        return None;
    }
    let ours: Vec<_> = advertisements.iter().filter(|it| it.applies_to(pool, service)).collect();
    let is_local =
        service.spec.other("externalTrafficPolicy").is_some_and(|it| it.text() == "Local");
    let candidates = speaker_nodes(caches, speaker_owner).into_iter().filter(|name| {
        let node = caches.get(Resource::NODES, &Key::new("", name));
        node.is_some_and(|node| {
            takes_traffic(node, ignores_exclusion) && ours.iter().any(|it| it.matches_node(node))
        }) && (!is_local || with_endpoints.contains(name))
    });
    candidates.min_by_key(|name| Sha256::digest(format!("{name}#{ip}")))
}
