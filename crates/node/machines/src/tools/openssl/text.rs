//! `openssl x509 -text` and `-ext`: the human-readable form of certificates and requests.
//!
//! Models crypto/x509/t_x509.c and v3_prn.c of OpenSSL 3.0, for the extensions in a cluster's
//! certificates.

use std::fmt::Write as _;

use super::names::Subject;
use super::{date, issue};
use crate::Certificate;
use orrery_pki::der;

/// A formatted extension.
struct Extension {
    /// The name that `-ext` accepts.
    short: &'static str,
    /// The heading, such as `X509v3 Key Usage: critical`.
    title: String,
    body: String,
}

/// The key usage names, in bit order.
const KEY_USAGES: [&str; 7] = [
    "Digital Signature",
    "Non Repudiation",
    "Key Encipherment",
    "Data Encipherment",
    "Key Agreement",
    "Certificate Sign",
    "CRL Sign",
];

/// Formats bytes as colon-separated hexadecimal.
fn colon_hex(bytes: &[u8]) -> String {
    let pairs: Vec<String> = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    pairs.join(":")
}

/// Formats bytes as colon-separated hexadecimal, `count` per line.
fn lines(bytes: &[u8], count: usize, indent: usize) -> String {
    let lines: Vec<String> =
        bytes.chunks(count).map(|line| format!("{:indent$}{}", "", colon_hex(line))).collect();
    lines.join(":\n") + "\n"
}

/// Returns a certificate's extensions in their encoded order.
fn extensions(text: &str) -> Vec<Extension> {
    let all = issue::tbs_field(text, 7).unwrap_or_default();
    let inside = der::split(&all).and_then(|(_, list, _)| der::split(list)).map(|it| it.1);
    let all = inside.map(der::all).unwrap_or_default();
    all.into_iter().filter_map(|(_, one)| extension(one)).collect()
}

fn extension(bytes: &[u8]) -> Option<Extension> {
    let parts = der::all(bytes);
    let (_, id) = parts.first()?;
    let (_, octets) = parts.last()?;
    let (_, value, _) = der::split(octets)?;
    let (short, long, body) = match id {
        [0x55, 0x1d, 14] => {
            ("subjectKeyIdentifier", "Subject Key Identifier", colon_hex(value).to_uppercase())
        }
        [0x55, 0x1d, 15] => ("keyUsage", "Key Usage", key_usages(value.get(1).copied()?)),
        [0x55, 0x1d, 17] => ("subjectAltName", "Subject Alternative Name", names(value)),
        [0x55, 0x1d, 19] => {
            let is_authority = der::all(value).first().is_some_and(|(_, it)| *it != [0]);
            let body = if is_authority { "CA:TRUE" } else { "CA:FALSE" };
            ("basicConstraints", "Basic Constraints", body.to_owned())
        }
        [0x55, 0x1d, 35] => {
            let key_id = der::split(value)?.1;
            ("authorityKeyIdentifier", "Authority Key Identifier", colon_hex(key_id).to_uppercase())
        }
        [0x55, 0x1d, 37] => ("extendedKeyUsage", "Extended Key Usage", purposes(value)),
        _ => return None,
    };
    let critical = if parts.len() == 3 { "critical" } else { "" };
    Some(Extension { short, title: format!("X509v3 {long}: {critical}"), body })
}

fn names(value: &[u8]) -> String {
    let groups = |address: &[u8]| {
        let groups = address
            .chunks(2)
            .map(|pair| pair.iter().fold(0, |all, one| all << 8 | u32::from(*one)));
        groups.map(|group| format!("{group:X}")).collect::<Vec<_>>().join(":")
    };
    let name = |(kind, name): (u8, &[u8])| match (kind, name) {
        (0x87, [a, b, c, d]) => format!("IP Address:{a}.{b}.{c}.{d}"),
        (0x87, address) => format!("IP Address:{}", groups(address)),
        (_, text) => format!("DNS:{}", String::from_utf8_lossy(text)),
    };
    der::all(value).into_iter().map(name).collect::<Vec<_>>().join(", ")
}

fn key_usages(bits: u8) -> String {
    let all = KEY_USAGES.iter().enumerate().filter(|(at, _)| bits & (0x80 >> at) != 0);
    all.map(|(_, name)| *name).collect::<Vec<_>>().join(", ")
}

fn purposes(value: &[u8]) -> String {
    let name = |(_, id): (u8, &[u8])| match id.last() {
        Some(1) => "TLS Web Server Authentication",
        Some(2) => "TLS Web Client Authentication",
        Some(3) => "Code Signing",
        _ => "E-mail Protection",
    };
    der::all(value).into_iter().map(name).collect::<Vec<_>>().join(", ")
}

/// Returns the `-ext` output for the comma-separated names in `wanted`, or `None` if the
/// certificate has no extensions.
pub(super) fn format_extensions(text: &str, wanted: &str) -> Option<String> {
    let all = extensions(text);
    let is_wanted = |one: &&Extension| wanted.split(',').any(|name| name == one.short);
    let line = |one: &Extension| format!("{}\n    {}\n", one.title, one.body);
    (!all.is_empty()).then(|| all.iter().filter(is_wanted).map(line).collect())
}

