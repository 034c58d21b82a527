//! Declared calls: the addresses that `orrery.sim/calls` or a profile says a program calls.

use std::fmt;

use super::template;
use orrery_api::{HttpRequest, Str, quote};
use orrery_manifest::nearest;

/// The most calls in one list.
pub const CALLS_MAX: usize = 32;
/// The length of the longest address.
const ADDRESS_MAX: usize = 1024;

/// How much a call matters to the request that causes it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Need {
    Required,
    Optional,
    /// The address is not called, whatever a weaker source says.
    NoCall,
}

/// One declared call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DeclaredCall {
    /// The host. An address with variables is kept here whole until they are filled in.
    pub host: Str,
    pub port: Option<u16>,
    /// The path that it requests; may be empty.
    pub path: Str,
    pub need: Need,
    /// The path prefixes of the requests that cause it; empty for all.
    pub on_paths: Vec<Str>,
    pub only: Restriction,
}

/// What a request needs, besides its path, in order to cause a call. An empty list allows all.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Restriction {
    pub methods: Vec<Str>,
    pub ports: Vec<u16>,
    /// The path prefixes that cause no call.
    pub except: Vec<Str>,
}

impl Restriction {
    /// Returns its parts, such as `POST`, `:8443` and `!/static/`.
    pub fn describe(&self) -> impl Iterator<Item = String> {
        let methods = self.methods.iter().map(Str::to_string);
        let ports = self.ports.iter().map(|it| format!(":{it}"));
        methods.chain(ports).chain(self.except.iter().map(|it| format!("!{it}")))
    }

    pub fn allows(&self, request: &HttpRequest, port: u16) -> bool {
        (self.methods.is_empty() || self.methods.contains(&request.method))
            && (self.ports.is_empty() || self.ports.contains(&port))
            && !self.except.iter().any(|prefix| request.path.starts_with(prefix.as_str()))
    }
}

/// Parses a list such as `api:8000, cache:6379 optional`.
pub fn parse_list(text: &str) -> Result<Vec<DeclaredCall>, String> {
    let items = text.split([',', '\n']).filter(|item| !item.trim().is_empty());
    if items.clone().count() > CALLS_MAX {
        return Err(too_many());
    }
    items.map(DeclaredCall::parse).collect()
}

/// Returns the error for a list that exceeds [`CALLS_MAX`].
pub(crate) fn too_many() -> String {
    format!("a list may have at most {CALLS_MAX} calls")
}

impl DeclaredCall {
    fn parse(text: &str) -> Result<Self, String> {
        let invalid = |reason: &str| format!("invalid call {}: {reason}", quote(text.trim()));
        let mut words = text.split_whitespace();
        let address = words.next().unwrap_or_default();
        if matches!(address, "required" | "optional" | "none") {
            return Err(invalid("expected an address before this word, without a comma"));
        }
        if address.parse::<u16>().is_ok() {
            return Err(invalid("expected a host before the port"));
        }
        let need = match words.next() {
            None | Some("required") => Need::Required,
            Some("optional") => Need::Optional,
            Some("none") => Need::NoCall,
            Some(word) => {
                return Err(match nearest(word, ["required", "optional", "none"].into_iter()) {
                    Some(meant) => invalid(&format!("did you mean {}?", quote(meant))),
                    None => {
                        invalid("expected a comma, required, optional or none after the address")
                    }
                });
            }
        };
        if words.next().is_some() {
            return Err(invalid("expected a comma between calls"));
        }
        if !address.contains("$(") || address.len() > ADDRESS_MAX {
            return Self::to(address, need).map_err(invalid);
        }
        // "1" is valid in every part of an address.
        Self::to(&template::fill_variables(address, &|_| Some("1")), need).map_err(invalid)?;
        Ok(Self {
            host: address.into(),
            port: None,
            path: Str::default(),
            need,
            on_paths: Vec::new(),
            only: Restriction::default(),
        })
    }

    /// Returns a call to `HOST[:PORT][/PATH]` or to a URL, whose credentials are dropped.
    fn to(address: &str, need: Need) -> Result<Self, &'static str> {
        if address.len() > ADDRESS_MAX {
            return Err("an address may have at most 1024 bytes");
        }
        let (scheme, rest) = address.split_once("://").unwrap_or(("", address));
        let rest = rest.split('?').next().unwrap_or_default();
        let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let mut parts = authority.rsplit('@').next().unwrap_or_default().splitn(2, ':');
        let host = parts.next().unwrap_or_default();
        let is_label = |label: &str| {
            !label.is_empty()
                && label.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it))
        };
        if !host.strip_suffix('.').unwrap_or(host).split('.').all(is_label) {
            return Err("expected an address such as api:8000");
        }
        let port = match (parts.next().map(str::parse), scheme) {
            (Some(Ok(0) | Err(_)), _) => return Err("the port must be between 1 and 65535"),
            (Some(Ok(port)), _) => Some(port),
            (None, "http") => Some(80),
            (None, "https") => Some(443),
            (None, _) => None,
        };
        let host = host.to_ascii_lowercase().into();
        Ok(Self {
            host,
            port,
            path: path.into(),
            need,
            on_paths: Vec::new(),
            only: Restriction::default(),
        })
    }

    /// Fills in the variables of its address. Returns `None` if the result is no address.
    pub(crate) fn with_variables(&self, env: &[(Str, Str)]) -> Option<Self> {
        if !self.host.contains("$(") {
            return Some(self.clone());
        }
        let filled = template::fill_variables(&self.host, &|name| template::lookup(env, name));
        let address = filled.trim();
        // In `$(HOST):3306`, the variable may bring a port of its own.
        let with_own_port = || {
            let (before, _) = address.rsplit_once(':')?;
            Self::to(before, self.need).ok().filter(|call| call.port.is_some())
        };
        let call = Self::to(address, self.need).ok().or_else(with_own_port)?;
        Some(Self { on_paths: self.on_paths.clone(), only: self.only.clone(), ..call })
    }
}

/// Writes the call as an item of the annotation.
impl fmt::Display for DeclaredCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.host)?;
        if let Some(port) = self.port {
            write!(f, ":{port}")?;
        }
        f.write_str(&self.path)?;
        f.write_str(match self.need {
            Need::Required => "",
            Need::Optional => " optional",
            Need::NoCall => " none",
        })
    }
}
