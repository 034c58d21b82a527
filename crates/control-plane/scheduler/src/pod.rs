//! PodInfo: a pod with its precomputed scheduling requirements.
//!
//! Models pkg/scheduler/framework/types.go PodInfo.
//!
//! Invariant: [`Needs`] depends only on the pod's labels and spec, so a status update recomputes
//! nothing.

use std::sync::Arc;

use orrery_api::codec::{List, StrMap};
use orrery_api::labels::Selector;
use orrery_api::types::{ObjectMeta, Pod, PodAffinity, PodAffinityTerm, PodSpec};
use orrery_api::{Key, Str, Typed, Uid};
use orrery_sim::Fingerprint;

use super::resources::{CpuMemory, Resources};

/// A pending pod.
#[derive(Clone, Debug)]
pub struct PodInfo {
    object: Typed<Pod>,
    /// The cached namespace and name.
    pub key: Key,
    pub needs: Arc<Needs>,
}

/// An assigned pod, reduced to what the cache must account for, to save memory.
#[derive(Clone, PartialEq, Debug)]
pub struct Placed {
    pub uid: Uid,
    pub key: Key,
    pub priority: i32,
    /// Whether the pod has a `deletionTimestamp`.
    pub terminating: bool,
    pub needs: Arc<Needs>,
}

/// The scheduling requirements of a pod.
#[derive(Clone, PartialEq, Debug)]
pub struct Needs {
    /// The ID of the pod's namespace and labels.
    pub labels: LabelSetId,
    /// The labels.
    pub label_values: StrMap,
    /// The effective resource requests.
    pub requests: Resources,
    /// The requests used for scoring, with defaults for containers that have none.
    pub used: CpuMemory,
    pub host_ports: Vec<HostPort>,
    /// The inter-pod affinity and anti-affinity terms; `None` if there are none.
    pub affinity: Option<Box<Affinities>>,
}

/// A hash of a namespace and a label set, equal for pods of one template.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct LabelSetId(pub u64);

/// A `hostPort` with its protocol and `hostIP`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct HostPort {
    pub port: i32,
    /// `TCP`, `UDP` or `SCTP`.
    pub protocol: Str,
    /// The host IP; `0.0.0.0` for all addresses.
    pub ip: Str,
}

/// The inter-pod affinity and anti-affinity terms of a pod.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Affinities {
    /// Required affinity terms.
    pub required: Vec<AffinityTerm>,
    /// Required anti-affinity terms.
    pub required_anti: Vec<AffinityTerm>,
    /// Preferred affinity terms, with their weights.
    pub preferred: Vec<(i64, AffinityTerm)>,
    /// Preferred anti-affinity terms, with their weights.
    pub preferred_anti: Vec<(i64, AffinityTerm)>,
}

/// A parsed inter-pod affinity term. Models pkg/scheduler/framework/types.go AffinityTerm.
#[derive(Clone, PartialEq, Debug)]
pub struct AffinityTerm {
    /// The node label that defines the topology domain.
    pub topology_key: Str,
    selector: Selector,
    namespaces: List<Str>,
    namespace_selector: Selector,
}

impl PodInfo {
    /// Computes the scheduling requirements of `object`.
    pub fn new(object: Typed<Pod>) -> Self {
        let needs = Arc::new(Needs::of(object.meta(), &object));
        Self { key: object.key(), needs, object }
    }

    /// Returns the info for a newer version of the pod, recomputing [`Needs`] only if it may have
    /// changed.
    #[must_use]
    pub fn updated(&self, object: Typed<Pod>) -> Self {
        if has_same_needs(&self.object, &object) {
            return Self { object, key: self.key.clone(), needs: self.needs.clone() };
        }
        Self::new(object)
    }

    pub fn pod(&self) -> &Pod {
        &self.object
    }

    /// Returns the pod with its metadata, for API requests.
    pub fn object(&self) -> &Typed<Pod> {
        &self.object
    }

    pub fn spec(&self) -> &PodSpec {
        &self.object.spec
    }

    pub fn meta(&self) -> &ObjectMeta {
        self.object.meta()
    }

    pub fn uid(&self) -> Uid {
        self.object.uid()
    }

