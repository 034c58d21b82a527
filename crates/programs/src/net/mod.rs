//! Network clients (`curl`, `wget`, `ping`, `nc`, DNS tools): argument parsing and output.
//!
//! The world resolves names and routes connections; a program only waits for the result.

mod fetch;
mod reach;

use std::net::Ipv4Addr;
use std::sync::Arc;

pub use fetch::{Fetch, reason_phrase};
pub use reach::Reach;

use super::files::Files;
use super::{ProgramState, Stream};
use orrery_api::{HttpResponse, Str};
use orrery_sim::Duration;

/// The network operation that a program requests.
#[derive(Clone, PartialEq, Debug)]
pub enum NetRequest {
    /// An HTTP request.
    Http(Arc<Fetch>),
    /// A reachability check.
    Reach(Arc<Reach>),
    /// A DNS lookup: the argv of `nslookup`, `dig`, `host` or `getent`.
    Dns(Arc<[Str]>),
}

/// The result of a [`NetRequest`].
#[derive(Clone, PartialEq, Debug)]
pub enum NetResult {
    /// The host name did not resolve.
    UnknownHost,
    /// The connection to this address was refused.
    Refused(Ipv4Addr),
    /// This address did not respond within this time.
    TimedOut(Ipv4Addr, Duration),
    /// The server presented a certificate that the client does not trust.
    UntrustedCert,
    /// This address is reachable.
    Reached(Ipv4Addr),
    /// This address sent an HTTP response.
    Response(Ipv4Addr, Arc<HttpResponse>),
    /// Preformatted stdout and an exit code.
    Text(String, i32),
}

/// The output of a program, as chunks in the order printed.
pub type ProgramOutput = Vec<(Stream, String)>;

/// Looks up `name` in the content of an `/etc/hosts` file.
pub fn lookup_hosts_file(text: &str, name: &str) -> Option<Ipv4Addr> {
    text.lines().filter(|line| !line.starts_with('#')).find_map(|line| {
        let mut fields = line.split_whitespace();
        let ip = fields.next()?.parse().ok()?;
        fields.any(|field| field == name).then_some(ip)
    })
}

impl NetRequest {
    /// Parses a command. Returns `None` if it is not a network client, and `Err` with the program's
    /// error output and exit code if the arguments are invalid.
    pub fn parse(argv: &[Str]) -> Option<Result<Self, ProgramState>> {
        let name = argv.first()?.rsplit('/').next()?;
        let args: Vec<&str> = argv[1..].iter().map(Str::as_str).collect();
        let failed = |(text, code): (String, i32)| ProgramState::Exited {
            output: vec![(Stream::Err, text)],
            code,
        };
        Some(match name {
            "curl" | "wget" => match Fetch::parse(name, &args) {
                Ok(fetch) => Ok(Self::Http(fetch.into())),
                Err((text, code)) => Err(failed((text.to_owned(), code))),
            },
            "ping" | "nc" | "telnet" => match Reach::parse(name, &args) {
                Ok(reach) => Ok(Self::Reach(reach.into())),
                Err(reason) => Err(failed((format!("{name}: {reason}\n"), 1))),
            },
            "nslookup" | "dig" | "host" | "getent" => Ok(Self::Dns(argv.into())),
            _ => return None,
        })
    }

    /// Returns the host to connect to, or `None` for a DNS lookup.
    pub fn host(&self) -> Option<&str> {
        match self {
            Self::Http(fetch) => Some(fetch.connect_host()),
            Self::Reach(reach) => Some(&reach.host),
            Self::Dns(_) => None,
        }
    }

    /// Returns the port to connect to, if any.
    pub fn port(&self) -> Option<u16> {
        match self {
            Self::Http(fetch) => Some(fetch.port),
            Self::Reach(reach) => reach.port,
            Self::Dns(_) => None,
        }
    }

    /// Returns the client's timeout, or `None` for the system default.
    pub fn timeout(&self) -> Option<Duration> {
        match self {
            Self::Http(fetch) => fetch.timeout,
            Self::Reach(reach) => reach.timeout,
            Self::Dns(_) => None,
        }
    }

    /// Returns the program's output and exit code. Output files are written relative to `cwd`.
    pub fn render(
        &self,
        result: &NetResult,
        (cwd, files): (&str, &mut dyn Files),
    ) -> (ProgramOutput, i32) {
        match (self, result) {
            (_, NetResult::Text(text, code)) => (vec![(Stream::Out, text.clone())], *code),
            (Self::Http(fetch), result) => fetch.render(result, cwd, files),
            (Self::Reach(reach), result) => reach.render(result),
            (Self::Dns(_), _) => (Vec::new(), 1),
        }
    }
}
