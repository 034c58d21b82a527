//! `openssl genrsa`, `genpkey`, `rsa` and `pkey`: generates and prints RSA keys, identified by
//! modulus.

use super::super::{Look, Outcome};
use super::Args;
use crate::certificate;
use orrery_api::der::{self, tag};

const OPENSSL: &str = "PRIVATE KEY";
const TRADITIONAL: &str = "RSA PRIVATE KEY";

/// Extracts the modulus from a PEM private key in PKCS #1 or PKCS #8 form.
pub fn modulus(text: &str) -> Option<Vec<u8>> {
    let inner = match der::from_pem(TRADITIONAL, text) {
        Some(bytes) => bytes,
        None => {
            let bytes = der::from_pem(OPENSSL, text)?;
            let (_, parts, _) = der::split(&bytes)?;
            der::all(parts).get(2)?.1.to_vec()
        }
    };
    let (_, parts, _) = der::split(&inner)?;
    der::all(parts).get(1).map(|(_, number)| number.to_vec())
}

/// Generates a PKCS #8 private key, as OpenSSL 3 does, seeded by file name, host and time.
pub fn fresh(look: &Look<'_>, name: &str) -> String {
    let label = format!("{name} on {} at {}", look.hostname, look.now.as_micros());
    let inner =
        der::from_pem(TRADITIONAL, &certificate::key(look.luck, &label)).unwrap_or_default();
    let parts = [
        der::integer(&[]),
        certificate::algorithm(&certificate::RSA),
        der::value(tag::OCTETS, &inner),
    ];
    der::to_pem(OPENSSL, &der::sequence(&parts))
}

/// Returns the DER-encoded public key of a PEM private key.
pub fn public(text: &str) -> Option<Vec<u8>> {
    let number = modulus(text)?;
    Some(certificate::public(&number))
}

/// Runs `openssl genrsa [-out FILE] [BITS]` or `openssl genpkey -algorithm RSA`.
pub fn make(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    let name = args.value("out");
    let text = fresh(look, name.unwrap_or_default());
    match name {
        Some(_) => super::write_output(args, look, text),
        None => Outcome::said(text),
    }
}

/// Runs `openssl rsa` or `openssl pkey`, which print a key.
pub fn show(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    let (file, text) = super::read_input(args, look);
    let Some(text) = text else {
        return Outcome::failed(1, format!("Could not read private key from {file}\n"));
    };
    let Some(number) = modulus(&text) else {
        return Outcome::failed(1, format!("Could not find private key from {file}\n"));
    };
    let mut out = String::new();
    if args.has("modulus") {
        out += &format!("Modulus={}\n", super::hex(&number).to_uppercase().trim_start_matches('0'));
    }
    if args.has("check") {
        out += "RSA key ok\n";
    }
    if !args.has("noout") {
        out += &match args.has("pubout") {
            true => der::to_pem("PUBLIC KEY", &certificate::public(&number)),
            false => text.to_string(),
        };
    }
    match args.value("out") {
        Some(_) => super::write_output(args, look, out),
        None => Outcome::said(out),
    }
}
