//! `proxy_pass`: resolves the upstream hosts at start, and forwards requests to them.
//!
//! Models ngx_http_proxy_module, without retries. The calls go through the cluster network like
//! those of any other program. Invariant: at most [`PENDING_MAX`] calls and replies are kept.

use std::net::Ipv4Addr;

use super::request::{Context, finish, page};
use super::settings::AccessLog;
use super::syntax::Directive;
use super::{Site, exit, is_serving, listen, log};
use crate::agnhost::Relay;
use crate::call::Call;
use crate::http::{Reply, plain};
use crate::view::View;
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_sim::{Duration, Time, VecMap};
use orrery_userland::net::{Fetch, NetRequest, NetResult};

/// The process ID of a call that a server makes while no process waits for it.
pub(crate) const NO_PROCESS: u32 = 0;
const PENDING_MAX: usize = 256;
/// The maximum number of `proxy_pass` directives whose hosts are resolved; the rest give 502.
const HOSTS_MAX: usize = 500;
/// The maximum number of times that one request is forwarded within a pod.
const LOCAL_HOPS_MAX: u32 = 4;
/// The default of `proxy_connect_timeout` and `proxy_read_timeout`.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The calls of a pod's servers.
#[derive(Clone, Default, Debug)]
pub(crate) struct ServerCalls {
    /// The calls in flight by number, each with the attempt of the container that made it.
    calls: VecMap<u64, (u32, ServerCall)>,
    /// The responses that their clients have not taken yet, by reply ID, each with the time
    /// from which it can be taken.
    replies: VecMap<u32, (Time, HttpResponse)>,
    /// The processes of this pod that wait for a reply, by reply ID.
    waiting: VecMap<u32, Call>,
    last_reply: u32,
    local_hops: u32,
}

#[derive(Clone, Debug)]
enum ServerCall {
    /// A call of agnhost, with the ID of the reply that waits for it.
    Relay(u32, Relay),
    /// A request that came through the kubelet, with the ID of its reply.
    Tunneled(u32),
    /// The lookup of the first unresolved host of a configuration.
    Lookup(Site),
    /// A forwarded request, with its client's address, and the server's name and log for it.
    Forward { reply: u32, request: HttpRequest, client: String, server: (String, AccessLog) },
}

impl ServerCalls {
    /// Returns whether a server waits for the response to a call.
    pub(crate) fn is_waiting(&self) -> bool {
        !self.calls.is_empty()
    }

    /// Returns an unused reply ID.
    pub(crate) fn next_reply(&mut self) -> u32 {
        self.last_reply = self.last_reply.wrapping_add(1);
        self.last_reply
    }

    /// Hands a response to its client. Returns the call of a process in this pod that waits for
    /// it, with that call's result.
    fn deliver(&mut self, reply: u32, response: HttpResponse) -> Option<(Call, NetResult)> {
        if let Some(call) = self.waiting.remove(&reply) {
            let ip = call.ip.unwrap_or(Ipv4Addr::LOCALHOST);
            return Some((call, NetResult::Response(ip, response.into())));
        }
        self.keep(reply, Time::default(), response);
        None
    }

    /// Keeps a response for its client to take, from `due` on.
    pub(crate) fn keep(&mut self, reply: u32, due: Time, response: HttpResponse) {
        self.replies.insert(reply, (due, response));
        if self.replies.len() > PENDING_MAX {
            self.replies.pop_first();
        }
    }

    pub(crate) fn reply_due(&self, id: u32) -> Option<Time> {
        self.replies.get(&id).map(|(due, _)| *due)
    }

    /// Takes a response that has arrived.
    pub(crate) fn take_reply(&mut self, id: u32, now: Time) -> Option<HttpResponse> {
        self.replies.get(&id).filter(|(due, _)| *due <= now)?;
        self.replies.remove(&id).map(|(_, response)| response)
    }

    /// Records that a process of this pod waits for a reply.
    pub(crate) fn wait_for(&mut self, id: u32, call: Call) {
        self.waiting.insert(id, call);
        if self.waiting.len() > PENDING_MAX {
            self.waiting.pop_first();
        }
    }
}

/// Splits the URL of a `proxy_pass` into `HOST[:PORT]`, the default port and the path.
fn split_url(url: &str) -> (&str, u16, &str) {
    let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
    let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    (authority, if scheme == "https" { 443 } else { 80 }, path)
}

fn host_of(authority: &str) -> &str {
    authority.split(':').next().unwrap_or_default()
}

