//! Network clients (`curl`, `wget`, `ping`, `nc`, DNS tools, kubectl in a pod): argument parsing
//! and output.
//!
//! The world resolves names and routes connections; a program only waits for each result, and then
//! exits or makes its next request.

mod cookies;
mod curl;
mod exchange;
mod fetch;
mod headers;
mod kubectl;
mod ping;
mod reach;
#[cfg(test)]
mod tests;
mod tls;
mod tunnel;
mod url;
mod wget;
mod write_out;

use std::net::Ipv4Addr;
use std::sync::{Arc, LazyLock};

pub use exchange::{DATAGRAM, STREAM};
pub use fetch::{ConnectionId, Fetch, TlsFiles};
pub use headers::{capitalized, reason_phrase};
pub use kubectl::{KubectlCommand, KubectlOutput, LocalPort};
pub use reach::Reach;
pub use tls::{CertificateError, TLS_HEADER, TlsVersion, plain_http_error};
pub use tunnel::TunnelConnection;
pub use url::percent_encoded;

use super::files::{FileKind, Files, absolute_path};
use super::getopt::{Args, Flags, Style};
use super::shell::Shell;
use super::{Flavour, ProgramState, Stream, World};
use orrery_api::{HttpResponse, Str};
use orrery_sim::support::Table;
use orrery_sim::{Duration, Printout, Time, declined, wrap};

/// The network operation that a program requests.
#[derive(Clone, PartialEq, Debug)]
pub enum NetRequest {
    /// An HTTP request.
    Http(Arc<Fetch>),
    /// A reachability check.
    Reach(Arc<Reach>),
    /// A DNS lookup: the argv of `nslookup`, `dig`, `host` or `getent`.
    Dns(Arc<[Str]>),
    /// A wait, after which the program prints this output and makes this request.
    Pause(Duration, Arc<(ProgramOutput, NetRequest)>),
    /// A wait, after which the program succeeds.
    Linger(Duration),
    /// Starts kubectl or, with `None`, waits for more output of the process's kubectl.
    Kubectl(Option<Arc<KubectlCommand>>),
}

/// The result of a [`NetRequest`].
#[derive(Clone, PartialEq, Debug)]
pub enum NetResult {
    /// The host name did not resolve.
    UnknownHost,
    /// The connection to this address was refused.
    Refused(Ipv4Addr),
    /// A router reported that nothing has this address, after this time.
    NoRoute(Ipv4Addr, Duration),
    /// This address did not respond within this time.
    TimedOut(Ipv4Addr, Duration),
    /// The server at this address accepted the connection and closed it without a response.
    Closed(Ipv4Addr),
    /// The server at this address accepted the connection and did not respond within this time.
    NoResponse(Ipv4Addr, Duration),
    /// The server at this address presented a certificate that the client rejects.
    BadCertificate(Ipv4Addr, CertificateError),
    /// This address is reachable.
    Reached(Ipv4Addr),
    /// This address sent an HTTP response.
    Response(Ipv4Addr, Arc<HttpResponse>),
    /// Preformatted stdout and an exit code.
    Text(Printout, i32),
    /// What kubectl has done since its last result.
    Kubectl(Arc<KubectlOutput>),
}

/// The output of a program, as chunks in the order printed.
pub type ProgramOutput = Vec<(Stream, Printout)>;

/// What a program does after a result.
#[derive(Clone, PartialEq, Debug)]
pub enum Next {
    /// It exits with this code.
    Exit(i32),
    /// It makes another request.
    Request(NetRequest),
}

/// The environment in which a client starts.
#[derive(Clone, Copy)]
pub struct ClientEnv<'a> {
    pub files: &'a dyn Files,
    pub shell: &'a Shell,
    /// All of stdin; `None` if it has not been read.
    pub stdin: Option<&'a str>,
    pub flavour: Flavour,
    pub now: Time,
    /// The IP address of the host.
    pub address: &'a str,
}

impl<'a> ClientEnv<'a> {
    /// Returns the environment of the process that is running in `world`.
    pub fn of(world: &'a dyn World, shell: &'a Shell, stdin: Option<&'a str>) -> Self {
        let env = world.process_env();
        let now = world.now();
        Self { files: world, shell, stdin, flavour: env.flavour, now, address: &env.address }
    }

