//! ResourceQuota evaluators: an object's usage, and whether a quota's scopes match it.
//!
//! Models pkg/quota/v1/evaluator/core and apiserver/pkg/quota/v1/generic. Both quota admission and
//! the quota controller use it.

use super::qos::QosClass;
use super::resources::{pod_limits, pod_requests};
use super::types::{Pod, PodAffinityTerm, PodSpec, ResourceQuotaSpec};
use super::{Format, Object, Quantity, Resource, Value, volumes};
use orrery_sim::{Duration, Time};

const ONE: Quantity = Quantity::new(1, Format::DecimalSi);
/// The separator between a StorageClass name and the resource limited for that class.
const STORAGE_CLASS_INFIX: &str = ".storageclass.storage.k8s.io/";
/// The suffix after a DeviceClass name in the quota for its claimed devices.
const DEVICES: &str = ".deviceclass.resource.k8s.io/devices";
/// The number of devices charged for `allocationMode: All`. Models AllocationResultsMaxSize.
const ALL_DEVICES: i64 = 32;

/// Returns whether objects of `resource` count toward the quota resource `name`. Models
/// MatchingResources.
pub fn counts(resource: Resource, name: &str) -> bool {
    let info = resource.info();
    if let Some(counted) = name.strip_prefix("count/") {
        return counted.split_once('.').unwrap_or((counted, "")) == (info.plural, info.group);
    }
    match resource {
        Resource::PODS => is_pod_resource(name),
        Resource::SERVICES => {
            ["services", "services.loadbalancers", "services.nodeports"].contains(&name)
        }
        Resource::PERSISTENTVOLUMECLAIMS => {
            let base_name =
                name.split_once(STORAGE_CLASS_INFIX).map_or(name, |(_, base_name)| base_name);
            ["persistentvolumeclaims", "requests.storage"].contains(&base_name)
        }
        Resource::RESOURCECLAIMS => name.ends_with(DEVICES),
        Resource::CONFIGMAPS
        | Resource::REPLICATIONCONTROLLERS
        | Resource::RESOURCEQUOTAS
        | Resource::SECRETS => name == info.plural,
        _ => false,
    }
}

/// Returns whether pods count toward the quota resource `name`. Models podEvaluator
/// MatchingResources.
fn is_pod_resource(name: &str) -> bool {
    let (is_requested, base_name) = match name.strip_prefix("requests.") {
        Some(base_name) => (true, base_name),
        None => (false, name.strip_prefix("limits.").unwrap_or(name)),
    };
    let is_extended = base_name.contains('/') && !base_name.contains("kubernetes.io/");
    name == "pods"
        || ["cpu", "memory", "ephemeral-storage"].contains(&base_name)
        || base_name.starts_with("hugepages-") && !name.starts_with("limits.")
        || is_requested
            && (is_extended || base_name.starts_with("deviceclass.resource.kubernetes.io/"))
}

/// Returns the object's usage of each of `names`, in order. The names must satisfy [`counts`].
/// Models the Usage of the evaluators.
pub fn usage<'a>(
    object: &Object,
    names: impl Iterator<Item = &'a str>,
    now: Time,
) -> Vec<Quantity> {
    if let Some(pod) = object.get::<Pod>() {
        return pod_usage(object, pod, names, now);
    }
    let value = match object.resource() {
        Resource::SERVICES | Resource::PERSISTENTVOLUMECLAIMS | Resource::RESOURCECLAIMS => {
            object.to_value()
        }
        _ => Value::Null,
    };
    let amount = |name: &str| match object.resource() {
        _ if name.starts_with("count/") => ONE,
        Resource::SERVICES => service_usage(&value, name),
        Resource::PERSISTENTVOLUMECLAIMS => pvc_usage(&value, name),
        Resource::RESOURCECLAIMS => devices(&value, name.strip_suffix(DEVICES).unwrap_or(name)),
        _ => ONE,
    };
    names.map(amount).collect()
}

/// Models PodUsageFunc.
fn pod_usage<'a>(
    object: &Object,
    pod: &Pod,
    names: impl Iterator<Item = &'a str>,
    now: Time,
) -> Vec<Quantity> {
    let is_charged = is_charged(object, now);
    let requests = pod_requests(&pod.spec);
    let limits = pod_limits(&pod.spec);
    let amount = |name: &str| match (name.strip_prefix("limits."), name.strip_prefix("requests.")) {
        _ if name.starts_with("count/") => ONE,
        _ if !is_charged => Quantity::default(),
        _ if name == "pods" => ONE,
        (Some(base_name), _) => limits.get(base_name).unwrap_or_default(),
        (_, Some(base_name)) => requests.get(base_name).unwrap_or_default(),
        _ => requests.get(name).unwrap_or_default(),
    };
    names.map(amount).collect()
}

