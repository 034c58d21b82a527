//! APIService auto-registration: one for each locally served group version, including those of
//! CRDs.
//!
//! Models cmd/kube-apiserver/app/aggregator.go, pkg/controlplane/controller/crdregistration and
//! kube-aggregator/pkg/controllers/autoregister.

use std::sync::{Arc, LazyLock};

use crate::{Apiserver, Out};
use orrery_api::rpc::{Call, DeleteOptions, Payload};
use orrery_api::{Change, Object, Resource, Str, Value};

/// The built-in versions, as (group, version, group priority, version priority). Models
/// apiVersionPriorities.
const BUILT_IN: [(&str, &str, i64, i64); 21] = [
    ("", "v1", 18000, 1),
    ("admissionregistration.k8s.io", "v1", 16700, 15),
    ("apiextensions.k8s.io", "v1", 16700, 15),
    ("apps", "v1", 17800, 15),
    ("authentication.k8s.io", "v1", 17700, 15),
    ("authorization.k8s.io", "v1", 17600, 15),
    ("autoscaling", "v1", 17500, 15),
    ("autoscaling", "v2", 17500, 30),
    ("batch", "v1", 17400, 15),
    ("certificates.k8s.io", "v1", 17300, 15),
    ("coordination.k8s.io", "v1", 16500, 15),
    ("discovery.k8s.io", "v1", 16200, 15),
    ("events.k8s.io", "v1", 17750, 15),
    ("flowcontrol.apiserver.k8s.io", "v1", 16100, 21),
    ("networking.k8s.io", "v1", 17200, 15),
    ("node.k8s.io", "v1", 16300, 15),
    ("policy", "v1", 17100, 15),
    ("rbac.authorization.k8s.io", "v1", 17000, 15),
    ("resource.k8s.io", "v1", 16200, 21),
    ("scheduling.k8s.io", "v1", 16600, 15),
    ("storage.k8s.io", "v1", 16800, 15),
];

static ALL: LazyLock<Vec<Object>> = LazyLock::new(|| {
    let all = BUILT_IN.iter();
    all.map(|(group, version, group_priority, version_priority)| {
        local_api_service(group, version, (*group_priority, *version_priority), "onstart")
    })
    .collect()
});

/// Returns the APIServices of the built-in versions.
pub(super) fn all() -> &'static [Object] {
    &ALL
}

/// Builds a local APIService. `managed` is its `automanaged` label: `onstart` or `true`.
fn local_api_service(
    group: &str,
    version: &str,
    (group_priority, version_priority): (i64, i64),
    managed: &str,
) -> Object {
    let labels = Value::map([("kube-aggregator.kubernetes.io/automanaged", Value::from(managed))]);
    let name = Value::from([version, ".", group].concat());
    let mut spec = Value::map([
        ("groupPriorityMinimum", Value::from(group_priority)),
        ("version", version.into()),
        ("versionPriority", version_priority.into()),
    ]);
    if !group.is_empty() {
        *spec.entry("group") = group.into();
    }
    let metadata = Value::map([("labels", labels), ("name", name)]);
    Object::load(Resource::APISERVICES, &Value::map([("metadata", metadata), ("spec", spec)]))
}

impl Apiserver {
    /// Registers and removes APIServices as CRD versions change, and refreshes aggregated discovery
    /// when an APIService changes.
    pub(crate) fn sync_api_services(&mut self, changes: &[Arc<Change>], out: &mut Out) {
        const DEFINITIONS: Resource = Resource::CUSTOMRESOURCEDEFINITIONS;
        if changes.iter().any(|change| change.object().resource() == Resource::APISERVICES) {
            self.discover_aggregated(out);
        }
        let crd_changes = changes.iter().filter(|change| change.object().resource() == DEFINITIONS);
        let mut versions: Vec<(Str, Str)> = Vec::new();
        for change in crd_changes {
            let [before, after] = [&change.before, &change.after]
                .map(|definition| definition.as_ref().map(served).unwrap_or_default());
            versions.extend(before.iter().filter(|version| !after.contains(version)).cloned());
            versions.extend(after.into_iter().filter(|version| !before.contains(version)));
        }
        for (group, version) in versions {
            let all = self.cache.collection(DEFINITIONS).into_iter().flat_map(|all| all.iter());
            let served = all.into_iter().flat_map(served);
            let is_served = served.into_iter().any(|(g, v)| g == group && v == version);
            let desired = local_api_service(&group, &version, (1000, 100), "true");
            let resource = Resource::APISERVICES;
            let key = desired.key();
            match (self.cache.get(resource, &key).is_some(), is_served) {
                (false, true) => {
                    let namespace = Str::default();
                    let body = Payload::Object(desired);
                    self.loopback_request(Call::Create { resource, namespace, body }, out);
                }
                (true, false) => {
                    let options = DeleteOptions::default();
                    self.loopback_request(Call::Delete { resource, key, options }, out);
                }
                _ => {}
            }
        }
    }
}

/// Returns the (group, version) pairs that a CRD serves.
fn served(definition: &Object) -> Vec<(Str, Str)> {
    let spec = definition.part("spec");
    let group = Str::from(spec.at("group").text());
    let versions = spec.at("versions").items().iter();
    let served = versions.filter(|version| version.at("served").as_bool() == Some(true));
    served.map(|version| (group.clone(), version.at("name").text().into())).collect()
}
