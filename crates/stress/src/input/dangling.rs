//! Finds the Services that select no pod, and the workload that each was probably meant for.

use super::{Input, Item, objects};
use orrery_api::{Codec, Object, Resource, StrMap, Value};
use orrery_app::Template;
use orrery_diagnosis::pairs;
use orrery_diff::{EditCosts, edit_distance};
use orrery_i18n::{Message, stress as texts};

/// The number of typos that count as much as a wrong namespace.
const NAMESPACE_DISTANCE: usize = 3;

/// A Service whose selector matches no pod.
#[derive(Clone)]
pub(crate) struct Dangling {
    /// The index of the Service among the input's items.
    pub service: usize,
    /// The index of the nearest workload.
    pub workload: usize,
    /// Names the selector, and that workload with its labels.
    pub evidence: Message,
}

impl Input {
    /// Returns the Services that select no pod.
    /// Of two workloads that are equally near, one of the `tested` is chosen.
    pub(crate) fn dangling_services(&self, tested: &[usize]) -> Vec<Dangling> {
        // These include what the test does not apply, such as custom resources and a dump's pods.
        let objects = objects(&self.documents);
        let workloads = || self.items.iter().enumerate().filter(|(_, it)| it.is_workload());
        let mut found = Vec::new();
        for (at, service) in self.items.iter().enumerate().filter(|(_, it)| needs_pods(it)) {
            let selector = StrMap::load(service.spec().at("selector"));
            let mut neighbors = objects.iter().map(|(_, it)| it).filter(|it| {
                let own = it.at("metadata").at("namespace").text();
                service.namespace() == if own.is_empty() { self.namespace.as_str() } else { own }
            });
            // Monitoring charts have Services for the cluster's own pods, such as those of CoreDNS.
            let is_for_cluster = service.namespace() == "kube-system"
                && workloads().all(|(_, it)| it.namespace() != "kube-system");
            if is_for_cluster
                || workloads().any(|(_, it)| service.targets(it))
                || neighbors.any(|it| has_pods_for(it, &selector) || is_operated(it, &selector))
            {
                continue;
            }
            let nearest = workloads().min_by_key(|(at, it)| {
                let is_elsewhere = it.namespace() != service.namespace();
                let distance = distance(&selector, &it.pod_labels())
                    + if is_elsewhere { NAMESPACE_DISTANCE } else { 0 };
                (it.key() != service.key(), distance, !tested.contains(at))
            });
            let Some((workload, item)) = nearest else { continue };
            let evidence = texts::dangling(
                &format!("{}/{}", service.namespace(), service.name()),
                &pairs(&selector),
                &format!("{}/{}", item.namespace(), item.name()),
                &pairs(&item.pod_labels()),
            );
            found.push(Dangling { service: at, workload, evidence });
        }
        found
    }
}

/// Returns whether an object is a Service that gets its endpoints from its selector.
fn needs_pods(item: &Item) -> bool {
    item.resource == Resource::SERVICES && item.has_target()
}

/// Returns whether an object is a pod that matches a selector, or has a template for one.
fn has_pods_for(object: &Value, selector: &StrMap) -> bool {
    let spec = object.at("spec");
    match Resource::of_kind(object.at("apiVersion").text(), object.at("kind").text()) {
        // This is an old revision of a Deployment.
        Some(Resource::REPLICASETS) if spec.at("replicas").as_int() == Some(0) => false,
        Some(resource) => Template::of(&Object::load(resource, object))
            .is_some_and(|it| it.is_selected_by(selector)),
        None => {
            let labels = spec.at_path(&["template", "metadata", "labels"]);
            selector.iter().all(|(key, value)| labels.at(key).as_str() == Some(value))
        }
    }
}

/// Returns whether a selector names a custom resource in the way that operators label their pods:
/// by its kind, as in `prometheus: main`, or by its domain, as in `cnpg.io/cluster: main`.
fn is_operated(object: &Value, selector: &StrMap) -> bool {
    let version = object.at("apiVersion").text();
    let kind = object.at("kind").text();
    let group = version.split('/').next().unwrap_or_default();
    let is_operators = |key: &str| {
        key.split(['.', '/']).any(|word| word.eq_ignore_ascii_case(kind))
            || key.split_once('/').is_some_and(|(domain, _)| group.ends_with(domain))
    };
    let name = object.at("metadata").at("name").text();
    selector.iter().any(|(key, value)| value == name && is_operators(key))
        && Resource::of_kind(version, kind).is_none()
}

/// Returns the number of typos that separate a selector from a pod's labels.
fn distance(selector: &StrMap, labels: &StrMap) -> usize {
    let each = selector.iter().map(|(key, wanted)| match labels.get(key) {
        Some(actual) => edit_distance(wanted, actual, EditCosts::LEVENSHTEIN),
        None if labels.iter().any(|(_, actual)| actual == wanted) => 1,
        None => key.len() + wanted.len(),
    });
    each.sum()
}

#[cfg(test)]
mod tests {
    use orrery_view::stress::Source;

    use super::*;

    const INPUT: &str = "kind: List
items:
- {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}}}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: idle}, spec: {replicas: 0, template: {metadata: {labels: {app: idle}}}}}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: old}, spec: {replicas: 0, template: {metadata: {labels: {app: old}}}}}
- {apiVersion: v1, kind: Pod, metadata: {name: bare, labels: {app: bare}}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: train}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {name: cron}, spec: {jobTemplate: {spec: {template: {metadata: {labels: {app: cron}}}}}}}
- {apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: argo}, spec: {template: {metadata: {labels: {app: argo}}}}}
- {apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: db}}
- {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web}}
";

    fn is_dangling(namespace: &str, spec: &str) -> bool {
        let meta = format!("metadata: {{name: it, namespace: {namespace}}}");
        let text = format!("{INPUT}- {{apiVersion: v1, kind: Service, {meta}, spec: {{{spec}}}}}");
        let input = Input::load(vec![Source::new("all.yaml", text)], "shop").unwrap();
        !input.dangling_services(&[]).is_empty()
    }

    #[test]
    fn a_service_is_dangling_unless_something_can_give_it_pods() {
        for (selector, expected) in [
            ("", false),
            ("app: web", false),
            ("app: idle", false),
            ("app: bare", false),
            ("app: cron", false),
            ("app: argo", false),
            ("job-name: train", false),
            ("cnpg.io/cluster: db, role: primary", false),
            ("statefulset.kubernetes.io/pod-name: web-1", false),
            ("statefulset.kubernetes.io/pod-name: web-2", true),
            ("cnpg.io/cluster: bd", true),
            ("app: old", true),
            ("ap: web", true),
            ("app: web, tier: front", true),
        ] {
            let spec = format!("selector: {{{selector}}}");
            assert_eq!(is_dangling("shop", &spec), expected, "{selector}");
        }
        assert!(is_dangling("other", "selector: {app: web}"));
        assert!(!is_dangling("kube-system", "selector: {k8s-app: kube-dns}"));
        assert!(!is_dangling("shop", "type: ExternalName, selector: {app: none}"));
    }
}
