//! `kubectl describe` for CertificateSigningRequests.
//!
//! Models kubectl/pkg/describe describeCertificateSigningRequest.

use std::net::{Ipv4Addr, Ipv6Addr};

use super::prefix_writer::{PrefixWriter, format_labels};
use crate::error::Error;
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value, age};
use orrery_pki::SigningRequest;

/// The X.509 subject attributes, each with the last arc of its OID (2.5.4.n).
const SUBJECT_ATTRIBUTES: [(&str, u8); 7] = [
    ("Organization", SigningRequest::ORGANIZATION),
    ("Organizational Unit", 11),
    ("Country", 6),
    ("Locality", 7),
    ("Province", 8),
    ("StreetAddress", 9),
    ("PostalCode", 17),
];
/// The kinds of subject alternative name, each with its GeneralName tag.
const SAN_KINDS: [(&str, u8); 4] =
    [("DNS Names", 2), ("Email Addresses", 1), ("URIs", 6), ("IP Addresses", 7)];

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let meta = value.at("metadata");
    let spec = value.at("spec");
    let Some(request) = SigningRequest::of_field(spec.at("request").text()) else {
        let text = "Error parsing CSR: PEM block type must be CERTIFICATE REQUEST";
        return Err(Error::plain(text).into());
    };
    writer.field(0, "Name", object.name());
    writer.field(0, "Labels", format_labels(meta.at("labels")));
    writer.field(0, "Annotations", format_labels(meta.at("annotations")));
    writer.time(0, "CreationTimestamp", meta.at("creationTimestamp"));
    writer.field(0, "Requesting User", spec.at("username").text());
    writer.field_if_set(0, "Signer", spec.at("signerName").text());
    if let Some(seconds) = spec.at("expirationSeconds").as_int() {
        writer.field(0, "Requested Duration", age::human(seconds));
    }
    writer.field(0, "Status", state(value.at("status")));
    writer.line(0, "Subject:");
    writer.line(0, format!("\tCommon Name:\t{}", request.common_name()));
    writer.line(0, format!("\tSerial Number:\t{}", request.attribute(5).concat()));
    for (title, number) in SUBJECT_ATTRIBUTES {
        list(title, &request.attribute(number), writer);
    }
    if !request.names.is_empty() {
        writer.line(0, "Subject Alternative Names:");
    }
    for (title, kind) in SAN_KINDS {
        let sans = request.names.iter().filter(|(sans, _)| *sans == kind);
        let sans: Vec<String> = sans.map(|(kind, name)| format_san(*kind, name)).collect();
        list(title, &sans, writer);
    }
    Ok(())
}

/// Writes one value per line, with the title on the first. Models printListHelper.
fn list(title: &str, values: &[impl AsRef<str>], writer: &mut PrefixWriter) {
    let mut title = format!("{title}:");
    for value in values {
        writer.line(0, format!("\t{}\t{}", std::mem::take(&mut title), value.as_ref()));
    }
}

/// Formats a subject alternative name. IP addresses (tag 7) are stored as raw bytes.
fn format_san(kind: u8, name: &[u8]) -> String {
    match (kind, <[u8; 4]>::try_from(name), <[u8; 16]>::try_from(name)) {
        (7, Ok(v4), _) => Ipv4Addr::from(v4).to_string(),
        (7, _, Ok(v6)) => Ipv6Addr::from(v6).to_string(),
        _ => String::from_utf8_lossy(name).into_owned(),
    }
}

/// Returns the CSR's status, such as `Approved,Issued`. Models extractCSRStatus.
fn state(status: &Value) -> String {
    let conditions = status.at("conditions").items();
    let has_condition =
        |kind: &str| conditions.iter().any(|condition| condition.at("type").text() == kind);
    let mut state = match (has_condition("Denied"), has_condition("Approved")) {
        (true, _) => "Denied",
        (false, true) => "Approved",
        (false, false) => "Pending",
    }
    .to_owned();
    state += if has_condition("Failed") { ",Failed" } else { "" };
    state += if status.at("certificate").text().is_empty() { "" } else { ",Issued" };
    state
}
