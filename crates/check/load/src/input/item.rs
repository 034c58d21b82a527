//! One object of the input, and its relations to workloads.

use super::assumed::Assumption;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, Step, StrMap, Value};
use orrery_app::ObjectRef;
use orrery_images::behavior::Behavior;
use orrery_scenario::user_file::template_path;

/// Where an object is written.
#[derive(Clone, PartialEq, Debug)]
pub struct Place {
    pub source: usize,
    /// The index of its document in the source.
    pub document: usize,
    /// Its path in that document, if that is a list.
    pub prefix: Vec<Step>,
}

#[derive(Clone, Debug)]
pub struct Item {
    /// `None` for an object that the test has added.
    pub place: Option<Place>,
    /// The Deployment from which a Rollout takes its pod template.
    pub template_place: Option<Place>,
    pub resource: Resource,
    pub value: Value,
    /// The workloads of a Service, a budget or an autoscaler.
    pub targets: Vec<ObjectRef>,
    /// The behavior of each regular container of its pods.
    pub behaviors: Vec<Behavior>,
    /// The kind of the custom resource that it replaces, such as `Rollout`.
    pub stands_for: Option<&'static str>,
    /// The commands of its pods that are assumed to succeed. [`Self::applied`] replaces them.
    pub(super) assumptions: Vec<Assumption>,
    /// The annotations with which its containers keep the ports of the old version.
    pub kept_ports: Vec<(String, String)>,
    /// Whether the old version runs several pods of it.
    pub had_replicas: bool,
}

impl Item {
    pub fn at(place: Option<Place>, resource: Resource, value: Value) -> Self {
        Self {
            place,
            template_place: None,
            resource,
            value,
            targets: Vec::new(),
            behaviors: Vec::new(),
            stands_for: None,
            assumptions: Vec::new(),
            kept_ports: Vec::new(),
            had_replicas: false,
        }
    }

    /// Creates an object that the input lacks, with `fields` beside its metadata.
    pub fn new(resource: Resource, key: &Key, mut fields: Value) -> Self {
        *fields.entry("apiVersion") = resource.api_version().into();
        *fields.entry("kind") = resource.info().kind.into();
        *fields.entry_path(&["metadata", "name"]) = key.name().into();
        if !key.namespace().is_empty() {
            *fields.entry_path(&["metadata", "namespace"]) = key.namespace().into();
        }
        Self::at(None, resource, fields)
    }

