//! Admission and conversion webhook calls, sent over the network to the nodes of the webhook pods.
//!
//! Departure: an unknown program that listens on its declared port is treated as a webhook that
//! allows everything and changes nothing; a known web server fails because it has no TLS.
//! Of a server's certificate only the issuer is verified, and only if the server presents it.

mod client;

pub(crate) use client::{CallState, Client};

use crate::connect::{DIAL_TIMEOUT, ProxyTarget, pod_port_target};
use crate::inflight::{JobState, RequestJob};
use crate::plan::{PlanError, WebhookBackend, WebhookCall};
use crate::watchers::WatchId;
use crate::{Apiserver, Message, Out, Timer};
use orrery_api::base64;
use orrery_api::rpc::{FromNode, ToNode};
use orrery_api::{
    Collection, HttpRequest, HttpResponse, ListMeta, Object, ProxyOptions, Status, Str, Value,
};
use orrery_manifest::parse_json;
use orrery_pki::certificate::Certificate;
use orrery_sim::{Address, Time};

const UNTRUSTED: &str =
    "tls: failed to verify certificate: x509: certificate signed by unknown authority";

/// The step that a request repeats once its webhooks have responded.
#[derive(Clone, Debug)]
pub(crate) enum Resume {
    /// Plan the write against this object.
    Write(Option<Object>),
    Get(Object),
    List((Collection, ListMeta)),
    OpenWatch,
    /// Send a watch the changes that it has not seen.
    WatchEvents(WatchId),
    Connect,
}

/// An outstanding webhook call.
#[derive(Clone, Debug)]
pub(crate) struct PendingWebhookCall {
    /// The ID of the waiting request.
    job: u32,
    webhook: Str,
    node: Address,
    host: String,
    ca_bundle: Str,
    since: Time,
}

impl Apiserver {
    /// Calls webhooks for a request, which resumes when all have responded or failed.
    pub(crate) fn call_webhooks(
        &mut self,
        mut job: Box<RequestJob>,
        resume: Resume,
        calls: Vec<WebhookCall>,
        out: &mut Out,
    ) {
        job.state = JobState::Webhooks(resume);
        let job = self.park(job);
        for WebhookCall { id: webhook, backend, host, path, ca_bundle, body, timeout } in calls {
            let (node, request) = match self.webhook_target(backend, &path, body) {
                Some(ProxyTarget { node, request, .. }) => (self.kubelet_of(&node), request),
                None => {
                    let error = format!("dial tcp {host}: connect: connection refused");
                    self.record_webhook_result(job, webhook, Err(error));
                    continue;
                }
            };
            let Some(node) = node else {
                let error = format!("dial tcp {host}: connect: no route to host");
                self.record_webhook_result(job, webhook, Err(error));
                continue;
            };
            let id = self.next_request_id();
            self.webhook_calls.insert(
                id,
                PendingWebhookCall { job, webhook, node, host, ca_bundle, since: out.now() },
            );
            let message = Message::Node(ToNode::Ask(id, request.into()));
            out.send_after(self.settings.costs.read, node, message);
            out.timer(timeout, Timer::Webhook(id));
        }
        self.resume_after_webhooks(job, out);
    }

    /// Suspends a request that needs webhooks, or fails it.
    pub(crate) fn suspend_or_fail(
        &mut self,
        job: Box<RequestJob>,
        error: PlanError,
        resume: Resume,
        out: &mut Out,
    ) {
        match error {
            PlanError::NeedsWebhooks(calls) => self.call_webhooks(job, resume, calls, out),
            PlanError::Status(status) => self.finish(job, Err(status), out),
            PlanError::NeedsLookup(resource, key) => {
                self.finish(job, Err(Status::not_found(resource, key.name())), out);
            }
        }
    }

    /// Picks the pod that serves a webhook backend, if there is one.
    fn webhook_target(
        &mut self,
        backend: WebhookBackend,
        path: &str,
        body: String,
    ) -> Option<ProxyTarget> {
        let headers =
            [("content-type", "application/json"), ("user-agent", "kube-apiserver-admission")];
        let headers = headers.map(|(name, value)| (name.into(), value.into())).into();
        let request = HttpRequest { headers, ..HttpRequest::post(path, body) };
        let options = ProxyOptions { request: request.into(), ..ProxyOptions::default() };
        match backend {
            WebhookBackend::Service(key, port) => self.pick_endpoint(&key, &port, &options).ok(),
            WebhookBackend::Pod(key, port) => {
                let pod = self.pod(&key).ok()?.get::<orrery_api::types::Pod>()?;
                let node = pod.spec.node_name.clone();
                let ip = pod.status.pod_ip.clone();
                Some(pod_port_target(node, key, &ip, port, &options))
            }
        }
    }