impl Site {
    /// Creates a configuration whose upstream hosts are not resolved yet.
    pub(super) fn new(main: Directive) -> Self {
        let (addresses, unresolved, certificates) = Default::default();
        let site = Self { main, addresses, unresolved, certificates };
        let mut unresolved: Vec<(String, String)> = Vec::new();
        let all = site.main.descendants().into_iter();
        let fixed = all.filter(|it| it.name() == "proxy_pass" && !it.arg(1).contains('$'));
        for (authority, directive) in
            fixed.take(HOSTS_MAX).flat_map(|it| site.backends(it)).take(10 * HOSTS_MAX)
        {
            let host = host_of(authority);
            if unresolved.iter().all(|(known, _)| known != host) {
                let name = if directive.name() == "server" { authority } else { host };
                let error = format!("host not found in upstream \"{name}\" {}", directive.position);
                unresolved.push((host.to_owned(), error));
            }
        }
        unresolved.reverse();
        Self { unresolved, ..site }
    }

    /// Returns the servers behind a `proxy_pass`, each as `HOST[:PORT]` with its directive.
    fn backends<'a>(&'a self, proxy_pass: &'a Directive) -> Vec<(&'a str, &'a Directive)> {
        let (authority, ..) = split_url(proxy_pass.arg(1));
        match self.http().flat_map(|http| http.all("upstream")).find(|it| it.arg(1) == authority) {
            Some(upstream) => upstream
                .all("server")
                .filter(|it| it.args.iter().all(|arg| arg != "backup" && arg != "down"))
                .map(|it| (it.arg(1), it))
                .collect(),
            None => vec![(authority, proxy_pass)],
        }
    }

    /// Returns the parts of the configuration that forward requests, in nginx's syntax.
    pub(crate) fn proxy_config(&self) -> String {
        let mut text = String::new();
        for block in self.main.descendants() {
            let wanted: &[&str] = match block.name() {
                "upstream" => &["server"],
                "location" => &["set", "proxy_pass", "grpc_pass", "fastcgi_pass", "uwsgi_pass"],
                "server" => &["set"],
                _ => continue,
            };
            text += &format!("{} {{\n", block.args.join(" "));
            for inner in block.block().iter().filter(|it| wanted.contains(&it.name())) {
                text += &format!("{};\n", inner.args.join(" "));
            }
            text += "}\n";
        }
        text
    }

    fn address(&self, authority: &str) -> Option<Ipv4Addr> {
        self.addresses.iter().find(|(host, _)| host == host_of(authority)).map(|(_, ip)| *ip)
    }
}

fn send(view: &mut View<'_>, request: NetRequest, ip: Option<Ipv4Addr>, call: ServerCall) {
    let from = view.container().config.place.address.parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
    let number = view.queue_call(NO_PROCESS, request, ip, from);
    let attempt = view.container().attempt;
    let calls = &mut view.calls.servers.calls;
    calls.insert(number, (attempt, call));
    if calls.len() > PENDING_MAX {
        calls.pop_first();
    }
}

impl View<'_> {
    /// Sends a request that came through the kubelet to the pod's own port over the cluster
    /// network, which makes the server's calls.
    #[doc(hidden)]
    pub fn send_to_own_port(&mut self, port: u16, request: &HttpRequest) -> Reply {
        let reply = self.calls.servers.next_reply();
        let ip = Ipv4Addr::LOCALHOST;
        let fetch = NetRequest::Http(Fetch::proxied(ip, port, request.clone()).into());
        send(self, fetch, Some(ip), ServerCall::Tunneled(reply));
        Reply::Pending(reply)
    }
}

/// Makes a call for one of agnhost's servers.
pub(crate) fn send_relayed(
    view: &mut View<'_>,
    request: NetRequest,
    ip: Option<Ipv4Addr>,
    (reply, relay): (u32, Relay),
) {
    send(view, request, ip, ServerCall::Relay(reply, relay));
}

/// Resolves the upstream hosts one after another, then opens the configuration's ports.
pub(super) fn resolve_upstreams(view: &mut View<'_>, mut site: Site) {
    while let Some((host, _)) = site.unresolved.last().cloned() {
        let Some(ip) = view.resolve_locally(&host) else {
            let argv = ["getent", "hosts", &host].map(Str::from);
            return send(view, NetRequest::Dns(argv.into()), None, ServerCall::Lookup(site));
        };
        site.unresolved.pop();
        site.addresses.push((host, ip));
    }
    listen(view, site);
}

