//! `agnhost netexec`: a server that reports on its connections, and makes some on request.

use super::relay::{self, Relay};
use super::{log, parameter, unsimulated_path};
use crate::http::{Reply, plain};
use crate::view::View;
use orrery_api::{Fields, HttpRequest, HttpResponse, Timestamp, Value};
use orrery_userland::net::{DATAGRAM, NetResult};

/// Maximum number of tries of one `/dial`.
const TRIES_MAX: usize = 1000;

/// Responds to an HTTP request or a datagram.
pub(super) fn respond(
    view: &mut View<'_>,
    port: u16,
    request: &HttpRequest,
    client: &str,
) -> Reply {
    let host = view.container().config.place.hostname.clone();
    let get = |name| parameter(request, name);
    let peer = format!("{client}:41234");
    if request.method == DATAGRAM {
        let command = request.body.trim().to_lowercase();
        let response = match command.as_str() {
            "hostname" => host.to_string(),
            "clientip" => peer,
            "serverport" => port.to_string(),
            other => other.strip_prefix("echo ").unwrap_or_default().to_owned(),
        };
        return Reply::Ready(plain(200, &response));
    }
    let code = |default| get("code").parse().ok().filter(|it| *it >= 100).unwrap_or(default);
    let mut line = request.path.to_string();
    let response = match request.path.as_str() {
        "/hostname" | "/hostName" => plain(200, &host),
        "/clientip" => plain(200, &peer),
        "/serverport" => plain(200, &port.to_string()),
        "/healthz" => plain(200, ""),
        "/readyz" if view.container().is_terminating => plain(503, "shutting down"),
        "/readyz" => plain(200, "ok"),
        "/echo" => {
            line = format!("/echo?msg={}&code={}", get("msg"), get("code"));
            plain(code(200), &get("msg"))
        }
        "/header" if !get("key").is_empty() => {
            plain(200, request.header(&get("key").to_ascii_lowercase()))
        }
        "/redirect" => HttpResponse { location: get("location").into(), ..plain(code(302), "") },
        "/dial" => {
            log(view, &format!("GET /dial?{}", request.query));
            return dial(view, request);
        }
        "/exit" | "/header" | "/shell" | "/shutdown" | "/upload" => unsimulated_path(request),
        _ => {
            line = "/".to_owned();
            plain(200, &format!("NOW: {}", Timestamp::at(view.now)))
        }
    };
    log(view, &format!("GET {line}"));
    Reply::Ready(response)
}

/// Sends a request to another server, as often as `tries` says.
fn dial(view: &mut View<'_>, request: &HttpRequest) -> Reply {
    let get = |name| parameter(request, name);
    let refuse = |text: &str| Reply::Ready(plain(400, &format!("{text}\n")));
    let tries = if get("tries").is_empty() { Ok(1) } else { get("tries").parse::<usize>() };
    let (Ok(tries @ ..=TRIES_MAX), Ok(port)) = (tries, get("port").parse()) else {
        return refuse("tries, host and/or port param are invalid.");
    };
    let sent = match (get("request"), get("protocol").to_lowercase().as_str()) {
        (text, _) if text.is_empty() => return refuse("request parameter not specified. <nil>"),
        (path, "" | "http") => HttpRequest::get(&format!("/{path}")),
        (text, "udp") => HttpRequest { method: DATAGRAM.into(), ..HttpRequest::post("/", text) },
        (_, "sctp") => {
            return Reply::Ready(plain(501, "agnhost: SCTP is not simulated\n").declined());
        }
        (_, other) => return refuse(&format!("unsupported protocol. {other}")),
    };
    Relay::start(view, vec![relay::fetch(&get("host"), port, sent); tries], report)
}

/// Lists the responses and errors of a `/dial`.
fn report(_: &mut View<'_>, results: &[NetResult]) -> HttpResponse {
    let (mut responses, mut errors): (Vec<Value>, Vec<Value>) = Default::default();
    for result in results {
        match relay::body(result) {
            Ok(body) => responses.push(body.into()),
            Err(error) => errors.push(error.as_str().into()),
        }
    }
    let lists = [("errors", errors), ("responses", responses)];
    let lists = lists.into_iter().filter(|(_, list)| !list.is_empty());
    let fields: Fields = lists.map(|(name, list)| (name.into(), list.into())).collect();
    plain(200, &Value::from(fields).to_json())
}