/// Returns whether a pod is charged for more than its object count. Terminal pods and pods past
/// their deletion grace period are not. Models QuotaV1Pod.
pub fn is_charged(object: &Object, now: Time) -> bool {
    let meta = object.meta();
    let end = meta.deletion_timestamp.zip(meta.deletion_grace_period_seconds);
    let is_overdue =
        end.is_some_and(|(at, grace)| now > at.time() + Duration::from_secs(grace.max(0) as u64));
    !is_overdue && object.get::<Pod>().is_some_and(|pod| !pod.is_terminal())
}

/// Returns a Service's usage; each node port counts separately. Models serviceEvaluator Usage.
fn service_usage(service: &Value, name: &str) -> Quantity {
    let spec = service.at("spec");
    let ports = spec.at("ports").items();
    let is_load_balancer = spec.at("type").text() == "LoadBalancer";
    let ports = match spec.at("type").text() {
        "LoadBalancer" if spec.at("allocateLoadBalancerNodePorts").as_bool() == Some(false) => {
            ports.iter().filter(|port| port.at("nodePort").as_int().unwrap_or(0) != 0).count()
        }
        "NodePort" | "LoadBalancer" => ports.len(),
        _ => 0,
    };
    let count = match name {
        "services.nodeports" => ports as i64,
        "services.loadbalancers" => i64::from(is_load_balancer),
        _ => 1,
    };
    Quantity::new(count, Format::DecimalSi)
}

/// Returns a PVC's usage: the greater of requested and allocated storage. Models pvcEvaluator
/// Usage.
fn pvc_usage(claim: &Value, name: &str) -> Quantity {
    let base_name = match name.split_once(STORAGE_CLASS_INFIX) {
        Some((class, _)) if class != volumes::class_of(claim) => return Quantity::default(),
        Some((_, base_name)) => base_name,
        None => name,
    };
    if base_name == "persistentvolumeclaims" {
        return ONE;
    }
    let paths: [&[&str]; 2] = [
        &["spec", "resources", "requests", "storage"],
        &["status", "allocatedResources", "storage"],
    ];
    let amounts = paths.map(|path| Quantity::parse(claim.at_path(path).text()).unwrap_or_default());
    // Storage is rounded up to whole bytes.
    let rounded = |q: Quantity| q.plus(Quantity::new(q.value(), Format::DecimalSi).minus(q));
    let [requested, allocated] = amounts.map(rounded);
    if allocated > requested { allocated } else { requested }
}

/// Returns the maximum number of devices of `class` that a claim can be allocated. Models
/// claimEvaluator Usage.
fn devices(claim: &Value, class: &str) -> Quantity {
    let device_count = |request: &Value| match request.at("allocationMode").text() {
        _ if request.at("deviceClassName").text() != class => 0,
        "ExactCount" => request.at("count").as_int().unwrap_or(0),
        "All" => ALL_DEVICES,
        _ => 0,
    };
    let requests = claim.at_path(&["spec", "devices", "requests"]).items().iter();
    let count = requests.map(|request| match request.at("firstAvailable").items() {
        [] => device_count(request.at("exactly")),
        // Only one subrequest is allocated, so the largest is charged.
        subrequests => subrequests.iter().map(device_count).max().unwrap_or(0),
    });
    Quantity::new(count.sum(), Format::DecimalSi)
}

/// Returns whether all of the quota's scopes match `object`. Models Matches.
pub fn is_counted(quota: &ResourceQuotaSpec, object: &Object) -> bool {
    let selected = quota.scope_selector.at("matchExpressions").items();
    if quota.scopes.is_empty() && selected.is_empty() {
        return true;
    }
    let claim = match object.resource() {
        Resource::PERSISTENTVOLUMECLAIMS => object.to_value(),
        _ => Value::Null,
    };
    let is_in = |scope: &str, selector: &Value| match object.get::<Pod>() {
        Some(pod) => is_in_scope(&pod.spec, scope, selector),
        // Apart from pods, only PVCs have a scope.
        None => {
            scope == "VolumeAttributesClass" && selects(selector, &attributes_class_names(&claim))
        }
    };
    quota.scopes.iter().all(|scope| is_in(scope, &Value::Null))
        && selected.iter().all(|one| is_in(one.at("scopeName").text(), one))
}

