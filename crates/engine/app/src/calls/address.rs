//! Decides which words are addresses, and which keys name a callee.

use std::net::Ipv4Addr;

use orrery_api::Str;
use orrery_images::conventions::{self, Convention, Server};

/// Returns whether a port is that of an SQL server or of MongoDB.
pub(super) fn is_database_port(port: u16) -> bool {
    Server::on_port(port).is_some_and(Server::is_database)
}

/// Returns the default port of the server that a key or a host names, as `REDIS_HOST` does.
pub(super) fn hinted_port(name: &str) -> Option<u16> {
    Server::named_in(name).map(Server::default_port)
}

/// Returns whether the addresses under a key are not called.
pub(super) fn is_ignored(key: &str) -> bool {
    conventions::UNCALLED_KEYS.is_in(key) || key.ends_with("IMAGE")
}

/// Returns whether a key holds a credential, which may look like `host:port`.
pub(super) fn is_credential(key: &str) -> bool {
    strip_ending(key, conventions::CREDENTIAL_KEYS).is_some() && !key.ends_with("PROXY_PASS")
}

/// Removes one of `endings`, or its plural, whether or not a separator precedes it.
fn strip_ending(key: &str, endings: Convention) -> Option<&str> {
    let mut singulars = ["", "S", "ES"].into_iter().filter_map(|plural| key.strip_suffix(plural));
    singulars.find_map(|key| {
        endings.list().iter().find_map(|end| {
            let (start, rest) = key.split_at_checked(key.len().checked_sub(end.len())?)?;
            rest.eq_ignore_ascii_case(end).then_some(start)
        })
    })
}

/// Returns whether a key ends in a whole word such as `HOST`: `DB_HOST` and `PGHOST` do, and
/// `GHOST` does not.
pub(super) fn is_host_key(key: &str) -> bool {
    let Some(start) = strip_ending(key, conventions::HOST_KEYS) else { return false };
    let joined = start.rsplit('_').next().unwrap_or_default();
    joined.is_empty()
        || conventions::KEY_PREFIXES.contains(joined)
        || Server::named(joined).is_some()
}

/// Returns the start of a key under which a Service's bare name counts: `DB_` for `DB_HOST`.
pub(super) fn stem(key: &str) -> Option<&str> {
    strip_ending(key, conventions::HOST_KEYS).or_else(|| strip_ending(key, conventions::ROLE_KEYS))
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
        (is_host(host) && !conventions::HOSTLESS_SCHEMES.contains(scheme)).then(|| Self {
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
        conventions::words(&self.scheme).find_map(Server::named).map(Server::default_port)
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
        && !conventions::SWITCH_VALUES.contains(name)
}
