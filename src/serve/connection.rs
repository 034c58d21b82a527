//! HTTP/1.1 connection handling: forwards each request to the simulation in turn.
//!
//! Invariant: each client is limited in header and body size, in the time it takes to send them,
//! and to one request at a time.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::sync::Arc;
use std::time::Duration;

use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::header::{HOST, ORIGIN};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::bridge::{BridgeMessage, CHUNKS_MAX, ResponseChunk};
use super::listener::Line;
use super::protobuf::{self, swagger};
use super::response::{self, ResponseBody};
use super::spdy;
use super::websocket;
use super::write_timeout::TimeoutStream;
use orrery_api::{HttpRequest, HttpResponse, Reason, Status, Str};
use orrery_manifest::{BYTES_MAX, parse_json};

/// The timeout for reading headers, which also limits the idle time between requests.
const HEADER_TIMEOUT: Duration = Duration::from_secs(90);
/// The timeout for reading a request body.
const BODY_TIMEOUT: Duration = Duration::from_secs(30);
/// The timeout for the simulation's response. Models --request-timeout.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum size of the request line and headers together.
const HEADER_BYTES_MAX: usize = 64 << 10;
/// The request headers that are forwarded to the simulated apiserver.
const FORWARDED_HEADERS: [&str; 7] = [
    "accept",
    "authorization",
    "content-type",
    "impersonate-group",
    "impersonate-user",
    "upgrade",
    "user-agent",
];

/// The client of a connection.
pub(super) struct Peer {
    /// The connection's line into the simulation.
    pub line: Line,
    /// The authenticated user.
    pub user: &'static str,
    /// Whether the `Host` header must name localhost, which blocks DNS rebinding from web pages.
    pub local_only: bool,
}

/// Serves a connection until it closes.
pub(super) async fn serve<S>(stream: S, peer: Peer)
where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let peer = Arc::new(peer);
    let service = service_fn(move |request| {
        let peer = peer.clone();
        async move { handle_request(&peer, request).await }
    });
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT)
        .max_buf_size(HEADER_BYTES_MAX)
        .max_header_size(HEADER_BYTES_MAX)
        .serve_connection(TokioIo::new(TimeoutStream::new(stream)), service)
        .with_upgrades();
    // A connection error has no recipient: the client is gone.
    _ = connection.await;
}

async fn handle_request(
    peer: &Arc<Peer>,
    mut request: Request<Incoming>,
) -> io::Result<Response<ResponseBody>> {
    let (sender, mut chunks) = mpsc::channel(CHUNKS_MAX);
    if let Err(text) = check_source(peer, &request) {
        return Ok(error_response(&Status::new(403, Reason::Forbidden, text), chunks));
    }
    let mut upgrade = websocket::Upgrade::from_request(&mut request);
    let mut request = match read_request(request).await {
        Ok(request) => request,
        Err(status) => return Ok(error_response(&status, chunks)),
    };
    let as_protobuf = swagger::rewrite_accept(&mut request);
    if upgrade.as_ref().is_some_and(websocket::Upgrade::is_spdy_tunnel) {
        spdy::set_placeholder_port(&mut request);
    }
    let request = Arc::new(request);
    let line = peer.line.number();
    let message =
        BridgeMessage::Request { line, user: peer.user, request: request.clone(), reply: sender };
    if !peer.line.send(message) {
        let text = "the server has received too many requests and has asked us to try again later";
        let status = Status::new(429, Reason::TooManyRequests, text);
        return Ok(error_response(&Status { retry_after_secs: 1, ..status }, chunks));
    }
    match timeout(REQUEST_TIMEOUT, chunks.recv()).await {
        Ok(Some(ResponseChunk::Response(response)))
            if let Some(upgrade) = upgrade.take_if(|upgrade| upgrade.should_upgrade(&response)) =>
        {
            Ok(upgrade.accept(&response, chunks, peer.clone(), request))
        }
        Ok(Some(ResponseChunk::Response(response))) if response.code == 101 => {
            let text = "unable to upgrade: unable to negotiate protocol";
            Ok(error_response(&Status::bad_request(text), chunks))
        }
        Ok(Some(ResponseChunk::Response(response))) if as_protobuf && response.code == 200 => {
            let document = parse_json(&response.body).unwrap_or_default();
            let (media_type, bytes) = swagger::encode(&document);
            Ok(response::from_bytes(media_type, bytes))
        }
        Ok(Some(ResponseChunk::Response(response))) => {
            Ok(response::from_simulated(&response, chunks))
        }
        // The simulated connection to the apiserver was lost, so the real one is reset.
        Ok(_) => Err(io::ErrorKind::ConnectionReset.into()),
        Err(_) => {
            let text = "Timeout: request did not complete within requested timeout";
            Ok(error_response(&Status::timeout(text), chunks))
        }
    }
}

