//! Validation of volume sources backed by storage systems. Models the validate…VolumeSource
//! functions of pkg/apis/core/validation/validation.go.

use super::super::common::{csi_driver_name, require_fields};
use super::{Errors, Field, dns_label};
use orrery_api::formats as text;

/// Validates a `gcePersistentDisk` source.
pub(super) fn gce_disk(source: &Field, errors: &mut Errors) {
    require_fields(source, &["pdName"], errors);
    byte_range(&source.at("partition"), 1, errors);
}

/// Validates an `awsElasticBlockStore` source.
pub(super) fn aws_disk(source: &Field, errors: &mut Errors) {
    require_fields(source, &["volumeID"], errors);
    byte_range(&source.at("partition"), 1, errors);
}

/// Validates an `iscsi` source.
pub(super) fn iscsi(source: &Field, errors: &mut Errors) {
    require_fields(source, &["targetPortal"], errors);
    let iqn = source.at("iqn");
    if iqn.is_empty() {
        errors.required(&iqn, "");
    } else {
        iscsi_qualified_name(&iqn, errors);
    }
    byte_range(&source.at("lun"), 0, errors);
    let chap = ["chapAuthDiscovery", "chapAuthSession"];
    if chap.iter().any(|name| source.at(name).is_true()) && !source.at("secretRef").is_set() {
        errors.required(&source.at("secretRef"), "");
    }
    let initiator = source.value.at("initiatorName");
    if !initiator.is_null() {
        iscsi_qualified_name(&source.called("initiatorname", initiator), errors);
    }
}

fn iscsi_qualified_name(name: &Field, errors: &mut Errors) {
    let text = name.text();
    let detail = match text.get(..3) {
        Some("iqn") if !is_iqn(text) => "must be valid format",
        Some(kind @ ("eui" | "naa")) => {
            let digits = if kind == "eui" { 16 } else { 32 };
            let rest = text.get(4..).unwrap_or("");
            if rest.len() == digits && rest.bytes().all(|b| b.is_ascii_alphanumeric()) {
                return;
            }
            "must be valid format"
        }
        Some("iqn") => return,
        _ => "must be valid format starting with iqn, eui, or naa",
    };
    errors.invalid(name, text, detail);
}

/// Returns whether `text` is an iSCSI qualified name such as `iqn.2001-04.com.example:storage`.
fn is_iqn(text: &str) -> bool {
    let is_digits = |part: Option<&str>, count| {
        part.is_some_and(|part| part.len() == count && part.bytes().all(|b| b.is_ascii_digit()))
    };
    let Some((authority, target)) = text[3..].strip_prefix('.').and_then(|t| t.split_once(':'))
    else {
        return false;
    };
    let has_date = is_digits(authority.get(..4), 4)
        && authority.get(4..5) == Some("-")
        && is_digits(authority.get(5..7), 2)
        && authority.get(7..8) == Some(".");
    let host = authority.get(8..).unwrap_or("");
    let is_host = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'.';
    let is_target = |c: char| !",;*&$|".contains(c) && !c.is_whitespace();
    has_date
        && !host.is_empty()
        && host.bytes().all(is_host)
        && !target.is_empty()
        && target.chars().all(is_target)
}

/// Validates a `glusterfs` source.
pub(super) fn glusterfs(source: &Field, errors: &mut Errors) {
    require_fields(source, &["endpoints", "path"], errors);
}

/// Validates a `flocker` source.
pub(super) fn flocker(source: &Field, errors: &mut Errors) {
    let name = source.at("datasetName");
    let uuid = source.at("datasetUUID");
    match (name.is_empty(), uuid.is_empty()) {
        (true, true) => errors.required(source, "one of datasetName and datasetUUID is required"),
        (false, false) => {
            let detail = "datasetName and datasetUUID can not be specified simultaneously";
            errors.invalid(source, "resource", detail);
        }
        _ => {}
    }
    if name.text().contains('/') {
        errors.invalid(&name, name.text(), "must not contain '/'");
    }
}

/// Validates a `cinder` (OpenStack) source.
pub(super) fn cinder(source: &Field, errors: &mut Errors) {
    require_fields(source, &["volumeID"], errors);
    let secret = source.at("secretRef");
    if secret.is_set() {
        require_fields(&secret, &["name"], errors);
    }
}

