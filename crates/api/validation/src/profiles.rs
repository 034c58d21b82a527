//! The annotations that named seccomp and AppArmor profiles before the fields did.
//!
//! Models their parts of pkg/apis/core/validation/validation.go, pkg/api/pod/warnings.go and
//! pkg/registry/core/pod/strategy.go.

use super::pod::{CONTAINER_LISTS, app_armor_profile, descending_path};
use super::{Errors, Field};
use orrery_api::{Resource, Value, quote};

/// The annotation with a pod's seccomp profile.
pub const POD_SECCOMP: &str = "seccomp.security.alpha.kubernetes.io/pod";
/// Followed by a container's name, the annotation with its seccomp profile.
pub const CONTAINER_SECCOMP: &str = "container.seccomp.security.alpha.kubernetes.io/";
/// Followed by a container's name, the annotation with its AppArmor profile.
pub const CONTAINER_APP_ARMOR: &str = "container.apparmor.security.beta.kubernetes.io/";

const SECCOMP_FIELD: [&str; 2] = ["securityContext", "seccompProfile"];
const APP_ARMOR_FIELD: [&str; 2] = ["securityContext", "appArmorProfile"];
const SECCOMP_IGNORED: &str = "non-functional in v1.27+; use the \"seccompProfile\" field instead";
const APP_ARMOR_DEPRECATED: &str =
    "deprecated since v1.30; use the \"appArmorProfile\" field instead";

/// Validates the annotations' values. Models ValidateSeccompPodAnnotations and
/// ValidateAppArmorPodAnnotations.
pub(crate) fn validate_values(annotations: &Field, spec: &Field, errors: &mut Errors) {
    seccomp_value(&annotations.at(POD_SECCOMP), errors);
    for (key, _) in annotations.entries().filter(|(key, _)| key.starts_with(CONTAINER_SECCOMP)) {
        seccomp_value(&annotations.at(key), errors);
    }
    for (key, field) in annotations.entries() {
        let Some(name) = key.strip_prefix(CONTAINER_APP_ARMOR) else { continue };
        let mut containers = CONTAINER_LISTS.iter().flat_map(|list| spec.value.at(list).items());
        if !containers.any(|container| container.at("name").text() == name) {
            errors.invalid(&field, name, "container not found");
        }
        let profile = field.text();
        if !profile.is_empty() && to_field(profile).is_null() {
            let detail = format!("invalid AppArmor profile name: {}", quote(profile));
            errors.invalid(&field, profile, detail);
        }
    }
}

fn seccomp_value(annotation: &Field, errors: &mut Errors) {
    let Some(profile) = annotation.value.as_str() else { return };
    if let Some(path) = profile.strip_prefix("localhost/") {
        descending_path(annotation, path, errors);
    } else if seccomp_to_field(profile).is_null() {
        errors.invalid(annotation, profile, "must be a valid seccomp profile");
    }
}

/// Requires each annotation of a pod or a template to agree with the field that replaces it. Models
/// validateSeccompAnnotationsAndFields and validateAppArmorAnnotationsAndFieldsMatchOnCreate.
pub(crate) fn validate_agreement(pod: &Field, errors: &mut Errors) {
    let annotations = pod.value.at_path(&["metadata", "annotations"]);
    if annotations.is_empty() {
        return;
    }
    let spec = pod.at("spec");
    let lists = CONTAINER_LISTS.map(|list| spec.at(list));
    let mut check_seccomp = |owner: &Field, key: &str| {
        if let Some(annotation) = annotations.at(key).as_str() {
            let context = owner.at("securityContext");
            let field = context.at("seccompProfile");
            require_same("seccomp", &field, &seccomp_to_field(annotation), errors);
        }
    };
    check_seccomp(&spec, POD_SECCOMP);
    for container in lists.iter().flat_map(Field::items) {
        check_seccomp(&container, &key_of(CONTAINER_SECCOMP, container.value));
    }
    if is_windows(spec.value) {
        return;
    }
    for container in lists.iter().flat_map(Field::items) {
        let key = key_of(CONTAINER_APP_ARMOR, container.value);
        let Some(annotation) = annotations.at(&key).as_str() else { continue };
        let own = container.value.at_path(&APP_ARMOR_FIELD);
        let effective = if own.is_null() { spec.value.at_path(&APP_ARMOR_FIELD) } else { own };
        let context = container.at("securityContext");
        let field = context.called("appArmorProfile", effective);
        require_same("apparmor", &field, &to_field(annotation), errors);
    }
}

/// Requires a profile with a valid type to equal the one that an annotation names.
fn require_same(module: &str, profile: &Field, annotated: &Value, errors: &mut Errors) {
    let kind = profile.at("type");
    let local = profile.at("localhostProfile");
    if !matches!(kind.text(), "Localhost" | "RuntimeDefault" | "Unconfined") {
        return;
    }
    if kind.value != annotated.at("type") {
        errors.forbidden(&kind, &format!("{module} type in annotation and field must match"));
    } else if kind.text() == "Localhost" && local.value != annotated.at("localhostProfile") {
        errors.forbidden(&local, &format!("{module} profile in annotation and field must match"));
    }
}

