//! Manifest cleanup: reduces stored objects to what a user would write.
//!
//! Server defaults are detected by running defaulting: a field that it would restore is omitted.
//! Fields added by controllers and admission are listed by name. Invariant: the server produces the
//! same object from the remaining fields.

use orrery_api::{Fields, Resource, Value, decode};
use orrery_validation::defaults;

/// Metadata fields that only the server writes.
const METADATA: [&str; 9] = [
    "creationTimestamp",
    "deletionGracePeriodSeconds",
    "deletionTimestamp",
    "generation",
    "managedFields",
    "ownerReferences",
    "resourceVersion",
    "selfLink",
    "uid",
];

/// Prefixes of annotations that kubectl and controllers write.
const ANNOTATIONS: [&str; 6] = [
    "kubectl.kubernetes.io/last-applied-configuration",
    "deployment.kubernetes.io/",
    "deprecated.daemonset.template.generation",
    "pv.kubernetes.io/",
    "volume.beta.kubernetes.io/",
    "volume.kubernetes.io/",
];

/// Labels that the server writes.
const LABELS: [&str; 1] = ["kubernetes.io/metadata.name"];

/// Spec fields that are set after defaulting, by kind.
const SPECS: &[(&str, &[&str])] = &[
    ("Service", &["clusterIPs", "healthCheckNodePort", "ipFamilies", "ipFamilyPolicy"]),
    ("Pod", &["nodeName", "priority", "preemptionPolicy"]),
    ("Namespace", &["finalizers"]),
    ("PersistentVolumeClaim", &["volumeName"]),
    ("PersistentVolume", &["claimRef"]),
];

/// Returns the object as a user would write it.
pub fn clean(resource: Resource, object: &Value) -> Value {
    let value = stripped(resource, object);
    let full = defaulted(resource, &value);
    let mut root = value.clone();
    let keys: Vec<String> = keys(&value);
    for key in keys.iter().filter(|key| !matches!(key.as_str(), "apiVersion" | "kind")) {
        reduce(resource, &full, &mut root, &mut vec![PathSegment::Key(key.clone())]);
    }
    root
}

/// Returns the object without its status and the fields that the server generates. Defaults stay.
pub fn stripped(resource: Resource, object: &Value) -> Value {
    let mut value = object.clone();
    strip(resource, &mut value);
    value
}

/// One segment of a field path.
#[derive(Clone, Debug)]
enum PathSegment {
    Key(String),
    Item(usize),
}

/// Returns the object with the server's defaults applied.
fn defaulted(resource: Resource, value: &Value) -> Value {
    let mut value = decode::decode(resource, value).map_or_else(|_| value.clone(), |it| it.value);
    defaults::apply(resource, &mut value);
    value
}

/// Removes the field at `path`, or as much inside it as defaulting would restore.
fn reduce(resource: Resource, full: &Value, root: &mut Value, path: &mut Vec<PathSegment>) {
    if let Some(PathSegment::Key(_)) = path.last() {
        let mut without = root.clone();
        remove(&mut without, path);
        if defaulted(resource, &without) == *full {
            *root = without;
            return;
        }
    }
    let segments: Vec<PathSegment> = match at(root, path) {
        Value::Map(fields) => {
            fields.iter().map(|(key, _)| PathSegment::Key(key.to_string())).collect()
        }
        Value::List(items) => (0..items.len()).map(PathSegment::Item).collect(),
        _ => Vec::new(),
    };
    for segment in segments {
        path.push(segment);
        reduce(resource, full, root, path);
        path.pop();
    }
}

fn at<'a>(value: &'a Value, path: &[PathSegment]) -> &'a Value {
    path.iter().fold(value, |value, segment| match segment {
        PathSegment::Key(key) => value.at(key),
        PathSegment::Item(item) => value.items().get(*item).unwrap_or(&Value::Null),
    })
}

fn remove(value: &mut Value, path: &[PathSegment]) {
    match path {
        [PathSegment::Key(key)] => _ = value.make_map().remove(key),
        [PathSegment::Key(key), rest @ ..] => remove(value.entry(key), rest),
        [PathSegment::Item(item), rest @ ..] => {
            if let Some(item) = value.make_list().get_mut(*item) {
                remove(item, rest);
            }
        }
        [] => {}
    }
}

fn keys(value: &Value) -> Vec<String> {
    value.as_map().into_iter().flat_map(Fields::iter).map(|(key, _)| key.to_string()).collect()
}

/// Removes the generated fields that are listed by name.
fn strip(resource: Resource, value: &mut Value) {
    value.make_map().remove("status");
    let meta = value.entry("metadata").make_map();
    METADATA.iter().for_each(|field| _ = meta.remove(field));
    if meta.get("namespace").map_or("", Value::text) == "default" {
        meta.remove("namespace");
    }
    retain(meta, "annotations", |key| !ANNOTATIONS.iter().any(|start| key.starts_with(start)));
    retain(meta, "labels", |key| !LABELS.contains(&key));
    let kind = resource.info().kind;
    if let Some((_, fields)) = SPECS.iter().find(|(known, _)| *known == kind)
        && let Some(spec) = value.make_map().get_mut("spec")
    {
        fields.iter().for_each(|field| _ = spec.make_map().remove(field));
    }
    if kind == "Service" && value.at_path(&["spec", "clusterIP"]).text() != "None" {
        value.entry("spec").make_map().remove("clusterIP");
    }
    if kind == "Job" {
        strip_job(value);
    }
    let path: &[&str] = match kind {
        "Pod" => &["spec"],
        "CronJob" => &["spec", "jobTemplate", "spec", "template", "spec"],
        _ => &["spec", "template", "spec"],
    };
    if value.at_path(path).at("containers").as_map().is_none()
        && !value.at_path(path).at("containers").items().is_empty()
    {
        strip_pod(value.entry_path(path), kind == "Pod");
    }
}