/// Returns the `-text` output for a certificate.
pub(super) fn format_certificate(text: &str, certificate: &Certificate) -> String {
    let serial = issue::serial_of(text).unwrap_or_default();
    let number = serial.iter().fold(0_u128, |number, byte| number << 8 | u128::from(*byte));
    let serial = match u64::try_from(number) {
        Ok(number) if serial.len() <= 8 => format!(" {number} (0x{number:x})"),
        _ => format!("\n            {}", colon_hex(&serial)),
    };
    let all = extensions(text);
    // OpenSSL issues certificates without extensions as version 1.
    let version = if all.is_empty() { "1 (0x0)" } else { "3 (0x2)" };
    let mut out = format!(
        "Certificate:\n    Data:\n        Version: {version}\n        Serial Number:{serial}\n        \
         Signature Algorithm: sha256WithRSAEncryption\n        Issuer: {}\n        Validity\n\
         {:12}Not Before: {}\n{:12}Not After : {}\n        Subject: {}\n",
        issue::issuer_of(text).unwrap_or_default(),
        "",
        date(certificate.not_before),
        "",
        date(certificate.not_after),
        issue::subject_of(text).unwrap_or_default(),
    );
    out += &format_public_key(
        &issue::public_key_of(text).and_then(|key| issue::modulus_of(&key)).unwrap_or_default(),
    );
    if !all.is_empty() {
        out += "        X509v3 extensions:\n";
    }
    for Extension { title, body, .. } in all {
        _ = write!(out, "            {title}\n                {body}\n");
    }
    out + &format_signature(&issue::signature_of("CERTIFICATE", text).unwrap_or_default())
}

/// Returns the `openssl req -text` output: subject, public key, requested extensions and signature.
pub(super) fn format_request(
    subject: &Subject,
    modulus: &[u8],
    wanted: &[Vec<u8>],
    signature: &[u8],
) -> String {
    let mut out = format!(
        "Certificate Request:\n    Data:\n        Version: 1 (0x0)\n        Subject: {subject}\n{}\
         \x20       Attributes:\n",
        format_public_key(modulus)
    );
    if wanted.is_empty() {
        out += "            (none)\n";
    }
    out += "            Requested Extensions:\n";
    let wanted = wanted.iter().filter_map(|one| der::split(one)).filter_map(|it| extension(it.1));
    for Extension { title, body, .. } in wanted {
        _ = write!(out, "                {title}\n                    {body}\n");
    }
    out + &format_signature(signature)
}

fn format_public_key(modulus: &[u8]) -> String {
    let bits = modulus.iter().skip_while(|byte| **byte == 0).count() * 8;
    let mut out = "        Subject Public Key Info:\n".to_owned();
    out += "            Public Key Algorithm: rsaEncryption\n";
    _ = write!(out, "{:16}Public-Key: ({bits} bit)\n{:16}Modulus:\n", "", "");
    out + &lines(modulus, 15, 20) + "                Exponent: 65537 (0x10001)\n"
}

fn format_signature(signature: &[u8]) -> String {
    let title = "    Signature Algorithm: sha256WithRSAEncryption\n    Signature Value:\n";
    title.to_owned() + &lines(signature, 18, 8)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::CertUsage;
    use crate::certificate::DistinguishedName;
    use orrery_sim::{Rng, Time};

    #[test]
    fn extensions_are_selected_by_name() {
        let now = Time::from_secs(1_798_000_000);
        let subject = DistinguishedName::new("kube-apiserver");
        let authority = DistinguishedName::new("kubernetes");
        let mut certificate = Certificate::new(subject, authority, CertUsage::Server, now);
        certificate.names = vec!["kubernetes".into()];
        certificate.addresses = vec![[10, 96, 0, 1]];
        let text = certificate.to_pem(&Rng::new(1), "a");
        let check = |wanted: &str, expected: &str| {
            assert_eq!(format_extensions(&text, wanted).as_deref(), Some(expected), "{wanted}");
        };
        check(
            "subjectAltName",
            "X509v3 Subject Alternative Name: \n    DNS:kubernetes, IP Address:10.96.0.1\n",
        );
        check(
            "basicConstraints,keyUsage",
            "X509v3 Key Usage: critical\n    Digital Signature, Key Encipherment\n\
             X509v3 Basic Constraints: critical\n    CA:FALSE\n",
        );
        check("nothing", "");
        let out = format_certificate(&text, &certificate);
        assert!(out.contains("\n        Subject: CN = kube-apiserver\n"), "{out}");
        assert!(out.contains("\n                Public-Key: (2048 bit)\n"), "{out}");
        assert_eq!(format_extensions("hello", "keyUsage"), None);
        assert!(format_certificate("hello", &certificate).starts_with("Certificate:\n"));
    }
}
