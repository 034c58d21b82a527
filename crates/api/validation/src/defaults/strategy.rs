//! Registry strategies: reset server-owned fields before validation, regardless of what the client
//! sent.
//!
//! Models PrepareForCreate and PrepareForUpdate of pkg/registry/*/*/strategy.go, as far as they
//! depend only on the object.
//!
//! Invariant: one request can change the spec or the status, never both.

use super::{each, job, persistentvolume, service, within};
use crate::semantically_equal;
use orrery_api::qos::QosClass;
use orrery_api::{Fields, Resource, Value, decode};

/// Resources whose `metadata.generation` is incremented on spec changes.
const TRACKS_GENERATION: &[Resource] = &[
    Resource::CRONJOBS,
    Resource::CUSTOMRESOURCEDEFINITIONS,
    Resource::DAEMONSETS,
    Resource::DEPLOYMENTS,
    Resource::DEVICECLASSES,
    Resource::ENDPOINTSLICES,
    Resource::FLOWSCHEMAS,
    Resource::INGRESSCLASSES,
    Resource::INGRESSES,
    Resource::JOBS,
    Resource::MUTATINGADMISSIONPOLICIES,
    Resource::MUTATINGADMISSIONPOLICYBINDINGS,
    Resource::MUTATINGWEBHOOKCONFIGURATIONS,
    Resource::NETWORKPOLICIES,
    Resource::PODDISRUPTIONBUDGETS,
    Resource::PODS,
    Resource::PODTEMPLATES,
    Resource::PRIORITYCLASSES,
    Resource::PRIORITYLEVELCONFIGURATIONS,
    Resource::REPLICASETS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::RESOURCESLICES,
    Resource::STATEFULSETS,
    Resource::VALIDATINGADMISSIONPOLICIES,
    Resource::VALIDATINGADMISSIONPOLICYBINDINGS,
    Resource::VALIDATINGWEBHOOKCONFIGURATIONS,
];

/// Prepares a defaulted object for creation.
pub fn prepare_create(resource: Resource, object: &mut Value) {
    if !resource.info().namespaced && !object.at_path(&["metadata", "namespace"]).is_null() {
        object.entry("metadata").make_map().remove("namespace");
    }
    if TRACKS_GENERATION.contains(&resource) {
        *object.entry_path(&["metadata", "generation"]) = 1.into();
    }
    // The client's status is discarded; claims and volumes start in phase Pending.
    if has_status(resource) && !ALLOWS_STATUS_ON_CREATE.contains(&resource) {
        *object.entry("status") = zero_status(resource);
    }
    match resource {
        Resource::APISERVICES => api_service(object),
        Resource::PODS => pod(object),
        Resource::CUSTOMRESOURCEDEFINITIONS => record_stored_version(object),
        Resource::DAEMONSETS => set_template_generation(object, 1),
        Resource::JOBS => job::generate_selector(object),
        Resource::LIMITRANGES if object.at_path(&["metadata", "name"]).is_empty() => {
            // LimitRange is the only kind that may be created without a name.
            let name = object.at_path(&["metadata", "uid"]).clone();
            *object.entry_path(&["metadata", "name"]) = name;
        }
        Resource::NAMESPACES => namespace(object),
        Resource::PERSISTENTVOLUMECLAIMS => {
            persistentvolume::normalize_data_sources(object.entry("spec"), &Value::Null);
        }
        Resource::PERSISTENTVOLUMES => {
            let now = object.at_path(&["metadata", "creationTimestamp"]).clone();
            *object.entry_path(&["status", "lastPhaseTransitionTime"]) = now;
        }
        Resource::SERVICEACCOUNTS => keep_secret_names(object),
        Resource::SERVICES => normalize_cluster_ips(object.entry("spec"), &Value::Null),
        _ => {}
    }
}

