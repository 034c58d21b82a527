//! One step of a call on its way.

use std::fmt;
use std::net::Ipv4Addr;

use super::Trouble;
use orrery_api::Str;
use orrery_sim::Fingerprint;

/// One step of a call on its way, as the record has it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Hop {
    /// A name was looked up.
    Found(Str, Ipv4Addr),
    /// A rule of the node sent the packet on; the rule as it is printed.
    Rule(Str),
    /// It goes to a pod, at this port.
    Reached(Str, u16),
    /// A pod answered, with this code.
    Answered(Str, u16),
    /// It went no further, for this reason.
    Failed(Trouble),
}

impl Hop {
    /// Adds it to the record hash.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        let (kind, text, number): (u64, _, u32) = match self {
            Self::Found(name, ip) => (0, name, ip.to_bits()),
            Self::Rule(rule) => (1, rule, 0),
            Self::Reached(pod, port) => (2, pod, (*port).into()),
            Self::Answered(pod, code) => (3, pod, (*code).into()),
            Self::Failed(why) => return hash.str(&why.to_string()),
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
            Self::Answered(pod, code) => write!(f, "{pod} answers {code}"),
            Self::Failed(why) => why.fmt(f),
        }
    }
}
