//! PodSpec defaults, shared by pods and pod templates. Models pkg/apis/core/v1/defaults.go
//! SetDefaults_PodSpec, SetDefaults_Container and SetDefaults_Probe.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::{Value, each, round_up, set_if_empty, set_if_unset, volume, within};

/// Applies the defaults of a pod template.
pub(super) fn template(template: &mut Value) {
    apply(template.entry("spec"));
}

/// Applies the defaults of a pod spec.
pub(super) fn apply(spec: &mut Value) {
    set_if_empty(spec, "dnsPolicy", "ClusterFirst");
    set_if_empty(spec, "restartPolicy", "Always");
    set_if_unset(spec, "securityContext", Value::map::<&str, 0>([]));
    set_if_unset(spec, "terminationGracePeriodSeconds", 30);
    set_if_empty(spec, "schedulerName", "default-scheduler");
    service_account(spec);
    each(spec, "volumes", volume::apply);
    for containers in ["containers", "initContainers", "ephemeralContainers"] {
        each(spec, containers, container);
    }
    round_up(spec, "overhead");
    within(spec, "resources", |resources| {
        round_up(resources, "limits");
        round_up(resources, "requests");
    });
}

/// Returns the tag of an image: `latest` if it has neither tag nor digest, `None` if it has only a
/// digest or is not a valid reference. Models pkg/util/parsers/parsers.go ParseImageName.
pub fn image_tag(image: &str) -> Option<&str> {
    let (name, digest) = match image.split_once('@') {
        Some((name, digest)) => (name, Some(digest)),
        None => (image, None),
    };
    let path_start = name.rfind('/').map_or(0, |slash| slash + 1);
    let (repository, tag) = match name[path_start..].split_once(':') {
        Some((last, tag)) => (&name[..path_start + last.len()], Some(tag)),
        None => (name, None),
    };
    if !is_repository(repository) {
        return None;
    }
    match (tag, digest) {
        (Some(tag), _) => Some(tag),
        (None, Some(_)) => None,
        (None, None) => Some("latest"),
    }
}

/// Pattern for a repository name with an optional registry host. Models
/// distribution/reference/regexp.go ReferenceRegexp.
static REPOSITORY: LazyLock<Regex> = LazyLock::new(|| {
    let label = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
    let component = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
    let host = format!(r"{label}(?:\.{label})*(?::[0-9]+)?");
    Regex::new(&format!("^(?:{host}/)?{component}(?:/{component})*$")).expect("valid regex")
});

/// Returns whether `name` is a valid repository name. Models ParseNormalizedNamed.
fn is_repository(name: &str) -> bool {
    const CHARS_MAX: usize = 255;
    // A string of 64 hex digits is an image ID, not a name.
    let is_hex_digit = |b: u8| matches!(b, b'0'..=b'9' | b'a'..=b'f');
    let is_image_id = name.len() == 64 && name.bytes().all(is_hex_digit);
    // Most names take this fast path and skip the regex.
    let is_plain = |component: &str| {
        !component.is_empty()
            && component.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit())
    };
    let is_name = || name.split(['/', '.', '-']).all(is_plain) || REPOSITORY.is_match(name);
    !is_image_id && name.len() <= CHARS_MAX && is_name()
}

/// Syncs the deprecated `serviceAccount` field with `serviceAccountName`, which takes precedence.
/// Models pkg/apis/core/v1/conversion.go Convert_v1_PodSpec_To_core_PodSpec.
fn service_account(spec: &mut Value) {
    let old = spec.at("serviceAccount").clone();
    let name = spec.at("serviceAccountName").clone();
    if !name.is_empty() && name != old {
        *spec.entry("serviceAccount") = name;
    } else if name.is_empty() && !old.is_empty() {
        *spec.entry("serviceAccountName") = old;
    }
}

fn container(container: &mut Value) {
    if container.at("imagePullPolicy").is_empty() {
        let latest = image_tag(container.at("image").text()) == Some("latest");
        let policy = if latest { "Always" } else { "IfNotPresent" };
        *container.entry("imagePullPolicy") = policy.into();
    }
    set_if_empty(container, "terminationMessagePath", "/dev/termination-log");
    set_if_empty(container, "terminationMessagePolicy", "File");
    each(container, "ports", |port| set_if_empty(port, "protocol", "TCP"));
    each(container, "env", variable);
    set_if_unset(container, "resources", Value::map::<&str, 0>([]));
    within(container, "resources", |resources| {
        round_up(resources, "limits");
        round_up(resources, "requests");
    });
    for name in ["livenessProbe", "readinessProbe", "startupProbe"] {
        within(container, name, probe);
    }
    within(container, "lifecycle", |lifecycle| {
        for hook in ["postStart", "preStop"] {
            within(lifecycle, hook, |handler| within(handler, "httpGet", http_get));
        }
    });
}

fn variable(variable: &mut Value) {
    within(variable, "valueFrom", |source| {
        within(source, "fieldRef", |field| set_if_empty(field, "apiVersion", "v1"));
        within(source, "resourceFieldRef", |field| set_if_unset(field, "divisor", "0"));
        within(source, "fileKeyRef", |file| set_if_unset(file, "optional", false));
    });
}

fn probe(probe: &mut Value) {
    set_if_empty(probe, "timeoutSeconds", 1);
    set_if_empty(probe, "periodSeconds", 10);
    set_if_empty(probe, "successThreshold", 1);
    set_if_empty(probe, "failureThreshold", 3);
    within(probe, "httpGet", http_get);
    within(probe, "grpc", |grpc| set_if_unset(grpc, "service", ""));
}

fn http_get(action: &mut Value) {
    set_if_empty(action, "path", "/");
    set_if_empty(action, "scheme", "HTTP");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_image_tags() {
        let check = |image, tag| assert_eq!(image_tag(image), tag, "{image}");
        check("nginx", Some("latest"));
        check("nginx:1.25", Some("1.25"));
        check("registry:5000/a/b", Some("latest"));
        check("registry:5000/a/b:v1", Some("v1"));
        check("nginx@sha256:0123", None);
        check("nginx:1@sha256:0123", Some("1"));
        check(" nginx", None);
        check("Nginx", None);
        check("Registry/nginx", Some("latest"));
        check("", None);
    }
}
