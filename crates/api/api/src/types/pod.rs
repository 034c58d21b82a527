//! Pod API types. Models staging/src/k8s.io/api/core/v1/types.go.

use std::sync::Arc;

use super::{LabelSelector, ObjectMeta};
use crate::codec::{Codec, List, Measure, StrMap, object};
use crate::{Quantity, Str, Timestamp, Value};
use orrery_sim::SharedSort;

/// A group of containers on one node.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Pod {
    pub spec: Arc<PodSpec>,
    pub status: Arc<PodStatus>,
}

object! {
    /// The desired state of a pod.
    PodSpec with PodSettings {
        "containers"! containers: List<Container>,
        "ephemeralContainers" ephemeral_containers: List<Container>,
        "initContainers" init_containers: List<Container>,
        "nodeName" node_name: Str,
        "volumes" volumes: List<Value>,
    }

    /// The `PodSpec` fields that pods from one template can share.
    PodSettings {
        "activeDeadlineSeconds" active_deadline_seconds: Option<i64>,
        "affinity" affinity: Option<Arc<Affinity>>,
        "hostNetwork" host_network: bool,
        "hostname" hostname: Str,
        "imagePullSecrets" image_pull_secrets: List<Value>,
        "nodeSelector" node_selector: StrMap,
        "overhead" overhead: ResourceList,
        "preemptionPolicy" preemption_policy: Option<Str>,
        "priority" priority: Option<i32>,
        "priorityClassName" priority_class_name: Str,
        "readinessGates" readiness_gates: List<PodReadinessGate>,
        "resourceClaims" resource_claims: List<Value>,
        "resources" resources: Option<ResourceRequirements>,
        "restartPolicy" restart_policy: Str,
        "schedulerName" scheduler_name: Str,
        "schedulingGates" scheduling_gates: List<Value>,
        "serviceAccountName" service_account_name: Str,
        "subdomain" subdomain: Str,
        "terminationGracePeriodSeconds" termination_grace_period_seconds: Option<i64>,
        "tolerations" tolerations: List<Toleration>,
        "topologySpreadConstraints" topology_spread_constraints: List<TopologySpreadConstraint>,
    }

    /// One container of a pod.
    Container with ContainerSettings {
        "name"! name: Str,
        "volumeMounts" volume_mounts: List<Value>,
    }

    /// The `Container` fields that pods from one template can share.
    ContainerSettings {
        "args" args: List<Str>,
        "command" command: List<Str>,
        "image" image: Str,
        "imagePullPolicy" image_pull_policy: Str,
        "ports" ports: List<ContainerPort>,
        "resizePolicy" resize_policy: List<ContainerResizePolicy>,
        "resources"! resources: ResourceRequirements,
        "restartPolicy" restart_policy: Option<Str>,
        "restartPolicyRules" restart_policy_rules: List<ContainerRestartRule>,
    }

    /// The restart policy for an in-place resize of one resource.
    ContainerResizePolicy {
        "resourceName"! resource_name: Str,
        "restartPolicy"! restart_policy: Str,
    }

    /// A rule for the action to take when a container exits.
    ContainerRestartRule {
        "action"! action: Str,
        "exitCodes" exit_codes: Option<ContainerRestartRuleOnExitCodes>,
    }

    /// The exit codes that a restart rule matches.
    ContainerRestartRuleOnExitCodes {
        "operator"! operator: Str,
        "values" values: List<i32>,
    }

    /// A port a container listens on.
    ContainerPort {
        "containerPort"! container_port: i32,
        "hostIP" host_ip: Str,
        "hostPort" host_port: i32,
        "name" name: Str,
        "protocol" protocol: Str,
    }

    /// Resource requests and limits.
    ResourceRequirements {
        "limits" limits: ResourceList,
        "requests" requests: ResourceList,
    }

    /// The affinity scheduling rules of a pod.
    Affinity {
        "nodeAffinity" node_affinity: Option<NodeAffinity>,
        "podAffinity" pod_affinity: Option<PodAffinity>,
        "podAntiAffinity" pod_anti_affinity: Option<PodAffinity>,
    }

    /// Required and preferred node affinity rules.
    NodeAffinity {
        "requiredDuringSchedulingIgnoredDuringExecution" required: Option<NodeSelector>,
        "preferredDuringSchedulingIgnoredDuringExecution" preferred: List<PreferredSchedulingTerm>,
    }

    /// Node selector terms, which are ORed.
    NodeSelector {
        "nodeSelectorTerms"! node_selector_terms: List<NodeSelectorTerm>,
    }

    /// Node selector requirements, which are ANDed.
    NodeSelectorTerm {
        "matchExpressions" match_expressions: List<NodeSelectorRequirement>,
        "matchFields" match_fields: List<NodeSelectorRequirement>,
    }

    /// A requirement on a node label or field.
    NodeSelectorRequirement {
        "key"! key: Str,
        "operator"! operator: Str,
        "values" values: List<Str>,
    }

    /// A weighted node affinity preference.
    PreferredSchedulingTerm {
        "weight"! weight: i32,
        "preference"! preference: NodeSelectorTerm,
    }

