//! Decides which words are addresses, and which keys name a callee.

use std::net::Ipv4Addr;

use orrery_api::Str;

/// The endings of the keys whose value is an address, even if no Service has that name.
const HOST_KEYS: [&str; 7] = ["HOST", "HOSTNAME", "ADDR", "ADDRESS", "URL", "URI", "ENDPOINT"];
/// The endings of the keys whose value may be a host, or a word as in `CACHE_BACKEND=memory`.
const ROLE_KEYS: [&str; 8] =
    ["SERVER", "SERVICE", "SVC", "BROKER", "UPSTREAM", "BACKEND", "DSN", "NODE"];
/// The parts of the keys whose address is for a browser, is a client's or is the program's own.
const NO_CALL_KEYS: &str = "REACT_APP_ VUE_APP_ CORS ORIGIN ALLOWED TRUSTED NO_PROXY ADVERTIS \
    REDIRECT CALLBACK PUBLIC EXTERNAL LISTEN BIND XMLNS";
/// The endings of the keys whose value is an address only if it is a URL.
const CREDENTIAL_KEYS: [&str; 4] = ["PASSWORD", "PASS", "TOKEN", "SECRET"];
/// The schemes whose authority is not a host.
const NO_HOST_SCHEMES: [&str; 9] =
    ["file", "unix", "sqlite", "classpath", "s3", "s3a", "gs", "spiffe", "udp"];
/// The default ports of schemes, by their beginnings.
const SCHEMES: [(&str, u16); 8] = [
    ("https", 443),
    ("http", 80),
    ("wss", 443),
    ("ws", 80),
    ("amqps", 5671),
    ("ldaps", 636),
    ("mqtts", 8883),
    ("smtps", 465),
];
/// The default ports of servers, by the beginning of a scheme or of a word in a key.
const SERVERS: [(&str, u16); 19] = [
    ("postgres", 5432),
    ("pg", 5432),
    ("mysql", 3306),
    ("mariadb", 3306),
    ("sqlserver", 1433),
    ("mssql", 1433),
    ("mongo", 27017),
    ("redis", 6379),
    ("valkey", 6379),
    ("memcache", 11211),
    ("amqp", 5672),
    ("rabbit", 5672),
    ("kafka", 9092),
    ("nats", 4222),
    ("mqtt", 1883),
    ("ldap", 389),
    ("elastic", 9200),
    ("cassandra", 9042),
    ("zookeeper", 2181),
];

/// Returns whether a port is that of an SQL server or of MongoDB.
pub(super) fn is_database_port(port: u16) -> bool {
    matches!(port, 1433 | 1521 | 3306 | 5432 | 6432 | 26257 | 27017..=27019)
}

/// Returns the default port of the server that a key or a host names, as `REDIS_HOST` does.
pub(super) fn hinted_port(name: &str) -> Option<u16> {
    let name = name.to_ascii_lowercase();
    name.rsplit(['_', '-', '.']).find_map(|word| port_in(&SERVERS, word))
}

fn port_in(table: &[(&str, u16)], word: &str) -> Option<u16> {
    table.iter().find(|(start, _)| word.starts_with(start)).map(|(_, port)| *port)
}

/// Returns whether the addresses under a key are not called.
pub(super) fn is_ignored(key: &str) -> bool {
    NO_CALL_KEYS.split(' ').any(|part| key.contains(part))
        || key.split('_').any(|word| word == "VITE")
        || key.ends_with("IMAGE")
}

/// Returns whether a key holds a credential, which may look like `host:port`.
pub(super) fn is_credential(key: &str) -> bool {
    CREDENTIAL_KEYS.iter().any(|end| key.ends_with(end)) && !key.ends_with("PROXY_PASS")
}

fn strip_ending<'a>(key: &'a str, endings: &[&str]) -> Option<&'a str> {
    let mut singulars = ["", "S", "ES"].into_iter().filter_map(|plural| key.strip_suffix(plural));
    singulars.find_map(|key| endings.iter().find_map(|end| key.strip_suffix(end)))
}

pub(super) fn is_host_key(key: &str) -> bool {
    strip_ending(key, &HOST_KEYS).is_some()
}

/// Returns the start of a key under which a bare name counts: `DB_` for `DB_HOST`.
pub(super) fn stem(key: &str) -> Option<&str> {
    strip_ending(key, &HOST_KEYS).or_else(|| strip_ending(key, &ROLE_KEYS))
}

pub(super) fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.parse().is_ok_and(|it: Ipv4Addr| it.is_loopback())
}

pub(super) fn parse_port(text: &str) -> Option<u16> {
    text.parse().ok().filter(|port| *port != 0)
}

/// A URL, `host:port` or a bare name.
#[derive(Clone, Default)]
pub(super) struct Address {
    /// In lower case.
    pub host: Str,
    pub port: Option<u16>,
    pub scheme: Str,
    pub has_path: bool,
}

impl Address {
    pub(super) fn parse(word: &str) -> Option<Self> {
        let word = word.to_ascii_lowercase();
        let word = word.strip_prefix("dns:///").unwrap_or(&word);
        let (scheme, rest) = match word.split_once("://") {
            Some((before, _)) if before.contains('/') => return None,
            Some((before, rest)) => (before.rsplit(':').next()?, rest),
            // Without a port, `user@host` is a mail address.
            None => match word.rsplit_once('@').filter(|(_, rest)| rest.contains(':')) {
                Some((_, rest)) => ("", rest.trim_start_matches('/')),
                None => ("", word.strip_prefix("tcp:").unwrap_or(word)),
            },
        };
        let authority = rest.split(['/', '?', '#', '&']).next()?;
        let mut parts = authority.split(':');
        let host = parts.next()?;
        let port = match parts.next() {
            Some(unknown) if unknown.starts_with('$') => None,
            Some(port) => Some(parse_port(port.split('$').next()?)?),
            None => None,
        };
        (is_host(host) && !NO_HOST_SCHEMES.contains(&scheme)).then(|| Self {
            host: host.into(),
            port,
            scheme: scheme.into(),
            has_path: authority.len() < rest.len(),
        })
    }

    pub(super) fn is_bare(&self) -> bool {
        self.scheme.is_empty() && self.port.is_none()
    }

    pub(super) fn scheme_port(&self) -> Option<u16> {
        port_in(&SCHEMES, &self.scheme).or_else(|| port_in(&SERVERS, &self.scheme))
    }
}

fn is_host(text: &str) -> bool {
    if let Ok(address) = text.parse::<Ipv4Addr>() {
        return !address.is_unspecified();
    }
    let is_label = |label: &str| {
        label.len() < 64
            && label.starts_with(|c: char| c.is_ascii_alphanumeric())
            && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_')
    };
    let name = text.strip_suffix('.').unwrap_or(text);
    name.len() < 254
        && name.split('.').all(is_label)
        && name.rsplit('.').next().is_some_and(|it| it.starts_with(char::is_alphabetic))
        && !["true", "false", "yes", "no", "on", "off", "none", "null", "auto"].contains(&name)
}
