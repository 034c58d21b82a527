//! The cluster's entry points into traffic: what it lends, and the queries that observers call.

use std::net::Ipv4Addr;

use super::steady::{Backend, Plan, SteadyTraffic};
use super::{DataPlane, View};
use crate::{AnySink, Cluster};
use orrery_api::{Key, Object};
use orrery_sim::HostId;

impl Cluster {
    /// Lends traffic the parts of the cluster that it needs to handle an event.
    pub(crate) fn data_plane<'a>(&'a mut self, sink: &'a mut AnySink) -> DataPlane<'a> {
        DataPlane {
            config: &self.config,
            topology: &self.topology,
            masters: &self.masters,
            cloud: self.cloud_state.as_deref().map(|state| &state.cloud),
            rng: &self.rng,
            sim: &mut self.sim,
            hosts: &mut self.hosts,
            terminal: &mut self.terminal,
            traffic: &mut self.traffic,
            sink: sink.reborrow(),
        }
    }

    fn traffic_view(&self) -> View<'_> {
        View {
            now: self.sim.now,
            config: &self.config,
            topology: &self.topology,
            masters: &self.masters,
            cloud: self.cloud(),
            rng: &self.rng,
            network: &self.sim.network,
            hosts: &self.hosts,
            traffic: &self.traffic,
        }
    }

    /// Returns the steady traffic and its results.
    #[doc(hidden)]
    pub fn steady_traffic(&self) -> &SteadyTraffic {
        &self.traffic.steady
    }

    /// Returns the ready endpoints of a Service.
    #[doc(hidden)]
    pub fn ready_endpoints(&self, service: &Key) -> Vec<Ipv4Addr> {
        self.traffic_view().ready_endpoints(service)
    }

    /// Returns the endpoints to which the rules of a node send the requests of `plan`; `None` if an
    /// ingress controller chooses them.
    #[doc(hidden)]
    pub fn endpoints_in_rules(&self, plan: &Plan, node: HostId) -> Option<Vec<Ipv4Addr>> {
        self.traffic_view().endpoints_in_rules(plan, node)
    }

    /// Returns whether the rules of a node send the requests of `plan` elsewhere than they will
    /// after a sync.
    #[doc(hidden)]
    pub fn has_stale_endpoints(&self, plan: &Plan, node: HostId) -> bool {
        self.traffic_view().has_stale_endpoints(plan, node)
    }

    /// Returns the addresses without a pod that steady requests are waiting to connect to.
    #[doc(hidden)]
    pub fn missing_backends(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.traffic.missing_backends()
    }

    /// Returns the pod with an address.
    #[doc(hidden)]
    pub fn backend_pod(&self, ip: Ipv4Addr) -> Option<Object> {
        self.traffic_view().pod_at(ip).map(|(_, pod)| pod)
    }

    /// Returns whether a pod would answer a request of `plan` from a node in time.
    #[doc(hidden)]
    pub fn is_serving(&self, backend: &Backend, plan: &Plan, from: HostId) -> bool {
        self.traffic_view().is_serving(backend, plan, from)
    }
}
