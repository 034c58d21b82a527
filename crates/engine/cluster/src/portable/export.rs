//! Cluster export: one script that recreates the cluster on a real machine with kind.

use super::clean::{Creator, clean, creator};
use crate::{Command, Session};
use orrery_api::{Object, Resource, Value};
use orrery_manifest as manifest;
use orrery_sim::SharedSort;

/// A cluster exported as files.
#[derive(Clone, PartialEq, Debug)]
pub struct Export {
    /// The kind configuration for the same nodes.
    pub kind: String,
    /// The manifests of user-created objects.
    pub manifests: String,
    /// The kubectl commands that taint and cordon the nodes.
    pub nodes: Vec<String>,
    /// The kubectl commands that the user typed.
    pub typed: Vec<String>,
}

/// The order in which kinds are created; others come last.
const ORDER: [&str; 14] = [
    "Namespace",
    "CustomResourceDefinition",
    "PriorityClass",
    "StorageClass",
    "ServiceAccount",
    "ClusterRole",
    "Role",
    "ClusterRoleBinding",
    "RoleBinding",
    "ConfigMap",
    "Secret",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "Service",
];

/// Prefixes of the labels that every node has.
const COMMON_LABELS: [&str; 5] = [
    "kubernetes.io/",
    "beta.kubernetes.io/",
    "node-role.kubernetes.io/",
    "node.kubernetes.io/",
    "node-role.",
];

impl Export {
    /// Exports the cluster of `session` at its current moment.
    pub fn of(session: &Session) -> Self {
        let cluster = session.cluster();
        let mut objects: Vec<(usize, Resource, Value)> = Vec::new();
        for resource in Resource::all() {
            let rank = ORDER.iter().position(|kind| *kind == resource.info().kind);
            let all = cluster.collection(resource).into_iter().flat_map(|all| all.iter());
            for value in all.map(Object::to_value) {
                if creator(resource, &value) == Creator::User {
                    objects.push((rank.unwrap_or(ORDER.len()), resource, clean(resource, &value)));
                }
            }
        }
        objects.shared_sort_by_key(|(rank, ..)| *rank);
        let texts: Vec<String> =
            objects.iter().map(|(_, _, value)| manifest::to_yaml(value)).collect();
        let nodes: Vec<Value> = cluster
            .collection(Resource::NODES)
            .into_iter()
            .flat_map(|all| all.iter())
            .map(Object::to_value)
            .collect();
        let masters = usize::from(cluster.config().masters);
        let (kind, commands) = kind_config(&nodes, masters);
        let is_kubectl = |line: &&String| {
            line.starts_with("kubectl ") || line.starts_with("k ") || line.contains("| kubectl ")
        };
        let lines = session.commands().iter().filter_map(|issued| match &*issued.command {
            Command::Type { line } => Some(line),
            _ => None,
        });
        Self {
            kind,
            manifests: texts.join("---\n"),
            nodes: commands,
            typed: lines.filter(is_kubectl).cloned().collect(),
        }
    }

    /// Renders the export as one shell script.
    pub fn script(&self) -> String {
        let Self { kind, manifests, nodes, typed } = self;
        let mut text = "#!/usr/bin/env bash\n\
            # This cluster on your own machine, with kind (https://kind.sigs.k8s.io) and kubectl.\n\
            # kind와 kubectl로 이 클러스터를 내 컴퓨터에 다시 만듭니다.\n\
            set -e\n\n\
            # The same nodes. Their names begin with kind- there.\n\
            cat > kind.yaml <<'END_OF_FILE'\n"
            .to_owned();
        text += &format!("{kind}END_OF_FILE\nkind create cluster --config kind.yaml\n");
        for line in nodes {
            text += &format!("{line}\n");
        }
        if !manifests.is_empty() {
            text += &format!(
                "\n# The objects, without what the cluster adds by itself.\n\
                 cat > objects.yaml <<'END_OF_FILE'\n{manifests}END_OF_FILE\n\
                 kubectl apply -f objects.yaml\n"
            );
        }
        if !typed.is_empty() {
            text += "\n# What was typed here:\n";
            for line in typed.iter().flat_map(|line| line.lines()) {
                text += &format!("#   {line}\n");
            }
        }
        text
    }
}

/// Returns the kind configuration for `nodes`, and kubectl commands for what it cannot express.
fn kind_config(nodes: &[Value], masters: usize) -> (String, Vec<String>) {
    const MASTER: &str = "node-role.kubernetes.io/control-plane";
    let is_master = |node: &&Value| !node.at_path(&["metadata", "labels", MASTER]).is_null();
    let control_planes = nodes.iter().filter(is_master).count().max(masters).max(1);
    let mut text = "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes:\n".to_owned();
    text += &"- role: control-plane\n".repeat(control_planes);
    let mut lines = Vec::new();
    let workers = nodes.iter().filter(|node| !is_master(node));
    for (at, node) in workers.enumerate() {
        let name = match at {
            0 => "kind-worker".to_owned(),
            at => format!("kind-worker{}", at + 1),
        };
        let original_name = node.at_path(&["metadata", "name"]).text();
        text += &format!("- role: worker # {original_name}\n");
        let labels =
            node.at_path(&["metadata", "labels"]).as_map().into_iter().flat_map(|l| l.iter());
        let is_custom = |key: &str| !COMMON_LABELS.iter().any(|start| key.starts_with(start));
        let labels: Vec<_> = labels.filter(|(key, _)| is_custom(key)).collect();
        if !labels.is_empty() {
            text += "  labels:\n";
        }
        for (key, value) in labels {
            text += &format!("    {key}: {}\n", Value::from(value.text()).to_json());
        }
        for taint in node.at_path(&["spec", "taints"]).items() {
            let [key, value, effect] =
                ["key", "value", "effect"].map(|field| taint.at(field).text());
            if !key.starts_with("node.kubernetes.io/") {
                let equals = if value.is_empty() { "" } else { "=" };
                lines.push(format!("kubectl taint nodes {name} {key}{equals}{value}:{effect}"));
            }
        }
        if node.at_path(&["spec", "unschedulable"]).as_bool() == Some(true) {
            lines.push(format!("kubectl cordon {name}"));
        }
    }
    (text, lines)
}
