//! The objects of an application as they are written, and the cluster that they go into.

use orrery_api::{Codec, Key, Object, Resource, StrMap, Value};
use orrery_app::references::containers;
use orrery_app::{Manifests, Template};
use orrery_images::profile::Profiles;

use crate::references::template_path;

const GATEWAY_GROUP: &str = "gateway.networking.k8s.io";
/// The labels whose values only a controller knows.
const GENERATED_LABELS: [&str; 5] = [
    "batch.kubernetes.io/controller-uid",
    "controller-revision-hash",
    "controller-uid",
    "pod-template-hash",
    "rollouts-pod-template-hash",
];
/// The built-in ClusterRoles that may change most objects of a namespace.
const EDITOR_ROLES: [&str; 3] = ["admin", "cluster-admin", "edit"];

/// What a running cluster adds to the objects.
pub trait Live {
    /// Returns whether it has an object of this name, or any if `name` is empty.
    fn has(&self, _resource: Resource, _namespace: &str, _name: &str) -> bool {
        false
    }

    /// Returns whether a pod has all labels of the map `selector`.
    fn has_pods(&self, _namespace: &str, _selector: &Value) -> bool {
        false
    }

    /// Returns all TCP ports on which the programs of a pod or pod template (`metadata` and `spec`)
    /// listen; `None` if that is not known.
    fn listening_ports(&self, _template: &Value) -> Option<Vec<u16>> {
        None
    }
}

/// The objects are all that there is.
pub struct NoCluster;

impl Live for NoCluster {}

/// All that the findings depend on, besides the objects.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    /// The namespace of the objects that name none.
    pub namespace: &'a str,
    pub profiles: &'a Profiles,
    pub live: &'a dyn Live,
}

/// One object.
pub(crate) struct Manifest {
    pub index: usize,
    /// It has a namespace, unless its kind is built in and cluster-scoped.
    pub value: Value,
    /// Whether the namespace is written, and not the default.
    pub names_namespace: bool,
    /// `None` for a custom resource, other than a route of the Gateway API or an Argo Rollout.
    pub object: Option<Object>,
    /// The labels of its pods, if it is or makes any.
    pub pod_labels: Option<StrMap>,
}

pub(crate) struct Application<'a> {
    pub manifests: Vec<Manifest>,
    /// The built-in objects, as the graph reads them.
    pub objects: Manifests,
    pub context: Context<'a>,
}

impl Manifest {
    fn new(index: usize, written: &Value, namespace: &str) -> Self {
        let kind = written.at("kind").text();
        let resource = Resource::of_kind(written.at("apiVersion").text(), kind);
        let names_namespace = !written.at("metadata").at("namespace").is_empty();
        let mut value = written.clone();
        let metadata = value.entry("metadata");
        if resource.is_some_and(|it| !it.info().namespaced) {
            metadata.make_map().remove("namespace");
        } else if !names_namespace {
            *metadata.entry("namespace") = namespace.into();
        }
        let mut manifest = Self { index, value, names_namespace, object: None, pod_labels: None };
        // Every kind of route names its backends as an HTTPRoute does.
        let route = || Resource::custom((GATEWAY_GROUP, "v1"), ("HTTPRoute", "httproutes"), true);
        let is_rollout = manifest.group() == "argoproj.io" && kind == "Rollout";
        let resource = (resource.or_else(|| manifest.is_gateway_route().then(route)))
            .or(is_rollout.then_some(Resource::DEPLOYMENTS));
        manifest.object = resource.map(|it| Object::load(it, &manifest.value));
        // A ReplicaSet without replicas is an old revision of a Deployment.
        let is_old = kind == "ReplicaSet" && manifest.spec().at("replicas").as_int() == Some(0);
        let labels = manifest.template().at("metadata").at("labels");
        let has_pods = !labels.is_null() || !manifest.pod_spec().at("containers").is_null();
        manifest.pod_labels = (has_pods && !is_old).then(|| StrMap::load(labels));
        manifest
    }

    pub(crate) fn kind(&self) -> &str {
        self.value.at("kind").text()
    }

    pub(crate) fn group(&self) -> &str {
        self.value.at("apiVersion").text().rsplit_once('/').unwrap_or_default().0
    }

    pub(crate) fn name(&self) -> &str {
        self.value.at("metadata").at("name").text()
    }

    pub(crate) fn namespace(&self) -> &str {
        self.value.at("metadata").at("namespace").text()
    }

    pub(crate) fn key(&self) -> Key {
        Key::new(self.namespace(), self.name())
    }

    pub(crate) fn spec(&self) -> &Value {
        self.value.at("spec")
    }

    pub(crate) fn is(&self, resource: Resource) -> bool {
        self.object.as_ref().is_some_and(|it| it.resource().stored() == resource.stored())
    }

    pub(crate) fn is_gateway(&self, kind: &str) -> bool {
        self.group() == GATEWAY_GROUP && self.kind() == kind
    }

    pub(crate) fn is_gateway_route(&self) -> bool {
        self.group() == GATEWAY_GROUP && self.kind().ends_with("Route")
    }

    /// Returns whether a controller has made it from another object, as in a cluster's dump.
    pub(crate) fn is_controlled(&self) -> bool {
        let mut owners = self.value.at("metadata").at("ownerReferences").items().iter();
        matches!(self.kind(), "Pod" | "ReplicaSet" | "Job")
            && owners.any(|it| it.at("controller").as_bool() == Some(true))
    }

