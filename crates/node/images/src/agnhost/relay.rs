//! The calls that one of agnhost's servers makes, one after another, before it responds.

use std::net::Ipv4Addr;

use crate::http::Reply;
use crate::nginx;
use crate::view::View;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_sim::Duration;
use orrery_userland::net::{Fetch, NetRequest, NetResult};

const TIMEOUT: Duration = Duration::from_secs(5);

/// Builds the response from the results of all calls.
type Finish = fn(&mut View<'_>, &[NetResult]) -> HttpResponse;

/// A response that waits for calls.
#[derive(Clone, Debug)]
pub(crate) struct Relay {
    /// The calls not made yet.
    requests: Vec<NetRequest>,
    results: Vec<NetResult>,
    finish: Finish,
}

impl Relay {
    /// Makes `requests`, from the last to the first.
    pub(crate) fn start(view: &mut View<'_>, requests: Vec<NetRequest>, finish: Finish) -> Reply {
        let reply = view.calls.servers.next_reply();
        let relay = Self { requests, results: Vec::new(), finish };
        relay.resume(view, reply, None).map_or(Reply::Pending(reply), Reply::Ready)
    }

    /// Takes the result of the last call, and makes the next. Returns the response after the last.
    pub(crate) fn resume(
        mut self,
        view: &mut View<'_>,
        reply: u32,
        result: Option<&NetResult>,
    ) -> Option<HttpResponse> {
        self.results.extend(result.cloned());
        let Some(request) = self.requests.pop() else {
            return Some((self.finish)(view, &self.results));
        };
        let ip = request.host().and_then(|host| view.resolve_locally(host));
        nginx::send_relayed(view, request, ip, (reply, self));
        None
    }
}

/// Builds a call to `host`.
pub(super) fn fetch(host: &str, port: u16, request: HttpRequest) -> NetRequest {
    let mut fetch = Fetch::proxied(Ipv4Addr::UNSPECIFIED, port, request);
    (fetch.host, fetch.timeout) = (host.into(), Some(TIMEOUT));
    NetRequest::Http(fetch.into())
}

/// Returns the body of a response, or Go's error.
pub(super) fn body(result: &NetResult) -> Result<&str, String> {
    match result {
        NetResult::Response(_, response) => Ok(&response.body),
        NetResult::Refused(ip) => Err(format!("dial {ip}: connect: connection refused")),
        NetResult::NoRoute(ip, _) => Err(format!("dial {ip}: connect: no route to host")),
        NetResult::TimedOut(ip, _) => Err(format!("dial {ip}: i/o timeout")),
        NetResult::Closed(_) => Err("EOF".to_owned()),
        NetResult::NoResponse(ip, _) => Err(format!("read {ip}: i/o timeout")),
        _ => Err("no such host".to_owned()),
    }
}
