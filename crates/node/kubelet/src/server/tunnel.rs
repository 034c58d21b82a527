//! The runtime's end of the simulated `kubectl port-forward`: dials localhost inside the pod for
//! each connection.
//!
//! Models containerd's internal/cri/server/sandbox_portforward_linux.go. As there, the tunnel
//! outlives its sandbox, and the client learns of that at its next connection.

use std::net::Ipv4Addr;

use super::{POLL_INTERVAL, Stream, StreamKind, StreamPoll, TEXT_PLAIN, respond, send_chunk};
use crate::Kubelet;
use crate::cri::ContainerId;
use crate::node_context::Out;
use orrery_api::types::Pod;
use orrery_api::{HttpResponse, Str};
use orrery_userland::net::{NetResult, TunnelConnection};

/// The connections of one client.
#[derive(Clone, Debug)]
pub(super) struct Tunnel {
    sandbox: ContainerId,
    has_begun: bool,
    /// The client's messages since the last poll.
    pub received: Vec<Str>,
    /// The connections that wait for their server, each with the number of its call.
    dialed: Vec<(u32, TunnelConnection)>,
}

impl Tunnel {
    pub(super) fn new(sandbox: ContainerId) -> Self {
        Self { sandbox, has_begun: false, received: Vec::new(), dialed: Vec::new() }
    }

    fn error_message(&self, connection: TunnelConnection, reason: &str) -> String {
        let port = connection.pod_port;
        let error = format!("error forwarding port {port} to pod {}, uid : {reason}", self.sandbox);
        connection.encode_result(Err(&error))
    }
}

impl Kubelet {
    /// Dials the pod for the connections that the client has opened since the last poll.
    pub(super) fn poll_tunnel(&mut self, stream: &mut Stream, out: &mut Out) -> StreamPoll {
        let StreamKind::Tunnel(tunnel) = &mut stream.kind else { return StreamPoll::Done };
        if !std::mem::replace(&mut tunnel.has_begun, true) {
            let opened = HttpResponse { streams: true, ..HttpResponse::new(101, TEXT_PLAIN, "") };
            respond(stream.client, opened, out);
        }
        let id = tunnel.sandbox;
        for message in std::mem::take(&mut tunnel.received) {
            let Some((connection, request)) = TunnelConnection::decode_request(&message) else {
                continue;
            };
            let sandbox = self.host.runtime.pod(stream.pod).and_then(|pod| pod.sandbox.as_ref());
            let pod = self.pods.get(&stream.request.pod).and_then(|it| it.get::<Pod>());
            let ip = pod.and_then(|pod| pod.status.pod_ip.parse::<Ipv4Addr>().ok());
            let reason = match (sandbox, ip) {
                (Some(sandbox), Some(ip)) if sandbox.id == id && sandbox.ready => {
                    let number = self.host.runtime.calls.dial_localhost(stream.pod, ip, request);
                    tunnel.dialed.push((number, connection));
                    continue;
                }
                (Some(_), _) => format!("network namespace for sandbox \"{id}\" is closed"),
                (None, _) => format!("failed to find sandbox \"{id}\" in store: not found"),
            };
            send_chunk(stream.client, tunnel.error_message(connection, &reason), out);
        }
        StreamPoll::Until(out.now() + POLL_INTERVAL)
    }

    /// Sends the result of the runtime's call to the client, if that is still connected.
    pub(crate) fn on_dial_result(&mut self, number: u32, result: &NetResult, out: &mut Out) {
        for stream in self.server.streams.values_mut() {
            let StreamKind::Tunnel(tunnel) = &mut stream.kind else { continue };
            let Some(at) = tunnel.dialed.iter().position(|it| it.0 == number) else { continue };
            let (_, connection) = tunnel.dialed.remove(at);
            let message = if matches!(result, NetResult::Refused(_)) {
                let port = connection.pod_port;
                let reason = format!(
                    "failed to execute portforward in network namespace \"/var/run/netns/cni-{}\": \
                     failed to connect to localhost:{port} inside namespace \"{}\", IPv4: dial \
                     tcp4 127.0.0.1:{port}: connect: connection refused IPv6 dial tcp6: address \
                     localhost: no suitable address found ",
                    stream.pod, tunnel.sandbox
                );
                tunnel.error_message(connection, &reason)
            } else {
                connection.encode_result(Ok(result))
            };
            send_chunk(stream.client, message, out);
        }
    }
}
