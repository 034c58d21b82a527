//! Requests proxied to a node: `log`, `exec`, `attach`, `portforward` and `proxy`.
//!
//! Models pkg/registry/core/pod/strategy.go (LogLocation, ExecLocation, ResourceLocation),
//! pkg/registry/core/{service,node} ResourceLocation, and the streams of
//! apiserver/pkg/registry/generic/rest and apimachinery/pkg/util/proxy.
//!
//! Departure: kube-proxy is not modeled here. `services/NAME/proxy` picks a ready endpoint, as
//! upstream's apiserver does. For a NodePort (`nodes/NAME:PORT/proxy`) the apiserver also picks the
//! endpoint, in place of kube-proxy, and sends directly to that endpoint's node.
//!
//! Invariant: streamed data is forwarded, never stored; a request ends when either side
//! disconnects.

use std::sync::Arc;

use super::jobs::Job;
use super::{Apiserver, Message, Out};
use orrery_api::channel::ERROR;
use orrery_api::rpc::{Answer, Call, FromNode, NodeRequest, ToClient, ToNode};
use orrery_api::types::{Node, Pod};
use orrery_api::{
    Connect, HttpResponse, Key, List, Object, ProxyOptions, Reason, Resource, Status, Str, Value,
    quote,
};
use orrery_sim::{Address, Duration, Time};

/// A connection that fails after this long counts as timed out; a refusal is immediate.
pub(super) const SILENCE: Duration = Duration::from_secs(10);
/// The kubelet port that nodes report.
const KUBELET_PORT: u16 = 10250;
/// The metrics ports of etcd, kube-proxy, the controller manager and the scheduler.
const METRICS_PORTS: [i64; 4] = [2381, 10249, 10257, 10259];

/// A request that has been proxied to a node.
#[derive(Clone, Debug)]
pub struct Reach {
    job: Job,
    node: Address,
    since: Time,
    /// The request URL, for error messages; `host` is the dialed `ip:port`.
    url: String,
    host: String,
    is_answered: bool,
}

/// The destination of a proxied request.
pub(super) struct Target {
    /// The node name.
    pub node: Str,
    /// The request for its kubelet.
    pub request: NodeRequest,
    /// The pod's `ip:port`, if the destination is a pod.
    pod: Option<String>,
}

impl Apiserver {
    /// Resolves the target node of a request and proxies the request to it.
    pub(super) fn connect(&mut self, job: Job, out: &mut Out) {
        let Call::Connect { resource, key, how } = job.call.clone() else { return };
        let target = match (&*how, resource) {
            (Connect::Proxy(options), Resource::SERVICES) => self.service_target(&key, options),
            (Connect::Proxy(options), Resource::NODES) => self.node_target(&key, options),
            (Connect::Proxy(options), _) => self.pod_target(&key, options),
            _ => self.container_target(&key, &how),
        };
        let unspoken = job.form().and_then(|form| form.unspoken());
        match (target, unspoken) {
            (Err(status), None) => self.refuse(job, status, out),
            (Err(status), _) | (_, Some(status)) => self.finish(job, Err(status), out),
            (Ok(Some(target)), _) => self.reach(job, target, out),
            (Ok(None), _) => {
                // The pod is not scheduled yet, so it has no logs.
                let empty = HttpResponse::new(204, "text/plain", "");
                self.finish(job, Ok(Answer::Http(empty.into())), out);
            }
        }
    }

    /// Cancels the proxied requests whose (client, request ID) satisfies `is_match`.
    pub(super) fn let_go(&mut self, is_it: impl Fn((Address, u32)) -> bool, out: &mut Out) {
        let gone = |reach: &Reach| reach.job.client.is_some_and(&is_it);
        let ids: Vec<u32> =
            self.reaches.iter().filter(|(_, reach)| gone(reach)).map(|(id, _)| *id).collect();
        for id in ids {
            if let Some(reach) = self.reaches.remove(&id) {
                out.send(reach.node, Message::Node(ToNode::Cancel(id)));
            }
        }
    }