    /// Returns `spec.priority`, or 0. Models component-helpers/scheduling/corev1/helpers.go
    /// PodPriority.
    pub fn priority(&self) -> i32 {
        self.spec().priority.unwrap_or_default()
    }

    /// Returns the compact form stored on a node.
    pub fn placed(&self) -> Placed {
        Placed {
            uid: self.uid(),
            key: self.key.clone(),
            priority: self.priority(),
            terminating: self.meta().is_deleting(),
            needs: self.needs.clone(),
        }
    }
}

impl Needs {
    /// Computes the requirements from a pod's metadata and spec.
    pub fn of(meta: &ObjectMeta, pod: &Pod) -> Self {
        Self {
            labels: LabelSetId::of(&meta.namespace, &meta.labels),
            label_values: meta.labels.clone(),
            requests: Resources::requested_by(&pod.spec),
            used: CpuMemory::used_by(&pod.spec),
            host_ports: host_ports(&pod.spec),
            affinity: Affinities::of(&meta.namespace, &pod.spec).map(Box::new),
        }
    }
}

/// Returns whether `before` and `after` have the same [`Needs`]. Shared parts are compared by
/// pointer.
pub fn has_same_needs(before: &Typed<Pod>, after: &Typed<Pod>) -> bool {
    let same_labels = before.meta().labels.same(&after.meta().labels)
        || before.meta().labels == after.meta().labels;
    let a = &before.spec;
    let b = &after.spec;
    let same_affinity = match (&a.affinity, &b.affinity) {
        (Some(a), Some(b)) => Arc::ptr_eq(a, b) || a == b,
        (a, b) => a.is_none() && b.is_none(),
    };
    let same = |a: &List<_>, b: &List<_>| Arc::ptr_eq(a, b) || a == b;
    same_labels
        && (Arc::ptr_eq(a, b)
            || same(&a.containers, &b.containers)
                && same(&a.init_containers, &b.init_containers)
                && same_affinity
                && a.overhead == b.overhead
                && a.resources == b.resources)
}

impl LabelSetId {
    /// Hashes a namespace and its pod labels.
    pub fn of(namespace: &str, labels: &StrMap) -> Self {
        let mut hash = Fingerprint::new();
        hash.str(namespace);
        for (key, value) in labels.iter() {
            hash.str(key);
            hash.str(value);
        }
        Self(hash.finish())
    }
}

impl Affinities {
    fn of(namespace: &str, spec: &PodSpec) -> Option<Self> {
        let affinity = spec.affinity.as_ref()?;
        let mut affinities = Self::default();
        if let Some(rules) = &affinity.pod_affinity {
            affinities.required = AffinityTerm::required(namespace, rules);
            affinities.preferred = AffinityTerm::preferred(namespace, rules);
        }
        if let Some(rules) = &affinity.pod_anti_affinity {
            affinities.required_anti = AffinityTerm::required(namespace, rules);
            affinities.preferred_anti = AffinityTerm::preferred(namespace, rules);
        }
        (affinities != Self::default()).then_some(affinities)
    }
}

impl AffinityTerm {
    /// Returns whether the term selects a pod with `labels` in `namespace`, which has
    /// `namespace_labels`.
    pub fn matches(&self, labels: &StrMap, namespace: &str, namespace_labels: &StrMap) -> bool {
        let in_scope = self.namespaces.iter().any(|name| name == namespace)
            || self.namespace_selector.matches(namespace_labels);
        in_scope && self.selector.matches(labels)
    }

    /// Returns whether the term may select a pod with `labels`, assuming that any namespace
    /// selector matches.
    pub fn may_match(&self, labels: &StrMap, namespace: &str) -> bool {
        let in_scope = self.namespaces.iter().any(|name| name == namespace)
            || self.namespace_selector != Selector::nothing();
        in_scope && self.selector.matches(labels)
    }

    fn new(namespace: &str, term: &PodAffinityTerm) -> Self {
        let own_namespace = term.namespaces.is_empty() && term.namespace_selector.is_none();
        Self {
            topology_key: term.topology_key.clone(),
            selector: Selector::from(term.label_selector.as_ref()),
            namespaces: if own_namespace {
                [Str::from(namespace)].into()
            } else {
                term.namespaces.clone()
            },
            namespace_selector: Selector::from(term.namespace_selector.as_ref()),
        }
    }