    /// Reads a text file, by a path relative to the working directory.
    pub fn read(&self, name: &str) -> Option<Str> {
        if let Some(text) = self.shell.read_fd_file(name) {
            return Some(text.clone());
        }
        match self.files.entry(&absolute_path(&self.shell.cwd, name)).ok()?.kind {
            FileKind::Text(text) => Some(text),
            _ => None,
        }
    }
}

/// Looks up `name` in the content of an `/etc/hosts` file.
pub fn lookup_hosts_file(text: &str, name: &str) -> Option<Ipv4Addr> {
    text.lines().filter(|line| !line.starts_with('#')).find_map(|line| {
        let mut fields = line.split_whitespace();
        let ip = fields.next()?.parse().ok()?;
        fields.any(|field| field == name).then_some(ip)
    })
}

/// Returns the state of a program that has printed an error and exited.
fn failed(text: impl Into<Printout>, code: i32) -> ProgramState {
    ProgramState::Exited { output: vec![(Stream::Err, text.into())], code }
}

/// Parses the arguments of `program` against the support table `table`.
fn parse_flags<'a>(program: &str, table: &str, args: &[&'a str]) -> Result<Args<'a>, ProgramState> {
    static TABLES: LazyLock<Vec<Table>> =
        LazyLock::new(|| Table::all(include_str!("net.support")).collect());
    let found = TABLES.iter().find(|it| it.name.split('|').any(|name| name == table));
    let tables = [found.copied().unwrap_or_default()];
    let parsed = Flags::new(program, &tables, Style::Gnu).parse(args);
    parsed.map_err(|error| failed(error.message + "\n", error.code))
}

impl NetRequest {
    /// Returns the first request of a command, or `None` if it is not a network client. `Err` holds
    /// the state of a program that exits at once or needs its stdin.
    pub fn of_command(argv: &[Str], env: ClientEnv<'_>) -> Option<Result<Self, ProgramState>> {
        let name = argv.first()?.rsplit('/').next()?;
        let args: Vec<&str> = argv[1..].iter().map(Str::as_str).collect();
        Some(match name {
            "curl" | "wget" => Fetch::start(name, &args, env).map(|it| Self::Http(it.into())),
            "ping" | "nc" | "telnet" => match Reach::parse(name, &args) {
                Ok(reach) if reach.sends_stdin && env.stdin.is_none() => {
                    Err(ProgramState::NeedsStdin)
                }
                Ok(mut reach) => {
                    reach.data = env.stdin.unwrap_or_default().into();
                    Ok(Self::Reach(reach.into()))
                }
                Err(reason) => parse_flags(name, name, &args)
                    .and(Err(failed(wrap!(reason, "{name}: {reason}\n"), 1))),
            },
            "nslookup" | "dig" | "host" | "getent" => Ok(Self::Dns(argv.into())),
            "kubectl" => KubectlCommand::new(&args, env).map(|it| Self::Kubectl(Some(it.into()))),
            _ => return None,
        })
    }

    /// Returns the host to connect to, if the request has one.
    pub fn host(&self) -> Option<&str> {
        match self {
            Self::Http(fetch) => Some(fetch.connect_host()),
            Self::Reach(reach) => Some(&reach.host),
            _ => None,
        }
    }

    /// Returns the port to connect to, if any.
    pub fn port(&self) -> Option<u16> {
        match self {
            Self::Http(fetch) => Some(fetch.port),
            Self::Reach(reach) => reach.port,
            _ => None,
        }
    }

    /// Returns the request as it arrives after a mapping has changed its port.
    #[must_use]
    pub fn at_port(&self, port: u16) -> Self {
        let mut request = self.clone();
        match &mut request {
            Self::Http(fetch) => Arc::make_mut(fetch).port = port,
            Self::Reach(reach) => Arc::make_mut(reach).port = Some(port),
            _ => {}
        }
        request
    }

    /// Returns the request that carries the program's data to `ip`; `None` if it sends none.
    pub fn fetch(&self, ip: Ipv4Addr) -> Option<Arc<Fetch>> {
        match self {
            Self::Http(fetch) => Some(fetch.clone()),
            Self::Reach(reach) => Some(Fetch::proxied(ip, reach.port?, reach.request()?).into()),
            _ => None,
        }
    }

