//! A balancer: an address on the internet whose traffic goes to the machines of a cluster.

use std::fmt;
use std::net::Ipv4Addr;

use super::bill::Money;
use orrery_api::Str;
use orrery_sim::Time;

/// A port that a balancer listens on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Port {
    /// `TCP` or `UDP`.
    pub protocol: Str,
    /// The port on the balancer.
    pub port: i32,
    /// The port on the machines.
    pub node_port: i32,
}

/// What is asked for when a balancer is made or changed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wanted {
    /// Namespace and name of the Service that it is for.
    pub service: Str,
    /// Its ports.
    pub ports: Vec<Port>,
    /// The names of the machines behind it.
    pub nodes: Vec<Str>,
    /// The port at which it asks each machine whether pods of the Service run there, if it does.
    pub health_port: Option<u16>,
}

/// A balancer of the cloud.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Balancer {
    /// Its address.
    pub ip: Ipv4Addr,
    /// What was asked for.
    pub wanted: Wanted,
    /// Since when it is there.
    pub(super) since: Time,
}

impl Balancer {
    /// What one costs an hour.
    pub const PRICE: Money = Money::cents(2);
}

/// The addresses that balancers get: the first of them, and how many there are. They are for
/// documentation (RFC 5737).
const ADDRESSES: (Ipv4Addr, u32) = (Ipv4Addr::new(203, 0, 113, 10), 100);

/// The first address that nobody has.
///
/// # Errors
///
/// What the cloud says when all are taken.
pub fn free_address(is_taken: impl Fn(Ipv4Addr) -> bool) -> Result<Ipv4Addr, Str> {
    let (first, count) = ADDRESSES;
    let mut all = (0..count).map(|n| Ipv4Addr::from(u32::from(first) + n));
    let refusal = || format!("quota exceeded: {count} of {count} load balancers are in use").into();
    all.find(|ip| !is_taken(*ip)).ok_or_else(refusal)
}

impl fmt::Display for Port {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} -> {}", self.protocol, self.port, self.node_port)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_end() {
        assert_eq!(free_address(|_| false).unwrap(), Ipv4Addr::new(203, 0, 113, 10));
        assert_eq!(free_address(|ip| ip.octets()[3] < 12).unwrap().octets()[3], 12);
        assert!(free_address(|_| true).unwrap_err().starts_with("quota exceeded: 100 of 100"));
    }
}