/// Forwards a request to the next backend of a `proxy_pass`.
pub(super) fn forward(view: &mut View<'_>, ctx: &Context<'_>, proxy_pass: &Directive) -> Reply {
    if proxy_pass.arg(1).contains('$') {
        return Reply::Ready(
            plain(501, "nginx: variables in proxy_pass are not simulated\n").declined(),
        );
    }
    let (authority, default_port, path) = split_url(proxy_pass.arg(1));
    let servers = &mut view.calls.servers;
    let reply = servers.next_reply();
    let backends = ctx.site.backends(proxy_pass);
    let backend = backends.get(reply as usize % backends.len().max(1)).map_or("", |(it, _)| it);
    let Some(ip) = ctx.site.address(backend).filter(|_| servers.local_hops < LOCAL_HOPS_MAX) else {
        return Reply::Ready(page(view, 502));
    };
    let port = backend.split_once(':').and_then(|(_, port)| port.parse().ok());
    // A path in the URL replaces the part of the request's path that the location matched.
    let rest = ctx.uri.strip_prefix(ctx.prefix()).filter(|_| !path.is_empty());
    let path = rest.map_or(ctx.uri.clone(), |rest| [path, rest].concat());
    let mut request = HttpRequest { path: path.into(), ..ctx.request.clone() };
    let configured = ctx.inherited("proxy_set_header").into_iter();
    let configured =
        configured.map(|it| (it.arg(1).to_ascii_lowercase(), ctx.expand(view, it.arg(2))));
    for (name, value) in [("host".to_owned(), authority.to_owned())].into_iter().chain(configured) {
        request.headers.retain(|(known, _)| *known != *name);
        request.headers.extend((!value.is_empty()).then(|| (name.into(), value.into())));
    }
    let mut fetch = Fetch::proxied(ip, port.unwrap_or(default_port), request);
    (fetch.timeout, fetch.response_timeout) = (Some(TIMEOUT), Some(TIMEOUT));
    let is_immediate = view.is_own(&ip.to_string()) && !view.is_slow(fetch.port, &fetch.request);
    let fetch = NetRequest::Http(fetch.into());
    if is_immediate {
        view.calls.servers.local_hops += 1;
        let result = view.serve_locally(&fetch, ip);
        view.calls.servers.local_hops -= 1;
        return result
            .map_or_else(Reply::Pending, |result| Reply::Ready(response_to(view, &result)));
    }
    let request = ctx.request.clone();
    let client = ctx.client.to_owned();
    let server = (ctx.server_name(view), ctx.access_log(view));
    send(view, fetch, Some(ip), ServerCall::Forward { reply, request, client, server });
    Reply::Pending(reply)
}

/// Converts the result of a forwarded request into the response for the client.
fn response_to(view: &mut View<'_>, result: &NetResult) -> HttpResponse {
    let (code, reason) = match result {
        NetResult::Response(_, response) => return HttpResponse::clone(response),
        NetResult::TimedOut(..) | NetResult::NoResponse(..) => {
            (504, "upstream timed out (110: Connection timed out)")
        }
        NetResult::NoRoute(..) => (502, "connect() failed (113: No route to host)"),
        NetResult::Closed(_) => (502, "upstream prematurely closed connection"),
        _ => (502, "connect() failed (111: Connection refused)"),
    };
    let step = match result {
        NetResult::Closed(_) | NetResult::NoResponse(..) => "reading response header from",
        _ => "connecting to",
    };
    log(view, "error", format!("{reason} while {step} upstream"));
    page(view, code)
}

/// Handles the result of a server's call. Returns the call of a process in this pod that waited for
/// it, with that call's result.
pub(crate) fn complete_call(
    view: &mut View<'_>,
    number: u64,
    result: &NetResult,
) -> Option<(Call, NetResult)> {
    let (attempt, call) = view.calls.servers.calls.remove(&number)?;
    match call {
        ServerCall::Lookup(site) => {
            let main_pid = view.container().main_pid;
            let is_alive = view.processes.iter().any(|it| it.id == main_pid);
            if attempt == view.container().attempt && is_alive {
                complete_lookup(view, site, result);
            }
            None
        }
        ServerCall::Forward { reply, request, client, server: (name, log) } => {
            let mut response = response_to(view, result);
            finish(view, (&request, &client), &mut response, (&name, &log));
            view.calls.servers.deliver(reply, response)
        }
        ServerCall::Tunneled(reply) => {
            let response = match result {
                NetResult::Response(_, response) => HttpResponse::clone(response),
                _ => plain(502, "the server closed the connection without a response\n"),
            };
            view.calls.servers.deliver(reply, response)
        }
        ServerCall::Relay(reply, relay) => {
            let response = relay.resume(view, reply, Some(result))?;
            view.calls.servers.deliver(reply, response)
        }
    }
}

fn complete_lookup(view: &mut View<'_>, mut site: Site, result: &NetResult) {
    let Some((host, error)) = site.unresolved.pop() else { return };
    let ip = match result {
        NetResult::Text(text, 0) => {
            text.as_str().split_whitespace().find_map(|word| word.parse().ok())
        }
        _ => None,
    };
    let Some(ip) = ip else {
        view.state(crate::Cause::UnknownHost(host.into()));
        log(view, "emerg", &error);
        // After a failed reload, the previous configuration stays in use.
        if !is_serving(view) {
            exit(view, Duration::ZERO, 1);
        }
        return;
    };
    site.addresses.push((host, ip));
    resolve_upstreams(view, site);
}
