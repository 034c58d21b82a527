//! X.509 certificates: parsing and verification.
//!
//! Models crypto/x509 as Kubernetes clients and servers use it. The simulation has no cryptography:
//! a signature is a digest of the signed bytes, and signing with a key other than the cluster's
//! yields a different digest.

use super::der::{self, elements};
use super::signing_request::SigningRequest;
use orrery_api::parse_rfc3339;
use orrery_sim::{Fingerprint, Time};

/// The length of a signature in bytes.
const SIGNATURE_LEN: u64 = 256;

/// The parsed fields of a certificate.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Certificate {
    /// The subject's common name, which Kubernetes uses as the user name.
    pub name: String,
    /// The subject's organizations, which Kubernetes uses as groups.
    pub organizations: Vec<String>,
    /// The issuer's common name.
    pub issuer: String,
    pub not_before: Time,
    pub not_after: Time,
    /// The DNS subject alternative names.
    pub names: Vec<String>,
    /// The IP subject alternative names.
    pub addresses: Vec<String>,
    /// True if one of the cluster's CAs signed the certificate.
    pub is_sound: bool,
}

/// Computes the simulated signature of `signed` with `key`, which is empty for the cluster's CAs.
pub fn signature(signed: &[u8], key: &[u8]) -> Vec<u8> {
    let mut digest = Fingerprint::new();
    digest.bytes(signed);
    digest.bytes(key);
    let rounds = (0..SIGNATURE_LEN / 8).flat_map(|at| {
        digest.u64(at);
        digest.finish().to_be_bytes()
    });
    rounds.collect()
}

/// Returns whether a PEM certificate names another signing key than that of the PEM `authority`.
pub fn names_other_key(certificate: &str, authority: &str) -> bool {
    // The DER of the authority and subject key identifier extensions, up to the 20 bytes of the ID.
    const AUTHORITY_ID: &[u8] = &[0x55, 0x1d, 35, 4, 24, 0x30, 22, 0x80, 20];
    const SUBJECT_ID: &[u8] = &[0x55, 0x1d, 14, 4, 22, 4, 20];
    let id = |text: &str, start: &[u8]| {
        let bytes = der::from_pem("CERTIFICATE", text)?;
        let found = bytes.windows(start.len() + 20).find_map(|it| it.strip_prefix(start));
        found.map(<[u8]>::to_vec)
    };
    id(certificate, AUTHORITY_ID).zip(id(authority, SUBJECT_ID)).is_some_and(|(a, b)| a != b)
}

/// Returns whether a PEM certificate is one of the PEM `authorities`, or is issued by one.
pub fn is_trusted(certificate: &str, authorities: &str) -> bool {
    let Some(issued) = Certificate::read(certificate) else { return false };
    authorities.split_inclusive("-----END CERTIFICATE-----").any(|text| {
        Certificate::read(text).is_some_and(|authority| {
            // A user's own authority may have the name of one of the cluster's, but not its key.
            let is_issuer = authority.name == issued.issuer
                && authority.is_sound == issued.is_sound
                && !names_other_key(certificate, text);
            is_issuer || authority == issued
        })
    })
}

/// Parses an ASN.1 time: `YYMMDDhhmmssZ`, or the same with a four-digit year.
pub fn instant(text: &[u8]) -> Option<Time> {
    let text = std::str::from_utf8(text).ok().filter(|text| text.is_ascii())?;
    let (century, text) = if text.len() > 13 { text.split_at(2) } else { ("", text) };
    let century =
        if century.is_empty() { ["20", "19"][usize::from(text >= "50")] } else { century };
    let part = |at: usize| text.get(at..at + 2);
    let year = part(0)?;
    let month = part(2)?;
    let day = part(4)?;
    let hour = part(6)?;
    let minute = part(8)?;
    let second = part(10)?;
    let micros =
        parse_rfc3339(&format!("{century}{year}-{month}-{day}T{hour}:{minute}:{second}Z"))?;
    Some(Time::from_micros(micros.max(0).unsigned_abs()))
}

/// Encodes an ASN.1 time: a UTCTime until 2049, and a GeneralizedTime from then on.
pub fn encode_time(time: Time) -> Vec<u8> {
    let text = orrery_api::Timestamp::at(time).to_string().replace(['-', ':', 'T'], "");
    match text.as_str() < "2050" {
        true => der::value(der::tag::UTC_TIME, &text.as_bytes()[2..]),
        false => der::value(der::tag::GENERALIZED_TIME, text.as_bytes()),
    }
}

