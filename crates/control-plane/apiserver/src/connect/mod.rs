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

mod location;
pub(crate) mod web_proxy;

use std::sync::Arc;

use super::inflight::RequestJob;
use super::webhooks::Resume;
use super::{Apiserver, Message, Out};
use orrery_api::channel::ERROR;
use orrery_api::rpc::{Call, FromNode, NodeRequest, ResponseBody, ToClient, ToNode};
use orrery_api::types::Node;
use orrery_api::{
    Connect, HttpResponse, Key, List, Object, ProxyOptions, Reason, Resource, Status, Str, quote,
};
use orrery_sim::{Address, Duration, Time};

/// A connection that fails after this long counts as timed out; a refusal is immediate.
pub(super) const DIAL_TIMEOUT: Duration = Duration::from_secs(10);
/// The kubelet port that nodes report.
const KUBELET_PORT: u16 = 10250;

/// A request that has been proxied to a node.
#[derive(Clone, Debug)]
pub(crate) struct ProxiedRequest {
    job: Box<RequestJob>,
    node: Address,
    since: Time,
    /// The request URL, for error messages; `host` is the dialed `ip:port`.
    url: String,
    host: String,
    is_streaming: bool,
}

/// The destination of a proxied request.
pub(super) struct ProxyTarget {
    /// The node name.
    pub node: Str,
    /// The request for its kubelet.
    pub request: NodeRequest,
    /// The pod's `ip:port`, if the destination is a pod.
    pod: Option<String>,
}

impl Apiserver {
    /// Resolves the target node of a request and proxies the request to it.
    pub(super) fn connect(&mut self, job: Box<RequestJob>, out: &mut Out) {
        let Call::Connect { resource, key, how: connect } = job.call.clone() else { return };
        if let Err(error) = self.admit_connect(&job, &connect, out.now()) {
            return self.suspend_or_fail(job, error, Resume::Connect, out);
        }
        let target = match (&*connect, resource) {
            (Connect::Proxy(options), Resource::SERVICES) => self.service_target(&key, options),
            (Connect::Proxy(options), Resource::NODES) => self.node_target(&key, options),
            (Connect::Proxy(options), _) => self.pod_target(&key, options),
            _ => self.container_target(&key, &connect),
        };
        if let (Connect::Proxy(options), Ok(_)) = (&*connect, &target)
            && let Some(redirect) = web_proxy::redirect(&options.request)
        {
            return self.finish(job, Ok(ResponseBody::Http(redirect.into())), out);
        }
        let upgrade_error = job.form().and_then(|form| form.upgrade_error());
        match (target, upgrade_error) {
            (Err(status), None) => self.fail_proxied(job, status, out),
            (Err(status), _) | (_, Some(status)) => self.finish(job, Err(status), out),
            (Ok(Some(target)), _) => self.proxy_to_node(job, target, out),
            (Ok(None), _) => {
                // The pod is not scheduled yet, so it has no logs.
                let empty = HttpResponse::new(204, "text/plain", "");
                self.finish(job, Ok(ResponseBody::Http(empty.into())), out);
            }
        }
    }

    /// Cancels the proxied requests whose (client, request ID) satisfies `is_match`.
    pub(super) fn cancel_proxied(
        &mut self,
        is_match: impl Fn((Address, u32)) -> bool,
        out: &mut Out,
    ) {
        let is_canceled = |proxied: &ProxiedRequest| proxied.job.client.is_some_and(&is_match);
        let ids: Vec<u32> = self
            .proxied
            .iter()
            .filter(|(_, proxied)| is_canceled(proxied))
            .map(|(id, _)| *id)
            .collect();
        for id in ids {
            if let Some(proxied) = self.proxied.remove(&id) {
                out.send(proxied.node, Message::Node(ToNode::Cancel(id)));
            }
        }
    }

    /// Forwards a client's stdin to the running process.
    pub(super) fn forward_stdin(&mut self, client: (Address, u32), text: Str, out: &mut Out) {
        let mut requests = self.proxied.iter();
        if let Some((id, proxied)) =
            requests.find(|(_, proxied)| proxied.job.client == Some(client))
        {
            out.send(proxied.node, Message::Node(ToNode::Input(*id, text)));
        }
    }