/// Rejects a request that a web page of another site made. A browser sends such a page's writes
/// and WebSocket upgrades without asking the server first, but always with an `Origin` header.
fn check_source(peer: &Peer, request: &Request<Incoming>) -> Result<(), &'static str> {
    let headers = request.headers();
    let host = headers.get(HOST).and_then(|host| host.to_str().ok());
    if peer.local_only && !host.is_some_and(is_loopback) {
        return Err("plain HTTP is local only: use localhost or 127.0.0.1");
    }
    let is_local = headers.get_all(ORIGIN).iter().all(|origin| {
        let parts = origin.to_str().ok().and_then(|origin| origin.split_once("://"));
        parts.is_some_and(|(_, authority)| is_loopback(authority))
    });
    is_local.then_some(()).ok_or("the Origin header must name localhost or a loopback address")
}

/// Returns whether `host` or `host:port` names `localhost` or a loopback address.
fn is_loopback(authority: &str) -> bool {
    let with_port = authority.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok());
    let host = with_port.map_or(authority, |(host, _)| host);
    match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        Some(ip) => ip.parse().is_ok_and(|ip: Ipv6Addr| ip.is_loopback()),
        None => {
            host.eq_ignore_ascii_case("localhost")
                || host.parse().is_ok_and(|ip: Ipv4Addr| ip.is_loopback())
        }
    }
}

/// Reads the body and converts the request to the simulation's type.
async fn read_request(request: Request<Incoming>) -> Result<HttpRequest, Status> {
    let (parts, body) = request.into_parts();
    let body = match timeout(BODY_TIMEOUT, Limited::new(body, BYTES_MAX).collect()).await {
        Ok(Ok(body)) => body.to_bytes(),
        Ok(Err(error)) if error.is::<http_body_util::LengthLimitError>() => {
            let text = format!("Request entity too large: limit is {BYTES_MAX}");
            return Err(Status::new(413, Reason::RequestEntityTooLarge, text));
        }
        Ok(Err(_)) => return Err(Status::bad_request("the request body is truncated")),
        Err(_) => return Err(Status::new(408, Reason::Timeout, "timed out reading the body")),
    };
    let forwarded = FORWARDED_HEADERS.iter().flat_map(|name| {
        let values = parts.headers.get_all(*name).into_iter();
        values.map(|value| {
            (Str::new_static(name), Str::from(String::from_utf8_lossy(value.as_bytes())))
        })
    });
    let mut headers: Vec<(Str, Str)> = forwarded.collect();
    let protobuf_header = headers.iter_mut().find(|(name, value)| {
        name == "content-type" && value.starts_with("application/vnd.kubernetes.protobuf")
    });
    let body = match protobuf_header {
        // The simulation only handles text bodies, so protobuf is converted to JSON.
        Some((_, media_type)) if !body.is_empty() => {
            *media_type = Str::new_static("application/json");
            let value = protobuf::decode(&body).map_err(Status::bad_request)?;
            Str::from(value.to_json())
        }
        _ => Str::from(String::from_utf8_lossy(&body)),
    };
    Ok(HttpRequest {
        method: parts.method.as_str().into(),
        path: parts.uri.path().into(),
        query: parts.uri.query().unwrap_or_default().into(),
        headers,
        body,
        ..HttpRequest::default()
    })
}

/// Builds a `Status` response for an error that occurs outside the simulation.
fn error_response(
    status: &Status,
    chunks: mpsc::Receiver<ResponseChunk>,
) -> Response<ResponseBody> {
    let body = status.to_value().to_json() + "\n";
    let response = HttpResponse::new(status.code, "application/json", body);
    let retry_after_secs = status.retry_after_secs;
    response::from_simulated(&HttpResponse { retry_after_secs, ..response }, chunks)
}
