//! HTTP requests from programs to an apiserver, which travel as packets over the network.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::request::{Next, Request, RequestId};
use super::{CONNECT_TIMEOUT, CallError, CallTrace, DataPlane, Hop};
use crate::event::Payload;
use crate::topology::{Component, port};
use orrery_api::HttpResponse;
use orrery_api::rpc::{ResponseBody, ToClient, ToServer};
use orrery_sim::{Address, Duration, HostId, RecordId};
use orrery_userland::net::{Fetch, NetRequest, NetResult};

impl DataPlane<'_> {
    /// Hands a request to the apiserver on master `at`, if the TLS handshake succeeds.
    pub(super) fn call_apiserver(&mut self, id: RequestId, request: &Request, at: u8) -> Next {
        let ip = request.ip;
        let NetRequest::Http(fetch) = &request.intent else {
            return Next::Done(NetResult::Reached(ip));
        };
        let (is_tls, _) = fetch.tls;
        if !is_tls {
            let text = "Client sent an HTTP request to an HTTPS server.\n";
            return Next::Done(NetResult::Response(
                ip,
                HttpResponse::new(400, "text/plain", text).into(),
            ));
        }
        let is_tunneled = request.source.host == self.topology.user_host();
        if let Some(error) = self.view().certificate_error(fetch, at, is_tunneled) {
            return Next::Done(NetResult::BadCertificate(ip, error));
        }
        self.send_to_apiserver(id.1, fetch, at, ip, &request.trace);
        Next::HandedOver
    }

    /// Sends a request to an apiserver.
    fn send_to_apiserver(
        &mut self,
        number: u32,
        fetch: &Fetch,
        at: u8,
        ip: Ipv4Addr,
        trace: &CallTrace,
    ) {
        let request = self.view().authenticated_request(fetch);
        let to = self.topology.address(Component::Apiserver(at));
        self.traffic.api_requests.insert((trace.host, number), (ip, to.host));
        let payload = Payload::ToServer(ToServer::Request(number, Arc::new(request)));
        self.send_packet(trace.host, to, payload, trace);
    }

    /// Handles an apiserver's response to a pod's request.
    pub(crate) fn on_apiserver_response(
        &mut self,
        host: HostId,
        message: &ToClient,
        record: RecordId,
    ) {
        let ToClient::Response(number, response) = message else { return };
        let Some((ip, server)) = self.traffic.api_requests.remove(&(host, *number)) else {
            return;
        };
        let mut trace = CallTrace::new(host, record, Duration::ZERO);
        let result = match &response.result {
            Ok(ResponseBody::Http(http)) => {
                self.record_hop(&mut trace, Hop::Answered("kube-apiserver".into(), http.code));
                if http.streams {
                    // The client reads only the first part of a streaming response.
                    let to = Address::new(server, port::APISERVER);
                    self.send_packet(
                        host,
                        to,
                        Payload::ToServer(ToServer::Cancel(*number)),
                        &trace,
                    );
                }
                NetResult::Response(ip, http.clone())
            }
            // Anything else is not a valid HTTP response.
            _ => NetResult::Refused(ip),
        };
        self.complete_call(host, *number, result, &trace);
    }

    /// Fails a host's requests to the apiserver on `peer`, because the stream between them broke.
    pub(super) fn lose_api_requests(&mut self, host: HostId, peer: HostId, record: RecordId) {
        let pending = self.traffic.api_requests.iter();
        let broken = pending.filter(|((from, _), (_, to))| (*from, *to) == (host, peer));
        for (id, ip) in broken.map(|(id, (ip, _))| (*id, *ip)).collect::<Vec<_>>() {
            self.traffic.api_requests.remove(&id);
            let mut trace = CallTrace::new(host, record, Duration::ZERO);
            let node = self.topology.name(peer).clone();
            self.record_hop(&mut trace, Hop::Failed(CallError::Silent(node)));
            self.complete_call(host, id.1, NetResult::TimedOut(ip, CONNECT_TIMEOUT), &trace);
        }
    }
}