    /// Returns whether the request is sent over UDP.
    pub fn is_udp(&self) -> bool {
        match self {
            Self::Http(fetch) => fetch.request.method == DATAGRAM,
            Self::Reach(reach) => reach.is_udp,
            _ => false,
        }
    }

    /// Returns the client's timeout, or `None` for the system default.
    pub fn timeout(&self) -> Option<Duration> {
        match self {
            Self::Http(fetch) => fetch.timeout,
            Self::Reach(reach) => reach.timeout,
            _ => None,
        }
    }

    /// Returns the client's timeout for the whole request, if it has one.
    pub fn response_timeout(&self) -> Option<Duration> {
        match self {
            Self::Http(fetch) => fetch.response_timeout,
            other => other.timeout(),
        }
    }

    /// Returns what the program prints if Ctrl+C ends it during this request.
    pub fn interrupt_text(&self) -> Option<Str> {
        match self {
            Self::Reach(reach) => Some(reach.ping.as_ref()?.statistics().into()),
            Self::Pause(_, then) => then.1.interrupt_text(),
            _ => None,
        }
    }

    /// Returns the length of a wait, or zero for another request.
    pub fn pause(&self) -> Duration {
        if let Self::Pause(length, _) | Self::Linger(length) = self {
            *length
        } else {
            Duration::ZERO
        }
    }

    /// Handles the result of this request. Returns the program's output and what it does next.
    fn advance(&self, result: &NetResult, world: &mut dyn World) -> (ProgramOutput, Next) {
        if let NetResult::Response(_, response) = result
            && response.is_declined
        {
            world.on_declined(&response.body);
        }
        let now = world.now();
        let files: &mut dyn Files = world;
        let exit = |(output, code)| (output, Next::Exit(code));
        match (self, result) {
            (Self::Pause(_, then), _) => (then.0.clone(), Next::Request(then.1.clone())),
            (Self::Linger(_), _) => exit((Vec::new(), 0)),
            (_, NetResult::Text(text, code)) => exit((vec![(Stream::Out, text.clone())], *code)),
            (_, NetResult::Kubectl(output)) => output.apply(files),
            (Self::Http(fetch), result) => fetch.advance(result, now, files),
            (Self::Reach(reach), result) => {
                if let Some(ping) = reach.ping.clone() {
                    return ping.advance(reach, result);
                }
                let (mut output, code) = reach.render(result);
                if let NetResult::Response(_, response) = result {
                    output.extend(reach.received(response, now));
                }
                let linger = reach.linger(result).map(|it| Next::Request(Self::Linger(it)));
                (output, linger.unwrap_or(Next::Exit(code)))
            }
            (Self::Dns(_), _) => exit((Vec::new(), 1)),
            (Self::Kubectl(_), _) => {
                let text = declined!("kubectl: not simulated in a container that has no pod\n");
                exit((vec![(Stream::Err, text.to_owned())], 1))
            }
        }
    }

    /// Handles the result of this request, and passes the next one to `call`. Returns the
    /// program's output, and its exit code unless it waits again.
    pub fn resume<W: World>(
        &self,
        result: &NetResult,
        world: &mut W,
        call: impl FnOnce(&mut W, Self) -> ProgramState,
    ) -> (ProgramOutput, Option<i32>) {
        match self.advance(result, world) {
            (output, Next::Exit(code)) => (output, Some(code)),
            (output, Next::Request(request)) => match call(world, request) {
                ProgramState::Exited { output: rest, code } => {
                    ([output, rest].concat(), Some(code))
                }
                _ => (output, None),
            },
        }
    }

    /// Handles a result that is known as the program starts. Returns the state of the program if
    /// it exits, or else the request that delivers its output and continues it.
    pub fn advance_at_start(
        &self,
        result: &NetResult,
        world: &mut dyn World,
    ) -> Result<ProgramState, Self> {
        match self.advance(result, world) {
            (output, Next::Exit(code)) => Ok(ProgramState::Exited { output, code }),
            (output, Next::Request(next)) => {
                Err(Self::Pause(Duration::ZERO, Arc::new((output, next))))
            }
        }
    }
}