/// Prepares an object to replace `old`, preserving the old status.
pub fn prepare_update(resource: Resource, object: &mut Value, old: &Value) {
    keep(object, old, &["metadata", "generation"]);
    if has_status(resource) {
        keep(object, old, &["status"]);
    }
    match resource {
        Resource::CUSTOMRESOURCEDEFINITIONS => record_stored_version(object),
        Resource::CERTIFICATESIGNINGREQUESTS => keep(object, old, &["spec"]),
        Resource::DAEMONSETS => daemon_set_update(object, old),
        Resource::NAMESPACES => keep(object, old, &["spec", "finalizers"]),
        Resource::PERSISTENTVOLUMECLAIMS => {
            persistentvolume::normalize_data_sources(object.entry("spec"), old.at("spec"));
        }
        Resource::PODS => clamp_grace_period(object.entry("spec")),
        Resource::SERVICEACCOUNTS => keep_secret_names(object),
        Resource::SERVICES => service_update(object.entry("spec"), old.at("spec")),
        _ => {}
    }
    if TRACKS_GENERATION.contains(&resource) && changes_generation(resource, object, old) {
        increment_generation(object);
    }
}

/// Reduces each Secret reference of a ServiceAccount to its name. Models cleanSecretReferences.
fn keep_secret_names(account: &mut Value) {
    each(account, "secrets", |secret| secret.make_map().retain(|field, _| field == "name"));
}

fn clamp_grace_period(spec: &mut Value) {
    if spec.at("terminationGracePeriodSeconds").as_int().is_some_and(|seconds| seconds < 0) {
        *spec.entry("terminationGracePeriodSeconds") = 1.into();
    }
}

/// Returns whether an update changes a field that increments the generation.
fn changes_generation(resource: Resource, object: &Value, old: &Value) -> bool {
    let differs = |path: &[&str]| !semantically_equal(object.at_path(path), old.at_path(path));
    match resource {
        Resource::DEPLOYMENTS => differs(&["spec"]) || differs(&["metadata", "annotations"]),
        Resource::ENDPOINTSLICES => {
            ["addressType", "endpoints", "ports"].iter().any(|part| differs(&[part]))
                || differs(&["metadata", "labels"])
        }
        _ => {
            let parts = object.as_map().into_iter().chain(old.as_map()).flat_map(Fields::iter);
            let mut parts = parts.map(|(name, _)| name.as_str());
            parts.any(|name| !matches!(name, "metadata" | "status") && differs(&[name]))
        }
    }
}

/// Prepares an update of the `ephemeralcontainers` subresource, dropping all other changes. Models
/// pkg/registry/core/pod/strategy.go dropNonEphemeralContainerUpdates.
pub fn prepare_ephemeral_update(pod: &mut Value, old: &Value) {
    let containers = pod.at_path(&["spec", "ephemeralContainers"]).clone();
    *pod = old.clone();
    match containers {
        Value::Null => _ = pod.entry("spec").make_map().remove("ephemeralContainers"),
        containers => *pod.entry_path(&["spec", "ephemeralContainers"]) = containers,
    }
    if changes_generation(Resource::PODS, pod, old) {
        increment_generation(pod);
    }
}

/// Prepares an update of the `resize` subresource, dropping all changes except resources and resize
/// policies. If containers were added, removed or renamed, nothing is dropped and validation
/// rejects the update. Models pkg/registry/core/pod/strategy.go dropNonResizeUpdates.
pub fn prepare_resize_update(pod: &mut Value, old: &Value) {
    const LISTS: [&str; 2] = ["containers", "initContainers"];
    let names = |pod: &Value, list: &str| -> Vec<String> {
        let all = pod.at_path(&["spec", list]).items().iter();
        all.map(|container| container.at("name").text().to_owned()).collect()
    };
    if LISTS.iter().all(|list| names(pod, list) == names(old, list)) {
        let requested = std::mem::replace(pod, old.clone());
        let copy_field = |target: &mut Value, new: &Value, name: &str| match new.at(name) {
            Value::Null => _ = target.make_map().remove(name),
            new => *target.entry(name) = new.clone(),
        };
        copy_field(pod.entry("spec"), requested.at("spec"), "resources");
        for list in LISTS {
            let new = requested.at_path(&["spec", list]).items();
            if new.is_empty() {
                continue;
            }
            let target = pod.entry_path(&["spec", list]).make_list().iter_mut();
            for (target, new) in target.zip(new) {
                copy_field(target, new, "resources");
                copy_field(target, new, "resizePolicy");
            }
        }
    }
    if changes_generation(Resource::PODS, pod, old) {
        increment_generation(pod);
    }
}

