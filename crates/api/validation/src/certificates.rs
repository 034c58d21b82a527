//! Validation of CertificateSigningRequests. Models pkg/apis/certificates/validation/validation.go.
//!
//! The request's self-signature is not verified, since that needs real cryptography.

use super::common::{distinct, one_of, path_segment};
use super::{Errors, Field, Rules, meta};
use orrery_api::formats::{self as text, Messages};
use orrery_api::{base64, quote};
use orrery_sim::VecSet;

pub(super) const RULES: Rules = Rules { create, update, status: update };

const DOMAIN_MAX: usize = 253;
/// Maximum length of a signer name, `<domain>/<namespace>.<name>`.
const SIGNER_MAX: usize = 253 + 1 + 63 + 1 + 253;
const EXPIRATION_SECONDS_MIN: i64 = 600;
const REQUEST: &str = "CERTIFICATE REQUEST";
const CERTIFICATE: &str = "CERTIFICATE";
const APPROVED: &str = "Approved";
const DENIED: &str = "Denied";
const USAGES: [&str; 23] = [
    "any",
    "cert sign",
    "client auth",
    "code signing",
    "content commitment",
    "crl sign",
    "data encipherment",
    "decipher only",
    "digital signature",
    "email protection",
    "encipher only",
    "ipsec end system",
    "ipsec tunnel",
    "ipsec user",
    "key agreement",
    "key encipherment",
    "microsoft sgc",
    "netscape sgc",
    "ocsp signing",
    "s/mime",
    "server auth",
    "signing",
    "timestamping",
];

/// Models validateCertificateSigningRequest.
fn create(request: &Field, errors: &mut Errors) {
    let any_name = |_: &str, _: bool| Messages::new();
    meta::create(&request.at("metadata"), false, any_name, errors);
    let spec = request.at("spec");
    let text = spec.at("request");
    if let Some(detail) = request_error(text.text()) {
        errors.invalid(&text, &text, detail);
    }
    usages(&spec.at("usages"), errors);
    signer(&spec.at("signerName"), errors);
    let expiration = spec.at("expirationSeconds");
    if let Some(seconds) = expiration.int().filter(|seconds| *seconds < EXPIRATION_SECONDS_MIN) {
        let detail = "may not specify a duration less than 600 seconds (10 minutes)";
        errors.invalid(&expiration, seconds, detail);
    }
    status(&request.at("status"), errors);
    // Any name that is a valid path segment is allowed. This check runs last.
    if errors.is_empty() {
        let metadata = request.at("metadata");
        path_segment(&metadata.at("name"), errors);
    }
}

/// Models validateCertificateSigningRequestUpdate. The spec cannot change, so it is not
/// revalidated.
fn update(request: &Field, old: &Field, errors: &mut Errors) {
    let new_status = request.at("status");
    let before = old.at("status");
    status(&new_status, errors);
    let conditions = new_status.at("conditions");
    for kind in [APPROVED, DENIED, "Failed"] {
        let count = |status: &Field| {
            let all = status.value.at("conditions").items();
            all.iter().filter(|condition| condition.at("type").text() == kind).count()
        };
        if count(&new_status) < count(&before) {
            let detail = format!("updates may not remove a condition of type {}", quote(kind));
            errors.forbidden(&conditions, &detail);
        }
    }
    let certificate = new_status.at("certificate");
    let before = before.at("certificate");
    if !before.is_empty() && certificate.text() != before.text() {
        let detail = "updates may not modify existing certificate content";
        errors.forbidden(&certificate, detail);
    }
    meta::update(&request.at("metadata"), &old.at("metadata"), errors);
}

fn usages(usages: &Field, errors: &mut Errors) {
    if usages.is_empty() {
        errors.required(usages, "");
    }
    usages.items().for_each(|usage| one_of(&usage, &USAGES, errors));
    let mut seen = VecSet::new();
    for usage in usages.items() {
        distinct(&usage, &mut seen, errors);
    }
}

