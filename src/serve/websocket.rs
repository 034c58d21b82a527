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

use super::carrier::{Ask, Piece};
use super::connection::Caller;
use super::dialect::{Dialect, Purpose, is_on};
use super::keyboard::Keyboard;
use super::reply::Reply;
use super::spdy;
use orrery_api::{HttpRequest, HttpResponse, base64};

/// The maximum size of a client message, in bytes.
const MESSAGE_MAX: usize = 1 << 20;
/// The timeout for completing the upgrade, and for the closing handshake.
const PATIENCE: Duration = Duration::from_secs(10);
/// The prefix of the pseudo-subprotocol that carries a bearer token for browsers, which cannot set
/// headers.
const BEARER: &str = "base64url.bearer.authorization.k8s.io.";

/// A client's request to upgrade to a WebSocket.
pub struct Upgrade {
    upgraded: OnUpgrade,
    accept: String,
    purpose: Purpose,
    dialect: Result<Dialect, StatusCode>,
}

impl Upgrade {
    /// Parses the upgrade headers. Returns `None` if `request` is not a WebSocket upgrade.
    pub fn of(request: &mut Request<Incoming>) -> Option<Self> {
        let headers = request.headers_mut();
        if !says(headers, UPGRADE, "websocket") || !says(headers, CONNECTION, "upgrade") {
            return None;
        }
        let protocols = take_token(headers);
        let offers: Vec<&str> = protocols.iter().map(String::as_str).collect();
        let uri = request.uri();
        let purpose = Purpose::of(uri.path(), uri.query().unwrap_or_default());
        let headers = request.headers();
        let key = headers.get(SEC_WEBSOCKET_KEY);
        let is_known = headers.get(SEC_WEBSOCKET_VERSION).is_some_and(|version| version == "13");
        let dialect = if request.method() != Method::GET {
            Err(StatusCode::METHOD_NOT_ALLOWED)
        } else if key.is_none() || !is_known {
            Err(StatusCode::BAD_REQUEST)
        } else if purpose == Purpose::Watch && !headers.contains_key(ORIGIN) {
            // Upstream's watch handler is meant for browsers and requires an `Origin` header.
            Err(StatusCode::FORBIDDEN)
        } else {
            Dialect::agreed(purpose, &offers)
        };
        let accept = derive_accept_key(key.map_or(&[], |key| key.as_bytes()));
        Some(Self { upgraded: hyper::upgrade::on(request), accept, purpose, dialect })
    }

    /// Returns whether the client negotiated a SPDY tunnel.
    pub fn tunnels(&self) -> bool {
        self.dialect.as_ref().is_ok_and(Dialect::tunnels)
    }

    /// Returns whether the simulation's response allows the upgrade.
    pub fn takes(&self, answer: &HttpResponse) -> bool {
        self.purpose.goes_on(answer.code, answer.streams)
    }

    /// Completes the handshake and spawns a task that sends `simulated` and `chunks` to the client
    /// and forwards its input to the simulation.
    pub fn accept(
        self,
        answer: &HttpResponse,
        pieces: Receiver<Piece>,
        caller: Arc<Caller>,
        request: Arc<HttpRequest>,
    ) -> Response<Reply> {
        let mut response = Response::new(Reply::Whole(None));
        let dialect = match self.dialect {
            Ok(dialect) => dialect,
            Err(code) => {
                *response.status_mut() = code;
                return response;
            }
        };
        *response.status_mut() = StatusCode::SWITCHING_PROTOCOLS;
        let headers = response.headers_mut();
        headers.insert(CONNECTION, HeaderValue::from_static("Upgrade"));
        headers.insert(UPGRADE, HeaderValue::from_static("websocket"));
        if !dialect.protocol.is_empty()
            && let Ok(protocol) = HeaderValue::from_str(&dialect.protocol)
        {
            headers.insert(SEC_WEBSOCKET_PROTOCOL, protocol);
        }
        if let Ok(accept) = HeaderValue::from_str(&self.accept) {
            headers.insert(SEC_WEBSOCKET_ACCEPT, accept);
        }
        if dialect.tunnels() {
            // The first request only checked access; each forwarded connection gets its own.
            caller.line.ask(Ask::HangUp(caller.line.number()));
            tokio::spawn(async move {
                if let Some(socket) = open(self.upgraded).await {
                    spdy::carry(socket, caller, request).await;
                }
            });
            return response;
        }
        let mut first: Vec<Message> = dialect.greeting().into_iter().collect();
        if !answer.body.is_empty() {
            first.extend(dialect.told(&answer.body));
        }
        let pieces = if answer.streams { Some(pieces) } else { None };
        let is_typed = matches!(self.purpose, Purpose::Program(_)) && is_on(&request.query, "tty");
        let keyboard = is_typed.then(Keyboard::default);
        tokio::spawn(carry(self.upgraded, first, pieces, caller, dialect, keyboard));
        response
    }
}

