//! Programs that talk to others: what they want to know, and what they print of what came of it.
//!
//! Who is reached, and how, is decided by the world around them: a program only waits.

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

/// What a program wants to know.
#[derive(Clone, PartialEq, Debug)]
pub enum Want {
    /// What answers at a port.
    Page(Arc<Fetch>),
    /// Whether somebody is there.
    Reach(Arc<Reach>),
    /// What the DNS says: the words of `nslookup`, `dig`, `host` or `getent`.
    Names(Arc<[Str]>),
}

/// What came of it.
#[derive(Clone, PartialEq, Debug)]
pub enum Heard {
    /// Nobody knows the name.
    Unknown,
    /// Nobody listens at this address.
    Refused(Ipv4Addr),
    /// Nobody has said anything at this address for so long.
    Silent(Ipv4Addr, Duration),
    /// Who answers at this address shows a certificate that the program does not trust.
    Untrusted,
    /// Somebody is there at this address.
    Reached(Ipv4Addr),
    /// Somebody has answered at this address.
    Answer(Ipv4Addr, Arc<HttpResponse>),
    /// What the program prints, and its exit code.
    Text(String, i32),
}

/// What a program prints.
pub type Said = Vec<(Stream, String)>;

/// The address that the text of an `/etc/hosts` has for a name.
pub fn in_hosts(text: &str, name: &str) -> Option<Ipv4Addr> {
    text.lines().filter(|line| !line.starts_with('#')).find_map(|line| {
        let mut words = line.split_whitespace();
        let ip = words.next()?.parse().ok()?;
        words.any(|word| word == name).then_some(ip)
    })
}

impl Want {
    /// Reads a command; `None` if its program does not talk to others, and what becomes of it if it
    /// cannot begin.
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

    /// Whom it is about; nobody where that is for the DNS to say.
    pub fn host(&self) -> Option<&str> {
        match self {
            Self::Page(fetch) => Some(fetch.whom()),
            Self::Reach(reach) => Some(&reach.host),
            Self::Names(_) => None,
        }
    }

    /// The port it is about.
    pub fn port(&self) -> Option<u16> {
        match self {
            Self::Page(fetch) => Some(fetch.port),
            Self::Reach(reach) => reach.port,
            Self::Names(_) => None,
        }
    }

    /// For how long the program tries, if not for as long as the system does.
    pub fn patience(&self) -> Option<Duration> {
        match self {
            Self::Page(fetch) => fetch.patience,
            Self::Reach(reach) => reach.patience,
            Self::Names(_) => None,
        }
    }

    /// What the program prints, and its exit code. What it writes into a file goes below `here`.
    pub fn outcome(&self, heard: &Heard, (here, files): (&str, &mut dyn Files)) -> (Said, i32) {
        match (self, heard) {
            (_, Heard::Text(text, code)) => (vec![(Stream::Out, text.clone())], *code),
            (Self::Page(fetch), heard) => fetch.outcome(heard, here, files),
            (Self::Reach(reach), heard) => reach.outcome(heard),
            (Self::Names(_), _) => (Vec::new(), 1),
        }
    }
}