/// Models podMatchesScopeFunc.
fn is_in_scope(pod: &PodSpec, scope: &str, selector: &Value) -> bool {
    let is_best_effort = QosClass::of(pod) == QosClass::BestEffort;
    match scope {
        "Terminating" => is_terminating(pod),
        "NotTerminating" => !is_terminating(pod),
        "BestEffort" => is_best_effort,
        "NotBestEffort" => !is_best_effort,
        "PriorityClass" => {
            let class = pod.priority_class_name.as_str();
            selects(selector, &[class][usize::from(class.is_empty())..])
        }
        "CrossNamespacePodAffinity" => uses_cross_namespace_affinity(pod),
        _ => false,
    }
}

/// Returns whether the pod has an `activeDeadlineSeconds`. Models IsTerminating.
pub fn is_terminating(pod: &PodSpec) -> bool {
    pod.active_deadline_seconds.is_some_and(|seconds| seconds >= 0)
}

/// Returns whether the scope selector matches at least one of an object's `classes`. A null
/// selector matches any class. Models ScopedResourceSelectorRequirementsAsSelector.
fn selects(selector: &Value, classes: &[&str]) -> bool {
    let listed = selector.at("values").items();
    let is_listed = |class: &&str| listed.iter().any(|value| value.text() == *class);
    match selector.at("operator").text() {
        "In" => classes.iter().any(is_listed),
        "NotIn" => classes.is_empty() || !classes.iter().all(is_listed),
        "DoesNotExist" => classes.is_empty(),
        _ => !classes.is_empty(),
    }
}

/// Returns a PVC's requested, current and target VolumeAttributesClass names. Models
/// getReferencedVolumeAttributesClassNames.
fn attributes_class_names(claim: &Value) -> Vec<&str> {
    let status = claim.at("status");
    let classes = [
        claim.at_path(&["spec", "volumeAttributesClassName"]),
        status.at("currentVolumeAttributesClassName"),
        status.at_path(&["modifyVolumeStatus", "targetVolumeAttributesClassName"]),
    ];
    classes.map(Value::text).into_iter().filter(|class| !class.is_empty()).collect()
}

