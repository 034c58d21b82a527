//! WebSocket upgrades: bidirectional streams for exec, attach and port-forward, and logs and
//! watches for browser clients.
//!
//! Models the golang.org/x/net/websocket handshakes as used by
//! apiserver/pkg/endpoints/handlers/watch.go and wsstream. Message encoding is in
//! [`super::subprotocol`].

use std::sync::Arc;
use std::time::Duration;

use futures_util::{SinkExt, StreamExt};
use hyper::body::Incoming;
use hyper::header::{
    AUTHORIZATION, CONNECTION, HeaderMap, HeaderName, HeaderValue, ORIGIN, SEC_WEBSOCKET_ACCEPT,
    SEC_WEBSOCKET_KEY, SEC_WEBSOCKET_PROTOCOL, SEC_WEBSOCKET_VERSION, UPGRADE,
};
use hyper::upgrade::{OnUpgrade, Upgraded};
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::sync::mpsc::Receiver;
use tokio::time::timeout;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, Role, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Error, Message};

use super::bridge::{BridgeMessage, ResponseChunk};
use super::connection::Peer;
use super::line_discipline::LineDiscipline;
use super::response::ResponseBody;
use super::spdy;
use super::subprotocol::{StreamKind, Subprotocol, query_flag};
use orrery_api::{HttpRequest, HttpResponse, base64};

/// The maximum size of a client message, in bytes.
const MESSAGE_MAX: usize = 1 << 20;
/// The timeout for completing the upgrade, and for the closing handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// The prefix of the pseudo-subprotocol that carries a bearer token for browsers, which cannot set
/// headers.
const BEARER_PREFIX: &str = "base64url.bearer.authorization.k8s.io.";

/// A client's request to upgrade to a WebSocket.
pub(super) struct Upgrade {
    upgraded: OnUpgrade,
    accept: String,
    kind: StreamKind,
    subprotocol: Result<Subprotocol, StatusCode>,
}

impl Upgrade {
    /// Parses the upgrade headers. Returns `None` if `request` is not a WebSocket upgrade.
    pub(super) fn from_request(request: &mut Request<Incoming>) -> Option<Self> {
        let headers = request.headers_mut();
        if !header_contains(headers, UPGRADE, "websocket")
            || !header_contains(headers, CONNECTION, "upgrade")
        {
            return None;
        }
        let protocols = take_token(headers);
        let offers: Vec<&str> = protocols.iter().map(String::as_str).collect();
        let uri = request.uri();
        let kind = StreamKind::from_request(uri.path(), uri.query().unwrap_or_default());
        let headers = request.headers();
        let key = headers.get(SEC_WEBSOCKET_KEY);
        let is_supported_version =
            headers.get(SEC_WEBSOCKET_VERSION).is_some_and(|version| version == "13");
        let subprotocol = if request.method() != Method::GET {
            Err(StatusCode::METHOD_NOT_ALLOWED)
        } else if key.is_none() || !is_supported_version {
            Err(StatusCode::BAD_REQUEST)
        } else if kind == StreamKind::Watch && !headers.contains_key(ORIGIN) {
            // Upstream's watch handler is meant for browsers and requires an `Origin` header.
            Err(StatusCode::FORBIDDEN)
        } else {
            Subprotocol::negotiate(kind, &offers)
        };
        let accept = derive_accept_key(key.map_or(&[], |key| key.as_bytes()));
        Some(Self { upgraded: hyper::upgrade::on(request), accept, kind, subprotocol })
    }

    /// Returns whether the client negotiated a SPDY tunnel.
    pub(super) fn is_spdy_tunnel(&self) -> bool {
        self.subprotocol.as_ref().is_ok_and(Subprotocol::is_spdy_tunnel)
    }

    /// Returns whether the simulation's response allows the upgrade.
    pub(super) fn should_upgrade(&self, response: &HttpResponse) -> bool {
        self.kind.should_upgrade(response.code, response.streams)
    }

    /// Completes the handshake and spawns a task that sends `simulated` and `chunks` to the client
    /// and forwards its input to the simulation.
    pub(super) fn accept(
        self,
        simulated: &HttpResponse,
        chunks: Receiver<ResponseChunk>,
        peer: Arc<Peer>,
        request: Arc<HttpRequest>,
    ) -> Response<ResponseBody> {
        let mut response = Response::new(ResponseBody::Full(None));
        let subprotocol = match self.subprotocol {
            Ok(subprotocol) => subprotocol,
            Err(code) => {
                *response.status_mut() = code;
                return response;
            }
        };
        *response.status_mut() = StatusCode::SWITCHING_PROTOCOLS;
        let headers = response.headers_mut();
        headers.insert(CONNECTION, HeaderValue::from_static("Upgrade"));
        headers.insert(UPGRADE, HeaderValue::from_static("websocket"));
        if !subprotocol.protocol.is_empty()
            && let Ok(protocol) = HeaderValue::from_str(&subprotocol.protocol)
        {
            headers.insert(SEC_WEBSOCKET_PROTOCOL, protocol);
        }
        if let Ok(accept) = HeaderValue::from_str(&self.accept) {
            headers.insert(SEC_WEBSOCKET_ACCEPT, accept);
        }
        if subprotocol.is_spdy_tunnel() {
            // The first request only checked access; each forwarded connection gets its own.
            peer.line.send(BridgeMessage::HangUp(peer.line.number()));
            tokio::spawn(async move {
                if let Some(socket) = open(self.upgraded).await {
                    spdy::run_tunnel(socket, peer, request).await;
                }
            });
            return response;
        }
        let mut first: Vec<Message> = subprotocol.initial_message().into_iter().collect();
        if !simulated.body.is_empty() {
            first.extend(subprotocol.encode(&simulated.body));
        }
        let chunks = if simulated.streams { Some(chunks) } else { None };
        let has_tty = matches!(self.kind, StreamKind::Exec(_)) && query_flag(&request.query, "tty");
        let tty = has_tty.then(LineDiscipline::default);
        tokio::spawn(relay(self.upgraded, first, chunks, peer, subprotocol, tty));
        response
    }
}