/// Prepares an update of the `status` subresource, preserving the old spec.
pub fn prepare_status_update(resource: Resource, object: &mut Value, old: &Value) {
    keep(object, old, &["metadata", "generation"]);
    keep(object, old, &["spec"]);
    match resource {
        Resource::DEPLOYMENTS => keep(object, old, &["metadata", "labels"]),
        Resource::PODS => {
            keep(object, old, &["metadata", "ownerReferences"]);
            keep(object, old, &["metadata", "deletionTimestamp"]);
            if object.at_path(&["status", "qosClass"]).is_empty() {
                keep(object, old, &["status", "qosClass"]);
            }
        }
        _ => {}
    }
}

/// Resources whose status a client may set on create.
const ALLOWS_STATUS_ON_CREATE: &[Resource] = &[Resource::NODES];

fn has_status(resource: Resource) -> bool {
    resource.info().subresources.contains(&"status")
}

/// Returns the zero-value status of a resource, with defaults applied.
fn zero_status(resource: Resource) -> Value {
    let mut zero = decode::unset_field(resource.ty(), "status");
    if matches!(resource, Resource::PERSISTENTVOLUMECLAIMS | Resource::PERSISTENTVOLUMES) {
        *zero.entry("phase") = "Pending".into();
    }
    zero
}

/// Restores the value of `old` at `path` in `object`, removing the field if `old` lacks it.
fn keep(object: &mut Value, old: &Value, path: &[&str]) {
    let (last, parent) = path.split_last().expect("path is not empty");
    let kept = old.at_path(path);
    let current = object.at_path(path);
    if kept == current {
        return;
    }
    if kept.is_null() {
        object.entry_path(parent).make_map().remove(last);
    } else {
        *object.entry_path(path) = kept.clone();
    }
}

fn increment_generation(object: &mut Value) {
    let generation = object.entry_path(&["metadata", "generation"]);
    *generation = (generation.as_int().unwrap_or(0) + 1).into();
}

/// Marks a local APIService as available on creation. Models NewLocalAvailableAPIServiceCondition.
fn api_service(service: &mut Value) {
    if service.at_path(&["spec", "service"]).is_null() {
        let condition = Value::map([
            ("lastTransitionTime", service.at_path(&["metadata", "creationTimestamp"]).clone()),
            ("message", "Local APIServices are always available".into()),
            ("reason", "Local".into()),
            ("status", "True".into()),
            ("type", "Available".into()),
        ]);
        *service.entry("status") = Value::map([("conditions", vec![condition].into())]);
    }
}

/// Prepares a pod for creation. Models pkg/registry/core/pod/strategy.go PrepareForCreate.
fn pod(pod: &mut Value) {
    let class = QosClass::of_value(pod.at("spec"));
    let mut status = Value::map([("phase", "Pending".into()), ("qosClass", class.as_str().into())]);
    if !pod.at_path(&["spec", "schedulingGates"]).items().is_empty() {
        let condition = Value::map([
            ("lastTransitionTime", pod.at_path(&["metadata", "creationTimestamp"]).clone()),
            ("type", "PodScheduled".into()),
            ("status", "False".into()),
            ("reason", "SchedulingGated".into()),
            ("message", "Scheduling is blocked due to non-empty scheduling gates".into()),
        ]);
        *status.entry("conditions") = vec![condition].into();
    }
    *pod.entry("status") = status;
    let labels = pod.at_path(&["metadata", "labels"]).clone();
    let spec = pod.entry("spec");
    clamp_grace_period(spec);
    each(spec, "topologySpreadConstraints", |constraint| apply_label_keys(constraint, &labels));
    within(spec, "affinity", |affinity| {
        for kind in ["podAffinity", "podAntiAffinity"] {
            within(affinity, kind, |rules| {
                each(rules, "requiredDuringSchedulingIgnoredDuringExecution", |term| {
                    apply_label_keys(term, &labels);
                });
                each(rules, "preferredDuringSchedulingIgnoredDuringExecution", |weighted| {
                    within(weighted, "podAffinityTerm", |term| apply_label_keys(term, &labels));
                });
            });
        }
    });
}

