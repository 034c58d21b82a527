//! Kustomize resource IDs: group, version, kind, name and namespace.
//!
//! Models kustomize/kyaml/resid. An object without a namespace counts as being in `default`.

use std::fmt;

use orrery_api::{Str, Value};

/// A group, version and kind. In a selector, an empty part matches anything.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Gvk {
    /// The API group; empty for the core group.
    pub group: Str,
    pub version: Str,
    pub kind: Str,
}

/// The identity of an object.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct ResId {
    pub gvk: Gvk,
    pub name: Str,
    /// The namespace as written; may be empty.
    pub namespace: Str,
    /// True if the kind is known to be cluster-scoped.
    pub is_cluster_scoped: bool,
}

/// The effective namespace of cluster-scoped objects.
const NON_NAMESPACEABLE: &str = "_non_namespaceable_";

impl Gvk {
    /// Reads an object's `apiVersion` and `kind`.
    pub(super) fn of(value: &Value) -> Self {
        Self::new(value.at("apiVersion").text(), value.at("kind").text())
    }

    fn new(api_version: &str, kind: &str) -> Self {
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        Self { group: group.into(), version: version.into(), kind: kind.into() }
    }

    /// Reads the `group`, `version` and `kind` fields of a selector or field spec.
    pub(super) fn from_fields(value: &Value) -> Self {
        let [group, version, kind] =
            ["group", "version", "kind"].map(|name| value.at(name).text().into());
        Self { group, version, kind }
    }

    /// Returns whether kustomize knows the kind as cluster-scoped. Its schema is that of
    /// Kubernetes v1.21, so it gives a newer kind a namespace.
    fn is_cluster_scoped(&self) -> bool {
        let kinds: &[&str] = match (self.group.as_str(), self.version.as_str()) {
            ("", "v1") => &["ComponentStatus", "Namespace", "Node", "PersistentVolume"],
            ("flowcontrol.apiserver.k8s.io", "v1beta1") => {
                &["FlowSchema", "PriorityLevelConfiguration"]
            }
            ("policy", "v1beta1") => &["PodSecurityPolicy"],
            (group, "v1" | "v1beta1") => match group {
                "admissionregistration.k8s.io" => {
                    &["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"]
                }
                "apiextensions.k8s.io" => &["CustomResourceDefinition"],
                "apiregistration.k8s.io" => &["APIService"],
                "certificates.k8s.io" => &["CertificateSigningRequest"],
                "networking.k8s.io" => &["IngressClass"],
                "node.k8s.io" => &["RuntimeClass"],
                "rbac.authorization.k8s.io" => &["ClusterRole", "ClusterRoleBinding"],
                "scheduling.k8s.io" => &["PriorityClass"],
                "storage.k8s.io" => &["CSIDriver", "CSINode", "StorageClass", "VolumeAttachment"],
                _ => &[],
            },
            _ => &[],
        };
        kinds.contains(&self.kind.as_str())
    }

    /// Returns whether `selector` matches this GVK.
    pub(super) fn is_selected_by(&self, selector: &Self) -> bool {
        let part_matches = |wanted: &Str, actual: &Str| wanted.is_empty() || wanted == actual;
        part_matches(&selector.group, &self.group)
            && part_matches(&selector.version, &self.version)
            && part_matches(&selector.kind, &self.kind)
    }
}

/// Formats as `Deployment.v1.apps`.
impl fmt::Display for Gvk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let or =
            |text: &Str, other: &str| if text.is_empty() { other.into() } else { text.clone() };
        let kind = or(&self.kind, "[noKind]");
        let version = or(&self.version, "[noVer]");
        write!(f, "{kind}.{version}.{}", or(&self.group, "[noGrp]"))
    }
}

impl ResId {
    /// Returns the ID of an object.
    pub(super) fn of(value: &Value) -> Self {
        let gvk = Gvk::of(value);
        let meta = value.at("metadata");
        Self {
            name: meta.at("name").text().into(),
            namespace: meta.at("namespace").text().into(),
            is_cluster_scoped: gvk.is_cluster_scoped(),
            gvk,
        }
    }

    /// Returns the namespace, with `default` for an empty one and a placeholder if cluster-scoped.
    pub(super) fn effective_namespace(&self) -> &str {
        match self.namespace.as_str() {
            _ if self.is_cluster_scoped => NON_NAMESPACEABLE,
            "" => "default",
            namespace => namespace,
        }
    }

    /// Returns whether both IDs identify the same object.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        self.name == other.name
            && self.effective_namespace() == other.effective_namespace()
            && self.gvk == other.gvk
    }

    /// Formats the ID in Go struct syntax, as some upstream errors do.
    pub(super) fn to_go_syntax(&self) -> String {
        let Gvk { group, version, kind } = &self.gvk;
        format!(
            "resid.ResId{{Gvk:resid.Gvk{{Group:{group:?}, Version:{version:?}, Kind:{kind:?}, \
             isClusterScoped:{}}}, Name:{:?}, Namespace:{:?}}}",
            self.is_cluster_scoped, self.name, self.namespace
        )
    }
}

/// Formats as `Deployment.v1.apps/web.default`.
impl fmt::Display for ResId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = if self.name.is_empty() { "[noName]" } else { &self.name };
        let namespace = if self.namespace.is_empty() { "[noNs]" } else { &self.namespace };
        write!(f, "{}/{name}.{namespace}", self.gvk)
    }
}
