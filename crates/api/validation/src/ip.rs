//! Parsing and validation of IP addresses and CIDRs. Models k8s.io/utils/net ParseIPSloppy and
//! apimachinery/pkg/util/validation/ip.go.

use std::borrow::Cow;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use super::{Errors, Field};
use orrery_cidr::Prefix;

/// Parses an IP address, allowing leading zeros in IPv4 octets.
pub(crate) fn parse(text: &str) -> Option<IpAddr> {
    if text.contains(':') {
        return text.parse::<Ipv6Addr>().ok().map(IpAddr::V6);
    }
    let mut octets = [0; 4];
    let mut parts = text.split('.');
    for octet in &mut octets {
        let part = parts.next()?;
        if part.is_empty() || part.len() > 8 || !part.bytes().all(|b| b.is_ascii_digit()) {
            return None;
        }
        *octet = part.parse().ok()?;
    }
    parts.next().is_none().then_some(IpAddr::V4(Ipv4Addr::from(octets)))
}

pub(crate) fn is_v6(text: &str) -> bool {
    matches!(parse(text), Some(IpAddr::V6(_)))
}

/// Returns whether `texts` includes both IP families; any string that is not IPv6 counts as IPv4.
/// Models IsDualStackIPStrings.
pub(crate) fn is_dual_stack<'a>(texts: impl Iterator<Item = &'a str>) -> bool {
    let mut v4 = false;
    let mut v6 = false;
    for text in texts {
        if is_v6(text) { v6 = true } else { v4 = true }
    }
    v4 && v6
}

/// Requires a valid IP address. Models IsValidIPForLegacyField.
pub(crate) fn check(field: &Field, errors: &mut Errors) {
    if let Some(detail) = ip_error(field.text()) {
        errors.invalid(field, field.text(), detail);
    }
}

/// Returns an error message unless `text` is a valid IP address in canonical form. Models
/// IsValidIP.
pub(crate) fn canonical_ip_error(text: &str) -> Option<Cow<'static, str>> {
    ip_error(text).map(Cow::Borrowed).or_else(|| non_canonical_error(text, parse(text)?))
}

/// Returns an error message if `text` is not an IP address or is ambiguous between parsers. Models
/// parseIP.
fn ip_error(text: &str) -> Option<&'static str> {
    match parse(text) {
        None => Some("must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"),
        Some(_) if has_leading_zeros(text) => Some("must not have leading 0s"),
        Some(address) if is_ipv4_mapped(address) => Some("must not be an IPv4-mapped IPv6 address"),
        Some(_) => None,
    }
}

/// Requires a valid CIDR. Models IsValidCIDRForLegacyField.
pub(crate) fn check_cidr(field: &Field, text: &str, errors: &mut Errors) {
    if let Some(detail) = cidr_error(text) {
        errors.invalid(field, text, detail);
    }
}

/// Requires a valid CIDR in canonical form. Models IsValidCIDR.
pub(crate) fn check_canonical_cidr(field: &Field, errors: &mut Errors) {
    let text = field.text();
    let canonical = || parse_cidr(text).map(|it| format!("{}/{}", it.address, it.length));
    let error = cidr_error(text).map(Cow::Borrowed);
    if let Some(detail) = error.or_else(|| non_canonical_error(text, canonical()?)) {
        errors.invalid(field, text, detail);
    }
}

/// Returns an error message if `text` is not a CIDR or is ambiguous between parsers. Models
/// parseCIDR.
fn cidr_error(text: &str) -> Option<&'static str> {
    let Some(prefix) = parse_cidr(text) else {
        return Some("must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
    };
    let (address, length) = text.split_once('/')?;
    if has_leading_zeros(address) || length.len() > 1 && length.starts_with('0') {
        Some("must not have leading 0s in IP or prefix length")
    } else if is_ipv4_mapped(prefix.address) {
        Some("must not have an IPv4-mapped IPv6 address")
    } else if prefix.masked() != prefix.address {
        Some("must not have bits set beyond the prefix length")
    } else {
        None
    }
}

fn non_canonical_error(text: &str, canonical: impl ToString) -> Option<Cow<'static, str>> {
    let canonical = canonical.to_string();
    (canonical != text)
        .then(|| format!("must be in canonical form ({})", orrery_api::quote(&canonical)).into())
}

/// Returns whether an IPv4 octet has a leading zero, which some parsers read as octal.
fn has_leading_zeros(address: &str) -> bool {
    let has_leading_zero = |part: &str| part.len() > 1 && part.starts_with('0');
    !address.contains(':') && address.split('.').any(has_leading_zero)
}

fn is_ipv4_mapped(address: IpAddr) -> bool {
    matches!(address, IpAddr::V6(v6) if v6.to_ipv4_mapped().is_some())
}

