//! Cluster import: builds a simulated cluster from a real one's `kubectl get -o yaml` output.
//!
//! A pod keeps its node by being created before its controller, which then adopts it.

use super::clean::{Creator, builtin_controller, clean, creator, is_system, stripped};
use crate::{Config, Machine, Style};
use orrery_api::{Fields, Resource, Str, Value};
use orrery_manifest as manifest;
use orrery_sim::{SharedSort, VecMap, VecSet};

/// The result of an import.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Import {
    /// The workers; empty if the input has no nodes.
    pub nodes: Vec<Machine>,
    /// The master names. Managed Kubernetes providers do not list their masters.
    pub masters: Vec<Str>,
    /// The manifests of the objects to apply.
    pub manifests: String,
    /// Those of them that must exist a moment before the others: Namespaces and CRDs. It is empty
    /// if nothing depends on that.
    pub definitions: String,
    /// The number of objects to apply.
    pub objects: usize,
    /// The number of objects skipped because their controllers recreate them.
    pub owned: usize,
    /// The number of objects skipped because every cluster has them.
    pub common: usize,
    /// The number of objects skipped because their kind is neither built in nor defined by a CRD
    /// of the input.
    pub unknown: usize,
    /// The number of pods that keep their nodes.
    pub placed: usize,
}

/// The taint with which kubeadm keeps pods off its masters.
const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";
/// Maximum number of masters; any others are imported as workers.
const MASTERS_MAX: usize = 5;

/// Maximum number of a managed cluster's workers that get full kubelets.
const FULL_KUBELETS_MAX: usize = 100;

/// Labels that every node gets automatically.
const DEFAULT_LABELS: [&str; 6] = [
    "kubernetes.io/hostname",
    "kubernetes.io/os",
    "kubernetes.io/arch",
    "beta.kubernetes.io/os",
    "beta.kubernetes.io/arch",
    "node.kubernetes.io/instance-type",
];

impl Import {
    /// Parses objects from YAML or JSON documents or lists.
    ///
    /// # Errors
    ///
    /// Returns the parse error message.
    pub fn read(text: &str) -> Result<Self, String> {
        let (documents, error) = manifest::read(text);
        if let Some(error) = error {
            return Err(error.message.clone());
        }
        let objects = documents.iter().flat_map(|document| match document.value.at("items") {
            Value::List(items) => &items[..],
            _ => std::slice::from_ref(&document.value),
        });
        Ok(Self::of(&objects.collect::<Vec<_>>()))
    }

    /// Imports parsed objects.
    #[doc(hidden)]
    pub fn of(objects: &[&Value]) -> Self {
        let mut import = Self::default();
        let (nodes, others): (Vec<&Value>, Vec<&Value>) =
            objects.iter().partition(|it| resource(it) == Some(Resource::NODES));
        for machine in nodes.into_iter().map(machine) {
            match is_master(&machine) && import.masters.len() < MASTERS_MAX {
                true => import.masters.push(machine.name),
                false => import.nodes.push(machine),
            }
        }
        let dump = Dump::new(&others, &import.nodes);
        let mut kept: Vec<(Stage, Value)> =
            others.iter().filter_map(|object| import.keep(&dump, object)).collect();
        kept.shared_sort_by_key(|(stage, _)| *stage);
        let text = |objects: &[(Stage, Value)]| {
            objects.iter().map(|(_, it)| manifest::to_yaml(it)).collect::<Vec<_>>().join("---\n")
        };
        if kept.iter().any(|(stage, _)| matches!(stage, Stage::Pods | Stage::CustomResources)) {
            let first = kept.partition_point(|(stage, _)| *stage == Stage::Definitions);
            import.definitions = text(&kept[..first]);
        }
        (import.objects, import.manifests) = (kept.len(), text(&kept));
        import
    }

