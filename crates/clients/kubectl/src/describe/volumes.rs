//! `kubectl describe`: the Volumes section of a pod or pod template.
//!
//! Models kubectl/pkg/describe describeVolumes.

use super::prefix_writer::{PrefixWriter, is_true, or_none, scalar};
use orrery_api::{Fields, Value};

/// Describes volumes. `space` is a template's extra indentation.
pub(super) fn describe(volumes: &[Value], space: &str, writer: &mut PrefixWriter) {
    if volumes.is_empty() {
        return writer.line(0, format!("{space}Volumes:\t<none>"));
    }
    writer.line(0, format!("{space}Volumes:"));
    let indent = if space.is_empty() { "" } else { " " };
    for volume in volumes {
        writer.line(1, format!("{indent}{}:", volume.at("name").text()));
        source(volume, writer);
    }
}

/// Describes a volume's source.
// long: one match arm per volume type.
pub(super) fn source(volume: &Value, writer: &mut PrefixWriter) {
    let mut write_source = |kind: &str, summary: &str, fields: &[(&str, String)]| {
        writer.field(2, "Type", format!("{kind} ({summary})"));
        for (name, value) in fields {
            writer.field(2, name, value);
        }
    };
    let fields = volume.as_map().into_iter().flat_map(|fields| fields.iter());
    let Some((key, source)) = fields.into_iter().find(|(key, _)| *key != "name") else { return };
    let text = |field: &str| scalar(source.at(field));
    match key.as_str() {
        "hostPath" => write_source(
            "HostPath",
            "bare host directory volume",
            &[("Path", text("path")), ("HostPathType", text("type"))],
        ),
        "emptyDir" => {
            let limit = text("sizeLimit");
            let limit = if limit.is_empty() { "<unset>".to_owned() } else { limit };
            write_source(
                "EmptyDir",
                "a temporary directory that shares a pod's lifetime",
                &[("Medium", text("medium")), ("SizeLimit", limit)],
            );
        }
        "secret" => write_source(
            "Secret",
            "a volume populated by a Secret",
            &[("SecretName", text("secretName")), ("Optional", format_optional(source))],
        ),
        "configMap" => write_source(
            "ConfigMap",
            "a volume populated by a ConfigMap",
            &[("Name", text("name")), ("Optional", format_optional(source))],
        ),
        "persistentVolumeClaim" => write_source(
            "PersistentVolumeClaim",
            "a reference to a PersistentVolumeClaim in the same namespace",
            &[
                ("ClaimName", text("claimName")),
                ("ReadOnly", is_true(source.at("readOnly")).to_string()),
            ],
        ),
        "projected" => {
            let summary = "a volume that contains injected data from multiple sources";
            write_source("Projected", summary, &[]);
            source
                .at("sources")
                .items()
                .iter()
                .for_each(|projection| projected(projection, writer));
        }
        "downwardAPI" => {
            write_source("DownwardAPI", "a volume populated by information about the pod", &[]);
            items(source.at("items").items(), writer);
        }
        "nfs" => write_source(
            "NFS",
            "an NFS mount that lasts the lifetime of a pod",
            &[
                ("Server", text("server")),
                ("Path", text("path")),
                ("ReadOnly", is_true(source.at("readOnly")).to_string()),
            ],
        ),
        "local" => write_source(
            "LocalVolume",
            "a persistent volume backed by local storage on a node",
            &[("Path", text("path"))],
        ),
        "image" => write_source(
            "Image",
            "a container image or OCI artifact",
            &[("Reference", text("reference")), ("PullPolicy", text("pullPolicy"))],
        ),
        "awsElasticBlockStore" => {
            write_source(
                "AWSElasticBlockStore",
                "a Persistent Disk resource in AWS",
                &cloud_disk_fields("VolumeID", source),
            );
        }
        "gcePersistentDisk" => write_source(
            "GCEPersistentDisk",
            "a Persistent Disk resource in Google Compute Engine",
            &cloud_disk_fields("PDName", source),
        ),
        "csi" => csi(source, writer),
        "ephemeral" => ephemeral(source, writer),
        _ => writer.field(2, "Type", "<unknown>"),
    }
}