    /// Inter-pod affinity or anti-affinity rules.
    PodAffinity {
        "requiredDuringSchedulingIgnoredDuringExecution" required: List<PodAffinityTerm>,
        "preferredDuringSchedulingIgnoredDuringExecution" preferred: List<WeightedPodAffinityTerm>,
    }

    /// A pod selector, and the topology key that defines co-location.
    PodAffinityTerm {
        "labelSelector" label_selector: Option<LabelSelector>,
        "matchLabelKeys" match_label_keys: List<Str>,
        "mismatchLabelKeys" mismatch_label_keys: List<Str>,
        "namespaceSelector" namespace_selector: Option<LabelSelector>,
        "namespaces" namespaces: List<Str>,
        "topologyKey"! topology_key: Str,
    }

    /// A weighted inter-pod affinity preference.
    WeightedPodAffinityTerm {
        "weight"! weight: i32,
        "podAffinityTerm"! term: PodAffinityTerm,
    }

    /// An extra pod condition required for readiness.
    PodReadinessGate {
        "conditionType"! condition_type: Str,
    }

    /// A pod's toleration of matching taints.
    Toleration {
        "effect" effect: Str,
        "key" key: Str,
        "operator" operator: Str,
        "tolerationSeconds" toleration_seconds: Option<i64>,
        "value" value: Str,
    }

    /// A constraint on how evenly pods spread across topology domains.
    TopologySpreadConstraint {
        "labelSelector" label_selector: Option<LabelSelector>,
        "matchLabelKeys" match_label_keys: List<Str>,
        "maxSkew"! max_skew: i32,
        "minDomains" min_domains: Option<i32>,
        "nodeAffinityPolicy" node_affinity_policy: Option<Str>,
        "nodeTaintsPolicy" node_taints_policy: Option<Str>,
        "topologyKey"! topology_key: Str,
        "whenUnsatisfiable"! when_unsatisfiable: Str,
    }

    /// The observed state of a pod.
    PodStatus {
        "conditions" conditions: List<PodCondition>,
        "containerStatuses" container_statuses: List<ContainerStatus>,
        "ephemeralContainerStatuses" ephemeral_container_statuses: List<ContainerStatus>,
        "hostIP" host_ip: Str,
        "hostIPs" host_ips: List<HostIp>,
        "initContainerStatuses" init_container_statuses: List<ContainerStatus>,
        "message" message: Str,
        "nominatedNodeName" nominated_node_name: Str,
        "observedGeneration" observed_generation: i64,
        "phase" phase: Str,
        "podIP" pod_ip: Str,
        "podIPs" pod_ips: List<HostIp>,
        "qosClass" qos_class: Str,
        "reason" reason: Str,
        "startTime" start_time: Option<Timestamp>,
    }

    /// An entry of `hostIPs` or `podIPs`.
    HostIp {
        "ip"! ip: Str,
    }

    /// A condition of a pod.
    PodCondition {
        "lastProbeTime"! last_probe_time: Option<Timestamp>,
        "lastTransitionTime" last_transition_time: Option<Timestamp>,
        "message" message: Str,
        "observedGeneration" observed_generation: i64,
        "reason" reason: Str,
        "status"! status: Str,
        "type"! kind: Str,
    }

    /// The observed state of a container.
    ContainerStatus {
        "containerID" container_id: Str,
        "image"! image: Str,
        "imageID"! image_id: Str,
        "lastState"! last_state: ContainerState,
        "name"! name: Str,
        "ready"! ready: bool,
        "restartCount"! restart_count: i32,
        "started" started: Option<bool>,
        "state"! state: ContainerState,
    }

    /// The state of a container: running, terminated or waiting.
    ContainerState {
        "running" running: Option<ContainerStateRunning>,
        "terminated" terminated: Option<ContainerStateTerminated>,
        "waiting" waiting: Option<ContainerStateWaiting>,
    }

    /// The start time of a running container.
    ContainerStateRunning {
        "startedAt" started_at: Option<Timestamp>,
    }

    /// The exit details of a terminated container.
    ContainerStateTerminated {
        "containerID" container_id: Str,
        "exitCode"! exit_code: i32,
        "finishedAt" finished_at: Option<Timestamp>,
        "message" message: Str,
        "reason" reason: Str,
        "signal" signal: i32,
        "startedAt" started_at: Option<Timestamp>,
    }

    /// The reason that a container is not running yet.
    ContainerStateWaiting {
        "message" message: Str,
        "reason" reason: Str,
    }

    /// The template from which a workload creates pods.
    PodTemplateSpec {
        "metadata" metadata: ObjectMeta,
        "spec" spec: Arc<PodSpec>,
    }
}

