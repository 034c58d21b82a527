//! What the names in a pod's fields and scripts refer to.

use super::{Input, Item};
use orrery_api::Resource;
use orrery_app::references::Reference;
use orrery_rules::near_miss::is_near;
use orrery_rules::references::{makes_secret, required};

/// What a host name leads to. An index is that of a Service among the items.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Host {
    Inside(usize),
    NearMiss(usize),
    /// Something that the input does not run.
    Outside,
}

impl Item {
    /// Returns the references without which its pods cannot start.
    pub fn references(&self) -> Vec<Reference<'_>> {
        required(&self.value)
    }

    /// Returns the keys and values of a ConfigMap or a Secret.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &str)> {
        let maps = ["data", "stringData", "binaryData"].map(|it| self.value.at(it).as_map());
        maps.into_iter()
            .flatten()
            .flat_map(|it| it.iter())
            .map(|(key, it)| (key.as_str(), it.text()))
    }
}

impl Input {
    /// Returns the object that an item refers to by a name.
    pub(super) fn referred(&self, from: &Item, resource: Resource, name: &str) -> Option<&Item> {
        let namespace = if resource.info().namespaced { from.namespace() } else { "" };
        self.items
            .iter()
            .find(|it| it.resource == resource && it.id() == (resource, namespace, name))
    }

    /// Returns whether a custom resource, such as a SealedSecret or a Certificate, makes a Secret.
    pub fn is_generated(&self, namespace: &str, name: &str) -> bool {
        self.custom.iter().any(|it| it.namespace() == namespace && makes_secret(&it.value, name))
    }

    /// Returns what a host name leads to, for a pod in `namespace`.
    pub(crate) fn find_host(&self, namespace: &str, host: &str) -> Host {
        let short = host.trim_end_matches('.').trim_end_matches(".cluster.local");
        let labels: Vec<&str> = short.trim_end_matches(".svc").split('.').collect();
        let services =
            || self.items.iter().enumerate().filter(|(_, it)| it.resource == Resource::SERVICES);
        // The name of a pod may precede that of its Service.
        let is_called = |it: &Item| {
            [&labels[..], &labels[1..]].iter().any(|labels| {
                *labels == [it.name(), it.namespace()]
                    || *labels == [it.name()] && it.namespace() == namespace
            })
        };
        if let Some((at, service)) = services().find(|(_, it)| is_called(it)) {
            return if service.targets.is_empty() { Host::Outside } else { Host::Inside(at) };
        }
        let is_namespace = |name: &str| {
            short.ends_with(".svc")
                || name == "default"
                || self.items.iter().any(|it| it.namespace() == name)
        };
        let wanted = match labels[..] {
            [_] => namespace,
            [_, other] if is_namespace(other) => other,
            _ => return Host::Outside,
        };
        let name = labels[0];
        let is_meant = |it: &Item| {
            let is_workload = || it.targets.iter().any(|it| it.key.name() == name);
            it.name() == name
                || it.namespace() == wanted && (is_near(name, it.name()) || is_workload())
        };
        services().find(|(_, it)| is_meant(it)).map_or(Host::Outside, |(at, _)| Host::NearMiss(at))
    }
}
