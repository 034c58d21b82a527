//! IP flows, transport protocols and CIDR ranges.
//!
//! Models the packet headers that firewalls and routers read. The simulated pod network is IPv4.

use std::fmt;
use std::net::Ipv4Addr;

/// A transport protocol.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Protocol {
    #[default]
    Tcp,
    Udp,
    Sctp,
}

impl Protocol {
    /// Parses a Kubernetes API protocol name. Empty and unknown names yield TCP.
    pub fn parse(name: &str) -> Self {
        match name {
            "UDP" => Self::Udp,
            "SCTP" => Self::Sctp,
            _ => Self::Tcp,
        }
    }

    /// Returns the name used in the Kubernetes API.
    pub fn name(self) -> &'static str {
        match self {
            Self::Tcp => "TCP",
            Self::Udp => "UDP",
            Self::Sctp => "SCTP",
        }
    }

    /// Returns the IP protocol number.
    pub fn number(self) -> u8 {
        match self {
            Self::Tcp => 6,
            Self::Udp => 17,
            Self::Sctp => 132,
        }
    }
}

/// Formats the lowercase name used in firewall rules.
impl fmt::Display for Protocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Tcp => "tcp",
            Self::Udp => "udp",
            Self::Sctp => "sctp",
        })
    }
}

/// The header fields of a connection's first packet that firewalls match on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Flow {
    /// The source address.
    pub from: Ipv4Addr,
    /// The destination address.
    pub to: Ipv4Addr,
    pub protocol: Protocol,
    /// The destination port.
    pub port: u16,
}