    /// Handles a kubelet's response or stream data.
    pub(super) fn on_node(&mut self, message: FromNode, out: &mut Out) {
        match message {
            FromNode::Answer(id, response) => {
                let Some(mut proxied) = self.proxied.remove(&id) else { return };
                let job = proxied.job.clone();
                if response.streams {
                    proxied.is_streaming = true;
                    self.proxied.insert(id, proxied);
                    return self.finish(job, Ok(ResponseBody::Http(response)), out);
                }
                if let Call::Connect { how: connect, .. } = &job.call
                    && let Connect::Proxy(options) = &**connect
                {
                    let rewritten = web_proxy::rewrite(&options.request, &response);
                    let response = rewritten.map_or(response, Arc::new);
                    return self.finish(job, Ok(ResponseBody::Http(response)), out);
                }
                if response.code < 400 {
                    return self.finish(job, Ok(ResponseBody::Http(response)), out);
                }
                let status = match &job.call {
                    Call::Connect { how: connect, .. } if matches!(**connect, Connect::Log(_)) => {
                        kubelet_error(&response)
                    }
                    _ => upgrade_failed(&response.body),
                };
                self.fail_proxied(job, status, out);
            }
            FromNode::More(id, text) => {
                self.relay(id, |id| ToClient::Frames(id, List::default(), text), out);
            }
            FromNode::Declining(id, text) => {
                self.relay(id, |id| ToClient::Declining(id, text), out);
            }
            FromNode::End(id) => {
                let Some(proxied) = self.proxied.remove(&id) else { return };
                self.close_stream(&proxied.job, out);
            }
            FromNode::Refused(id) => {
                let Some(proxied) = self.proxied.remove(&id) else { return };
                let status = service_unreachable(&proxied.host, "connect: connection refused");
                self.finish(proxied.job, Err(status), out);
            }
        }
    }

    /// Sends a chunk of the proxied request `id` on, under the ID that its client knows.
    fn relay(&self, id: u32, chunk: impl FnOnce(u32) -> ToClient, out: &mut Out) {
        let Some((client, client_id)) = self.proxied.get(&id).and_then(|it| it.job.client) else {
            return;
        };
        out.send_after(self.settings.costs.notify, client, Message::Client(chunk(client_id)));
    }

    /// Ends the requests proxied to a node whose connection broke or was never established.
    pub(super) fn on_node_lost(&mut self, node: Address, out: &mut Out) {
        let lost = |proxied: &ProxiedRequest| proxied.node == node;
        let ids: Vec<u32> =
            self.proxied.iter().filter(|(_, proxied)| lost(proxied)).map(|(id, _)| *id).collect();
        for id in ids {
            let Some(proxied) = self.proxied.remove(&id) else { continue };
            if proxied.is_streaming {
                self.close_stream(&proxied.job, out);
                continue;
            }
            let reason = match out.now().since(proxied.since) >= DIAL_TIMEOUT {
                true => "i/o timeout",
                false => "connect: connection refused",
            };
            self.fail_dial(proxied.job, (&proxied.url, &proxied.host), reason, out);
        }
    }

    /// Fails a proxied request. For exec and attach, the connection is upgraded first and the error
    /// is sent on the error channel.
    fn fail_proxied(&mut self, job: Box<RequestJob>, status: Status, out: &mut Out) {
        let Call::Connect { how: connect, .. } = &job.call else { return };
        match **connect {
            Connect::Exec(_) | Connect::Attach(_) => {
                let text = format!("{ERROR}{}", super::http::failure(&status));
                let opened = HttpResponse::new(101, "text/plain", "");
                let opened = HttpResponse { streams: true, ..opened };
                let client = job.client;
                self.finish(job.clone(), Ok(ResponseBody::Http(opened.into())), out);
                if let Some((client, client_id)) = client {
                    let frames = ToClient::Frames(client_id, List::default(), text.into());
                    let after = self.settings.costs.read;
                    out.send_after(after, client, Message::Client(frames));
                    self.close_stream(&job, out);
                }
            }
            Connect::Log(_) | Connect::Proxy(_) | Connect::PortForward(_) => {
                self.finish(job, Err(status), out);
            }
        }
    }

    /// Fails a request whose node or pod cannot be dialed, with the message for its kind of
    /// connection.
    fn fail_dial(
        &mut self,
        job: Box<RequestJob>,
        (url, host): (&str, &str),
        reason: &str,
        out: &mut Out,
    ) {
        let Call::Connect { how: connect, .. } = &job.call else { return };
        let failed = || format!("{}: dial tcp {host}: {reason}", quote(url));
        let status = match **connect {
            Connect::Log(_) => Status::new(500, Reason::Unknown, format!("Get {}", failed())),
            Connect::Exec(_) | Connect::Attach(_) => {
                upgrade_failed(&format!("error dialing backend: dial tcp {host}: {reason}"))
            }
            Connect::Proxy(_) => service_unreachable(host, reason),
            Connect::PortForward(_) => {
                let text = format!("error dialing backend: dial tcp {host}: {reason}");
                Status::new(500, Reason::Unknown, text)
            }
        };
        self.fail_proxied(job, status, out);
    }