impl PodStatus {
    /// Adds or replaces a condition, keeping `lastTransitionTime` if the status is unchanged.
    /// Models pkg/api/v1/pod/util.go UpdatePodCondition.
    pub fn set_condition(&mut self, mut condition: PodCondition, now: Timestamp) {
        let mut conditions = self.conditions.to_vec();
        let existing = conditions.iter_mut().find(|existing| existing.kind == condition.kind);
        condition.last_transition_time = Some(now);
        match existing {
            Some(existing) => {
                if existing.status == condition.status {
                    condition.last_transition_time = existing.last_transition_time;
                }
                *existing = condition;
            }
            None => conditions.push(condition),
        }
        self.conditions = conditions.into();
    }
}

/// Since when a pod is ready. The default is not ready.
#[derive(Clone, Copy, Debug, Default)]
pub struct Readiness(Option<Timestamp>);

impl Readiness {
    pub fn is_ready(self) -> bool {
        self.0.is_some()
    }

    /// Returns whether the pod has been ready for at least `min_ready_seconds` at `now`.
    pub fn is_available(self, min_ready_seconds: i32, now: Timestamp) -> bool {
        let has_waited = |since: Timestamp| since.0 + i64::from(min_ready_seconds) <= now.0;
        self.0.is_some_and(|since| min_ready_seconds == 0 || has_waited(since))
    }
}

impl Pod {
    /// Returns the condition of type `kind`.
    pub fn condition(&self, kind: &str) -> Option<&PodCondition> {
        self.status.conditions.iter().find(|condition| condition.kind == kind)
    }

    /// Returns whether the `Ready` condition is `True`. Models pkg/api/v1/pod/util.go IsPodReady.
    pub fn is_ready(&self) -> bool {
        self.readiness().is_ready()
    }

    /// Returns whether the pod has been ready for at least `min_ready_seconds` at `now`. Models
    /// pkg/api/v1/pod/util.go IsPodAvailable.
    pub fn is_available(&self, min_ready_seconds: i32, now: Timestamp) -> bool {
        self.readiness().is_available(min_ready_seconds, now)
    }

    /// Returns whether the pod is ready, and since when.
    pub fn readiness(&self) -> Readiness {
        let ready = self.condition("Ready").filter(|ready| ready.status == "True");
        Readiness(ready.map(|ready| ready.last_transition_time.unwrap_or_default()))
    }

    /// Returns whether the phase is `Succeeded` or `Failed`.
    pub fn is_terminal(&self) -> bool {
        self.status.phase == "Succeeded" || self.status.phase == "Failed"
    }

    /// Returns whether the pod is bound to a node.
    pub fn is_assigned(&self) -> bool {
        !self.spec.node_name.is_empty()
    }
}

/// Quantities by resource name, sorted by name.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ResourceList(List<(Str, Quantity)>);

impl ResourceList {
    pub fn get(&self, name: &str) -> Option<Quantity> {
        let at = self.0.binary_search_by(|(n, _)| n.as_str().cmp(name)).ok()?;
        Some(self.0[at].1)
    }

    /// Iterates over the quantities in name order.
    pub fn iter(&self) -> impl Iterator<Item = (&Str, Quantity)> {
        self.0.iter().map(|(name, quantity)| (name, *quantity))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl FromIterator<(Str, Quantity)> for ResourceList {
    fn from_iter<I: IntoIterator<Item = (Str, Quantity)>>(entries: I) -> Self {
        let mut entries: Vec<_> = entries.into_iter().collect();
        entries.shared_sort_by(|a, b| a.0.cmp(&b.0));
        Self(entries.into())
    }
}

impl Codec for ResourceList {
    fn load(value: &Value) -> Self {
        let fields = value.as_map().into_iter().flat_map(|fields| fields.iter());
        Self(fields.map(|(name, value)| (name.clone(), Quantity::load(value))).collect())
    }

    fn dump(&self) -> Value {
        let fields: crate::Fields =
            self.0.iter().map(|(name, quantity)| (name.clone(), quantity.dump())).collect();
        fields.into()
    }

    fn measure(&self, measure: &mut Measure) {
        for (name, quantity) in self.0.iter() {
            measure.text(name);
            quantity.measure(measure);
        }
    }

    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn share_with(&mut self, other: &Self) -> bool {
        let pairs = || self.0.iter().zip(other.0.iter());
        let is_equal =
            |((name, quantity), (other_name, other)): (&(Str, Quantity), &(Str, Quantity))| {
                name == other_name && quantity.clone().share_with(other)
            };
        let equal = self.0.len() == other.0.len() && pairs().all(is_equal);
        if equal {
            *self = other.clone();
        }
        equal
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn transition_time_changes_only_with_status() {
        let condition = |status: &str, message: &str| PodCondition {
            kind: "PodScheduled".into(),
            status: status.into(),
            message: message.into(),
            ..PodCondition::default()
        };
        let mut status = PodStatus::default();
        let transition_time =
            |status: &PodStatus| status.conditions[0].last_transition_time.unwrap().0;
        status.set_condition(condition("False", "a"), Timestamp(1));
        status.set_condition(condition("False", "b"), Timestamp(2));
        assert_eq!((transition_time(&status), status.conditions[0].message.as_str()), (1, "b"));
        status.set_condition(condition("True", ""), Timestamp(3));
        assert_eq!((transition_time(&status), status.conditions.len()), (3, 1));
    }
}
