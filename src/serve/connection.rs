//! HTTP/1.1 connection handling: forwards each request to the simulation in turn.
//!
//! Invariant: each client is limited in header and body size, in the time it takes to send them,
//! and to one request at a time.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::header::HOST;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::carrier::{Ask, PIECES_MAX, Piece};
use super::listener::Line;
use super::openapi;
use super::patience::Patient;
use super::protobuf::{self, swagger};
use super::reply::{self, Reply};
use super::spdy;
use super::websocket;
use orrery_api::{HttpRequest, HttpResponse, Reason, Status, Str};
use orrery_manifest::BYTES_MAX;

/// The timeout for reading headers, which also limits the idle time between requests.
const HEADERS_MAX: Duration = Duration::from_secs(90);
/// The timeout for reading a request body.
const BODY_MAX: Duration = Duration::from_secs(30);
/// The timeout for the simulation's response. Models --request-timeout.
const ANSWER_MAX: Duration = Duration::from_secs(60);
const HEADER_BYTES_MAX: usize = 64 << 10;
/// The request headers that are forwarded to the simulated apiserver.
const HEARD: [&str; 7] = [
    "accept",
    "authorization",
    "content-type",
    "impersonate-group",
    "impersonate-user",
    "upgrade",
    "user-agent",
];

/// The client of a connection.
pub struct Caller {
    /// The connection's line into the simulation.
    pub line: Line,
    /// The authenticated user.
    pub user: &'static str,
    /// Whether the `Host` header must name localhost, which blocks DNS rebinding from web pages.
    pub local_only: bool,
}

/// Serves a connection until it closes.
pub async fn serve<S>(stream: S, caller: Caller)
where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let caller = Arc::new(caller);
    let service = service_fn(move |request| {
        let caller = caller.clone();
        async move { answer(&caller, request).await }
    });
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADERS_MAX)
        .max_buf_size(HEADER_BYTES_MAX)
        .serve_connection(TokioIo::new(Patient::new(stream)), service)
        .with_upgrades();
    // A connection error has no recipient: the client is gone.
    _ = connection.await;
}

async fn answer(
    caller: &Arc<Caller>,
    mut request: Request<Incoming>,
) -> io::Result<Response<Reply>> {
    let (sender, mut pieces) = mpsc::channel(PIECES_MAX);
    if caller.local_only && !means_this_machine(&request) {
        let text = "plain HTTP is local only: use localhost or 127.0.0.1";
        return Ok(refuse(&Status::new(403, Reason::Forbidden, text), pieces));
    }
    let mut upgrade = websocket::Upgrade::of(&mut request);
    let mut request = match read(request).await {
        Ok(request) => request,
        Err(status) => return Ok(refuse(&status, pieces)),
    };
    let as_protobuf = swagger::take_over(&mut request);
    let is_openapi = openapi::is_at(&request.path);
    if upgrade.as_ref().is_some_and(websocket::Upgrade::tunnels) {
        spdy::ask_for_any(&mut request);
    }
    let request = Arc::new(request);
    let line = caller.line.number();
    let ask = Ask::Request { line, user: caller.user, request: request.clone(), reply: sender };
    if !caller.line.ask(ask) {
        let text = "the server has received too many requests and has asked us to try again later";
        let status = Status::new(429, Reason::TooManyRequests, text);
        return Ok(refuse(&Status { retry_after_secs: 1, ..status }, pieces));
    }
    match timeout(ANSWER_MAX, pieces.recv()).await {
        Ok(Some(Piece::Answer(answer)))
            if let Some(upgrade) = upgrade.take_if(|upgrade| upgrade.takes(&answer)) =>
        {
            Ok(upgrade.accept(&answer, pieces, caller.clone(), request))
        }
        Ok(Some(Piece::Answer(answer))) if answer.code == 101 => {
            let text = "unable to upgrade: unable to negotiate protocol";
            Ok(refuse(&Status::bad_request(text), pieces))
        }
        Ok(Some(Piece::Answer(answer)))
            if is_openapi && answer.code == 200 && answer.media_type == "application/json" =>
        {
            let document = openapi::described(&answer.body);
            let (media_type, bytes) = match as_protobuf {
                true => swagger::encode(&document),
                false => (answer.media_type, document.to_json().into_bytes()),
            };
            Ok(reply::of_bytes(media_type, bytes))
        }
        Ok(Some(Piece::Answer(answer))) => Ok(reply::of(&answer, pieces)),
        // The simulated connection to the apiserver was lost, so the real one is reset.
        Ok(_) => Err(io::ErrorKind::ConnectionReset.into()),
        Err(_) => {
            let text = "Timeout: request did not complete within requested timeout";
            Ok(refuse(&Status::timeout(text), pieces))
        }
    }
}

/// Returns whether the `Host` header is `localhost` or a loopback address.
fn means_this_machine(request: &Request<Incoming>) -> bool {
    let host = request.headers().get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    let name = host.rsplit_once(':').map_or(host, |(name, _)| name);
    matches!(name, "localhost" | "127.0.0.1" | "[::1]")
}

/// Reads the body and converts the request to the simulation's type.
async fn read(request: Request<Incoming>) -> Result<HttpRequest, Status> {
    let (parts, body) = request.into_parts();
    let body = match timeout(BODY_MAX, Limited::new(body, BYTES_MAX).collect()).await {
        Ok(Ok(body)) => body.to_bytes(),
        Ok(Err(error)) if error.is::<http_body_util::LengthLimitError>() => {
            let text = format!("Request entity too large: limit is {BYTES_MAX}");
            return Err(Status::new(413, Reason::RequestEntityTooLarge, text));
        }
        Ok(Err(_)) => return Err(Status::bad_request("the request body is truncated")),
        Err(_) => return Err(Status::new(408, Reason::Timeout, "timed out reading the body")),
    };
    let heard = HEARD.iter().flat_map(|name| {
        let values = parts.headers.get_all(*name).into_iter();
        values.map(|value| {
            (Str::new_static(name), Str::from(String::from_utf8_lossy(value.as_bytes())))
        })
    });
    let mut headers: Vec<(Str, Str)> = heard.collect();
    let binary = headers.iter_mut().find(|(name, value)| {
        name == "content-type" && value.starts_with("application/vnd.kubernetes.protobuf")
    });
    let body = match binary {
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
fn refuse(status: &Status, pieces: mpsc::Receiver<Piece>) -> Response<Reply> {
    let body = status.to_value().to_json() + "\n";
    let response = HttpResponse::new(status.code, "application/json", body);
    let retry_after_secs = status.retry_after_secs;
    reply::of(&HttpResponse { retry_after_secs, ..response }, pieces)
}