    /// Handles a node's message if it responds to a webhook call; otherwise returns the message.
    pub(crate) fn on_webhook_response(
        &mut self,
        message: FromNode,
        out: &mut Out,
    ) -> Option<FromNode> {
        let (id, response) = match &message {
            FromNode::Answer(id, response) => (*id, Some(response)),
            FromNode::Refused(id) | FromNode::End(id) => (*id, None),
            FromNode::More(..) | FromNode::Declining(..) => return Some(message),
        };
        let Some(pending) = self.webhook_calls.remove(&id) else { return Some(message) };
        let result = match response {
            Some(response) if is_plain_http(response) => {
                Err("http: server gave HTTP response to HTTPS client".to_owned())
            }
            Some(response) if !is_trusted(response, &pending.ca_bundle) => {
                Err(UNTRUSTED.to_owned())
            }
            Some(response) if response.code < 400 => {
                Ok(parse_json(&response.body).unwrap_or_default().at("response").clone())
            }
            Some(response) => Err(Status::read(response.code, Value::null()).message.to_string()),
            None => Err(format!("dial tcp {}: connect: connection refused", pending.host)),
        };
        self.record_webhook_result(pending.job, pending.webhook, result);
        self.resume_after_webhooks(pending.job, out);
        None
    }

    /// Fails a webhook call whose timeout has expired.
    pub(crate) fn on_webhook_timeout(&mut self, id: u32, out: &mut Out) {
        let Some(pending) = self.webhook_calls.remove(&id) else { return };
        out.send(pending.node, Message::Node(ToNode::Cancel(id)));
        let error = "context deadline exceeded".to_owned();
        self.record_webhook_result(pending.job, pending.webhook, Err(error));
        self.resume_after_webhooks(pending.job, out);
    }

    /// Fails the calls to a node whose connection was refused or broke. Calls older than
    /// `DIAL_TIMEOUT` are left to their own timeout.
    pub(crate) fn fail_webhooks_on_node(&mut self, node: Address, out: &mut Out) {
        let is_refused = |call: &PendingWebhookCall| {
            call.node == node && out.now().since(call.since) < DIAL_TIMEOUT
        };
        let lost =
            self.webhook_calls.iter().filter(|(_, call)| is_refused(call)).map(|(id, _)| *id);
        for id in lost.collect::<Vec<_>>() {
            self.on_webhook_response(FromNode::Refused(id), out);
        }
    }

    fn record_webhook_result(&mut self, job: u32, webhook: Str, result: Result<Value, String>) {
        if let Some(job) = self.inflight.get_mut(&job) {
            job.webhook_results.push((webhook, result));
        }
    }

    /// Resumes a request once it has no outstanding webhook calls.
    fn resume_after_webhooks(&mut self, id: u32, out: &mut Out) {
        if self.webhook_calls.values().any(|pending| pending.job == id) {
            return;
        }
        let Some(mut job) = self.unpark(id) else { return };
        let JobState::Webhooks(resume) = std::mem::replace(&mut job.state, JobState::New) else {
            return;
        };
        match resume {
            Resume::Write(current) => self.write(job, current, false, out),
            Resume::Get(object) => self.finish_get(job, Some(object), out),
            Resume::List(list) => self.finish_list(job, list, out),
            Resume::OpenWatch => self.open_watch(&job, out),
            Resume::WatchEvents(id) => self.send_converted_events(id, job, out),
            Resume::Connect => self.connect(job, out),
        }
    }
}

/// Returns whether the bundle has the issuer of the server's certificate, if it presented one.
fn is_trusted(response: &HttpResponse, ca_bundle: &str) -> bool {
    let header = response.headers.iter().find(|(name, _)| name == "x-orrery-certificate");
    let Some(certificate) = header.and_then(|(_, pem)| Certificate::read(pem)) else { return true };
    let bundle =
        String::from_utf8(base64::decode(ca_bundle).unwrap_or_default()).unwrap_or_default();
    let mut authorities =
        bundle.split_inclusive("-----END CERTIFICATE-----").filter_map(Certificate::read);
    authorities.any(|authority| authority.name == certificate.issuer)
}

/// Returns whether a response comes from a plain HTTP server, which treats a TLS handshake as a bad
/// request.
fn is_plain_http(response: &HttpResponse) -> bool {
    response.media_type == "text/html"
}
