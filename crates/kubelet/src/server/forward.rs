//! Port forwarding to a pod.
//!
//! Models k8s.io/kubelet/pkg/cri/streaming/portforward/websocket.go: each port has a bidirectional
//! data channel and an error channel, and both begin with the port number.
//!
//! Departure: every listener speaks HTTP/1.1, and bodies need a Content-Length. Invariant: the
//! strings here carry bytes, each as the character with that code point.

use super::{Flow, LOOK, Stream, TEXT, Work, answer_with, end, more};
use crate::Kubelet;
use crate::host::Out;
use orrery_api::{HttpRequest, HttpResponse, Str};

/// The maximum number of bytes buffered for an incomplete request.
const HEARD_MAX: usize = 1 << 20;
/// The blank line that ends a request's headers.
const BLANK: &str = "\r\n\r\n";

/// The forwarded connections of one client.
#[derive(Clone, Debug)]
pub struct Forwarding {
    lines: Vec<Line>,
    has_begun: bool,
}

/// A connection to one port.
#[derive(Clone, Debug)]
struct Line {
    port: u16,
    /// Received bytes that have not been parsed yet.
    heard: String,
    is_open: bool,
}

/// The result of parsing the received bytes.
#[derive(PartialEq, Debug)]
enum Heard {
    Part,
    /// A request, and whether the connection is kept alive.
    Request(HttpRequest, bool),
    Noise,
}

/// The source address of forwarded requests, which come from inside the pod.
const HERE: &str = "127.0.0.1";

impl Forwarding {
    /// Creates a session with one connection per port.
    pub fn new(ports: &[u16]) -> Self {
        let line = |port: &u16| Line { port: *port, heard: String::new(), is_open: true };
        Self { lines: ports.iter().map(line).collect(), has_begun: false }
    }

    /// Buffers a message from the client, whose first character is the channel.
    pub fn hear(&mut self, text: &str) {
        let mut chars = text.chars();
        let channel = chars.next().map_or(0, |channel| channel as usize);
        let line = self.lines.get_mut(channel / 2).filter(|_| channel.is_multiple_of(2));
        if let Some(line) = line.filter(|line| line.is_open) {
            line.heard.push_str(chars.as_str());
        }
    }
}

impl Kubelet {
    /// Responds to the requests received since the last poll.
    pub(super) fn forward_on(&mut self, stream: &mut Stream, out: &mut Out) -> Flow {
        let client = stream.client;
        // The buffers may be large, so the state is moved rather than cloned.
        let work = std::mem::replace(&mut stream.work, Work::Port);
        let Work::PortForward(mut all) = work else { return Flow::Done };
        let begins = !std::mem::replace(&mut all.has_begun, true);
        if begins {
            let opened = HttpResponse { streams: true, ..HttpResponse::new(101, TEXT, "") };
            answer_with(client, opened, out);
        }
        for (data, line) in (0..).step_by(2).zip(&mut all.lines) {
            let tell = |channel: u8, bytes: &[u8], out: &mut Out| {
                let text = std::iter::once(channel).chain(bytes.iter().copied());
                more(client, text.map(char::from).collect::<String>(), out);
            };
            if begins {
                tell(data, &line.port.to_le_bytes(), out);
                tell(data + 1, &line.port.to_le_bytes(), out);
            }
            if line.is_open && !self.listens(stream.pod, line.port, out.now()) {
                line.is_open = false;
                tell(data + 1, refusal(stream, line.port).as_bytes(), out);
            }
            while line.is_open {
                let (answer, keeps) = match take(&mut line.heard) {
                    Heard::Part => break,
                    Heard::Noise => (HttpResponse::new(400, TEXT, "400 Bad Request"), false),
                    Heard::Request(request, keeps) => {
                        let Some(answer) = self.visit(stream.pod, line.port, (&request, HERE), out)
                        else {
                            break;
                        };
                        (answer, keeps)
                    }
                };
                tell(data, written(&answer, keeps).as_bytes(), out);
                line.is_open = keeps;
            }
        }
        let is_over = all.lines.iter().all(|line| !line.is_open);
        stream.work = Work::PortForward(all);
        if is_over {
            end(client, out);
            return Flow::Done;
        }
        Flow::Until(out.now() + LOOK)
    }
}

