//! `kubectl port-forward`: connections to a pod's ports, as SPDY streams tunneled over a WebSocket.
//!
//! Models apiserver/pkg/util/proxy/streamtunnel.go and cri-streaming's portforward/httpstream.go.
//! For each connection the client opens an error stream and a data stream, whose headers carry the
//! port and the request ID.
//!
//! Invariant: each forwarded connection is a separate request to the simulation, on its own line.

mod frame;
mod headers;

use std::sync::Arc;
use std::time::Duration;

use futures_util::{SinkExt, StreamExt};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use tokio::sync::mpsc::{self, Sender};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;

use self::frame::{Frame, Reader};
use super::bridge::{BridgeMessage, CHUNKS_MAX, ResponseChunk};
use super::connection::Peer;
use super::listener::Line;
use orrery_api::HttpRequest;

/// The WebSocket subprotocol of the tunnel.
pub(super) const PROTOCOL: &str = "SPDY/3.1+portforward.k8s.io";
/// The time that a connection stays open for a response after the client half-closes it.
const LINGER: Duration = Duration::from_millis(500);
/// The maximum number of concurrent connections per tunnel.
const CONNECTIONS_MAX: usize = 64;
/// The maximum number of connections per tunnel that still lack one of their two streams. One more
/// closes the oldest.
const HALF_OPEN_MAX: usize = 256;
const TOO_MANY: &str = "too many connections";

/// One forwarded connection.
struct Connection {
    /// The client's `requestID` header.
    id: String,
    port: String,
    /// The IDs of the error and data streams, in that order; `None` until opened.
    streams: [Option<u32>; 2],
    /// Whether the simulation's data and error channels have sent their first message, the port
    /// number.
    port_received: [bool; 2],
    line: Option<Line>,
}

impl Connection {
    fn is_half_open(&self) -> bool {
        self.streams.contains(&None)
    }
}

struct Tunnel {
    peer: Arc<Peer>,
    request: Arc<HttpRequest>,
    /// The channel that merges the chunks of all connections, tagged with their data stream IDs.
    chunks: Sender<(u32, ResponseChunk)>,
    connections: Vec<Connection>,
    has_replied: bool,
}

/// Sets a placeholder port on the upgrade request, which only checks access. The client names the
/// real port with each connection.
pub(super) fn set_placeholder_port(request: &mut HttpRequest) {
    request.query = "ports=1".into();
}

/// Forwards connections to the pod that `request` names until the client disconnects.
pub(super) async fn run_tunnel(
    mut socket: WebSocketStream<TokioIo<Upgraded>>,
    peer: Arc<Peer>,
    request: Arc<HttpRequest>,
) {
    let (chunks, mut output) = mpsc::channel(CHUNKS_MAX);
    let mut tunnel = Tunnel { peer, request, chunks, connections: Vec::new(), has_replied: false };
    let mut reader = Reader::default();
    loop {
        let outgoing = tokio::select! {
            message = socket.next() => match message {
                Some(Ok(Message::Binary(bytes))) => {
                    let Some(frames) = reader.read(&bytes) else { return };
                    if frames.contains(&Frame::GoAway) {
                        return;
                    }
                    frames.into_iter().flat_map(|frame| tunnel.handle_frame(frame)).collect()
                }
                Some(Ok(Message::Close(_)) | Err(_)) | None => return,
                Some(Ok(_)) => Vec::new(),
            },
            Some((stream, chunk)) = output.recv() => tunnel.handle_chunk(stream, &chunk),
        };
        for frame in outgoing {
            if socket.send(Message::binary(frame)).await.is_err() {
                return;
            }
        }
    }
}

impl Tunnel {
    /// Handles a client frame and returns the frames to send back immediately.
    fn handle_frame(&mut self, frame: Frame) -> Vec<Vec<u8>> {
        match frame {
            Frame::Open(stream, headers) => {
                let reply = frame::reply(stream, !std::mem::replace(&mut self.has_replied, true));
                let opened = self.open(stream, &headers);
                std::iter::once(reply).chain(opened).collect()
            }
            Frame::Data(stream, bytes) => {
                if let Some(line) = self.find(stream).and_then(|found| found.line.as_ref()) {
                    let text = std::iter::once('\0').chain(bytes.into_iter().map(char::from));
                    line.send(BridgeMessage::Input(line.number(), text.collect()));
                }
                Vec::new()
            }
            Frame::Finished(stream) => {
                if self.find(stream).is_some() {
                    let chunks = self.chunks.clone();
                    tokio::spawn(async move {
                        tokio::time::sleep(LINGER).await;
                        _ = chunks.send((stream, ResponseChunk::End)).await;
                    });
                }
                Vec::new()
            }
            Frame::Reset(stream) => {
                self.connections.retain(|it| !it.streams.contains(&Some(stream)));
                Vec::new()
            }
            Frame::Ping(number) => vec![frame::pong(number)],
            Frame::GoAway => Vec::new(),
        }
    }

