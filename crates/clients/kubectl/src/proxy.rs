//! `kubectl proxy`: serves the API on the user's machine to clients without credentials.
//!
//! Models kubectl/pkg/cmd/proxy/proxy.go and the filter of kubectl/pkg/proxy/proxy_server.go. Runs
//! until interrupted. Each request is relayed by a short-lived copy of the process.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind, Flags};
use super::step::{CommandEnv, Ctx, Flow, LocalListener, Next, RequestOptions};
use super::task::Task;
use super::verbosity;
use orrery_api::rpc::{Call, ResponseBody};
use orrery_api::{HttpRequest, HttpResponse, quote};
use orrery_sim::declined;
use orrery_telemetry::klog;
use orrery_userland::net::lookup_hosts_file;
use regex_lite::Regex;

pub const COMMAND: Subcommand = Subcommand {
    path: "proxy",
    usage: "[--port=PORT] [--www=static-dir] [--www-prefix=prefix] [--api-prefix=prefix]",
    about: "Serve the API of the cluster on this machine",
    flags: &[&[
        Flag::text("accept-hosts", "The hosts to accept.")
            .default("^localhost$,^127\\.0\\.0\\.1$,^\\[::1\\]$"),
        Flag::text("accept-paths", "The paths to accept.").default("^.*"),
        Flag::text("address", "The address to listen on.").default("127.0.0.1"),
        Flag::text("api-prefix", "The prefix to serve the API under.").default("/"),
        Flag::switch("append-server-path", "Prefix requests with the server's path."),
        Flag::switch("disable-filter", "Disable request filtering."),
        Flag::text("keepalive", "The keep-alive period of connections.")
            .kind(FlagKind::Duration)
            .default("0s"),
        Flag::int("port", "8001", "The port to listen on; 0 for any.").short('p'),
        Flag::text("reject-methods", "The HTTP methods to reject.").default("^$"),
        Flag::text("reject-paths", "The paths to reject.")
            .default("^/api/.*/pods/.*/exec,^/api/.*/pods/.*/attach"),
        Flag::text("unix-socket", "A socket to listen on.").short('u'),
        Flag::text("www", "A directory of static files to serve.").short('w'),
        Flag::text("www-prefix", "The prefix to serve static files under.")
            .short('P')
            .default("/static/"),
    ]],
    required: &[],
    start,
};

/// The state of a running `kubectl proxy`.
#[derive(Clone, Debug)]
pub struct Proxy {
    /// The command's flags, which include the filter.
    flags: Flags,
    address: IpAddr,
    port: u16,
    is_listening: bool,
    /// The response, once this process has relayed its request.
    pub(crate) response: Option<Arc<HttpResponse>>,
}

/// The port chosen for `--port=0`.
const ANY_PORT: u16 = 40001;
/// The flags of the filter, other than `--accept-hosts`.
const PATH_FILTERS: [&str; 3] = ["accept-paths", "reject-methods", "reject-paths"];
const PLAIN_TEXT: &str = "text/plain; charset=utf-8";

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if flags.is_given("unix-socket") {
        return Err(Error::plain(match flags.is_given("port") {
            true => "cannot set --unix-socket and --port at the same time".into(),
            false => declined!("--unix-socket is not part of this simulation"),
        }));
    }
    let port = match flags.int("port") {
        0 => ANY_PORT,
        port => u16::try_from(port)
            .map_err(|_| Error::plain(format!("listen tcp: address {port}: invalid port")))?,
    };
    let filters = PATH_FILTERS.into_iter().chain(["accept-hosts"]);
    let mut patterns = filters.flat_map(|name| flags.text(name).split(','));
    if let Some(invalid) = patterns.find(|pattern| Regex::new(pattern).is_err()) {
        let text = format!("Error compiling re: error parsing regexp: {}", quote(invalid));
        let line = klog::line('F', env.files.now, verbosity::PID, "proxy_server.go:83", &text);
        return Err(Error::Bare(line.into()));
    }
    let address = resolve(flags.text("address"), env)?;
    let flags = flags.clone();
    Ok(Task::from(Proxy { flags, address, port, is_listening: false, response: None }))
}

