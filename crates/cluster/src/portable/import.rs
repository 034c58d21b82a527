//! Cluster import: builds a simulated cluster from a real one's `kubectl get -o yaml` output.

use super::clean::{Creator, clean, creator};
use crate::{Config, Machine, Style};
use orrery_api::{Fields, Resource, Str, Value};
use orrery_manifest as manifest;

/// The result of an import.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Import {
    /// The workers; empty if the input has no nodes.
    pub nodes: Vec<Machine>,
    /// The master names. Managed Kubernetes providers do not list their masters.
    pub masters: Vec<Str>,
    /// The manifests of the objects to apply.
    pub manifests: String,
    /// The number of objects to apply.
    pub objects: usize,
    /// The number of objects skipped because their controllers recreate them.
    pub owned: usize,
    /// The number of objects skipped because every cluster has them.
    pub common: usize,
    /// The number of objects skipped because their kind is unknown.
    pub unknown: usize,
}

/// The taint with which kubeadm keeps pods off its masters.
const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";
/// Maximum number of masters; any others are imported as workers.
const MASTERS_MAX: usize = 5;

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
        let mut import = Self::default();
        let mut texts = Vec::new();
        for document in &documents {
            match document.value.at("items") {
                Value::List(items) => {
                    items.iter().for_each(|item| import.add_object(item, &mut texts))
                }
                _ => import.add_object(&document.value, &mut texts),
            }
        }
        import.objects = texts.len();
        import.manifests = texts.join("---\n");
        Ok(import)
    }

    fn add_object(&mut self, object: &Value, texts: &mut Vec<String>) {
        let (version, kind) = (object.at("apiVersion").text(), object.at("kind").text());
        if version.is_empty() && kind.is_empty() {
            return;
        }
        let Some(resource) = Resource::of_kind(version, kind) else {
            self.unknown += 1;
            return;
        };
        if resource == Resource::NODES {
            let machine = machine(object);
            match is_master(&machine) && self.masters.len() < MASTERS_MAX {
                true => self.masters.push(machine.name),
                false => self.nodes.push(machine),
            }
            return;
        }
        match creator(resource, object) {
            Creator::User => texts.push(manifest::to_yaml(&clean(resource, object))),
            Creator::Owned => self.owned += 1,
            Creator::Cluster => self.common += 1,
        }
    }

    /// Returns a configuration with the imported nodes, or `None` if there are none. The cluster is
    /// bare if no masters were listed.
    pub fn config(&self, seed: u64) -> Option<Config> {
        let config = match self.masters.len() as u8 {
            0 => Config::bare(seed, 0),
            masters => Config::new(seed, masters, Style::Kubeadm),
        };
        let (named, workers) = (self.masters.clone(), self.nodes.clone());
        (self.nodes_total() > 0).then_some(Config { named, workers, ..config })
    }

    /// Returns the number of masters and workers.
    pub fn nodes_total(&self) -> usize {
        self.masters.len() + self.nodes.len()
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