    pub fn kind(&self) -> &'static str {
        self.resource.info().kind
    }

    pub fn name(&self) -> &str {
        self.value.at("metadata").at("name").text()
    }

    /// Returns its namespace; empty for a cluster-scoped kind.
    pub fn namespace(&self) -> &str {
        let named = self.value.at("metadata").at("namespace").text();
        if self.resource.info().namespaced { named } else { "" }
    }

    pub fn key(&self) -> Key {
        Key::new(self.namespace(), self.name())
    }

    pub fn id(&self) -> (Resource, &str, &str) {
        (self.resource, self.namespace(), self.name())
    }

    /// Returns its kind and name, for a sentence.
    pub fn label(&self) -> String {
        format!("{} {}", self.stands_for.unwrap_or(self.kind()), self.name())
    }

    pub fn spec(&self) -> &Value {
        self.value.at("spec")
    }

    /// Returns whether it is a Deployment, StatefulSet or DaemonSet that has pods.
    pub fn is_workload(&self) -> bool {
        matches!(
            self.resource,
            Resource::DEPLOYMENTS | Resource::STATEFULSETS | Resource::DAEMONSETS
        ) && self.spec().at("replicas").as_int() != Some(0)
    }

    /// Returns whether it is or creates pods.
    pub fn has_pods(&self) -> bool {
        matches!(self.resource, Resource::PODS | Resource::CRONJOBS) || !self.pod_spec().is_null()
    }

    /// Returns its pod template, or itself if it is a pod.
    pub fn template(&self) -> &Value {
        self.value.at_path(template_path(self.kind()))
    }

    /// Returns what precedes the path of a field of its pod template, such as `spec.template.`.
    pub fn template_field(&self) -> String {
        template_path(self.kind()).iter().flat_map(|key| [key, "."]).collect()
    }

    pub(super) fn pod_spec_mut(&mut self) -> Option<&mut Value> {
        self.pod_spec().as_map()?;
        Some(self.value.entry_path(template_path(self.kind())).entry("spec"))
    }

    /// Returns the spec of its pod template.
    pub fn pod_spec(&self) -> &Value {
        self.template().at("spec")
    }

    pub fn containers(&self) -> &[Value] {
        self.pod_spec().at("containers").items()
    }

    /// Returns the labels of its pods.
    pub fn pod_labels(&self) -> StrMap {
        StrMap::load(self.template().at("metadata").at("labels"))
    }

    /// Returns the names of the claims that its pods share.
    pub fn claims(&self) -> impl Iterator<Item = &str> {
        let volumes = self.pod_spec().at("volumes").items().iter();
        volumes.filter_map(|it| it.at("persistentVolumeClaim").at("claimName").as_str())
    }

    /// Returns whether it is a Service with a selector, a budget or an autoscaler.
    pub fn has_target(&self) -> bool {
        match self.resource {
            Resource::SERVICES => {
                !self.spec().at("selector").is_empty()
                    && self.spec().at("type").text() != "ExternalName"
            }
            other => {
                matches!(other, Resource::PODDISRUPTIONBUDGETS | Resource::HORIZONTALPODAUTOSCALERS)
            }
        }
    }

    /// Returns the pod selector of a Service.
    pub fn selector(&self) -> Selector {
        Selector::from_map(&StrMap::load(self.spec().at("selector")))
    }

    /// Returns whether it is a NetworkPolicy that selects the pods of `workload`.
    pub fn isolates(&self, workload: &Self) -> bool {
        let selector = Selector::from(&LabelSelector::load(self.spec().at("podSelector")));
        self.namespace() == workload.namespace() && selector.matches(&workload.pod_labels())
    }

    /// Returns whether it is a Service, budget or autoscaler of `workload`.
    pub fn targets(&self, workload: &Self) -> bool {
        self.targets
            .iter()
            .any(|it| (it.resource, it.key.namespace(), it.key.name()) == workload.id())
    }

    /// Returns the first TCP port of a Service, which is the one that traffic calls.
    pub(crate) fn tcp_port(&self) -> Option<&Value> {
        let mut ports = self.spec().at("ports").items().iter();
        ports.find(|port| matches!(port.at("protocol").text(), "" | "TCP"))
    }

    pub fn publishes_unready(&self) -> bool {
        self.spec().at("publishNotReadyAddresses").as_bool() == Some(true)
    }

    /// Returns whether it is a Service that a client on any node can reach at a cluster IP.
    pub fn is_callable(&self) -> bool {
        let field = |name: &str| self.spec().at(name).text();
        self.tcp_port().is_some()
            && field("clusterIP") != "None"
            && field("type") != "ExternalName"
            && field("internalTrafficPolicy") != "Local"
    }
}

/// Returns the name of an object as it is written, or else its `generateName`.
pub(super) fn name_of(object: &Value) -> &str {
    let meta = object.at("metadata");
    meta.at("name").as_str().unwrap_or(meta.at("generateName").text())
}

/// Returns a field that exists. Unlike `entry_path`, it leaves an invalid object invalid.
pub(super) fn field_mut<'a>(value: &'a mut Value, path: &[&str]) -> Option<&'a mut Value> {
    (!value.at_path(path).is_null()).then(|| value.entry_path(path))
}

pub(super) fn items_mut<'a>(value: &'a mut Value, field: &str) -> &'a mut [Value] {
    if value.at(field).items().is_empty() { &mut [] } else { value.entry(field).make_list() }
}

/// Returns the containers and the init containers of a pod's spec.
pub(super) fn containers_mut(pod: &mut Value) -> impl Iterator<Item = &mut Value> {
    let lists = pod.make_map().iter_mut().filter(|(field, list)| {
        matches!(field.as_str(), "containers" | "initContainers") && !list.items().is_empty()
    });
    lists.flat_map(|(_, list)| list.make_list())
}

/// Returns a container's command, followed by its arguments.
pub(super) fn command_words(container: &Value) -> Vec<&str> {
    let all = container.at("command").items().iter().chain(container.at("args").items());
    all.map(Value::text).collect()
}

/// Returns the class that an Ingress names, in its field or in the older annotation.
pub fn ingress_class(ingress: &Value) -> Option<&str> {
    let annotation = ingress.at_path(&["metadata", "annotations", "kubernetes.io/ingress.class"]);
    ingress.at("spec").at("ingressClassName").as_str().or(annotation.as_str())
}