/// Models ValidateCertificateSigningRequestSignerName.
fn signer(signer: &Field, errors: &mut Errors) {
    let name = signer.text();
    if name.is_empty() {
        return errors.required(signer, "");
    }
    if name == "kubernetes.io/legacy-unknown" {
        let detail = "the legacy signerName is not allowed via this API version";
        return errors.invalid(signer, name, detail);
    }
    let Some((domain, path)) = name.split_once('/').filter(|(_, path)| !path.contains('/')) else {
        let detail = "must be a fully qualified domain and path of the form \
                      'example.com/signer-name'";
        return errors.invalid(signer, name, detail);
    };
    if domain.len() > DOMAIN_MAX {
        errors.too_long(signer, DOMAIN_MAX);
    }
    labels(signer, domain, text::dns1123_label, errors);
    if !domain.contains('.') {
        let detail = "should be a domain with at least two segments separated by dots";
        errors.invalid(signer, domain, detail);
    }
    labels(signer, path, text::dns1123_subdomain, errors);
    if name.len() > SIGNER_MAX {
        errors.too_long(signer, SIGNER_MAX);
    }
}

/// Reports the first dot-separated label in `part` that fails `check`.
fn labels(signer: &Field, part: &str, check: fn(&str) -> Messages, errors: &mut Errors) {
    let results = part.split('.').map(|label| (label, check(label)));
    if let Some((label, messages)) = results.into_iter().find(|(_, found)| !found.is_empty()) {
        for message in messages {
            errors.invalid(signer, part, format!("validating label {}: {message}", quote(label)));
        }
    }
}

/// Models validateConditions and validateCertificate.
fn status(status: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for condition in status.at("conditions").items() {
        let kind = condition.at("type");
        let condition_status = condition.at("status");
        if kind.is_empty() {
            errors.required(&kind, "");
        }
        let allowed: &[&str] = match kind.text() {
            APPROVED | DENIED | "Failed" => &["True"],
            _ => &["False", "True", "Unknown"],
        };
        match condition_status.is_empty() {
            true => errors.required(&condition_status, ""),
            false => one_of(&condition_status, allowed, errors),
        }
        let other = if kind.text() == APPROVED { DENIED } else { APPROVED };
        if matches!(kind.text(), APPROVED | DENIED) && seen.contains(other) {
            let detail = "Approved and Denied conditions are mutually exclusive";
            errors.invalid(&status.at("conditions"), kind.text(), detail);
        }
        distinct(&kind, &mut seen, errors);
    }
    let certificate = status.at("certificate");
    if !certificate.is_empty() {
        let detail = match decode_pem(certificate.text()) {
            Some((kind, _)) if kind == CERTIFICATE => return,
            Some((kind, _)) => {
                format!("only CERTIFICATE PEM blocks are allowed, found {}", quote(&kind))
            }
            None => "must contain at least one CERTIFICATE PEM block".into(),
        };
        errors.invalid(&certificate, "<certificate data>", detail);
    }
}

/// Returns the parse error of a base64-encoded PEM request, if any. Checks only the PEM type and
/// the outermost ASN.1 length. Models ParseCSR and encoding/asn1 Unmarshal.
fn request_error(text: &str) -> Option<&'static str> {
    let Some((_, bytes)) = decode_pem(text).filter(|(kind, _)| kind == REQUEST) else {
        return Some("PEM block type must be CERTIFICATE REQUEST");
    };
    let (start, length) = match &bytes[..] {
        [] => return Some("asn1: syntax error: sequence truncated"),
        [_, length @ ..0x80, ..] => (2, usize::from(*length)),
        [_, digits, rest @ ..] if usize::from(digits & 0x7f) <= rest.len().min(4) => {
            let digits = usize::from(digits & 0x7f);
            let length = rest[..digits].iter().fold(0, |sum, b| sum << 8 | usize::from(*b));
            (2 + digits, length)
        }
        _ => return Some("asn1: syntax error: truncated tag or length"),
    };
    match (bytes.len() - start).cmp(&length) {
        std::cmp::Ordering::Less => Some("asn1: syntax error: data truncated"),
        std::cmp::Ordering::Equal => None,
        std::cmp::Ordering::Greater => Some("asn1: syntax error: trailing data"),
    }
}

/// Returns the type and bytes of the first PEM block in base64-encoded data. Models encoding/pem
/// Decode.
fn decode_pem(encoded: &str) -> Option<(String, Vec<u8>)> {
    let text = String::from_utf8(base64::decode(encoded).ok()?).ok()?;
    let (before, rest) = text.split_once("-----BEGIN ")?;
    let (kind, rest) = rest.split_once("-----")?;
    let (body, _) =
        rest.strip_prefix(['\r', '\n'])?.split_once(&format!("-----END {kind}-----"))?;
    if !before.is_empty() && !before.ends_with('\n') {
        return None;
    }
    Some((kind.to_owned(), base64::decode(body.trim()).ok()?))
}
