//! The default selector for topology spread: pods of the same Services and the same controller.
//!
//! Models pkg/scheduler/framework/plugins/helper/spread.go DefaultSelector.

use crate::framework::Ctx;
use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, ReplicaSet, ReplicationController, Service};
use orrery_api::{Codec, Collection, Key, Kind};

/// Returns the selectors of the Services and the controller of `ctx.pod`; empty if it has none.
pub(super) fn selectors(ctx: &Ctx<'_>) -> Vec<Selector> {
    let meta = ctx.pod.meta();
    let all = ctx.listers.services;
    let services: Vec<_> = match &ctx.cache.services {
        Some(index) => index.candidates(meta).into_iter().filter_map(|key| all.get(key)).collect(),
        None => all.in_namespace(&meta.namespace).collect(),
    };
    let mut selectors: Vec<_> = services
        .into_iter()
        .filter_map(|object| object.get::<Service>())
        .map(|service| &service.spec.selector)
        .filter(|selector| !selector.is_empty())
        .filter(|selector| selector.iter().all(|(key, value)| meta.labels.get(key) == Some(value)))
        .map(Selector::from_map)
        .collect();
    if let Some(owner) = meta.controller() {
        let key = || Key::new(&meta.namespace, &owner.name);
        match (owner.api_version.as_str(), owner.kind.as_str()) {
            ("v1", "ReplicationController") => selectors.extend(
                find::<ReplicationController>(ctx.listers.replication_controllers, &key())
                    .map(|controller| Selector::from_map(&controller.spec.selector)),
            ),
            ("apps/v1", "ReplicaSet") => selectors.extend(
                find::<ReplicaSet>(ctx.listers.replica_sets, &key())
                    .map(|set| Selector::from(&set.spec.selector)),
            ),
            ("apps/v1", "StatefulSet") => {
                selectors.extend(ctx.listers.stateful_sets.get(&key()).map(|set| {
                    Selector::from(&LabelSelector::load(set.part("spec").at("selector")))
                }))
            }
            _ => {}
        }
    }
    selectors
}

fn find<'a, K: Kind>(objects: &'a Collection, key: &Key) -> Option<&'a K> {
    objects.get(key)?.get()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cache::Cache;
    use crate::framework::Listers;
    use crate::pod::PodInfo;
    use crate::testing::{object, pod};
    use orrery_api::Resource;

    fn check(owner: &str, labels: &str, expected: &[&str]) {
        let one = |resource, text| [object(resource, text)].into_iter().collect::<Collection>();
        let empty = Collection::default();
        let listers = Listers {
            services: &one(
                Resource::SERVICES,
                "{metadata: {name: s, namespace: default}, spec: {selector: {app: web}}}",
            ),
            replication_controllers: &one(
                Resource::REPLICATIONCONTROLLERS,
                "{metadata: {name: o, namespace: default}, spec: {selector: {rc: x}}}",
            ),
            replica_sets: &one(
                Resource::REPLICASETS,
                "{metadata: {name: o, namespace: default}, spec: {selector: {matchExpressions:
                   [{key: rs, operator: Exists}]}}}",
            ),
            ..Listers::of(&empty)
        };
        let pod = PodInfo::new(pod(&format!(
            "{{metadata: {{name: p, labels: {{{labels}}}, ownerReferences: [{owner}]}}}}"
        )));
        let cache = Cache::default();
        let found = selectors(&Ctx { pod: &pod, cache: &cache, listers });
        let found: Vec<_> = found.iter().map(Selector::to_string).collect();
        assert_eq!(found, expected, "{owner} {labels}");
    }

    #[test]
    fn uses_selectors_of_services_and_the_controller() {
        let owner = |version: &str, kind: &str, name: &str| {
            format!("{{apiVersion: {version}, kind: {kind}, name: {name}, controller: true}}")
        };
        check("", "app: web", &["app=web"]);
        check("", "app: db", &[]);
        check(&owner("apps/v1", "ReplicaSet", "o"), "app: web", &["app=web", "rs"]);
        check(&owner("v1", "ReplicationController", "o"), "", &["rc=x"]);
        check(&owner("apps/v1", "ReplicaSet", "gone"), "", &[]);
        check(&owner("batch/v1", "Job", "o"), "", &[]);
    }
}