/// Returns whether a comma-separated header contains `token`, ignoring case.
fn says(headers: &HeaderMap, name: HeaderName, what: &str) -> bool {
    let values = headers.get_all(name).into_iter().filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(',')).any(|value| value.trim().eq_ignore_ascii_case(what))
}

/// Returns the offered subprotocols, moving a bearer token among them to the `Authorization`
/// header. Models apiserver/pkg/authentication/request/websocket/protocol.go.
fn take_token(headers: &mut HeaderMap) -> Vec<String> {
    let offers = headers.get_all(SEC_WEBSOCKET_PROTOCOL).into_iter();
    let offers = offers.filter_map(|offer| offer.to_str().ok()).flat_map(|offer| offer.split(','));
    let offers = offers.map(str::trim).filter(|offer| !offer.is_empty());
    let (tokens, protocols): (Vec<&str>, Vec<&str>) =
        offers.partition(|offer| offer.starts_with(BEARER));
    let token = tokens.first().map(|token| {
        let token = base64::decode_url(&token[BEARER.len()..]).unwrap_or_default();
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
    let Ok(Ok(upgraded)) = timeout(PATIENCE, upgraded).await else { return None };
    let config = WebSocketConfig::default()
        .max_message_size(Some(MESSAGE_MAX))
        .max_frame_size(Some(MESSAGE_MAX));
    let io = TokioIo::new(upgraded);
    Some(WebSocketStream::from_raw_socket(io, Role::Server, Some(config)).await)
}

async fn carry(
    upgraded: OnUpgrade,
    first: Vec<Message>,
    mut pieces: Option<Receiver<Piece>>,
    caller: Arc<Caller>,
    dialect: Dialect,
    mut keyboard: Option<Keyboard>,
) {
    let Some(mut socket) = open(upgraded).await else { return };
    for message in first {
        if socket.send(message).await.is_err() {
            return;
        }
    }
    while let Some(pieces) = &mut pieces {
        let told = tokio::select! {
            piece = pieces.recv() => match piece {
                Some(Piece::Frames(text)) => {
                    keyboard.as_mut().is_none_or(|it| it.shows(&text)).then(|| text.to_string())
                }
                Some(Piece::Answer(_)) => None,
                Some(Piece::End) | None => break,
            },
            message = socket.next() => {
                // Returning drops the peer, which hangs up its line.
                let Some(heard) = hear(message, &dialect) else { return };
                let (echo, input) = match (heard, &mut keyboard) {
                    (Some(text), Some(keyboard)) => keyboard.press(text),
                    (heard, _) => (None, heard),
                };
                let line = &caller.line;
                if input.is_some_and(|text| !line.ask(Ask::Input(line.number(), text))) {
                    return;
                }
                echo
            }
        };
        for message in told.map(|text| dialect.told(&text)).unwrap_or_default() {
            if socket.send(message).await.is_err() {
                return;
            }
        }
    }
    // Clients treat any other close code as a broken connection.
    let normal = CloseFrame { code: CloseCode::Normal, reason: "".into() };
    _ = timeout(PATIENCE, socket.close(Some(normal))).await;
    // The connection ends after the client's close frame.
    while let Ok(Some(Ok(_))) = timeout(PATIENCE, socket.next()).await {}
}

/// Decodes a client message. Returns `None` once the socket is closed, and `Some(None)` for an
/// ignored message.
fn hear(message: Option<Result<Message, Error>>, dialect: &Dialect) -> Option<Option<String>> {
    Some(match message?.ok()? {
        // Some clients send text frames instead of binary ones.
        Message::Text(text) => dialect.heard(text.as_bytes()),
        Message::Binary(bytes) => dialect.heard(&bytes),
        Message::Close(_) => return None,
        _ => None,
    })
}
