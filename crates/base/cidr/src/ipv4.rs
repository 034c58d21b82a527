//! IPv4 ranges, which are all that the simulated network routes.

use std::fmt;
use std::net::Ipv4Addr;

use crate::Prefix;

/// An IPv4 CIDR range, such as `10.244.0.0/16`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Cidr {
    first: u32,
    prefix_len: u8,
}

impl Cidr {
    /// The range `0.0.0.0/0`.
    pub const ALL: Self = Self { first: 0, prefix_len: 0 };

    /// Creates the range that contains `address` and has prefix length `bits`, capped at 32.
    pub const fn new(address: Ipv4Addr, prefix_len: u8) -> Self {
        let prefix_len = if prefix_len > 32 { 32 } else { prefix_len };
        Self { first: address.to_bits() & mask(prefix_len), prefix_len }
    }

    /// Parses CIDR notation. Returns `None` unless `text` is a valid IPv4 range.
    pub fn parse(text: &str) -> Option<Self> {
        Prefix::parse(text.trim())?.to_ipv4()
    }

    pub fn contains(self, address: Ipv4Addr) -> bool {
        address.to_bits() & mask(self.prefix_len) == self.first
    }

    pub fn overlaps(self, other: Self) -> bool {
        self.contains(other.address()) || other.contains(self.address())
    }

    /// Returns whether the range is a single address (`/32`).
    pub fn is_single_address(self) -> bool {
        self.prefix_len == 32
    }

    /// Returns the first and last address as integers.
    pub fn bounds(self) -> (u32, u32) {
        (self.first, self.first | !mask(self.prefix_len))
    }

    pub fn prefix_len(self) -> u8 {
        self.prefix_len
    }

    /// Returns the network address.
    pub fn address(self) -> Ipv4Addr {
        Ipv4Addr::from_bits(self.first)
    }
}

/// Converts an address to a `/32` range.
impl From<Ipv4Addr> for Cidr {
    fn from(address: Ipv4Addr) -> Self {
        Self::new(address, 32)
    }
}

impl fmt::Display for Cidr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.address(), self.prefix_len)
    }
}

const fn mask(bits: u8) -> u32 {
    if bits == 0 { 0 } else { u32::MAX << (32 - bits) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cidr_contains_addresses_with_its_prefix() {
        let check = |range: &str, address: &str, expected: bool| {
            let range = Cidr::parse(range).expect(range);
            assert_eq!(range.contains(address.parse().unwrap()), expected, "{range} {address}");
        };
        check("10.244.0.0/16", "10.244.3.7", true);
        check("10.244.0.0/16", "10.245.0.0", false);
        check("10.244.9.9/16", "10.244.0.0", true);
        check("0.0.0.0/0", "203.0.113.9", true);
        check("192.0.2.7/32", "192.0.2.7", true);
        check("192.0.2.7/32", "192.0.2.6", false);
        for invalid in ["10.0.0.0", "10.0.0.0/33", "10.0.0/8", "fd00::/8", "", "/8"] {
            assert_eq!(Cidr::parse(invalid), None, "{invalid}");
        }
        assert_eq!(Cidr::parse("10.1.2.3/24").unwrap().to_string(), "10.1.2.0/24");
    }
}