/// Returns whether a pod's affinity or anti-affinity terms refer to other namespaces. Models
/// usesCrossNamespacePodAffinity.
fn uses_cross_namespace_affinity(pod: &PodSpec) -> bool {
    let Some(affinity) = &pod.affinity else { return false };
    let is_cross_namespace =
        |term: &PodAffinityTerm| !term.namespaces.is_empty() || term.namespace_selector.is_some();
    [&affinity.pod_affinity, &affinity.pod_anti_affinity].into_iter().flatten().any(|rules| {
        rules.required.iter().any(is_cross_namespace)
            || rules.preferred.iter().any(|weighted| is_cross_namespace(&weighted.term))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Codec;
    use crate::testkit::json;

    fn object(resource: Resource, rest: &str) -> Object {
        Object::load(resource, &json(&format!(r#"{{"metadata":{{"name":"x"}},{rest}}}"#)))
    }

    #[test]
    fn usage_is_computed_per_resource() {
        let check = |resource, rest: &str, name: &str, expected: &str| {
            let now = Time::from_secs(100);
            let used = usage(&object(resource, rest), [name].into_iter(), now);
            assert_eq!(used[0].to_string(), expected, "{name} {rest}");
            assert!(counts(resource, name), "{name}");
        };
        const POD: &str = r#""spec":{"containers":[{"name":"c","resources":{"requests":
            {"cpu":"2","hugepages-2Mi":"4Mi","example.com/gpu":"3"}}}]}"#;
        let pods = Resource::PODS;
        check(pods, POD, "pods", "1");
        check(pods, POD, "cpu", "2");
        check(pods, POD, "requests.cpu", "2");
        check(pods, POD, "limits.cpu", "0");
        check(pods, POD, "requests.hugepages-2Mi", "4Mi");
        check(pods, POD, "requests.example.com/gpu", "3");
        let ended = format!(r#"{POD},"status":{{"phase":"Failed"}}"#);
        check(pods, &ended, "pods", "0");
        check(pods, &ended, "count/pods", "1");
        const SERVICE: &str = r#""spec":{"type":"LoadBalancer","ports":[{"port":1},{"port":2}]}"#;
        let services = Resource::SERVICES;
        check(services, SERVICE, "services", "1");
        check(services, SERVICE, "services.nodeports", "2");
        check(services, SERVICE, "services.loadbalancers", "1");
        check(services, r#""spec":{"ports":[{"port":1}]}"#, "services.nodeports", "0");
        const CLAIM: &str = r#""spec":{"storageClassName":"gold","resources":{"requests":
            {"storage":"3Gi"}}},"status":{"allocatedResources":{"storage":"5Gi"}}"#;
        let claims = Resource::PERSISTENTVOLUMECLAIMS;
        check(claims, CLAIM, "requests.storage", "5Gi");
        check(claims, CLAIM, "gold.storageclass.storage.k8s.io/requests.storage", "5Gi");
        check(claims, CLAIM, "gold.storageclass.storage.k8s.io/persistentvolumeclaims", "1");
        check(claims, CLAIM, "tin.storageclass.storage.k8s.io/persistentvolumeclaims", "0");
        let half = r#""spec":{"resources":{"requests":{"storage":"1500m"}}}"#;
        check(claims, half, "requests.storage", "2");
        const DEVICES: &str = r#""spec":{"devices":{"requests":[{"exactly":{"deviceClassName":"g",
            "allocationMode":"ExactCount","count":2}},{"firstAvailable":[{"deviceClassName":"g",
            "allocationMode":"All"},{"deviceClassName":"h","allocationMode":"All"}]}]}}"#;
        let devices = Resource::RESOURCECLAIMS;
        check(devices, DEVICES, "g.deviceclass.resource.k8s.io/devices", "34");
        check(Resource::DEPLOYMENTS, r#""spec":{}"#, "count/deployments.apps", "1");
        let tabs = Resource::custom(("example.com", "v1"), ("Tab", "tabs"), true);
        check(tabs, r#""spec":{}"#, "count/tabs.example.com", "1");
        check(Resource::SECRETS, r#""data":{}"#, "secrets", "1");
    }

    #[test]
    fn unrelated_quota_names_do_not_match() {
        for (resource, name) in [
            (Resource::PODS, "configmaps"),
            (Resource::PODS, "limits.example.com/gpu"),
            (Resource::PODS, "requests.storage"),
            (Resource::PODS, "gold.storageclass.storage.k8s.io/requests.storage"),
            (Resource::DEPLOYMENTS, "count/deployments"),
            (Resource::SERVICEACCOUNTS, "serviceaccounts"),
        ] {
            assert!(!counts(resource, name), "{resource:?} {name}");
        }
    }

    #[test]
    fn pod_past_its_grace_period_is_not_charged() {
        let meta = r#"{"metadata":{"name":"x","deletionTimestamp":"1970-01-01T00:01:40Z",
            "deletionGracePeriodSeconds":30},"spec":{"containers":[{"name":"c"}]}}"#;
        let pod = Object::load(Resource::PODS, &json(meta));
        assert!(is_charged(&pod, Time::from_secs(130)));
        assert!(!is_charged(&pod, Time::from_secs(131)));
    }

    #[test]
    fn scopes_match_pods_and_claims() {
        let check = |quota: &str, object: &Object, expected: bool| {
            let quota = ResourceQuotaSpec::load(&json(quota));
            assert_eq!(is_counted(&quota, object), expected, "{quota:?} {object:?}");
        };
        let pod = |rest: &str| {
            let spec = format!(r#""spec":{{"containers":[{{"name":"c"}}]{rest}}}"#);
            object(Resource::PODS, &spec)
        };
        check("{}", &pod(""), true);
        check(r#"{"scopes":["BestEffort"]}"#, &pod(""), true);
        check(r#"{"scopes":["NotBestEffort"]}"#, &pod(""), false);
        check(r#"{"scopes":["Terminating"]}"#, &pod(r#","activeDeadlineSeconds":5"#), true);
        check(r#"{"scopes":["NotTerminating"]}"#, &pod(r#","activeDeadlineSeconds":5"#), false);
        let by = |scope: &str, operator: &str| {
            format!(
                r#"{{"scopeSelector":{{"matchExpressions":[{{"scopeName":"{scope}",
                "operator":"{operator}","values":["high"]}}]}}}}"#
            )
        };
        let claim = |class: &str| {
            let spec = format!(r#""spec":{{"volumeAttributesClassName":"{class}"}}"#);
            object(Resource::PERSISTENTVOLUMECLAIMS, &spec)
        };
        let of_class = |class: &str| pod(&format!(r#","priorityClassName":"{class}""#));
        for (operator, high, low, none) in [
            ("In", true, false, false),
            ("NotIn", false, true, true),
            ("Exists", true, true, false),
            ("DoesNotExist", false, false, true),
        ] {
            for (class, expected) in [("high", high), ("low", low), ("", none)] {
                check(&by("PriorityClass", operator), &of_class(class), expected);
                check(&by("VolumeAttributesClass", operator), &claim(class), expected);
            }
        }
        check(r#"{"scopes":["BestEffort"]}"#, &object(Resource::SECRETS, r#""data":{}"#), false);
        check(r#"{"scopes":["BestEffort"]}"#, &claim("high"), false);
    }
}
