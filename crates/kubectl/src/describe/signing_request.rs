//! `kubectl describe` for CertificateSigningRequests.
//!
//! Models kubectl/pkg/describe describeCertificateSigningRequest.

use std::net::{Ipv4Addr, Ipv6Addr};

use super::sheet::{Sheet, selector_of};
use crate::error::Error;
use crate::script::{Ctx, Flow};
use orrery_api::{Object, SigningRequest, Value, age};

/// The X.509 subject attributes, each with the last arc of its OID (2.5.4.n).
const SUBJECT: [(&str, u8); 7] = [
    ("Organization", SigningRequest::ORGANIZATION),
    ("Organizational Unit", 11),
    ("Country", 6),
    ("Locality", 7),
    ("Province", 8),
    ("StreetAddress", 9),
    ("PostalCode", 17),
];
/// The kinds of subject alternative name, each with its GeneralName tag.
const NAMES: [(&str, u8); 4] =
    [("DNS Names", 2), ("Email Addresses", 1), ("URIs", 6), ("IP Addresses", 7)];

pub fn describe(_: &mut Ctx<'_>, object: &Object, sheet: &mut Sheet) -> Flow<()> {
    let value = object.to_value();
    let (meta, spec) = (value.at("metadata"), value.at("spec"));
    let Some(request) = SigningRequest::of_field(spec.at("request").text()) else {
        let text = "Error parsing CSR: PEM block type must be CERTIFICATE REQUEST";
        return Err(Error::plain(text).into());
    };
    sheet.field(0, "Name", object.name());
    sheet.field(0, "Labels", selector_of(meta.at("labels")));
    sheet.field(0, "Annotations", selector_of(meta.at("annotations")));
    sheet.time(0, "CreationTimestamp", meta.at("creationTimestamp"));
    sheet.field(0, "Requesting User", spec.at("username").text());
    sheet.field_if(0, "Signer", spec.at("signerName").text());
    if let Some(seconds) = spec.at("expirationSeconds").as_int() {
        sheet.field(0, "Requested Duration", age::human(seconds));
    }
    sheet.field(0, "Status", state(value.at("status")));
    sheet.line(0, "Subject:");
    sheet.line(0, format!("\tCommon Name:\t{}", request.common_name()));
    sheet.line(0, format!("\tSerial Number:\t{}", request.attribute(5).concat()));
    for (title, number) in SUBJECT {
        list(title, &request.attribute(number), sheet);
    }
    if !request.names.is_empty() {
        sheet.line(0, "Subject Alternative Names:");
    }
    for (title, kind) in NAMES {
        let own = request.names.iter().filter(|(own, _)| *own == kind);
        let own: Vec<String> = own.map(|(kind, name)| shown(*kind, name)).collect();
        list(title, &own, sheet);
    }
    Ok(())
}

/// Writes one value per line, with the title on the first. Models printListHelper.
fn list(title: &str, values: &[impl AsRef<str>], sheet: &mut Sheet) {
    let mut title = format!("{title}:");
    for value in values {
        sheet.line(0, format!("\t{}\t{}", std::mem::take(&mut title), value.as_ref()));
    }
}

/// Formats a subject alternative name. IP addresses (tag 7) are stored as raw bytes.
fn shown(kind: u8, name: &[u8]) -> String {
    match (kind, <[u8; 4]>::try_from(name), <[u8; 16]>::try_from(name)) {
        (7, Ok(short), _) => Ipv4Addr::from(short).to_string(),
        (7, _, Ok(long)) => Ipv6Addr::from(long).to_string(),
        _ => String::from_utf8_lossy(name).into_owned(),
    }
}

/// Returns the CSR's status, such as `Approved,Issued`. Models extractCSRStatus.
fn state(status: &Value) -> String {
    let conditions = status.at("conditions").items();
    let is = |kind: &str| conditions.iter().any(|condition| condition.at("type").text() == kind);
    let mut state = match (is("Denied"), is("Approved")) {
        (true, _) => "Denied",
        (false, true) => "Approved",
        (false, false) => "Pending",
    }
    .to_owned();
    state += if is("Failed") { ",Failed" } else { "" };
    state += if status.at("certificate").text().is_empty() { "" } else { ",Issued" };
    state
}
