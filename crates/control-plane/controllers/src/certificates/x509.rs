//! X.509 certificate issuance: the subset that the CSR signer needs.
//!
//! Models pkg/controller/certificates/authority. The simulation has no private keys: the signature
//! is a digest of the signed bytes, and a request's own signature is not verified.

use orrery_api::Timestamp;
use orrery_pki::der::tag::{
    BITS, GENERALIZED_TIME, OCTETS, OID, PRINTABLE, SEQUENCE, SET, UTC_TIME,
};
use orrery_pki::{SigningRequest, certificate, der};
use orrery_sim::{Duration, Time};

/// The DER-encoded signature algorithm, sha256WithRSAEncryption.
const ALGORITHM: &[u8] =
    &[SEQUENCE, 13, OID, 9, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x0b, 0x05, 0x00];
const COMMON_NAME: &[u8] = &[0x55, 0x04, 0x03];
const KEY_USAGE: &[u8] = &[0x55, 0x1d, 0x0f];
const BASIC_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 0x13];
const EXTENDED_USAGE: &[u8] = &[0x55, 0x1d, 0x25];

/// KeyUsage names with their bit positions, most significant first. Models keyUsageDict.
const KEY_USAGES: [(&str, u8); 9] = [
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
/// ExtendedKeyUsage names with the last arc of their OID. Models extKeyUsageDict.
const EXT_KEY_USAGES: [(&str, u8); 9] = [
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

/// Issues a PEM certificate for a request. Models CertificateAuthority Sign and
/// PermissiveSigningPolicy.
pub(super) fn sign(
    request: &SigningRequest,
    serial: u64,
    usages: &[&str],
    now: Time,
    duration: Duration,
) -> String {
    // `notBefore` is always backdated. For long-lived certificates `notAfter` is too, so that the
    // total validity equals the requested duration.
    let backdate = Duration::from_secs(5 * 60);
    let is_short = duration < Duration::from_secs(8 * 3600);
    let end = now + duration - if is_short { Duration::ZERO } else { backdate };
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
            &wrap(SEQUENCE, &[&encode_time(start), &encode_time(end)]),
            &request.ordered_subject(),
            &request.key,
            &wrap(0xa3, &[&wrap(SEQUENCE, &[&extensions])]),
        ],
    );
    let signature = certificate::signature(&signed, &[]);
    let der = wrap(SEQUENCE, &[&signed, ALGORITHM, &der::bits(&signature)]);
    der::to_pem("CERTIFICATE", &der)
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
    let bits = KEY_USAGES.iter().filter(|(usage, _)| has(usage));
    let bits = bits.fold(0u8, |bits, (_, at)| bits | 0x80 >> at);
    let mut all = Vec::new();
    if bits != 0 {
        let unused = bits.trailing_zeros() as u8;
        all.extend(extension(KEY_USAGE, true, &wrap(BITS, &[&[unused, bits]])));
    }
    let purposes = EXT_KEY_USAGES.iter().filter(|(usage, _)| has(usage)).map(|(_, number)| *number);
    let purposes: Vec<u8> = purposes
        .flat_map(|number| wrap(OID, &[&[0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, number]]))
        .collect();
    if !purposes.is_empty() {
        all.extend(extension(EXTENDED_USAGE, false, &wrap(SEQUENCE, &[&purposes])));
    }
    all
}

/// Encodes a time as UTCTime before 2050 and as GeneralizedTime from then on.
fn encode_time(time: Time) -> Vec<u8> {
    let text = Timestamp::at(time).to_string();
    let digits: String = text.chars().filter(char::is_ascii_digit).chain(['Z']).collect();
    match digits.as_str() < "2050" {
        true => wrap(UTC_TIME, &[&digits.as_bytes()[2..]]),
        false => wrap(GENERALIZED_TIME, &[digits.as_bytes()]),
    }
}
