//! ASN.1 DER and PEM encoding and decoding for certificates and keys.
//!
//! Models DER (X.690) as far as X.509 and PKCS #1 need it. Malformed input stops parsing early, and
//! the result is never larger than the input.

use orrery_api::base64;

/// The ASN.1 tags in use.
pub mod tag {
    pub const BOOL: u8 = 0x01;
    pub const INTEGER: u8 = 0x02;
    pub const BITS: u8 = 0x03;
    pub const OCTETS: u8 = 0x04;
    pub const NULL: u8 = 0x05;
    pub const OID: u8 = 0x06;
    pub const UTF8: u8 = 0x0c;
    pub const PRINTABLE: u8 = 0x13;
    pub const UTC_TIME: u8 = 0x17;
    pub const SEQUENCE: u8 = 0x30;
    pub const SET: u8 = 0x31;
}

/// Encodes a value with its tag and length.
pub fn value(tag: u8, body: &[u8]) -> Vec<u8> {
    let mut out = vec![tag];
    match body.len() {
        len @ 0..=127 => out.push(len as u8),
        len @ 128..=255 => out.extend([0x81, len as u8]),
        len => out.extend([0x82, (len >> 8) as u8, len as u8]),
    }
    out.extend_from_slice(body);
    out
}

/// Encodes a SEQUENCE of already encoded values.
pub fn sequence(parts: &[Vec<u8>]) -> Vec<u8> {
    value(tag::SEQUENCE, &parts.concat())
}

/// Encodes a non-negative INTEGER from big-endian bytes.
pub fn integer(bytes: &[u8]) -> Vec<u8> {
    let start = bytes.iter().position(|byte| *byte != 0).unwrap_or(bytes.len());
    let digits = &bytes[start..];
    let needs_zero = digits.first().is_none_or(|first| first & 0x80 != 0);
    value(tag::INTEGER, &[if needs_zero { &[0][..] } else { &[] }, digits].concat())
}

/// Encodes a BIT STRING with no unused bits.
pub fn bits(bytes: &[u8]) -> Vec<u8> {
    value(tag::BITS, &[&[0], bytes].concat())
}

/// Splits off the first value, returning its tag, its contents and the remaining bytes.
pub fn split(bytes: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let (tag, rest) = bytes.split_first()?;
    let (first, rest) = rest.split_first()?;
    let (len, rest) = match first {
        0..=127 => (usize::from(*first), rest),
        0x81 => (usize::from(*rest.first()?), &rest[1..]),
        0x82 => (usize::from(*rest.first()?) << 8 | usize::from(*rest.get(1)?), &rest[2..]),
        _ => return None,
    };
    Some((*tag, rest.get(..len)?, &rest[len..]))
}

/// Parses consecutive values into tags and contents.
pub fn all(mut bytes: &[u8]) -> Vec<(u8, &[u8])> {
    let mut found = Vec::new();
    while let Some((tag, body, rest)) = split(bytes) {
        found.push((tag, body));
        bytes = rest;
    }
    found
}

/// Encodes bytes as a PEM block with this label.
pub fn to_pem(label: &str, bytes: &[u8]) -> String {
    let text = base64::encode(bytes);
    let lines = text.as_bytes().chunks(64).map(|line| String::from_utf8_lossy(line) + "\n");
    format!("-----BEGIN {label}-----\n{}-----END {label}-----\n", lines.collect::<String>())
}

/// Decodes the first PEM block with this label.
pub fn of_pem(label: &str, text: &str) -> Option<Vec<u8>> {
    let (_, rest) = text.split_once(&format!("-----BEGIN {label}-----"))?;
    let text = rest.split_once("-----END")?.0.replace(char::is_whitespace, "");
    base64::decode(&text).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_written_is_read() {
        let long = value(tag::OCTETS, &[7; 300]);
        assert_eq!(split(&long), Some((tag::OCTETS, &[7; 300][..], &[][..])));
        assert_eq!(integer(&[0, 0, 0x80]), [2, 2, 0, 0x80]);
        assert_eq!(integer(&[]), [2, 1, 0]);
        let pem = to_pem("CERTIFICATE", &long);
        assert_eq!(of_pem("CERTIFICATE", &pem), Some(long.clone()));
        (0..long.len()).for_each(|end| assert_eq!(split(&long[..end]), None, "{end}"));
    }
}
