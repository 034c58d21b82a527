//! Certificates written: as much of X.509 as a controller needs.
//!
//! Models pkg/controller/certificates/authority. There are no keys in a simulation: what stands for
//! the signature is a digest of what is signed, and what a request says of its own is believed.

use orrery_api::der::tag::{
    BITS, GENERALIZED_TIME, OCTETS, OID, PRINTABLE, SEQUENCE, SET, UTC_TIME,
};
use orrery_api::{SigningRequest, Timestamp, certificate, der};
use orrery_sim::{Duration, Time};

/// sha256WithRSAEncryption, as the algorithm of a signature.
const ALGORITHM: &[u8] =
    &[SEQUENCE, 13, OID, 9, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x0b, 0x05, 0x00];
const COMMON_NAME: &[u8] = &[0x55, 0x04, 0x03];
const KEY_USAGE: &[u8] = &[0x55, 0x1d, 0x0f];
const BASIC_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 0x13];
const EXTENDED_USAGE: &[u8] = &[0x55, 0x1d, 0x25];

/// Usages that are bits of the first kind, counted from the highest. Models keyUsageDict.
const USAGES: [(&str, u8); 9] = [
    ("signing", 0),
    ("digital signature", 0),
    ("content commitment", 1),
    ("key encipherment", 2),
    ("data encipherment", 3),
    ("key agreement", 4),
    ("cert sign", 5),
    ("crl sign", 6),
    ("encipher only", 7),
];
/// Usages of the second kind, by their number. Models extKeyUsageDict.
const PURPOSES: [(&str, u8); 9] = [
    ("server auth", 1),
    ("client auth", 2),
    ("code signing", 3),
    ("email protection", 4),
    ("s/mime", 4),
    ("ipsec end system", 5),
    ("ipsec tunnel", 6),
    ("ipsec user", 7),
    ("timestamping", 8),
];

/// The certificate that grants a request, as text. Models CertificateAuthority Sign and
/// PermissiveSigningPolicy.
pub fn sign(
    request: &SigningRequest,
    serial: u64,
    usages: &[&str],
    now: Time,
    lives: Duration,
) -> String {
    // What lives long begins a little earlier and ends when it should.
    let backdate = Duration::from_secs(5 * 60);
    let is_short = lives < Duration::from_secs(8 * 3600);
    let end = now + lives - if is_short { Duration::ZERO } else { backdate };
    let start = Time::from_secs(now.as_secs().saturating_sub(backdate.as_secs()));
    let issuer = [wrap(OID, &[COMMON_NAME]), wrap(PRINTABLE, &[b"kubernetes"])].concat();
    let issuer = wrap(SEQUENCE, &[&wrap(SET, &[&wrap(SEQUENCE, &[&issuer])])]);
    let mut extensions = usage_extensions(usages);
    extensions.extend(extension(BASIC_CONSTRAINTS, true, &wrap(SEQUENCE, &[])));
    extensions.extend_from_slice(&request.alternatives);
    let signed = wrap(
        SEQUENCE,
        &[
            &[0xa0, 3, 2, 1, 2],
            &der::integer(&(serial | 1 << 63).to_be_bytes()),
            ALGORITHM,
            &issuer,
            &wrap(SEQUENCE, &[&instant(start), &instant(end)]),
            &request.ordered_subject(),
            &request.key,
            &wrap(0xa3, &[&wrap(SEQUENCE, &[&extensions])]),
        ],
    );
    let signature = certificate::signature(&signed, &[]);
    let whole = wrap(SEQUENCE, &[&signed, ALGORITHM, &der::bits(&signature)]);
    der::to_pem("CERTIFICATE", &whole)
}

/// Encodes an element whose contents are the concatenated `parts`.
fn wrap(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
    der::value(tag, &parts.concat())
}

fn extension(kind: &[u8], is_critical: bool, value: &[u8]) -> Vec<u8> {
    let critical: &[u8] = if is_critical { &[1, 1, 0xff] } else { &[] };
    wrap(SEQUENCE, &[&wrap(OID, &[kind]), critical, &wrap(OCTETS, &[value])])
}

fn usage_extensions(usages: &[&str]) -> Vec<u8> {
    let has = |usage: &str| usages.contains(&usage);
    let bits = USAGES.iter().filter(|(usage, _)| has(usage));
    let bits = bits.fold(0u8, |bits, (_, at)| bits | 0x80 >> at);
    let mut all = Vec::new();
    if bits != 0 {
        let unused = bits.trailing_zeros() as u8;
        all.extend(extension(KEY_USAGE, true, &wrap(BITS, &[&[unused, bits]])));
    }
    let purposes = PURPOSES.iter().filter(|(usage, _)| has(usage)).map(|(_, number)| *number);
    let purposes: Vec<u8> = purposes
        .flat_map(|number| wrap(OID, &[&[0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, number]]))
        .collect();
    if !purposes.is_empty() {
        all.extend(extension(EXTENDED_USAGE, false, &wrap(SEQUENCE, &[&purposes])));
    }
    all
}

/// A time: with two digits of the year before 2050, with four from then on.
fn instant(time: Time) -> Vec<u8> {
    let text = Timestamp::at(time).to_string();
    let digits: String = text.chars().filter(char::is_ascii_digit).chain(['Z']).collect();
    match digits.as_str() < "2050" {
        true => wrap(UTC_TIME, &[&digits.as_bytes()[2..]]),
        false => wrap(GENERALIZED_TIME, &[digits.as_bytes()]),
    }
}
