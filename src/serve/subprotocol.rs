//! WebSocket subprotocols for exec, attach, port-forward, logs and watches: negotiation and binary
//! or base64 framing.
//!
//! Models k8s.io/streaming/pkg/httpstream/wsstream, cri-streaming's websocket.go of remotecommand
//! and portforward, and apiserver/pkg/util/proxy/streamtranslator.go. In the simulation a message
//! is a string that starts with its channel number. Port-forward bytes are stored as the characters
//! with the same code points, and all others as [`orrery_api::bytes`] stores them.

use hyper::StatusCode;
use tokio_tungstenite::tungstenite::Message;

use super::spdy;
use orrery_api::base64;
use orrery_api::bytes::{from_text, to_text};
use orrery_api::channel::{ERROR, STDERR, STDOUT};
use orrery_manifest as manifest;

/// The subprotocol that can also signal a closed channel. It is preferred whenever it is offered.
const V5_PROTOCOL: &str = "v5.channel.k8s.io";
/// The other exec and attach subprotocols; the client's first supported offer wins. The empty
/// string stands for clients that offer none.
const EXEC_PROTOCOLS: [&str; 5] = [
    "",
    "channel.k8s.io",
    "base64.channel.k8s.io",
    "v4.channel.k8s.io",
    "v4.base64.channel.k8s.io",
];
const PORT_FORWARD_PROTOCOLS: [&str; 4] =
    ["", "v4.channel.k8s.io", "v4.base64.channel.k8s.io", spdy::PROTOCOL];
const LOG_PROTOCOLS: [&str; 3] = ["", "binary.k8s.io", "base64.binary.k8s.io"];

/// The kind of stream that a WebSocket carries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum StreamKind {
    /// Exec or attach, with the first channel that the server can write to.
    Exec(char),
    PortForward,
    /// Container logs.
    Log,
    /// Any other request; it is upgraded only if it is a watch.
    Watch,
}

/// The negotiated subprotocol, which determines how messages are encoded and decoded.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Subprotocol {
    kind: StreamKind,
    /// The subprotocol's name; empty if the client offered none.
    pub protocol: String,
}

/// Returns whether the boolean query parameter `name` is true.
pub(super) fn query_flag(query: &str, name: &str) -> bool {
    let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    pairs.filter(|pair| pair.0 == name).any(|(_, value)| !matches!(value, "0" | "false" | "False"))
}

impl StreamKind {
    /// Returns the stream kind of a request with this path and query.
    pub(super) fn from_request(path: &str, query: &str) -> Self {
        let query_flag = |name: &str| query_flag(query, name);
        match path.rsplit('/').next() {
            Some("exec" | "attach") if query_flag("stdout") => Self::Exec(STDOUT),
            Some("exec" | "attach") if query_flag("stderr") => Self::Exec(STDERR),
            Some("exec" | "attach") => Self::Exec(ERROR),
            Some("portforward") => Self::PortForward,
            Some("log") => Self::Log,
            _ => Self::Watch,
        }
    }

    /// Returns whether a response with this status code and streaming flag is upgraded to a
    /// WebSocket.
    pub(super) fn should_upgrade(&self, code: u16, streams: bool) -> bool {
        match self {
            Self::Exec(_) | Self::PortForward => code == 101,
            Self::Log => code == 200,
            Self::Watch => code == 200 && streams,
        }
    }
}

impl Subprotocol {
    /// Picks a subprotocol from the client's offers, or returns the status code of the rejection.
    pub(super) fn negotiate(kind: StreamKind, offers: &[&str]) -> Result<Self, StatusCode> {
        let supported: &[&str] = match kind {
            // A watch accepts any single offer, and rejects several as ambiguous.
            StreamKind::Watch => match offers {
                [] => &[""],
                [_] => offers,
                _ => return Err(StatusCode::BAD_REQUEST),
            },
            StreamKind::Exec(_) if offers.contains(&V5_PROTOCOL) => &[V5_PROTOCOL],
            StreamKind::Exec(_) => &EXEC_PROTOCOLS,
            StreamKind::PortForward => &PORT_FORWARD_PROTOCOLS,
            StreamKind::Log => &LOG_PROTOCOLS,
        };
        let offers = if offers.is_empty() { &[""] } else { offers };
        let protocol = offers.iter().find(|offer| supported.contains(offer));
        let protocol = protocol.ok_or(StatusCode::FORBIDDEN)?;
        Ok(Self { kind, protocol: (*protocol).to_owned() })
    }

