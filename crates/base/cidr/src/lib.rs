//! IP address ranges in CIDR notation: a [`Prefix`] as it was written, and an IPv4 [`Cidr`].
//!
//! Models net.ParseCIDR and netip.Prefix.

mod ipv4;

use std::net::IpAddr;

pub use ipv4::Cidr;

/// An IPv4 or IPv6 address with a prefix length. The address may have bits set after the prefix.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Prefix {
    pub address: IpAddr,
    pub length: u8,
}

impl Prefix {
    /// Parses `ADDRESS/LENGTH`.
    pub fn parse(text: &str) -> Option<Self> {
        Self::parse_with(text, |address| address.parse().ok())
    }

    /// Parses `ADDRESS/LENGTH` for a program with rules of its own for the address.
    pub fn parse_with(text: &str, parse_address: fn(&str) -> Option<IpAddr>) -> Option<Self> {
        let (address, length) = text.split_once('/')?;
        let address = parse_address(address)?;
        let is_signed = length.starts_with('+');
        let length = length.parse().ok().filter(|it| !is_signed && *it <= width(address))?;
        Some(Self { address, length })
    }

    /// Returns the first address of the range.
    pub fn masked(self) -> IpAddr {
        let host_bits = width(self.address).saturating_sub(self.length);
        let mask = u128::MAX.checked_shl(host_bits.into()).unwrap_or(0);
        match self.address {
            IpAddr::V4(ip) => IpAddr::V4((ip.to_bits() & mask as u32).into()),
            IpAddr::V6(ip) => IpAddr::V6((ip.to_bits() & mask).into()),
        }
    }

    /// Returns whether the range has `address`. It has none of the other family.
    pub fn contains(self, address: IpAddr) -> bool {
        Self { address, ..self }.masked() == self.masked()
    }

    /// Returns the range if it is one of IPv4.
    pub fn to_ipv4(self) -> Option<Cidr> {
        let IpAddr::V4(address) = self.address else { return None };
        Some(Cidr::new(address, self.length))
    }
}

/// Returns the number of bits in an address.
const fn width(address: IpAddr) -> u8 {
    if address.is_ipv4() { 32 } else { 128 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_length_is_digits_and_fits_the_family() {
        for valid in ["10.0.0.0/8", "10.0.0.1/32", "10.0.0.0/08", "::/0", "fd00::/128"] {
            assert!(Prefix::parse(valid).is_some(), "{valid}");
        }
        for invalid in ["10.0.0.0", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/+8", "::/129", " ::/0"] {
            assert_eq!(Prefix::parse(invalid), None, "{invalid}");
        }
    }

    #[test]
    fn a_range_has_the_addresses_of_its_family_and_prefix() {
        for (range, address, expected) in [
            ("10.96.0.9/12", "10.111.255.255", true),
            ("10.96.0.0/12", "10.112.0.0", false),
            ("0.0.0.0/0", "203.0.113.9", true),
            ("0.0.0.0/0", "::", false),
            ("fd00::/64", "fd00::1", true),
            ("fd00::/64", "fd00:0:0:1::", false),
            ("::/0", "10.0.0.1", false),
        ] {
            let contains = Prefix::parse(range).unwrap().contains(address.parse().unwrap());
            assert_eq!(contains, expected, "{range} {address}");
        }
    }
}