    /// Forwards a client's stdin to the running process.
    pub(super) fn pass_input(&mut self, client: (Address, u32), text: Str, out: &mut Out) {
        let mut reaches = self.reaches.iter();
        if let Some((id, reach)) = reaches.find(|(_, reach)| reach.job.client == Some(client)) {
            out.send(reach.node, Message::Node(ToNode::Input(*id, text)));
        }
    }

    /// Handles a kubelet's response or stream data.
    pub(super) fn on_node(&mut self, message: FromNode, out: &mut Out) {
        match message {
            FromNode::Answer(id, answer) => {
                let Some(mut reach) = self.reaches.remove(&id) else { return };
                let job = reach.job.clone();
                if answer.streams {
                    reach.is_answered = true;
                    self.reaches.insert(id, reach);
                    return self.finish(job, Ok(Answer::Http(answer)), out);
                }
                let is_proxy = matches!(&job.call, Call::Connect { how, .. }
                    if matches!(**how, Connect::Proxy(_)));
                if answer.code < 400 || is_proxy {
                    return self.finish(job, Ok(Answer::Http(answer)), out);
                }
                let status = match &job.call {
                    Call::Connect { how, .. } if matches!(**how, Connect::Log(_)) => {
                        refusal(&answer)
                    }
                    _ => not_upgraded(&answer.body),
                };
                self.refuse(job, status, out);
            }
            FromNode::More(id, text) => {
                let Some(reach) = self.reaches.get(&id) else { return };
                if let Some((client, number)) = reach.job.client {
                    let more = ToClient::Frames(number, List::default(), text);
                    out.send_after(self.settings.costs.notify, client, Message::Client(more));
                }
            }
            FromNode::End(id) => {
                let Some(reach) = self.reaches.remove(&id) else { return };
                self.close(&reach.job, out);
            }
            FromNode::Refused(id) => {
                let Some(reach) = self.reaches.remove(&id) else { return };
                let status = unreached(&reach.host, "connect: connection refused");
                self.finish(reach.job, Err(status), out);
            }
        }
    }

    /// Ends the requests proxied to a node whose connection broke or was never established.
    pub(super) fn on_node_lost(&mut self, node: Address, out: &mut Out) {
        let lost = |reach: &Reach| reach.node == node;
        let ids: Vec<u32> =
            self.reaches.iter().filter(|(_, reach)| lost(reach)).map(|(id, _)| *id).collect();
        for id in ids {
            let Some(reach) = self.reaches.remove(&id) else { continue };
            if reach.is_answered {
                self.close(&reach.job, out);
                continue;
            }
            let why = match out.now().since(reach.since) >= SILENCE {
                true => "i/o timeout",
                false => "connect: connection refused",
            };
            self.refuse_to_reach(reach.job, (&reach.url, &reach.host), why, out);
        }
    }

    /// Fails a proxied request. For exec and attach, the connection is upgraded first and the error
    /// is sent on the error channel.
    fn refuse(&mut self, job: Job, status: Status, out: &mut Out) {
        let Call::Connect { how, .. } = &job.call else { return };
        match **how {
            Connect::Exec(_) | Connect::Attach(_) => {
                let text = format!("{ERROR}{}", super::http::failure(&status));
                let opened = HttpResponse::new(101, "text/plain", "");
                let opened = HttpResponse { streams: true, ..opened };
                let client = job.client;
                self.finish(job.clone(), Ok(Answer::Http(opened.into())), out);
                if let Some((client, number)) = client {
                    let more = ToClient::Frames(number, List::default(), text.into());
                    let after = self.settings.costs.read;
                    out.send_after(after, client, Message::Client(more));
                    self.close(&job, out);
                }
            }
            Connect::Log(_) | Connect::Proxy(_) | Connect::PortForward(_) => {
                self.finish(job, Err(status), out);
            }
        }
    }