impl Certificate {
    /// Parses the first certificate in a PEM text.
    pub fn read(text: &str) -> Option<Self> {
        let bytes = der::from_pem("CERTIFICATE", text)?;
        let top_level = elements(elements(&bytes).first()?.body);
        let [signed, _, signature_value] = &top_level[..] else { return None };
        let parts = elements(signed.body);
        let [_, _, _, issuer, times, subject, _, extras @ ..] = &parts[..] else { return None };
        let times = elements(times.body);
        let [not_before, not_after] = &times[..] else { return None };
        let extensions = extras.iter().filter(|part| part.tag == 0xa3);
        let extensions = extensions.flat_map(|part| elements(part.body));
        let extensions: Vec<_> = extensions.flat_map(|all| elements(all.body)).collect();
        let names = SigningRequest::parse_alt_names(&extensions);
        let texts = |kind: u8| names.iter().filter(move |(tag, _)| *tag == kind);
        let name = |(_, bytes): &(u8, Vec<u8>)| String::from_utf8_lossy(bytes).into_owned();
        let address = |(_, bytes): &(u8, Vec<u8>)| {
            bytes.iter().map(u8::to_string).collect::<Vec<_>>().join(".")
        };
        let subject = SigningRequest::parse_attributes(subject.body);
        let issuer = SigningRequest::parse_attributes(issuer.body);
        let values_of = |all: &[(u8, String)], number: u8| -> Vec<String> {
            all.iter().filter(|(tag, _)| *tag == number).map(|(_, text)| text.clone()).collect()
        };
        Some(Self {
            name: values_of(&subject, SigningRequest::COMMON_NAME).pop().unwrap_or_default(),
            organizations: values_of(&subject, SigningRequest::ORGANIZATION),
            issuer: values_of(&issuer, SigningRequest::COMMON_NAME).pop().unwrap_or_default(),
            not_before: instant(not_before.body)?,
            not_after: instant(not_after.body)?,
            names: texts(2).map(name).collect(),
            addresses: texts(7).map(address).collect(),
            is_sound: signature_value.body.get(1..) == Some(&signature(signed.encoded, &[])[..]),
        })
    }

    /// Verifies this as the serving certificate of `host` at `now`. Returns Go's error message, or
    /// `None` if the certificate is valid.
    pub fn distrust(&self, host: &str, now: Time) -> Option<String> {
        let time = |at: Time| orrery_api::Timestamp::at(at).to_string();
        let expired = "certificate has expired or is not yet valid: current time";
        let is_address = host.split('.').all(|part| part.parse::<u8>().is_ok());
        if now > self.not_after {
            return Some(format!("{expired} {} is after {}", time(now), time(self.not_after)));
        }
        if now < self.not_before {
            return Some(format!("{expired} {} is before {}", time(now), time(self.not_before)));
        }
        // Unlike Go, this accepts any host if there are no alternative names of the host's type.
        let valid_hosts = if is_address { &self.addresses } else { &self.names };
        if !valid_hosts.is_empty() && !valid_hosts.iter().any(|name| name == host) {
            return Some(format!(
                "certificate is valid for {}, not {host}",
                valid_hosts.join(", ")
            ));
        }
        (!self.is_sound).then(|| "certificate signed by unknown authority".to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::Duration;

    #[test]
    fn verification_checks_host_validity_and_issuer() {
        let now = Time::from_secs(1_798_000_000);
        let certificate = Certificate {
            not_before: now - Duration::from_secs(300),
            not_after: now + Duration::from_secs(300),
            names: vec!["kubernetes".to_owned()],
            addresses: vec!["10.96.0.1".to_owned(), "192.168.1.11".to_owned()],
            is_sound: true,
            ..Certificate::default()
        };
        let check = |host: &str, after: u64, expected: Option<&str>| {
            let error = certificate.distrust(host, now + Duration::from_secs(after));
            match expected {
                None => assert_eq!(error, None),
                Some(part) => {
                    assert!(error.as_ref().is_some_and(|error| error.contains(part)), "{error:?}")
                }
            }
        };
        check("192.168.1.11", 0, None);
        check("kubernetes", 0, None);
        check("127.0.0.1", 0, Some("is valid for 10.96.0.1, 192.168.1.11, not 127.0.0.1"));
        check("192.168.1.11", 301, Some("2026-12-23T04:31:41Z is after 2026-12-23T04:31:40Z"));
        let other = Certificate { is_sound: false, ..certificate.clone() };
        assert!(other.distrust("kubernetes", now).is_some_and(|error| error.contains("unknown")));
        assert_eq!(
            Certificate::read("-----BEGIN CERTIFICATE-----MIIB-----END CERTIFICATE-----"),
            None
        );
    }
}
