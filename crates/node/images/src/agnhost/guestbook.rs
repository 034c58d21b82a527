//! `agnhost guestbook`: a key-value store with a primary, its replicas and a frontend.
//!
//! Departure: a replica that cannot register exits at once, without retrying for 15 seconds, and it
//! does not copy the values that the primary already has.

use super::relay::{self, Relay};
use super::{log, parameter, parse};
use crate::http::{Reply, plain};
use crate::view::View;
use orrery_api::{HttpRequest, HttpResponse, Str, Value};
use orrery_userland::ExitStatus;
use orrery_userland::getopt::Args;
use orrery_userland::net::NetResult;

/// Maximum number of entries that a server keeps.
const ENTRIES_MAX: usize = 1000;
/// The key of the registered replicas' addresses. No client can set it.
const REPLICAS: &str = "";

/// Stores a value in the memory of the container's server, unless that is full.
pub(super) fn store(view: &mut View<'_>, key: Str, value: Str) -> bool {
    let state = &mut view.container_mut().server_state;
    let fits = state.len() < ENTRIES_MAX && key.len() + value.len() < 16 << 10;
    if fits {
        state.insert(key, value);
    }
    fits
}

fn backend_port(flags: &Args<'_>) -> u16 {
    flags.value("backend-port").and_then(|port| port.parse().ok()).unwrap_or(6379)
}

/// Registers a replica with its primary.
pub(super) fn register(view: &mut View<'_>, flags: &Args<'_>) {
    let Some(primary) = flags.value("replicaof") else { return };
    let path = format!("/register?host={}", view.container().config.place.address);
    let request = relay::fetch(primary, backend_port(flags), HttpRequest::get(&path));
    Relay::start(view, vec![request], |view, results| {
        if let Some(error) = results.iter().find_map(|result| relay::body(result).err()) {
            log(view, &format!("encountered error while registering to primary: {error}"));
            view.container_mut().exit =
                Some((view.now, ExitStatus { code: 1, is_oom_killed: false }));
        }
        plain(200, "")
    });
}

pub(super) fn respond(view: &mut View<'_>, request: &HttpRequest) -> Reply {
    let args = view.container().server_args.clone();
    let port = backend_port(&parse(&args).unwrap_or_default());
    let get = |name| parameter(request, name);
    let state = &view.container().server_state;
    let stored = |key: &str| state.get(key).cloned().unwrap_or_default();
    let call = |host: &str, command: &str| {
        relay::fetch(host, port, HttpRequest::get(&format!("/{command}?{}", request.query)))
    };
    let replicas = stored(REPLICAS);
    let value = stored(&get("key"));
    Reply::Ready(match (request.path.as_str(), get("cmd").as_str()) {
        ("/register", _) => {
            store(view, REPLICAS.into(), format!("{replicas} {}", get("host")).into());
            plain(200, "{\"data\":{}}")
        }
        ("/get" | "/set" | "/guestbook", _) if get("key").is_empty() => {
            plain(400, "agnhost: a request without a key is not simulated\n").declined()
        }
        ("/get", _) => plain(200, &Value::map([("data", value.as_str().into())]).to_json()),
        ("/set", _) if !store(view, get("key").into(), get("value").into()) => {
            plain(507, "simulation limit exceeded: the store is full\n").declined()
        }
        ("/set", _) => {
            let calls = replicas.split_whitespace().map(|replica| call(replica, "set"));
            return Relay::start(view, calls.collect(), last_response);
        }
        ("/guestbook", command @ ("get" | "set")) => {
            let host = if command == "get" { "agnhost-replica" } else { "agnhost-primary" };
            return Relay::start(view, vec![call(host, command)], last_response);
        }
        ("/guestbook", other) => plain(400, &format!("unsupported cmd: '{other}'\n")),
        _ => plain(404, "404 page not found\n"),
    })
}

/// Passes the last response on, or else the first error.
fn last_response(_: &mut View<'_>, results: &[NetResult]) -> HttpResponse {
    match results.iter().try_fold("{\"message\":\"Updated\"}", |_, result| relay::body(result)) {
        Ok(body) => plain(200, body),
        Err(error) => plain(417, &format!("encountered error: {error}\n")),
    }
}