/// Rejects unspecified, loopback, link-local and link-local multicast addresses. Models
/// pkg/apis/core/validation ValidateNonSpecialIP.
pub(crate) fn check_not_special(field: &Field, errors: &mut Errors) {
    let text = field.text();
    let Some(address) = parse(text) else {
        return errors.invalid(field, text, "must be a valid IP address");
    };
    if address.is_unspecified() {
        errors.invalid(field, text, format!("may not be unspecified ({text})"));
    }
    if address.is_loopback() {
        let detail = "may not be in the loopback range (127.0.0.0/8, ::1/128)";
        errors.invalid(field, text, detail);
    }
    let (link_local, link_local_multicast) = match address {
        IpAddr::V4(v4) => (v4.is_link_local(), v4.octets()[..3] == [224, 0, 0]),
        IpAddr::V6(v6) => (v6.is_unicast_link_local(), v6.segments()[0] & 0xff0f == 0xff02),
    };
    if link_local {
        let detail = "may not be in the link-local range (169.254.0.0/16, fe80::/10)";
        errors.invalid(field, text, detail);
    }
    if link_local_multicast {
        let detail = "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)";
        errors.invalid(field, text, detail);
    }
}

/// Returns whether `inner` is a strict subset of `outer`, or `None` if either is not a CIDR.
pub(crate) fn is_strictly_within(inner: &str, outer: &str) -> Option<bool> {
    let inner = parse_cidr(inner)?;
    let outer = parse_cidr(outer)?;
    Some(outer.contains(inner.address) && inner.length > outer.length)
}

/// Parses a CIDR, whose octets may have leading zeros.
pub(crate) fn parse_cidr(text: &str) -> Option<Prefix> {
    Prefix::parse_with(text, parse)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_ips_and_cidrs() {
        for good in ["10.0.0.1", "010.000.0.1", "::1", "2001:db8::ffff"] {
            assert!(parse(good).is_some(), "{good}");
        }
        for bad in ["", "10.0.0", "10.0.0.256", "10.0.0.1.2", "a.b.c.d", "1.2.3.", "+1.2.3.4"] {
            assert!(parse(bad).is_none(), "{bad}");
        }
        let is_cidr = |text| parse_cidr(text).is_some();
        assert!(is_cidr("10.0.0.0/8") && is_cidr("::/0"));
        assert!(!is_cidr("10.0.0.0/33") && !is_cidr("10.0.0.0") && !is_cidr("10.0.0.0/+1"));
        assert_eq!(is_strictly_within("10.1.0.0/16", "10.0.0.0/8"), Some(true));
        assert_eq!(is_strictly_within("10.0.0.0/8", "10.0.0.0/8"), Some(false));
        assert_eq!(is_strictly_within("11.0.0.0/16", "10.0.0.0/8"), Some(false));
        assert_eq!(is_strictly_within("1.0.0.0/8", "0.0.0.0/0"), Some(true));
        assert_eq!(is_strictly_within("::1/128", "::/0"), Some(true));
        assert_eq!(is_strictly_within("x", "::/0"), None);
        assert!(is_dual_stack(["10.0.0.1", "::1"].into_iter()));
        assert!(!is_dual_stack(["10.0.0.1", "10.0.0.2"].into_iter()));
    }

    #[test]
    fn rejects_ambiguous_ips_and_cidrs() {
        for (text, error) in [
            ("10.0.0.1", None),
            ("FE80::1", None),
            ("010.0.0.1", Some("must not have leading 0s")),
            ("::ffff:10.0.0.1", Some("must not be an IPv4-mapped IPv6 address")),
        ] {
            assert_eq!(ip_error(text), error, "{text}");
        }
        let bits = Some("must not have bits set beyond the prefix length");
        let zeros = Some("must not have leading 0s in IP or prefix length");
        for (text, error) in [
            ("0.0.0.0/0", None),
            ("::/0", None),
            ("10.9.8.7/32", None),
            ("2001:db8::1/128", None),
            ("10.9.8.0/24", None),
            ("10.9.8.7/24", bits),
            ("1.0.0.0/0", bits),
            ("2001:db8::1/64", bits),
            ("10.09.8.0/24", zeros),
            ("10.9.8.0/024", zeros),
            ("::ffff:10.0.0.0/104", Some("must not have an IPv4-mapped IPv6 address")),
        ] {
            assert_eq!(cidr_error(text), error, "{text}");
        }
        let message = canonical_ip_error("2001:DB8:0::1").unwrap();
        assert_eq!(message, r#"must be in canonical form ("2001:db8::1")"#);
        assert_eq!(canonical_ip_error("2001:db8::1"), None);
    }
}
