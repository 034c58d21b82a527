//! Validation of environment variables. Models pkg/apis/core/validation/validation.go ValidateEnv
//! and ValidateEnvFrom.

use super::{Errors, Field};
use orrery_api::formats as text;
use orrery_api::{Quantity, Value};
use orrery_sim::VecMap;

/// Pod fields allowed in an environment variable's `fieldRef`, sorted.
const VARIABLE_FIELDS: [&str; 9] = [
    "metadata.name",
    "metadata.namespace",
    "metadata.uid",
    "spec.nodeName",
    "spec.serviceAccountName",
    "status.hostIP",
    "status.hostIPs",
    "status.podIP",
    "status.podIPs",
];

/// All pod fields that the downward API recognizes.
const DOWNWARD_API_FIELDS: [&str; 15] = [
    "metadata.annotations",
    "metadata.labels",
    "metadata.name",
    "metadata.namespace",
    "metadata.uid",
    "spec.nodeName",
    "spec.restartPolicy",
    "spec.serviceAccountName",
    "spec.schedulerName",
    "status.phase",
    "status.hostIP",
    "status.hostIPs",
    "status.podIP",
    "status.podIPs",
    "spec.host",
];

/// Resources allowed in a `resourceFieldRef`, sorted.
const RESOURCES: [&str; 6] = [
    "limits.cpu",
    "limits.ephemeral-storage",
    "limits.memory",
    "requests.cpu",
    "requests.ephemeral-storage",
    "requests.memory",
];

/// Divisors allowed for resources measured in bytes.
const BYTE_DIVISORS: [&str; 13] =
    ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"];

/// Validates `env`.
pub(super) fn variables(variables: &Field, errors: &mut Errors) {
    for variable in variables.items() {
        let name = variable.at("name");
        if name.is_empty() {
            errors.required(&name, "");
        } else {
            errors.each(&name, text::variable_name(name.text()));
        }
        let source = variable.at("valueFrom");
        if source.is_set() {
            value_from(&source, !variable.at("value").is_empty(), errors);
        }
    }
}

/// Validates `envFrom`.
pub(super) fn sources(sources: &Field, errors: &mut Errors) {
    for source in sources.items() {
        let prefix = source.at("prefix");
        if !prefix.is_empty() {
            errors.each(&prefix, text::variable_name(prefix.text()));
        }
        let mut count = 0;
        for kind in ["configMapRef", "secretRef"] {
            let reference = source.at(kind);
            if reference.is_set() {
                count += 1;
                let name = reference.at("name");
                if name.is_empty() {
                    errors.required(&name, "");
                } else {
                    errors.each(&name, text::name_is_subdomain(name.text(), true));
                }
            }
        }
        match count {
            0 => errors.invalid(sources, "", "must specify one of: `configMapRef` or `secretRef`"),
            1 => {}
            _ => {
                errors.invalid(sources, "", "may not have more than one field specified at a time")
            }
        }
    }
}

/// Validates a `fieldRef`. Models validateObjectFieldSelector.
pub(super) fn field_ref(reference: &Field, allowed: &[&str], errors: &mut Errors) {
    let version = reference.at("apiVersion");
    let path = reference.at("fieldPath");
    for needed in [&version, &path] {
        if needed.is_empty() {
            return errors.required(needed, "");
        }
    }
    let label = match convert_field_label(version.text(), path.text()) {
        Ok(label) => label,
        Err(error) => {
            let detail = format!("error converting fieldPath: {error}");
            return errors.invalid(&path, path.text(), detail);
        }
    };
    match split_subscript(label) {
        Some(("metadata.annotations", key)) => {
            errors.each_of(
                reference,
                &key.to_lowercase(),
                text::qualified_name(&key.to_lowercase()),
            );
        }
        Some(("metadata.labels", key)) => {
            errors.each_of(reference, key, text::qualified_name(key));
        }
        Some((other, _)) => errors.invalid(reference, other, "does not support subscript"),
        None if !allowed.contains(&label) => errors.not_supported(&path, label, allowed),
        None => {}
    }
}

/// Validates a `resourceFieldRef`. Models validateContainerResourceFieldSelector.
pub(super) fn resource_ref(reference: &Field, in_volume: bool, errors: &mut Errors) {
    let container = reference.at("containerName");
    let resource = reference.at("resource");
    let name = resource.text();
    let is_huge_pages =
        name.starts_with("requests.hugepages-") || name.starts_with("limits.hugepages-");
    if in_volume && container.is_empty() {
        errors.required(&container, "");
    } else if name.is_empty() {
        errors.required(&resource, "");
    } else if !RESOURCES.contains(&name) && !is_huge_pages {
        errors.not_supported(&resource, name, &RESOURCES);
    }
    divisor(&reference.at("divisor"), name, is_huge_pages, errors);
}

