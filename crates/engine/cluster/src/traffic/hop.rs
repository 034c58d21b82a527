//! The recorded hops of a network call.

use std::fmt;
use std::net::Ipv4Addr;

use super::CallError;
use orrery_api::Str;
use orrery_sim::Fingerprint;

/// One recorded hop of a network call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Hop {
    /// A name resolved to this address.
    Found(Str, Ipv4Addr),
    /// A kube-proxy rule matched; holds the rule as printed.
    Rule(Str),
    /// The packet reached this pod and port.
    Reached(Str, u16),
    /// A pod responded with this status code.
    Answered(Str, u16),
    /// The call failed.
    Failed(CallError),
}

impl Hop {
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        let (kind, text, number): (u64, _, u32) = match self {
            Self::Found(name, ip) => (0, name, ip.to_bits()),
            Self::Rule(rule) => (1, rule, 0),
            Self::Reached(pod, port) => (2, pod, (*port).into()),
            Self::Answered(pod, code) => (3, pod, (*code).into()),
            Self::Failed(error) => return hash.str(&error.to_string()),
        };
        hash.u64(kind << 32 | u64::from(number));
        hash.str(text);
    }
}

impl fmt::Display for Hop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Found(name, ip) => write!(f, "{name} is {ip}"),
            Self::Rule(rule) => write!(f, "rule {rule}"),
            Self::Reached(pod, port) => write!(f, "to port {port} of {pod}"),
            Self::Answered(pod, code) => write!(f, "{pod} responds with {code}"),
            Self::Failed(error) => error.fmt(f),
        }
    }
}
