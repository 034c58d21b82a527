//! X.509 certificates and RSA keys as kubeadm and Helm generate them.
//!
//! Models cmd/kubeadm/app/util/pkiutil and crypto/x509. Structure and lengths are correct, so
//! `openssl` parses them, but the key material is random bytes and useless for encryption.

use super::certificate::{encode_time, instant, signature};
use super::der::{self, tag};
use orrery_sim::{Duration, Rng, Time};

/// The OID of sha256WithRSAEncryption, the signature algorithm of kubeadm's RSA keys.
pub const SHA256_RSA: [u8; 9] = [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x0b];
/// The OID of rsaEncryption.
pub const RSA: [u8; 9] = [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x01];
const COMMON_NAME: [u8; 3] = [0x55, 0x04, 0x03];
const ORGANIZATION: [u8; 3] = [0x55, 0x04, 0x0a];
const ALTERNATIVE_NAMES: [u8; 3] = [0x55, 0x1d, 0x11];
/// The public exponent of every key, 65537.
const EXPONENT: [u8; 3] = [1, 0, 1];

/// A distinguished name.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct DistinguishedName {
    /// The organization, which Kubernetes treats as a group; empty if absent.
    pub organization: String,
    /// The common name, which Kubernetes treats as the user name.
    pub common_name: String,
}

/// The key usage of a certificate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CertUsage {
    /// A CA, which signs other certificates.
    Authority,
    /// TLS client authentication.
    Client,
    /// TLS server authentication.
    Server,
    /// Both client and server authentication.
    Peer,
}

/// An X.509 certificate.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Certificate {
    pub subject: DistinguishedName,
    pub issuer: DistinguishedName,
    pub not_before: Time,
    pub not_after: Time,
    pub usage: CertUsage,
    /// The DNS subject alternative names.
    pub names: Vec<String>,
    /// The IP subject alternative names.
    pub addresses: Vec<[u8; 4]>,
}

impl DistinguishedName {
    /// Creates a name without an organization.
    pub fn new(common_name: impl Into<String>) -> Self {
        Self { organization: String::new(), common_name: common_name.into() }
    }

    pub fn with_organization(organization: &str, common_name: impl Into<String>) -> Self {
        Self { organization: organization.into(), common_name: common_name.into() }
    }

    fn to_der(&self) -> Vec<u8> {
        let part = |kind: [u8; 3], text: &str| {
            let printable = |c: char| c.is_ascii_alphanumeric() || " '()+,-./:=?".contains(c);
            let form = if text.chars().all(printable) { tag::PRINTABLE } else { tag::UTF8 };
            let pair = [der::value(tag::OID, &kind), der::value(form, text.as_bytes())];
            der::value(tag::SET, &der::sequence(&pair))
        };
        let organization = Some(&self.organization).filter(|text| !text.is_empty());
        let mut parts: Vec<Vec<u8>> =
            organization.map(|text| part(ORGANIZATION, text)).into_iter().collect();
        parts.push(part(COMMON_NAME, &self.common_name));
        der::sequence(&parts)
    }

    fn from_der(bytes: &[u8]) -> Self {
        let mut name = Self::default();
        for (_, set) in der::all(bytes) {
            let Some((_, pair, _)) = der::split(set) else { continue };
            if let [(_, kind), (_, text)] = der::all(pair)[..] {
                let text = String::from_utf8_lossy(text).into_owned();
                match () {
                    () if kind == COMMON_NAME => name.common_name = text,
                    () if kind == ORGANIZATION => name.organization = text,
                    () => {}
                }
            }
        }
        name
    }
}

/// Returns the label that seeds a certificate's key, given kubeadm's name for the certificate.
pub fn key_label(name: &str, hostname: &str) -> String {
    match name.strip_suffix(".conf") {
        Some(user) => user.to_owned(),
        None => format!("{} of {hostname}", name.replacen("etcd-", "etcd/", 1)),
    }
}

/// Returns `count` random bytes with the top bit set, so that the integer has full length.
fn random_bytes(rng: &mut Rng, count: usize) -> Vec<u8> {
    let mut bytes: Vec<u8> = (0..count).map(|_| rng.below(256) as u8).collect();
    bytes[0] |= 0x80;
    bytes
}

/// Returns the RSA modulus of the key seeded by `label`.
fn modulus(rng: &Rng, label: &str) -> Vec<u8> {
    random_bytes(&mut rng.split(label), 256)
}

