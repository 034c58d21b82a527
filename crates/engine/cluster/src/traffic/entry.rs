//! The cluster's entry points into traffic: what it lends, and the queries that observers call.

use std::net::Ipv4Addr;

use super::steady::{Backend, Plan, SteadyTraffic};
use super::{CallError, DataPlane, View};
use crate::{AnySink, Cluster, Sink};
use orrery_api::{Collection, Key, Object, Resource};
use orrery_app::{Objects, Sources, Workload};
use orrery_images::profile::Profiles;
use orrery_sim::HostId;

impl Objects for Cluster {
    fn collection(&self, resource: Resource) -> Option<&Collection> {
        Self::collection(self, resource)
    }

    fn deleted_service(&self, key: &Key) -> Option<&Object> {
        self.traffic.deleted_services.get(key)
    }

    fn proxy_config(&self, pod: &Object, container: &str) -> Option<String> {
        self.traffic_view().proxy_config(pod, container)
    }

    fn custom(&self, group: &str, plural: &str) -> Option<&Collection> {
        Self::collection(self, self.traffic_view().custom_resource(group, plural)?)
    }
}

impl Cluster {
    /// Lends traffic the parts of the cluster that it needs to handle an event.
    pub(crate) fn data_plane<'a>(&'a mut self, sink: &'a mut AnySink) -> DataPlane<'a> {
        DataPlane {
            config: &self.config,
            profiles: &self.profiles,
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
            profiles: &self.profiles,
            topology: &self.topology,
            masters: &self.masters,
            cloud: self.cloud(),
            rng: &self.rng,
            network: &self.sim.network,
            hosts: &self.hosts,
            traffic: &self.traffic,
        }
    }

    /// Returns the image profiles that are loaded.
    #[doc(hidden)]
    pub fn profiles(&self) -> &Profiles {
        &self.profiles
    }

    /// Returns what the graph of the application is read from.
    #[doc(hidden)]
    pub fn app_sources(&self) -> Sources<'_> {
        Sources {
            objects: self,
            profiles: &self.profiles,
            assumes_calls: self.config.assumes_calls,
        }
    }

    /// Returns, for each call of each workload, whether it would connect now.
    #[doc(hidden)]
    pub fn would_connect(&self, workloads: &[Workload]) -> Vec<Vec<Result<(), CallError>>> {
        // A packet draws from the generator of kube-proxy's rules.
        let mut copy = self.clone();
        let mut no_sink = ();
        let mut sink = no_sink.as_any_sink();
        let mut data_plane = copy.data_plane(&mut sink);
        workloads.iter().map(|workload| data_plane.test_calls(workload)).collect()
    }

    /// Returns the endpoints to which the rules of a node send a connection to a port of a Service.
    #[doc(hidden)]
    pub fn service_endpoints(
        &self,
        service: &Key,
        port: u16,
        node: HostId,
    ) -> Option<Vec<Ipv4Addr>> {
        self.traffic_view().service_endpoints(service, port, node)
    }

    /// Returns the way of the packet that recorded this hop last, if that was recent.
    #[doc(hidden)]
    pub fn way_ending_with(&self, hop: orrery_sim::RecordId) -> Option<super::Way> {
        self.traffic.ways.ending_with(hop)
    }

    /// Returns the latest of the pods' traced DNS queries for an address, oldest first.
    #[doc(hidden)]
    pub fn dns_queries(&self) -> impl Iterator<Item = &super::DnsQuery> {
        self.traffic.queries.iter()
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