/// Models validateContainerResourceDivisor.
fn divisor(divisor: &Field, resource: &str, is_huge_pages: bool, errors: &mut Errors) {
    let Some(unit) = Quantity::parse(divisor.text()).filter(|unit| !unit.is_zero()) else {
        return;
    };
    let unit = unit.to_string();
    let kind = match resource {
        "limits.cpu" | "requests.cpu" => {
            if unit != "1m" && unit != "1" {
                let detail = "only divisor's values 1m and 1 are supported with the cpu resource";
                errors.invalid(divisor, resource, detail);
            }
            return;
        }
        "limits.memory" | "requests.memory" => "memory",
        "limits.ephemeral-storage" | "requests.ephemeral-storage" => "local ephemeral storage",
        _ if is_huge_pages => "hugepages",
        _ => return,
    };
    if !BYTE_DIVISORS.contains(&unit.as_str()) {
        let units = BYTE_DIVISORS.join(", ");
        let detail =
            format!("only divisor's values {units} are supported with the {kind} resource");
        errors.invalid(divisor, resource, detail);
    }
}

/// Models validateEnvVarValueFrom.
fn value_from(source: &Field, has_value: bool, errors: &mut Errors) {
    let mut count = 0;
    let mut count_if_set = |name| {
        let is_set: bool = !source.value.at(name).is_null();
        count += usize::from(is_set);
        is_set
    };
    if count_if_set("fieldRef") {
        field_ref(&source.at("fieldRef"), &VARIABLE_FIELDS, errors);
    }
    if count_if_set("resourceFieldRef") {
        resource_ref(&source.at("resourceFieldRef"), false, errors);
    }
    for name in ["configMapKeyRef", "secretKeyRef"] {
        if count_if_set(name) {
            key_ref(&source.at(name), errors);
        }
    }
    if count_if_set("fileKeyRef") {
        file_key_ref(&source.at("fileKeyRef"), errors);
    }
    if count == 0 {
        let detail = "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, \
                      `secretKeyRef` or `fileKeyRef`";
        errors.invalid(source, "", detail);
    } else if has_value {
        errors.invalid(source, "", "may not be specified when `value` is not empty");
    } else if count > 1 {
        errors.invalid(source, "", "may not have more than one field specified at a time");
    }
}

/// Models validateConfigMapKeySelector and validateSecretKeySelector.
fn key_ref(reference: &Field, errors: &mut Errors) {
    let name = reference.at("name");
    let key = reference.at("key");
    errors.each(&name, text::dns1123_subdomain(name.text()));
    if key.is_empty() {
        errors.required(&key, "");
    } else {
        errors.each(&key, text::config_map_key(key.text()));
    }
}

/// Models validateFileKeySelector.
fn file_key_ref(reference: &Field, errors: &mut Errors) {
    let key = reference.at("key");
    if key.is_empty() {
        errors.required(&key, "");
    } else {
        errors.each(&key, text::variable_name(key.text()));
    }
    let volume = reference.at("volumeName");
    if volume.is_empty() {
        errors.required(&volume, "");
    } else {
        errors.each(&volume, text::dns1123_label(volume.text()));
    }
    let path = reference.at("path");
    if path.is_empty() {
        errors.required(&path, "");
    } else {
        super::volume::no_backsteps(&path, path.text(), errors);
    }
}

/// Requires each `fileKeyRef` to name an emptyDir volume. Models validateFileKeyRefVolumes.
pub(super) fn file_volumes(spec: &Field, errors: &mut Errors) {
    // Few pods have such a variable, so the volumes are indexed on first use.
    let mut volumes = None;
    for list in super::CONTAINER_LISTS {
        for container in spec.at(list).items() {
            for variable in container.at("env").items() {
                let source = variable.at("valueFrom");
                let reference = source.at("fileKeyRef");
                if reference.is_set() {
                    let volumes = volumes.get_or_insert_with(|| volumes_by_name(spec.value));
                    file_volume(&reference.at("volumeName"), volumes, errors);
                }
            }
        }
    }
}

fn volumes_by_name(spec: &Value) -> VecMap<&str, &Value> {
    spec.at("volumes").items().iter().map(|volume| (volume.at("name").text(), volume)).collect()
}

fn file_volume(name: &Field, volumes: &VecMap<&str, &Value>, errors: &mut Errors) {
    match volumes.get(name.text()) {
        None => errors.not_found(name, name.text(), ""),
        Some(volume) if volume.at("emptyDir").is_null() => {
            errors.invalid(name, name.text(), "referenced volume must be of type emptyDir");
        }
        Some(_) => {}
    }
}

/// Converts a field path to its internal label, or returns upstream's error message. Models
/// pkg/apis/core/pods/helpers.go ConvertDownwardAPIFieldLabel.
fn convert_field_label<'a>(version: &str, path: &'a str) -> Result<&'a str, String> {
    if version != "v1" {
        return Err(format!("unsupported pod version: {version}"));
    }
    match split_subscript(path) {
        Some(("metadata.annotations" | "metadata.labels", _)) => Ok(path),
        Some(_) => Err(format!("field label does not support subscript: {path}")),
        None if path == "spec.host" => Ok("spec.nodeName"),
        None if DOWNWARD_API_FIELDS.contains(&path) => Ok(path),
        None => Err(format!("field label not supported: {path}")),
    }
}

/// Splits `metadata.labels['app']` into field and key. Models pkg/fieldpath
/// SplitMaybeSubscriptedPath.
fn split_subscript(path: &str) -> Option<(&str, &str)> {
    let (field, key) = path.strip_suffix("']")?.split_once("['")?;
    (!field.is_empty()).then_some((field, key))
}