    /// Returns the message that the server sends first, if any.
    pub(super) fn initial_message(&self) -> Option<Message> {
        match self.kind {
            // This empty message lets clients detect that a silent process has started.
            StreamKind::Exec(channel) => Some(self.frame(String::from(channel).into_bytes())),
            StreamKind::Log => Some(self.frame(Vec::new())),
            StreamKind::PortForward | StreamKind::Watch => None,
        }
    }

    /// Encodes simulation output as WebSocket messages.
    pub(super) fn encode(&self, text: &str) -> Vec<Message> {
        match self.kind {
            StreamKind::Watch => text.split_inclusive('\n').map(Message::text).collect(),
            StreamKind::Log => vec![self.frame(from_text(text).into())],
            StreamKind::Exec(_) if text.starts_with(ERROR) && !self.protocol.starts_with('v') => {
                // Before v4 the error channel carries no `Status`, only the message of a failure.
                let status = manifest::parse_json(&text[1..]).unwrap_or_default();
                let reason = status.at("message").text();
                let failed = status.at("status").text() != "Success";
                failed.then(|| self.frame([&[3], reason.as_bytes()].concat())).into_iter().collect()
            }
            StreamKind::Exec(_) => vec![self.frame(from_text(text).into())],
            StreamKind::PortForward => {
                let bytes = text.chars().map(|c| u8::try_from(c).unwrap_or(b'?'));
                vec![self.frame(bytes.collect())]
            }
        }
    }

    /// Decodes a client message into simulation input. Returns `None` if it is invalid or ignored.
    pub(super) fn decode(&self, message: &[u8]) -> Option<String> {
        if matches!(self.kind, StreamKind::Log | StreamKind::Watch) {
            return None;
        }
        let (channel, rest) = message.split_first()?;
        let decoded;
        let (channel, rest) = match self.is_base64() {
            true => {
                decoded = base64::decode(std::str::from_utf8(rest).ok()?).ok()?;
                (channel.checked_sub(b'0')?, &decoded[..])
            }
            false => (*channel, rest),
        };
        if channel == u8::MAX && self.protocol != V5_PROTOCOL {
            return None;
        }
        let mut text = String::from(char::from(channel));
        match self.kind {
            StreamKind::PortForward => text.extend(rest.iter().copied().map(char::from)),
            _ => text.push_str(&to_text(rest)),
        }
        Some(text)
    }

    /// Returns whether the WebSocket tunnels SPDY.
    pub(super) fn is_spdy_tunnel(&self) -> bool {
        self.protocol == spdy::PROTOCOL
    }

    fn is_base64(&self) -> bool {
        self.protocol.contains("base64.")
    }

