//! `kubectl proxy`: serves the API on the user's machine to clients without credentials.
//!
//! Models kubectl/pkg/cmd/proxy/proxy.go. Runs until interrupted; `curl` finds the process by its
//! port.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::step::{CommandEnv, Ctx, Flow, LocalListener, Next};
use super::task::Task;
use orrery_sim::declined;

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
    address: String,
    port: u16,
    is_listening: bool,
}

/// The port chosen for `--port=0`.
const ANY_PORT: u16 = 40001;

fn start(invocation: &Invocation, _: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if flags.is_given("unix-socket") {
        return Err(Error::plain(match flags.is_given("port") {
            true => "cannot set --unix-socket and --port at the same time",
            false => declined!("--unix-socket is not part of this simulation"),
        }));
    }
    let port = match flags.int("port") {
        0 => ANY_PORT,
        port => u16::try_from(port)
            .map_err(|_| Error::plain(format!("listen tcp: address {port}: invalid port")))?,
    };
    Ok(Task::from(Proxy { address: flags.text("address").to_owned(), port, is_listening: false }))
}

impl Proxy {
    /// Binds the port, then serves.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.is_listening {
            return ctx.serve(LocalListener::Proxy(self.port)).map(|_| Next::Again);
        }
        if ctx.env().ports_in_use.contains(&self.port) {
            let message =
                format!("listen tcp {}:{}: bind: address already in use", self.address, self.port);
            return Err(Error::plain(message).into());
        }
        self.is_listening = true;
        ctx.println(format!("Starting to serve on {}:{}", self.address, self.port));
        Ok(Next::Again)
    }
}
