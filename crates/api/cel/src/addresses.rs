//! CEL functions for IP addresses, CIDR ranges and URLs.
//!
//! Models apiserver/pkg/cel/library {ip,cidr,urls}.

use std::net::IpAddr;

use super::eval::no_overload;
use super::value::Val;
use orrery_api::{HttpRequest, Str, Value, quote};
use orrery_cidr::Prefix;

type EvalResult = Result<Val, String>;

/// The names of the functions and methods.
const NAMES: &str = "cidr containsCIDR containsIP family getEscapedPath getHost getHostname \
    getPort getQuery getScheme ip isCIDR isCanonical isGlobalUnicast isIP isLinkLocalMulticast \
    isLinkLocalUnicast isLoopback isURL isUnspecified masked prefixLength url";

/// Returns whether this library declares a function.
pub(crate) fn is_declared(name: &str) -> bool {
    NAMES.split(' ').any(|known| known == name)
}

/// Parses an address. An IPv4 address in IPv6 notation is not allowed.
fn parse_ip(text: &str) -> Option<IpAddr> {
    text.parse().ok().filter(|ip: &IpAddr| ip.to_canonical() == *ip)
}

/// Parses a CIDR. Its length may not have a leading zero.
fn parse_cidr(text: &str) -> Option<(IpAddr, u32)> {
    let Prefix { address, length } = Prefix::parse_with(text, parse_ip)?;
    text.ends_with(&format!("/{length}")).then_some((address, length.into()))
}

fn ip_of(value: &Val) -> Result<IpAddr, String> {
    match value {
        Val::Ip(ip) => Ok(*ip),
        Val::Text(text) => parse_ip(text).ok_or_else(|| {
            format!("IP Address {} parse error during conversion from string", quote(text))
        }),
        _ => Err(no_overload()),
    }
}

fn cidr_of(value: &Val) -> Result<(IpAddr, u32), String> {
    match value {
        Val::Cidr(ip, prefix) => Ok((*ip, *prefix)),
        Val::Text(text) => parse_cidr(text)
            .ok_or_else(|| "network address parse error during conversion from string".to_owned()),
        _ => Err(no_overload()),
    }
}

/// Clears the bits of an address after the prefix.
fn masked(ip: IpAddr, prefix: u32) -> IpAddr {
    Prefix { address: ip, length: prefix as u8 }.masked()
}

/// Splits an absolute URL or path into its scheme, host with port, and path.
fn split_url(text: &str) -> Option<(&str, &str, &str)> {
    let text = text.split(['?', '#']).next()?;
    let is_escape = |rest: &str| rest.get(..2).is_some_and(|it| u8::from_str_radix(it, 16).is_ok());
    text.split('%').skip(1).all(is_escape).then_some(())?;
    if text.starts_with('/') {
        return Some(("", "", text));
    }
    let (scheme, rest) = text.split_once(':')?;
    let is_scheme = scheme.starts_with(|c: char| c.is_ascii_alphabetic())
        && scheme.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c));
    let Some(rest) = rest.strip_prefix("//") else { return is_scheme.then_some((scheme, "", "")) };
    let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    let host = authority.rsplit('@').next()?;
    let is_valid = !host.contains(' ') && split_port(host).1.bytes().all(|b| b.is_ascii_digit());
    (is_scheme && is_valid).then_some((scheme, host, path))
}

fn split_port(host: &str) -> (&str, &str) {
    let (name, port) = host.rsplit_once(':').filter(|_| !host.ends_with(']')).unwrap_or((host, ""));
    (name.trim_matches(['[', ']']), port)
}

/// Calls a function with a string argument.
pub(crate) fn function(name: &str, text: &Str) -> EvalResult {
    let value = Val::Text(text.clone());
    Ok(match name {
        "isIP" => Val::Bool(parse_ip(text).is_some()),
        "isCIDR" => Val::Bool(parse_cidr(text).is_some()),
        "isURL" => Val::Bool(split_url(text).is_some()),
        "isCanonical" => Val::Bool(ip_of(&value)?.to_string() == **text),
        "ip" => Val::Ip(ip_of(&value)?),
        "cidr" => cidr_of(&value).map(|(ip, prefix)| Val::Cidr(ip, prefix))?,
        "url" if split_url(text).is_some() => Val::Url(text.clone()),
        "url" => return Err("URL parse error during conversion from string".to_owned()),
        _ => return Err(no_overload()),
    })
}

/// Calls a method of an address.
pub(crate) fn ip_method(name: &str, ip: IpAddr) -> EvalResult {
    let (is_link_local, is_local_multicast) = match ip {
        IpAddr::V4(ip) => (ip.is_link_local(), ip.octets()[..3] == [224, 0, 0]),
        IpAddr::V6(ip) => (ip.is_unicast_link_local(), ip.segments()[0] & 0xff0f == 0xff02),
    };
    let is_broadcast = ip == IpAddr::from([255; 4]);
    Ok(Val::Bool(match name {
        "family" => return Ok(Val::Int(if ip.is_ipv4() { 4 } else { 6 })),
        "isUnspecified" => ip.is_unspecified(),
        "isLoopback" => ip.is_loopback(),
        "isLinkLocalUnicast" => is_link_local,
        "isLinkLocalMulticast" => is_local_multicast,
        "isGlobalUnicast" => {
            !(ip.is_unspecified()
                || ip.is_loopback()
                || ip.is_multicast()
                || is_link_local
                || is_broadcast)
        }
        _ => return Err(no_overload()),
    }))
}

/// Calls a method of a range.
pub(crate) fn cidr_method(
    name: &str,
    (ip, prefix): (IpAddr, u32),
    arguments: &[Val],
) -> EvalResult {
    let contains = |other: IpAddr| masked(other, prefix) == masked(ip, prefix);
    Ok(match (name, arguments) {
        ("ip", []) => Val::Ip(ip),
        ("masked", []) => Val::Cidr(masked(ip, prefix), prefix),
        ("prefixLength", []) => Val::Int(prefix.into()),
        ("containsIP", [other]) => Val::Bool(contains(ip_of(other)?)),
        ("containsCIDR", [other]) => {
            let (other, length) = cidr_of(other)?;
            Val::Bool(length >= prefix && contains(other))
        }
        _ => return Err(no_overload()),
    })
}

/// Calls a method of a URL.
pub(crate) fn url_method(name: &str, url: &str) -> EvalResult {
    let (scheme, host, path) = split_url(url).unwrap_or_default();
    let escape = |byte: u8| match byte.is_ascii_graphic() && !b"\"<>\\^`{|}".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    Ok(Val::text(match name {
        "getScheme" => scheme.to_ascii_lowercase(),
        "getHost" => host.to_owned(),
        "getHostname" => split_port(host).0.to_owned(),
        "getPort" => split_port(host).1.to_owned(),
        "getEscapedPath" => path.bytes().map(escape).collect(),
        "getQuery" => {
            let mut query = Value::from(orrery_api::Fields::new());
            for (name, value) in HttpRequest::get(url.split('#').next().unwrap_or(url)).parameters()
            {
                let values = query.entry(&name);
                *values = values.items().iter().cloned().chain([value.into()]).collect();
            }
            return Ok(Val::of(&query));
        }
        _ => return Err(no_overload()),
    }))
}
