//! External clients: real API clients that connect from outside the simulation.
//!
//! Each connection (a `line` in the public API) ends at a port on the user's machine. Requests
//! arrive as a [`super::Command`] and go to the load balancer like any client's packets. Responses
//! are buffered here for the embedder to forward.
//!
//! Invariant: at most [`BYTES_MAX`] is buffered, however slowly it is consumed. A consumer detects
//! dropped events by their sequence numbers.

use std::sync::Arc;

use super::event::Payload;
use super::topology::{Component, port};
use super::{AnySink, Cluster};
use orrery_api::rpc::{Call, Request, ResponseBody, ToClient, ToServer};
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_network::{Packet, Transport};
use orrery_sim::{Address, Log, RecordId};

/// Maximum number of concurrent connections.
pub const LINES_MAX: u16 = 1024;
/// Maximum size of buffered responses, in bytes.
pub(crate) const BYTES_MAX: usize = 32 << 20;

/// An event on an external client's connection.
#[derive(Clone, Debug)]
pub struct ExternalEvent {
    /// The connection ID.
    pub line: u16,
    /// The payload.
    pub what: ExternalPayload,
}

/// Data for an external client.
#[derive(Clone, Debug)]
pub enum ExternalPayload {
    /// A response, with its request ID.
    Answer(u32, Arc<HttpResponse>),
    /// The next chunk of a streaming response body.
    Frames(u32, Str),
    /// The end of a streaming response body.
    End(u32),
    /// The connection closed: the server is gone, or none was reachable.
    Cut,
}

/// The buffered events of all external connections.
#[derive(Clone, Debug, Default)]
pub struct Outside {
    events: Log<ExternalEvent>,
    bytes: usize,
}

impl Outside {
    /// Returns the buffered events from sequence number `from` on.
    pub fn since(&self, from: u64) -> impl Iterator<Item = &ExternalEvent> {
        self.events.range(from.max(self.events.start())..self.events.end())
    }

    /// Returns the range of buffered sequence numbers; its end is the next event's number.
    pub fn kept(&self) -> std::ops::Range<u64> {
        self.events.start()..self.events.end()
    }

    fn push(&mut self, line: u16, payload: ExternalPayload) {
        self.bytes += payload.len();
        self.events.push(ExternalEvent { line, what: payload });
        let start = self.events.start();
        let mut end = start;
        while self.bytes > BYTES_MAX
            && let Some(oldest) = self.events.get(end)
        {
            self.bytes -= oldest.what.len();
            end += 1;
        }
        self.events.cut_front(end);
    }
}

impl ExternalPayload {
    fn len(&self) -> usize {
        // The constant accounts for per-event overhead.
        64 + match self {
            Self::Answer(_, response) => response.body.len(),
            Self::Frames(_, text) => text.len(),
            Self::End(_) | Self::Cut => 0,
        }
    }
}

impl Cluster {
    /// Returns the buffered events for external clients.
    #[doc(hidden)]
    pub fn outside(&self) -> &Outside {
        &self.outside
    }

    /// Sends an external client's request as `user`.
    pub(super) fn send_external_request(
        &mut self,
        (line, number): (u16, u32),
        user: &str,
        request: &Arc<HttpRequest>,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        let call = Call::Http(request.clone());
        let request = Request::new(user.into(), Str::default(), call);
        let message = ToServer::Request(number, Arc::new(request));
        self.send_external(line, message, cause, sink);
    }

    /// Sends an external client's message over its connection.
    pub(super) fn send_external(
        &mut self,
        line: u16,
        message: ToServer,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        let Some(from) = self.connection_address(line) else { return };
        if !self.sim.network.is_open(from) {
            self.sim.network.open(from);
        }
        let payload = Payload::ToServer(message);
        let to = self.topology.endpoint();
        let via = Transport::Stream;
        let through = None;
        let packet = Packet { from, to, via, through, sent: self.sim.now, cause, payload };
        self.transmit(self.sim.now, packet, sink);
    }

    /// Closes an external client's connection. The server is notified and drops its watches.
    pub(super) fn close_external(&mut self, line: u16, cause: RecordId) {
        let Some(end) = self.connection_address(line) else { return };
        if !self.sim.network.is_open(end) {
            return;
        }
        self.sim.close_port(end, cause);
        self.sim.balancer_mut().disconnected(end);
    }

    /// Buffers a message that arrived on the connection ending at `end`.
    pub(super) fn receive_external(&mut self, end: Address, message: ToClient) {
        let line = end.port - port::OUTSIDE;
        let payload = match message {
            ToClient::Response(number, response) => match &response.result {
                Ok(ResponseBody::Http(http)) => ExternalPayload::Answer(number, http.clone()),
                // External clients support only HTTP responses.
                _ => ExternalPayload::End(number),
            },
            ToClient::Frames(number, _, text) | ToClient::Declining(number, text) => {
                ExternalPayload::Frames(number, text)
            }
            ToClient::WatchClosed(number, _) | ToClient::Events(number, _) => {
                ExternalPayload::End(number)
            }
        };
        self.outside.push(line, payload);
    }

    /// Closes the broken connection ending at `end` and notifies its client.
    pub(super) fn disconnect_external(&mut self, end: Address, cause: RecordId) {
        self.close_external(end.port - port::OUTSIDE, cause);
        self.outside.push(end.port - port::OUTSIDE, ExternalPayload::Cut);
    }

    fn connection_address(&self, line: u16) -> Option<Address> {
        let base = self.topology.address(Component::Outside);
        (line < LINES_MAX).then(|| Address::new(base.host, base.port + line))
    }
}
