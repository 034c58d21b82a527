//! API discovery: the built-in resources in discovery order, and those that a cluster adds.
//!
//! The table is generated from the discovery documents (`cargo xtask schema`); the lookups are not.
//! Models what `kubectl api-resources` lists.

mod custom;
mod map;
mod table;

pub use custom::Served;
pub use map::ResourceMap;

use std::fmt;

use super::schema::{Type, TypeId};

/// A served resource, such as `deployments.apps`: an index into the built-in table, or a hash for a
/// custom or aggregated resource.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Resource(u32);

/// The discovery information of a resource.
#[derive(Debug)]
pub struct ResourceInfo {
    /// The API group; empty for the core group.
    pub group: &'static str,
    pub version: &'static str,
    pub kind: &'static str,
    /// The name used in URL paths.
    pub plural: &'static str,
    pub singular: &'static str,
    /// The abbreviations that kubectl accepts.
    pub short_names: &'static [&'static str],
    /// The categories that kubectl accepts, such as `all`.
    pub categories: &'static [&'static str],
    pub namespaced: bool,
    /// The supported API verbs.
    pub verbs: &'static [&'static str],
    /// The subresources, such as `status`.
    pub subresources: &'static [&'static str],
    /// The type of the resource's objects in the field table.
    pub ty: TypeId,
    /// The etcd key prefix, below `/registry/`.
    pub storage: &'static str,
}

impl Resource {
    /// Returns the built-in storage resources, in discovery order. Each stored built-in object
    /// belongs to exactly one of them.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::served().filter(|resource| resource.is_stored() && resource.stored() == *resource)
    }

    /// Returns every built-in resource, in discovery order: [`Self::all`], plus alternate versions
    /// of those and the virtual `componentstatuses`.
    pub fn served() -> impl Iterator<Item = Self> {
        (0..table::RESOURCES.len() as u32).map(Self)
    }

    /// Returns whether objects are persisted. Only `componentstatuses` is computed per request.
    pub fn is_stored(self) -> bool {
        self != Self::COMPONENTSTATUSES
    }

    /// Returns the storage version of this resource, which is itself unless it is served in two
    /// forms. Models the storage versions of pkg/controlplane/storageversionhashdata.
    pub fn stored(self) -> Self {
        match self {
            Self::EVENTS_EVENTS => Self::EVENTS,
            Self::HORIZONTALPODAUTOSCALERS_V1 => Self::HORIZONTALPODAUTOSCALERS,
            other => other,
        }
    }

    /// Returns the discovery information.
    pub fn info(self) -> &'static ResourceInfo {
        match table::RESOURCES.get(self.0 as usize) {
            Some(info) => info,
            None => self.custom_info(),
        }
    }

    /// Looks up a built-in resource by API version and kind, such as `apps/v1` and `Deployment`.
    pub fn of_kind(api_version: &str, kind: &str) -> Option<Self> {
        Self::served().find(|r| r.info().kind == kind && r.api_version_is(api_version))
    }

    /// Returns the kind that an autoscaler's `scaleTargetRef` means. The REST mapper also knows
    /// each kind in lower case, but in no other spelling. Models restmapper/discovery.go.
    #[doc(hidden)]
    pub fn mapped_kind(kind: &str) -> &str {
        if kind.bytes().any(|byte| byte.is_ascii_uppercase()) {
            return kind;
        }
        match Self::all().find(|it| it.info().kind.eq_ignore_ascii_case(kind)) {
            Some(resource) => resource.info().kind,
            None => kind,
        }
    }

    /// Looks up a built-in resource by plural, singular or short name, with an optional group
    /// (`deploy`, `deployments.apps`, `deployment.v1.apps`). Models the REST mapper of kubectl.
    pub fn named(name: &str) -> Option<Self> {
        let lower = name.to_ascii_lowercase();
        let (name, group) = match lower.split_once('.') {
            Some((name, group)) => (name, Some(group)),
            None => (lower.as_str(), None),
        };
        Self::served()
            .find(|r| r.info().has_name(name) && group.is_none_or(|g| r.info().matches_group(g)))
    }

    /// Returns the `apiVersion`: `apps/v1`, or `v1` for the core group.
    pub fn api_version(self) -> String {
        let info = self.info();
        if info.group.is_empty() {
            info.version.into()
        } else {
            [info.group, "/", info.version].concat()
        }
    }

    /// Returns the collection URL path, such as `/apis/apps/v1/namespaces/default/deployments`. An
    /// empty `namespace` means all namespaces.
    pub fn path(self, namespace: &str) -> String {
        let info = self.info();
        let version = self.api_version();
        let root = if info.group.is_empty() { "/api" } else { "/apis" };
        match namespace {
            "" => format!("{root}/{version}/{}", info.plural),
            _ => format!("{root}/{version}/namespaces/{namespace}/{}", info.plural),
        }
    }

    /// Returns the group-qualified name used in API messages: `deployments.apps`, or `pods` for the
    /// core group.
    pub fn qualified(self) -> String {
        self.info().with_group(self.info().plural)
    }

    /// Returns the type of the resource's objects.
    pub fn ty(self) -> &'static Type {
        self.info().ty.get()
    }

    fn api_version_is(self, api_version: &str) -> bool {
        let info = self.info();
        match api_version.split_once('/') {
            Some((group, version)) => (group, version) == (info.group, info.version),
            None => info.group.is_empty() && api_version == info.version,
        }
    }
}

impl ResourceInfo {
    /// Appends the API group, if any, to `name`: `deployment.apps`.
    pub fn with_group(&self, name: &str) -> String {
        if self.group.is_empty() { name.into() } else { format!("{name}.{}", self.group) }
    }

    fn has_name(&self, name: &str) -> bool {
        self.plural == name || self.singular == name || self.short_names.contains(&name)
    }

    fn matches_group(&self, group: &str) -> bool {
        let versioned = group.strip_prefix(self.version).map(|rest| rest.trim_start_matches('.'));
        group == self.group || versioned.is_some_and(|rest| rest == self.group)
    }
}

impl fmt::Debug for Resource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.qualified())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn is_found_by_any_of_its_names() {
        for name in ["deploy", "Deployment", "deployments", "deployments.apps", "deploy.v1.apps"] {
            assert_eq!(Resource::named(name), Some(Resource::DEPLOYMENTS), "{name}");
        }
        assert_eq!(Resource::named("po"), Some(Resource::PODS));
        assert_eq!(Resource::named("pods.v1."), Some(Resource::PODS));
        assert_eq!(Resource::named("hpa"), Some(Resource::HORIZONTALPODAUTOSCALERS));
        assert_eq!(Resource::named("events"), Some(Resource::EVENTS));
        assert_eq!(Resource::named("deployments.batch"), None);
        assert_eq!(Resource::of_kind("apps/v1", "Deployment"), Some(Resource::DEPLOYMENTS));
        assert_eq!(Resource::of_kind("v1", "Deployment"), None);
    }
}
