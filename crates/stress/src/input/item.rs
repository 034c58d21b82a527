//! One object of the input, and its relations to workloads.

use orrery_api::labels::Selector;
use orrery_api::{Codec, Key, Resource, Step, StrMap, Value};
use orrery_app::ObjectRef;
use orrery_images::behavior::Behavior;

/// Where an object is written.
#[derive(Clone, Debug)]
pub(crate) struct Place {
    pub source: usize,
    /// The index of its document in the source.
    pub document: usize,
    /// Its path in that document, if that is a list.
    pub prefix: Vec<Step>,
}

#[derive(Clone, Debug)]
pub(crate) struct Item {
    /// `None` for an object that the test has added.
    pub place: Option<Place>,
    pub resource: Resource,
    pub value: Value,
    /// The workloads of a Service, a budget or an autoscaler.
    pub targets: Vec<ObjectRef>,
    /// The behavior of each regular container of its pods.
    pub behaviors: Vec<Behavior>,
}

impl Item {
    pub(crate) fn at(place: Option<Place>, resource: Resource, value: Value) -> Self {
        Self { place, resource, value, targets: Vec::new(), behaviors: Vec::new() }
    }

    /// Creates an object that the input lacks, with `fields` beside its metadata.
    pub(crate) fn new(resource: Resource, key: &Key, mut fields: Value) -> Self {
        let info = resource.info();
        let slash = if info.group.is_empty() { "" } else { "/" };
        *fields.entry("apiVersion") = format!("{}{slash}{}", info.group, info.version).into();
        *fields.entry("kind") = info.kind.into();
        *fields.entry_path(&["metadata", "name"]) = key.name().into();
        if !key.namespace().is_empty() {
            *fields.entry_path(&["metadata", "namespace"]) = key.namespace().into();
        }
        Self::at(None, resource, fields)
    }

    pub(crate) fn kind(&self) -> &'static str {
        self.resource.info().kind
    }

    pub(crate) fn name(&self) -> &str {
        self.value.at("metadata").at("name").text()
    }

    /// Returns its namespace; empty for a cluster-scoped kind.
    pub(crate) fn namespace(&self) -> &str {
        let named = self.value.at("metadata").at("namespace").text();
        if self.resource.info().namespaced { named } else { "" }
    }

    pub(crate) fn key(&self) -> Key {
        Key::new(self.namespace(), self.name())
    }

    pub(crate) fn id(&self) -> (Resource, &str, &str) {
        (self.resource, self.namespace(), self.name())
    }

    /// Returns its kind and name, for a sentence.
    pub(crate) fn label(&self) -> String {
        format!("{} {}", self.kind(), self.name())
    }

    pub(crate) fn spec(&self) -> &Value {
        self.value.at("spec")
    }

    /// Returns whether it is a Deployment, StatefulSet or DaemonSet that has pods.
    pub(crate) fn is_workload(&self) -> bool {
        matches!(
            self.resource,
            Resource::DEPLOYMENTS | Resource::STATEFULSETS | Resource::DAEMONSETS
        ) && self.spec().at("replicas").as_int() != Some(0)
    }

    /// Returns whether it is or creates pods.
    pub(crate) fn has_pods(&self) -> bool {
        matches!(self.resource, Resource::PODS | Resource::CRONJOBS) || !self.pod_spec().is_null()
    }

    /// Returns the spec of its pod template.
    pub(crate) fn pod_spec(&self) -> &Value {
        self.spec().at("template").at("spec")
    }

    pub(crate) fn containers(&self) -> &[Value] {
        self.pod_spec().at("containers").items()
    }

    /// Returns the labels of its pods.
    pub(crate) fn pod_labels(&self) -> StrMap {
        let pod =
            if self.resource == Resource::PODS { &self.value } else { self.spec().at("template") };
        StrMap::load(pod.at("metadata").at("labels"))
    }

    /// Returns the names of the claims that its pods share.
    pub(crate) fn claims(&self) -> impl Iterator<Item = &str> {
        let volumes = self.pod_spec().at("volumes").items().iter();
        volumes.filter_map(|it| it.at("persistentVolumeClaim").at("claimName").as_str())
    }

    /// Returns whether it is a Service with a selector, a budget or an autoscaler.
    pub(crate) fn has_target(&self) -> bool {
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
    pub(crate) fn selector(&self) -> Selector {
        Selector::from_map(&StrMap::load(self.spec().at("selector")))
    }

    /// Returns whether it is a Service, budget or autoscaler of `workload`.
    pub(crate) fn targets(&self, workload: &Self) -> bool {
        self.targets
            .iter()
            .any(|it| (it.resource, it.key.namespace(), it.key.name()) == workload.id())
    }

    /// Returns the first TCP port of a Service, which is the one that traffic calls.
    pub(crate) fn tcp_port(&self) -> Option<&Value> {
        let mut ports = self.spec().at("ports").items().iter();
        ports.find(|port| matches!(port.at("protocol").text(), "" | "TCP"))
    }

    pub(crate) fn publishes_unready(&self) -> bool {
        self.spec().at("publishNotReadyAddresses").as_bool() == Some(true)
    }

    /// Returns whether it is a Service that a client on any node can reach at a cluster IP.
    pub(crate) fn is_callable(&self) -> bool {
        let field = |name: &str| self.spec().at(name).text();
        self.tcp_port().is_some()
            && field("clusterIP") != "None"
            && field("type") != "ExternalName"
            && field("internalTrafficPolicy") != "Local"
    }
}