    /// Returns the connection with this data stream.
    fn find(&mut self, stream: u32) -> Option<&mut Connection> {
        self.connections.iter_mut().find(|connection| connection.streams[1] == Some(stream))
    }

    /// Registers a new stream, and starts the connection once both of its streams are open.
    fn open(&mut self, stream: u32, headers: &[(String, String)]) -> Vec<Vec<u8>> {
        let value = |name: &str| {
            let found = headers.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
            found.map_or("", |(_, value)| value.as_str())
        };
        let id = value("requestid");
        let port = value("port");
        let stream_index = usize::from(value("streamtype") == "data");
        let known = self.connections.iter().position(|connection| connection.id == id);
        let at = known.unwrap_or_else(|| {
            let id = id.to_owned();
            let port = port.to_owned();
            let streams = [None; 2];
            let port_received = [false; 2];
            self.connections.push(Connection { id, port, streams, port_received, line: None });
            self.connections.len() - 1
        });
        self.connections[at].streams[stream_index] = Some(stream);
        let half_open = self.connections.iter().filter(|it| it.is_half_open()).count();
        let [Some(_), Some(data)] = self.connections[at].streams else {
            let oldest = self.connections.iter().position(Connection::is_half_open);
            return self.close_at(oldest.filter(|_| half_open > HALF_OPEN_MAX), TOO_MANY);
        };
        let has_room = self.connections.len() - half_open <= CONNECTIONS_MAX;
        let line = has_room.then(|| self.peer.line.take_another()).flatten();
        let Some(line) = line else { return self.close_at(Some(at), TOO_MANY) };
        let (reply, mut chunks) = mpsc::channel(CHUNKS_MAX);
        let query = format!("ports={}", self.connections[at].port).into();
        let request = HttpRequest { query, ..HttpRequest::clone(&self.request) }.into();
        line.send(BridgeMessage::Request {
            line: line.number(),
            user: self.peer.user,
            request,
            reply,
        });
        self.connections[at].line = Some(line);
        let merged = self.chunks.clone();
        tokio::spawn(async move {
            while let Some(chunk) = chunks.recv().await {
                if merged.send((data, chunk)).await.is_err() {
                    return;
                }
            }
            _ = merged.send((data, ResponseChunk::End)).await;
        });
        Vec::new()
    }

    /// Converts simulation output for a connection into frames.
    fn handle_chunk(&mut self, stream: u32, chunk: &ResponseChunk) -> Vec<Vec<u8>> {
        let text = match chunk {
            ResponseChunk::Response(response) if response.code == 101 => return Vec::new(),
            ResponseChunk::Response(response) => return self.close(stream, &response.body),
            ResponseChunk::End => return self.close(stream, ""),
            ResponseChunk::Frames(text) => text,
        };
        let Some(connection) = self.find(stream) else { return Vec::new() };
        let mut bytes = text.chars().map(|c| u8::try_from(c).unwrap_or(b'?'));
        let channel = usize::from(bytes.next() == Some(1));
        if !std::mem::replace(&mut connection.port_received[channel], true) {
            return Vec::new();
        }
        let bytes: Vec<u8> = bytes.collect();
        match channel {
            0 => vec![frame::data(stream, &bytes, false)],
            _ => self.close(stream, &String::from_utf8_lossy(&bytes)),
        }
    }

    /// Closes the connection with this data stream.
    fn close(&mut self, stream: u32, reason: &str) -> Vec<Vec<u8>> {
        let at = self.connections.iter().position(|it| it.streams[1] == Some(stream));
        self.close_at(at, reason)
    }

    /// Closes the connection at an index and writes `reason`, which may be empty, to its error
    /// stream.
    fn close_at(&mut self, at: Option<usize>, reason: &str) -> Vec<Vec<u8>> {
        let Some(at) = at else { return Vec::new() };
        let streams = self.connections.remove(at).streams.into_iter().zip([reason, ""]);
        streams
            .filter_map(|(stream, text)| Some(frame::data(stream?, text.as_bytes(), true)))
            .collect()
    }
}