    /// Fails a request whose node or pod cannot be dialed, with the message for its kind of
    /// connection.
    fn refuse_to_reach(&mut self, job: Job, (url, host): (&str, &str), why: &str, out: &mut Out) {
        let Call::Connect { how, .. } = &job.call else { return };
        let failed = || format!("{}: dial tcp {host}: {why}", quote(url));
        let status = match **how {
            Connect::Log(_) => Status::new(500, Reason::Unknown, format!("Get {}", failed())),
            Connect::Exec(_) | Connect::Attach(_) => {
                not_upgraded(&format!("error dialing backend: dial tcp {host}: {why}"))
            }
            Connect::Proxy(_) => unreached(host, why),
            Connect::PortForward(_) => {
                let text = format!("error dialing backend: dial tcp {host}: {why}");
                Status::new(500, Reason::Unknown, text)
            }
        };
        self.refuse(job, status, out);
    }

    fn close(&self, job: &Job, out: &mut Out) {
        if let Some((client, number)) = job.client {
            let closed = Message::Client(ToClient::WatchClosed(number, None));
            out.send_after(self.settings.costs.read, client, closed);
        }
    }

    fn reach(&mut self, job: Job, target: Target, out: &mut Out) {
        let Target { node, request, pod } = target;
        let Some(object) = self.cache.get(Resource::NODES, &Key::new("", &node)).cloned() else {
            return self.finish(job, Err(Status::not_found(Resource::NODES, &node)), out);
        };
        let ip = address_of(&object);
        let kubelet = format!("{ip}:{KUBELET_PORT}");
        let url = format!("https://{kubelet}{}", path(&request));
        let host = pod.unwrap_or(kubelet);
        let found = self.settings.nodes.iter().find(|(known, _)| *known == ip);
        let Some((_, address)) = found else {
            return self.refuse_to_reach(job, (&url, &host), "connect: no route to host", out);
        };
        let (node, since) = (*address, out.now());
        let id = self.number();
        self.reaches.insert(id, Reach { job, node, since, url, host, is_answered: false });
        let ask = Message::Node(ToNode::Ask(id, Arc::new(request)));
        out.send_after(self.settings.costs.read, node, ask);
    }

    /// Returns the address of a node's kubelet.
    pub(super) fn kubelet_of(&self, node: &str) -> Option<Address> {
        let ip = address_of(self.cache.get(Resource::NODES, &Key::new("", node))?);
        self.settings.nodes.iter().find(|(known, _)| *known == ip).map(|(_, address)| *address)
    }

    pub(super) fn pod(&self, key: &Key) -> Result<&Object, Status> {
        let found = self.cache.get(Resource::PODS, key);
        found.ok_or_else(|| Status::not_found(Resource::PODS, key.name()))
    }

    /// Resolves the target of a log, exec, attach or port-forward request. Models LogLocation and
    /// streamLocation.
    fn container_target(&self, key: &Key, how: &Arc<Connect>) -> Result<Option<Target>, Status> {
        let pod = self.pod(key)?.get::<Pod>().ok_or_else(|| Status::internal_error("no pod"))?;
        let container = match **how {
            Connect::PortForward(_) => Str::default(),
            _ => container_of(pod, key.name(), how.container())?,
        };
        let node = pod.spec.node_name.clone();
        if node.is_empty() {
            return match **how {
                Connect::Log(_) => Ok(None),
                _ => {
                    Err(not_upgraded(&format!("pod {} does not have a host assigned", key.name())))
                }
            };
        }
        let request = NodeRequest { pod: key.clone(), container, how: how.clone() };
        Ok(Some(Target { node, request, pod: None }))
    }