    /// Frames bytes as a binary or base64 message. For channel protocols the first byte is the
    /// channel.
    fn frame(&self, mut bytes: Vec<u8>) -> Message {
        if !self.is_base64() {
            return Message::binary(bytes);
        }
        if self.kind == StreamKind::Log || bytes.is_empty() {
            return Message::text(base64::encode(&bytes));
        }
        let channel = char::from(b'0'.wrapping_add(bytes.remove(0)));
        Message::text(format!("{channel}{}", base64::encode(&bytes)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXEC_STDOUT: StreamKind = StreamKind::Exec(STDOUT);

    #[test]
    fn subprotocol_negotiation_matches_upstream() {
        let check = |path: &str, offers: &[&str], expected: Result<&str, u16>| {
            let negotiated = Subprotocol::negotiate(StreamKind::from_request(path, ""), offers);
            let negotiated = negotiated.as_ref().map(|it| it.protocol.as_str());
            assert_eq!(negotiated.map_err(|code| code.as_u16()), expected, "{path} {offers:?}");
        };
        const EXEC: &str = "/api/v1/namespaces/a/pods/b/exec";
        check(EXEC, &[], Ok(""));
        check(EXEC, &["channel.k8s.io", "v4.channel.k8s.io"], Ok("channel.k8s.io"));
        check(EXEC, &["x", "v4.channel.k8s.io", V5_PROTOCOL], Ok(V5_PROTOCOL));
        check(EXEC, &["v4.base64.channel.k8s.io"], Ok("v4.base64.channel.k8s.io"));
        check(EXEC, &["x"], Err(403));
        const FORWARD: &str = "/api/v1/namespaces/a/pods/b/portforward";
        check(FORWARD, &["v4.channel.k8s.io"], Ok("v4.channel.k8s.io"));
        check(FORWARD, &["channel.k8s.io"], Err(403));
        check("/api/v1/namespaces/a/pods/b/log", &["base64.binary.k8s.io"], {
            Ok("base64.binary.k8s.io")
        });
        check("/api/v1/pods", &["any"], Ok("any"));
        check("/api/v1/pods", &["any", "other"], Err(400));
    }

    #[test]
    fn messages_are_encoded_and_decoded_in_each_subprotocol() {
        let subprotocol =
            |kind, protocol: &str| Subprotocol::negotiate(kind, &[protocol]).expect("supported");
        let success = "\u{3}{\"status\":\"Success\"}";
        let failure = "\u{3}{\"status\":\"Failure\",\"message\":\"exit 3\"}";
        let check = |protocol: &str, text: &str, expected: &[Message]| {
            assert_eq!(subprotocol(EXEC_STDOUT, protocol).encode(text), expected, "{protocol}");
        };
        check("v4.channel.k8s.io", success, &[Message::binary(success.as_bytes().to_vec())]);
        check("channel.k8s.io", success, &[]);
        check("channel.k8s.io", failure, &[Message::binary(&b"\x03exit 3"[..])]);
        check("base64.channel.k8s.io", "\u{1}foo\n", &[Message::text("1Zm9vCg==")]);
        let decode = |kind, protocol, message: &[u8]| subprotocol(kind, protocol).decode(message);
        const BASE64: &str = "base64.channel.k8s.io";
        assert_eq!(decode(EXEC_STDOUT, BASE64, b"0Zm9vCg==").as_deref(), Some("\u{0}foo\n"));
        assert_eq!(decode(EXEC_STDOUT, BASE64, b"0?"), None);
        assert_eq!(decode(EXEC_STDOUT, "", b"\0foo").as_deref(), Some("\u{0}foo"));
        assert_eq!(decode(EXEC_STDOUT, "", b"\xff\0"), None);
        assert_eq!(decode(EXEC_STDOUT, V5_PROTOCOL, b"\xff\0").as_deref(), Some("\u{ff}\u{0}"));
        assert_eq!(decode(StreamKind::PortForward, "", b"\0\x80").as_deref(), Some("\u{0}\u{80}"));
        assert_eq!(decode(StreamKind::Watch, "", b"x"), None);
        let binary = decode(EXEC_STDOUT, "", b"\x01\xde\xca\xff").expect("a message");
        check("", &binary, &[Message::binary(&b"\x01\xde\xca\xff"[..])]);
        let lines = subprotocol(StreamKind::Watch, "").encode("a\nb\n");
        assert_eq!(lines, [Message::text("a\n"), Message::text("b\n")]);
        let kind = StreamKind::from_request("/a/exec", "command=ls&stdout=0&stderr=true");
        assert_eq!(subprotocol(kind, "").initial_message(), Some(Message::binary(&b"\x02"[..])));
        let log = subprotocol(StreamKind::Log, "base64.binary.k8s.io");
        assert_eq!(log.initial_message(), Some(Message::text("")));
        assert_eq!(log.encode("hi"), [Message::text("aGk=")]);
    }
}
