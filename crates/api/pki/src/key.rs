//! Private keys, which are identified by their public part: a modulus, or a point on a curve.
//!
//! Departure: an Ed25519 key does not hold its public part, so it is never compared with its
//! certificate.

use super::der;
use super::issue::RSA;

/// The PEM label of a key in PKCS #8 form.
pub const PKCS8_LABEL: &str = "PRIVATE KEY";
/// The PEM label of a key in PKCS #1 form.
pub const PKCS1_LABEL: &str = "RSA PRIVATE KEY";
/// The PEM label of a key on an elliptic curve in SEC 1 form.
const SEC1_LABEL: &str = "EC PRIVATE KEY";
/// The tag of the public point in that form.
const PUBLIC_KEY_TAG: u8 = 0xa1;
/// The OID of id-ecPublicKey.
const EC_PUBLIC_KEY: [u8; 7] = [0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01];

/// Extracts the modulus from a PEM private key in either form.
pub fn modulus(text: &str) -> Option<Vec<u8>> {
    let inner = unwrapped(PKCS1_LABEL, text)?;
    let (_, parts, _) = der::split(&inner)?;
    der::all(parts).get(1).map(|(_, number)| number.to_vec())
}

/// Extracts the public point from a PEM private key on an elliptic curve, which may omit it.
fn point(text: &str) -> Option<Vec<u8>> {
    let inner = unwrapped(SEC1_LABEL, text)?;
    let (_, parts, _) = der::split(&inner)?;
    let (_, public) = der::all(parts).into_iter().find(|(tag, _)| *tag == PUBLIC_KEY_TAG)?;
    Some(der::split(public)?.1.to_vec())
}

/// Decodes a PEM key that has this label, or the key inside one in PKCS #8 form.
fn unwrapped(label: &str, text: &str) -> Option<Vec<u8>> {
    der::from_pem(label, text).or_else(|| {
        let bytes = der::from_pem(PKCS8_LABEL, text)?;
        let (_, parts, _) = der::split(&bytes)?;
        Some(der::all(parts).get(2)?.1.to_vec())
    })
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    part.is_empty() || bytes.windows(part.len()).any(|it| it == part)
}

/// Returns Go's reason why a key does not belong to a certificate, if the key shows that.
fn mismatch(key: &str, certificate: &str) -> Option<&'static str> {
    let bytes = der::from_pem("CERTIFICATE", certificate)?;
    // The number at that place in a key of another algorithm is shorter than any modulus.
    let (public, algorithm) = match modulus(key).filter(|number| number.len() >= 128) {
        Some(number) => (number, &RSA[..]),
        None => (point(key)?, &EC_PUBLIC_KEY[..]),
    };
    if contains(&bytes, &public) {
        None
    } else if contains(&bytes, algorithm) {
        Some("private key does not match public key")
    } else {
        Some("private key type does not match public key type")
    }
}

/// Returns whether a PEM key is known not to belong to a PEM certificate.
pub fn is_of_other(key: &str, certificate: &str) -> bool {
    mismatch(key, certificate).is_some()
}

/// Checks that two PEM texts hold a certificate and its key. Models crypto/tls X509KeyPair.
///
/// # Errors
///
/// Returns Go's message. A key that does not hold its public part is accepted.
pub fn check_pair(certificate: &str, key: &str) -> Result<(), String> {
    let is_key = |label: &&str| label.ends_with(PKCS8_LABEL);
    let skipping = |labels: &[&str]| {
        format!("input after skipping PEM blocks of the following types: [{}]", labels.join(" "))
    };
    let reason = match (&der::pem_labels(certificate)[..], &der::pem_labels(key)[..]) {
        ([], _) => "failed to find any PEM data in certificate input".to_owned(),
        ([label], _) if is_key(label) => "failed to find certificate PEM data in certificate \
            input, but did find a private key; PEM inputs may have been switched"
            .to_owned(),
        (labels, _) if !labels.contains(&"CERTIFICATE") => {
            format!("failed to find \"CERTIFICATE\" PEM block in certificate {}", skipping(labels))
        }
        (_, []) => "failed to find any PEM data in key input".to_owned(),
        (_, ["CERTIFICATE"]) => {
            "found a certificate rather than a key in the PEM for the private key".to_owned()
        }
        (_, labels) if !labels.iter().any(is_key) => format!(
            "failed to find PEM block with type ending in \"PRIVATE KEY\" in key {}",
            skipping(labels)
        ),
        _ => match mismatch(key, certificate) {
            Some(reason) => reason.to_owned(),
            None => return Ok(()),
        },
    };
    Err(format!("tls: {reason}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::issue::{CertUsage, Certificate, DistinguishedName, private_key_pem};
    use orrery_sim::{Rng, Time};

    /// Returns a certificate for a public key in DER.
    fn certificate(public: &[u8]) -> String {
        let name = DistinguishedName::new("shop");
        let now = Time::from_secs(1_798_000_000);
        let fields = Certificate::new(name.clone(), name, CertUsage::Server, now);
        fields.to_signed_pem(&Rng::new(1), "serial", public, &[])
    }

    /// Returns a certificate and a key on an elliptic curve.
    fn elliptic_pair(seed: u8) -> (String, String) {
        let point = der::bits(&[seed; 65]);
        let algorithm = der::sequence(&[der::value(der::tag::OID, &EC_PUBLIC_KEY)]);
        let secret = der::value(der::tag::OCTETS, &[9; 32]);
        let key = der::sequence(&[der::integer(&[1]), secret, der::value(PUBLIC_KEY_TAG, &point)]);
        (certificate(&der::sequence(&[algorithm, point])), der::to_pem(SEC1_LABEL, &key))
    }

    #[test]
    fn a_key_is_compared_with_its_certificate() {
        let rng = Rng::new(1);
        let rsa = certificate(&crate::issue::public_key_der_for(&rng, "own"));
        let own = private_key_pem(&rng, "own");
        let other = private_key_pem(&rng, "other");
        let (elliptic, elliptic_key) = elliptic_pair(4);
        assert_eq!(check_pair(&rsa, &own), Ok(()));
        assert_eq!(check_pair(&elliptic, &elliptic_key), Ok(()));
        let both = format!("{own}{rsa}");
        assert_eq!(check_pair(&both, &both), Ok(()));
        for (certificate, key, expected) in [
            (&rsa, &other, "tls: private key does not match public key"),
            (&elliptic, &elliptic_pair(5).1, "tls: private key does not match public key"),
            (&rsa, &elliptic_key, "tls: private key type does not match public key type"),
            (&elliptic, &own, "tls: private key type does not match public key type"),
            (&own, &rsa, "PEM inputs may have been switched"),
            (&rsa, &rsa, "found a certificate rather than a key in the PEM for the private key"),
            (&rsa, &String::new(), "tls: failed to find any PEM data in key input"),
        ] {
            let error = check_pair(certificate, key).unwrap_err();
            assert!(error.ends_with(expected), "{error}");
        }
    }
}
