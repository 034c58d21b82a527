//! Port forwarding to a pod, for real clients, which send bytes.
//!
//! Models k8s.io/kubelet/pkg/cri/streaming/portforward/websocket.go: each port has a bidirectional
//! data channel and an error channel, and both begin with the port number.
//!
//! Departure: every listener speaks HTTP/1.1, and bodies need a Content-Length. Invariant: the
//! strings here carry bytes, each as the character with that code point.

use super::{
    POLL_INTERVAL, Stream, StreamKind, StreamPoll, TEXT_PLAIN, end_stream, respond, send_chunk,
};
use crate::Kubelet;
use crate::node_context::Out;
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_images::{LOOPBACK, Reply};

/// The maximum number of bytes buffered for an incomplete request.
const BUFFER_MAX: usize = 1 << 20;
/// The blank line that ends a request's headers.
const HEADERS_END: &str = "\r\n\r\n";

/// The forwarded connections of one client.
#[derive(Clone, Debug)]
pub(super) struct PortForwardSession {
    connections: Vec<ForwardedConnection>,
    has_begun: bool,
}

/// A connection to one port.
#[derive(Clone, Debug)]
struct ForwardedConnection {
    port: u16,
    /// Received bytes that have not been parsed yet.
    buffer: String,
    is_open: bool,
    /// The ID of the reply that the pod's server is waiting for, and whether the connection is kept
    /// alive after it.
    pending: Option<(u32, bool)>,
}

/// The result of parsing the received bytes.
#[derive(PartialEq, Debug)]
enum ParsedRequest {
    Incomplete,
    /// A request, and whether the connection is kept alive.
    Request(HttpRequest, bool),
    Invalid,
}

impl PortForwardSession {
    /// Creates a session with one connection per port.
    pub(super) fn new(ports: &[u16]) -> Self {
        let conn = |port: &u16| ForwardedConnection {
            port: *port,
            buffer: String::new(),
            is_open: true,
            pending: None,
        };
        Self { connections: ports.iter().map(conn).collect(), has_begun: false }
    }

    /// Buffers a message from the client, whose first character is the channel.
    pub(super) fn on_client_message(&mut self, text: &str) {
        let mut chars = text.chars();
        let channel = chars.next().map_or(0, |channel| channel as usize);
        let conn = self.connections.get_mut(channel / 2).filter(|_| channel.is_multiple_of(2));
        if let Some(conn) = conn.filter(|conn| conn.is_open) {
            conn.buffer.push_str(chars.as_str());
        }
    }
}

impl Kubelet {
    /// Responds to the requests received since the last poll.
    pub(super) fn poll_port_forward(&mut self, stream: &mut Stream, out: &mut Out) -> StreamPoll {
        let client = stream.client;
        // The buffers may be large, so the state is moved rather than cloned.
        let work = std::mem::replace(&mut stream.kind, StreamKind::Port(None));
        let StreamKind::PortForward(mut session) = work else { return StreamPoll::Done };
        let begins = !std::mem::replace(&mut session.has_begun, true);
        if begins {
            let opened = HttpResponse { streams: true, ..HttpResponse::new(101, TEXT_PLAIN, "") };
            respond(client, opened, out);
        }
        for (data, conn) in (0..).step_by(2).zip(&mut session.connections) {
            let send = |channel: u8, bytes: &[u8], out: &mut Out| {
                let text = std::iter::once(channel).chain(bytes.iter().copied());
                send_chunk(client, text.map(char::from).collect::<String>(), out);
            };
            if begins {
                send(data, &conn.port.to_le_bytes(), out);
                send(data + 1, &conn.port.to_le_bytes(), out);
            }
            if conn.is_open && !self.listens(stream.pod, (conn.port, LOOPBACK), out.now()) {
                conn.is_open = false;
                send(data + 1, refused_error(stream, conn.port).as_bytes(), out);
            }
            while conn.is_open
                && let Some((response, keep_alive)) = self.next_response(stream, conn, out)
            {
                send(data, serialize_response(&response, keep_alive).as_bytes(), out);
                conn.is_open = keep_alive;
            }
        }
        let is_over = session.connections.iter().all(|conn| !conn.is_open);
        stream.kind = StreamKind::PortForward(session);
        if is_over {
            end_stream(client, out);
            return StreamPoll::Done;
        }
        StreamPoll::Until(out.now() + POLL_INTERVAL)
    }

    /// Returns the response to a connection's next request, and whether the connection is kept
    /// alive. The request comes from inside the pod.
    fn next_response(
        &mut self,
        stream: &Stream,
        conn: &mut ForwardedConnection,
        out: &Out,
    ) -> Option<(HttpResponse, bool)> {
        let (reply, keep_alive) = match conn.pending.take() {
            Some((id, keep_alive)) => (self.poll_reply(stream.pod, id, out.now())?, keep_alive),
            None => match take_request(&mut conn.buffer) {
                ParsedRequest::Incomplete => return None,
                ParsedRequest::Invalid => {
                    return Some((HttpResponse::new(400, TEXT_PLAIN, "400 Bad Request"), false));
                }
                ParsedRequest::Request(request, keep_alive) => {
                    (self.send_http(stream.pod, conn.port, (&request, LOOPBACK), out)?, keep_alive)
                }
            },
        };
        match reply {
            Reply::Ready(response) => Some((response, keep_alive)),
            Reply::Pending(id) => {
                conn.pending = Some((id, keep_alive));
                None
            }
        }
    }
}

