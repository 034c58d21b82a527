//! ResourceLocation: resolves a proxied request to the node and port that serve it.
//!
//! Models LogLocation, streamLocation and the ResourceLocation of pods, services and nodes.

use std::sync::Arc;

use super::{
    KUBELET_PORT, ProxyTarget, internal_ip, pod_port_target, service_unreachable, upgrade_failed,
};
use crate::Apiserver;
use orrery_api::rpc::NodeRequest;
use orrery_api::types::Pod;
use orrery_api::{Connect, Key, Object, ProxyOptions, Resource, Status, Str, Value, quote};

/// The metrics ports of etcd, kube-proxy, the controller manager and the scheduler.
const METRICS_PORTS: [i64; 4] = [2381, 10249, 10257, 10259];

impl Apiserver {
    /// Resolves the target of a log, exec, attach or port-forward request. Models LogLocation and
    /// streamLocation.
    pub(super) fn container_target(
        &self,
        key: &Key,
        connect: &Arc<Connect>,
    ) -> Result<Option<ProxyTarget>, Status> {
        let pod = self.pod(key)?.get::<Pod>().ok_or_else(|| Status::internal_error("no pod"))?;
        let container = match **connect {
            Connect::PortForward(_) => Str::default(),
            _ => resolve_container(pod, key.name(), connect.container())?,
        };
        let node = pod.spec.node_name.clone();
        if node.is_empty() {
            return match **connect {
                Connect::Log(_) => Ok(None),
                _ => Err(upgrade_failed(&format!(
                    "pod {} does not have a host assigned",
                    key.name()
                ))),
            };
        }
        let request = NodeRequest { pod: key.clone(), container, how: connect.clone() };
        Ok(Some(ProxyTarget { node, request, pod: None }))
    }

    /// Resolves the target of `pods/proxy`. Models the pods' ResourceLocation.
    pub(super) fn pod_target(
        &self,
        key: &Key,
        options: &ProxyOptions,
    ) -> Result<Option<ProxyTarget>, Status> {
        let pod = self.pod(key)?.get::<Pod>().ok_or_else(|| Status::internal_error("no pod"))?;
        if pod.status.pod_ip.is_empty() {
            return Err(Status::bad_request("address not allowed"));
        }
        let ports = || pod.spec.containers.iter().flat_map(|container| container.ports.iter());
        let port = match options.port.as_str() {
            "" => ports()
                .next()
                .map_or("80".into(), |port| Str::from(port.container_port.to_string())),
            port => match ports().find(|candidate| candidate.name == port) {
                Some(candidate) => candidate.container_port.to_string().into(),
                None => port.into(),
            },
        };
        let node = pod.spec.node_name.clone();
        Ok(Some(pod_port_target(node, key.clone(), &pod.status.pod_ip, port, options)))
    }

    /// Resolves the target of `services/proxy`. Models the services' ResourceLocation.
    pub(super) fn service_target(
        &mut self,
        key: &Key,
        options: &ProxyOptions,
    ) -> Result<Option<ProxyTarget>, Status> {
        let service = self.cache.get(Resource::SERVICES, key);
        let service =
            service.ok_or_else(|| Status::not_found(Resource::SERVICES, key.name()))?.to_value();
        let ports = service.at_path(&["spec", "ports"]).items();
        let name = quote(key.name());
        let port = match options.port.parse::<i64>() {
            Ok(number) => {
                let found = ports.iter().find(|port| port.at("port").as_int() == Some(number));
                let found = found.ok_or_else(|| {
                    let text = format!("no service port {number} found for service {name}");
                    Status::unavailable(text)
                })?;
                found.at("name").text().to_owned()
            }
            Err(_) => options.port.to_string(),
        };
        self.pick_endpoint(key, &port, options).map(Some)
    }

