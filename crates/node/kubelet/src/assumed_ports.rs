//! Opens the ports that Services expect of unknown programs.
//!
//! Models no part of the kubelet. Invariant: a port stays open when a Service stops leading to it,
//! as a real program's does.

use std::sync::Arc;

use super::Kubelet;
use super::node_context::NodeContext;
use super::worker::PodWorker;
use orrery_api::rpc::WatchEvent;
use orrery_api::types::{Pod, Service, ServicePort, Uid};
use orrery_api::{Codec, Typed};
use orrery_images::{Protocol, assumed};
use orrery_sim::Time;

/// The maximum number of ports that are remembered for one pod.
const PORTS_MAX: usize = 100;

/// What objects that a kubelet does not watch tell of a pod's port.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PortContext {
    pub port: u16,
    pub protocol: Protocol,
    /// True if another workload behind the pod's Service declares the port.
    pub is_of_other_workload: bool,
    /// A number that changes with the objects that this was read from.
    pub version: u64,
}

/// What is known of a pod's ports besides its spec and the current Services.
#[derive(Clone, Default, Debug)]
pub(crate) struct AssumedPorts {
    /// The target ports of Services that have selected the pod.
    former_targets: Vec<u16>,
    contexts: Vec<PortContext>,
}

impl AssumedPorts {
    /// Remembers the target ports of a Service that may stop selecting the pod.
    pub(crate) fn keep_open(&mut self, service: &Service) {
        let numbers = service.spec.ports.iter().filter_map(|it| it.target_port.dump().as_int());
        for port in numbers.filter_map(|it| u16::try_from(it).ok()) {
            if !self.former_targets.contains(&port) && self.former_targets.len() < PORTS_MAX {
                self.former_targets.push(port);
            }
        }
    }

    pub(crate) fn context(&self, port: u16) -> Option<&PortContext> {
        self.contexts.iter().find(|it| it.port == port)
    }
}

/// Returns the Services that select a pod.
pub(crate) fn services_of<'a>(pod: &Typed<Pod>, host: &'a NodeContext) -> Vec<&'a Service> {
    let Some(all) = host.objects.services() else { return Vec::new() };
    let services = all.in_namespace(pod.namespace()).filter_map(|it| it.get::<Service>());
    services.filter(|it| assumed::selects(it, pod.meta())).collect()
}

impl PodWorker {
    /// Returns the ports of Services that lead to a port of the pod.
    fn service_ports<'a>(&self, port: u16, host: &'a NodeContext) -> Vec<&'a ServicePort> {
        let all = services_of(&self.pod, host).into_iter().flat_map(|it| it.spec.ports.iter());
        all.filter(|it| assumed::leads_to(it, &self.pod.spec, port)).collect()
    }

    fn is_expected_on(&self, port: u16, host: &NodeContext) -> bool {
        let known = &self.assumed_ports;
        !known.context(port).is_some_and(|it| it.is_of_other_workload)
            && (known.former_targets.contains(&port) || !self.service_ports(port, host).is_empty())
    }

    fn assumed_protocol(&self, port: u16, host: &NodeContext) -> Protocol {
        match self.assumed_ports.context(port) {
            Some(context) => context.protocol,
            None => assumed::protocol(&self.pod.spec, port, &self.service_ports(port, host)),
        }
    }
}

impl Kubelet {
    /// Remembers the ports that Services expected before these events.
    pub(crate) fn keep_ports_of_changed_services(&mut self, events: &[WatchEvent]) {
        for event in events {
            let (WatchEvent::Modified(change) | WatchEvent::Deleted(change)) = event else {
                continue;
            };
            let Some(before) = &change.before else { continue };
            let Some(service) = before.get::<Service>() else { return };
            let selected = self.workers.values().filter(|it| {
                it.pod.namespace() == before.namespace() && assumed::selects(service, it.pod.meta())
            });
            for pod in selected.map(|it| it.uid()).collect::<Vec<_>>() {
                if let Some(worker) = self.workers.get_mut(&pod) {
                    Arc::make_mut(worker).assumed_ports.keep_open(service);
                }
            }
        }
    }

    /// Returns what [`Self::set_port_context`] has last said of a pod's port.
    #[doc(hidden)]
    pub fn port_context(&self, pod: Uid, port: u16) -> Option<PortContext> {
        self.workers.get(&pod)?.assumed_ports.context(port).copied()
    }

    /// Tells an unknown program what the rest of the cluster expects of one of its ports.
    #[doc(hidden)]
    pub fn set_port_context(&mut self, pod: Uid, context: PortContext, now: Time) {
        let Some(worker) = self.workers.get_mut(&pod) else { return };
        let contexts = &mut Arc::make_mut(worker).assumed_ports.contexts;
        contexts.retain(|it| it.port != context.port);
        contexts.truncate(PORTS_MAX - 1);
        contexts.push(context);
        self.update_protocol(pod, context.port, now);
    }

    /// Gives an unknown program's port the protocol that is expected of it now.
    pub(crate) fn update_protocol(&mut self, pod: Uid, port: u16, now: Time) {
        let Some(worker) = self.workers.get(&pod) else { return };
        worker.start_interpreting(&mut self.host);
        let protocol = worker.assumed_protocol(port, &self.host);
        self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            if let Some(mut view) = inside.any_view(disks) {
                view.assume_protocol(port, protocol);
            }
        });
    }

    /// Returns whether a pod accepts connections to a port from the address `client`.
    pub(crate) fn listens(&mut self, pod: Uid, (port, client): (u16, &str), now: Time) -> bool {
        let Some(worker) = self.workers.get(&pod).filter(|worker| !worker.has_injected_failure)
        else {
            return false;
        };
        worker.start_interpreting(&mut self.host);
        let is_open = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            let mut view = inside.any_view(disks)?;
            // A container that has restarted knows only its pod's spec.
            if let Some(context) = worker.assumed_ports.context(port) {
                view.assume_protocol(port, context.protocol);
            }
            Some(view.listener_for(port, client).is_some())
        });
        let is_open = is_open.flatten() == Some(true);
        if is_open || !worker.is_expected_on(port, &self.host) {
            return is_open;
        }
        let protocol = worker.assumed_protocol(port, &self.host);
        let has_opened = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            let mut view = inside.any_view(disks)?;
            view.listen_for_service(port);
            view.assume_protocol(port, protocol);
            Some(view.listener_for(port, client).is_some())
        });
        has_opened.flatten() == Some(true)
    }
}
