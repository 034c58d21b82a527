//! `kubectl debug --profile`: the debug container's privileges, and the pods generated for it.
//!
//! Models kubectl/pkg/cmd/debug/profiles.go. Pure: it only transforms pod manifests.

use crate::error::Error;
use crate::flags::Flags;
use orrery_api::{Fields, Object, Value};

/// A debugging profile: a preset of privileges.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Profile {
    /// The behavior that predates profiles.
    Legacy,
    /// Adds `SYS_PTRACE`; on a node, gives access to the host's namespaces and root filesystem
    /// instead.
    General,
    /// Compatible with the Baseline Pod Security Standard.
    Baseline,
    /// Compatible with the Restricted Pod Security Standard.
    Restricted,
    /// Adds `NET_ADMIN` and `NET_RAW`.
    NetAdmin,
    /// Runs the container as privileged.
    SysAdmin,
}

/// The way the debug container is deployed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum DebugStyle {
    /// As an ephemeral container in a running pod.
    Ephemeral,
    /// In a copy of a pod (`--copy-to`).
    PodCopy(KeepFlags),
    /// In a new pod on a node.
    Node,
}

/// The `--keep-*` flags: the parts of the original pod that a copy retains.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct KeepFlags {
    metadata: [(&'static str, bool); 2],
    probes: [(&'static str, bool); 3],
    init_containers: bool,
}

impl KeepFlags {
    pub(super) fn from_flags(flags: &Flags) -> Self {
        Self {
            metadata: [
                ("annotations", flags.is_on("keep-annotations")),
                ("labels", flags.is_on("keep-labels")),
            ],
            probes: [
                ("livenessProbe", flags.is_on("keep-liveness")),
                ("readinessProbe", flags.is_on("keep-readiness")),
                ("startupProbe", flags.is_on("keep-startup")),
            ],
            init_containers: flags.is_on("keep-init-containers"),
        }
    }

    /// Removes from the copy the parts that are not kept.
    fn apply(self, pod: &mut Value) {
        let drop = |value: &mut Value, fields: &[(&str, bool)]| {
            for (field, _) in fields.iter().filter(|(_, is_kept)| !is_kept) {
                value.make_map().remove(field);
            }
        };
        drop(pod.entry("metadata"), &self.metadata);
        let spec = pod.entry("spec");
        drop(spec, &[("initContainers", self.init_containers)]);
        let containers = spec.entry("containers").make_list();
        containers.iter_mut().for_each(|container| drop(container, &self.probes));
    }
}

impl Profile {
    /// Parses a profile name. Models NewProfileApplier.
    pub(super) fn from_name(name: &str) -> Result<Self, Error> {
        Ok(match name {
            "legacy" => Self::Legacy,
            "general" | "auto" => Self::General,
            "baseline" => Self::Baseline,
            "restricted" => Self::Restricted,
            "netadmin" => Self::NetAdmin,
            "sysadmin" => Self::SysAdmin,
            _ => return Err(Error::plain(format!("unknown profile: {name}"))),
        })
    }

    /// Sets the security context of the container `name`, and the pod fields that the profile
    /// needs.
    pub(super) fn apply(self, pod: &mut Value, name: &str, style: DebugStyle) {
        if let DebugStyle::PodCopy(kept) = style
            && self != Self::Legacy
        {
            kept.apply(pod);
            *pod.entry_path(&["spec", "shareProcessNamespace"]) = true.into();
        }
        let list =
            if style == DebugStyle::Ephemeral { "ephemeralContainers" } else { "containers" };
        let containers = pod.entry_path(&["spec", list]).make_list();
        if let Some(container) = containers.iter_mut().find(|it| it.at("name").text() == name) {
            self.set_security_context(container, style);
        }
        let uses_host_namespaces =
            matches!(self, Self::Legacy | Self::General | Self::NetAdmin | Self::SysAdmin);
        if style == DebugStyle::Node && uses_host_namespaces {
            for field in ["hostIPC", "hostNetwork", "hostPID"] {
                *pod.entry_path(&["spec", field]) = true.into();
            }
            if self != Self::NetAdmin {
                mount_host_root(pod, name);
            }
        }
    }

    fn set_security_context(self, container: &mut Value, style: DebugStyle) {
        let with_added = |names: &[&str]| {
            let existing = container.at_path(&["securityContext", "capabilities", "add"]).items();
            let added = names.iter().map(|name| Value::from(*name));
            Value::map([("add", existing.iter().cloned().chain(added).collect())])
        };
        let context = match self {
            Self::Legacy => return,
            Self::General if style == DebugStyle::Node => return,
            Self::General => Value::map([("capabilities", with_added(&["SYS_PTRACE"]))]),
            Self::Baseline => {
                container.make_map().remove("securityContext");
                return;
            }
            Self::NetAdmin => Value::map([("capabilities", with_added(&["NET_ADMIN", "NET_RAW"]))]),
            Self::SysAdmin => Value::map([("privileged", Value::Bool(true))]),
            Self::Restricted => Value::map([
                ("allowPrivilegeEscalation", Value::Bool(false)),
                ("capabilities", Value::map([("drop", Value::from(vec!["ALL".into()]))])),
                ("runAsNonRoot", true.into()),
                ("seccompProfile", Value::map([("type", "RuntimeDefault".into())])),
            ]),
        };
        overlay(container.entry("securityContext"), &context);
    }
}

/// Overwrites fields of `value` with the booleans and non-empty fields of `new`.
pub(super) fn overlay(value: &mut Value, new: &Value) {
    for (name, field) in new.as_map().into_iter().flat_map(Fields::iter) {
        if !field.is_empty() || field.as_bool().is_some() {
            *value.entry(name) = field.clone();
        }
    }
}

/// Generates a pod bound to `node` that tolerates every taint. Models generateNodeDebugPod.
pub(super) fn node_debug_pod(node: &str, name: &str, container: Value) -> Value {
    let labels = Value::map([("app.kubernetes.io/managed-by", "kubectl-debug".into())]);
    Value::map([
        ("apiVersion", "v1".into()),
        ("kind", "Pod".into()),
        ("metadata", Value::map([("labels", labels), ("name", name.into())])),
        (
            "spec",
            Value::map([
                ("containers", Value::from(vec![container])),
                ("nodeName", node.into()),
                ("restartPolicy", "Never".into()),
                ("tolerations", vec![Value::map([("operator", "Exists".into())])].into()),
            ]),
        ),
    ])
}

/// Generates a copy of `pod`, ready to be created. Models generatePodCopyWithDebugContainer.
pub(super) fn pod_copy(pod: &Object, flags: &Flags) -> Value {
    let value = pod.to_value();
    let mut spec = value.at("spec").clone();
    spec.make_map().remove("ephemeralContainers");
    if flags.is_given("share-processes") {
        *spec.entry("shareProcessNamespace") = flags.is_on("share-processes").into();
    }
    if !flags.is_on("same-node") {
        spec.make_map().remove("nodeName");
    }
    let images: Vec<(&str, &str)> =
        flags.list("set-image").iter().filter_map(|pair| pair.split_once('=')).collect();
    for container in spec.entry("containers").make_list() {
        let name = container.at("name").text();
        let image_for = |wanted: &str| images.iter().find(|(name, _)| *name == wanted);
        if let Some((_, image)) = image_for(name).or_else(|| image_for("*")) {
            *container.entry("image") = (*image).into();
        }
    }
    let metadata = value.at("metadata");
    let mut new_metadata = Value::map([("name", flags.text("copy-to").into())]);
    for field in ["annotations", "labels"] {
        if !metadata.at(field).is_null() {
            *new_metadata.entry(field) = metadata.at(field).clone();
        }
    }
    Value::map([
        ("apiVersion", "v1".into()),
        ("kind", "Pod".into()),
        ("metadata", new_metadata),
        ("spec", spec),
    ])
}

/// Mounts the node's root filesystem at `/host` in the container `name`.
fn mount_host_root(pod: &mut Value, name: &str) {
    let volume = Value::map([
        ("hostPath", Value::map([("path", "/".into())])),
        ("name", "host-root".into()),
    ]);
    pod.entry_path(&["spec", "volumes"]).make_list().push(volume);
    let containers = pod.entry_path(&["spec", "containers"]).make_list();
    for container in containers.iter_mut().filter(|it| it.at("name").text() == name) {
        let mount = Value::map([("mountPath", "/host".into()), ("name", "host-root".into())]);
        container.entry("volumeMounts").make_list().push(mount);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    #[test]
    fn profiles_set_privileges() {
        let check = |name: &str, style: DebugStyle, expected: &str| {
            let list =
                if style == DebugStyle::Ephemeral { "ephemeralContainers" } else { "containers" };
            let mut pod = document(&format!("{{spec: {{{list}: [{{name: c}}]}}}}"));
            Profile::from_name(name).unwrap().apply(&mut pod, "c", style);
            assert_eq!(pod.at("spec"), &document(expected), "{name}");
        };
        let ephemeral = |context: &str| {
            format!("{{ephemeralContainers: [{{name: c, securityContext: {context}}}]}}")
        };
        check("general", DebugStyle::Ephemeral, &ephemeral("{capabilities: {add: [SYS_PTRACE]}}"));
        check(
            "netadmin",
            DebugStyle::Ephemeral,
            &ephemeral("{capabilities: {add: [NET_ADMIN, NET_RAW]}}"),
        );
        check("sysadmin", DebugStyle::Ephemeral, &ephemeral("{privileged: true}"));
        check("baseline", DebugStyle::Ephemeral, "{ephemeralContainers: [{name: c}]}");
        check(
            "restricted",
            DebugStyle::Ephemeral,
            &ephemeral(
                "{allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, runAsNonRoot: true, \
             seccompProfile: {type: RuntimeDefault}}",
            ),
        );
        check(
            "general",
            DebugStyle::Node,
            "{hostIPC: true, hostNetwork: true, hostPID: true, volumes: \
            [{name: host-root, hostPath: {path: /}}], containers: [{name: c, volumeMounts: \
            [{name: host-root, mountPath: /host}]}]}",
        );
        assert!(Profile::from_name("nope").is_err());
    }
}
