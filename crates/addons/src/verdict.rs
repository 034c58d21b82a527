//! What a program decides about a request that has come to it, in the one sentence that tells why.

use std::fmt;

use orrery_api::{Key, Str};

/// What a program decides about a request. Rules are named by their object: `Ingress
/// default/shop`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// A rule leads to a Service, of which this address is asked.
    Leads(Str, Key, Str),
    /// A rule sends whoever asks on to another place.
    SendsOn(Str, Str),
    /// No object of this kind has a rule for the host, which may be none.
    NoHost(&'static str, Str),
    /// The objects of this kind have rules for the host, but none for the path.
    NoPath(&'static str, Str, Str),
    /// A rule leads to a Service that there is not.
    NoService(Str, Key),
    /// A rule leads to a Service behind which nobody is ready.
    NobodyReady(Str, Key),
    /// A rule cannot be followed, for this reason.
    Faulty(Str, Str),
    /// It says what it knows.
    Told,
    /// The program has just started and does not know the cluster yet.
    Starting,
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Leads(rule, service, to) => {
                write!(f, "{rule} leads to Service {service}, of which {to} is asked")
            }
            Self::SendsOn(rule, to) => write!(f, "{rule} sends on to {to}"),
            Self::NoHost(kind, host) if host.is_empty() => {
                write!(f, "no {kind} has a rule for requests that name no host")
            }
            Self::NoHost(kind, host) => write!(f, "no {kind} has a rule for host {host}"),
            Self::NoPath(kind, host, path) => {
                write!(f, "no rule that an {kind} has for host {host} fits {path}")
            }
            Self::NoService(rule, service) => {
                write!(f, "{rule} leads to Service {service}, which there is not")
            }
            Self::NobodyReady(rule, service) => {
                write!(f, "{rule} leads to Service {service}, behind which nobody is ready")
            }
            Self::Faulty(rule, why) => write!(f, "{rule} cannot be followed: {why}"),
            Self::Told => f.write_str("it says what it knows"),
            Self::Starting => f.write_str("it has just started and does not know the cluster yet"),
        }
    }
}