/// Returns the private key seeded by `label`, as PEM.
pub fn private_key_pem(rng: &Rng, label: &str) -> String {
    let mut stream = rng.split(&format!("{label}, secret"));
    let lengths = [256, 128, 128, 128, 128, 128];
    let mut parts = vec![der::integer(&[]), der::integer(&modulus(rng, label))];
    parts.push(der::integer(&EXPONENT));
    parts.extend(lengths.map(|count| der::integer(&random_bytes(&mut stream, count))));
    der::to_pem("RSA PRIVATE KEY", &der::sequence(&parts))
}

/// Returns the public key seeded by `label`, as PEM.
pub fn public_key_pem(rng: &Rng, label: &str) -> String {
    der::to_pem("PUBLIC KEY", &public_key_der(&modulus(rng, label)))
}

/// Encodes an AlgorithmIdentifier.
pub fn algorithm(oid: &[u8]) -> Vec<u8> {
    der::sequence(&[der::value(tag::OID, oid), der::value(tag::NULL, &[])])
}

/// Encodes the SubjectPublicKeyInfo of the key with this modulus.
pub fn public_key_der(modulus: &[u8]) -> Vec<u8> {
    let numbers = der::sequence(&[der::integer(modulus), der::integer(&EXPONENT)]);
    der::sequence(&[algorithm(&RSA), der::bits(&numbers)])
}

/// Encodes the SubjectPublicKeyInfo of the key seeded by `label`.
pub fn public_key_der_for(rng: &Rng, label: &str) -> Vec<u8> {
    public_key_der(&modulus(rng, label))
}

impl Certificate {
    /// Creates a certificate as kubeadm does at `now`: valid for one year, or ten for a CA.
    pub fn new(
        subject: DistinguishedName,
        issuer: DistinguishedName,
        usage: CertUsage,
        now: Time,
    ) -> Self {
        let days = if usage == CertUsage::Authority { 3650 } else { 365 };
        let not_before = now - Duration::from_secs(300);
        let not_after = now + Duration::from_secs(days * 86_400);
        let names = Vec::new();
        let addresses = Vec::new();
        Self { subject, issuer, not_before, not_after, usage, names, addresses }
    }

    fn extensions(&self, subject_key_id: &[u8], authority_key_id: &[u8]) -> Vec<u8> {
        let extension = |id: u8, is_critical: bool, body: Vec<u8>| {
            let mut parts = vec![der::value(tag::OID, &[0x55, 0x1d, id])];
            parts.extend(is_critical.then(|| der::value(tag::BOOL, &[0xff])));
            parts.push(der::value(tag::OCTETS, &body));
            der::sequence(&parts)
        };
        let purpose = |last: u8| der::value(tag::OID, &[0x2b, 6, 1, 5, 5, 7, 3, last]);
        let is_authority = self.usage == CertUsage::Authority;
        let uses = if is_authority { [2, 0xa4] } else { [5, 0xa0] };
        let mut all = vec![extension(15, true, der::value(tag::BITS, &uses))];
        let purposes = match self.usage {
            CertUsage::Authority => Vec::new(),
            CertUsage::Client => vec![purpose(2)],
            CertUsage::Server => vec![purpose(1)],
            CertUsage::Peer => vec![purpose(1), purpose(2)],
        };
        all.extend((!purposes.is_empty()).then(|| extension(37, false, der::sequence(&purposes))));
        let basic = if is_authority { vec![der::value(tag::BOOL, &[0xff])] } else { Vec::new() };
        all.push(extension(19, true, der::sequence(&basic)));
        all.push(match is_authority {
            true => extension(14, false, der::value(tag::OCTETS, subject_key_id)),
            false => extension(35, false, der::sequence(&[der::value(0x80, authority_key_id)])),
        });
        let names = self.names.iter().map(|name| der::value(0x82, name.as_bytes()));
        let addresses = self.addresses.iter().map(|address| der::value(0x87, address));
        let names: Vec<Vec<u8>> = names.chain(addresses).collect();
        all.extend((!names.is_empty()).then(|| extension(17, false, der::sequence(&names))));
        der::value(0xa3, &der::sequence(&all))
    }

    /// Encodes the certificate as PEM, with the public key seeded by `label`, signed by a CA of the
    /// cluster.
    pub fn to_pem(&self, rng: &Rng, label: &str) -> String {
        self.to_signed_pem(rng, label, &public_key_der_for(rng, label), &[])
    }

