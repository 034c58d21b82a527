//! Diagnoses failed network calls.

use std::net::Ipv4Addr;

use super::super::Cluster;
use super::Trouble;
use orrery_api::labels::Selector;
use orrery_api::types::{Pod, Service};
use orrery_api::{Key, Object, Resource, Str};
use orrery_network::Flow;
use orrery_sim::HostId;

impl Cluster {
    /// Diagnoses a name that does not resolve.
    pub(super) fn why_unknown(&self, name: &str, namespace: &str) -> Trouble {
        let mut labels = name.split('.');
        let (service, own) = (labels.next().unwrap_or(name), labels.next().unwrap_or(namespace));
        let all = self.collection(Resource::SERVICES);
        let mut others = all.into_iter().flat_map(|all| all.iter());
        if all.is_some_and(|all| all.get(&Key::new(own, service)).is_some()) {
            return Trouble::Nameless(service.into());
        }
        match others.find(|other| other.name() == service) {
            Some(other) => Trouble::Elsewhere(service.into(), other.namespace().into(), own.into()),
            None => Trouble::NoService(service.into(), own.into()),
        }
    }

    /// Diagnoses a Service port that has no endpoints.
    pub(super) fn why_deserted(&mut self, flow: Flow, host: HostId) -> Trouble {
        let service = self.rules_on(host).and_then(|rules| rules.service_at(flow)).cloned();
        let Some(service) = service else { return Trouble::NoServiceAt(flow.to) };
        let node = self.places.name(host).clone();
        self.why_empty(&service).unwrap_or_else(|| Trouble::Lagging(node, service.name().into()))
    }

    /// Diagnoses a Service that has no ready pods; `None` if it has one.
    fn why_empty(&self, service: &Object) -> Option<Trouble> {
        let name = Str::from(service.name());
        let selector = service.get::<Service>().map(|it| it.spec.selector.clone());
        let selector = selector.unwrap_or_default();
        if selector.is_empty() {
            return Some(Trouble::NoSelector(name));
        }
        let labels = selector.iter().map(|(key, value)| format!("{key}={value}").into()).collect();
        let selector = Selector::from_map(&selector);
        let pods = self.collection(Resource::PODS);
        let own = pods.into_iter().flat_map(|pods| pods.in_namespace(service.namespace()));
        let own: Vec<&Object> = own.filter(|pod| selector.matches(&pod.meta().labels)).collect();
        let is_ready = |pod: &&&Object| pod.get::<Pod>().is_some_and(Pod::is_ready);
        match (own.len(), own.iter().filter(is_ready).count()) {
            (0, _) => Some(Trouble::NoPods(name, labels)),
            (1, 0) => Some(Trouble::NotReady(name, own[0].name().into())),
            (all, 0) => Some(Trouble::NoneReady(name, all)),
            _ => None,
        }
    }

    /// Diagnoses a node-network address that no machine serves.
    fn why_unclaimed(&self, ip: Ipv4Addr) -> Trouble {
        let text = ip.to_string();
        let has_it = |service: &&Object| {
            let service = service.get::<Service>();
            let given = service.map(|it| it.status.load_balancer.ingress.clone());
            given.is_some_and(|all| all.iter().any(|one| one.at("ip").text() == text))
        };
        let mut all = self.collection(Resource::SERVICES).into_iter().flat_map(|all| all.iter());
        let Some(service) = all.find(has_it) else { return Trouble::NoMachineAt(ip) };
        let unannounced = || Trouble::Unannounced(service.name().into(), ip);
        self.why_empty(service).unwrap_or_else(unannounced)
    }

    /// Diagnoses a cluster address with no listener, and returns whether the connection is refused
    /// rather than dropped; `None` for external addresses.
    pub(super) fn why_nobody(
        &mut self,
        ip: Ipv4Addr,
        flow: Flow,
        host: HostId,
    ) -> Option<(Trouble, bool)> {
        let is_claimed = self.claimant(ip).is_some();
        let why = match ip.octets() {
            [10, 244, ..] => Trouble::NoPodAt(ip),
            octets if is_claimed || matches!(octets, [10, 96..112, ..]) => {
                let service = self.rules_on(host).and_then(|rules| rules.service_at(flow));
                let Some(service) = service else { return Some((Trouble::NoServiceAt(ip), false)) };
                let ports = service.get::<Service>().map(|it| it.spec.ports.clone());
                let ports = ports.unwrap_or_default();
                let ports = ports.iter().map(|port| port.port.to_string().into()).collect();
                Trouble::NoPort(service.name().into(), flow.port, ports)
            }
            [192, 168, ..] if self.machine_at(ip).is_none() => self.why_unclaimed(ip),
            [192, 168, ..] => Trouble::ClosedAt(flow.port, ip),
            _ => return None,
        };
        Some((why, ip.octets()[0] == 192 && !is_claimed))
    }
}
