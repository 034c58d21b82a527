//! What the cluster keeps about pod traffic between two events.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::RequestId;
use super::connections::Connections;
use super::dependencies::Dependents;
use super::kubectl::PodClients;
use super::pod_calls::PodCallCache;
use super::repeats::LoopLoad;
use super::request::Requests;
use super::spans::SpanTrees;
use super::steady::SteadyTraffic;
use orrery_api::rpc::{ToClient, WatchEvent};
use orrery_api::{Key, Object, Resource};
use orrery_sim::{HostId, Map, VecMap};

/// The most deleted Services that are remembered.
const DELETED_SERVICES_MAX: usize = 10_000;

/// The state of the traffic between pods.
#[derive(Clone, Default, Debug)]
pub(crate) struct Traffic {
    /// Node-network IPs that add-ons announce, and from which hosts. Several hosts may briefly
    /// announce the same IP; the latest wins.
    pub announced_ips: VecMap<Ipv4Addr, Vec<HostId>>,
    pub(super) requests: Requests,
    pub(super) connections: Connections,
    pub(super) steady: SteadyTraffic,
    pub(super) spans: SpanTrees,
    pub(super) ways: super::ways::Ways,
    pub(super) queries: super::queries::Queries,
    pub(super) pod_calls: PodCallCache,
    /// The Services that have been deleted. An assumed call to one fails, where any other address
    /// without a Service is taken to be outside the cluster.
    pub(super) deleted_services: Map<Key, Object>,
    pub(super) dependents: Dependents,
    /// The requests to apiservers that await a response, each with the address that was dialed and
    /// the apiserver's host.
    pub(super) api_requests: VecMap<RequestId, (Ipv4Addr, HostId)>,
    pub(super) loop_load: LoopLoad,
    pub(super) pod_clients: PodClients,
    /// The NetworkPolicies as of the last packet that was checked.
    pub(super) policies: Arc<orrery_network_policy::Policies>,
}

impl Traffic {
    /// Notes the Services whose deletion a message reports to kube-proxy.
    pub(crate) fn note_deleted_services(&mut self, message: &ToClient) {
        let ToClient::Events(_, events) = message else { return };
        for event in events.iter() {
            if let WatchEvent::Deleted(change) = event
                && let Some(object) = &change.before
                && object.resource() == Resource::SERVICES
                && self.deleted_services.len() < DELETED_SERVICES_MAX
                && self.deleted_services.insert(object.key(), object.clone()).is_none()
            {
                self.pod_calls = PodCallCache::default();
            }
        }
    }
}
