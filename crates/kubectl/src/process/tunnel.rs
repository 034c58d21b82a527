//! The connections that a running `kubectl port-forward` carries.
//!
//! Models handleConnection of client-go/tools/portforward. Invariant: each connection gets one
//! result, at the latest when the process disconnects.

use std::net::Ipv4Addr;

use super::{Process, Token};
use crate::step::{InboundEvent, LocalListener};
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

    /// Stops listening, and closes the open connections.
    pub fn close_ports(&mut self) {
        self.listener = None;
        for id in self.connections.open.drain(..) {
            self.connections.ended.push((id, NetResult::Closed(Ipv4Addr::LOCALHOST)));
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
