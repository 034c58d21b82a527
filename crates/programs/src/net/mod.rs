//! Network clients (`curl`, `wget`, `ping`, `nc`, DNS tools): argument parsing and output.
//!
//! The world resolves names and routes connections; a program only waits for the result.

mod fetch;
mod reach;

use std::net::Ipv4Addr;
use std::sync::Arc;

pub use fetch::{Fetch, phrase};
pub use reach::Reach;

use super::files::Files;
use super::{Start, Stream};
use orrery_api::{HttpResponse, Str};
use orrery_sim::Duration;

/// The network operation that a program requests.
#[derive(Clone, PartialEq, Debug)]
pub enum Want {
    /// An HTTP request.
    Page(Arc<Fetch>),
    /// A reachability check.
    Reach(Arc<Reach>),
    /// A DNS lookup: the argv of `nslookup`, `dig`, `host` or `getent`.
    Names(Arc<[Str]>),
}

/// The result of a [`NetRequest`].
#[derive(Clone, PartialEq, Debug)]
pub enum Heard {
    /// The host name did not resolve.
    Unknown,
    /// The connection to this address was refused.
    Refused(Ipv4Addr),
    /// This address did not respond within this time.
    Silent(Ipv4Addr, Duration),
    /// The server presented a certificate that the client does not trust.
    Untrusted,
    /// This address is reachable.
    Reached(Ipv4Addr),
    /// This address sent an HTTP response.
    Answer(Ipv4Addr, Arc<HttpResponse>),
    /// Preformatted stdout and an exit code.
    Text(String, i32),
}

/// The output of a program, as chunks in the order printed.
pub type Said = Vec<(Stream, String)>;

/// Looks up `name` in the content of an `/etc/hosts` file.
pub fn in_hosts(text: &str, name: &str) -> Option<Ipv4Addr> {
    text.lines().filter(|line| !line.starts_with('#')).find_map(|line| {
        let mut words = line.split_whitespace();
        let ip = words.next()?.parse().ok()?;
        words.any(|word| word == name).then_some(ip)
    })
}

impl Want {
    /// Parses a command. Returns `None` if it is not a network client, and `Err` with the program's
    /// error output and exit code if the arguments are invalid.
    pub fn read(words: &[Str]) -> Option<Result<Self, Start>> {
        let name = words.first()?.rsplit('/').next()?;
        let args: Vec<&str> = words[1..].iter().map(Str::as_str).collect();
        let failed =
            |(text, code): (String, i32)| Start::Done { said: vec![(Stream::Err, text)], code };
        Some(match name {
            "curl" | "wget" => match Fetch::read(name, &args) {
                Ok(fetch) => Ok(Self::Page(fetch.into())),
                Err((text, code)) => Err(failed((text.to_owned(), code))),
            },
            "ping" | "nc" | "telnet" => match Reach::read(name, &args) {
                Ok(reach) => Ok(Self::Reach(reach.into())),
                Err(why) => Err(failed((format!("{name}: {why}\n"), 1))),
            },
            "nslookup" | "dig" | "host" | "getent" => Ok(Self::Names(words.into())),
            _ => return None,
        })
    }

    /// Returns the host to connect to, or `None` for a DNS lookup.
    pub fn host(&self) -> Option<&str> {
        match self {
            Self::Page(fetch) => Some(fetch.whom()),
            Self::Reach(reach) => Some(&reach.host),
            Self::Names(_) => None,
        }
    }

    /// Returns the port to connect to, if any.
    pub fn port(&self) -> Option<u16> {
        match self {
            Self::Page(fetch) => Some(fetch.port),
            Self::Reach(reach) => reach.port,
            Self::Names(_) => None,
        }
    }

    /// Returns the client's timeout, or `None` for the system default.
    pub fn patience(&self) -> Option<Duration> {
        match self {
            Self::Page(fetch) => fetch.patience,
            Self::Reach(reach) => reach.patience,
            Self::Names(_) => None,
        }
    }

    /// Returns the program's output and exit code. Output files are written relative to `cwd`.
    pub fn outcome(&self, heard: &Heard, (here, files): (&str, &mut dyn Files)) -> (Said, i32) {
        match (self, heard) {
            (_, Heard::Text(text, code)) => (vec![(Stream::Out, text.clone())], *code),
            (Self::Page(fetch), heard) => fetch.outcome(heard, here, files),
            (Self::Reach(reach), heard) => reach.outcome(heard),
            (Self::Names(_), _) => (Vec::new(), 1),
        }
    }
}