/// Returns whether a comma-separated header contains `token`, ignoring case.
fn header_contains(headers: &HeaderMap, name: HeaderName, token: &str) -> bool {
    let values = headers.get_all(name).into_iter().filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(',')).any(|value| value.trim().eq_ignore_ascii_case(token))
}

/// Returns the offered subprotocols, moving a bearer token among them to the `Authorization`
/// header. Models apiserver/pkg/authentication/request/websocket/protocol.go.
fn take_token(headers: &mut HeaderMap) -> Vec<String> {
    let offers = headers.get_all(SEC_WEBSOCKET_PROTOCOL).into_iter();
    let offers = offers.filter_map(|offer| offer.to_str().ok()).flat_map(|offer| offer.split(','));
    let offers = offers.map(str::trim).filter(|offer| !offer.is_empty());
    let (tokens, protocols): (Vec<&str>, Vec<&str>) =
        offers.partition(|offer| offer.starts_with(BEARER_PREFIX));
    let token = tokens.first().map(|token| {
        let token = base64::decode_url(&token[BEARER_PREFIX.len()..]).unwrap_or_default();
        HeaderValue::from_bytes(&[b"Bearer ", &token[..]].concat())
    });
    let protocols = protocols.into_iter().map(str::to_owned).collect();
    if let Some(Ok(token)) = token
        && !headers.contains_key(AUTHORIZATION)
    {
        headers.insert(AUTHORIZATION, token);
    }
    protocols
}

/// Waits for the upgrade and wraps the connection as a WebSocket.
async fn open(upgraded: OnUpgrade) -> Option<WebSocketStream<TokioIo<Upgraded>>> {
    let Ok(Ok(upgraded)) = timeout(HANDSHAKE_TIMEOUT, upgraded).await else { return None };
    let config = WebSocketConfig::default()
        .max_message_size(Some(MESSAGE_MAX))
        .max_frame_size(Some(MESSAGE_MAX));
    let io = TokioIo::new(upgraded);
    Some(WebSocketStream::from_raw_socket(io, Role::Server, Some(config)).await)
}

async fn relay(
    upgraded: OnUpgrade,
    first: Vec<Message>,
    mut chunks: Option<Receiver<ResponseChunk>>,
    peer: Arc<Peer>,
    subprotocol: Subprotocol,
    mut tty: Option<LineDiscipline>,
) {
    let Some(mut socket) = open(upgraded).await else { return };
    for message in first {
        if socket.send(message).await.is_err() {
            return;
        }
    }
    while let Some(chunks) = &mut chunks {
        let output = tokio::select! {
            chunk = chunks.recv() => match chunk {
                Some(ResponseChunk::Frames(text)) => {
                    tty.as_mut().is_none_or(|it| it.should_forward(&text)).then(|| text.to_string())
                }
                Some(ResponseChunk::Response(_)) => None,
                Some(ResponseChunk::End) | None => break,
            },
            message = socket.next() => {
                // Returning drops the peer, which hangs up its line.
                let Some(decoded) = decode_message(message, &subprotocol) else { return };
                let (echo, input) = match (decoded, &mut tty) {
                    (Some(text), Some(tty)) => tty.process_input(text),
                    (decoded, _) => (None, decoded),
                };
                let line = &peer.line;
                if input.is_some_and(|text| !line.send(BridgeMessage::Input(line.number(), text))) {
                    return;
                }
                echo
            }
        };
        for message in output.map(|text| subprotocol.encode(&text)).unwrap_or_default() {
            if socket.send(message).await.is_err() {
                return;
            }
        }
    }
    // Clients treat any other close code as a broken connection.
    let normal = CloseFrame { code: CloseCode::Normal, reason: "".into() };
    _ = timeout(HANDSHAKE_TIMEOUT, socket.close(Some(normal))).await;
    // The connection ends after the client's close frame.
    while let Ok(Some(Ok(_))) = timeout(HANDSHAKE_TIMEOUT, socket.next()).await {}
}

/// Decodes a client message. Returns `None` once the socket is closed, and `Some(None)` for an
/// ignored message.
fn decode_message(
    message: Option<Result<Message, Error>>,
    subprotocol: &Subprotocol,
) -> Option<Option<String>> {
    Some(match message?.ok()? {
        // Some clients send text frames instead of binary ones.
        Message::Text(text) => subprotocol.decode(text.as_bytes()),
        Message::Binary(bytes) => subprotocol.decode(&bytes),
        Message::Close(_) => return None,
        _ => None,
    })
}
