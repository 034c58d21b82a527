//! Pod ports: delivers the requests of apiservers and forwarded ports to the programs that listen
//! in a pod.
//!
//! Departure: an apiserver reaches a pod through its kubelet, so not while that is stopped.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Stream, StreamKind, StreamPoll, respond};
use crate::Kubelet;
use crate::node_context::Out;
use orrery_api::rpc::{FromNode, NodeRequest};
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpRequest, Key, Object};
use orrery_dns as dns;
use orrery_images::{self as images, Accepted, Reply};
use orrery_sim::{Duration, Time};
use orrery_userland::net::{Fetch, NetResult};

/// The source address of requests from apiservers.
const CLIENT: &str = "10.244.0.1";
/// The longest wait for a request that a server in the pod has forwarded.
const REPLY_TIMEOUT: Duration = Duration::from_secs(130);

impl Kubelet {
    /// Responds to a request for a pod's port, or refuses the connection.
    pub(super) fn serve_proxy(&mut self, stream: &mut Stream, out: &mut Out) -> StreamPoll {
        let (Connect::Proxy(options), StreamKind::Port(pending)) =
            (&*stream.request.how, &mut stream.kind)
        else {
            return StreamPoll::Done;
        };
        let from = if options.from.is_empty() { CLIENT } else { &options.from };
        let reply =
            match *pending {
                Some(id) => self.poll_reply(stream.pod, id, out.now()),
                None => options.port.parse().ok().and_then(|port| {
                    self.send_http(stream.pod, port, (&options.request, from), out)
                }),
            };
        match reply {
            Some(Reply::Ready(response)) => respond(stream.client, response, out),
            Some(Reply::Pending(id)) if out.now() < stream.since + REPLY_TIMEOUT => {
                *pending = Some(id);
                return StreamPoll::Until(stream.since + REPLY_TIMEOUT);
            }
            _ => out.send(stream.client.0, FromNode::Refused(stream.client.1).into()),
        }
        StreamPoll::Done
    }

    /// Sends an HTTP request to the port's listener, which may log it. Returns `None` if there is
    /// no listener.
    pub(super) fn send_http(
        &mut self,
        pod: Uid,
        port: u16,
        (request, from): (&HttpRequest, &str),
        out: &Out,
    ) -> Option<Reply> {
        self.update_protocol(pod, port, out.now());
        if let Some(pending) = self.send_over_network((pod, port), (request, from), out.now()) {
            return Some(pending);
        }
        let Accepted { reply, duration, .. } =
            self.accept((pod, port), (request, from), out.now()).ok()?;
        match reply {
            Some(Reply::Ready(response)) if duration >= Duration::from_millis(1) => {
                let now = out.now();
                let due = out.now() + duration;
                self.server.next_reply = Some(due);
                let id = self
                    .host
                    .runtime
                    .with_interpreter(pod, now, |inside, _| inside.delay_reply(due, response));
                id.map(Reply::Pending)
            }
            reply => Some(reply.unwrap_or(Reply::Pending(images::NO_REPLY))),
        }
    }

    /// Accounts for `count` repeats of a request to a pod's port. Returns whether its server can.
    pub fn repeat_request(&mut self, request: &NodeRequest, count: u32, now: Time) -> bool {
        let Connect::Proxy(options) = &*request.how else { return false };
        let pod = self.pods.get(&request.pod).map(Object::uid);
        let Some((pod, port)) = pod.zip(options.port.parse().ok()) else { return false };
        let served = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            let request = (&*options.request, options.from.as_str());
            Some(images::serve_repeats(&mut inside.any_view(disks)?, port, request, count))
        });
        served.flatten() == Some(true)
    }

    /// Checks on a request that a pod's server has forwarded. Returns `None` if the pod is gone.
    pub(super) fn poll_reply(&mut self, pod: Uid, id: u32, now: Time) -> Option<Reply> {
        let poll = |inside: &mut images::PodProcesses, _: &mut images::Disks| {
            (inside.take_reply(id), inside.reply_due(id))
        };
        let response;
        (response, self.server.next_reply) = self.host.runtime.with_interpreter(pod, now, poll)?;
        Some(response.map_or(Reply::Pending(id), Reply::Ready))
    }

    /// Returns the CoreDNS server running in a pod, if any.
    pub fn name_server(&mut self, pod: Uid, now: Time) -> Option<Arc<dns::Server>> {
        let find_server = |inside: &mut images::PodProcesses, disks: &mut images::Disks| {
            images::name_server(&mut inside.any_view(disks)?)
        };
        self.host.runtime.with_interpreter(pod, now, find_server)?
    }

    /// Writes to the log of the CoreDNS server running in a pod.
    pub fn log_in_name_server(&mut self, pod: Uid, now: Time, text: &str) {
        let log = |inside: &mut images::PodProcesses, disks: &mut images::Disks| {
            images::log_in_name_server(&mut inside.any_view(disks)?, text)
        };
        self.host.runtime.with_interpreter(pod, now, log);
    }

    /// Returns whether the named pod's listener on `port` speaks HTTP without TLS.
    pub fn speaks_plain_http(&mut self, key: &Key, port: u16, now: Time) -> bool {
        let pod = self.pods.get(key).map(Object::uid);
        let check = |inside: &mut images::PodProcesses, disks: &mut images::Disks| {
            inside.any_view(disks).is_some_and(|view| view.speaks_plain_http(port))
        };
        let pod = pod.filter(|_| self.is_open(key, port, now));
        pod.and_then(|pod| self.host.runtime.with_interpreter(pod, now, check)) == Some(true)
    }

    /// Returns what a client gets instead of a response, if it cannot agree on TLS with the
    /// listener on a pod's port.
    pub fn handshake_failure(
        &mut self,
        (pod, port): (Uid, u16),
        (client, ip): (&Fetch, Ipv4Addr),
        now: Time,
    ) -> Option<NetResult> {
        // Only nginx refuses a plain request, and its configuration makes it interpreted.
        if client.tls.0 && !self.listens(pod, (port, CLIENT), now) {
            return None;
        }
        self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            inside.any_view(disks)?.handshake_failure(port, client, ip)
        })?
    }

    /// Returns whether the named pod listens on `port`.
    pub fn is_open(&mut self, key: &Key, port: u16, now: Time) -> bool {
        let found = self.workers.values().find(|worker| worker.about.pod == *key);
        found.map(|worker| worker.uid()).is_some_and(|pod| self.listens(pod, (port, CLIENT), now))
    }

    /// Returns whether the named pod listens on `port` for its own containers only.
    pub fn is_loopback_only(&mut self, key: &Key, port: u16, now: Time) -> bool {
        let found = self.workers.values().find(|worker| worker.about.pod == *key);
        found.map(|worker| worker.uid()).is_some_and(|pod| {
            !self.listens(pod, (port, CLIENT), now)
                && self.listens(pod, (port, images::LOOPBACK), now)
        })
    }
}