    /// Encodes the certificate as PEM. `key` and `signer` are its own public key and the issuer's,
    /// as DER, and `label` seeds its serial number.
    pub fn to_signed_pem(&self, rng: &Rng, label: &str, key: &[u8], signer: &[u8]) -> String {
        let mut stream = rng.split(&format!("{label}, signed {}", self.not_before.as_micros()));
        let serial: Vec<u8> =
            random_bytes(&mut stream, 8).into_iter().map(|byte| byte & 0x7f).collect();
        let hash = |owner: &DistinguishedName| {
            random_bytes(&mut rng.split(&format!("key of {}", owner.common_name)), 20)
        };
        let tbs = der::sequence(&[
            der::value(0xa0, &der::integer(&[2])),
            der::integer(&serial),
            algorithm(&SHA256_RSA),
            self.issuer.to_der(),
            der::sequence(&[encode_time(self.not_before), encode_time(self.not_after)]),
            self.subject.to_der(),
            key.to_vec(),
            self.extensions(&hash(&self.subject), &hash(&self.issuer)),
        ]);
        let signature = der::bits(&signature(&tbs, signer));
        let outer = der::sequence(&[tbs, algorithm(&SHA256_RSA), signature]);
        der::to_pem("CERTIFICATE", &outer)
    }

    /// Parses the first certificate in a PEM file.
    pub fn from_pem(text: &str) -> Option<Self> {
        let bytes = der::from_pem("CERTIFICATE", text)?;
        let (_, outer, _) = der::split(&bytes)?;
        let (_, tbs, _) = der::split(outer)?;
        let parts = der::all(tbs);
        let [_, _, _, (_, issuer), (_, times), (_, subject), _, ..] = parts[..] else {
            return None;
        };
        let [(_, not_before), (_, not_after)] = der::all(times)[..] else { return None };
        let mut certificate = Self {
            subject: DistinguishedName::from_der(subject),
            issuer: DistinguishedName::from_der(issuer),
            not_before: instant(not_before)?,
            not_after: instant(not_after)?,
            usage: CertUsage::Authority,
            names: Vec::new(),
            addresses: Vec::new(),
        };
        for (_, extensions) in parts.iter().filter(|(tag, _)| *tag == 0xa3) {
            for (_, extension) in
                der::split(extensions).map(|it| der::all(it.1)).unwrap_or_default()
            {
                certificate.parse_extension(extension);
            }
        }
        Some(certificate)
    }

    fn parse_extension(&mut self, extension: &[u8]) {
        let parts = der::all(extension);
        let (Some((_, id)), Some((_, body))) = (parts.first(), parts.last()) else { return };
        let inside = der::split(body).map(|it| der::all(it.1)).unwrap_or_default();
        if *id == ALTERNATIVE_NAMES {
            for (tag, text) in inside {
                match (tag, <[u8; 4]>::try_from(text)) {
                    (0x87, Ok(address)) => self.addresses.push(address),
                    (0x82, _) => self.names.push(String::from_utf8_lossy(text).into_owned()),
                    _ => {}
                }
            }
        } else if *id == [0x55, 0x1d, 37] {
            let has = |last| inside.iter().any(|(_, purpose)| purpose.last() == Some(&last));
            self.usage = match (has(1), has(2)) {
                (true, true) => CertUsage::Peer,
                (true, false) => CertUsage::Server,
                _ => CertUsage::Client,
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn certificates_round_trip_through_pem() {
        let rng = Rng::new(1);
        let now = Time::from_secs(1_798_000_000);
        let authority = DistinguishedName::new("kubernetes");
        let client =
            DistinguishedName::with_organization("kubeadm:cluster-admins", "kubernetes-admin");
        let mut all = [
            Certificate::new(authority.clone(), authority.clone(), CertUsage::Authority, now),
            Certificate::new(client, authority.clone(), CertUsage::Client, now),
            Certificate::new(
                DistinguishedName::new("kube-apiserver"),
                authority,
                CertUsage::Server,
                now,
            ),
        ];
        all[2].names = vec!["kubernetes".into(), "kubernetes.default".into()];
        all[2].addresses = vec![[10, 96, 0, 1]];
        for certificate in all {
            let text = certificate.to_pem(&rng, "a");
            assert_eq!(Certificate::from_pem(&text), Some(certificate));
            (0..text.len()).step_by(37).for_each(|end| _ = Certificate::from_pem(&text[..end]));
        }
        assert_eq!(Certificate::from_pem("hello"), None);
        assert!((1600..1700).contains(&private_key_pem(&rng, "a").len()));
        assert!((440..460).contains(&public_key_pem(&rng, "a").len()));
    }
}