    /// Picks a random ready endpoint of a Service.
    pub(crate) fn pick_endpoint(
        &mut self,
        service: &Key,
        port: &str,
        options: &ProxyOptions,
    ) -> Result<ProxyTarget, Status> {
        let slices = self.cache.collection(Resource::ENDPOINTSLICES);
        let slices = slices.into_iter().flat_map(|all| all.in_namespace(service.namespace()));
        let is_of_service = |slice: &&Object| {
            let labels = &slice.meta().labels;
            labels.iter().any(|(name, value)| {
                *name == "kubernetes.io/service-name" && *value == service.name()
            })
        };
        let mut ready: Vec<(Value, i64)> = Vec::new();
        for slice in slices.filter(is_of_service).map(Object::to_value) {
            let ports = slice.at("ports").items();
            let Some(port) = ports.iter().find(|candidate| candidate.at("name").text() == port)
            else {
                continue;
            };
            let number = port.at("port").as_int().unwrap_or(0);
            let endpoints = slice.at("endpoints").items().iter();
            let is_ready =
                |e: &&Value| e.at_path(&["conditions", "ready"]).as_bool() != Some(false);
            ready.extend(endpoints.filter(is_ready).map(|endpoint| (endpoint.clone(), number)));
        }
        if ready.is_empty() {
            let text = format!("no endpoints available for service {}", quote(service.name()));
            return Err(Status::unavailable(text));
        }
        let at = self.rng.below(ready.len() as u64) as usize;
        let (endpoint, number) = &ready[at];
        let ip = endpoint.at("addresses").items().first().map_or("", Value::text);
        let pod = Key::new(service.namespace(), endpoint.at_path(&["targetRef", "name"]).text());
        let node = endpoint.at("nodeName").text().into();
        Ok(pod_port_target(node, pod, ip, number.to_string().into(), options))
    }

    /// Resolves the target of `nodes/proxy`: a port of the node itself, or a Service's NodePort.
    pub(super) fn node_target(
        &mut self,
        key: &Key,
        options: &ProxyOptions,
    ) -> Result<Option<ProxyTarget>, Status> {
        let name = key.name();
        let Some(node) = self.cache.get(Resource::NODES, &Key::new("", name)) else {
            return Err(Status::not_found(Resource::NODES, name));
        };
        let requested = options.port.parse::<i64>().ok();
        let is_metrics_port =
            |port| options.request.path == "/metrics" && METRICS_PORTS.contains(&port);
        if requested.is_none_or(|port| port == i64::from(KUBELET_PORT) || is_metrics_port(port)) {
            let connect = Arc::new(Connect::Proxy(options.clone()));
            let request =
                NodeRequest { pod: Key::default(), container: Str::default(), how: connect };
            return Ok(Some(ProxyTarget { node: name.into(), request, pod: None }));
        }
        let services = self.cache.collection(Resource::SERVICES);
        let found = services.into_iter().flat_map(|all| all.iter()).find_map(|service| {
            let value = service.to_value();
            let ports = value.at_path(&["spec", "ports"]).items();
            let port = ports.iter().find(|port| port.at("nodePort").as_int() == requested)?;
            Some((service.key(), port.at("name").text().to_owned()))
        });
        let Some((service, port)) = found else {
            // Nothing listens on this port.
            let host = format!("{}:{}", internal_ip(node), options.port);
            return Err(service_unreachable(&host, "connect: connection refused"));
        };
        self.pick_endpoint(&service, &port, options).map(Some)
    }
}

/// Resolves the requested container name, defaulting to the only container. Models
/// validateContainer.
fn resolve_container(pod: &Pod, name: &str, requested: &str) -> Result<Str, Status> {
    let spec = &pod.spec;
    let ephemeral = || spec.ephemeral_containers.iter();
    let all = || spec.containers.iter().chain(spec.init_containers.iter()).chain(ephemeral());
    if !requested.is_empty() {
        let found = all().find(|container| container.name == requested);
        let text = || format!("container {requested} is not valid for pod {name}");
        return found.map(|found| found.name.clone()).ok_or_else(|| Status::bad_request(text()));
    }
    if let [only] = &spec.containers[..] {
        return Ok(only.name.clone());
    }
    let all = spec.init_containers.iter().chain(spec.containers.iter()).chain(ephemeral());
    let names: Vec<&str> = all.map(|container| container.name.as_str()).collect();
    Err(Status::bad_request(format!(
        "a container name must be specified for pod {name}, choose one of: [{}]",
        names.join(" ")
    )))
}
