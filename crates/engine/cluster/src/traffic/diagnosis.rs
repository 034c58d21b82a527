//! Diagnoses failed network calls.

use std::net::Ipv4Addr;

use super::{CallError, View};
use orrery_api::labels::Selector;
use orrery_api::types::{Pod, Service};
use orrery_api::{Key, Object, Resource, Str};
use orrery_network::Flow;
use orrery_sim::HostId;

impl View<'_> {
    /// Diagnoses a name that does not resolve.
    pub(super) fn diagnose_unknown_name(&self, name: &str, namespace: &str) -> CallError {
        let mut labels = name.split('.');
        let service = labels.next().unwrap_or(name);
        let searched = labels.next().unwrap_or(namespace);
        let all = self.collection(Resource::SERVICES);
        let mut others = all.into_iter().flat_map(|all| all.iter());
        let is_headless = |namespace: &str, name: &str| {
            let service = all?.get(&Key::new(namespace, name))?.get::<Service>()?;
            Some(service.spec.cluster_ip == "None")
        };
        match is_headless(searched, service) {
            Some(true) => return CallError::Nameless(service.into()),
            Some(false) => return CallError::Unresolved(service.into()),
            None => {}
        }
        // In `db-0.db`, the second label is the Service.
        if name.contains('.')
            && is_headless(labels.next().unwrap_or(namespace), searched) == Some(true)
        {
            return CallError::NoSuchMember(searched.into(), service.into());
        }
        match others.find(|other| other.name() == service) {
            Some(other) => {
                CallError::Elsewhere(service.into(), other.namespace().into(), searched.into())
            }
            None => CallError::NoService(service.into(), searched.into()),
        }
    }

    /// Diagnoses a Service port that has no endpoints. `service` is the one that the rules of
    /// `host` have at the destination.
    pub(super) fn diagnose_no_endpoints(
        &self,
        flow: Flow,
        host: HostId,
        service: Option<&Object>,
    ) -> CallError {
        let Some(service) = service else { return CallError::NoServiceAt(flow.to) };
        let node = self.topology.name(host).clone();
        let name = Str::from(service.name());
        match self.diagnose_no_ready_pods(service) {
            Some(error) => error,
            None if self.lacks_local_pod(flow, &node, service) => CallError::NoLocalPod(node, name),
            None => CallError::Lagging(node, name),
        }
    }

    /// Returns whether a flow may only go to pods on `node`, where the Service has no ready one.
    fn lacks_local_pod(&self, flow: Flow, node: &str, object: &Object) -> bool {
        let Some(Service { spec, .. }) = object.get::<Service>() else { return false };
        let field = match spec.cluster_ip == flow.to.to_string() {
            true => "internalTrafficPolicy",
            false => "externalTrafficPolicy",
        };
        let selector = Selector::from_map(&spec.selector);
        let pods = self.collection(Resource::PODS);
        let pods = pods.into_iter().flat_map(|pods| pods.in_namespace(object.namespace()));
        let mut selected = pods.filter(|pod| selector.matches(&pod.meta().labels));
        let serves = |pod: &Pod| pod.is_ready() && pod.spec.node_name == node;
        let is_local = spec.other(field).is_some_and(|it| it.text() == "Local");
        is_local && !selected.any(|pod| pod.get::<Pod>().is_some_and(serves))
    }

    /// Diagnoses a Service that has no ready pods; `None` if it has one.
    pub(super) fn diagnose_no_ready_pods(&self, service: &Object) -> Option<CallError> {
        let name = Str::from(service.name());
        let selector = service.get::<Service>().map(|it| it.spec.selector.clone());
        let selector = selector.unwrap_or_default();
        if selector.is_empty() {
            return Some(CallError::NoSelector(name));
        }
        let labels = || selector.iter().map(|(key, value)| format!("{key}={value}").into());
        let selector = Selector::from_map(&selector);
        let pods = self.collection(Resource::PODS);
        let selected = pods.into_iter().flat_map(|pods| pods.in_namespace(service.namespace()));
        let selected: Vec<&Object> =
            selected.filter(|pod| selector.matches(&pod.meta().labels)).collect();
        let is_ready = |pod: &&&Object| pod.get::<Pod>().is_some_and(Pod::is_ready);
        match (selected.len(), selected.iter().filter(is_ready).count()) {
            (0, _) => Some(CallError::NoPods(name, labels().collect())),
            (1, 0) => Some(CallError::NotReady(name, selected[0].name().into())),
            (all, 0) => Some(CallError::NoneReady(name, all)),
            _ => None,
        }
    }

    /// Diagnoses a load balancer's or a node-network address that no machine serves.
    pub(super) fn diagnose_unannounced_ip(&self, ip: Ipv4Addr) -> CallError {
        let text = ip.to_string();
        let has_ip = |service: &&Object| {
            let service = service.get::<Service>();
            let ingress = service.map(|it| it.status.load_balancer.ingress.clone());
            ingress.is_some_and(|all| all.iter().any(|one| one.at("ip").text() == text))
        };
        let mut all = self.collection(Resource::SERVICES).into_iter().flat_map(|all| all.iter());
        let Some(service) = all.find(has_ip) else { return CallError::NoMachineAt(ip) };
        let unannounced = || match self.cloud.and_then(|cloud| cloud.balancer_at(ip)) {
            Some(_) => CallError::NoHealthyNode(service.name().into()),
            None => CallError::Unannounced(service.name().into(), ip),
        };
        self.diagnose_no_ready_pods(service).unwrap_or_else(unannounced)
    }

    /// Diagnoses a packet to a Service address that no rule of `host` has matched. `service` is the
    /// one that those rules have at the destination.
    pub(super) fn diagnose_no_rule(
        &self,
        flow: Flow,
        host: HostId,
        service: Option<&Object>,
    ) -> CallError {
        if let Some(service) = service {
            let ports = service.get::<Service>().map(|it| it.spec.ports.clone());
            let ports = ports.unwrap_or_default();
            let protocol = flow.protocol.to_string().to_uppercase();
            // The connection began before the rules had the Service, and keeps its destination.
            if ports.iter().any(|it| it.port == i32::from(flow.port) && it.protocol == protocol) {
                return CallError::Lagging(self.topology.name(host).clone(), service.name().into());
            }
            let ports = ports.iter().map(|port| port.port.to_string().into()).collect();
            return CallError::NoPort(service.name().into(), flow.port, ports);
        }
        let has_ip = |service: &Service| service.spec.cluster_ip == flow.to.to_string();
        let mut stored = self.collection(Resource::SERVICES).into_iter().flat_map(|all| all.iter());
        match stored.find(|it| it.get::<Service>().is_some_and(has_ip)) {
            Some(service) => {
                CallError::Lagging(self.topology.name(host).clone(), service.name().into())
            }
            None => CallError::NoServiceAt(flow.to),
        }
    }
}
