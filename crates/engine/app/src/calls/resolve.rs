//! Resolves a host as a pod would, and finds the Service that a wrong name was meant for.

use std::net::Ipv4Addr;

use orrery_api::types::{Service, ServicePort};
use orrery_api::{IntOrString, Key, Object, Resource, Typed, Value};
use orrery_diff::{EditCosts, edit_distance};

use super::address::is_database_port;
use crate::near_miss::{is_near, is_near_unused};
use crate::{Objects, Template};

/// The most Services of the pod's namespace, and of the cluster, that one address is compared with.
const COMPARED_MAX: usize = 200;
/// The longest chain of ExternalName Services that is followed.
const ALIASES_MAX: usize = 4;

/// The view that the pods of one template have of the Services.
#[derive(Clone, Copy)]
pub(super) struct Resolver<'a> {
    pub objects: &'a dyn Objects,
    pub template: &'a Template<'a>,
}

/// Returns the part of a name before `.svc`, if the cluster's domain follows.
fn qualified(host: &str) -> Option<&str> {
    [".svc", ".svc.cluster.local", ".svc.cluster.local."]
        .iter()
        .find_map(|it| host.strip_suffix(it))
}

fn is_headless(service: &Service) -> bool {
    service.spec.cluster_ip == "None"
}

pub(super) fn is_alias(service: &Service) -> bool {
    service.spec.kind == "ExternalName"
}

fn is_tcp(port: &ServicePort) -> bool {
    matches!(port.protocol.as_str(), "" | "TCP")
}

fn target_number(port: &ServicePort) -> i32 {
    match port.target_port {
        IntOrString::Int(number) if number > 0 => number,
        _ => port.port,
    }
}

pub(super) fn has_port(service: &Service, port: u16) -> bool {
    service.spec.ports.iter().any(|it| it.port == i32::from(port))
}

/// Returns whether a Service takes only datagrams, on this port or on all.
pub(super) fn is_for_datagrams(service: &Service, port: u16) -> bool {
    let is_listed = has_port(service, port);
    let mut ports = service.spec.ports.iter().filter(|it| !is_listed || it.port == i32::from(port));
    !service.spec.ports.is_empty() && !ports.any(is_tcp)
}

/// Returns whether a Service forwards a port to that of a database.
pub(super) fn leads_to_database(service: &Service, port: u16) -> bool {
    let mut ports = service.spec.ports.iter().filter(|it| it.port == i32::from(port));
    ports.any(|it| u16::try_from(target_number(it)).is_ok_and(is_database_port))
}

impl<'a> Resolver<'a> {
    fn get(self, namespace: &str, name: &str) -> Option<Typed<Service>> {
        self.objects.get(Resource::SERVICES, &Key::new(namespace, name))?.typed()
    }