/// Validates a `quobyte` source.
pub(super) fn quobyte(source: &Field, errors: &mut Errors) {
    const PAIRS: &str = "must be a host:port pair or multiple pairs separated by commas";
    let registry = source.at("registry");
    let tenant = source.at("tenant");
    if registry.is_empty() {
        errors.required(&registry, PAIRS);
    } else if tenant.text().len() >= 65 {
        let detail = "must be a UUID and may not exceed a length of 64 characters";
        errors.required(&tenant, detail);
    } else {
        let is_pair = |pair: &&str| pair.matches(':').count() == 1 || pair.contains("]:");
        for _ in registry.text().split(',').filter(|pair| !is_pair(pair)) {
            errors.invalid(&registry, registry.text(), PAIRS);
        }
    }
    require_fields(source, &["volume"], errors);
}

/// Validates an `fc` source.
pub(super) fn fibre_channel(source: &Field, errors: &mut Errors) {
    let names = source.at("targetWWNs");
    let ids = source.at("wwids");
    let lun = source.at("lun");
    match (names.is_empty(), ids.is_empty()) {
        (true, true) => {
            let detail = "must specify either targetWWNs or wwids, but not both";
            errors.required(&names, detail);
        }
        (false, false) => {
            let detail = "targetWWNs and wwids can not be specified simultaneously";
            errors.invalid(&names, &names, detail);
        }
        _ => {}
    }
    if !names.is_empty() {
        if lun.is_set() {
            byte_range(&lun, 0, errors);
        } else {
            errors.required(&lun, "lun is required if targetWWNs is specified");
        }
    }
}

/// Validates a `flexVolume` source, the predecessor of CSI.
pub(super) fn flex(source: &Field, errors: &mut Errors) {
    require_fields(source, &["driver"], errors);
    for (key, option) in source.at("options").entries() {
        let namespace = key.split_once('/').map_or(key.as_str(), |(namespace, _)| namespace);
        let normalized = format!(".{}", namespace.to_lowercase());
        if normalized.ends_with(".kubernetes.io") || normalized.ends_with(".k8s.io") {
            let detail = "kubernetes.io and k8s.io namespaces are reserved";
            errors.invalid(&option, key.as_str(), detail);
        }
    }
}

/// Validates an `azureDisk` source.
pub(super) fn azure_disk(source: &Field, errors: &mut Errors) {
    const MANAGED: &str = "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/\
                           microsoft.compute/disks/{disk-id}";
    const BLOB: &str =
        "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd";
    require_fields(source, &["diskName", "diskURI"], errors);
    for (name, values) in [
        ("cachingMode", ["None", "ReadOnly", "ReadWrite"]),
        ("kind", ["Dedicated", "Managed", "Shared"]),
    ] {
        let field = source.at(name);
        if field.is_set() && !values.contains(&field.text()) {
            errors.not_supported(&field, field.text(), &values);
        }
    }
    let kind = source.at("kind");
    let uri = source.at("diskURI");
    if kind.is_set() {
        let (prefix, pattern) = match kind.text() {
            "Managed" => ("/subscriptions/", MANAGED),
            _ => ("https://", BLOB),
        };
        if !uri.text().starts_with(prefix) {
            errors.not_supported(&uri, uri.text(), &[pattern]);
        }
    }
}

/// Validates a `storageos` source.
pub(super) fn storage_os(source: &Field, errors: &mut Errors) {
    require_fields(source, &["volumeName"], errors);
    for name in ["volumeName", "volumeNamespace"] {
        let field = source.at(name);
        if !field.is_empty() {
            dns_label(&field, errors);
        }
    }
    let secret = source.at("secretRef");
    if secret.is_set() {
        require_fields(&secret, &["name"], errors);
    }
}

/// Validates an inline `csi` source.
pub(super) fn csi(source: &Field, errors: &mut Errors) {
    csi_driver_name(&source.at("driver"), errors);
    let secret = source.at("nodePublishSecretRef");
    if secret.is_set() {
        let name = secret.at("name");
        if name.is_empty() {
            errors.required(&name, "");
        } else {
            errors.each(&name, text::dns1123_subdomain(name.text()));
        }
    }
}

/// Requires a number in `0..=255`. `reported_min` only changes the lower bound in the message.
fn byte_range(field: &Field, reported_min: i64, errors: &mut Errors) {
    if let Some(number) = field.int().filter(|number| !(0..=255).contains(number)) {
        errors.invalid(field, number, format!("must be between {reported_min} and 255, inclusive"));
    }
}