    /// Returns an object as it is applied, or counts it as skipped.
    fn keep<'a>(&mut self, dump: &Dump<'a>, object: &'a Value) -> Option<(Stage, Value)> {
        let Some(resource) = resource(object) else {
            let is_defined = dump.defines(object);
            let is_object = ["apiVersion", "kind"].iter().any(|it| !object.at(it).is_null());
            self.unknown += usize::from(is_object && !is_defined);
            // A custom resource has the metadata of any other kind.
            let value = || (Stage::CustomResources, stripped(Resource::CONFIGMAPS, object));
            return is_defined.then(value);
        };
        let node = dump.node_of(object);
        let mut value = match creator(resource, object) {
            Creator::User => clean(resource, object),
            Creator::Owned if node.is_some() || dump.needs(object) => stripped(resource, object),
            Creator::Owned => {
                self.owned += 1;
                return None;
            }
            Creator::Cluster => {
                self.common += 1;
                return None;
            }
        };
        if let Some(node) = node {
            *value.entry_path(&["spec", "nodeName"]) = node.into();
            self.placed += 1;
        }
        Some((Stage::of(resource), value))
    }

    /// Returns a configuration with the imported nodes, or `None` if there are none. If no masters
    /// were listed, the control plane has no nodes, as a provider's has none.
    pub fn config(&self, seed: u64) -> Option<Config> {
        let config = match self.masters.len() as u8 {
            0 if self.has_stand_ins() => Config::bare(seed, 0),
            0 => Config { has_dns: true, ..Config::new(seed, 1, Style::BareControlPlane) },
            masters => Config::new(seed, masters, Style::Kubeadm),
        };
        let named = self.masters.clone();
        let workers = self.nodes.clone();
        (self.nodes_total() > 0).then_some(Config { named, workers, ..config })
    }

    /// Returns whether the workers are so many that they get stand-in kubelets.
    pub fn has_stand_ins(&self) -> bool {
        self.masters.is_empty() && self.nodes.len() > FULL_KUBELETS_MAX
    }

    /// Returns the number of masters and workers.
    pub fn nodes_total(&self) -> usize {
        self.masters.len() + self.nodes.len()
    }
}

/// The order in which objects are applied.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Definitions,
    Configuration,
    Pods,
    Revisions,
    Workloads,
    CustomResources,
}

impl Stage {
    fn of(resource: Resource) -> Self {
        match resource.info().kind {
            "Namespace" | "CustomResourceDefinition" => Self::Definitions,
            "Pod" => Self::Pods,
            "ReplicaSet" | "ControllerRevision" => Self::Revisions,
            "Deployment"
            | "StatefulSet"
            | "DaemonSet"
            | "ReplicationController"
            | "Job"
            | "CronJob" => Self::Workloads,
            _ => Self::Configuration,
        }
    }
}

/// An object's kind, namespace and name.
type Id<'a> = (&'a str, &'a str, &'a str);

fn id(object: &Value) -> Id<'_> {
    let meta = object.at("metadata");
    (object.at("kind").text(), meta.at("namespace").text(), meta.at("name").text())
}

fn resource(object: &Value) -> Option<Resource> {
    Resource::of_kind(object.at("apiVersion").text(), object.at("kind").text())
}

/// What the objects of the input say about each other.
struct Dump<'a> {
    all: VecSet<Id<'a>>,
    /// The group and kind that each CRD defines.
    kinds: Vec<(&'a str, &'a str)>,
    /// The node of each pod that keeps it.
    nodes: VecMap<Id<'a>, &'a str>,
    /// The ReplicaSets and ControllerRevisions without which those pods would be replaced.
    revisions: VecSet<Id<'a>>,
}

