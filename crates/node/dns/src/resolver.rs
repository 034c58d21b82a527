//! The stub resolver: `/etc/resolv.conf`, its search list and `ndots`.
//!
//! Models the glibc resolver, and pkg/kubelet/network/dns for the file's contents.

use std::fmt;
use std::net::Ipv4Addr;

use super::message::{Code, DnsResponse, Kind, Question};
use orrery_api::Str;

/// A callback that sends a query to the server; returns `None` on timeout.
pub type QueryFn<'a> = &'a mut dyn FnMut(&Question) -> Option<DnsResponse>;

/// A parsed `/etc/resolv.conf`.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Resolver {
    /// The `nameserver` addresses.
    pub servers: Vec<Ipv4Addr>,
    /// The search domains.
    pub search: Vec<Str>,
    /// The number of dots at which a name is tried as absolute before the search list.
    pub ndots: usize,
}

/// The result of a host lookup.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LookupResult {
    /// The canonical name and its addresses.
    Addresses(Str, Vec<Ipv4Addr>),
    /// The name does not exist or has no address.
    Nothing,
    /// Every query timed out or failed.
    NoAnswer,
}

impl Resolver {
    /// Parses the text of `/etc/resolv.conf`.
    pub fn parse(text: &str) -> Self {
        let mut resolver = Self { ndots: 1, ..Self::default() };
        for line in text.lines() {
            let mut tokens = line.split_whitespace();
            match tokens.next() {
                Some("nameserver") => {
                    let ip = tokens.next().and_then(|ip| ip.parse::<Ipv4Addr>().ok());
                    resolver.servers.extend(ip);
                }
                Some("search") => resolver.search = tokens.map(Into::into).collect(),
                Some("options") => {
                    let mut ndots = tokens.filter_map(|option| option.strip_prefix("ndots:"));
                    resolver.ndots = ndots.next_back().and_then(|n| n.parse().ok()).unwrap_or(1);
                }
                _ => {}
            }
        }
        resolver
    }

    /// Returns the fully qualified names to try for `name`, in order.
    pub fn candidates(&self, name: &str) -> Vec<String> {
        if let Some(name) = name.strip_suffix('.') {
            return vec![name.to_owned()];
        }
        let searched = self.search.iter().map(|domain| match domain.trim_end_matches('.') {
            "" => name.to_owned(),
            domain => format!("{name}.{domain}"),
        });
        let mut candidates: Vec<String> = searched.collect();
        let absolute_first = name.matches('.').count() >= self.ndots;
        candidates.insert(if absolute_first { 0 } else { candidates.len() }, name.to_owned());
        candidates
    }

    /// Resolves `name` to IPv4 addresses through the search list, like `getaddrinfo`.
    pub fn find(&self, name: &str, query: QueryFn) -> LookupResult {
        if let Ok(ip) = name.parse() {
            return LookupResult::Addresses(name.into(), vec![ip]);
        }
        let mut got_response = false;
        for candidate in self.candidates(name) {
            let Some(response) = query(&Question::new(&candidate, Kind::A)) else { continue };
            got_response |= matches!(response.code, Code::NoError | Code::NxDomain);
            let addresses: Vec<_> = response.addresses().collect();
            if let Some((name, _)) = addresses.first() {
                let name = Str::from(name.trim_end_matches('.'));
                return LookupResult::Addresses(
                    name,
                    addresses.iter().map(|(_, ip)| *ip).collect(),
                );
            }
        }
        if got_response { LookupResult::Nothing } else { LookupResult::NoAnswer }
    }
}

/// Formats the resolver as `/etc/resolv.conf`.
impl fmt::Display for Resolver {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.search.is_empty() {
            let search: Vec<&str> = self.search.iter().map(Str::as_str).collect();
            writeln!(f, "search {}", search.join(" "))?;
        }
        self.servers.iter().try_for_each(|server| writeln!(f, "nameserver {server}"))?;
        if self.ndots == 1 { Ok(()) } else { writeln!(f, "options ndots:{}", self.ndots) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_names_are_searched_first() {
        let text = "search a.svc.cluster.local lan\nnameserver 10.96.0.10\noptions ndots:2\n";
        let resolver = Resolver::parse(text);
        assert_eq!(resolver.to_string(), text);
        let check = |name: &str, expected: &[&str]| {
            assert_eq!(resolver.candidates(name), expected, "{name}");
        };
        check("web", &["web.a.svc.cluster.local", "web.lan", "web"]);
        check("a.b.c", &["a.b.c", "a.b.c.a.svc.cluster.local", "a.b.c.lan"]);
        check("web.", &["web"]);
    }
}
