//! What the names in a pod's fields and scripts refer to.

use super::{Input, Item};
use orrery_api::Resource;
use orrery_app::references::Reference;
use orrery_rules::near_miss::is_near;
use orrery_rules::references::{makes_secret, required};

/// What a host name leads to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Host {
    Inside,
    NearMiss,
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
    pub fn referred(&self, from: &Item, resource: Resource, name: &str) -> Option<&Item> {
        let namespace = if resource.info().namespaced { from.namespace() } else { "" };
        self.all_of(resource).find(|it| it.namespace() == namespace && it.name() == name)
    }

    /// Returns whether a custom resource, such as a SealedSecret or a Certificate, makes a Secret.
    pub fn is_generated(&self, namespace: &str, name: &str) -> bool {
        self.custom.iter().any(|it| it.namespace() == namespace && makes_secret(&it.value, name))
    }

    /// Returns what a host name leads to, for the pods of an item.
    pub(super) fn find_host(&self, from: &Item, host: &str) -> Host {
        let namespace = from.namespace();
        let short = host.trim_end_matches('.').trim_end_matches(".cluster.local");
        let labels: Vec<&str> = short.trim_end_matches(".svc").split('.').collect();
        // The name of a pod may precede that of its Service.
        let is_called = |it: &&Item| {
            [&labels[..], &labels[1..]].iter().any(|labels| {
                *labels == [it.name(), it.namespace()]
                    || *labels == [it.name()] && it.namespace() == namespace
            })
        };
        if let Some(service) = self.all_of(Resource::SERVICES).find(is_called) {
            return if service.targets.is_empty() { Host::Outside } else { Host::Inside };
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
        let is_meant = |it: &&Item| {
            let is_workload = || it.targets.iter().any(|it| it.key.name() == name);
            it.name() == name
                || it.namespace() == wanted && (is_near(name, it.name()) || is_workload())
        };
        let meant = self.all_of(Resource::SERVICES).find(is_meant);
        // A pod does not wait for itself.
        if meant.is_some_and(|it| !it.targets(from)) { Host::NearMiss } else { Host::Outside }
    }
}