impl<'a> Dump<'a> {
    fn new(objects: &[&'a Value], workers: &[Machine]) -> Self {
        let of_kind = |kind: &'static str| objects.iter().filter(move |it| id(it).0 == kind);
        let kinds = of_kind("CustomResourceDefinition").map(|it| it.at("spec"));
        let mut dump = Self {
            all: objects.iter().map(|it| id(it)).collect(),
            kinds: kinds
                .map(|it| (it.at("group").text(), it.at("names").at("kind").text()))
                .collect(),
            nodes: VecMap::default(),
            revisions: VecSet::default(),
        };
        for pod in of_kind("Pod") {
            let namespace = id(pod).1;
            let node = pod.at("spec").at("nodeName").text();
            let is_running = pod.at("metadata").at("deletionTimestamp").is_null()
                && !matches!(pod.at("status").at("phase").text(), "Succeeded" | "Failed");
            let revision = builtin_controller(pod).map(|owner| match owner.at("kind").text() {
                "StatefulSet" => {
                    let hash = pod.at_path(&["metadata", "labels", "controller-revision-hash"]);
                    ("ControllerRevision", namespace, hash.text())
                }
                _ => ("ReplicaSet", namespace, owner.at("name").text()),
            });
            if is_running
                && !is_system(namespace)
                && workers.iter().any(|it| it.name == node)
                && revision.is_none_or(|it| dump.all.contains(&it))
            {
                dump.nodes.insert(id(pod), node);
                dump.revisions.extend(revision);
            }
        }
        dump
    }

    fn defines(&self, object: &Value) -> bool {
        let group = object.at("apiVersion").text().split('/').next().unwrap_or_default();
        self.kinds.iter().any(|it| *it == (group, id(object).0))
    }

    fn node_of(&self, object: &'a Value) -> Option<&'a str> {
        self.nodes.get(&id(object)).copied()
    }

    /// Returns whether an object that has a controller must be imported: a pod depends on it, or
    /// its controller is not in the input.
    fn needs(&self, object: &'a Value) -> bool {
        let (kind, namespace, _) = id(object);
        let is_orphan = |owner: &'a Value| {
            !self.all.contains(&(owner.at("kind").text(), namespace, owner.at("name").text()))
        };
        self.revisions.contains(&id(object))
            || matches!(kind, "Pod" | "ReplicaSet")
                && !is_system(namespace)
                && builtin_controller(object).is_some_and(is_orphan)
    }
}

/// Returns whether a node is dedicated to the control plane. A master that also accepts pods is
/// imported as a worker, so that its pods are visible.
fn is_master(machine: &Machine) -> bool {
    machine.taints.iter().any(|(key, _, effect)| key == CONTROL_PLANE && effect == "NoSchedule")
}

/// Converts a Node to a machine with its allocatable resources, custom labels and taints.
fn machine(node: &Value) -> Machine {
    let amount = |name: &str, default: &str| -> Str {
        let found = ["allocatable", "capacity"]
            .iter()
            .map(|field| node.at_path(&["status", field, name]).text())
            .find(|text| !text.is_empty());
        found.unwrap_or(default).into()
    };
    let labels = node.at_path(&["metadata", "labels"]).as_map().into_iter().flat_map(Fields::iter);
    let custom = labels.filter(|(key, _)| !DEFAULT_LABELS.contains(&key.as_str()));
    let taints = node.at_path(&["spec", "taints"]).items().iter();
    let is_transient = |taint: &&Value| {
        let domain = taint.at("key").text().split('/').next().unwrap_or_default();
        ["node.kubernetes.io", "node.cloudprovider.kubernetes.io"].contains(&domain)
    };
    let permanent = taints.filter(|taint| !is_transient(taint));
    let text = |value: &Value, field: &str| Str::from(value.at(field).text());
    Machine {
        cpu: amount("cpu", "4"),
        memory: amount("memory", "8Gi"),
        pods: amount("pods", "110").parse().unwrap_or(110),
        labels: custom.map(|(key, value)| (key.clone(), value.text().into())).collect(),
        taints: permanent
            .map(|taint| (text(taint, "key"), text(taint, "value"), text(taint, "effect")))
            .collect(),
        ..Machine::new(node.at_path(&["metadata", "name"]).text())
    }
}