/// Returns the fields of an AWS or GCE disk. `name` is the title of its ID field.
fn cloud_disk_fields<'a>(name: &'a str, source: &Value) -> [(&'a str, String); 4] {
    let id = if name == "PDName" { "pdName" } else { "volumeID" };
    let partition = source.at("partition").as_int().unwrap_or(0);
    [
        (name, scalar(source.at(id))),
        ("FSType", scalar(source.at("fsType"))),
        ("Partition", partition.to_string()),
        ("ReadOnly", is_true(source.at("readOnly")).to_string()),
    ]
}

fn csi(source: &Value, writer: &mut PrefixWriter) {
    writer.field(2, "Type", "CSI (a Container Storage Interface (CSI) volume source)");
    writer.field(2, "Driver", source.at("driver").text());
    writer.field(2, "FSType", source.at("fsType").text());
    if let Value::Str(handle) = source.at("volumeHandle") {
        writer.field(2, "VolumeHandle", handle);
    }
    writer.field(2, "ReadOnly", is_true(source.at("readOnly")));
    let attributes = source.at("volumeAttributes").as_map().into_iter().flat_map(Fields::iter);
    let mut pairs = attributes.map(|(key, value)| format!("{key}={}", value.text()));
    writer.field(2, "VolumeAttributes", pairs.next().unwrap_or_else(|| "<none>".to_owned()));
    pairs.for_each(|pair| writer.line(2, format!("\t{pair}")));
}

fn ephemeral(source: &Value, writer: &mut PrefixWriter) {
    const SUMMARY: &str =
        "an inline specification for a volume that gets created and deleted with the pod";
    let template = source.at("volumeClaimTemplate");
    let claim = template.at("spec");
    writer.field(2, "Type", format!("EphemeralVolume ({SUMMARY})"));
    writer.field(2, "StorageClass", claim.at("storageClassName").text());
    writer.field(2, "Volume", claim.at("volumeName").text());
    writer.pairs("    Labels", template.at_path(&["metadata", "labels"]));
    writer.annotations("    Annotations", template.at_path(&["metadata", "annotations"]));
    // Capacity and access modes come from the claim's status, which a template never has.
    writer.field(2, "Capacity", "");
    writer.field(2, "Access Modes", "");
    writer.field(2, "VolumeMode", claim.at("volumeMode").text());
}

fn format_optional(source: &Value) -> String {
    is_true(source.at("optional")).to_string()
}

fn projected(projection: &Value, writer: &mut PrefixWriter) {
    let secret = projection.at("secret");
    let map = projection.at("configMap");
    let token = projection.at("serviceAccountToken");
    if !secret.is_null() {
        writer.field(2, "SecretName", secret.at("name").text());
        writer.field(2, "Optional", format_optional(secret));
    } else if !map.is_null() {
        writer.field(2, "ConfigMapName", map.at("name").text());
        writer.field(2, "Optional", format_optional(map));
    } else if !token.is_null() {
        writer.field(2, "TokenExpirationSeconds", scalar(token.at("expirationSeconds")));
    } else if !projection.at("downwardAPI").is_null() {
        writer.field(2, "DownwardAPI", "true");
    }
}

fn items(items: &[Value], writer: &mut PrefixWriter) {
    let none = if items.is_empty() { " <none>" } else { "" };
    writer.line(2, format!("Items:{none}"));
    for item in items {
        let field = item.at_path(&["fieldRef", "fieldPath"]).text();
        let resource = item.at_path(&["resourceFieldRef", "resource"]).text();
        let from = if field.is_empty() { resource } else { field };
        writer.line(3, format!("{} -> {}", or_none(from), item.at("path").text()));
    }
}