    /// Resolves the target of `pods/proxy`. Models the pods' ResourceLocation.
    fn pod_target(&self, key: &Key, options: &ProxyOptions) -> Result<Option<Target>, Status> {
        let pod = self.pod(key)?.get::<Pod>().ok_or_else(|| Status::internal_error("no pod"))?;
        if pod.status.pod_ip.is_empty() {
            return Err(Status::bad_request("address not allowed"));
        }
        let ports = || pod.spec.containers.iter().flat_map(|container| container.ports.iter());
        let port = match options.port.as_str() {
            "" => ports()
                .next()
                .map_or("80".into(), |port| Str::from(port.container_port.to_string())),
            port => match ports().find(|known| known.name == port) {
                Some(known) => known.container_port.to_string().into(),
                None => port.into(),
            },
        };
        let node = pod.spec.node_name.clone();
        Ok(Some(to_pod(node, key.clone(), &pod.status.pod_ip, port, options)))
    }

    /// Resolves the target of `services/proxy`. Models the services' ResourceLocation.
    fn service_target(
        &mut self,
        key: &Key,
        options: &ProxyOptions,
    ) -> Result<Option<Target>, Status> {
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
        self.endpoint(key, &port, options).map(Some)
    }

    /// Picks a random ready endpoint of a Service.
    pub(super) fn endpoint(
        &mut self,
        service: &Key,
        port: &str,
        options: &ProxyOptions,
    ) -> Result<Target, Status> {
        let slices = self.cache.collection(Resource::ENDPOINTSLICES);
        let slices = slices.into_iter().flat_map(|all| all.in_namespace(service.namespace()));
        let is_of = |slice: &&Object| {
            let labels = &slice.meta().labels;
            labels.iter().any(|(name, value)| {
                *name == "kubernetes.io/service-name" && *value == service.name()
            })
        };
        let mut ready: Vec<(Value, i64)> = Vec::new();
        for slice in slices.filter(is_of).map(Object::to_value) {
            let ports = slice.at("ports").items();
            let Some(port) = ports.iter().find(|known| known.at("name").text() == port) else {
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
        Ok(to_pod(node, pod, ip, number.to_string().into(), options))
    }

    /// Resolves the target of `nodes/proxy`: a port of the node itself, or a Service's NodePort.
    fn node_target(&mut self, key: &Key, options: &ProxyOptions) -> Result<Option<Target>, Status> {
        let name = key.name();
        let Some(node) = self.cache.get(Resource::NODES, &Key::new("", name)) else {
            return Err(Status::not_found(Resource::NODES, name));
        };
        let asked = options.port.parse::<i64>().ok();
        let has_figures =
            |port| options.request.path == "/metrics" && METRICS_PORTS.contains(&port);
        if asked.is_none_or(|port| port == i64::from(KUBELET_PORT) || has_figures(port)) {
            let how = Arc::new(Connect::Proxy(options.clone()));
            let request = NodeRequest { pod: Key::default(), container: Str::default(), how };
            return Ok(Some(Target { node: name.into(), request, pod: None }));
        }
        let services = self.cache.collection(Resource::SERVICES);
        let found = services.into_iter().flat_map(|all| all.iter()).find_map(|service| {
            let value = service.to_value();
            let ports = value.at_path(&["spec", "ports"]).items();
            let port = ports.iter().find(|port| port.at("nodePort").as_int() == asked)?;
            Some((service.key(), port.at("name").text().to_owned()))
        });
        let Some((service, port)) = found else {
            // Nothing listens on this port.
            let host = format!("{}:{}", address_of(node), options.port);
            return Err(unreached(&host, "connect: connection refused"));
        };
        self.endpoint(&service, &port, options).map(Some)
    }
}

/// Builds the target for a pod's port, which is reached through the pod's node.
pub(super) fn to_pod(node: Str, pod: Key, ip: &str, port: Str, options: &ProxyOptions) -> Target {
    let host = format!("{ip}:{port}");
    let how = Arc::new(Connect::Proxy(ProxyOptions { port, ..options.clone() }));
    let request = NodeRequest { pod, container: Str::default(), how };
    Target { node, request, pod: Some(host) }
}

/// Resolves the requested container name, defaulting to the only container. Models
/// validateContainer.
fn container_of(pod: &Pod, name: &str, asked: &str) -> Result<Str, Status> {
    let spec = &pod.spec;
    let added = || spec.ephemeral_containers.iter();
    let all = || spec.containers.iter().chain(spec.init_containers.iter()).chain(added());
    if !asked.is_empty() {
        let found = all().find(|container| container.name == asked);
        let text = || format!("container {asked} is not valid for pod {name}");
        return found.map(|found| found.name.clone()).ok_or_else(|| Status::bad_request(text()));
    }
    if let [only] = &spec.containers[..] {
        return Ok(only.name.clone());
    }
    let all = spec.init_containers.iter().chain(spec.containers.iter()).chain(added());
    let names: Vec<&str> = all.map(|container| container.name.as_str()).collect();
    Err(Status::bad_request(format!(
        "a container name must be specified for pod {name}, choose one of: [{}]",
        names.join(" ")
    )))
}

/// Returns the kubelet URL path of a request, including the query.
fn path(request: &NodeRequest) -> String {
    let part = match &*request.how {
        Connect::Log(_) => "containerLogs",
        Connect::Exec(_) => "exec",
        Connect::Attach(_) => "attach",
        Connect::PortForward(_) => "portForward",
        Connect::Proxy(options) => return options.request.path.to_string(),
    };
    let (namespace, pod) = (request.pod.namespace(), request.pod.name());
    format!("/{part}/{namespace}/{pod}/{}{}", request.container, query(&request.how))
}

/// Returns the query string, with the parameters sorted by name.
fn query(how: &Connect) -> String {
    let mut pairs: Vec<String> = Vec::new();
    match how {
        Connect::Log(options) => {
            let number =
                |name: &str, value: Option<i64>| value.map(|value| format!("{name}={value}"));
            pairs.extend(options.follow.then(|| "follow=true".to_owned()));
            pairs.extend(number("limitBytes", options.limit_bytes));
            pairs.extend(options.previous.then(|| "previous=true".to_owned()));
            pairs.extend(number("sinceSeconds", options.since_seconds));
            pairs.extend(number("tailLines", options.tail_lines));
            pairs.extend(options.timestamps.then(|| "timestamps=true".to_owned()));
        }
        Connect::Exec(options) | Connect::Attach(options) => {
            pairs.extend(options.command.iter().map(|word| format!("command={word}")));
            let flags = [
                ("error", options.stderr),
                ("input", options.stdin),
                ("output", options.stdout),
                ("tty", options.tty),
            ];
            pairs.extend(flags.iter().filter(|(_, on)| *on).map(|(name, _)| format!("{name}=1")));
        }
        Connect::PortForward(ports) => {
            let ports: Vec<String> = ports.iter().map(u16::to_string).collect();
            pairs.push(format!("port={}", ports.join(",")));
        }
        Connect::Proxy(_) => {}
    }
    if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
}

/// Returns a node's InternalIP, or an empty string if it has reported none.
fn address_of(node: &Object) -> Str {
    let node = node.get::<Node>();
    let mut addresses = node.into_iter().flat_map(|node| node.status.addresses.iter());
    let found = addresses.find(|address| address.kind == "InternalIP");
    found.map(|address| address.address.clone()).unwrap_or_default()
}

/// Returns the error for a failed connection upgrade.
fn not_upgraded(why: &str) -> Status {
    Status::new(500, Reason::Unknown, format!("unable to upgrade connection: {why}"))
}

/// Returns the error for a proxy backend that cannot be dialed.
fn unreached(host: &str, why: &str) -> Status {
    Status::unavailable(format!("error trying to reach service: dial tcp {host}: {why}"))
}

/// Converts a kubelet's error response to a status. Models NewGenericHttpResponseChecker.
fn refusal(answer: &HttpResponse) -> Status {
    match answer.code {
        400 => Status::bad_request(answer.body.clone()),
        404 => Status::new(404, Reason::NotFound, answer.body.clone()),
        _ => Status::internal_error(&answer.body),
    }
}