/// Returns the address that `--address` names.
fn resolve(name: &str, env: &CommandEnv) -> Result<IpAddr, Error> {
    let listed = match name {
        "" => Some(Ipv4Addr::UNSPECIFIED),
        "localhost" => Some(Ipv4Addr::LOCALHOST),
        _ => env.files.get("/etc/hosts").and_then(|hosts| lookup_hosts_file(hosts, name)),
    };
    let literal = name.trim_matches(['[', ']']).parse::<IpAddr>().ok();
    let address = literal.or(listed.map(IpAddr::V4));
    address.ok_or_else(|| Error::plain(format!("listen tcp: lookup {name}: no such host")))
}

impl Proxy {
    /// Binds the port, then serves. A copy for one request relays it and exits.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.response.is_some() {
            return Ok(Next::Exit(0));
        }
        if let Some(fetch) = &ctx.env().curl_fetch {
            self.response = Some(self.relay(ctx, &fetch.request)?);
            return Ok(Next::Again);
        }
        let address = self.address;
        let port = self.port;
        if self.is_listening {
            let filters_paths = PATH_FILTERS.iter().any(|name| self.flags.is_given(name));
            ctx.serve(LocalListener::Proxy { address, port, filters_paths })?;
            return Ok(Next::Again);
        }
        let socket = std::net::SocketAddr::new(address, port);
        if ctx.env().ports_in_use.contains(&port) {
            let message = format!("listen tcp {socket}: bind: address already in use");
            return Err(Error::plain(message).into());
        }
        if self.flags.is_on("disable-filter") {
            let text = "Request filter disabled, your proxy is vulnerable to XSRF attacks, please \
                        be cautious";
            ctx.eprint(klog::line('W', ctx.now(), verbosity::PID, "proxy.go:177", text));
        }
        self.is_listening = true;
        ctx.println(format!("Starting to serve on {socket}"));
        Ok(Next::Again)
    }

    /// Returns whether the filter lets a request pass.
    fn accepts(&self, request: &HttpRequest) -> bool {
        let matches = |flag: &str, text: &str| {
            let mut patterns = self.flags.text(flag).split(',');
            patterns.any(|pattern| Regex::new(pattern).is_ok_and(|regex| regex.is_match(text)))
        };
        let authority = request.header("host");
        let with_port = authority.rsplit_once(':').filter(|_| !authority.ends_with(']'));
        let host = with_port.map_or(authority, |(host, _)| host);
        let is_accepted = matches("accept-hosts", host) && matches("accept-paths", &request.path);
        let is_rejected =
            matches("reject-paths", &request.path) || matches("reject-methods", &request.method);
        self.flags.is_on("disable-filter") || (is_accepted && !is_rejected)
    }

    /// Sends a client's request with the proxy's credentials, and returns the client's response.
    fn relay(&self, ctx: &mut Ctx<'_>, request: &HttpRequest) -> Flow<Arc<HttpResponse>> {
        let plain =
            |code: u16, text: &str| HttpResponse::new(code, PLAIN_TEXT, format!("{text}\n"));
        if !self.accepts(request) {
            return Ok(Arc::new(plain(403, "Forbidden")));
        }
        let call = Call::Http(Arc::new(request.clone()));
        let response = match ctx.request(call, RequestOptions::default())? {
            Ok(ResponseBody::Http(response)) if !response.streams => return Ok(response),
            Ok(_) => {
                let text =
                    "a watch through kubectl proxy is not simulated; use kubectl get --watch";
                plain(501, text).declined()
            }
            Err(Error::Api(status)) => plain(status.code, &status.message),
            Err(error) => plain(500, error.message().as_str()),
        };
        Ok(Arc::new(response))
    }
}
