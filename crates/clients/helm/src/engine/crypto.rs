//! Sprig's functions that generate keys, certificates and password hashes.
//!
//! Invariant: a result has the real form and secures nothing, and the cluster trusts none of these
//! certificates.
//!
//! Departures: there are no DSA keys, and certificates leave out IPv6 addresses.

use super::functions::Found;
use super::{Failure, Functions, Returned, data, numbers};
use orrery_api::bytes::to_text;
use orrery_api::{Value, base64};
use orrery_cli_runtime::printers::go_template::{Runtime, TemplateValue};
use orrery_pki::der::{self, tag};
use orrery_pki::issue::{
    CertUsage, Certificate, DistinguishedName, private_key_pem, public_key_der,
};
use orrery_pki::key;
use orrery_sim::Duration;
use std::net::IpAddr;

/// The steps charged for a key, a certificate or a hash.
const STEPS: u64 = 10_000;
/// The longest validity, which ends in a year of four digits.
const DAYS_MAX: i64 = 2_000_000;
const P256: [u8; 8] = [0x2a, 0x86, 0x48, 0xce, 0x3d, 3, 1, 7];
const ED25519: [u8; 3] = [0x2b, 0x65, 0x70];

impl Functions<'_> {
    pub(super) fn crypto(
        &mut self,
        run: &mut Runtime,
        name: &str,
        args: &[TemplateValue],
    ) -> Found {
        let text = |at: usize| args[at].text();
        if name.starts_with("gen") || matches!(name, "bcrypt" | "htpasswd") {
            run.budget.step(STEPS)?;
        }
        Ok(Some(match name.trim_end_matches("WithKey") {
            "bcrypt" => data(self.bcrypt()?),
            "htpasswd" if text(0).contains(':') => data(format!("invalid username: {}", text(0))),
            "htpasswd" => data(format!("{}:{}", text(0), self.bcrypt()?)),
            "genPrivateKey" if text(0) == "dsa" => return Ok(None),
            "genPrivateKey" => data(self.private_key(text(0))),
            "genCA" | "genSelfSignedCert" | "genSignedCert" => self.certificate(run, name, args)?,
            "buildCustomCert" => {
                let decoded = |at, what| match base64::decode(text(at)) {
                    Ok(bytes) => Ok(to_text(&bytes)),
                    Err(_) => Err(format!("unable to decode base64 {what}")),
                };
                let certificate = decoded(0, "certificate")?;
                subject_of(&certificate)?;
                pair(run, certificate, decoded(1, "private key")?)?
            }
            _ => return Ok(None),
        }))
    }

    fn bcrypt(&mut self) -> Result<String, Failure> {
        Ok(format!("$2a$10${}", self.random("randAlphaNum", &[TemplateValue::Int(53)])?.text()))
    }

    fn private_key(&mut self, algorithm: &str) -> String {
        let secret: Vec<u8> = (0..32).map(|_| self.rng.next_u64() as u8).collect();
        let secret = der::value(tag::OCTETS, &secret);
        match algorithm {
            "" | "rsa" => private_key_pem(&self.rng, &base64::encode(&secret)),
            "ecdsa" => {
                let curve = der::value(0xa0, &der::value(tag::OID, &P256));
                der::to_pem("EC PRIVATE KEY", &der::sequence(&[der::integer(&[1]), secret, curve]))
            }
            "ed25519" => {
                let curve = der::sequence(&[der::value(tag::OID, &ED25519)]);
                let parts = [der::integer(&[]), curve, der::value(tag::OCTETS, &secret)];
                der::to_pem(key::PKCS8_LABEL, &der::sequence(&parts))
            }
            other => format!("Unknown type {other}"),
        }
    }

    /// The arguments are `NAME [ADDRESSES NAMES] DAYS [CA] [KEY]`.
    fn certificate(&mut self, run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Returned {
        let key = match args.last().filter(|_| name.ends_with("WithKey")) {
            Some(given) => given.text().to_owned(),
            None => self.private_key("rsa"),
        };
        let is_authority = name.starts_with("genCA");
        let days = numbers::int(&args[if is_authority { 1 } else { 3 }]).clamp(0, DAYS_MAX);
        let mut certificate = Certificate {
            subject: DistinguishedName::new(args[0].text()),
            issuer: DistinguishedName::new(args[0].text()),
            not_before: self.now,
            not_after: self.now + Duration::from_secs(days.unsigned_abs() * 86_400),
            usage: if is_authority { CertUsage::Authority } else { CertUsage::Peer },
            names: Vec::new(),
            addresses: Vec::new(),
        };
        if !is_authority {
            for address in run.freeze(&args[1])?.items().iter().map(Value::text) {
                let parsed = address.parse().map_err(|_| format!("error parsing ip: {address}"))?;
                if let IpAddr::V4(address) = parsed {
                    certificate.addresses.push(address.octets());
                }
            }
            let names = run.freeze(&args[2])?;
            certificate.names.extend(names.items().iter().map(|it| it.text().to_owned()));
        }
        let mut signer = public_key(&key);
        if name.starts_with("genSignedCert") {
            let authority = run.freeze(&args[4])?;
            certificate.issuer = subject_of(authority.at("Cert").text())?;
            signer = public_key(authority.at("Key").text());
        }
        pair(run, certificate.to_signed_pem(&self.rng, &key, &public_key(&key), &signer), key)
    }
}

/// Returns the public key of a private one. An RSA key stands in for other algorithms.
fn public_key(pem: &str) -> Vec<u8> {
    let stand_in = || orrery_pki::certificate::signature(pem.as_bytes(), &[]);
    public_key_der(&key::modulus(pem).unwrap_or_else(stand_in))
}

fn subject_of(pem: &str) -> Result<DistinguishedName, String> {
    Ok(Certificate::from_pem(pem).ok_or("unable to decode certificate")?.subject)
}

fn pair(run: &mut Runtime, certificate: String, key: String) -> Returned {
    run.budget.allocate(certificate.len() + key.len())?;
    Ok(run.thaw(&Value::map([("Cert", certificate.into()), ("Key", key.into())]))?)
}
