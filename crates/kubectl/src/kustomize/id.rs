//! What an object is called: group, version, kind, name and namespace.
//!
//! Models kustomize/kyaml/resid. An object without a namespace is in the default one.

use std::fmt;

use orrery_api::{Resource, Str, Value};

/// A kind with its group and version. As a selector, what is empty means any.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Gvk {
    /// The group; none for the core.
    pub group: Str,
    /// The version.
    pub version: Str,
    /// The kind.
    pub kind: Str,
}

/// An object by its name.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Id {
    /// Its kind.
    pub gvk: Gvk,
    /// Its name.
    pub name: Str,
    /// Its namespace, as far as it says one.
    pub namespace: Str,
    /// Whether it is known to be in no namespace.
    pub is_global: bool,
}

/// Where objects are that are in no namespace.
const NOWHERE: &str = "_non_namespaceable_";

impl Gvk {
    /// The kind that `value` says it is of.
    pub fn of(value: &Value) -> Self {
        Self::new(value.at("apiVersion").text(), value.at("kind").text())
    }

    fn new(api_version: &str, kind: &str) -> Self {
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        Self { group: group.into(), version: version.into(), kind: kind.into() }
    }

    /// What a selector or a place says in its fields `group`, `version` and `kind`.
    pub fn named(value: &Value) -> Self {
        let [group, version, kind] =
            ["group", "version", "kind"].map(|name| value.at(name).text().into());
        Self { group, version, kind }
    }

    /// Group and version as an object has them.
    pub fn api_version(&self) -> String {
        let slash = if self.group.is_empty() { "" } else { "/" };
        format!("{}{slash}{}", self.group, self.version)
    }

    /// Whether `selector` means this kind.
    pub fn is_meant_by(&self, selector: &Self) -> bool {
        let fits = |wanted: &Str, own: &Str| wanted.is_empty() || wanted == own;
        fits(&selector.group, &self.group)
            && fits(&selector.version, &self.version)
            && fits(&selector.kind, &self.kind)
    }
}

/// `Deployment.v1.apps`.
impl fmt::Display for Gvk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let or =
            |text: &Str, other: &str| if text.is_empty() { other.into() } else { text.clone() };
        let (kind, version) = (or(&self.kind, "[noKind]"), or(&self.version, "[noVer]"));
        write!(f, "{kind}.{version}.{}", or(&self.group, "[noGrp]"))
    }
}

impl Id {
    /// What the object `value` is called.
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

    /// Where the object is, whether it says so or not.
    pub fn place(&self) -> &str {
        match self.namespace.as_str() {
            _ if self.is_global => NOWHERE,
            "" => "default",
            namespace => namespace,
        }
    }

    /// Whether both mean the same object.
    pub fn is_same(&self, other: &Self) -> bool {
        self.name == other.name && self.place() == other.place() && self.gvk == other.gvk
    }

    /// As Go prints the struct, which some messages do.
    pub fn printed(&self) -> String {
        let Gvk { group, version, kind } = &self.gvk;
        format!(
            "resid.ResId{{Gvk:resid.Gvk{{Group:{group:?}, Version:{version:?}, Kind:{kind:?}, \
             isClusterScoped:{}}}, Name:{:?}, Namespace:{:?}}}",
            self.is_global, self.name, self.namespace
        )
    }
}

/// `Deployment.v1.apps/web.default`.
impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = if self.name.is_empty() { "[noName]" } else { &self.name };
        let namespace = if self.namespace.is_empty() { "[noNs]" } else { &self.namespace };
        write!(f, "{}/{name}.{namespace}", self.gvk)
    }
}
