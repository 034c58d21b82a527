//! The three parties that must agree for a request to succeed: the pod, its EndpointSlice and the
//! rules of the client's node. These queries are for observers, and change nothing.

use std::net::Ipv4Addr;

use super::{Backend, Plan};
use crate::traffic::{CallError, Traffic, View};
use orrery_api::types::EndpointSlice;
use orrery_api::{Key, Object, Resource};
use orrery_sim::HostId;

const SERVICE_LABEL: &str = "kubernetes.io/service-name";

impl View<'_> {
    /// Returns the ready endpoints of a Service.
    pub(crate) fn ready_endpoints(&self, service: &Key) -> Vec<Ipv4Addr> {
        let is_own = |it: &&Object| it.meta().label(SERVICE_LABEL) == Some(service.name());
        let all = self.collection(Resource::ENDPOINTSLICES).into_iter();
        let all = all.flat_map(|it| it.in_namespace(service.namespace()));
        let slices = all.filter(is_own).filter_map(Object::get::<EndpointSlice>);
        let endpoints = slices.flat_map(|slice| slice.body.endpoints.iter());
        let ready = endpoints.filter(|it| it.conditions.ready != Some(false));
        ready.filter_map(|it| it.addresses.first()?.parse().ok()).collect()
    }

    /// Returns the endpoints to which the rules of a node send the requests of `plan`; `None` if an
    /// ingress controller chooses them.
    pub(crate) fn endpoints_in_rules(&self, plan: &Plan, node: HostId) -> Option<Vec<Ipv4Addr>> {
        self.service_endpoints(&plan.service, plan.port, node).filter(|_| !plan.is_ingress)
    }

    /// Returns the endpoints to which the rules of a node send a connection to a port of a Service.
    pub(crate) fn service_endpoints(
        &self,
        service: &Key,
        port: u16,
        node: HostId,
    ) -> Option<Vec<Ipv4Addr>> {
        let endpoints = self.hosts.rules(node)?.endpoints_of(service, port, None);
        Some(endpoints.into_iter().map(|(ip, _)| ip).collect())
    }

    /// Returns whether the rules of a node send the requests of `plan` elsewhere than they will
    /// after a sync.
    pub(crate) fn has_stale_endpoints(&self, plan: &Plan, node: HostId) -> bool {
        let rules = self.hosts.rules(node);
        let slices = self.collection(Resource::ENDPOINTSLICES);
        rules.zip(slices).is_some_and(|(rules, slices)| {
            let service = &plan.service;
            let port = plan.port;
            rules.endpoints_of(service, port, None)
                != rules.endpoints_of(service, port, Some(slices))
        })
    }

    /// Returns whether a pod would answer a request of `plan` from a node in time.
    pub(crate) fn is_serving(&self, backend: &Backend, plan: &Plan, from: HostId) -> bool {
        let Some((host, pod)) = self.pod_at(backend.ip) else { return false };
        let responds = |kubelet: &orrery_kubelet::Kubelet| {
            // Asking a pod's programs runs them up to the present.
            kubelet.clone().responds((pod.uid(), backend.port), plan.timeout, self.now)
        };
        self.network.is_reachable(from, None, host)
            && (self.hosts.is_addon(host, &pod.key(), backend.port)
                || self.hosts.last_kubelet(host).is_some_and(responds))
    }
}

impl Traffic {
    /// Returns the addresses without a pod that steady requests are waiting to connect to.
    pub(crate) fn missing_backends(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.requests.all.iter().filter_map(|(_, request)| match request.trace.error {
            Some(CallError::NoPodAt(ip)) => Some(ip),
            _ => None,
        })
    }
}