    /// Returns its pod template, or itself if it is a pod.
    pub(crate) fn template(&self) -> &Value {
        self.value.at_path(template_path(self.kind()))
    }

    pub(crate) fn pod_spec(&self) -> &Value {
        self.template().at("spec")
    }

    /// Returns the ports that the containers of its pods declare.
    pub(crate) fn declared_ports(&self) -> impl Iterator<Item = &Value> + Clone {
        let ports = containers(self.pod_spec()).flat_map(|it| it.at("ports").items());
        ports.collect::<Vec<_>>().into_iter()
    }

    /// Returns the selector of a Service that forwards to pods, without the generated labels.
    pub(crate) fn selector(&self) -> Option<StrMap> {
        if !self.is(Resource::SERVICES) || self.spec().at("type").text() == "ExternalName" {
            return None;
        }
        let mut selector = self.spec().at("selector").clone();
        selector.make_map().retain(|key, _| !GENERATED_LABELS.contains(&key));
        Some(StrMap::load(&selector))
    }

    /// Returns whether a selector matches its pods, in whichever namespace they are.
    pub(crate) fn has_pods_for(&self, selector: &StrMap) -> bool {
        let Some(labels) = self.pod_labels.as_ref().filter(|_| !selector.is_empty()) else {
            return false;
        };
        // These controllers add labels of their own.
        let object = self.object.as_ref().filter(|_| matches!(self.kind(), "StatefulSet" | "Job"));
        selector.iter().all(|(key, value)| labels.get(key) == Some(value))
            || object.and_then(Template::of).is_some_and(|it| it.is_selected_by(selector))
    }
}

impl<'a> Application<'a> {
    pub(crate) fn new(objects: &[Value], context: Context<'a>) -> Self {
        let all = objects.iter().enumerate();
        let manifests: Vec<Manifest> =
            all.map(|(index, value)| Manifest::new(index, value, context.namespace)).collect();
        let built_in = manifests.iter().filter(|it| !it.is_gateway_route());
        let objects = built_in.filter_map(|it| it.object.clone()).collect();
        Self { manifests, objects, context }
    }

    pub(crate) fn all_of(&self, resource: Resource) -> impl Iterator<Item = &Manifest> + Clone {
        self.manifests.iter().filter(move |it| it.is(resource))
    }

    pub(crate) fn get(&self, resource: Resource, key: &Key) -> Option<&Manifest> {
        self.all_of(resource)
            .find(|it| it.name() == key.name() && it.namespace() == key.namespace())
    }

    /// Returns the objects that are or make pods, other than those that a controller has made.
    pub(crate) fn workloads(&self) -> impl Iterator<Item = &Manifest> + Clone {
        self.manifests.iter().filter(|it| it.pod_labels.is_some() && !it.is_controlled())
    }

    /// Returns the objects whose pods a Service selects.
    pub(crate) fn behind(&self, service: &Manifest) -> Vec<&Manifest> {
        let Some(selector) = service.selector() else { return Vec::new() };
        let beside = self.manifests.iter().filter(|it| it.namespace() == service.namespace());
        beside.filter(|it| it.has_pods_for(&selector)).collect()
    }

    /// Returns whether any Service selects the pods of a workload.
    pub(crate) fn is_selected(&self, workload: &Manifest) -> bool {
        let beside = self.all_of(Resource::SERVICES);
        let beside = beside.filter(|it| it.namespace() == workload.namespace());
        beside.filter_map(Manifest::selector).any(|it| workload.has_pods_for(&it))
    }

    /// Returns whether RBAC lets the pods of a workload change the objects of a resource.
    pub(crate) fn may_change(&self, workload: &Manifest, plural: &str) -> bool {
        let account = workload.pod_spec().at("serviceAccountName").as_str().unwrap_or("default");
        let is_account = |subject: &Value| {
            subject.at("kind").text() == "ServiceAccount" && subject.at("name").text() == account
        };
        let has = |list: &Value, wanted: &[&str]| {
            list.items().iter().any(|it| it.text() == "*" || wanted.contains(&it.text()))
        };
        let allows = |rule: &Value| {
            has(rule.at("resources"), &[plural]) && has(rule.at("verbs"), &["patch", "update"])
        };
        let bindings = self.manifests.iter().map(|it| &it.value);
        let bindings = bindings.filter(|it| it.at("subjects").items().iter().any(is_account));
        bindings.map(|it| it.at("roleRef")).any(|role| {
            let name = role.at("name").text();
            let is_role = |it: &&Manifest| it.kind() == role.at("kind").text() && it.name() == name;
            match self.manifests.iter().find(is_role) {
                Some(role) => role.value.at("rules").items().iter().any(allows),
                None => EDITOR_ROLES.contains(&name),
            }
        })
    }
}

/// Returns where a Service's port leads: a number or a name.
pub(crate) fn target_of(port: &Value) -> &Value {
    Some(port.at("targetPort")).filter(|it| !it.is_empty()).unwrap_or(port.at("port"))
}

/// Returns whether a container's port is the one that a target names.
pub(crate) fn is_named_by(declared: &Value, target: &Value) -> bool {
    target == declared.at("containerPort") || target == declared.at("name")
}