/// Merges `matchLabelKeys` and `mismatchLabelKeys` into the label selector, using the pod's label
/// values. Models applyMatchLabelKeysAndMismatchLabelKeys and related functions.
fn apply_label_keys(term: &mut Value, labels: &Value) {
    if term.at("labelSelector").is_null() {
        return;
    }
    for (list, operator) in [("matchLabelKeys", "In"), ("mismatchLabelKeys", "NotIn")] {
        for key in term.at(list).clone().items() {
            let value = labels.at(key.text());
            if value.is_null() {
                continue;
            }
            let expression = Value::map([
                ("key", key.clone()),
                ("operator", operator.into()),
                ("values", vec![value.clone()].into()),
            ]);
            term.entry_path(&["labelSelector", "matchExpressions"]).make_list().push(expression);
        }
    }
}

/// Sets the Active phase and the `kubernetes` finalizer. Models
/// pkg/registry/core/namespace/strategy.go PrepareForCreate.
fn namespace(namespace: &mut Value) {
    *namespace.entry_path(&["status", "phase"]) = "Active".into();
    let finalizers = namespace.entry_path(&["spec", "finalizers"]).make_list();
    if !finalizers.iter().any(|finalizer| finalizer.text() == "kubernetes") {
        finalizers.push("kubernetes".into());
    }
}

/// Adds the storage version to `status.storedVersions`, which lists every version that objects may
/// be persisted in. Models
/// apiextensions-apiserver/pkg/registry/customresourcedefinition/strategy.go PrepareForCreate and
/// PrepareForUpdate.
fn record_stored_version(definition: &mut Value) {
    let mut versions = definition.at_path(&["spec", "versions"]).items().iter();
    let stored = versions.find(|version| version.at("storage").as_bool() == Some(true));
    let Some(name) = stored.map(|version| version.at("name").clone()) else { return };
    let names = definition.entry_path(&["status", "storedVersions"]).make_list();
    if !names.contains(&name) {
        names.push(name);
    }
}

/// Path of the annotation that holds a DaemonSet's template generation. Models
/// pkg/apis/apps/v1/conversion.go Convert_apps_DaemonSet_To_v1_DaemonSet.
const TEMPLATE_GENERATION: [&str; 3] =
    ["metadata", "annotations", "deprecated.daemonset.template.generation"];

fn set_template_generation(set: &mut Value, generation: i64) {
    *set.entry_path(&TEMPLATE_GENERATION) = generation.to_string().into();
}

/// Increments the template generation if the pod template changed. Models
/// pkg/registry/apps/daemonset/strategy.go PrepareForUpdate.
fn daemon_set_update(set: &mut Value, old: &Value) {
    const TEMPLATE: [&str; 2] = ["spec", "template"];
    let same = semantically_equal(set.at_path(&TEMPLATE), old.at_path(&TEMPLATE));
    let before: i64 = old.at_path(&TEMPLATE_GENERATION).text().parse().unwrap_or(0);
    set_template_generation(set, before + i64::from(!same));
}

/// Preserves allocated values that the client omitted, and drops those that the new Service type
/// does not use. Models pkg/registry/core/service/strategy.go PrepareForUpdate.
fn service_update(spec: &mut Value, old: &Value) {
    normalize_cluster_ips(spec, old);
    patch_allocated_values(spec, old);
    drop_type_dependent_fields(spec, old);
}

/// Derives `clusterIPs` from `clusterIP` when a create sets, or an update changes, only the latter.
/// Models pkg/registry/core/service/storage/alloc.go NormalizeClusterIPs.
fn normalize_cluster_ips(spec: &mut Value, old: &Value) {
    let cluster_ip = spec.at("clusterIP").clone();
    let list = spec.at("clusterIPs").clone();
    if old.is_null() {
        if !cluster_ip.is_empty() && list.is_empty() {
            *spec.entry("clusterIPs") = vec![cluster_ip].into();
        }
        return;
    }
    let cluster_ip_changed = cluster_ip != *old.at("clusterIP");
    let list_changed = !semantically_equal(&list, old.at("clusterIPs"));
    if cluster_ip_changed && !list_changed {
        if cluster_ip.is_empty() {
            spec.make_map().remove("clusterIPs");
        } else {
            *spec.entry("clusterIPs") = vec![cluster_ip].into();
        }
    }
}