    fn required(namespace: &str, rules: &PodAffinity) -> Vec<Self> {
        rules.required.iter().map(|term| Self::new(namespace, term)).collect()
    }

    fn preferred(namespace: &str, rules: &PodAffinity) -> Vec<(i64, Self)> {
        let weighted = rules.preferred.iter();
        weighted.map(|rule| (rule.weight.into(), Self::new(namespace, &rule.term))).collect()
    }
}

/// Returns the host ports of the containers and sidecars. Models pkg/scheduler/util/utils.go
/// GetHostPorts.
fn host_ports(spec: &PodSpec) -> Vec<HostPort> {
    let is_sidecar = |restart: &Option<Str>| restart.as_deref() == Some("Always");
    let sidecars = spec.init_containers.iter().filter(|c| is_sidecar(&c.restart_policy));
    let ports = sidecars.chain(spec.containers.iter()).flat_map(|container| container.ports.iter());
    let or = |text: &Str, default: &'static str| match text.as_str() {
        "" => Str::new_static(default),
        _ => text.clone(),
    };
    let taken = ports.filter(|port| port.host_port > 0).map(|port| HostPort {
        port: port.host_port,
        protocol: or(&port.protocol, "TCP"),
        ip: or(&port.host_ip, "0.0.0.0"),
    });
    taken.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::pod;

    #[test]
    fn needs_are_reused_after_binding() {
        let pending = pod("{metadata: {name: a, labels: {app: web}}, spec: {containers: [{}]}}");
        let info = PodInfo::new(pending.clone());
        let bound = pending.with(|pod| {
            let mut spec = (*pod.spec).clone();
            spec.node_name = "n".into();
            pod.spec = spec.into();
        });
        assert!(Arc::ptr_eq(&info.updated(bound).needs, &info.needs));
        let relabelled = pending.with_meta(|meta| meta.labels = meta.labels.with("app", "db"));
        assert_ne!(info.updated(relabelled).needs.labels, info.needs.labels);
    }

    #[test]
    fn terms_default_to_the_pods_namespace() {
        let check = |scope: &str, namespace: &str, team: &'static str, expected: bool| {
            let term = format!(
                "{{topologyKey: zone, labelSelector: {{matchLabels: {{app: web}}}}{scope}}}"
            );
            let pod = pod(&format!(
                "{{metadata: {{name: a}}, spec: {{affinity: {{podAffinity:
                  {{requiredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}}}}}"
            ));
            let needs = Needs::of(pod.meta(), &pod);
            let term = &needs.affinity.unwrap().required[0];
            let labels = StrMap::from([("app", "web")]);
            let matches = term.matches(&labels, namespace, &StrMap::from([("team", team)]));
            assert_eq!(matches, expected, "{scope} {namespace} {team}");
            assert!(!term.matches(&StrMap::default(), namespace, &StrMap::default()));
        };
        check("", "default", "a", true);
        check("", "other", "a", false);
        check(", namespaces: [other]", "other", "a", true);
        check(", namespaces: [other]", "default", "a", false);
        check(", namespaceSelector: {}", "anywhere", "a", true);
        check(", namespaceSelector: {matchLabels: {team: a}}", "default", "a", true);
        check(", namespaceSelector: {matchLabels: {team: a}}", "default", "b", false);
    }

    #[test]
    fn collects_host_ports_of_containers_and_sidecars() {
        let pod = pod("{metadata: {name: a}, spec: {
            initContainers: [{ports: [{hostPort: 1}]},
                             {restartPolicy: Always, ports: [{hostPort: 2, protocol: UDP}]}],
            containers: [{ports: [{containerPort: 9}, {hostPort: 3, hostIP: 10.0.0.1}]}]}}");
        let ports = host_ports(&pod.spec);
        let text: Vec<_> =
            ports.iter().map(|p| format!("{} {} {}", p.port, p.protocol, p.ip)).collect();
        assert_eq!(text, ["2 UDP 0.0.0.0", "3 TCP 10.0.0.1"]);
    }
}