    fn close_stream(&self, job: &RequestJob, out: &mut Out) {
        if let Some((client, client_id)) = job.client {
            let closed = Message::Client(ToClient::WatchClosed(client_id, None));
            out.send_after(self.settings.costs.read, client, closed);
        }
    }

    fn proxy_to_node(&mut self, job: Box<RequestJob>, target: ProxyTarget, out: &mut Out) {
        let ProxyTarget { node, request, pod } = target;
        let Some(object) = self.cache.get(Resource::NODES, &Key::new("", &node)).cloned() else {
            return self.finish(job, Err(Status::not_found(Resource::NODES, &node)), out);
        };
        let ip = internal_ip(&object);
        let kubelet = format!("{ip}:{KUBELET_PORT}");
        let url = format!("https://{kubelet}{}", path(&request));
        let host = pod.unwrap_or(kubelet);
        let found = self.settings.nodes.iter().find(|(candidate, _)| *candidate == ip);
        let Some((_, address)) = found else {
            return self.fail_dial(job, (&url, &host), "connect: no route to host", out);
        };
        let node = *address;
        let since = out.now();
        let id = self.next_request_id();
        self.proxied
            .insert(id, ProxiedRequest { job, node, since, url, host, is_streaming: false });
        let message = Message::Node(ToNode::Ask(id, Arc::new(request)));
        out.send_after(self.settings.costs.read, node, message);
    }

    /// Returns the address of a node's kubelet.
    pub(super) fn kubelet_of(&self, node: &str) -> Option<Address> {
        let ip = internal_ip(self.cache.get(Resource::NODES, &Key::new("", node))?);
        self.settings
            .nodes
            .iter()
            .find(|(candidate, _)| *candidate == ip)
            .map(|(_, address)| *address)
    }

    pub(super) fn pod(&self, key: &Key) -> Result<&Object, Status> {
        let found = self.cache.get(Resource::PODS, key);
        found.ok_or_else(|| Status::not_found(Resource::PODS, key.name()))
    }
}

/// Builds the target for a pod's port, which is reached through the pod's node.
pub(super) fn pod_port_target(
    node: Str,
    pod: Key,
    ip: &str,
    port: Str,
    options: &ProxyOptions,
) -> ProxyTarget {
    let host = format!("{ip}:{port}");
    let connect = Arc::new(Connect::Proxy(ProxyOptions { port, ..options.clone() }));
    let request = NodeRequest { pod, container: Str::default(), how: connect };
    ProxyTarget { node, request, pod: Some(host) }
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
    let namespace = request.pod.namespace();
    let pod = request.pod.name();
    format!("/{part}/{namespace}/{pod}/{}{}", request.container, query(&request.how))
}

/// Returns the query string, with the parameters sorted by name.
fn query(connect: &Connect) -> String {
    let mut pairs: Vec<String> = Vec::new();
    match connect {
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
            pairs.extend(options.command.iter().map(|arg| format!("command={arg}")));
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
fn internal_ip(node: &Object) -> Str {
    let node = node.get::<Node>();
    let mut addresses = node.into_iter().flat_map(|node| node.status.addresses.iter());
    let found = addresses.find(|address| address.kind == "InternalIP");
    found.map(|address| address.address.clone()).unwrap_or_default()
}

/// Returns the error for a failed connection upgrade.
fn upgrade_failed(reason: &str) -> Status {
    Status::new(500, Reason::Unknown, format!("unable to upgrade connection: {reason}"))
}

/// Returns the error for a proxy backend that cannot be dialed.
fn service_unreachable(host: &str, reason: &str) -> Status {
    Status::unavailable(format!("error trying to reach service: dial tcp {host}: {reason}"))
}

/// Converts a kubelet's error response to a status. Models NewGenericHttpResponseChecker.
fn kubelet_error(response: &HttpResponse) -> Status {
    match response.code {
        400 => Status::bad_request(response.body.clone()),
        404 => Status::new(404, Reason::NotFound, response.body.clone()),
        _ => Status::internal_error(&response.body),
    }
}
