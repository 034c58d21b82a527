//! Pod ports: delivers requests to the programs that listen in a pod.
//!
//! Models no part of the kubelet, which pod traffic bypasses. The code is here because the kubelet
//! knows what runs on its machine; while it is stopped, no pod responds.

use std::sync::Arc;

use super::{Stream, StreamPoll, respond};
use crate::Kubelet;
use crate::host::Out;
use orrery_api::rpc::FromNode;
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpRequest, HttpResponse, Key};
use orrery_dns as dns;
use orrery_sim::Time;
use orrery_workload as workload;

/// The source address of requests from apiservers.
const CLIENT: &str = "10.244.0.1";

impl Kubelet {
    /// Responds to a request for a pod's port, or refuses the connection.
    pub(super) fn serve_proxy(&mut self, stream: &Stream, out: &mut Out) -> StreamPoll {
        let Connect::Proxy(options) = &*stream.request.how else { return StreamPoll::Done };
        let port = options.port.parse().ok();
        let from = if options.from.is_empty() { CLIENT } else { &options.from };
        match port.and_then(|port| self.send_http(stream.pod, port, (&options.request, from), out))
        {
            Some(response) => respond(stream.client, response, out),
            None => out.send(stream.client.0, FromNode::Refused(stream.client.1).into()),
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
    ) -> Option<HttpResponse> {
        if !self.listens(pod, port, out.now()) {
            return None;
        }
        let response = self.host.runtime.with_interpreter(pod, out.now(), |inside, disks| {
            workload::visit(&mut inside.any_view(disks)?, port, request, from)
        });
        response.flatten()
    }

    /// Returns the CoreDNS server running in a pod, if any.
    pub fn name_server(&mut self, pod: Uid, now: Time) -> Option<Arc<dns::Server>> {
        let find_server = |inside: &mut workload::PodProcesses, disks: &mut workload::Disks| {
            workload::name_server(&mut inside.any_view(disks)?)
        };
        self.host.runtime.with_interpreter(pod, now, find_server)?
    }

    /// Returns whether the named pod listens on `port`.
    pub fn is_open(&mut self, key: &Key, port: u16, now: Time) -> bool {
        let found = self.workers.values().find(|worker| worker.about.pod == *key);
        found.map(|worker| worker.uid()).is_some_and(|pod| self.listens(pod, port, now))
    }

    /// Returns whether a pod listens on `port`.
    pub(super) fn listens(&mut self, pod: Uid, port: u16, now: Time) -> bool {
        if self.workers.get(&pod).is_none_or(|worker| worker.has_injected_failure) {
            return false;
        }
        self.start_interpreting(pod);
        let listens = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            inside.any_view(disks).is_some_and(|view| view.listener(port).is_some())
        });
        listens == Some(true)
    }
}
