//! Load balancers: public addresses that forward traffic to a cluster's nodes.

use std::fmt;
use std::net::Ipv4Addr;

use super::bill::Money;
use orrery_api::Str;
use orrery_sim::Time;

/// A listener of a load balancer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Port {
    /// `TCP` or `UDP`.
    pub protocol: Str,
    /// The port on the load balancer.
    pub port: i32,
    /// The port on the nodes.
    pub node_port: i32,
}

/// The desired configuration of a load balancer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BalancerSpec {
    /// The Service, as `namespace/name`.
    pub service: Str,
    pub ports: Vec<Port>,
    /// The names of the backend nodes.
    pub nodes: Vec<Str>,
    /// The Service's `healthCheckNodePort`, probed to find the nodes that run its pods.
    pub health_port: Option<u16>,
}

/// A provisioned load balancer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Balancer {
    pub ip: Ipv4Addr,
    pub spec: BalancerSpec,
    /// The creation time.
    pub(super) since: Time,
}

impl Balancer {
    /// The price per hour.
    pub const PRICE: Money = Money::cents(2);
}

/// The first address and the size of the load balancer pool. The range is reserved for
/// documentation (RFC 5737).
const ADDRESSES: (Ipv4Addr, u32) = (Ipv4Addr::new(203, 0, 113, 10), 100);

/// Returns the first free address.
///
/// # Errors
///
/// Returns the cloud's quota error if all addresses are taken.
pub(crate) fn free_address(is_taken: impl Fn(Ipv4Addr) -> bool) -> Result<Ipv4Addr, Str> {
    let (first, count) = ADDRESSES;
    let mut all = (0..count).map(|n| Ipv4Addr::from(u32::from(first) + n));
    let quota_error =
        || format!("quota exceeded: {count} of {count} load balancers are in use").into();
    all.find(|ip| !is_taken(*ip)).ok_or_else(quota_error)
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
    fn address_pool_is_finite() {
        assert_eq!(free_address(|_| false).unwrap(), Ipv4Addr::new(203, 0, 113, 10));
        assert_eq!(free_address(|ip| ip.octets()[3] < 12).unwrap().octets()[3], 12);
        assert!(free_address(|_| true).unwrap_err().starts_with("quota exceeded: 100 of 100"));
    }
}