/// Returns the error message for a port without a listener.
fn refused_error(stream: &Stream, port: u16) -> String {
    let pod = stream.request.pod.name();
    format!(
        "error forwarding port {port} to pod {pod}, uid : failed to execute portforward in network \
         namespace: failed to connect to localhost:{port} inside namespace: dial tcp4 \
         127.0.0.1:{port}: connect: connection refused"
    )
}

/// Removes and parses the first request in `buffer`.
fn take_request(buffer: &mut String) -> ParsedRequest {
    let Some(end) = buffer.find(HEADERS_END) else {
        return if buffer.len() > BUFFER_MAX {
            ParsedRequest::Invalid
        } else {
            ParsedRequest::Incomplete
        };
    };
    let head = decode_bytes(&buffer[..end]);
    let mut lines = head.split("\r\n");
    let first: Vec<&str> = lines.next().unwrap_or_default().split(' ').collect();
    let [method, target, version @ ("HTTP/1.1" | "HTTP/1.0")] = first[..] else {
        return ParsedRequest::Invalid;
    };
    let headers = lines.filter_map(|line| line.split_once(':'));
    let headers = headers
        .map(|(name, value)| (Str::from(name.to_ascii_lowercase()), Str::from(value.trim())));
    let request = HttpRequest {
        method: method.into(),
        headers: headers.collect(),
        ..HttpRequest::get(target)
    };
    let length = match request.header("content-length") {
        "" if request.header("transfer-encoding").is_empty() => Some(0),
        length => length.parse().ok().filter(|length| *length <= BUFFER_MAX),
    };
    let Some(length) = length else { return ParsedRequest::Invalid };
    let rest = &buffer[end + HEADERS_END.len()..];
    let body = match length {
        0 => 0,
        // Each character stands for one byte but may take two in UTF-8.
        length => match rest.char_indices().nth(length - 1) {
            Some((at, last)) => at + last.len_utf8(),
            None => return ParsedRequest::Incomplete,
        },
    };
    let keep_alive = match request.header("connection").to_ascii_lowercase().as_str() {
        "close" => false,
        "keep-alive" => true,
        _ => version == "HTTP/1.1",
    };
    let request = HttpRequest { body: decode_bytes(&rest[..body]).into(), ..request };
    buffer.drain(..end + HEADERS_END.len() + body);
    ParsedRequest::Request(request, keep_alive)
}

/// Decodes a byte-per-character string as UTF-8.
fn decode_bytes(bytes: &str) -> String {
    let bytes: Vec<u8> = bytes.chars().map(|c| u8::try_from(c).unwrap_or(b'?')).collect();
    orrery_api::bytes::to_text(&bytes)
}

/// Serializes an HTTP response.
fn serialize_response(response: &HttpResponse, keep_alive: bool) -> String {
    let phrase = match response.code {
        200 => "OK",
        400 => "Bad Request",
        403 => "Forbidden",
        404 => "Not Found",
        _ => "",
    };
    let HttpResponse { code, media_type, body, .. } = response;
    let connection = if keep_alive { "keep-alive" } else { "close" };
    format!(
        "HTTP/1.1 {code} {phrase}\r\nContent-Type: {media_type}\r\nContent-Length: {}\r\n\
         Connection: {connection}\r\n\r\n{body}",
        orrery_api::bytes::len(body)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_parsed_one_at_a_time() {
        let check = |buffer: &str, expected: Option<(&str, &str, bool)>, left: &str| {
            let mut rest = buffer.to_owned();
            let taken = match take_request(&mut rest) {
                ParsedRequest::Request(request, keep_alive) => {
                    Some((format!("{} {}", request.method, request.path), request.body, keep_alive))
                }
                ParsedRequest::Incomplete | ParsedRequest::Invalid => None,
            };
            let taken = taken
                .as_ref()
                .map(|(request_line, body, keep_alive)| (&**request_line, &**body, *keep_alive));
            assert_eq!((taken, &*rest), (expected, left), "{buffer:?}");
        };
        let get = "GET /a?b=c HTTP/1.1\r\nHost: x\r\n\r\n";
        check(get, Some(("GET /a", "", true)), "");
        check(&format!("{get}GET /"), Some(("GET /a", "", true)), "GET /");
        check("GET / HTTP/1.0\r\n\r\n", Some(("GET /", "", false)), "");
        check("GET / HTTP/1.1\r\nConnection: close\r\n\r\n", Some(("GET /", "", false)), "");
        // 별 is three bytes.
        let post = "POST / HTTP/1.1\r\nContent-Length: 3\r\n\r\n\u{eb}\u{b3}";
        check(post, None, post);
        check(&format!("{post}\u{84}x"), Some(("POST /", "별", true)), "x");
    }

    #[test]
    fn invalid_requests_differ_from_incomplete_ones() {
        let check = |buffer: &str, expected: &ParsedRequest| {
            assert_eq!(take_request(&mut buffer.to_owned()), *expected, "{buffer:?}");
        };
        check("", &ParsedRequest::Incomplete);
        check("GET / HTTP/1.1\r\n", &ParsedRequest::Incomplete);
        check(&"x".repeat(BUFFER_MAX + 1), &ParsedRequest::Invalid);
        check("PING\r\n\r\n", &ParsedRequest::Invalid);
        check("POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n", &ParsedRequest::Invalid);
        check(
            "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
            &ParsedRequest::Invalid,
        );
    }
}
