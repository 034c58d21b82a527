//! What an input offers to the other units of its cluster, and what it needs from them.

use std::collections::{BTreeMap, BTreeSet};

use super::{Input, Item, fingerprint};
use orrery_api::Resource;
use orrery_app::{Callee, generated};

/// The kind, namespace and name of an object.
pub type ObjectId = [String; 3];

#[derive(Clone, Default)]
pub struct Links {
    /// Each object, with the ports or the keys on which others can depend.
    pub offered: BTreeMap<ObjectId, String>,
    /// Each object that the input lacks, with the ports or the keys that it uses.
    pub needed: BTreeMap<ObjectId, BTreeSet<String>>,
    /// A hash of each object; `None` for a workload, which no two units of one cluster share.
    pub objects: BTreeMap<ObjectId, Option<u64>>,
}

fn id(kind: &str, namespace: &str, name: &str) -> ObjectId {
    [kind, namespace, name].map(str::to_owned)
}

impl Links {
    /// Returns whether two units cannot be in one cluster.
    pub fn conflicts_with(&self, other: &Self) -> bool {
        let differs = |id: &ObjectId, own: &Option<u64>| {
            other.objects.get(id).is_some_and(|it| it != own || own.is_none())
        };
        self.objects.iter().any(|(id, own)| differs(id, own))
    }

    fn need(&mut self, id: ObjectId, detail: String) {
        if !self.offered.contains_key(&id) {
            self.needed.entry(id).or_default().insert(detail);
        }
    }
}

impl Input {
    pub fn links(&self) -> Links {
        let mut links = Links::default();
        for item in &self.items {
            let Some(place) = &item.place else { continue };
            let id = id(item.kind(), item.namespace(), item.name());
            links.offered.extend(self.offer_of(item).map(|it| (id.clone(), it)));
            links.objects.insert(id, (!item.has_pods()).then(|| fingerprint(self.written(place))));
        }
        for custom in &self.custom {
            for secret in generated::secrets(&custom.value) {
                let id = id("Secret", custom.namespace(), secret.name);
                links.offered.insert(id.clone(), secret.keys.join(" "));
                links.objects.insert(id, Some(fingerprint(&custom.value)));
            }
        }
        for (service, port) in self.app.routes.iter().flat_map(|it| it.backends()) {
            links.need(id("Service", service.namespace(), service.name()), port.to_string());
        }
        for item in &self.items {
            for reference in item.references() {
                links.need(
                    id(reference.resource.info().kind, item.namespace(), reference.name),
                    reference.keys.join(" "),
                );
            }
            let is_unknown =
                |it: &Callee| matches!(it, Callee::Missing { .. } | Callee::Outside { .. });
            for call in self.calls_of(item).iter().filter(|it| is_unknown(&it.callee)) {
                let service = match call.host.split('.').collect::<Vec<_>>()[..] {
                    [name] => id("Service", item.namespace(), name),
                    [name, namespace] | [name, namespace, "svc", ..] => {
                        id("Service", namespace, name)
                    }
                    _ => continue,
                };
                links.need(service, call.port.to_string());
            }
        }
        links
    }

    fn offer_of(&self, item: &Item) -> Option<String> {
        Some(match item.resource {
            Resource::SERVICES => {
                let has_pods = self.items.iter().any(|it| it.is_workload() && item.targets(it));
                format!("{has_pods} {}", item.spec().at("ports").to_json())
            }
            Resource::NETWORKPOLICIES => item.spec().to_json(),
            Resource::CONFIGMAPS | Resource::SECRETS => {
                Vec::from_iter(item.entries().map(|it| it.0)).join(" ")
            }
            Resource::SERVICEACCOUNTS | Resource::PERSISTENTVOLUMECLAIMS => String::new(),
            _ => return None,
        })
    }
}