fn retain(meta: &mut Fields, map: &str, keep: impl Fn(&str) -> bool) {
    let Some(all) = meta.get_mut(map) else { return };
    all.make_map().retain(|key, _| keep(key));
    if all.is_empty() {
        meta.remove(map);
    }
}

/// Removes a Job's generated selector and its labels.
fn strip_job(value: &mut Value) {
    if value.at_path(&["spec", "manualSelector"]).as_bool() == Some(true) {
        return;
    }
    value.entry("spec").make_map().remove("selector");
    let is_generated = |key: &str| {
        matches!(key, "controller-uid" | "job-name") || key.starts_with("batch.kubernetes.io/")
    };
    retain(value.entry("metadata").make_map(), "labels", |key| !is_generated(key));
    let meta = value.entry_path(&["spec", "template", "metadata"]).make_map();
    meta.remove("creationTimestamp");
    retain(meta, "labels", |key| !is_generated(key));
}

/// Removes what admission adds to pods, and fields that duplicate others.
fn strip_pod(spec: &mut Value, is_pod: bool) {
    spec.make_map().remove("serviceAccount");
    if spec.at("serviceAccountName").text() == "default" {
        spec.make_map().remove("serviceAccountName");
    }
    if !is_pod {
        return;
    }
    let is_added = |name: &Value| name.text().starts_with("kube-api-access-");
    drop_items(spec, "volumes", |volume| is_added(volume.at("name")));
    for list in ["initContainers", "containers"] {
        if spec.at(list).is_null() {
            continue;
        }
        for container in spec.entry(list).make_list() {
            drop_items(container, "volumeMounts", |mount| is_added(mount.at("name")));
        }
    }
    let is_default = |toleration: &Value| {
        let key = toleration.at("key").text();
        matches!(key, "node.kubernetes.io/not-ready" | "node.kubernetes.io/unreachable")
            && toleration.at("tolerationSeconds").as_int() == Some(300)
    };
    drop_items(spec, "tolerations", is_default);
}

fn drop_items(value: &mut Value, list: &str, should_drop: impl Fn(&Value) -> bool) {
    if value.at(list).is_null() {
        return;
    }
    value.entry(list).make_list().retain(|item| !should_drop(item));
    if value.at(list).items().is_empty() {
        value.make_map().remove(list);
    }
}

/// Returns the reference to an object's controller, if that is of a built-in kind. Operators are
/// not simulated, so nothing would recreate what they own.
pub(super) fn builtin_controller(object: &Value) -> Option<&Value> {
    object.at_path(&["metadata", "ownerReferences"]).items().iter().find(|owner| {
        owner.at("controller").as_bool() == Some(true)
            && Resource::of_kind(owner.at("apiVersion").text(), owner.at("kind").text()).is_some()
    })
}

pub(super) fn is_system(namespace: &str) -> bool {
    namespace.starts_with("kube-") || namespace == "local-path-storage"
}

/// Classifies an object by its creator.
pub fn creator(resource: Resource, object: &Value) -> Creator {
    /// Kinds whose objects the cluster creates.
    const KINDS: [&str; 14] = [
        "APIService",
        "CSINode",
        "CertificateSigningRequest",
        "ComponentStatus",
        "ControllerRevision",
        "EndpointSlice",
        "Endpoints",
        "Event",
        "FlowSchema",
        "IPAddress",
        "Lease",
        "Node",
        "PriorityLevelConfiguration",
        "ServiceCIDR",
    ];
    let meta = object.at("metadata");
    let name = meta.at("name").text();
    let namespace = meta.at("namespace").text();
    let kind = resource.info().kind;
    if builtin_controller(object).is_some() {
        return Creator::Owned;
    }
    let is_builtin = match kind {
        _ if KINDS.contains(&kind) || is_system(namespace) => true,
        "Namespace" => name == "default" || is_system(name),
        "ServiceAccount" => name == "default",
        "ConfigMap" => name == "kube-root-ca.crt",
        "Service" => namespace == "default" && name == "kubernetes",
        "Secret" => object.at("type").text() == "kubernetes.io/service-account-token",
        "PriorityClass" => name.starts_with("system-"),
        "ClusterRole" | "ClusterRoleBinding" | "Role" | "RoleBinding" => {
            !meta.at_path(&["labels", "kubernetes.io/bootstrapping"]).is_null()
                || ["system:", "kubeadm:"].iter().any(|start| name.starts_with(start))
        }
        _ => false,
    };
    if is_builtin { Creator::Cluster } else { Creator::User }
}

/// The creator of an object.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Creator {
    /// Created by a user.
    User,
    /// Created by a controller for an owner, and recreated automatically.
    Owned,
    /// Present in every cluster.
    Cluster,
}