/// Carries allocated cluster IPs and node ports over from the old spec. Models
/// patchAllocatedValues.
fn patch_allocated_values(spec: &mut Value, old: &Value) {
    let needs_cluster_ip =
        |spec: &Value| matches!(spec.at("type").text(), "ClusterIP" | "NodePort" | "LoadBalancer");
    if needs_cluster_ip(spec) && needs_cluster_ip(old) {
        if spec.at("clusterIP").is_empty() && !old.at("clusterIP").is_empty() {
            *spec.entry("clusterIP") = old.at("clusterIP").clone();
        }
        if spec.at("clusterIPs").is_empty() && spec.at("clusterIP") == old.at("clusterIP") {
            keep(spec, old, &["clusterIPs"]);
        }
    }
    if needs_node_port(spec) && needs_node_port(old) {
        keep_node_ports(spec, old);
    }
    if needs_health_check(spec) && needs_health_check(old) {
        keep(spec, old, &["healthCheckNodePort"]);
    }
}

/// Gives each port without a `nodePort` the one of the old port with the same name, unless another
/// port now uses it.
fn keep_node_ports(spec: &mut Value, old: &Value) {
    let used: Vec<Value> =
        spec.at("ports").items().iter().map(|port| port.at("nodePort").clone()).collect();
    let old_node_port = |port: &Value| {
        let same = |other: &&Value| other.at("name") == port.at("name");
        let number = old.at("ports").items().iter().find(same)?.at("nodePort").clone();
        (!number.is_empty() && !used.contains(&number)).then_some(number)
    };
    let missing = |port: &Value| port.at("nodePort").is_empty();
    if !spec.at("ports").items().iter().any(missing) {
        return;
    }
    for port in spec.entry("ports").make_list() {
        if let Some(number) = missing(port).then(|| old_node_port(port)).flatten() {
            *port.entry("nodePort") = number;
        }
    }
}

/// Drops fields that the new type or traffic policy does not use, unless the update also changed
/// them. Models dropTypeDependentFields.
fn drop_type_dependent_fields(spec: &mut Value, old: &Value) {
    let drop = |spec: &mut Value, key: &str| {
        if !spec.at(key).is_null() && semantically_equal(spec.at(key), old.at(key)) {
            spec.make_map().remove(key);
        }
    };
    if needs_health_check(old) && !needs_health_check(spec) {
        drop(spec, "healthCheckNodePort");
    }
    if spec.at("type") == old.at("type") {
        return;
    }
    if spec.at("type").text() == "ExternalName" {
        for key in ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"] {
            drop(spec, key);
        }
    }
    if needs_node_port(old) && !needs_node_port(spec) {
        drop_node_ports(spec, old);
    }
    if old.at("type").text() == "LoadBalancer" && spec.at("type").text() != "LoadBalancer" {
        drop(spec, "allocateLoadBalancerNodePorts");
        drop(spec, "loadBalancerClass");
    }
    if service::is_externally_accessible(old) && !service::is_externally_accessible(spec) {
        drop(spec, "externalTrafficPolicy");
    }
}

/// Removes all node ports, unless the update adds one that the old spec did not have.
fn drop_node_ports(spec: &mut Value, old: &Value) {
    let old_has =
        |number: &Value| old.at("ports").items().iter().any(|p| p.at("nodePort") == number);
    let numbers = spec.at("ports").items().iter().map(|port| port.at("nodePort"));
    if numbers.clone().all(Value::is_empty) || !numbers.filter(|n| !n.is_empty()).all(old_has) {
        return;
    }
    for port in spec.entry("ports").make_list() {
        port.make_map().remove("nodePort");
    }
}

/// Models pkg/registry/core/service/storage/alloc.go shouldAllocateNodePorts.
fn needs_node_port(spec: &Value) -> bool {
    match spec.at("type").text() {
        "NodePort" => true,
        "LoadBalancer" => spec.at("allocateLoadBalancerNodePorts").as_bool() != Some(false),
        _ => false,
    }
}

/// Models pkg/api/service/util.go NeedsHealthCheck.
pub(crate) fn needs_health_check(spec: &Value) -> bool {
    spec.at("type").text() == "LoadBalancer" && spec.at("externalTrafficPolicy").text() == "Local"
}
