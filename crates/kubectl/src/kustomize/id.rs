//! Kustomize resource IDs: group, version, kind, name and namespace.
//!
//! Models kustomize/kyaml/resid. An object without a namespace counts as being in `default`.

use std::fmt;

use orrery_api::{Resource, Str, Value};

/// A group, version and kind. In a selector, an empty part matches anything.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Gvk {
    /// The API group; empty for the core group.
    pub group: Str,
    pub version: Str,
    pub kind: Str,
}

/// The identity of an object.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Id {
    pub gvk: Gvk,
    pub name: Str,
    /// The namespace as written; may be empty.
    pub namespace: Str,
    /// True if the kind is known to be cluster-scoped.
    pub is_global: bool,
}

/// The effective namespace of cluster-scoped objects.
const NOWHERE: &str = "_non_namespaceable_";

impl Gvk {
    /// Reads an object's `apiVersion` and `kind`.
    pub fn of(value: &Value) -> Self {
        Self::new(value.at("apiVersion").text(), value.at("kind").text())
    }

    fn new(api_version: &str, kind: &str) -> Self {
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        Self { group: group.into(), version: version.into(), kind: kind.into() }
    }

    /// Reads the `group`, `version` and `kind` fields of a selector or field spec.
    pub fn named(value: &Value) -> Self {
        let [group, version, kind] =
            ["group", "version", "kind"].map(|name| value.at(name).text().into());
        Self { group, version, kind }
    }

    pub fn api_version(&self) -> String {
        let slash = if self.group.is_empty() { "" } else { "/" };
        format!("{}{slash}{}", self.group, self.version)
    }

    /// Returns whether `selector` matches this GVK.
    pub fn is_meant_by(&self, selector: &Self) -> bool {
        let fits = |wanted: &Str, own: &Str| wanted.is_empty() || wanted == own;
        fits(&selector.group, &self.group)
            && fits(&selector.version, &self.version)
            && fits(&selector.kind, &self.kind)
    }
}

/// Formats as `Deployment.v1.apps`.
impl fmt::Display for Gvk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let or =
            |text: &Str, other: &str| if text.is_empty() { other.into() } else { text.clone() };
        let (kind, version) = (or(&self.kind, "[noKind]"), or(&self.version, "[noVer]"));
        write!(f, "{kind}.{version}.{}", or(&self.group, "[noGrp]"))
    }
}

impl Id {
    /// Returns the ID of an object.
    pub fn of(value: &Value) -> Self {
        let (gvk, meta) = (Gvk::of(value), value.at("metadata"));
        let known = Resource::of_kind(&gvk.api_version(), &gvk.kind);
        Self {
            name: meta.at("name").text().into(),
            namespace: meta.at("namespace").text().into(),
            is_global: known.is_some_and(|resource| !resource.info().namespaced),
            gvk,
        }
    }

    /// Returns the namespace, with `default` for an empty one and a placeholder if cluster-scoped.
    pub fn place(&self) -> &str {
        match self.namespace.as_str() {
            _ if self.is_global => NOWHERE,
            "" => "default",
            namespace => namespace,
        }
    }

    /// Returns whether both IDs identify the same object.
    pub fn is_same(&self, other: &Self) -> bool {
        self.name == other.name && self.place() == other.place() && self.gvk == other.gvk
    }

    /// Formats the ID in Go struct syntax, as some upstream errors do.
    pub fn printed(&self) -> String {
        let Gvk { group, version, kind } = &self.gvk;
        format!(
            "resid.ResId{{Gvk:resid.Gvk{{Group:{group:?}, Version:{version:?}, Kind:{kind:?}, \
             isClusterScoped:{}}}, Name:{:?}, Namespace:{:?}}}",
            self.is_global, self.name, self.namespace
        )
    }
}

/// Formats as `Deployment.v1.apps/web.default`.
impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = if self.name.is_empty() { "[noName]" } else { &self.name };
        let namespace = if self.namespace.is_empty() { "[noNs]" } else { &self.namespace };
        write!(f, "{}/{name}.{namespace}", self.gvk)
    }
}