    /// Returns the Services of the pod's namespace, then the others.
    fn neighbors(self) -> impl Iterator<Item = &'a Object> {
        let services = self.objects.collection(Resource::SERVICES);
        let namespace = self.template.meta.namespace.as_str();
        services.into_iter().flat_map(move |all| {
            let others =
                all.iter().take(COMPARED_MAX).filter(move |it| it.namespace() != namespace);
            all.in_namespace(namespace).take(COMPARED_MAX).chain(others)
        })
    }

    /// Returns the Service that a host names, or of which it names a pod.
    pub(super) fn service(self, host: &str) -> Option<Typed<Service>> {
        if host.parse::<Ipv4Addr>().is_ok() {
            let mut all = self.neighbors().filter_map(Object::typed::<Service>);
            return all.find(|it| it.spec.cluster_ip == host);
        }
        let own = &self.template.meta.namespace;
        let is_short = qualified(host).is_none();
        let of_pod = |pod: &str, name, namespace| {
            let has_ordinal = pod.ends_with(|c: char| c.is_ascii_digit());
            self.get(namespace, name).filter(|it| has_ordinal || is_headless(it))
        };
        match qualified(host).unwrap_or(host).split('.').collect::<Vec<_>>()[..] {
            [name] if is_short => self.get(own, name),
            [first, second] => {
                self.get(second, first).or_else(|| of_pod(first, second, own).filter(|_| is_short))
            }
            [pod, name, namespace] => of_pod(pod, name, namespace),
            _ => None,
        }
    }

    /// Returns the deleted Service that a host names, or of which it names a pod.
    pub(super) fn deleted_service(self, host: &str) -> Option<Typed<Service>> {
        let own = &self.template.meta.namespace;
        let get = |namespace: &str, name: &str| {
            self.objects.deleted_service(&Key::new(namespace, name))?.typed()
        };
        match qualified(host).unwrap_or(host).split('.').collect::<Vec<_>>()[..] {
            [name] => get(own, name),
            [first, second] => get(second, first).or_else(|| get(own, second)),
            [_, name, namespace] => get(namespace, name),
            _ => None,
        }
    }

    /// Follows ExternalName Services for as long as they name other Services.
    pub(super) fn follow(self, mut service: Typed<Service>) -> Typed<Service> {
        for _ in 0..ALIASES_MAX {
            // The search path does not apply to the target of a CNAME.
            let target = &service.spec.external_name;
            let is_inside = is_alias(&service) && target.contains(".svc.cluster.local");
            let Some(next) = is_inside.then(|| self.service(target)).flatten() else { break };
            service = next;
        }
        service
    }

    /// Returns whether only the cluster's DNS could know a host.
    pub(super) fn is_cluster_name(self, host: &str) -> bool {
        let Some((_, last)) = host.rsplit_once('.') else { return true };
        let services = self.objects.collection(Resource::SERVICES);
        let is_namespace = last == self.template.meta.namespace
            || self.objects.get(Resource::NAMESPACES, &Key::new("", last)).is_some()
            || !last.is_empty()
                && services.is_some_and(|it| it.in_namespace(last).next().is_some());
        qualified(host).is_some() || host.ends_with(".cluster.local") || is_namespace
    }

    /// Returns whether the pods search other domains than the cluster's for a short name.
    pub(super) fn has_other_search_path(self) -> bool {
        let spec = &self.template.spec;
        let policy = spec.other("dnsPolicy").map_or("", Value::text);
        matches!(policy, "Default" | "None")
            || spec.host_network && policy != "ClusterFirstWithHostNet"
            || spec.other("dnsConfig").is_some_and(|it| !it.at("searches").is_empty())
    }

    /// Returns how the nginx of a container forwards requests, in the pod itself or else in the
    /// workload's newest pod in which it runs.
    pub(super) fn running_proxy(self, container: &str) -> Option<String> {
        let Template { workload, meta, .. } = self.template;
        let pods = self.objects.collection(Resource::PODS)?;
        let own =
            pods.get(&Key::new(&meta.namespace, &meta.name)).filter(|it| it.uid() == meta.uid);
        if let Some(pod) = own {
            return self.objects.proxy_config(pod, container);
        }
        let prefix = workload.key();
        let named = pods.starting_at(&prefix).take(COMPARED_MAX);
        let named = named.take_while(|(key, _)| key.as_str().starts_with(prefix.as_str()));
        let running = named.filter_map(|(_, pod)| {
            let config = self.objects.proxy_config(pod, container)?;
            let is_own = crate::top_owner(self.objects, pod).uid() == workload.uid();
            is_own.then_some((pod.meta().creation_timestamp, config))
        });
        running.max_by_key(|(created, _)| *created).map(|(_, config)| config)
    }

    pub(super) fn is_own(self, service: &Typed<Service>) -> bool {
        service.namespace() == self.template.meta.namespace
            && self.template.is_selected_by(&service.spec.selector)
    }

    /// Returns the port that a client of a Service dials if its address has none.
    pub(super) fn default_port(self, service: &Typed<Service>, hint: Option<u16>) -> Option<u16> {
        let ports = service.spec.ports.iter().filter(|it| is_tcp(it));
        let best = ports.min_by_key(|it| match u16::try_from(it.port).ok() {
            port if port == hint => 0,
            Some(port) if port == 80 || is_database_port(port) => 1,
            _ if it.name.contains("metrics") => 3,
            _ => 2,
        });
        // The name of a headless Service resolves to its pods, so nothing translates the port.
        let number = match best {
            Some(port) if !is_headless(service) => Some(port.port),
            Some(port) => match &port.target_port {
                IntOrString::Str(name) => self.container_port(service, name).or(Some(port.port)),
                IntOrString::Int(_) => Some(target_number(port)),
            },
            None if is_headless(service) && hint.is_none() => self.container_port(service, ""),
            None => None,
        };
        number.and_then(|it| u16::try_from(it).ok())
    }

    /// Returns the port of this name behind a Service, or the first if the name is empty.
    fn container_port(self, service: &Typed<Service>, name: &str) -> Option<i32> {
        let templates = crate::workloads_behind(self.objects, service.object());
        let containers = templates.iter().flat_map(|it| it.spec.containers.iter());
        let mut ports = containers.flat_map(|it| it.ports.iter());
        ports.find(|it| name.is_empty() || it.name == name).map(|it| it.container_port)
    }

    /// Returns another workload's Service that has a similar name, and `port` if that is known.
    pub(super) fn near_miss(self, host: &str, port: Option<u16>) -> Option<Key> {
        let is_inside = self.is_cluster_name(host) || host.contains(".svc.");
        let (_, domain) = host.split_once('.').unwrap_or_default();
        if !is_inside && domain.contains('.') {
            return None;
        }
        let name = host.split('.').next()?.replace('_', "-");
        let scored = self.neighbors().filter_map(Object::typed::<Service>).filter_map(|service| {
            let has_misspelled_namespace =
                || service.name() == name && is_near(domain, service.namespace());
            if !is_inside && !has_misspelled_namespace() {
                return None;
            }
            let is_target =
                |port: i32| service.spec.ports.iter().any(|it| target_number(it) == port);
            let fits = port.is_none_or(|it| has_port(&service, it) || is_target(it.into()));
            let is_in_reach = service.namespace() == self.template.meta.namespace
                || host.split('.').nth(1) == Some(service.namespace())
                || service.name() == name;
            if !fits || !is_in_reach || self.is_own(&service) || super::is_apiserver(&service.key())
            {
                return None;
            }
            let distance = || edit_distance(&name, service.name(), EditCosts::LEVENSHTEIN);
            is_near_unused(&name, service.name()).then(|| (distance(), service.key()))
        });
        scored.min_by_key(|(difference, _)| *difference).map(|(_, key)| key)
    }
}
