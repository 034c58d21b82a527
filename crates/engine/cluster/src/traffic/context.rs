//! The parts of a cluster that traffic borrows: a [`View`] reads them, and a [`DataPlane`] changes
//! some. A query that needs no mutable access belongs on `View`, where observers can use it too.
//!
//! Invariant: traffic changes the control plane only by sending it packets.

use std::sync::Arc;

use super::{CallTrace, Traffic};
use crate::event::Payload;
use crate::hosts::{Hosts, Master, furthest_apiserver};
use crate::simulator::Simulator;
use crate::topology::{Topology, port};
use crate::{AnySink, Config};
use orrery_api::types::Pod;
use orrery_api::{Collection, Key, Object, Resource};
use orrery_app::{Objects, Sources};
use orrery_cloud::Cloud;
use orrery_images::profile::Profiles;
use orrery_network::{Network, Packet, Transport};
use orrery_sim::{Address, HostId, Rng, Time};
use orrery_terminal::Terminal;

/// Read-only access, for lookups and diagnoses. Nothing that it does can change a run.
pub(super) struct View<'a> {
    pub now: Time,
    pub config: &'a Config,
    pub profiles: &'a Profiles,
    pub topology: &'a Topology,
    /// The control plane, whose apiservers have the Services, pods and NetworkPolicies.
    pub masters: &'a [Master],
    pub cloud: Option<&'a Cloud>,
    /// The generator from which a cloud load balancer derives its choice.
    pub rng: &'a Rng,
    pub network: &'a Network<Payload>,
    pub hosts: &'a Hosts,
    pub traffic: &'a Traffic,
}

impl<'a> View<'a> {
    /// Returns all objects of a resource from the most up-to-date apiserver.
    pub(super) fn collection(&self, resource: Resource) -> Option<&'a Collection> {
        furthest_apiserver(self.masters)?.collection(resource)
    }

    /// Returns a custom resource in its storage version, if the cluster defines it.
    pub(super) fn custom_resource(&self, group: &str, plural: &str) -> Option<Resource> {
        let definitions = self.collection(Resource::CUSTOMRESOURCEDEFINITIONS)?;
        let definition = definitions.get(&Key::new("", &format!("{plural}.{group}")))?.body_value();
        let mut versions = definition.at_path(&["spec", "versions"]).items().iter();
        let stored = versions.find(|version| version.at("storage").as_bool() == Some(true))?;
        Some(Resource::defined(&definition, stored.at("name").text()))
    }

    pub(super) fn app_sources(&self) -> Sources<'_> {
        Sources { objects: self, profiles: self.profiles, assumes_calls: self.config.assumes_calls }
    }
}

impl Objects for View<'_> {
    fn collection(&self, resource: Resource) -> Option<&Collection> {
        Self::collection(self, resource)
    }

    fn deleted_service(&self, key: &Key) -> Option<&Object> {
        self.traffic.deleted_services.get(key)
    }

    fn proxy_config(&self, pod: &Object, container: &str) -> Option<String> {
        let host = self.topology.host(&pod.get::<Pod>()?.spec.node_name)?;
        self.hosts.last_kubelet(host)?.runtime().pod(pod.uid())?.inside()?.proxy_config(container)
    }

    fn custom(&self, group: &str, plural: &str) -> Option<&Collection> {
        Self::collection(self, self.custom_resource(group, plural)?)
    }
}

/// The access that moves traffic during one event.
pub(crate) struct DataPlane<'a> {
    pub(super) config: &'a Config,
    pub(super) profiles: &'a Profiles,
    pub(super) topology: &'a Topology,
    pub(super) masters: &'a [Master],
    pub(super) cloud: Option<&'a Cloud>,
    pub(super) rng: &'a Rng,
    /// Carries packets, schedules the steps of requests and records their hops.
    pub(super) sim: &'a mut Simulator,
    /// The clients and servers in pods, and kube-proxy's rules, which draw a random endpoint.
    pub(super) hosts: &'a mut Hosts,
    /// The clients on the workstation and in SSH sessions.
    pub(super) terminal: &'a mut Arc<Terminal>,
    pub(super) traffic: &'a mut Traffic,
    pub(super) sink: AnySink<'a>,
}

impl DataPlane<'_> {
    pub(super) fn view(&self) -> View<'_> {
        View {
            now: self.sim.now,
            config: self.config,
            profiles: self.profiles,
            topology: self.topology,
            masters: self.masters,
            cloud: self.cloud,
            rng: self.rng,
            network: &self.sim.network,
            hosts: self.hosts,
            traffic: self.traffic,
        }
    }

    /// Sends a packet at its send time.
    pub(super) fn transmit(&mut self, packet: Packet<Payload>) {
        self.sim.transmit(packet.sent, Box::new(packet), self.topology, self.hosts, &mut self.sink);
    }

    /// Sends a packet after the hops of a call, from the port where a host's programs receive
    /// responses.
    pub(super) fn send_packet(
        &mut self,
        host: HostId,
        to: Address,
        payload: Payload,
        trace: &CallTrace,
    ) {
        let from = Address::new(host, port::KUBELET_API);
        if !self.sim.network.is_open(from) {
            self.sim.network.open(from);
        }
        self.transmit(Packet {
            from,
            to,
            via: Transport::Stream,
            through: None,
            sent: self.sim.now + trace.elapsed,
            cause: trace.last,
            payload,
        });
    }
}