/// Returns the error message for a port without a listener.
fn refusal(stream: &Stream, port: u16) -> String {
    let pod = stream.request.pod.name();
    format!(
        "error forwarding port {port} to pod {pod}, uid : failed to execute portforward in network \
         namespace: failed to connect to localhost:{port} inside namespace: dial tcp4 \
         127.0.0.1:{port}: connect: connection refused"
    )
}

/// Removes and parses the first request in `buffer`.
fn take(heard: &mut String) -> Heard {
    let Some(end) = heard.find(BLANK) else {
        return if heard.len() > HEARD_MAX { Heard::Noise } else { Heard::Part };
    };
    let head = text_of(&heard[..end]);
    let mut lines = head.split("\r\n");
    let first: Vec<&str> = lines.next().unwrap_or_default().split(' ').collect();
    let [method, target, version @ ("HTTP/1.1" | "HTTP/1.0")] = first[..] else {
        return Heard::Noise;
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
        length => length.parse().ok().filter(|length| *length <= HEARD_MAX),
    };
    let Some(length) = length else { return Heard::Noise };
    let rest = &heard[end + BLANK.len()..];
    let body = match length {
        0 => 0,
        // Each character stands for one byte but may take two in UTF-8.
        length => match rest.char_indices().nth(length - 1) {
            Some((at, last)) => at + last.len_utf8(),
            None => return Heard::Part,
        },
    };
    let keeps = match request.header("connection").to_ascii_lowercase().as_str() {
        "close" => false,
        "keep-alive" => true,
        _ => version == "HTTP/1.1",
    };
    let request = HttpRequest { body: text_of(&rest[..body]).into(), ..request };
    heard.drain(..end + BLANK.len() + body);
    Heard::Request(request, keeps)
}

/// Decodes a byte-per-character string as UTF-8.
fn text_of(bytes: &str) -> String {
    let bytes: Vec<u8> = bytes.chars().map(|c| u8::try_from(c).unwrap_or(b'?')).collect();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Serializes an HTTP response.
fn written(answer: &HttpResponse, keeps: bool) -> String {
    let phrase = match answer.code {
        200 => "OK",
        400 => "Bad Request",
        403 => "Forbidden",
        404 => "Not Found",
        _ => "",
    };
    let HttpResponse { code, media_type, body, .. } = answer;
    let connection = if keeps { "keep-alive" } else { "close" };
    format!(
        "HTTP/1.1 {code} {phrase}\r\nContent-Type: {media_type}\r\nContent-Length: {}\r\n\
         Connection: {connection}\r\n\r\n{body}",
        body.len()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_taken_off_one_by_one() {
        let check = |heard: &str, expected: Option<(&str, &str, bool)>, left: &str| {
            let mut rest = heard.to_owned();
            let taken = match take(&mut rest) {
                Heard::Request(request, keeps) => {
                    Some((format!("{} {}", request.method, request.path), request.body, keeps))
                }
                Heard::Part | Heard::Noise => None,
            };
            let taken = taken.as_ref().map(|(what, body, keeps)| (&**what, &**body, *keeps));
            assert_eq!((taken, &*rest), (expected, left), "{heard:?}");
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
    fn what_is_no_request_is_told_from_what_is_not_there_yet() {
        let check = |heard: &str, expected: &Heard| {
            assert_eq!(take(&mut heard.to_owned()), *expected, "{heard:?}");
        };
        check("", &Heard::Part);
        check("GET / HTTP/1.1\r\n", &Heard::Part);
        check(&"x".repeat(HEARD_MAX + 1), &Heard::Noise);
        check("PING\r\n\r\n", &Heard::Noise);
        check("POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n", &Heard::Noise);
        check("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", &Heard::Noise);
    }
}
