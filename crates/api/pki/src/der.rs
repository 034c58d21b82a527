//! ASN.1 DER and PEM encoding, for certificates, certificate requests and keys.
//!
//! Models DER (X.690) as far as X.509, PKCS #1 and PKCS #10 need it. Invariant: decoding stops at
//! the first malformed element and never reads past its input.

use orrery_api::base64;

/// Universal ASN.1 tags.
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
    pub const GENERALIZED_TIME: u8 = 0x18;
    pub const SEQUENCE: u8 = 0x30;
    pub const SET: u8 = 0x31;
}

/// Encodes an element from its tag and contents.
pub fn value(tag: u8, body: &[u8]) -> Vec<u8> {
    let mut out = vec![tag];
    match body.len() {
        len @ 0..0x80 => out.push(len as u8),
        len @ 0x80..0x100 => out.extend([0x81, len as u8]),
        len @ 0x100..0x1_0000 => out.extend([0x82, (len >> 8) as u8, len as u8]),
        // Three length bytes are enough: an apiserver accepts at most 3 MB.
        len => out.extend([0x83, (len >> 16) as u8, (len >> 8) as u8, len as u8]),
    }
    out.extend_from_slice(body);
    out
}

/// Encodes a SEQUENCE of encoded elements.
pub fn sequence(parts: &[Vec<u8>]) -> Vec<u8> {
    value(tag::SEQUENCE, &parts.concat())
}

/// Encodes a non-negative big-endian INTEGER.
pub fn integer(bytes: &[u8]) -> Vec<u8> {
    let start = bytes.iter().position(|byte| *byte != 0).unwrap_or(bytes.len());
    let digits = &bytes[start..];
    let needs_zero = digits.first().is_none_or(|first| first & 0x80 != 0);
    value(tag::INTEGER, &[if needs_zero { &[0][..] } else { &[] }, digits].concat())
}

/// Encodes a BIT STRING without unused bits.
pub fn bits(bytes: &[u8]) -> Vec<u8> {
    value(tag::BITS, &[&[0], bytes].concat())
}

/// Decodes the first element into its tag, its contents and the bytes after it.
pub fn split(bytes: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let [tag, first, rest @ ..] = bytes else { return None };
    let (len, rest) = match first {
        0..=0x7f => (usize::from(*first), rest),
        0x81..=0x83 => {
            let (digits, rest) = rest.split_at_checked(usize::from(first & 0x7f))?;
            (digits.iter().fold(0, |len, digit| len << 8 | usize::from(*digit)), rest)
        }
        _ => return None,
    };
    let (body, rest) = rest.split_at_checked(len)?;
    Some((*tag, body, rest))
}

/// A decoded element.
pub struct Element<'a> {
    pub tag: u8,
    pub body: &'a [u8],
    /// The element with its tag and length.
    pub encoded: &'a [u8],
}

/// Decodes consecutive elements.
pub fn elements(mut bytes: &[u8]) -> Vec<Element<'_>> {
    let mut elements = Vec::new();
    while let Some((tag, body, rest)) = split(bytes) {
        elements.push(Element { tag, body, encoded: &bytes[..bytes.len() - rest.len()] });
        bytes = rest;
    }
    elements
}

/// Decodes consecutive elements into pairs of tag and contents.
pub fn all(bytes: &[u8]) -> Vec<(u8, &[u8])> {
    elements(bytes).into_iter().map(|element| (element.tag, element.body)).collect()
}

/// Encodes a PEM block.
pub fn to_pem(label: &str, bytes: &[u8]) -> String {
    let text = base64::encode(bytes);
    let lines = text.as_bytes().chunks(64).map(|line| String::from_utf8_lossy(line) + "\n");
    format!("-----BEGIN {label}-----\n{}-----END {label}-----\n", lines.collect::<String>())
}

/// Returns the label of each PEM block.
pub fn pem_labels(text: &str) -> Vec<&str> {
    let blocks = text.split("-----BEGIN ").skip(1);
    blocks.filter_map(|block| Some(block.split_once("-----")?.0)).collect()
}

/// Decodes the first PEM block that has this label.
pub fn from_pem(label: &str, text: &str) -> Option<Vec<u8>> {
    let (_, rest) = text.split_once(&format!("-----BEGIN {label}-----"))?;
    let (body, _) = rest.split_once(&format!("-----END {label}-----"))?;
    base64::decode(&body.replace(char::is_whitespace, "")).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoding_round_trips() {
        let long = value(tag::OCTETS, &[7; 300]);
        assert_eq!(split(&long), Some((tag::OCTETS, &[7; 300][..], &[][..])));
        assert_eq!(integer(&[0, 0, 0x80]), [2, 2, 0, 0x80]);
        assert_eq!(all(&value(tag::SET, &[1; 70_000])), [(tag::SET, &[1; 70_000][..])]);
        assert_eq!(integer(&[]), [2, 1, 0]);
        let pem = to_pem("CERTIFICATE", &long);
        assert_eq!(from_pem("CERTIFICATE", &pem), Some(long.clone()));
        (0..long.len()).for_each(|end| assert_eq!(split(&long[..end]), None, "{end}"));
    }
}
