//! The connections that a running `kubectl port-forward` or `kubectl proxy` carries.
//!
//! Models handleConnection of client-go/tools/portforward. Invariant: each connection gets one
//! result, at the latest when the process disconnects.

use std::net::Ipv4Addr;

use super::{Process, ProcessSpec, Token};
use crate::step::{InboundEvent, LocalListener};
use crate::task::Task;
use orrery_cli_runtime::Out;
use orrery_sim::Time;
use orrery_userland::net::{NetRequest, NetResult, TunnelConnection};

/// Connections, by the numbers of their clients' calls.
#[derive(Clone, Default, Debug)]
pub(super) struct Connections {
    open: Vec<u32>,
    ended: Vec<(u32, NetResult)>,
}

impl Process {
    /// Sends the request of call `id` to the pod, and returns the line that kubectl prints for it.
    /// Returns `None` if this process does not forward its port.
    pub fn forward(&mut self, id: u32, request: &NetRequest, out: &mut Out) -> Option<String> {
        let Some(LocalListener::Forward { ports, .. }) = &self.listener else { return None };
        let &(local_port, pod_port) = ports.iter().find(|it| request.port() == Some(it.0))?;
        let message = TunnelConnection { id, local_port, pod_port }.encode_request(request);
        self.client.send_stdin(out, |token| matches!(token, Token::Stream(_)), &message);
        self.connections.open.push(id);
        Some(format!("Handling connection for {local_port}\n"))
    }

    /// Returns the inputs of this process, if it is a `kubectl proxy` that listens.
    pub fn proxy_spec(&self) -> Option<ProcessSpec> {
        let is_proxy = matches!(self.listener, Some(LocalListener::Proxy { .. }));
        is_proxy.then(|| ProcessSpec::clone(&self.start))
    }

    /// Starts a copy of `kubectl proxy`, which relays the request in `spec` for the call `id`.
    pub fn start_relay(spec: ProcessSpec, id: u32, now: Time, out: &mut Out) -> Self {
        let mut relay = Self::start(spec, now, out);
        relay.connections.open.push(id);
        relay
    }

    /// Returns whether this process relays one request. Its output and exit code concern nobody.
    pub fn is_relay(&self) -> bool {
        self.start.curl_fetch.is_some()
    }

    /// Stops listening, and closes the open connections. A relay first sends its response.
    pub fn close_ports(&mut self) {
        self.listener = None;
        let ip = Ipv4Addr::LOCALHOST;
        let response = if let Task::Proxy(it) = &*self.task { it.response.clone() } else { None };
        let result = response.map_or(NetResult::Closed(ip), |it| NetResult::Response(ip, it));
        for id in self.connections.open.drain(..) {
            self.connections.ended.push((id, result.clone()));
        }
    }

    /// Takes the results of the forwarded calls that have ended.
    pub fn take_forwarded(&mut self) -> Vec<(u32, NetResult)> {
        std::mem::take(&mut self.connections.ended)
    }

    /// Handles a message from the runtime. Only an error resumes the step.
    pub(super) fn on_tunnel_message(&mut self, now: Time, message: &str) -> bool {
        match TunnelConnection::decode_result(message) {
            Some((connection, Ok(result))) => {
                self.connections.open.retain(|id| *id != connection.id);
                self.connections.ended.push((connection.id, result));
                false
            }
            Some((TunnelConnection { local_port, pod_port, .. }, Err(reason))) => {
                let error =
                    format!("an error occurred forwarding {local_port} -> {pod_port}: {reason}");
                self.close_ports();
                self.enqueue_event(now, InboundEvent::Text(0, error.into()))
            }
            None => false,
        }
    }
}
