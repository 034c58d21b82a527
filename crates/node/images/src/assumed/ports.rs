//! The ports of an unknown program: those that Services expect, and the protocol of each.
//!
//! A target port is not assumed if another workload behind the Service declares it. The protocol
//! follows `appProtocol`, then well-known numbers, then the port's name. A port that an HTTP probe,
//! an Ingress or an HTTPRoute leads to always takes HTTP.

use super::{ITEMS_MAX, exec_command, handlers, listener, local_port, words};
use crate::container::ContainerInstance;
use crate::images::{Image, base_name};
use crate::listeners::{Handler, Listener, Protocol};
use crate::view::View;
use orrery_api::labels::Selector;
use orrery_api::types::{ObjectMeta, PodSpec, Service, ServicePort};
use orrery_api::{Codec, Value};

/// Returns whether a Service selects a pod of its namespace.
pub fn selects(service: &Service, pod: &ObjectMeta) -> bool {
    let selector = &service.spec.selector;
    !selector.is_empty() && Selector::from_map(selector).matches(&pod.labels)
}

/// Returns the names that a pod gives to a port.
fn names_of(pod: &PodSpec, port: u16) -> impl Iterator<Item = &str> {
    let containers = pod.init_containers.iter().chain(pod.containers.iter());
    let declared = containers.flat_map(|container| container.ports.iter());
    declared.filter(move |it| it.container_port == i32::from(port)).map(|it| it.name.as_str())
}

/// Returns whether a number or a name stands for this port of a pod.
fn refers_to(reference: &Value, pod: &PodSpec, port: u16) -> bool {
    reference.as_int() == Some(port.into())
        || reference.as_str().is_some_and(|name| names_of(pod, port).any(|it| it == name))
}

/// Returns whether a Service's port leads to this port of a pod.
pub fn leads_to(from: &ServicePort, pod: &PodSpec, port: u16) -> bool {
    refers_to(&from.target_port.dump(), pod, port)
}

/// Returns the protocol of an unknown program's port, to which the ports `services` lead.
/// What the pod's own probes and hooks send to the port always works.
pub fn protocol(pod: &PodSpec, port: u16, services: &[&ServicePort]) -> Protocol {
    let app_protocol = services.iter().find_map(|it| it.app_protocol.as_deref());
    let mut names: Vec<&str> = names_of(pod, port).collect();
    names.extend(services.iter().map(|it| it.name.as_str()));
    let mut numbers = vec![port];
    numbers.extend(services.iter().filter_map(|it| u16::try_from(it.port).ok()));
    let derived = Protocol::of_port(app_protocol.unwrap_or_default(), &names, &numbers);
    let derived = derived.unwrap_or(Protocol::Any);
    let contradicts = |handler: &Value| {
        let uses = |field| refers_to(handler.at(field).at("port"), pod, port);
        let command = || exec_command(handler).flat_map(words);
        let is_fetched = command().any(|word| matches!(base_name(word), "curl" | "wget"))
            && command().any(|word| local_port(word) == Some(port));
        let is_tls = handler.at("httpGet").at("scheme").text() == "HTTPS";
        let scheme = if is_tls { Protocol::Https } else { Protocol::Http };
        is_fetched
            || uses("httpGet") && derived != scheme
            || uses("grpc") && derived != Protocol::Grpc
    };
    let containers = pod.init_containers.iter().chain(pod.containers.iter());
    let may_get_tls = derived == Protocol::Http && numbers.contains(&443);
    match may_get_tls || containers.flat_map(handlers).any(contradicts) {
        true => Protocol::Any,
        false => derived,
    }
}

fn is_assumed(listener: &Listener) -> bool {
    matches!(listener.handler, Handler::Other("app"))
}

impl View<'_> {
    /// Makes an unknown program whose manifest names no port listen on a Service's target port,
    /// unless another container of the pod has that port.
    pub fn listen_for_service(&mut self, port: u16) {
        let has_port = |it: &ContainerInstance| {
            it.config.ports.contains(&port) || it.all_listeners().any(|it| it.port == port)
        };
        if self.containers.iter().flatten().any(has_port) {
            return;
        }
        let follows =
            |it: &&mut ContainerInstance| it.follows_services && it.listeners.len() < ITEMS_MAX;
        if let Some(container) = self.containers.iter_mut().flatten().find(follows)
            && let Some(since) = container.assumed_ready_at
        {
            container.listeners.push(listener(port, since));
        }
    }

    /// Sets the protocol of a port, if an unknown program listens on it.
    #[doc(hidden)]
    pub fn assume_protocol(&mut self, port: u16, protocol: Protocol) {
        for container in self.containers.iter_mut().flatten() {
            for listener in &mut container.listeners {
                // A gateway speaks what it is configured to, whatever its ports are called.
                if listener.port == port
                    && listener.protocol != protocol
                    && is_assumed(listener)
                    && !container.config.image.known().is_some_and(Image::is_configurable)
                {
                    listener.protocol = protocol;
                }
            }
        }
    }

    /// Returns whether a Service may yet open a port of the pod, or make it speak HTTP.
    pub(crate) fn depends_on_services(&self, port: u16) -> bool {
        match self.listener(port) {
            Some((_, listener)) => is_assumed(listener) && self.speaks_other_protocol(port),
            None => self.containers.iter().flatten().any(|it| it.follows_services),
        }
    }
}
