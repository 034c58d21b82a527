//! Wildcard DNS services, such as nip.io, whose names contain their own address.

use std::net::Ipv4Addr;

const DOMAINS: [&str; 2] = [".nip.io", ".sslip.io"];

/// Returns the part of a lowercase name before a wildcard service's domain.
pub(crate) fn subdomain(name: &str) -> Option<&str> {
    DOMAINS.iter().find_map(|domain| name.trim_end_matches('.').strip_suffix(domain))
}

/// Returns the address in a name of a wildcard service: with dots, with dashes or in hexadecimal.
#[doc(hidden)]
pub fn wildcard_address(name: &str) -> Option<Ipv4Addr> {
    let name = name.to_ascii_lowercase();
    let labels = subdomain(&name)?;
    let words: Vec<&str> = labels.split(['.', '-']).collect();
    let decimal = |separator| {
        let mut groups = words.windows(4).rev().filter(|it| labels.contains(&it.join(separator)));
        groups.find_map(|it| it.join(".").parse().ok())
    };
    decimal(".").or_else(|| decimal("-")).or_else(|| {
        let last = words.last().filter(|it| it.len() == 8)?;
        u32::from_str_radix(last, 16).ok().map(Ipv4Addr::from)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_resolves_only_to_a_whole_address_in_it() {
        for name in
            ["10.0.0.1.nip.io", "a-2.10.0.0.1.SSLIP.io.", "a-10-0-0-1.nip.io", "0a000001.nip.io"]
        {
            assert_eq!(wildcard_address(name), Some(Ipv4Addr::new(10, 0, 0, 1)), "{name}");
        }
        for name in ["web.nip.io", "10.0.0.256.nip.io", "10.0-0.1.nip.io", "10.0.0.1.snip.io"] {
            assert_eq!(wildcard_address(name), None, "{name}");
        }
    }
}