/// Copies each AppArmor annotation of a new pod to its container's field, if that is unset. Returns
/// the warnings, which even a refused pod gets. Models applyAppArmorVersionSkew.
pub fn copy_app_armor_annotations(resource: Resource, pod: &mut Value) -> Vec<String> {
    let mut warnings = Vec::new();
    if resource != Resource::PODS {
        return warnings;
    }
    let annotations = pod.at_path(&["metadata", "annotations"]).clone();
    let is_annotated = annotations
        .as_map()
        .is_some_and(|all| all.iter().any(|(key, _)| key.starts_with(CONTAINER_APP_ARMOR)));
    if !is_annotated || is_windows(pod.at("spec")) {
        return warnings;
    }
    let inherited = pod.at("spec").at_path(&APP_ARMOR_FIELD).clone();
    for list in CONTAINER_LISTS {
        let containers = pod.entry("spec").make_map().get_mut(list);
        for container in containers.into_iter().flat_map(Value::make_list) {
            let key = key_of(CONTAINER_APP_ARMOR, container);
            let Some(profile) = overriding(annotations.at(&key), container, &inherited) else {
                continue;
            };
            warnings.push(format!("metadata.annotations[{key}]: {APP_ARMOR_DEPRECATED}"));
            let mut errors = Errors::default();
            app_armor_profile(&Field::root(&profile), &mut errors);
            if errors.is_empty() && !profile.is_null() {
                *container.entry_path(&APP_ARMOR_FIELD) = profile;
            }
        }
    }
    warnings
}

/// Returns the profile that an AppArmor annotation names, unless the container sets its own or
/// inherits the same one.
fn overriding(annotation: &Value, container: &Value, inherited: &Value) -> Option<Value> {
    let profile = to_field(annotation.as_str()?);
    let is_redundant = !inherited.is_null() && profile == *inherited;
    (container.at_path(&APP_ARMOR_FIELD).is_null() && !is_redundant).then_some(profile)
}

/// Returns the warning for a pod's or a template's own seccomp annotation.
pub(crate) fn pod_warning(pod: &Field) -> Option<String> {
    let metadata = pod.at("metadata");
    let annotations = metadata.at("annotations");
    seccomp_warning(&annotations.key(POD_SECCOMP), pod.value.at("spec"))
}

/// Returns the warnings for the annotations of one container.
pub(crate) fn container_warnings(pod: &Field, container: &Value) -> Vec<String> {
    let metadata = pod.at("metadata");
    let annotations = metadata.at("annotations");
    let mut warnings = Vec::new();
    if annotations.is_empty() {
        return warnings;
    }
    let key = key_of(CONTAINER_SECCOMP, container);
    warnings.extend(seccomp_warning(&annotations.key(&key), container));
    let key = key_of(CONTAINER_APP_ARMOR, container);
    let annotation = annotations.key(&key);
    let inherited = pod.value.at("spec").at_path(&APP_ARMOR_FIELD);
    // A pod, whose path is empty, got this warning when the annotation was copied.
    if overriding(annotation.value, container, inherited).is_some() && !pod.to_string().is_empty() {
        warnings.push(format!("{annotation}: {APP_ARMOR_DEPRECATED}"));
    }
    warnings
}

fn seccomp_warning(annotation: &Field, owner: &Value) -> Option<String> {
    let is_ignored = annotation.is_set() && owner.at_path(&SECCOMP_FIELD).is_null();
    is_ignored.then(|| format!("{annotation}: {SECCOMP_IGNORED}"))
}

/// Converts an annotation's value to a profile field; null if it names no profile.
fn to_field(annotation: &str) -> Value {
    let of_type = |kind: &str| Value::map([("type", Value::from(kind))]);
    match (annotation, annotation.strip_prefix("localhost/")) {
        ("runtime/default", _) => of_type("RuntimeDefault"),
        ("unconfined", _) => of_type("Unconfined"),
        (_, Some(name)) => {
            Value::map([("localhostProfile", Value::from(name)), ("type", "Localhost".into())])
        }
        _ => Value::Null,
    }
}

/// Converts like [`to_field`], but also knows seccomp's older name for the default.
fn seccomp_to_field(annotation: &str) -> Value {
    to_field(if annotation == "docker/default" { "runtime/default" } else { annotation })
}

fn key_of(prefix: &str, container: &Value) -> String {
    [prefix, container.at("name").text()].concat()
}

fn is_windows(spec: &Value) -> bool {
    spec.at_path(&["os", "name"]).text() == "windows"
}
