//! Routing decisions of ingress controllers and gateways, each with a one-sentence explanation.

use std::fmt;

use orrery_api::{Key, Str};

/// A program's decision on an HTTP request. Rules are named after their object:
/// `Ingress default/shop`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RoutingVerdict {
    /// A rule routes to a Service: the rule, the Service, and the chosen endpoint with the path.
    Routed(Str, Key, Str),
    /// A rule redirects the client to this location.
    Redirected(Str, Str),
    /// No object of this kind has a rule for the host, which may be empty.
    NoHost(&'static str, Str),
    /// Objects of this kind have rules for the host, but none for the path.
    NoPath(&'static str, Str, Str),
    /// A rule routes to a Service that does not exist.
    NoService(Str, Key),
    /// A rule routes to a Service that has no ready endpoints.
    NoEndpoints(Str, Key),
    /// A rule is invalid for this reason.
    InvalidRule(Str, Str),
    /// A rule's option with this name denies the request.
    Denied(Str, &'static str),
    /// A rule's response depends on these options, which are not simulated.
    NotSimulated(Str, Str),
    /// The program responds from its own data.
    ServedLocally,
    /// The program's caches have not synced yet.
    Starting,
}

impl fmt::Display for RoutingVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Routed(rule, service, to) => {
                write!(f, "{rule} routes to Service {service}, endpoint {to}")
            }
            Self::Redirected(rule, to) => write!(f, "{rule} redirects to {to}"),
            Self::NoHost(kind, host) if host.is_empty() => {
                write!(f, "no {kind} has a rule for requests without a host")
            }
            Self::NoHost(kind, host) => write!(f, "no {kind} has a rule for host {host}"),
            Self::NoPath(kind, host, path) => {
                write!(f, "no {kind} rule for host {host} matches {path}")
            }
            Self::NoService(rule, service) => {
                write!(f, "{rule} routes to Service {service}, which does not exist")
            }
            Self::NoEndpoints(rule, service) => {
                write!(f, "{rule} routes to Service {service}, which has no ready endpoints")
            }
            Self::InvalidRule(rule, reason) => write!(f, "{rule} is invalid: {reason}"),
            Self::Denied(rule, option) => {
                write!(f, "{rule} denies the request because of {option}")
            }
            Self::NotSimulated(rule, options) => {
                write!(f, "{rule} uses what is not simulated: {options}")
            }
            Self::ServedLocally => f.write_str("it responds directly"),
            Self::Starting => f.write_str("it has just started and its cache has not synced yet"),
        }
    }
}
