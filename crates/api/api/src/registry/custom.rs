//! Custom resources, as defined by CustomResourceDefinitions.
//!
//! Models what apiextensions-apiserver adds to discovery. A custom resource is identified by its
//! group, version, kind, plural and scope, none of which can change once it is established. Mutable
//! properties (short names, columns, schema) are read from the CRD.

use std::sync::RwLock;

use super::{Resource, ResourceInfo};
use crate::schema::TypeId;
use crate::{List, Str, Value};
use orrery_sim::{Fingerprint, VecMap};

/// The discovery entry of a custom resource.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Served {
    pub resource: Resource,
    pub singular: Str,
    /// The abbreviations that kubectl accepts.
    pub short_names: List<Str>,
    /// The categories that kubectl accepts, such as `all`.
    pub categories: List<Str>,
    /// The subresources, such as `status`.
    pub subresources: List<Str>,
    /// The `kind` of list responses.
    pub list_kind: Str,
}

impl Served {
    /// Returns whether `name` is this resource's plural, singular, kind or short name, with an
    /// optional group.
    pub fn is_called(&self, name: &str) -> bool {
        let lower = name.to_ascii_lowercase();
        let (name, group) = match lower.split_once('.') {
            Some((name, group)) => (name, Some(group)),
            None => (lower.as_str(), None),
        };
        let info = self.resource.info();
        let is_named = info.plural == name
            || self.singular == name
            || info.kind.eq_ignore_ascii_case(name)
            || self.short_names.iter().any(|short| short == name);
        is_named && group.is_none_or(|group| info.matches_group(group))
    }
}

/// The interned custom resources, which let a `Resource` fit in four bytes. An ID is a hash of the
/// resource's identity, so it does not depend on registration order unless two hashes collide.
/// Entries are never freed, like those of the built-in table.
static INTERNED: RwLock<VecMap<u32, &'static ResourceInfo>> = RwLock::new(VecMap::new());

/// The verbs of custom resources, in discovery order.
const VERBS: &[&str] =
    &["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"];

impl Resource {
    /// Returns the custom resource for a `(group, version)` and `(kind, plural)`.
    pub fn custom(api: (&str, &str), names: (&str, &str), namespaced: bool) -> Self {
        Self::intern(api, names, namespaced, VERBS)
    }

    /// Like [`Self::custom`], for a read-only resource of an aggregated API server.
    pub fn aggregated(api: (&str, &str), names: (&str, &str), namespaced: bool) -> Self {
        Self::intern(api, names, namespaced, &["get", "list"])
    }

    fn intern(
        (group, version): (&str, &str),
        (kind, plural): (&str, &str),
        namespaced: bool,
        verbs: &'static [&'static str],
    ) -> Self {
        let is_match = |info: &ResourceInfo| {
            (info.group, info.version, info.kind, info.plural) == (group, version, kind, plural)
                && (info.namespaced, info.verbs) == (namespaced, verbs)
        };
        let mut hash = Fingerprint::new();
        [group, version, kind, plural].iter().for_each(|text| hash.str(text));
        hash.u64(u64::from(namespaced) | u64::from(verbs != VERBS) << 1);
        // IDs with the top bit set are custom; built-in indexes are far smaller.
        let mut id = hash.finish() as u32 | 1 << 31;
        let mut interned = INTERNED.write().unwrap_or_else(|poisoned| poisoned.into_inner());
        while let Some(info) = interned.get(&id) {
            if is_match(info) {
                return Self(id);
            }
            id = id.wrapping_add(1) | 1 << 31;
        }
        let leak = |text: &str| -> &'static str { Box::leak(text.into()) };
        let info = ResourceInfo {
            group: leak(group),
            version: leak(version),
            kind: leak(kind),
            plural: leak(plural),
            singular: leak(&kind.to_lowercase()),
            short_names: &[],
            categories: &[],
            namespaced,
            verbs,
            subresources: &[],
            ty: TypeId::CUSTOM,
            storage: leak(&format!("{group}/{plural}")),
        };
        interned.insert(id, Box::leak(Box::new(info)));
        Self(id)
    }

    /// Returns the resource that the CRD `definition` defines in `version`.
    pub fn defined(definition: &Value, version: &str) -> Self {
        let spec = definition.at("spec");
        let names = definition.at_path(&["spec", "names"]);
        Self::custom(
            (spec.at("group").text(), version),
            (names.at("kind").text(), names.at("plural").text()),
            spec.at("scope").text() == "Namespaced",
        )
    }

    /// Returns whether this is a custom or aggregated resource rather than a built-in one.
    pub fn is_custom(self) -> bool {
        self.0 >> 31 == 1
    }

    pub(super) fn custom_info(self) -> &'static ResourceInfo {
        let interned = INTERNED.read().unwrap_or_else(|poisoned| poisoned.into_inner());
        interned.get(&self.0).copied().expect("custom resource IDs are interned")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn custom_resources_are_interned() {
        let tab = |version| Resource::custom(("example.com", version), ("Tab", "tabs"), true);
        assert_eq!(tab("v1"), tab("v1"));
        assert!(std::ptr::eq(tab("v1").info(), tab("v1").info()));
        assert_ne!(tab("v1"), tab("v2"));
        assert!(Resource::PODS < tab("v1") && tab("v1").is_custom());
        assert_eq!(tab("v1").qualified(), "tabs.example.com");
        assert_eq!(tab("v1").api_version(), "example.com/v1");
        assert_eq!(tab("v1").stored(), tab("v1"));
        assert!(Resource::all().all(|resource| !resource.is_custom()));
        assert_eq!(tab("v1").ty().name, "CustomResource");
    }

    #[test]
    fn is_found_by_any_of_its_names() {
        let served = Served {
            resource: Resource::custom(("example.com", "v1"), ("CronTab", "crontabs"), true),
            singular: "crontab".into(),
            short_names: [Str::from("ct")].into(),
            categories: List::default(),
            subresources: List::default(),
            list_kind: "CronTabList".into(),
        };
        for name in ["ct", "crontab", "CronTabs", "crontabs.example.com", "ct.v1.example.com"] {
            assert!(served.is_called(name), "{name}");
        }
        assert!(!served.is_called("crontabs.example.org") && !served.is_called("cron"));
    }
}
