//! DNS messages and their presentation format, as `dig` prints it. Models the messages of RFC 1035.

use std::fmt;
use std::net::{Ipv4Addr, Ipv6Addr};

use orrery_api::Str;

/// A record or query type.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Kind {
    /// An IPv4 address.
    A,
    /// An IPv6 address.
    Aaaa,
    /// The canonical name of an alias.
    Cname,
    /// The name of an IP address.
    Ptr,
    /// The host and port of a service.
    Srv,
    /// Text.
    Txt,
    /// An authoritative name server.
    Ns,
    /// The start of authority of a zone.
    Soa,
    /// A mail exchanger.
    Mx,
    /// All types.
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
    /// Parses a type name, ignoring case.
    pub fn parse(name: &str) -> Option<Self> {
        KINDS
            .iter()
            .find(|(_, mnemonic)| mnemonic.eq_ignore_ascii_case(name))
            .map(|(kind, _)| *kind)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(KINDS.iter().find(|(kind, _)| kind == self).map_or("", |(_, name)| name))
    }
}

/// The question section of a query.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    /// The fully qualified name, in lowercase and with the trailing dot.
    pub name: Str,
    /// The query type.
    pub kind: Kind,
}

impl Question {
    /// Creates a question, treating `name` as fully qualified.
    pub fn new(name: &str, kind: Kind) -> Self {
        Self { name: fqdn(name), kind }
    }
}

/// Lowercases a name and appends the trailing dot if it is missing.
pub(super) fn fqdn(name: &str) -> Str {
    let mut name = name.to_ascii_lowercase();
    if !name.ends_with('.') {
        name.push('.');
    }
    name.into()
}

/// Returns whether `name` is `zone` or a subdomain of it.
pub(super) fn is_within(name: &str, zone: &str) -> bool {
    let rest = name.strip_suffix(zone);
    zone == "." || rest.is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

/// Returns the `in-addr.arpa` name of an IP.
pub(crate) fn reverse_name(ip: Ipv4Addr) -> String {
    let [a, b, c, d] = ip.octets();
    format!("{d}.{c}.{b}.{a}.in-addr.arpa")
}

/// Parses an `in-addr.arpa` name into its IP.
pub(super) fn parse_reverse_name(name: &str) -> Option<Ipv4Addr> {
    let mut parts: Vec<&str> = name.strip_suffix(".in-addr.arpa.")?.split('.').collect();
    parts.reverse();
    parts.join(".").parse().ok()
}

/// A response code (RCODE).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Code {
    /// The name exists, even if it has no records of the requested type.
    #[default]
    NoError,
    /// The name does not exist.
    NxDomain,
    /// The server failed to process the query.
    ServFail,
    /// The server refuses the query.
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

/// A DNS response.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct DnsResponse {
    pub code: Code,
    /// The answer section.
    pub answer: Vec<Record>,
    /// The authority section: the zone's SOA record in a negative response.
    pub authority: Vec<Record>,
    /// The additional section, such as the addresses of SRV and NS targets.
    pub additional: Vec<Record>,
}

impl DnsResponse {
    /// Creates a response without records.
    pub fn empty(code: Code) -> Self {
        Self { code, ..Self::default() }
    }

    /// Returns the names and addresses of the A records in the answer section.
    pub fn addresses(&self) -> impl Iterator<Item = (&Str, Ipv4Addr)> {
        self.answer.iter().filter_map(|record| match &record.data {
            Data::A(ip) => Some((&record.name, *ip)),
            _ => None,
        })
    }
}

/// A resource record.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Record {
    pub name: Str,
    /// The time to live, in seconds.
    pub ttl: u32,
    pub data: Data,
}

impl Record {
    /// Returns its size in a message without name compression.
    pub(super) fn wire_size(&self) -> usize {
        let data = match &self.data {
            Data::A(_) => 4,
            Data::Aaaa(_) => 16,
            Data::Cname(text) | Data::Ptr(text) | Data::Txt(text) | Data::Ns(text) => {
                text.len() + 1
            }
            Data::Srv { target, .. } => target.len() + 7,
            Data::Soa { server, mail, .. } => server.len() + mail.len() + 22,
        };
        self.name.len() + 11 + data
    }
}

/// The data of a record (RDATA). `least` is the MINIMUM field of an SOA record.
#[derive(Clone, PartialEq, Eq, Debug)]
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
    /// Returns the record type.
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
