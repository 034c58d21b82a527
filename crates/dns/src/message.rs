//! Questions and answers, as `dig` prints them. Models the messages of RFC 1035.

use std::fmt;
use std::net::{Ipv4Addr, Ipv6Addr};

use orrery_api::Str;

/// What is asked of a name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Kind {
    /// Its IPv4 addresses.
    A,
    /// Its IPv6 addresses.
    Aaaa,
    /// Of which name it is another.
    Cname,
    /// The name of an address.
    Ptr,
    /// Where a service is.
    Srv,
    /// Text.
    Txt,
    /// Who knows about it.
    Ns,
    /// What is the beginning of its zone.
    Soa,
    /// Who takes its mail.
    Mx,
    /// Everything.
    Any,
}

const KINDS: [(Kind, &str); 10] = [
    (Kind::A, "A"),
    (Kind::Aaaa, "AAAA"),
    (Kind::Cname, "CNAME"),
    (Kind::Ptr, "PTR"),
    (Kind::Srv, "SRV"),
    (Kind::Txt, "TXT"),
    (Kind::Ns, "NS"),
    (Kind::Soa, "SOA"),
    (Kind::Mx, "MX"),
    (Kind::Any, "ANY"),
];

impl Kind {
    /// The kind called `name`, in capitals or not.
    pub fn parse(name: &str) -> Option<Self> {
        KINDS.iter().find(|(_, own)| own.eq_ignore_ascii_case(name)).map(|(kind, _)| *kind)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(KINDS.iter().find(|(kind, _)| kind == self).map_or("", |(_, name)| name))
    }
}

/// A question: the name in small letters and with its last dot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    /// The name.
    pub name: Str,
    /// What is asked of it.
    pub kind: Kind,
}

impl Question {
    /// A question about `name`, which is taken as complete.
    pub fn new(name: &str, kind: Kind) -> Self {
        Self { name: absolute(name), kind }
    }
}

/// A name in small letters that ends in a dot.
pub(super) fn absolute(name: &str) -> Str {
    let mut name = name.to_ascii_lowercase();
    if !name.ends_with('.') {
        name.push('.');
    }
    name.into()
}

/// Whether `name` lies in `zone`, or is it.
pub(super) fn is_within(name: &str, zone: &str) -> bool {
    let rest = name.strip_suffix(zone);
    zone == "." || rest.is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

/// The name that is asked for the name of an address.
pub fn reverse(ip: Ipv4Addr) -> String {
    let [a, b, c, d] = ip.octets();
    format!("{d}.{c}.{b}.{a}.in-addr.arpa")
}

/// The address whose name is asked for by `name`.
pub(super) fn reversed(name: &str) -> Option<Ipv4Addr> {
    let mut parts: Vec<&str> = name.strip_suffix(".in-addr.arpa.")?.split('.').collect();
    parts.reverse();
    parts.join(".").parse().ok()
}

/// How an answer went.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Code {
    /// The name exists, whether it has what was asked or not.
    #[default]
    NoError,
    /// It does not.
    NxDomain,
    /// The server cannot say.
    ServFail,
    /// It will not.
    Refused,
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoError => "NOERROR",
            Self::NxDomain => "NXDOMAIN",
            Self::ServFail => "SERVFAIL",
            Self::Refused => "REFUSED",
        })
    }
}

/// An answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Answer {
    /// How it went.
    pub code: Code,
    /// What was asked for.
    pub answer: Vec<Record>,
    /// Who knows that there is nothing.
    pub authority: Vec<Record>,
    /// What the asker will want next.
    pub additional: Vec<Record>,
}

impl Answer {
    /// An answer without records.
    pub fn empty(code: Code) -> Self {
        Self { code, ..Self::default() }
    }

    /// The IPv4 addresses in it.
    pub fn addresses(&self) -> impl Iterator<Item = (&Str, Ipv4Addr)> {
        self.answer.iter().filter_map(|record| match &record.data {
            Data::A(ip) => Some((&record.name, *ip)),
            _ => None,
        })
    }
}

/// One thing that is known of a name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Record {
    /// The name.
    pub name: Str,
    /// For how many seconds it may be remembered.
    pub ttl: u32,
    /// What is known.
    pub data: Data,
}

/// What a record says.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(missing_docs, reason = "they are named as the fields of RFC 1035 and 2782")]
pub enum Data {
    A(Ipv4Addr),
    Aaaa(Ipv6Addr),
    Cname(Str),
    Ptr(Str),
    Srv { priority: u16, weight: u16, port: u16, target: Str },
    Txt(Str),
    Ns(Str),
    Soa { server: Str, mail: Str, serial: u32, refresh: u32, retry: u32, expire: u32, least: u32 },
}

impl Data {
    /// What kind of question it answers.
    pub fn kind(&self) -> Kind {
        match self {
            Self::A(_) => Kind::A,
            Self::Aaaa(_) => Kind::Aaaa,
            Self::Cname(_) => Kind::Cname,
            Self::Ptr(_) => Kind::Ptr,
            Self::Srv { .. } => Kind::Srv,
            Self::Txt(_) => Kind::Txt,
            Self::Ns(_) => Kind::Ns,
            Self::Soa { .. } => Kind::Soa,
        }
    }
}

impl fmt::Display for Data {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::A(ip) => write!(f, "{ip}"),
            Self::Aaaa(ip) => write!(f, "{ip}"),
            Self::Cname(name) | Self::Ptr(name) | Self::Ns(name) => f.write_str(name),
            Self::Srv { priority, weight, port, target } => {
                write!(f, "{priority} {weight} {port} {target}")
            }
            Self::Txt(text) => write!(f, "\"{text}\""),
            Self::Soa { server, mail, serial, refresh, retry, expire, least } => {
                write!(f, "{server} {mail} {serial} {refresh} {retry} {expire} {least}")
            }
        }
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}\t{}\tIN\t{}\t{}", self.name, self.ttl, self.data.kind(), self.data)
    }
}
